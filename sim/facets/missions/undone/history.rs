//! What the robots did that could have done a task: when they were down, and what else they worked on.

use huddle_missions::log::Visit;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::wording::{count, counted};
use huddle_screen::wording::at_most;
use indexmap::IndexMap;
use itertools::Itertools;

use super::{MAX_NAMED, Undone};

impl Undone<'_> {
    /// The robots that could do the task if they did nothing else, and never went down.
    pub(super) fn candidates(&self) -> impl Iterator<Item = ContainerId> {
        self.briefing.instance.container.nodes().filter(|robot| {
            let route = self.briefing.route_to(*robot, self.task);
            self.briefing.role(*robot, self.task).is_some()
                && route.is_some_and(|route| route.check().is_ok())
        })
    }

    /// When a robot goes down and comes back; `Nanos::MAX` if it never does.
    pub(super) fn outages(&self, robot: ContainerId) -> Vec<(Nanos, Nanos)> {
        let events = self.run.events();
        events.map(|it| it.outages(robot)).unwrap_or_default()
    }

    /// When a robot that is down at this time comes back, if it does.
    pub(super) fn comes_back(&self, robot: ContainerId, at: Nanos) -> Option<Nanos> {
        let mut outages = self.outages(robot).into_iter();
        let (_, until) = outages.rfind(|(from, _)| *from <= at)?;
        (at <= until && until < Nanos::MAX).then_some(until)
    }

    /// The outages that were over at this time, with a statement for each robot.
    pub(super) fn past_outages(&self, at: Nanos) -> Vec<String> {
        let span = |&(from, until): &(Nanos, Nanos)| {
            let [from, until] = [from, until].map(|it| self.limits.moment(it));
            format!("from {from} to {until}")
        };
        let statements = self.candidates().filter_map(|robot| {
            let mut outages = self.outages(robot);
            outages.retain(|(_, until)| *until <= at);
            let longest = outages.iter().max_by_key(|(from, until)| until - from)?;
            let when = match outages.len() {
                ..=2 => outages.iter().map(span).join(" and "),
                many => format!("{} times, longest {}", count(many as u64), span(longest)),
            };
            Some(format!("{} was down {when}", self.name(robot)))
        });
        let more = |more| format!("{} had been down, too", counted(more, "more robot"));
        at_most(MAX_NAMED, statements.collect_vec().into_iter(), more)
    }

    /// What kept the robots from the task that had not come when its window closed.
    pub(super) fn other_work(&self, closes: Nanos, came: &[ContainerId]) -> Vec<String> {
        let appears = self.briefing.appearances[self.task.index()];
        let is_in_the_way = |visit: &&Visit| {
            visit.started.is_some_and(|started| started <= closes) && visit.ended > appears
        };
        let work = self.log.visits.iter().filter(is_in_the_way);
        let last_work: IndexMap<_, _> = work.map(|visit| (visit.robot, visit)).collect();

        let mut busy: IndexMap<_, Vec<ContainerId>> = IndexMap::new();
        let mut others = Vec::new();
        for robot in self.candidates().filter(|robot| !came.contains(robot)) {
            match last_work.get(&robot) {
                Some(visit) => {
                    let work = (visit.task, visit.started.unwrap_or_default(), visit.ended);
                    busy.entry(work).or_default().push(robot);
                }
                None => others.push(robot),
            }
        }
        let busy = busy.into_iter().map(|((task, from, until), robots)| {
            format!(
                "{} busy with {} from {} to {}",
                self.subject(&robots, ["was", "were"]),
                self.briefing.instance.request.name(task),
                self.limits.moment(from),
                self.limits.moment(until)
            )
        });
        let more = |more| format!("others were busy with {}", counted(more, "more task"));
        let mut statements = at_most(MAX_NAMED, busy, more);
        if !others.is_empty() {
            statements.push(format!("{} did not get there", self.names(&others)));
        }
        statements
    }
}
