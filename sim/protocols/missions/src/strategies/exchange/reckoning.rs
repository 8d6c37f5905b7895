//! Where another robot must be by now, if it has followed its plan (dead reckoning).

use huddle_model::route::{Place, Robot, Task};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Host};

use crate::Onboard;
use crate::leg::Leg;
use crate::strategies::board::Intent;
use crate::strategies::planning::Party;

/// Another robot, as far as its plan tells.
pub struct Reckoning<'a> {
    pub party: Party<'a>,
    /// Where it is; `None` if it is on a trip that began before its plan.
    pub position: Option<Place>,
}

pub fn reckon<'a>(
    robot: &Onboard,
    other: ContainerId,
    intent: &'a Intent,
) -> Option<Reckoning<'a>> {
    let outset = intent.outset.as_ref()?;
    let (now, travel) = (robot.now(), robot.travel());
    let ahead = intent.tasks().skip(outset.is_working.into());
    let mut ahead = ahead.filter_map(|task| robot.details(task)).peekable();
    let mut state = outset.robot;
    let unlimited = Robot::new(state.place, state.speed);
    let trip = |from, to, departs| Leg::standing(from).turned(travel, &unlimited, to, departs);
    let mut served = outset.served.clone();
    let mut leg = Leg::standing(state.place);
    if intent.claims.is_empty() {
        leg = outset.leg.clone();
        leg.driven -= outset.leg.turning_point(state.earliest).driven;
    }
    // The last task that it has begun, and when it leaves that.
    let mut work: Option<(Task, Nanos)> = None;
    if outset.is_working
        && let Some(task) = robot.details(intent.claims.first()?.task)
    {
        let carries = state.delivery(travel, &task).time;
        work = Some((task, state.earliest.saturating_sub(carries)));
    }
    while let Some(task) = ahead.peek() {
        let visit = state.visit(travel, None, *task);
        // A robot that is seen to wait for a window stays there.
        let is_waiting = visit.arrives <= now && robot.taken.contains_key(&task.request);
        if visit.starts > now && !is_waiting {
            leg = trip(state.place, task.place, state.earliest);
            break;
        }
        state = Robot {
            place: task.last_place(),
            earliest: visit.ends(),
            has_set_off: true,
            max_length: state.max_length.map(|max| (max - visit.travelled).max(0.0)),
            ..state
        };
        work = Some((*task, visit.leaves()));
        leg = Leg::standing(state.place);
        served.push(visit.task.request);
        ahead.next();
    }

    let position = match work {
        Some((task, leaves)) if now < state.earliest && task.destination.is_some() => {
            Some(trip(task.place, task.last_place(), leaves).place(now.max(leaves)))
        }
        // It is on the edge to the node at which its plan begins.
        None if now < state.earliest && robot.briefing.is_on_map() => None,
        _ => Some(leg.place(now)),
    };
    let party = Party {
        host: Host {
            id: other,
            attributes: outset.attributes.as_ref(),
            incoming: outset.incoming,
        },
        robot: leg.robot_at(state, now),
        served,
        route: ahead
            .map(|task| task.request)
            .filter(|task| robot.is_open(*task) && robot.working_on() != Some(*task))
            .collect(),
    };
    Some(Reckoning { party, position })
}
