//! The section `events`: what happens to nodes, links and the problem, at a time or at a rate.
//!
//! Events are read in the order of time, since a change of the request starts from the one before
//! it.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Composition, Condition, Request, RequestId};
use huddle_problem::plan::MILLISECOND;
use huddle_problem::plan::faults::{Churn, ChurnKind, Fault, FaultEvent, Faults, RequestChange};
use huddle_problem::wording::milliseconds;
use huddle_problem::workload::Kind;

use super::comparable::{AS_A_NUMBER, looks_like_number};
use super::lookup::{NODE_LIST, NODES, SELECTOR, VALUES, read_any, read_nodes};
use super::prelude::*;
use super::request::{self, RequestNames};
use super::{condition, duration};

/// The section: a list of events, or nothing.
pub const EVENTS: Form = Form::Any(&[Form::List(&Event::FORM, 0), Form::Nothing]);

const LINK: Form = Form::Pair(&ContainerId::FORM);

section! {
    /// A fault or change, at a fixed time or as a Poisson process.
    struct Event("event") {
        /// the time of the event
        at: Option<Nanos> = Duration.such_as(&["2s"]),
        /// the mean number of events per second, greater than 0
        rate: Option<f64> = Number(0.0, 1e6).such_as(&["0.5"]),
        /// when events at a rate begin
        from: Nanos = Duration.or("0s"),
        /// when events at a rate end
        until: Option<Nanos> = Duration.such_as(&["10s"]),
        /// the time until recovery, unless another outage of the same node or link lasts longer;
        /// with `rate` it may be a distribution
        lasts: Option<Distribution> = Distribution::FORM.such_as(&["500ms"]),
        /// whether a restarted node keeps its state
        memory: bool = Boolean.or("false"),
        /// nodes fail silently; at a rate, one of these nodes, or of `any`
        "crash" = NODES.such_as(&["B", "{zone: a}", "any"]),
        /// nodes that are down start again; a reboot is a `crash` with `lasts`
        "restart" = NODES.such_as(&["B"]),
        /// nodes tell their neighbours and leave; at a rate, one of these nodes, or of `any`
        "leave" = NODES.such_as(&["D"]),
        /// nodes join; if this is the first event of a node, it was absent before
        "join" = NODES.such_as(&["E"]),
        /// nodes accept no more jobs, and their jobs are evicted and rescheduled
        "drain" = NODES.such_as(&["B", "{zone: [a, b]}"]),
        /// a rolling upgrade: nodes are drained and restarted in batches
        "upgrade" = Upgrade::FORM.such_as(&["{nodes: {zone: a}, takes: 30s}"]),
        /// the link between two nodes fails in both directions; at a rate also one of the links at
        /// a node, at several, or at `any`
        "link_down" = Any(&[LINK, ContainerId::FORM, NODE_LIST, SELECTOR]).such_as(&["[A, B]"]),
        /// the link between two nodes recovers, unless a partition cuts it
        "link_up" = LINK.such_as(&["[A, B]"]),
        /// cuts these nodes off from the others; at a rate, the nodes around a random one
        "partition" = Any(&[ContainerId::FORM, NODE_LIST, SELECTOR, AROUND.form])
            .such_as(&["[A, B]", "{zone: a}", "{hops: 1}"]),
        /// ends all partitions; always `true`
        "heal" = Boolean,
        /// attributes of a node change; at a rate, one attribute of some node
        "attributes" = Any(&[Attributes::FORM, AnyAttribute::FORM])
            .such_as(&["{node: A, values: {rank: 7, group: null}}"]),
        /// the request from now on; omitted keys stay unchanged
        "request" = REQUEST,
    }
    One(&["at", "rate"]);
    One(&["crash", "restart", "leave", "join", "drain", "upgrade", "link_down", "link_up", "partition", "heal",
        "attributes", "request"]);
    With("from", &["rate"]);
    With("until", &["rate"]);
    With("rate", &["until"]);
    With("lasts", &["crash", "leave", "drain", "link_down", "partition"]);
    With("memory", &["restart", "crash"]);
    Without("rate", &["restart", "join", "drain", "upgrade", "link_up", "heal", "request"]);
}

section! {
    /// A rolling upgrade. Each batch of nodes is drained, goes down, and returns empty; then the
    /// next batch follows.
    struct Upgrade("event.upgrade") {
        /// the nodes
        nodes: Vec<ContainerId> = NODES.required().such_as(&["{zone: a}"]) => read_nodes,
        /// the batch size
        at_once: u32 = Integer(1, u32::MAX as i128).or("1"),
        /// the grace period between draining a node and taking it down
        notice: Nanos = Duration.or("5s"),
        /// how long a node is down
        takes: Nanos = DurationFrom("1ms").required().such_as(&["30s"]),
    }
}

