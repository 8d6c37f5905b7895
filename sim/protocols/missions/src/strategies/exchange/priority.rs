//! Which trades go first on a shared channel that has no time for all of them.
//!
//! Where messages are cheap, a robot trades with one neighbour after another at random. On a slow
//! channel, most of these trades would gain less time than they keep others waiting, and would be
//! outdated when they arrive. So a robot first works out what it would gain with each neighbour. It
//! proposes only the best trade, and the sooner the more that gains (contention-based selection).

use huddle_model::ContainerId;
use huddle_model::route::{Route, RouteObjective};
use huddle_model::time::Nanos;

use super::{NORM, end_of_plan};
use crate::Onboard;
use crate::strategies::board::{Board, Claim};
use crate::strategies::planning::Party;

/// The size of a typical proposal, and of its answer.
const TRADE_BYTES: u64 = 400;

/// A channel is scarce if one trade for each neighbour takes more than one part in this many of the
/// time that is left.
const SCARCE_PARTS: u64 = 100;

/// A trade must gain this share of the time for which it takes the channel.
const MIN_GAIN: f64 = 0.5;

/// The random part of a pause spans this many trades. The other part is as long if a trade gains what
/// it costs.
const PAUSE_TRADES: f64 = 2.0;

/// What trades cost and gain, on a scarce channel.
#[derive(Clone, Copy)]
pub struct Scarcity {
    /// For how long a trade takes the channel.
    cost: f64,
    /// The time until the last known plan ends.
    horizon: f64,
}

impl Scarcity {
    /// `None` if the channel has time enough, or gains are not times.
    pub fn of(robot: &Onboard, board: &Board) -> Option<Self> {
        let channel = robot
            .channel()
            .filter(|_| robot.objective() == RouteObjective::Makespan)?;
        let cost = channel.airtime(TRADE_BYTES).saturating_mul(2);
        let robots = robot.neighbours().iter().copied().chain([robot.id()]);
        let end = robots
            .filter_map(|it| end_of_plan(robot, board.of(it)?))
            .max()?;
        let horizon = end.saturating_sub(robot.now()).max(cost);
        let round = cost.saturating_mul(robot.neighbours().len() as u64);
        (round > horizon / SCARCE_PARTS).then_some(Self {
            cost: cost as f64,
            horizon: horizon as f64,
        })
    }

    /// What a trade gains, as the time by which the last plan would have to end sooner to lower the
    /// norm as much. `None` if that is not worth the channel.
    pub fn gain(self, robot: &Onboard, before: &[Party; 2], after: &[Party; 2]) -> Option<f64> {
        let power = |party: &Party| {
            let tasks = party
                .route
                .iter()
                .filter_map(|task| robot.briefing.task(party.host, *task));
            let ends = Route::new(robot.travel(), party.robot, tasks).finish().ends;
            let share = ends.saturating_sub(robot.now()) as f64 / self.horizon;
            (0..NORM).map(|_| share).product::<f64>()
        };
        let [before, after] = [before, after].map(|parties| parties.iter().map(power).sum::<f64>());
        let gain = (before - after) * self.horizon / f64::from(NORM);
        (gain > self.cost * MIN_GAIN).then_some(gain)
    }

    /// How long a robot waits before it proposes a trade, given a random number from 0 to 1.
    pub fn pause(self, gain: f64, random: f64) -> Nanos {
        let trades = PAUSE_TRADES * (self.cost / gain + random);
        1 + (trades * self.cost) as Nanos
    }
}

/// Whether another robot claims a task that it will lose. A proposal would then come too late.
pub fn is_about_to_change(robot: &Onboard, board: &Board, other: ContainerId) -> bool {
    let own = board.own().into_iter().flat_map(|plan| &plan.claims);
    let is_lost = |claim: &Claim| {
        let rivals = own.clone().filter(|it| it.task == claim.task);
        let mut rivals = rivals.chain(board.claims_on(claim.task));
        rivals.any(|rival| {
            rival.precedence() < claim.precedence() && !board.has_lapsed(rival, robot.now())
        })
    };
    let mut claims = board.of(other).into_iter().flat_map(|plan| &plan.claims);
    claims.any(|claim| robot.is_open(claim.task) && is_lost(claim))
}
