//! Brute force: tries every stitching of every component, for small instances.
//!
//! Tests compare strategies and other solvers with it, so it is simple rather than fast, and has
//! its own implementation of composition conditions. It has one shortcut: it skips branches that
//! cannot stitch as many required and non-optional request nodes as the best so far. Each
//! stitching gets the best paths that the [`Router`] finds.
//!
//! [`candidates`] lists all complete stitchings instead.

use huddle_problem::model::{
    Composition, CompositionCondition, Container, ContainerId, Credits, Enforce, Instance,
    Necessity, Objective, Paths, RequestId, RequestNode, Stitching,
};
use itertools::Itertools;

use super::bidders::bids_on;
use super::limits::{Limits, Meter};
use super::router::{Routed, Router, Routing};
use super::solved::{Solved, SolvedComponent, Status};

/// The most stitchings that the solver tries; components with more are not solved.
const MAX_STEPS: u64 = 20_000_000;

/// The best valid stitching of every component. A step is one stitching. Components with too many
/// of them stay unstitched, with an upper bound, and so do all once the work is cancelled. There is
/// no time limit.
pub fn solve(instance: &Instance, limits: Limits) -> Solved {
    let meter = Meter::new(Limits {
        steps: limits.steps.min(MAX_STEPS),
        ..limits
    });
    let router = Router::of(instance);
    Solved::by_component(&instance.container, meter, |_, nodes, meter| {
        let search = BruteForce::new(instance, nodes, router.as_ref());
        if meter.take(search.stitchings()) {
            search.run(meter)
        } else {
            search.give_up()
        }
    })
}

/// The best valid stitching of every component, however long it takes.
pub fn best(instance: &Instance) -> Solved {
    let router = Router::of(instance);
    Solved::by_component(
        &instance.container,
        Meter::new(Limits::NONE),
        |_, nodes, meter| BruteForce::new(instance, nodes, router.as_ref()).run(meter),
    )
}

/// The best valid stitching of one component with its welfare; `None` if there are more than
/// `most_candidates` stitchings to try.
///
/// # Panics
/// When the component does not exist.
pub fn best_of_part(
    instance: &Instance,
    component: usize,
    most_candidates: u64,
) -> Option<(Stitching, Credits)> {
    let router = Router::of(instance);
    let nodes = &instance.container.components()[component];
    let search = BruteForce::new(instance, nodes, router.as_ref());
    (search.stitchings() <= u128::from(most_candidates))
        .then(|| search.run(&Meter::new(Limits::NONE)))
        .map(|best| (best.stitching, best.objective.welfare))
}

/// A candidate stitching with its verdicts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Candidate {
    /// The stitching, which is complete.
    pub stitching: Stitching,
    /// Its welfare.
    pub welfare: Credits,
    /// Whether it breaks no condition and no hard limit.
    pub is_valid: bool,
    /// Whether it is valid and passes every validator.
    pub passes: bool,
}

/// Lists all *candidates*: the complete stitchings to container nodes of fitting types, all in one
/// connected component. They are ordered by component, then by container nodes, where the last
/// request node varies fastest. The list is lazy, so it may be long.
pub fn candidates(instance: &Instance) -> impl Iterator<Item = Candidate> {
    let router = Router::of(instance);
    let of_components = instance
        .container
        .components()
        .iter()
        .map(|nodes| fitting(instance, nodes));
    of_components
        .flat_map(Itertools::multi_cartesian_product)
        .map(Stitching::from)
        .map(move |mut stitching| {
            if let Some(router) = &router {
                let connections = router.connections(&stitching);
                let routing = match router.best(&connections, &Paths::new()) {
                    Routed::Best(routing) => routing,
                    _ => router.one_by_one(&connections, &Paths::new()),
                };
                stitching.set_paths(routing.paths);
            }
            let welfare = instance.welfare(&stitching);
            let is_valid = instance.is_valid(&stitching);
            let mut validators = instance.validators.iter();
            let passes =
                is_valid && validators.all(|it| instance.limit_exceeded(it, &stitching).is_none());
            Candidate {
                stitching,
                welfare,
                is_valid,
                passes,
            }
        })
}

/// The number of all [`candidates`].
pub fn count_candidates(instance: &Instance) -> u128 {
    let of_components = instance
        .container
        .components()
        .iter()
        .map(|nodes| fitting(instance, nodes));
    let counts = of_components.map(|fitting| {
        fitting
            .map(|nodes| nodes.len() as u128)
            .fold(1, u128::saturating_mul)
    });
    counts.fold(0, u128::saturating_add)
}

