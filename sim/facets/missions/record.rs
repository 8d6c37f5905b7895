//! What a run records of a mission, apart from its tables. Times are in milliseconds, and robots and
//! tasks are given by their positions in the container and the request.

use std::ops::Range;
use std::path::Path;

use huddle_missions::log::VisitOutcome;
use huddle_problem::model::order::OrderSlice;
use huddle_record::file::read_json;
use huddle_record::jobs::Quantiles;
use huddle_record::{FileError, ReadError};
use indexmap::IndexMap;
use itertools::chain;
use serde::{Deserialize, Serialize};

/// The keys of a mission in `summary.json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MissionSummary {
    /// All tasks, also those that have not appeared.
    pub tasks: u64,
    /// Those that are done.
    pub tasks_done: u64,
    /// Those that have appeared and are not done.
    pub tasks_missed: u64,
    /// Those among them whose window has closed; `None` in a run of 0.3.0.
    #[serde(default)]
    pub tasks_expired: Option<u64>,
    /// Each task that is not done, with the reason.
    #[serde(default, skip_serializing_if = "IndexMap::is_empty")]
    pub not_done: IndexMap<String, String>,
    /// Visits of tasks that another robot had taken or done.
    pub duplicate_visits: u64,
    /// Visits of tasks that had expired.
    pub late_visits: u64,
    /// From the earliest shift until the last task was done, and the robots were at their end
    /// points; `None` if the mission was not completed, or no task was done.
    pub makespan_ms: Option<f64>,
    /// How far all robots have driven until then, or else in all.
    pub distance: f64,
    /// The same for the robot that has driven farthest.
    pub longest_distance: f64,
    /// The discounted credits of the tasks that are done.
    pub reward: f64,
    /// The time from the appearance of a task until it is done.
    pub task_wait_ms: Option<Quantiles>,
    /// The mean time for which a member waits for its team while the window is open; `None` if no team
    /// has done a task.
    #[serde(default)]
    pub team_wait_ms: Option<f64>,
    /// The mean time for which a robot waits for the window of a task that it does; `None` if no task
    /// is done.
    #[serde(default)]
    pub window_wait_ms: Option<f64>,
    /// Messages, of which one to all neighbours counts once.
    pub transmissions: u64,
    /// The most of them that any one node has sent; `None` in a run of 0.2.0.
    #[serde(default)]
    pub most_transmissions: Option<u64>,
    /// The bytes of all transmissions; `None` in a run of 0.3.0.
    #[serde(default)]
    pub transmitted_bytes: Option<u64>,
    /// The bytes of those that never left a queue; `None` in a run of 0.3.0.
    #[serde(default)]
    pub unsent_bytes: Option<u64>,
    /// The receptions that were lost to other frames; `None` without a shared channel.
    #[serde(default)]
    pub frame_collisions: Option<u64>,
    /// The largest share of time in which a node hears or sends a frame; `None` without a shared
    /// channel.
    #[serde(default)]
    pub channel_busy: Option<f64>,
}

/// `mission.json`: what the charts and the replay show.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MissionRecord {
    /// When the earliest shift begins.
    #[serde(default)]
    pub start_ms: f64,
    /// When the mission ended.
    pub ended_ms: f64,
    /// Robots within this distance are linked.
    pub range: Option<f64>,
    /// The sensing radius.
    pub sensing: f64,
    /// The links that exist wherever their ends are.
    pub fixed_links: Vec<(usize, usize)>,
    /// The links that faults take down.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cuts: Vec<Cut>,
    /// All container nodes.
    pub robots: Vec<RobotRecord>,
    /// All request nodes.
    pub tasks: Vec<TaskRecord>,
    /// In the order of their arrivals.
    pub visits: Vec<VisitRecord>,
    /// The counts of tasks, whenever one changes.
    pub progress: Vec<Progress>,
    /// The load of the shared channel over time, if there is one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub channel: Vec<ChannelRow>,
}

