//! Compares the search with brute force, with a plain backtracking, and with published optima.

mod assignment;
mod brute_force;
mod case;
mod full_hosts;
mod full_links;
mod groups;
mod latency;
mod paths;
