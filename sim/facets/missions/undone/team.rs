//! Why no team has done a task: who came, who was missing, and what kept each of those away.

use huddle_missions::log::{Hindrance, Obstacle, Shortage, VisitOutcome};
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::{Infeasible, Route};
use huddle_problem::plan::Nanos;
use huddle_problem::wording::{amount, counted, list};
use huddle_screen::wording::at_most;
use itertools::{Itertools, chain};

use super::{MAX_NAMED, Undone};

impl Undone<'_> {
    pub(super) fn reason_of_team(&self, obstacle: Obstacle) -> String {
        if let Some(work) = self.work_under_way() {
            return work;
        }
        let shortage = self.log.shortages.get(&self.task);
        let wait = self.wait();

        // If the team could never form, what happened in the mission does not matter.
        let from_the_start = match shortage {
            Some(shortage) if shortage.at.is_none() => Some(self.who_is_missing(shortage)),
            _ => self.why_shifts_never_meet(),
        };
        if let Some(cause) = from_the_start {
            let cause = cause + &self.limits.times_of(self.task);
            return chain(wait, [cause]).join("; ");
        }

        let state = match obstacle {
            _ if wait.is_some() => wait,
            Obstacle::Expired => Some(self.who_came_in_time()),
            Obstacle::NotAppeared | Obstacle::OutsideArea | Obstacle::Undiscovered => {
                Some(self.in_words(obstacle).to_owned())
            }
            // The others describe the robot that came closest, which is not the one that is missing.
            _ if shortage.is_some() => None,
            _ => Some(self.in_words(obstacle).to_owned()),
        };
        // A robot that is up again may have been down just when the others could have met it.
        let closes = self.briefing.tasks[self.task.index()].latest;
        let lost_at = match shortage {
            Some(shortage) => shortage.at,
            None if obstacle == Obstacle::Expired => closes,
            None => None,
        };
        let outages = lost_at.into_iter().flat_map(|at| self.past_outages(at));
        chain!(state, shortage.map(|it| self.who_is_missing(it)), outages).join("; ")
    }

    /// Who waits at the task when the run ends, and for what.
    fn wait(&self) -> Option<String> {
        let mut standstills = self.log.standstills.iter();
        let Some(standstill) = standstills.find(|it| it.task == self.task) else {
            return self.wait_for_window();
        };
        let for_team = standstill.describe(&self.briefing.instance);
        Some(match self.wait_for_window() {
            None => for_team,
            Some(for_window) if standstill.elsewhere.is_empty() => {
                let missing = standstill.missing.iter().map(|it| it.robots as u64).sum();
                format!(
                    "{for_window}; the team still lacks {}",
                    counted(missing, "robot")
                )
            }
            // Robots that wait for each other will not start when the window opens.
            Some(for_window) => format!("{for_window}; {for_team}"),
        })
    }

    /// For a task that has expired.
    fn who_came_in_time(&self) -> String {
        let visits = self.log.visits.iter();
        let visits = visits.filter(|it| it.task == self.task && it.outcome != VisitOutcome::Late);
        let came = visits.clone().map(|it| it.robot).unique().collect_vec();
        let work = visits.filter(|it| it.started.is_some());
        let team = work.max_set_by_key(|it| it.ended);
        let what = if let Some(member) = team.first() {
            let members = team.iter().map(|it| it.robot).unique().collect_vec();
            format!(
                "the work of {} was interrupted at {}",
                self.names(&members),
                self.limits.moment(member.ended)
            )
        } else if came.is_empty() {
            "no robot came in time".to_owned()
        } else if came.len() < self.briefing.teams[self.task.index()].size() {
            format!("only {} came in time", self.names(&came))
        } else {
            format!(
                "{} came in time, but no whole team was there while it was open",
                self.names(&came)
            )
        };
        let closes = self.briefing.tasks[self.task.index()].latest;
        let closes = closes.unwrap_or_default();
        let expired = format!(
            "expired: its window closed at {}, and {what}",
            self.limits.moment(closes)
        );
        // A shortage names the robots itself, each with its limit.
        if self.log.shortages.contains_key(&self.task) {
            return expired;
        }
        chain([expired], self.other_work(closes, &came)).join("; ")
    }

    fn who_is_missing(&self, shortage: &Shortage) -> String {
        let roles = &self.briefing.teams[self.task.index()].roles;
        let mut sentences = Vec::new();
        for (position, role) in roles.iter().enumerate() {
            let has_role = |robot| self.briefing.role(robot, self.task) == Some(position);
            let able = shortage.able.iter().copied().filter(|it| has_role(*it));
            let able = able.collect_vec();
            if able.len() >= role.robots {
                continue;
            }
            let mut needed = counted(role.robots as u64, "robot");
            if let Some(kind) = &role.kind {
                needed += &format!(" of the type {kind}");
            }
            let who = if able.is_empty() {
                "none".to_owned()
            } else {
                format!("only {}", self.names(&able))
            };
            let hindered = shortage.hindered.iter().filter(|it| has_role(it.robot));
            let hindered = hindered.collect_vec();
            let comes_back = |it: &Hindrance, at| {
                it.obstacle == Obstacle::Down && self.comes_back(it.robot, at).is_some()
            };
            let found = match shortage.at {
                Some(at) if hindered.iter().any(|it| comes_back(it, at)) => {
                    let verb = if able.len() > 1 { "were" } else { "was" };
                    format!("at {}, {who} {verb} available", self.limits.moment(at))
                }
                Some(at) => format!("at {}, {who} could still do it", self.limits.moment(at)),
                None => format!("{who} can do it"),
            };
            let causes = self.causes(hindered, shortage.at.unwrap_or_default());
            sentences.push(format!("it needs {needed}, but {found}: {causes}"));
        }
        sentences.join("; ")
    }

    /// What keeps each of these robots away. If they are many, each kind of cause is named first.
    fn causes(&self, hindered: Vec<&Hindrance>, at: Nanos) -> String {
        let kind = |it: &&Hindrance| {
            let flaw = it.route.as_ref().and_then(|route| route.check().err());
            (it.obstacle, flaw.as_ref().map(std::mem::discriminant))
        };
        let mut kinds = Vec::new();
        let (firsts, others): (Vec<_>, Vec<_>) = hindered.into_iter().partition(|it| {
            let is_new = !kinds.contains(&kind(it));
            if is_new {
                kinds.push(kind(it));
            }
            is_new
        });
        let shown = MAX_NAMED.max(firsts.len());
        // The robots that came closest say most.
        let firsts = firsts.into_iter();
        let firsts = firsts.ordered_by_key(|it| std::cmp::Reverse(it.obstacle));
        let all = chain(firsts, others).collect_vec();
        let causes = all.into_iter().map(|it| self.cause(it, at));
        let more = |more| format!("{} cannot do it either", counted(more, "more robot"));
        at_most(shown, causes, more).join("; ")
    }

    fn cause(&self, hindrance: &Hindrance, at: Nanos) -> String {
        let robot = hindrance.robot;
        let name = self.name(robot);
        let limit = match (hindrance.obstacle, &hindrance.route) {
            (Obstacle::NoBid, _) => return format!("{name} does not bid on it"),
            (Obstacle::Worthless, _) => return format!("{name} bids no more than 0"),
            (Obstacle::Down, _) => return self.outage(robot, at),
            (Obstacle::UsedUp, _) => return self.lack(hindrance),
            (Obstacle::NoWayLeft, _) => return format!("no way leads there from where {name} is"),
            (Obstacle::NoLongerInReach, Some(route)) => self.what_is_left(robot, route, at),
            (_, Some(route)) => self.limits.why_not(robot, route),
            (_, None) => None,
        };
        limit.unwrap_or_else(|| format!("{name} cannot reach it"))
    }

    /// For a robot that is down at this time.
    fn outage(&self, robot: ContainerId, at: Nanos) -> String {
        let beginnings = self.outages(robot).into_iter().map(|(from, _)| from);
        let name = self.name(robot);
        let down = match beginnings.filter(|from| *from <= at).max() {
            Some(from) if from > 0 => format!("{name} went down at {}", self.limits.moment(from)),
            _ => format!("{name} was down from the start"),
        };
        match self.comes_back(robot, at) {
            Some(back) => format!("{down}, and is back at {}", self.limits.moment(back)),
            None => down,
        }
    }

    fn lack(&self, hindrance: &Hindrance) -> String {
        let instance = &self.briefing.instance;
        let tasks = chain(&hindrance.served, [&self.task]);
        let demands = tasks.map(|task| instance.demand_on(hindrance.robot, *task));
        let demands = demands.collect_vec();
        let mut capacity = instance.capacity(hindrance.robot);
        // `capacity` limits only what is planned at one time.
        capacity.truncate(instance.resources.len());
        let lacking = capacity.lacking(demands.iter());
        let lacking = lacking.map(|resource| format!("`{}`", instance.resources[resource].name));
        format!(
            "{} has too little {} left",
            self.name(hindrance.robot),
            list(&lacking.collect_vec())
        )
    }

    /// For a robot that could have done the task at first. Its route begins when it is free.
    fn what_is_left(&self, node: ContainerId, route: &Route, at: Nanos) -> Option<String> {
        let name = self.name(node);
        let robot = &route.robot;
        if let Some(latest) = robot.latest.filter(|latest| *latest <= at) {
            let latest = self.limits.moment(latest);
            return Some(format!("the shift of {name} ended at {latest}"));
        }
        match route.check().err()? {
            Infeasible::Late(_) if route.visits[0].task.latest < Some(robot.earliest) => {
                Some(format!(
                    "{name} is busy until {}",
                    self.limits.moment(robot.earliest)
                ))
            }
            Infeasible::Late(_) => Some(format!(
                "{}, and the window closes at {}",
                self.limits.why_not(node, route)?,
                self.limits.moment(route.visits[0].task.latest?)
            )),
            Infeasible::TooLong if robot.max_length < Some(0.0) => Some(format!(
                "the `max_length` of {name} is used up before the end of its edge"
            )),
            Infeasible::TooLong => Some(format!(
                "{name} would travel {}, and has {} of its `max_length` left",
                amount(route.length()),
                amount(robot.max_length?)
            )),
            _ => self.limits.why_not(node, route),
        }
    }
}
