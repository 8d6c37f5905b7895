//! Tests of the library as a whole. They are one program, so that it is linked once and all cores stay busy.

mod bless;
mod cbba;
mod classic;
mod coalition;
mod control_plane;
mod explore;
mod faults;
mod frameworks;
mod job_lists;
mod jobs;
mod learning;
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