/// A row of `channel.csv`: an interval that lasts until the next row, or the end of the mission.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ChannelRow {
    /// When it begins.
    pub time_ms: f64,
    /// The largest share of it in which a node hears or sends a frame.
    pub busiest: f64,
    /// The mean of these shares.
    pub mean: f64,
    /// The receptions that are lost to other frames.
    pub collisions: u64,
}

/// Links that carry no messages for some time, even if their ends are in range.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cut {
    /// When they fail.
    pub from_ms: f64,
    /// When they work again, if that is within the run.
    pub until_ms: Option<f64>,
    /// Their ends, the lower one first.
    pub links: Vec<(usize, usize)>,
}

/// A robot, or a node that only relays messages.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RobotRecord {
    /// Its name.
    pub name: String,
    /// Its type, if any team asks for types.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// The time, `x`, `y` and `z` of each waypoint. There is at least one.
    pub trajectory: Vec<[f64; 4]>,
    /// From when until when it is down.
    pub outages: Vec<(f64, Option<f64>)>,
    /// From when it plans which route. If there are very many, long ones are cut short.
    pub routes: Vec<(f64, Vec<usize>)>,
}

/// A task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TaskRecord {
    /// Its name.
    pub name: String,
    /// Its place.
    pub x: f64,
    /// Its place.
    pub y: f64,
    /// The `x` and `y` of its destination, if it is a delivery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<(f64, f64)>,
    /// How many robots it needs at once.
    #[serde(default = "one")]
    pub robots: usize,
    /// The same by type, if it asks for types.
    #[serde(default, skip_serializing_if = "IndexMap::is_empty")]
    pub types: IndexMap<String, usize>,
    /// When it begins to exist.
    pub appears_ms: f64,
    /// When its window opens.
    #[serde(default)]
    pub opens_ms: f64,
    /// When it was done, or expired.
    pub closed_ms: Option<f64>,
    /// The robot that did it; of a team, the last to come.
    pub done_by: Option<usize>,
}

fn one() -> usize {
    1
}

/// A robot comes to a task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VisitRecord {
    /// The task.
    pub task: usize,
    /// The robot.
    pub robot: usize,
    /// When it is there.
    pub arrived_ms: f64,
    /// When it begins to work, if it does.
    pub started_ms: Option<f64>,
    /// When it sets off for the destination of a delivery, if it does. It carries the load until the
    /// visit is over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left_ms: Option<f64>,
    /// When the visit is over.
    pub ended_ms: f64,
    /// What came of it.
    pub outcome: VisitOutcome,
    /// Whether the robot is still there at the end of the record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_under_way: bool,
    /// Why it was made, if it is a duplicate visit. Runs of 0.2.0 lack that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duplicate: Option<Duplicate>,
}

/// Why a robot came to a task that others had taken.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Duplicate {
    /// The robot that came first, or the team.
    pub first: Vec<usize>,
    /// Why the news of them did not keep it away.
    pub cause: Cause,
    /// All that in sentences.
    pub reason: String,
}

/// What happened to news that should have kept a robot away.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Cause {
    /// Nobody who had it was in range.
    OutOfRange,
    /// A fault had cut the link that could have carried it.
    CutOff,
    /// All messages that could have carried it were lost, or the last one.
    Lost,
    /// The last message that could have carried it collided with another frame.
    Collision,
    /// A robot was down when it could have passed, or forgot it in a crash.
    Down,
    /// A link worked, but nothing was sent on it in time.
    NotSent,
    /// Messages arrived, but the strategy left the news out, or did not act on it.
    NotHeeded,
}

/// A row of `progress.csv`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    /// From when the counts hold.
    pub time_ms: f64,
    /// Tasks that have appeared, and are neither done nor expired.
    pub open: u64,
    /// Those among them that are on the routes of more robots than they need.
    pub held_twice: u64,
    /// Tasks that are done.
    pub done: u64,
}

impl MissionRecord {
    /// The name of its file.
    pub const FILE_NAME: &str = "mission.json";

    pub(super) fn read(path: &Path) -> Result<Self, ReadError> {
        let record: Self = read_json(path)?;
        if record.is_consistent() {
            return Ok(record);
        }
        Err(ReadError {
            path: path.to_owned(),
            reason: FileError::UnlistedNode("a visit, a route or a link"),
        })
    }