const AROUND: Reader<ChurnKind> = reader! {
    /// The nodes around a random one.
    ChurnKind::Partition("event.partition") {
        /// the radius, in hops
        hops = u32::FORM.required(),
    }
};

section! {
    /// Attributes of a node, or of several, that change.
    struct Attributes("event.attributes") {
        /// the container node
        node: Vec<ContainerId> = NODES.required().such_as(&["A", "{zone: a}"]) => read_nodes,
        /// its new values; `null` removes an attribute
        values: BTreeMap<String, Option<Value>> = Map(&by("attributes", Any(&[Value, Nothing]), 1))
            .required().such_as(&["{rank: 7}"]) => read_changes,
    }
}

section! {
    /// An attribute of a random node that changes to a random value.
    struct AnyAttribute("event.attributes at a rate") {
        /// the nodes to choose from; all by default
        nodes: Vec<ContainerId> = NODES => read_any,
        /// the attribute
        attribute: String = Name("an attribute").required().such_as(&["rank"]),
        /// the values that it may change to
        values: Vec<Value> = VALUES.required().such_as(&["[1, 2, 3]"]) => |at| at.all::<Value>(),
    }
}

const REQUEST: Form = declare! {
    /// The request from now on. Without `conditions`, the previous ones apply whenever enough of
    /// their nodes are requested.
    ("event.request") {
        "nodes" = request::NODES,
        /// all conditions
        "conditions" = condition::LIST,
    }
    Some(&["nodes", "conditions"]);
};

/// Request nodes and conditions that all changes of the request may have together: each is kept
/// whole.
const MAX_CHANGES: usize = 1_000_000;

/// Events that one entry with a rate may be expected to generate.
const MAX_SAMPLED: f64 = 100_000.0;

/// The most events that a warning names.
const MAX_NAMED: usize = 20;

/// Reads events one after another.
struct Events {
    /// The names of request nodes after the events so far: the number of replicas can change.
    names: Option<RequestNames>,
    /// The same when `conditions` were last given: only these replicas are covered by them.
    covered: Option<RequestNames>,
    /// The request after the events so far; `None` where it has diagnostics, or where there is
    /// none.
    latest: Option<RequestChange>,
    /// Request nodes and conditions of all changes so far.
    changed: usize,
    has_rates: bool,
    faults: Faults,
}

/// Reads the section; entries that are invalid are skipped. `start` is the request at the start of
/// the run.
pub fn read(at: &Cursor, start: Option<RequestChange>) -> Option<Faults> {
    let names = at.requests.cloned();
    let has_rates = at.items().any(|entry| entry.has("rate"));
    let mut events = Events {
        covered: names.clone(),
        names,
        latest: start,
        changed: 0,
        has_rates,
        faults: Faults::default(),
    };
    let limit = super::time_limit(at);
    let mut cut_off = Vec::new();
    for entry in at
        .list()?
        .ordered_by_cached_key(|entry| time_of(entry.node))
    {
        if super::kinds::is_unread_event(&entry) {
            continue;
        }
        let listed = events.faults.events.len();
        let sampled = events.faults.churn.len();
        events.read(&entry);
        let end = end_of(
            &events.faults.events[listed..],
            &events.faults.churn[sampled..],
        );
        if limit.is_some_and(|limit| end > limit) {
            cut_off.push(describe(&entry, end));
        }
    }
    if let Some(limit) = limit
        && !cut_off.is_empty()
    {
        let more = match cut_off.len().saturating_sub(MAX_NAMED) {
            0 => String::new(),
            more => format!(", and {more} more"),
        };
        let warning = format!(
            "run.until.time: the limit of {} cuts off {}{more}",
            in_words(limit),
            cut_off.iter().take(MAX_NAMED).join(", ")
        );
        at.context.warn(warning.clone());
        events.faults.cut_off = Some(warning);
    }
    Some(events.faults)
}

/// When the events of one entry are over. Outages without an upper bound do not count.
fn end_of(listed: &[FaultEvent], sampled: &[Churn]) -> Nanos {
    let sampled = sampled.iter().map(|churn| {
        let longest = churn.lasts.and_then(|lasts| lasts.most());
        churn.until.saturating_add(longest.unwrap_or(0))
    });
    listed
        .iter()
        .map(FaultEvent::end)
        .chain(sampled)
        .max()
        .unwrap_or(0)
}

