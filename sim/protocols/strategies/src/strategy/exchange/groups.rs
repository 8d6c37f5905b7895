//! With whom a robot plans, and how thoroughly.
//!
//! It goes through *passes*. It plans quickly with each higher partner, since routes change often at
//! first. Only after a whole pause without such work does it plan thoroughly, with two partners at
//! once, which finds the rotations that pairs cannot make. If tasks are then still left out, it tries
//! to pack them in with three partners. Any change brings it back to the first pass.

use std::collections::BTreeMap;

use huddle_model::ContainerId;
use huddle_model::random::combine;
use huddle_model::route::planner::Search;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::neighbourhood::Neighbourhood;
use super::planning::{Party, Situation};
use super::{Exchange, ExchangeAgent};

/// The most steps for one unit of effort, times the number of tasks on the routes.
const MAX_WORK: f64 = 2_000.0;

/// After so many thorough plans, the next one gets half the effort; after twice as many, a third.
const PLANS_TO_HALF_EFFORT: f64 = 4.0;

/// With so few tasks, passes follow each other without a pause, and plans are not counted. That
/// costs little, and spares `huddle check` many states.
const FEW_TASKS: usize = 4;

/// The most groups of these sizes that a robot plans with.
const MAX_GROUPS_OF_THREE: usize = 6;
const MAX_GROUPS_OF_FOUR: usize = 2;

/// If more tasks are left out, the fleet has too much to do, and tighter packing would not help.
const MAX_TO_PACK: usize = 6;

/// A way to plan.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
enum Pass {
    Quick,
    Thorough,
    Packing,
}

impl Pass {
    const ALL: [Self; 3] = [Self::Quick, Self::Thorough, Self::Packing];

    /// Its share of the strategy's effort.
    fn effort(self) -> f64 {
        match self {
            Self::Quick => 0.1,
            Self::Thorough => 1.0,
            Self::Packing => 6.0,
        }
    }

    /// The share by which a trade must improve the routes of its parties to be worth its messages.
    /// Small gains can wait until the routes have stopped changing.
    fn min_gain(self) -> f64 {
        match self {
            Self::Quick => 1e-3,
            Self::Thorough | Self::Packing => 1e-4,
        }
    }
}

/// Some robots whose routes are planned together, in one of the passes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Group {
    pass: Pass,
    /// In ascending order, so the first is the robot that plans.
    pub members: Vec<ContainerId>,
}

/// What a robot has tried.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Attempts {
    /// The fingerprint of the last situation of a group that needs no more planning.
    settled: BTreeMap<Group, u64>,
    /// The number of plans in each pass but the first.
    plans: BTreeMap<Pass, u32>,
    /// The group of its last proposal, after which the others have their turn.
    last: Option<Group>,
}

impl Attempts {
    /// Forgets the situations that had the former route of a robot.
    pub fn reopen(&mut self, node: ContainerId) {
        self.settled
            .retain(|group, _| !group.members.contains(&node));
    }

    /// Notes that a situation needs no more planning, in the group's pass or an earlier one.
    pub fn settle(&mut self, group: &Group, fingerprint: u64) {
        for pass in Pass::ALL.into_iter().filter(|pass| *pass <= group.pass) {
            let members = group.members.clone();
            self.settled.insert(Group { pass, members }, fingerprint);
        }
    }
}

impl ExchangeAgent {
    /// Looks for a trade with each group in turn, until it has one to propose. If it has none, the
    /// route will stand for now, and is offered to the lower partners.
    pub(super) fn plan(&mut self, strategy: &Exchange) {
        self.progress.may_plan = false;
        let higher = self.partners.range(self.node()..).map(|(node, _)| *node);
        let known = [self.node()].into_iter().chain(higher);
        let around = Neighbourhood::new(&strategy.tender, known.filter_map(|it| self.party(it)));
        for pass in Pass::ALL {
            let mut has_planned = false;
            for group in self.groups(strategy, pass, &around) {
                has_planned |= self.plan_with(strategy, &group, around.urgency(&group.members));
                if self.pending.is_some() {
                    self.progress.attempts.last = Some(group);
                    return;
                }
            }
            if has_planned && strategy.tender.request.len() > FEW_TASKS {
                self.progress.may_plan = true;
                break;
            }
        }
        self.publish_route();
    }

