//! Groups that are stitched all or none, in problems that are built around a complete stitching.

use huddle_model::{Composition, Value};
use itertools::Itertools;

use super::case::{Case, Dice, Task, capacity, instances};

/// A problem, and the host of each task in a complete stitching.
struct Planted {
    case: Case,
    hosts: Vec<usize>,
    zones: Vec<usize>,
}

impl Planted {
    /// Hosts with one to three slots, of which the tasks need about nine in ten.
    fn new(hosts: usize, dice: &mut Dice) -> Self {
        let zone_count = 2 + dice.below(hosts / 4);
        let max_slots = [1, 3][dice.below(2)];
        let mut planted = Self {
            case: Case::default(),
            hosts: Vec::new(),
            zones: (0..hosts).map(|_| dice.below(zone_count)).collect(),
        };
        for host in 0..hosts {
            let slots = 1 + dice.below(max_slots);
            let zone = Value::from(planted.zones[host] as f64);
            planted.case.zones.push(Some(zone));
            planted.case.capacities.push(capacity(slots as u64));
            for _ in 0..slots {
                if !dice.one_in(10) {
                    planted.case.tasks.push(random_task(hosts, dice));
                    planted.hosts.push(host);
                }
            }
        }
        planted
    }

    /// Adds a group that the planted stitching keeps. It may overlap with other groups.
    fn add_group(&mut self, dice: &mut Dice) {
        let anchor = self.hosts[dice.below(self.hosts.len())];
        let composition = match dice.below(4) {
            0 => Composition::Same,
            1 => Composition::Together,
            _ => Composition::Share("zone".into()),
        };
        let members = self.hosts.iter().positions(|host| match composition {
            Composition::Same => *host == anchor,
            Composition::Together => dice.one_in(3),
            _ => self.zones[*host] == self.zones[anchor] && !dice.one_in(8),
        });
        let members = members.collect_vec();
        if members.len() > 1 {
            self.case.add_hard(composition, members);
        }
    }

    fn with_groups(hosts: usize, groups: usize, dice: &mut Dice) -> Self {
        let mut planted = Self::new(hosts, dice);
        for _ in 0..groups {
            planted.add_group(dice);
        }
        planted
    }
}

fn random_task(hosts: usize, dice: &mut Dice) -> Task {
    Task::of((0..hosts).map(|_| (1 + dice.below(40) as i64, 1)))
}

/// Enough to find the stitchings, but not to prove their welfare.
const BUDGET: u64 = 2_000_000;

fn stitched(case: &Case) -> usize {
    case.solve_within(BUDGET).nodes.iter().flatten().count()
}

#[test]
fn groups_that_fit_are_stitched() {
    for seed in 0..instances(100) {
        let dice = &mut Dice(seed);
        let planted = Planted::with_groups(10 + dice.below(16), 1 + dice.below(3), dice);
        assert_eq!(stitched(&planted.case), planted.hosts.len(), "seed {seed}");
    }
}

#[test]
fn a_group_that_fits_nowhere_keeps_no_other_group_out() {
    for seed in 0..instances(100) / 4 {
        let dice = &mut Dice(seed);
        let Planted {
            mut case, hosts, ..
        } = Planted::with_groups(20, 2, dice);
        // No host has four slots.
        case.tasks.extend((0..4).map(|_| random_task(20, dice)));
        case.add_hard(Composition::Same, hosts.len()..hosts.len() + 4);
        assert_eq!(stitched(&case), hosts.len(), "seed {seed}");
    }
}

#[test]
fn a_required_group_displaces_single_tasks() {
    for seed in 0..instances(100) / 4 {
        let dice = &mut Dice(seed);
        let Planted { mut case, .. } = Planted::with_groups(20, 3, dice);
        let members = case.conditions.iter().flat_map(|it| &it.nodes);
        let members = members.map(|it| it.index()).collect_vec();
        for &member in &members {
            case.tasks[member].is_required = true;
        }
        case.tasks.extend((0..10).map(|_| random_task(20, dice)));
        let nodes = case.solve_within(BUDGET).nodes;
        assert!(members.iter().all(|it| nodes[*it].is_some()), "seed {seed}");
    }
}
