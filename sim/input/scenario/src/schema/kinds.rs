//! What each kind of work reads of a scenario, and the one check that refuses all other keys.
//!
//! A key that only another strategy or mode of the same kind reads is accepted, so that studies can
//! vary these.

mod jobs;
mod mission;
mod request;

use huddle_problem::metric::Metric;
use huddle_problem::outcome::Verdict;
use huddle_problem::parameter::WorkKinds;
use huddle_problem::plan::Plan;

use super::prelude::*;
use super::{FORM, duration, keys_of_jobs};
use crate::{Specs, tree};

/// The keys that every kind reads.
const COMMON: &[&str] = &[
    "version",
    "name",
    "description",
    "container",
    "resources",
    "credits",
    "expect",
    "bidding",
    "bidding.strategy",
    "network",
    "network.latency",
    "network.processing",
    "network.loss",
    "network.burst",
    "network.fading",
    "network.duplication",
    "network.reordering",
    "network.bandwidth",
    "network.links",
    "network.overlay",
    "network.transport",
    "events",
    "events.at",
    "events.rate",
    "events.from",
    "events.until",
    "events.lasts",
    "events.memory",
    "events.crash",
    "events.restart",
    "events.leave",
    "events.join",
    "events.upgrade",
    "events.link_down",
    "events.link_up",
    "events.partition",
    "events.heal",
    "run",
    "run.runtime",
    "run.seed",
    "run.repeat",
    "run.until",
];

const ONLY_ROBOTS_SHARE_A_CHANNEL: &str =
    "only the robots of a `mission` share a channel; `bandwidth` limits each link";

/// The sections of which a kind may read only some keys. Of all others, it reads all or nothing.
pub const SHARED_SECTIONS: [&str; 4] = ["bidding", "network", "events", "run"];

/// How the scenarios of one kind of work are read.
pub trait Reading: Sync {
    /// That kind.
    fn name(&self) -> WorkKinds;

    /// The keys that it reads besides the common ones, such as `bidding.payment`.
    fn keys(&self) -> &'static [&'static str];

    /// Why it does not read a key, or what to write instead.
    fn hint(&self, key: &str) -> Option<&'static str>;

    /// The strategy of a scenario that names none.
    fn default_strategy(&self, scenario: &Node) -> &'static str;

    /// Whether the declared default of `run.until.time` holds for it.
    fn has_time_limit(&self) -> bool {
        false
    }

    /// Whether nodes move, so that `container.range` may come to link any two of them.
    fn has_moving_nodes(&self) -> bool {
        false
    }

    /// Whether its paths are found on links that earlier work has filled in part.
    fn meets_used_links(&self) -> bool {
        false
    }

    /// The verdicts that its runs can have; the first is that of a successful run.
    fn verdicts(&self) -> &'static [Verdict] {
        &[Verdict::Completed, Verdict::Exhausted]
    }

    /// Whether `expect` may name a metric; `None` stands for a key that is about a stitching.
    fn has_metric(&self, metric: Option<&Metric>, plan: &Plan) -> bool;

    /// Reads its sections into a plan, whose container stays empty.
    fn read(&self, at: &Cursor, specs: &Specs, plan: Plan) -> Option<Plan>;

    /// Checks what needs the whole plan, with its container.
    fn check(&self, scenario: &Cursor, plan: &mut Plan) -> Option<()>;

    /// Whether it reads a key of the core.
    fn reads(&self, key: &str) -> bool {
        COMMON.contains(&key) || self.keys().contains(&key)
    }
}

/// How a kind of work is read.
pub fn named(name: WorkKinds) -> &'static dyn Reading {
    match name {
        WorkKinds::Request => &request::Request,
        WorkKinds::Jobs => &jobs::Jobs,
        WorkKinds::World => &mission::Mission,
    }
}

/// The kind of work that a scenario has.
pub(crate) fn of_scenario(root: &Node, specs: &Specs) -> &'static dyn Reading {
    if keys_of_jobs(&specs.format.facets).any(|key| root.get(key).is_some()) {
        &jobs::Jobs
    } else if root.get("mission").is_some() {
        &mission::Mission
    } else {
        &request::Request
    }
}

/// Refuses each key of the core that a scenario sets, and that its kind of work does not read. The keys
/// of a facet are up to that facet.
///
/// If there are any, returns the scenario without them, so that they cause no further errors.
pub(crate) fn refuse_unread(scenario: &Cursor) -> Option<Node> {
    let mut unread = Vec::new();
    for entry in entries(scenario) {
        let name = entry.key();
        if refuse_if_unread(&entry, name, FORM.key(name)) {
            unread.push((None, name));
        }
        if !SHARED_SECTIONS.contains(&name) {
            continue;
        }
        // An event that lacked its action would be another mistake, so the reader skips it.
        for event in entry.is_list().then(|| entry.items()).into_iter().flatten() {
            for inner in entries(&event) {
                let declared = FORM.under(name).item().key(inner.key());
                refuse_if_unread(&inner, &format!("{name}.{}", inner.key()), declared);
            }
        }
        for inner in entries(&entry) {
            let declared = FORM.under(name).key(inner.key());
            if refuse_if_unread(&inner, &format!("{name}.{}", inner.key()), declared) {
                unread.push((Some(name), declared?.name));
            }
        }
    }
    (!unread.is_empty()).then(|| without(scenario.node, None, &unread))
}

/// Whether an event has a key that its kind of work does not read.
pub(super) fn is_unread_event(event: &Cursor) -> bool {
    entries(event).any(|entry| {
        let is_declared = FORM.under("events").item().key(entry.key()).is_some();
        is_declared && !event.kind.reads(&format!("events.{}", entry.key()))
    })
}

/// The entries of a mapping. If the value is none, that is for its reader to say.
fn entries<'a>(at: &'a Cursor) -> impl Iterator<Item = Cursor<'a>> {
    at.is_mapping()
        .then(|| at.each_entry())
        .into_iter()
        .flatten()
}

fn refuse_if_unread(at: &Cursor, key: &str, declared: Option<&Key>) -> bool {
    let Some(declared) = declared.filter(|_| !at.kind.reads(key)) else {
        return false;
    };
    // To spell out the default asks for nothing that does not happen.
    if is_default(at.node, declared) {
        return false;
    }
    if !at.context.is_stored {
        let message = format!("`{key}` does not apply to {}", at.kind.name().noun());
        at.on_key()
            .refuse(message, at.kind.hint(key).map(str::to_owned));
    }
    true
}

fn is_default(value: &Node, declared: &Key) -> bool {
    let Some(default) = declared.default.and_then(|it| tree::parse(it, 0).ok()) else {
        return false;
    };
    let durations = duration::of(&default).zip(duration::of(value));
    default.content == value.content || durations.is_some_and(|(one, other)| one == other)
}

/// A scenario, or its section `within`, without some keys; each is given with its section.
fn without(node: &Node, within: Option<&str>, keys: &[(Option<&str>, &str)]) -> Node {
    let mut node = node.clone();
    if let Content::Map(entries) = &mut node.content {
        entries.retain(|(key, _)| !keys.contains(&(within, &key.text)));
        for (key, section) in entries.iter_mut().filter(|_| within.is_none()) {
            if SHARED_SECTIONS.contains(&&*key.text) {
                *section = without(section, Some(&key.text), keys);
            }
        }
    }
    node
}