/// For each request node, those of some container nodes that have a fitting type, and `None` if a
/// complete stitching may lack it.
fn fitting(
    instance: &Instance,
    nodes: &[ContainerId],
) -> impl Iterator<Item = Vec<Option<ContainerId>>> {
    instance.request.nodes.iter().map(|request: &RequestNode| {
        let fits = |node: &&ContainerId| {
            instance
                .container
                .kind(**node)
                .is_some_and(|kind| request.fits.contains(kind))
        };
        let fitting = nodes.iter().filter(fits).map(|node| Some(*node));
        let may_be_absent = !request.is_requested() || request.necessity == Necessity::Optional;
        fitting.chain(may_be_absent.then_some(None)).collect()
    })
}

/// The search in one component. Tries container nodes in ascending order, so that the first of
/// equally good stitchings has the lowest positions.
struct BruteForce<'a> {
    instance: &'a Instance,
    /// For each request node, the container nodes that bid on it, ascending, with their credits.
    bids: Vec<Vec<(ContainerId, Credits)>>,
    /// For each request node, the compositions of which it is the last member. They are checked
    /// when it is decided.
    due: Vec<Vec<&'a CompositionCondition>>,
    limited: bool,
    current: Vec<Option<ContainerId>>,
    /// For each position, how many request nodes from there on are required and non-optional.
    ahead: Vec<Objective>,
    /// The best stitching so far, with its value and its number of stitches.
    best: Option<(Objective, usize, Stitching)>,
    /// `None` if no edge needs a path.
    router: Option<&'a Router>,
    /// Whether the router has given up on some stitching, so that nothing can be proven.
    is_unsure: bool,
}

impl<'a> BruteForce<'a> {
    fn new(instance: &'a Instance, nodes: &[ContainerId], router: Option<&'a Router>) -> Self {
        let conditions = || {
            instance
                .composition_conditions()
                .map(|(_, condition)| condition)
        };
        let due_at = |request| {
            conditions()
                .filter(|it| it.nodes.iter().max() == Some(&request))
                .collect()
        };
        let mut ahead = vec![Objective::default(); instance.request.len() + 1];
        for (position, node) in instance.request.nodes.iter().enumerate().rev() {
            ahead[position] = ahead[position + 1] + node.necessity.objective(Credits::ZERO);
        }
        Self {
            instance,
            ahead,
            bids: instance
                .request
                .ids()
                .map(|request| bids_on(instance, nodes, request))
                .collect(),
            due: instance.request.ids().map(due_at).collect(),
            limited: instance.has_capacity_limits(),
            current: vec![None; instance.request.len()],
            best: None,
            router,
            is_unsure: false,
        }
    }

    /// The number of stitchings, valid or not.
    fn stitchings(&self) -> u128 {
        self.bids
            .iter()
            .map(|bids| bids.len() as u128 + 1)
            .fold(1, u128::saturating_mul)
    }

    /// Stitches nothing. The bound is a stitching in which every request node has its highest bid.
    fn give_up(self) -> SolvedComponent {
        let highest = self.bids.iter().map(|bids| {
            bids.iter()
                .map(|bid| bid.1)
                .fold(Credits::ZERO, Credits::max)
        });
        let status = Status::Bounded(Objective {
            welfare: highest.sum(),
            ..self.ahead[0]
        });
        SolvedComponent {
            stitching: Stitching::empty(self.bids.len()),
            objective: Objective::default(),
            status,
            violations: Vec::new(),
        }
    }

    fn run(mut self, meter: &Meter) -> SolvedComponent {
        self.decide(0, Objective::default(), meter);
        if meter.is_cancelled() || self.is_unsure {
            return self.give_up();
        }
        let (_, _, stitching) = self.best.expect("stitching nothing is always valid");
        let objective = self.instance.objective(&stitching);
        let status = Status::Optimal { lowest: true };
        SolvedComponent {
            stitching,
            objective,
            status,
            violations: Vec::new(),
        }
    }

    /// Tries all choices for the request node at `position` and those after it. `value` is that of
    /// the request nodes before it.
    fn decide(&mut self, position: usize, value: Objective, meter: &Meter) {
        let counts = |objective: Objective| (objective.required, objective.non_optional);
        let within_reach = counts(value + self.ahead[position]);
        let is_hopeless = self
            .best
            .as_ref()
            .is_some_and(|(best, ..)| within_reach < counts(*best));
        if is_hopeless || self.is_unsure || meter.is_cancelled() {
            return;
        }
        if position == self.bids.len() {
            self.offer(value);
            return;
        }
        let necessity = self.instance.request.nodes[position].necessity;
        for choice in 0..self.bids[position].len() {
            let (node, credits) = self.bids[position][choice];
            self.current[position] = Some(node);
            if self.has_capacity(node, position)
                && let Some(costs) = self.costs_due(position)
            {
                let stitch = necessity.objective(credits - costs);
                self.decide(position + 1, value + stitch, meter);
            }
        }
        self.current[position] = None;
        if let Some(costs) = self.costs_due(position) {
            let welfare = value.welfare - costs;
            self.decide(position + 1, Objective { welfare, ..value }, meter);
        }
    }

