//! When which nodes of a mission were in range of each other, and whether the link worked then.

use std::collections::{BTreeMap, BinaryHeap};
use std::ops::Range;

use huddle_missions::Briefing;
use huddle_missions::log::MissionLog;
use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::Nanos;
use itertools::Itertools;

pub type Span = Range<Nanos>;

/// The best that two nodes had in some time, from the worst to the best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Contact {
    OutOfRange,
    /// They were only in range while this one was down.
    Down(ContainerId),
    /// They were up and in range, but their link was cut.
    CutOff,
    /// Messages could pass, for the last time until then.
    Working(Nanos),
}

pub struct Contacts<'a> {
    container: &'a Container,
    faults: Option<&'a FaultTimeline>,
    /// For each node, when each other one was in range.
    in_range: Vec<BTreeMap<ContainerId, Vec<Span>>>,
}

impl<'a> Contacts<'a> {
    pub fn new(
        briefing: &'a Briefing,
        log: &MissionLog,
        faults: Option<&'a FaultTimeline>,
    ) -> Self {
        let container = &briefing.instance.container;
        let mut in_range = vec![BTreeMap::<_, Vec<Span>>::new(); container.len()];
        let mut toggle = |at, from: ContainerId, to| {
            let spans = in_range[from.index()].entry(to).or_default();
            match spans.last_mut() {
                Some(span) if span.end == Nanos::MAX => span.end = at,
                _ => spans.push(at..Nanos::MAX),
            }
        };
        for link in briefing.fixed_links().ones().map(|link| link as u32) {
            let [from, to] = [container.reverse(link), link].map(|it| container.target(it));
            toggle(0, from, to);
        }
        for change in &log.links {
            let [one, other] = change.ends;
            toggle(change.at, one, other);
            toggle(change.at, other, one);
        }
        Self {
            container,
            faults,
            in_range,
        }
    }

    pub fn between(&self, one: ContainerId, other: ContainerId, time: &Span) -> Contact {
        let spans = self.in_range[one.index()].get(&other).into_iter().flatten();
        let spans = spans.map(|span| span.start.max(time.start)..span.end.min(time.end));
        let mut spans = spans.filter(|span| !span.is_empty()).collect_vec();
        if spans.is_empty() {
            return Contact::OutOfRange;
        }
        for node in [one, other] {
            let outages = self.faults.map(|faults| faults.outages(node));
            spans = without(spans, &outages.unwrap_or_default());
            if spans.is_empty() {
                return Contact::Down(node);
            }
        }
        if let Some((faults, link)) = self.faults.zip(self.container.link(one, other)) {
            spans = without(spans, faults.cuts(self.container, link));
        }
        let last = spans.last();
        last.map_or(Contact::CutOff, |span| Contact::Working(span.end))
    }

    /// A node, and all others that could have carried news to it within some time, over any number of
    /// hops. Each has the time by which it would have needed that news; the latest comes first.
    pub fn carriers(
        &self,
        to: ContainerId,
        time: Span,
    ) -> impl Iterator<Item = (ContainerId, Nanos)> {
        let mut open = BinaryHeap::from([(time.end, to)]);
        let mut is_found = vec![false; self.container.len()];
        std::iter::from_fn(move || {
            let (deadline, node) = loop {
                let (deadline, node) = open.pop()?;
                if !std::mem::replace(&mut is_found[node.index()], true) {
                    break (deadline, node);
                }
            };
            let met = self.in_range[node.index()].keys();
            for other in met.filter(|other| !is_found[other.index()]) {
                if let Contact::Working(until) = self.between(*other, node, &(time.start..deadline))
                {
                    open.push((until, *other));
                }
            }
            Some((node, deadline))
        })
    }
}

/// What is left of spans outside some outages. Both are in the order of time.
fn without(spans: Vec<Span>, outages: &[(Nanos, Nanos)]) -> Vec<Span> {
    let mut left = Vec::new();
    for Span { mut start, end } in spans {
        for &(from, until) in outages {
            if from < end && until > start {
                left.push(start..from);
                start = until;
            }
        }
        left.push(start..end);
    }
    left.retain(|span| !span.is_empty());
    left
}
