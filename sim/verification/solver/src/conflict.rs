//! Explains why no stitching is complete: finds a smallest set of demands that cannot be met
//! together (a smallest minimal unsatisfiable subset, MUS).
//!
//! A *demand* is anything that restricts stitchings, such as a condition. It is *lifted* (relaxed)
//! when it is ignored.
//!
//! 1. Deletion. Lifts one demand after the other, and keeps it lifted if there is still no complete
//!    stitching, which [`exact`] decides. The remaining demands are a *minimal* conflict: without
//!    any one of them, the others can be met. Another conflict may have fewer demands.
//! 2. Hitting sets. A stitching that meets some demands breaks others: a *correction*. Every
//!    conflict has at least one demand of each correction. So the smallest set with a demand of
//!    each known correction is a lower bound. If it is a conflict, it is a smallest one; if a
//!    stitching meets it, that gives another correction. This step is left out if lifting demands
//!    can give a `spread` more places, and so rule out stitchings, or if there are many hundreds of
//!    demands.
//!
//! Source: A. Ignatiev, A. Previti, M. Liffiton, J. Marques-Silva, "Smallest MUS Extraction with
//! Minimal Hitting Set Dualization", CP 2015, LNCS 9255, algorithm 2.

mod hitting_set;
mod lifting;
mod overload;

use huddle_problem::model::{Condition, Enforce, Instance, RequestId, Variable};
use itertools::Itertools;

use super::exact::{self, Completion};
use super::limits::{Limits, Meter};
use hitting_set::HittingSet;
use lifting::Lifting;
pub use overload::least_overload;

/// Fewer demands than these are lifted one by one.
const MIN_BLOCK: usize = 32;

/// With more demands than these, finding a single correction takes seconds.
const MAX_CORRECTED: usize = 600;

/// A restriction on complete stitchings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Demand {
    /// A request node needs a container node of a fitting type. If lifted, every type fits.
    Mapping(RequestId),
    /// A request node needs one of the container nodes that its `only` lists.
    Only(RequestId),
    /// The hard condition at this position of
    /// [`conditions`](huddle_problem::model::Tender::conditions). If lifted, an ordered comparison
    /// becomes soft, and other conditions are removed.
    Condition(usize),
    /// The edge at this position of the request needs a path. If lifted, it needs none.
    Edge(usize),
    /// The promoted validator at this position of
    /// [`validators`](huddle_problem::model::Tender::validators). If lifted, it does not restrict
    /// bids.
    Limit(usize),
    /// The resource at this position of [`resources`](huddle_problem::model::Tender::resources). If
    /// lifted, no request node needs it.
    Resource(usize),
    /// The capacity of container nodes. If lifted, it is unlimited.
    Capacity,
    /// The credits expression must have a value for each bid. If lifted, it is always 0.
    Expression,
}

impl Demand {
    /// The demand in the words of the scenario format, with the names of request nodes.
    pub fn describe(self, instance: &Instance) -> String {
        let names = |nodes: &[RequestId]| {
            nodes
                .iter()
                .map(|node| instance.request.name(*node))
                .join(", ")
        };
        match self {
            Self::Mapping(request) => format!("mapping of {}", instance.request.name(request)),
            Self::Only(request) => format!("`only` of {}", instance.request.name(request)),
            Self::Condition(position) => {
                let rule = instance.describe_condition(position);
                match &instance.conditions[position] {
                    Condition::Attribute(condition) => {
                        format!("{rule} for {}", names(&[condition.node]))
                    }
                    Condition::Composition(condition) => {
                        format!("{rule} over {}", names(&condition.nodes))
                    }
                }
            }
            Self::Edge(position) => format!("a path for {}", instance.describe_edge(position)),
            Self::Limit(position) => format!("limit {}", instance.validators[position].name()),
            Self::Resource(position) => format!("resource {}", instance.resources[position].name),
            Self::Capacity => "capacity".to_owned(),
            Self::Expression => "credits".to_owned(),
        }
    }
}

