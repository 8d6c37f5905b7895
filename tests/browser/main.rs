//! Tests of Huddle's pages in a real browser.
//!
//! ```text
//! huddle run ──▶ report.html ──▶ browser ──▶ tab (keys, clicks, what is shown) ──▶ tests
//! huddle serve ─(proxy)───────────▲
//!                                   ╰──▶ console messages, requests, dialogs
//! ```
//!
//! The tests need a browser and axe-core, so they are ignored by default; `just browser` installs
//! both and runs them. `HUDDLE_BROWSER` names a browser outside the path, and `HUDDLE_SCREENSHOTS`
//! a folder for screenshots.

mod accessible;
mod answer;
mod browser;
mod charts;
mod comparison;
mod connection;
mod controls;
mod first_screen;
mod job_market;
mod jobs;
mod live;
mod live_missions;
mod live_prices;
mod maps;
mod mission_controls;
mod mission_reasons;
mod missions;
mod moments;
#[allow(dead_code, reason = "the tests of the command line use the rest of it")]
#[path = "../command_line/place.rs"]
mod place;
mod profile;
mod proxy;
mod reasons;
mod report;
mod robots;
mod runs;
mod serve;
#[allow(dead_code, reason = "the tests of the command line use the rest of it")]
#[path = "../command_line/serving.rs"]
mod serving;
mod shipped;
mod shown;
mod study;
mod tab;
