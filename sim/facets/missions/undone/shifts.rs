//! Finds the teams that can never form, although enough robots could each do the task: their shifts
//! leave no moment at which all can start.

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Nanos;
use huddle_problem::wording::counted;
use itertools::Itertools;

use super::Undone;
use crate::routes::limits::last_trips;

/// When a robot that does nothing else can start the task.
struct Availability {
    robot: ContainerId,
    role: usize,
    from: Nanos,
    /// Any later, it would not be done within its shift.
    until: Nanos,
    shift: (Nanos, Option<Nanos>),
    /// The trips after the work that must fit into the shift, in words.
    last_trips: Option<String>,
}

impl Undone<'_> {
    /// `None` if there is a moment for a whole team.
    pub(super) fn why_shifts_never_meet(&self) -> Option<String> {
        let nodes = self.briefing.instance.container.nodes();
        let robots = nodes.filter_map(|it| self.availability(it)).collect_vec();
        let team = &self.briefing.teams[self.task.index()];
        let places = team.roles.iter().map(|role| role.robots).collect_vec();
        let (early, late) = conflict(&robots, &places)?;

        let moment = |time| self.limits.moment(time);
        let [one, other] = [early, late].map(|it| self.name(it.robot));
        let ends = early.shift.1?;
        let example = if ends < late.shift.0 {
            format!(
                "the shift of {one} ends at {}, before that of {other} begins at {}",
                moment(ends),
                moment(late.shift.0)
            )
        } else {
            let trips = early.last_trips.as_ref();
            let trips = trips.map(|trips| format!(", and it needs {trips}"));
            format!(
                "{other} cannot be there before {}, and {one} must start by {}, since its shift \
                 ends at {}{}",
                moment(late.from),
                moment(early.until),
                moment(ends),
                trips.unwrap_or_default()
            )
        };
        Some(format!(
            "it needs {} at once, but the shifts do not allow that: {example}",
            counted(team.size() as u64, "robot")
        ))
    }

    fn availability(&self, robot: ContainerId) -> Option<Availability> {
        let route = self.briefing.route_to(robot, self.task)?;
        route.check().ok()?;
        let from = route.visits[0].starts;
        let latest = route.robot.latest;
        Some(Availability {
            robot,
            role: self.briefing.role(robot, self.task)?,
            from,
            until: latest.map_or(Nanos::MAX, |it| from + (it - route.finish().ends)),
            shift: (route.robot.earliest, latest),
            last_trips: last_trips(&route),
        })
    }
}

/// A robot that must leave before another can come, so that the team is incomplete even at its best
/// moment. `places` has the number of robots that it needs in each role.
fn conflict<'a>(
    robots: &'a [Availability],
    places: &[usize],
) -> Option<(&'a Availability, &'a Availability)> {
    let best = best_moment(robots, places)?;
    let (present, absent): (Vec<_>, Vec<_>) = robots
        .iter()
        .partition(|it| (it.from..=it.until).contains(&best));
    let filled = present.iter().counts_by(|it| it.role);
    let is_short = |role: usize| filled.get(&role).copied().unwrap_or(0) < places[role];
    let missing = absent.into_iter().filter(|it| is_short(it.role));
    let missing = missing.min_by_key(|it| best.clamp(it.from, it.until).abs_diff(best))?;
    let present = present.into_iter();
    if missing.from > best {
        Some((present.min_by_key(|it| it.until)?, missing))
    } else {
        Some((missing, present.max_by_key(|it| it.from)?))
    }
}

/// When the most places can be filled.
fn best_moment(robots: &[Availability], places: &[usize]) -> Option<Nanos> {
    // At one moment, robots come before others leave.
    let changes = robots
        .iter()
        .flat_map(|it| [(it.from, false, it.role), (it.until, true, it.role)]);
    let mut present = vec![0; places.len()];
    let mut filled = 0;
    let mut best = None;
    for (at, leaves, role) in changes.ordered_by_key(|change| *change) {
        if leaves {
            filled -= usize::from(present[role] <= places[role]);
            present[role] -= 1;
        } else {
            present[role] += 1;
            filled += usize::from(present[role] <= places[role]);
        }
        if best.is_none_or(|(most, _)| filled > most) {
            best = Some((filled, at));
        }
    }
    best.map(|(_, at)| at)
}