    /// The same with all other times counted from the earliest shift, as the axes of pictures do. What
    /// happened before it is at 0.
    pub(super) fn since_start(mut self) -> Self {
        let start_ms = self.start_ms;
        let mut times = vec![&mut self.ended_ms];
        for robot in &mut self.robots {
            times.extend(robot.trajectory.iter_mut().map(|[time, ..]| time));
            times.extend(robot.routes.iter_mut().map(|(time, _)| time));
            for (from, to) in &mut robot.outages {
                times.extend(chain([from], to));
            }
        }
        for cut in &mut self.cuts {
            times.extend(chain([&mut cut.from_ms], &mut cut.until_ms));
        }
        for task in &mut self.tasks {
            let beginnings = [&mut task.appears_ms, &mut task.opens_ms];
            times.extend(chain(beginnings, &mut task.closed_ms));
        }
        for visit in &mut self.visits {
            let ends = [&mut visit.arrived_ms, &mut visit.ended_ms];
            times.extend(chain!(ends, &mut visit.started_ms, &mut visit.left_ms));
        }
        times.extend(self.progress.iter_mut().map(|row| &mut row.time_ms));
        times.extend(self.channel.iter_mut().map(|row| &mut row.time_ms));
        for time in times {
            *time = (*time - start_ms).max(0.0);
        }
        self
    }

    /// Whether it lists every robot and task that it names.
    fn is_consistent(&self) -> bool {
        let cut = self.cuts.iter().flat_map(|cut| &cut.links);
        let duplicates = self.visits.iter().filter_map(|it| it.duplicate.as_ref());
        let mut robots = chain!(
            duplicates.flat_map(|it| &it.first).copied(),
            self.visits.iter().map(|visit| visit.robot),
            self.tasks.iter().filter_map(|task| task.done_by),
            chain(&self.fixed_links, cut).map(|(from, to)| *from.max(to))
        );
        let routes = self.robots.iter().flat_map(|robot| &robot.routes);
        let mut tasks = chain!(
            self.visits.iter().map(|visit| &visit.task),
            routes.flat_map(|(_, route)| route)
        );
        robots.all(|robot| robot < self.robots.len())
            && tasks.all(|task| *task < self.tasks.len())
            && self.robots.iter().all(|robot| !robot.trajectory.is_empty())
    }

    /// The robots that have done each task, in the order of the container.
    pub(super) fn doers(&self) -> Vec<Vec<usize>> {
        let mut doers = vec![Vec::new(); self.tasks.len()];
        for visit in &self.visits {
            if visit.outcome == VisitOutcome::Done {
                doers[visit.task].push(visit.robot);
            }
        }
        for robots in &mut doers {
            robots.order();
        }
        doers
    }

    /// The `x` and `y` of all waypoints, tasks and destinations.
    pub(super) fn places(&self) -> impl Iterator<Item = (f64, f64)> {
        let waypoints = self.robots.iter().flat_map(|robot| &robot.trajectory);
        chain!(
            waypoints.map(|[_, x, y, _]| (*x, *y)),
            self.tasks.iter().map(|task| (task.x, task.y)),
            self.tasks.iter().filter_map(|task| task.to)
        )
    }

    /// When the robot of a visit waits for the window, and when for its team; each may be empty.
    pub(super) fn waits(&self, visit: &VisitRecord) -> [Range<f64>; 2] {
        let task = &self.tasks[visit.task];
        let until = visit.started_ms.unwrap_or(visit.ended_ms);
        let opens = match task.robots {
            1 => until,
            _ => task.opens_ms.max(visit.arrived_ms).min(until),
        };
        [visit.arrived_ms..opens, opens..until]
    }

    /// The visits of tasks that another robot had taken or done.
    pub(super) fn duplicates(&self) -> impl Iterator<Item = &VisitRecord> {
        self.visits
            .iter()
            .filter(|visit| visit.outcome == VisitOutcome::Duplicate)
    }
}
