//! Which task an idle robot takes over from another one.
//!
//! It needs nobody's consent, since of two awards of a task the one that is done sooner stands. Each
//! takeover brings a task forward, so robots cannot take it from each other in turns.

use huddle_model::route::{Robot, RouteObjective};
use huddle_model::{ContainerId, RequestId};

use super::Ssi;
use super::decision::Decision;
use super::sheet::{Award, Sheet};
use crate::Onboard;
use crate::strategies::auction::Offer;
use crate::strategies::board::Board;

/// Of the awards that an idle robot would improve on, its offer for the one that it wants most.
pub fn best<'a>(
    decision: &Decision,
    board: &Board,
    awards: impl Iterator<Item = &'a Award>,
) -> Option<Offer> {
    let robot = decision.robot;
    let offers = awards.filter_map(|award| {
        let offer = decision.offer_at_once(award.task)?;
        // The times in a sheet may be off by up to a renewal.
        let is_sooner = offer.visit.starts.saturating_add(decision.renewal) < award.starts
            && offer.visit.ends() < award.ends();
        let holder = Holder::of(robot, board, award).filter(|_| is_sooner)?;
        let is_better = holder.is_worse(robot, award, &offer)?;
        (is_better && !is_outbid(decision, award, &offer)).then_some(offer)
    });
    decision.favourite(offers)
}

/// Whether bidders give the task to its holder, whatever the objective says. A holder with the built-in
/// score is worse than the robot's built-in score, so there the robot must only not fall below that.
fn is_outbid(decision: &Decision, award: &Award, offer: &Offer) -> bool {
    let built_in = decision.built_in_score(offer);
    Ssi::score(decision, offer) < award.score.unwrap_or(built_in)
}

/// The robot that has the award of a task for one robot.
struct Holder<'a> {
    id: ContainerId,
    robot: Robot,
    sheet: &'a Sheet,
}

impl<'a> Holder<'a> {
    fn of(robot: &Onboard, board: &'a Board, award: &Award) -> Option<Self> {
        let id = award.members.first()?.robot;
        Some(Self {
            id,
            robot: robot.briefing.robot(id)?,
            sheet: board.of(id)?.sheet.as_ref()?,
        })
    }

    /// Whether the offer is better for the objective than its award; `None` if that is not known.
    fn is_worse(&self, robot: &Onboard, award: &Award, offer: &Offer) -> Option<bool> {
        match robot.objective() {
            RouteObjective::Makespan => {
                let last = robot.details(self.sheet.awards.last()?.task)?;
                let way_home = self.robot.way_home(robot.travel(), last.last_place()).time;
                Some(offer.ends < self.sheet.free_at.saturating_add(way_home))
            }
            RouteObjective::Reward => {
                let host = robot.briefing.instance.container.host(self.id);
                let task = robot.briefing.task(host, award.task)?;
                let delay = award.starts.saturating_sub(task.earliest);
                Some(offer.gain > task.credits.to_f64() * self.robot.discount_after(delay))
            }
            RouteObjective::Distance => Some(offer.detour < self.detour(robot, award.task)?),
        }
    }

    /// What a task adds to the length of its route; `None` if it is already on its way there.
    fn detour(&self, robot: &Onboard, task: RequestId) -> Option<f64> {
        let tasks = self.sheet.awards.iter().map(|award| award.task);
        let mut ahead = tasks.filter(|it| robot.is_open(*it));
        let before = ahead.by_ref().take_while(|it| *it != task).last()?;
        let (from, task) = (robot.details(before)?.last_place(), robot.details(task)?);
        let next = ahead.next().and_then(|it| robot.details(it));
        let onward = next.map(|it| it.place).or(self.robot.end);
        let travel = robot.travel();
        let longer = |to| travel.distance(task.last_place(), to) - travel.distance(from, to);
        Some(travel.distance(from, task.place) + travel.carried(&task) + onward.map_or(0.0, longer))
    }
}