    /// Keeps the current stitching if it is the best so far. `value` leaves out its paths.
    fn offer(&mut self, mut value: Objective) {
        let stitched = self.current.iter().flatten().count();
        let is_better = |value: Objective| {
            self.best.as_ref().is_none_or(|(best, fewest, _)| {
                value > *best || (value == *best && stitched < *fewest)
            })
        };
        if !is_better(value) {
            return;
        }

        let mut stitching = Stitching::from(self.current.clone());
        if self.instance.orphans(&stitching).is_some() {
            return;
        }
        if let Some(router) = self.router {
            match router.best(&router.connections(&stitching), &Paths::new()) {
                Routed::Best(Routing { paths, cost }) => {
                    stitching.set_paths(paths);
                    value.welfare = value.welfare - cost;
                }
                Routed::Impossible => return,
                Routed::Unknown => {
                    self.is_unsure = true;
                    return;
                }
            }
        }
        if is_better(value) {
            self.best = Some((value, stitched, stitching));
        }
    }

    fn has_capacity(&self, node: ContainerId, position: usize) -> bool {
        let held = self.current[..=position]
            .iter()
            .positions(|holder| *holder == Some(node));
        !self.limited || self.instance.holds(node, held.map(RequestId::at))
    }

    /// What the compositions cost that are decided here; `None` if one is hard and broken.
    fn costs_due(&self, position: usize) -> Option<Credits> {
        let costs = self.due[position].iter().map(|condition| {
            let breaches = breaches(condition, &self.current, &self.instance.container)?;
            Some(if let Enforce::Soft(weight) = condition.enforce {
                weight.times(breaches)
            } else {
                Credits::ZERO
            })
        });
        costs.sum()
    }
}

/// How often a composition condition is broken when all its request nodes are decided; `None` if it
/// is hard and broken.
fn breaches(
    condition: &CompositionCondition,
    entries: &[Option<ContainerId>],
    container: &Container,
) -> Option<usize> {
    let holders: Vec<ContainerId> = condition
        .nodes
        .iter()
        .filter_map(|request| entries[request.index()])
        .collect();
    let counts = |node: &&ContainerId| match &condition.composition {
        Composition::Spread { among, .. } => among.nodes.contains(node),
        _ => true,
    };
    let attribute = condition.composition.attribute();
    let lacks = |node: &&ContainerId| {
        attribute.is_some_and(|name| container.attribute(**node, name).is_none())
    };
    let lacking = holders.iter().filter(lacks).count();
    let same_place = |left: ContainerId, right: ContainerId| match attribute {
        None => left == right,
        Some(name) => container.attribute(left, name) == container.attribute(right, name),
    };
    // One holder for each place, with the number of all holders there.
    let mut places: Vec<(ContainerId, usize)> = Vec::new();
    for holder in holders
        .iter()
        .filter(|holder| !lacks(holder) && counts(holder))
    {
        match places
            .iter_mut()
            .find(|(place, _)| same_place(*place, *holder))
        {
            Some((_, count)) => *count += 1,
            None => places.push((*holder, 1)),
        }
    }
    let above = |most: usize| {
        places
            .iter()
            .map(|(_, count)| count.saturating_sub(most))
            .sum::<usize>()
    };
    let found = match &condition.composition {
        Composition::Same | Composition::Share(_) => places.len().max(1) - 1,
        Composition::Diff | Composition::Nshare(_) => above(1),
        Composition::AtMost { count, .. } => above(*count as usize),
        Composition::Spread { skew, among, .. } => {
            let empty = (places.len() < among.count).then_some(0);
            let least = places
                .iter()
                .map(|(_, count)| *count)
                .chain(empty)
                .min()
                .unwrap_or(0);
            above(least + *skew as usize)
        }
        Composition::Together => 0,
    };
    let is_partial = !holders.is_empty() && holders.len() < condition.nodes.len();
    let is_broken = lacking + found > 0 || (condition.composition.all_or_none() && is_partial);
    (condition.enforce != Enforce::Hard || !is_broken).then_some(lacking + found)
}

#[cfg(test)]
mod tests;