/// A set of demands that no complete stitching of any part meets.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Conflict {
    /// The demands, in the order of [`Demand`]. Empty if no stitching is complete even with all
    /// demands lifted: no container node has a type, or credits are out of range.
    pub demands: Vec<Demand>,
    /// Whether it is proven that the others can be met without any one of them.
    pub minimal: bool,
    /// Every conflict is proven to have at least this many demands.
    pub at_least: usize,
}

impl Conflict {
    /// Whether it is proven that no conflict has fewer demands.
    pub fn is_smallest(&self) -> bool {
        self.at_least >= self.demands.len()
    }
}

/// Whether an instance is feasible, and if not, why.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Feasibility {
    /// There is a complete valid stitching.
    Feasible,
    /// There is none, because of this conflict.
    Conflict(Conflict),
    /// A limit was reached before either was proven.
    Unknown,
}

/// Finds a smallest conflict, or the smallest found before a limit is reached.
///
/// A step is a step of [`exact`], or one choice for a hitting set.
pub fn find(instance: &Instance, limits: Limits) -> Feasibility {
    let demands = demands(instance);
    let mut lifting = Lifting::new(instance);
    let corrections = HittingSet::new(demands.len());
    let is_monotone = lifting.is_monotone();
    // A correction lists demands that a stitching breaks one by one. A formula that reads the
    // demand for a resource can only be broken together with that resource.
    let reads_demands = instance.credits.as_ref().is_some_and(|credits| {
        let mut variables = credits.attributes().iter().map(|name| Variable::of(name));
        variables.any(|variable| matches!(variable, Variable::Demand(_)))
    });
    let has_corrections = is_monotone && !reads_demands && demands.len() <= MAX_CORRECTED;
    let mut search = ConflictSearch {
        lifting,
        has_corrections,
        demands,
        meter: Meter::new(limits),
        corrections,
    };
    let all: Vec<usize> = (0..search.demands.len()).collect();
    match search.ask(&all) {
        Answer::Met(_) => return Feasibility::Feasible,
        Answer::Unknown => return Feasibility::Unknown,
        Answer::Unmet => {}
    }
    let mut kept = search.delete_blocks(all);
    let minimal = loop {
        let before = kept.len();
        let minimal = search.delete(&mut kept);
        // If lifting can rule out stitchings, a demand that was needed at its turn may not be
        // needed any more.
        if is_monotone || kept.len() == before {
            break minimal;
        }
    };
    let (kept, at_least) = match (minimal, has_corrections) {
        (true, true) => search.shrink(kept),
        _ => {
            let at_least = usize::from(minimal).min(kept.len());
            (kept, at_least)
        }
    };
    let demands = kept
        .into_iter()
        .map(|position| search.demands[position])
        .collect();
    Feasibility::Conflict(Conflict {
        demands,
        minimal,
        at_least,
    })
}

/// All demands of an instance.
pub fn demands(instance: &Instance) -> Vec<Demand> {
    let mut demands: Vec<Demand> = instance.request.requested().map(Demand::Mapping).collect();
    let is_restricted = |id: &RequestId| instance.request.nodes[id.index()].only.is_some();
    let restricted = instance.request.requested().filter(is_restricted);
    demands.extend(restricted.map(Demand::Only));
    let hard = instance
        .conditions
        .iter()
        .positions(|condition| match condition {
            Condition::Attribute(condition) => condition.enforce == Enforce::Hard,
            Condition::Composition(condition) => condition.enforce == Enforce::Hard,
        });
    demands.extend(hard.map(Demand::Condition));
    let edges = instance.request.edges_with_paths();
    demands.extend(edges.map(|(position, _)| Demand::Edge(position)));
    demands.extend(
        instance
            .validators
            .iter()
            .positions(|validator| validator.promote)
            .map(Demand::Limit),
    );
    demands.extend((0..instance.resources.len()).map(Demand::Resource));
    demands.extend(instance.capacity.is_some().then_some(Demand::Capacity));
    demands.extend(instance.credits.is_some().then_some(Demand::Expression));
    demands
}

/// Whether some demands can be met together.
enum Answer {
    /// Yes, by a stitching that breaks these other demands; they are left out if no corrections are
    /// used.
    Met(Vec<usize>),
    /// No.
    Unmet,
    /// A limit was reached.
    Unknown,
}