    /// This robot, or a partner whose present route it knows.
    fn party(&self, node: ContainerId) -> Option<Party<'_>> {
        if node == self.node() {
            return Some(Party {
                profile: &self.profile,
                route: &self.route,
            });
        }
        let partner = self.partners.get(&node).filter(|it| !it.is_outdated)?;
        Some(Party {
            profile: partner.profile.as_ref()?,
            route: &partner.offer.as_ref()?.route,
        })
    }

    /// The groups of a pass, in the order of their turns.
    fn groups(&self, strategy: &Exchange, pass: Pass, around: &Neighbourhood) -> Vec<Group> {
        let members = match pass {
            Pass::Packing if !self.may_pack(strategy) => Vec::new(),
            _ if !self.progress.has_company => vec![vec![self.node()]],
            Pass::Quick => around.pairs(),
            Pass::Thorough => around.best_groups(3, MAX_GROUPS_OF_THREE),
            Pass::Packing => around.best_groups(4, MAX_GROUPS_OF_FOUR),
        };
        let groups = members.into_iter().map(|members| Group { pass, members });
        let mut groups = groups.collect_vec();
        let last = self.progress.attempts.last.as_ref();
        if let Some(position) = groups.iter().position(|group| Some(group) == last) {
            groups.rotate_left(position + 1);
        }
        groups
    }

    /// Whether a few tasks are left out, which a known robot could do if it had no others.
    fn may_pack(&self, strategy: &Exchange) -> bool {
        let partners = self.partners.values().filter_map(|it| it.profile.as_ref());
        let robots = partners.chain([&self.profile]).collect_vec();
        let tender = &strategy.tender;
        let possible = self.ledger.free().filter(|task| {
            let mut robots = robots.iter();
            robots.any(|robot| tender.route(robot.host(), &[*task]).is_ok())
        });
        (1..=MAX_TO_PACK).contains(&possible.take(MAX_TO_PACK + 1).count())
    }

    /// Proposes a trade to a group if it finds one. Returns whether there was anything to plan.
    fn plan_with(&mut self, strategy: &Exchange, group: &Group, urgency: f64) -> bool {
        let Some(parties) = group.members.iter().map(|it| self.party(*it)).collect() else {
            return false;
        };
        let situation = Situation {
            parties,
            ledger: &self.ledger,
        };
        let fingerprint = situation.fingerprint();
        if self.progress.attempts.settled.get(group) == Some(&fingerprint) {
            return false;
        }

        let steps = self.steps(strategy, group, &situation, urgency);
        let seed = combine(fingerprint, group.pass as u64);
        let search = Search {
            start: strategy.tender.start_of_routes(),
            ignores_travel: group.pass == Pass::Packing,
            ..Search::new(self.objective, steps, seed)
        };
        // A robot without company needs no messages.
        let is_alone = group.members.len() == 1;
        let min_gain = if is_alone { 0.0 } else { group.pass.min_gain() };
        match situation.plan(strategy, search, min_gain) {
            Some(trade) => {
                let planned = situation.fingerprint_after(&trade);
                self.propose(strategy.tender.travel(), group.clone(), trade, planned);
            }
            None => self.progress.attempts.settle(group, fingerprint),
        }
        if group.pass != Pass::Quick && strategy.tender.request.len() > FEW_TASKS {
            let plans = &mut self.progress.attempts.plans;
            *plans.entry(group.pass).or_default() += 1;
        }
        true
    }

    /// The length of the search for one plan.
    fn steps(
        &self,
        strategy: &Exchange,
        group: &Group,
        situation: &Situation,
        urgency: f64,
    ) -> u64 {
        let held: usize = situation.parties.iter().map(|it| it.route.len()).sum();
        let tasks = held + self.ledger.free().count();
        // The work of a step grows with the length of the routes.
        let affordable = MAX_WORK / held.max(1) as f64;
        // A robot shares its effort among its partners.
        let share = (3.0 / self.partners.len().max(1) as f64).max(0.3);
        // Routes that were planned thoroughly before have changed only in part.
        let earlier = self.progress.attempts.plans.get(&group.pass);
        let earlier = f64::from(earlier.copied().unwrap_or(0));
        let effort = group.pass.effort() / (1.0 + earlier / PLANS_TO_HALF_EFFORT);
        // Any robot may have to make way for a task that is left out.
        let urgency = if tasks > held { 1.0 } else { urgency };
        let per_task = strategy.effort as f64 * effort * share * urgency;
        (per_task * affordable.min(tasks as f64)).ceil() as u64
    }
}