/// An entry that is over at `end`, such as ``events[2] (`crash` at 5 s)``.
fn describe(entry: &Cursor, end: Nanos) -> String {
    let action = action_of(entry).map_or("", |at| at.key());
    let when = if time_of(entry.node) == end {
        "at"
    } else {
        "until"
    };
    format!("{} (`{action}` {when} {})", entry.path(), in_words(end))
}

fn in_words(time: Nanos) -> String {
    milliseconds(time as f64 / MILLISECOND as f64)
}

/// The key of an entry that says what happens: one of those from `crash` on.
fn action_of<'e>(entry: &'e Cursor) -> Option<Cursor<'e>> {
    let mut keys = Event::FORM
        .section()
        .names()
        .skip_while(|key| *key != "crash");
    keys.find_map(|key| entry.get(key))
}

/// When an event happens; after all others if it does not say so.
pub fn time_of(event: &Node) -> Nanos {
    event.get("at").and_then(duration::of).unwrap_or(Nanos::MAX)
}

/// Refuses jobs that run from the start on a node that joins later.
pub(super) fn check_running(at: &Cursor, faults: &Faults, kinds: &[Kind]) {
    let absent = faults.absent();
    for kind in kinds
        .iter()
        .filter(|kind| kind.running.iter().any(|node| absent.contains(node)))
    {
        let message = format!(
            "jobs of {} are `running` on a node that joins later",
            quoted(&kind.name)
        );
        at.on_key()
            .refuse(message, "list only nodes that are present from the start");
    }
}

impl Events {
    fn read(&mut self, entry: &Cursor) -> Option<()> {
        let event = Event::read(entry)?;
        let at = action_of(entry)?;
        if let Some(memory) = entry
            .get("memory")
            .filter(|_| at.key() == "crash" && event.lasts.is_none())
        {
            memory.refuse(
                "`memory` has no effect on a permanent crash; add `lasts`",
                None,
            );
        }
        if event.rate.is_some() {
            return read_churn(&event, entry, &at).map(|churn| self.faults.churn.push(churn));
        }
        let lasts = match event.lasts {
            Some(Distribution::Constant(lasts)) => Some(lasts),
            Some(_) => {
                return entry
                    .get("lasts")?
                    .mismatch_with("a duration: a distribution requires `rate`");
            }
            None => None,
        };
        let memory = event.memory;
        let drains = at.work_reads("events.drain");
        let each = |fault: &dyn Fn(ContainerId) -> Fault| {
            Some(read_nodes(&at)?.into_iter().map(fault).collect_vec())
        };
        let link = || entry.link(at.both(ContainerId::read)?);
        let faults = match at.key() {
            "crash" => each(if memory { &Fault::Pause } else { &Fault::Crash })?,
            "restart" => each(&|node| Fault::Restart { node, memory })?,
            "leave" => each(&Fault::Leave)?,
            "join" => each(&Fault::Join)?,
            "drain" => each(&Fault::Drain)?,
            "upgrade" => {
                return Upgrade::read(&at)
                    .zip(event.at)
                    .map(|(upgrade, at)| self.upgrade(upgrade, at, drains));
            }
            "link_down" => link().map(|(from, to)| vec![Fault::LinkDown(from, to)])?,
            "link_up" => link().map(|(from, to)| vec![Fault::LinkUp(from, to)])?,
            "partition" => vec![Fault::Partition(read_nodes(&at)?)],
            "heal" if at.boolean()? => vec![Fault::Heal],
            "heal" => at.fail("`heal` must be `true`", None)?,
            "attributes" => {
                let Attributes { node, values } = Attributes::read(&at)?;
                node.into_iter()
                    .map(|node| Fault::Attributes {
                        node,
                        values: values.clone(),
                    })
                    .collect()
            }
            _ => vec![Fault::Request(Arc::new(self.read_request(entry, &at)?))],
        };
        self.refuse_idle(&at, &faults);
        event.at.map(|at| {
            self.faults
                .events
                .extend(
                    faults
                        .into_iter()
                        .map(|fault| FaultEvent { at, fault, lasts }),
                );
        })
    }

