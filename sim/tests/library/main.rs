//! Tests of the library as a whole. They are one program, so that it is linked once and all cores
//! stay busy.

mod bless;
mod cbba;
mod central;
mod check_jobs;
mod classic;
mod coalition;
mod control_plane;
mod disturbances;
mod explore;
mod failing_agents;
mod faults;
mod follow;
mod frameworks;
mod job_lists;
mod jobs;
mod late_news;
mod learning;
mod limits_of_jobs;
mod live;
mod mobility;
mod model;
mod optimality;
mod original_mistakes;
mod original_mistakes_of_strategies;
mod outages;
mod overlay;
mod processes;
mod real_topologies;
mod related_jobs;
mod resources;
mod schema;
mod shipped_scenarios;
mod support;
mod unread_messages;
mod windows;