/// The state of the search. Sets of demands are ascending positions in `demands`.
struct ConflictSearch<'a> {
    lifting: Lifting<'a>,
    /// Whether corrections are used. They only hold if [`Lifting::is_monotone`].
    has_corrections: bool,
    demands: Vec<Demand>,
    meter: Meter,
    /// The corrections found so far.
    corrections: HittingSet,
}

impl ConflictSearch<'_> {
    fn complete(&mut self, kept: &[usize]) -> Completion {
        // Some answers take no step of the solver, which would not see the clock then.
        if self.meter.is_over() {
            return Completion::Unknown;
        }
        let kept: Vec<Demand> = kept
            .iter()
            .map(|position| self.demands[*position])
            .collect();
        exact::complete(self.lifting.keeping(&kept), &mut self.meter)
    }

    /// Checks whether these demands can be met together.
    fn ask(&mut self, kept: &[usize]) -> Answer {
        match self.complete(kept) {
            Completion::Impossible => Answer::Unmet,
            Completion::Unknown => Answer::Unknown,
            Completion::Possible(_) if !self.has_corrections => Answer::Met(Vec::new()),
            Completion::Possible(stitching) => {
                let is_broken = |demand: &Demand| {
                    let mut paths = stitching.paths().clone();
                    paths.retain(|edge, _| *demand == Demand::Edge(*edge));
                    let mut alone = stitching.clone();
                    alone.set_paths(paths);
                    !self.lifting.keeping(&[*demand]).is_valid(&alone)
                };
                Answer::Met(self.demands.iter().positions(is_broken).collect())
            }
        }
    }

    /// Reduces a large conflict by lifting halves of it, then quarters, and so on. With thousands
    /// of copies, one by one would take minutes.
    fn delete_blocks(&mut self, mut kept: Vec<usize>) -> Vec<usize> {
        let mut size = kept.len() / 2;
        while size >= MIN_BLOCK {
            for start in (0..kept.len()).step_by(size).rev() {
                let rest = [&kept[..start], &kept[kept.len().min(start + size)..]].concat();
                if self.complete(&rest) == Completion::Impossible {
                    kept = rest;
                }
            }
            size /= 2;
        }
        kept
    }

    /// Reduces a conflict by deletion. Returns whether the remaining demands are proven to be
    /// minimal.
    fn delete(&mut self, kept: &mut Vec<usize>) -> bool {
        let mut minimal = true;
        // Starts with conditions, because conflicts of the mapping are the easiest to understand.
        for demand in kept.clone().into_iter().rev() {
            if self.has_corrections && self.corrections.needs(demand, kept) {
                continue;
            }
            let rest = kept
                .iter()
                .copied()
                .filter(|other| *other != demand)
                .collect_vec();
            match self.ask(&rest) {
                Answer::Unmet => *kept = rest,
                Answer::Met(correction) => self.corrections.add(correction),
                Answer::Unknown => minimal = false,
            }
        }
        minimal
    }

    /// Looks for a smaller conflict with hitting sets. Returns the smallest one, and the fewest
    /// demands that any conflict can have.
    fn shrink(&mut self, mut kept: Vec<usize>) -> (Vec<usize>, usize) {
        let mut at_least = 0;
        while at_least < kept.len() {
            let Ok(hit) = self.corrections.of_size(at_least, &mut self.meter) else {
                break;
            };
            let Some(hit) = hit else {
                at_least += 1;
                continue;
            };
            match self.ask(&hit) {
                Answer::Unmet => kept = hit,
                Answer::Met(correction) => {
                    let correction = self.reduced(correction);
                    self.corrections.add(correction);
                }
                Answer::Unknown => break,
            }
        }
        (kept, at_least)
    }

    /// Removes demands from a correction that can be met in addition to the others.
    fn reduced(&mut self, mut correction: Vec<usize>) -> Vec<usize> {
        for demand in correction.clone() {
            let met = (0..self.demands.len())
                .filter(|other| *other == demand || !correction.contains(other));
            if correction.contains(&demand)
                && let Answer::Met(smaller) = self.ask(&met.collect_vec())
            {
                correction = smaller;
            }
        }
        correction
    }
}

#[cfg(test)]
mod tests;