    /// Refuses an event that ends outages which no earlier one has begun.
    fn refuse_idle(&self, at: &Cursor, faults: &[Fault]) {
        let why = match at.key() {
            "restart" => "no earlier event stops these nodes; a reboot is a `crash` with `lasts`",
            "link_up" => "no earlier `link_down` cuts this link; a partition ends with `heal`",
            "heal" => "there is no earlier `partition`",
            _ => return,
        };
        let ends = |fault: &Fault, earlier: &Fault| match (fault, earlier) {
            (
                Fault::Restart { node, .. },
                Fault::Crash(down) | Fault::Pause(down) | Fault::Leave(down),
            ) => node == down,
            (Fault::LinkUp(from, to), Fault::LinkDown(one, other)) => {
                [(one, other), (other, one)].contains(&(from, to))
            }
            _ => matches!((fault, earlier), (Fault::Heal, Fault::Partition(_))),
        };
        let mut earlier = self.faults.events.iter().rev();
        // An earlier event that has a diagnostic may be the one that is missing.
        if !self.has_rates
            && at.context.is_empty()
            && !earlier.any(|earlier| faults.iter().any(|fault| ends(fault, &earlier.fault)))
        {
            at.refuse(format!("this has no effect, since {why}"), None);
        }
    }

    /// Drains nodes, so many at a time, and takes them down for a while. A request has no jobs that
    /// could be drained.
    fn upgrade(
        &mut self,
        Upgrade {
            nodes,
            at_once,
            notice,
            takes,
        }: Upgrade,
        mut time: Nanos,
        drains: bool,
    ) {
        for group in nodes.chunks(at_once as usize) {
            let events = |at: Nanos, fault: fn(ContainerId) -> Fault, lasts: Nanos| {
                group.iter().map(move |node| FaultEvent {
                    at,
                    fault: fault(*node),
                    lasts: Some(lasts),
                })
            };
            self.faults
                .events
                .extend(events(time, Fault::Drain, notice + takes).filter(|_| drains));
            self.faults
                .events
                .extend(events(time.saturating_add(notice), Fault::Leave, takes));
            time = time.saturating_add(notice + takes);
        }
    }

    /// The request after a change: nodes that it does not list are absent and fit nothing.
    fn read_request(&mut self, entry: &Cursor, at: &Cursor) -> Option<RequestChange> {
        if self.changed > MAX_CHANGES {
            return None;
        }
        let at = at.declared_fields()?;
        let (listed, names) = at
            .optional("nodes", |at| request::read_nodes(at, request::NODE))
            .unzip();
        if let Some((known, listed)) = self.names.as_mut().zip(names) {
            known.copies = listed.copies;
        }
        let conditions = Cursor {
            requests: self.names.as_ref(),
            ..at
        }
        .optional("conditions", condition::read_of_request);
        let latest = self.latest.as_mut()?;
        self.changed += latest.request.nodes.len() + latest.conditions.len();
        if self.changed > MAX_CHANGES {
            let message = format!(
                "the changes of the request have more than {MAX_CHANGES} nodes and conditions \
                 together"
            );
            return entry.fail(message, None);
        }
        if let Some(listed) = listed {
            for node in &mut latest.request.nodes {
                node.withdraw();
            }
            for node in listed {
                let position = at.requests?.names.get_index_of(&*node.name)?;
                latest.request.nodes[position] = node;
            }
            let document = at.document();
            request::attributes::complete(&document.get("request")?, &mut latest.request.nodes)?;
        }
        // Conditions are kept whole, since nodes that are removed can return.
        if let Some(conditions) = conditions {
            latest.conditions = conditions
                .into_iter()
                .chain(latest.conditions.drain(..).filter(is_of_request))
                .collect();
            self.covered.clone_from(&self.names);
        }
        let (known, covered) = self.names.as_ref().zip(self.covered.as_ref())?;
        let is_named = |copy| {
            latest
                .conditions
                .iter()
                .any(|it| !is_of_request(it) && is_about(it, copy))
        };
        let mut grown = covered
            .copies
            .iter()
            .filter(|(name, count)| known.copies.get(*name) > Some(count));
        if let Some((name, _)) = grown.find(|(name, _)| {
            known
                .names
                .get_index_of(&format!("{name}-1"))
                .is_some_and(is_named)
        }) {
            let message = format!(
                "`{name}` gets more replicas, but the current conditions do not cover them"
            );
            entry.refuse(message, "repeat all `conditions` in this event");
            self.covered.clone_from(&self.names);
        }
        Some(RequestChange {
            request: latest.request.clone(),
            conditions: in_force(latest),
        })
    }
}

