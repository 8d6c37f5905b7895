//! A shared radio channel, and what counts as sent with or without one.
//!
//! - `scripted`: robots that stand still, and send what a test says.
//! - `medium`: the rules of the channel, against arithmetic and against ns-3.
//! - `traffic`: queues, and the metrics of traffic.
//! - `strategies`: the built-in strategies on a channel.

mod medium;
mod scripted;
mod strategies;
mod traffic;

use huddle_sim::Registry;
use huddle_sim::runtime::Control;

use super::radio::crowd;
use super::{load, try_load};

#[test]
fn a_channel_that_cannot_be_simulated_is_refused() {
    for (network, reason) in [
        ("channel: {rate: 0B/s}", "network.channel.rate"),
        ("channel: {rate: -5kB/s}", "network.channel.rate"),
        ("channel: {rate: 0.5B/s}", "at least 1 byte per second"),
        ("channel: {rate: 1e9GB/s}", "less than `1e9GB/s`"),
        ("channel: null", "`none` for no shared channel"),
        ("channel: ideal", "or `none`"),
        ("channel: {slot: 0s}", "network.channel.slot"),
        ("channel: {slot: 2h}", "at most an hour"),
        ("channel: {overhead: -1}", "network.channel.overhead"),
        ("channel: {}, bandwidth: 1kB/s", "cannot be combined"),
        (
            "channel: {}, links: [{from: r-0, to: r-1, bandwidth: 1kB/s}]",
            "cannot be combined",
        ),
    ] {
        let error = try_load(&crowd(0, 2, 2, "cbba", network)).unwrap_err();
        assert!(error.contains(reason), "{error}");
    }

    let text = crowd(0, 2, 2, "cbba", "channel: {}");
    let error = try_load(&text.replace("mission: {}\n", "")).unwrap_err();
    assert!(error.contains("only the robots of a `mission`"), "{error}");

    let live = load(&text.replace("run: {", "run: {runtime: live, "));
    let outcome = Registry::default().run(&live, 0, None, &Control::default());
    let error = outcome.unwrap_err().to_string();
    assert!(error.contains("needs simulated time"), "{error}");
}

#[test]
fn the_default_slot_is_the_time_of_two_and_a_half_bytes() {
    let slot = |channel: &str| {
        let plan = load(&crowd(0, 2, 2, "cbba", &format!("channel: {channel}")));
        plan.network.impairment.channel.unwrap().slot
    };
    assert_eq!(slot("{}"), 20_000);
    assert_eq!(slot("{rate: 250B/s}"), 10_000_000);
    assert_eq!(slot("{rate: 1000GB/s}"), 1);
}

#[test]
fn the_channel_none_leaves_each_pair_its_own_link() {
    let plan = load(&crowd(0, 2, 2, "cbba", "channel: none, bandwidth: 1kB/s"));
    assert!(plan.network.impairment.channel.is_none());
}
