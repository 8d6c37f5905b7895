//! Searches for the ceiling: an adversary spends the outside ties to make the best total as bad as
//! possible.
//!
//! Two things keep the search short. It starts from the worst case for fewer bids, which is mostly
//! still the worst. And it leaves a branch when more good totals than ties are left and no tie can
//! hit two of them.

use rustc_hash::FxHashSet;
use smallvec::SmallVec;

use super::super::choice::Steps;
use super::super::problem::{Bid, Bundle, Problem};
use super::super::totals::{Blocked, Choice, Lists, Total, Totals};
use super::Ceiling;

/// The ceiling; `None` if the ties can leave no total. `known` is the ceiling for some of the bids.
pub fn ceiling<'a>(
    problem: &'a Problem,
    bundle: &'a Bundle,
    bids: Lists<'a>,
    known: Option<&'a Ceiling>,
    steps: &'a mut Steps,
) -> Option<Ceiling> {
    let totals = Totals::new(problem, bundle, bids);
    let mut worst = known.cloned();
    if let Some(Ceiling { total, blocked }) = &mut worst {
        *total = Total::of(&totals.best(blocked, Some(total), steps)?);
    }
    let spare = bundle.outside.iter().map(|(_, count)| *count).collect();
    let floor = known.map(|known| &known.total);
    let blocked = Vec::new();
    let seen = FxHashSet::default();
    let mut adversary = Adversary {
        problem,
        bundle,
        totals,
        spare,
        blocked,
        seen,
        floor,
        worst,
        steps,
    };
    adversary.spend()?;
    adversary.worst
}

/// The search, with the ties spent so far.
struct Adversary<'a> {
    problem: &'a Problem,
    bundle: &'a Bundle,
    totals: Totals<'a>,
    /// By outside tie, how often it can still be spent.
    spare: SmallVec<[usize; 8]>,
    blocked: Vec<Blocked>,
    /// The sets of targets that were tried, in whatever order.
    seen: FxHashSet<SmallVec<[Blocked; 2]>>,
    /// No case is worse than this.
    floor: Option<&'a Total>,
    worst: Option<Ceiling>,
    steps: &'a mut Steps,
}

impl Adversary<'_> {
    /// Spends the remaining ties; `None` if they can leave no total. What does not hit the best
    /// total changes nothing, so only targets in it are tried.
    fn spend(&mut self) -> Option<()> {
        let worst = self.worst.as_ref().map(|worst| &worst.total);
        if self.steps.exhausted {
            return None;
        }
        if worst.is_some() && worst == self.floor {
            return Some(());
        }
        // A total that avoids some targets is also possible if nothing is blocked.
        let best = self.totals.best(
            &self.blocked,
            worst.filter(|_| self.blocked.is_empty()),
            self.steps,
        )?;
        let total = Total::of(&best);
        if worst.is_none_or(|worst| total < *worst) {
            self.worst = Some(Ceiling {
                total,
                blocked: self.blocked.as_slice().into(),
            });
        }
        if self.withstands(best.clone()) {
            return Some(());
        }
        for target in self.targets_in(&best) {
            self.spare[target.tie] -= 1;
            self.blocked.push(target);
            let mut set = SmallVec::from_slice(&self.blocked);
            set.sort();
            if set.len() < 2 || self.seen.insert(set) {
                self.spend()?;
            }
            self.blocked.pop();
            self.spare[target.tie] += 1;
        }
        Some(())
    }

    /// Whether the ties left cannot get below the worst case found, because there are more totals
    /// at least that good than ties, `best` included, and no tie can hit two of them.
    fn withstands(&mut self, mut best: Choice) -> bool {
        let Some(worst) = &self.worst else {
            return false;
        };
        let mut blocked = self.blocked.clone();
        for _ in 0..self.spare.iter().sum::<usize>() {
            blocked.extend(self.targets_in(&best));
            match self.totals.best(&blocked, None, self.steps) {
                Some(next) if Total::of(&next) >= worst.total => best = next,
                _ => return false,
            }
        }
        true
    }

    /// The nodes and values of some bids that the ties left can take, ascending.
    fn targets_in(&self, bids: &[Bid]) -> SmallVec<[Blocked; 8]> {
        let mut targets = SmallVec::new();
        for (position, (tie, _)) in self
            .bundle
            .outside
            .iter()
            .enumerate()
            .filter(|(tie, _)| self.spare[*tie] > 0)
        {
            let exposed = bids.iter().filter(|bid| self.problem.is_exposed(bid, tie));
            targets.extend(exposed.map(|bid| Blocked {
                tie: position,
                target: self.problem.target(bid, tie.constraint),
            }));
        }
        targets.sort();
        targets.dedup();
        targets
    }
}