/// New values by attribute; `None` removes one.
fn read_changes(at: &Cursor) -> Option<BTreeMap<String, Option<Value>>> {
    at.read_entries(|entry| {
        at.warn_about_new_attribute(entry.key());
        if entry.is_null() {
            return Some((entry.key().to_owned(), None));
        }
        let value = entry.value()?;
        let mut earlier = at
            .container()
            .into_iter()
            .flat_map(|it| it.values(entry.key()));
        // Formulas and comparisons would take it for missing from then on.
        if looks_like_number(&value) && earlier.any(|(_, it)| it.number().is_some()) {
            let message = format!(
                "{} is a number on container nodes, but this is the string {}",
                quoted(entry.key()),
                quoted(&value.to_string())
            );
            return entry.fail(message, AS_A_NUMBER);
        }
        Some((entry.key().to_owned(), Some(value)))
    })
}

/// Reads what happens at a rate, which stands at `at`.
fn read_churn(event: &Event, entry: &Cursor, at: &Cursor) -> Option<Churn> {
    let (kind, nodes) = match at.key() {
        "crash" => (
            ChurnKind::Crash {
                memory: event.memory,
            },
            read_any(at)?,
        ),
        "leave" => (ChurnKind::Leave, read_any(at)?),
        // Two nodes name their link, as they do in an event at a time.
        "link_down" if at.is_list() && at.items().count() == 2 => {
            let (from, to) = entry.link(at.both(ContainerId::read)?)?;
            (ChurnKind::OneLink(from, to), Vec::new())
        }
        "link_down" => (ChurnKind::Link, read_any(at)?),
        "partition" if at.has("hops") => ((AROUND.read)(at)?, Vec::new()),
        "partition" => at.fail(
            "a partition at a rate is around a random node",
            "give its radius: `{hops: 1}`",
        )?,
        "attributes" => {
            let AnyAttribute {
                nodes,
                attribute: name,
                values,
            } = AnyAttribute::read(at)?;
            (ChurnKind::Attribute { name, values }, nodes)
        }
        // The declaration refuses all others.
        _ => return None,
    };
    let per_second = event.rate?;
    let from = event.from;
    let until = event.until?;
    let rate = entry.get("rate")?;
    let expected = per_second * until.saturating_sub(from) as f64 / SECOND as f64;
    if per_second == 0.0 {
        rate.refuse("the rate must be greater than 0", None);
    } else if from >= until {
        rate.refuse("`from` must be before `until`", None);
    } else if expected > MAX_SAMPLED {
        let message = format!("too many events: about {expected:.0}, the limit is {MAX_SAMPLED}");
        rate.refuse(message, "use a lower `rate` or an earlier `until`");
    }
    Some(Churn {
        per_second,
        from,
        until,
        kind,
        lasts: event.lasts,
        nodes,
    })
}

/// Whether a condition comes from the section `request`, and not from `conditions`.
fn is_of_request(condition: &Condition) -> bool {
    let Condition::Composition(condition) = condition else {
        return false;
    };
    condition.composition == Composition::Together
}

/// Whether a condition names the request node at a position.
fn is_about(condition: &Condition, node: usize) -> bool {
    match condition {
        Condition::Attribute(condition) => condition.node.index() == node,
        Condition::Composition(condition) => {
            condition.nodes.iter().any(|other| other.index() == node)
        }
    }
}

/// What the conditions ask of the request nodes that are there. Nothing relates a single one, but
/// under `together` the optional ones depend on it.
pub fn in_force(
    RequestChange {
        request,
        conditions,
    }: &RequestChange,
) -> Vec<Condition> {
    let has_several = request.requested().count() > 1;
    let relates = |it: &Condition| match it.as_composition() {
        Some(it) if it.composition == Composition::Together => has_several,
        Some(it) => it.nodes.len() > 1,
        None => true,
    };
    conditions
        .iter()
        .filter_map(|it| kept(it.clone(), request))
        .filter(relates)
        .collect()
}

/// What is left of a condition when only some request nodes are there.
fn kept(mut condition: Condition, request: &Request) -> Option<Condition> {
    let is_there = |node: &RequestId| request.nodes[node.index()].is_requested();
    let is_left = match &mut condition {
        Condition::Attribute(condition) => is_there(&condition.node),
        Condition::Composition(condition) => {
            match condition.composition {
                Composition::Together => condition.nodes = request.non_optional().collect(),
                _ => condition.nodes.retain(is_there),
            }
            !condition.nodes.is_empty()
        }
    };
    is_left.then_some(condition)
}
