//! The section `mission`, and how it goes with the rest of a scenario.

use huddle_missions::{Discovery, Idle, Mission};
use huddle_problem::plan::{MAX_RUN_TIME, Plan, Transport};
use huddle_scenario::schema::prelude::*;
use huddle_scenario::schema::time_limit;

use super::area::WrittenArea;
use super::{IgnoreObjective, Missions};
use crate::{AddedKey, Keys};

section! {
    /// Robots drive their `routes` while they bid, and the links of `container.range` follow their
    /// positions. A task begins to exist at its attribute `appears`, or else at 0.
    struct Written("mission") {
        /// `announced`: every robot learns of a task when it appears; `discovered`: only by sensing,
        /// or by message
        tasks: Tasks = Word(&["announced", "discovered"]).or("announced"),
        /// within this distance, a robot sees which tasks are open, in work or done
        sensing: f64 = Number(0.0, 1e12).or("0").such_as(&["300"]),
        /// what a robot without a route does: `wait`, `return` to its start, or `explore` random
        /// waypoints, on a map nodes from which it can return. One with an end point goes there
        /// instead of waiting or returning
        idle: WhenIdle = Word(&["wait", "return", "explore"]).or("wait"),
        /// what robots explore: a rectangle, or its width and height. It then begins at `x` and `y` of
        /// 0, or lies around the robots if they have latitudes. On a map, the default is all of it
        area: Option<WrittenArea> = WrittenArea::FORM.such_as(&["[1400, 1000]", "{x: [-700, 700], y: [0, 1000]}"]),
        /// the time after which the built-in strategies pass news on, and repeat what a neighbour
        /// has not confirmed; a slow radio prolongs it
        beacon: Nanos = DurationFrom("1ms").or("1s"),
        /// the most tasks in a bundle of `cbba`; by default 5, or what `capacity` allows
        bundle: Option<u32> = Integer(1, 1_000_000).such_as(&["10"]),
    }
}

// Only types of this crate can be made readable here.
struct Tasks(Discovery);
struct WhenIdle(Idle);

readable! {
    Tasks: Form::Text => |at| at.variant(Discovery::ALL, Discovery::name).map(Tasks),
    WhenIdle: Form::Text => |at| at.variant(Idle::ALL, Idle::name).map(WhenIdle),
}

const KEYS: &[AddedKey] = &[AddedKey {
    section: "",
    after: "routes",
    key: Written::FORM
        .such_as(&["{tasks: discovered, sensing: 300}"])
        .named("mission", "lets robots drive their routes while they bid"),
}];

impl Keys for Missions {
    fn keys(&self) -> &'static [AddedKey] {
        KEYS
    }

    fn rules(&self) -> &'static [Rule] {
        &[Rule::With("mission", &["routes"])]
    }

    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        let Some(section) = at.get("mission") else {
            return refuse_appearances(at, plan);
        };
        check_tasks(at, plan);
        check_others(at, plan);
        let Some(written) = Written::read(&section) else {
            return;
        };
        let Written {
            tasks: Tasks(tasks),
            idle: WhenIdle(idle),
            ..
        } = written;
        if tasks == Discovery::Discovered && written.sensing == 0.0 {
            section.get("tasks").unwrap_or(section).refuse(
                "with a sensing radius of 0, no task is ever discovered",
                "give `mission.sensing` a distance above 0",
            );
        }
        let area = written.area.zip(section.get("area"));
        let area = area.map(|(area, at)| area.locate(&at, idle));
        let has_map = at.get("routes").is_some_and(|routes| routes.has("map"));
        if idle == Idle::Explore && !section.has("area") && !has_map {
            section
                .get("idle")
                .unwrap_or(section)
                .refuse("robots need an area to explore", "area: [1400, 1000]");
        }
        plan.run.until.time = time_limit(at).unwrap_or(MAX_RUN_TIME);
        plan.network.transport.get_or_insert(Transport::Raw);
        plan.sections.insert(Mission {
            tasks,
            sensing: written.sensing,
            idle,
            area,
            beacon: written.beacon,
            bundle: written.bundle,
            range: at.built.and_then(|built| built.range),
            fixed_edges: at.built.map_or(0, |built| built.given_edges),
            can_stall: time_limit(at).is_none(),
        });
    }
}

/// Routes that are planned beforehand would have a task done before it appears.
fn refuse_appearances(at: &Cursor, plan: &Plan) {
    let mut tasks = plan.instance.request.nodes.iter();
    if let Some(task) = tasks.find(|task| Mission::appearance(task) != Some(0))
        && plan.instance.routes.is_some()
    {
        refuse_appearance(
            at,
            &task.name,
            format!(
                "the task {} has `appears`, but routes are planned from time 0",
                quoted(&task.name)
            ),
            "add `mission: {}`, or use `earliest` for a task that is known from the start",
        );
    }
}

fn check_tasks(at: &Cursor, plan: &Plan) {
    for task in &plan.instance.request.nodes {
        let name = quoted(&task.name);
        let latest = task.attribute("latest").and_then(Value::number);
        let (message, hint) = match Mission::appearance(task) {
            None => (
                format!("the `appears` of {name} must be a duration from 0 to 100 years"),
                "appears: 30s",
            ),
            Some(appears)
                if latest
                    .is_some_and(|latest| (latest * SECOND as f64).round() < appears as f64) =>
            {
                (
                    format!("the `latest` of {name} is before it appears"),
                    "both count from the start of the mission",
                )
            }
            Some(_) => continue,
        };
        // Many tasks often have the same mistake.
        return refuse_appearance(at, &task.name, message, hint);
    }
}

/// Points at the `appears` of a task, or at the request if it is not written on that node.
fn refuse_appearance(at: &Cursor, task: &str, message: String, hint: &'static str) {
    let request = at.get("request").unwrap_or(*at);
    let nodes = request.get("nodes");
    let node = nodes.as_ref().and_then(|nodes| nodes.get(task));
    let written = node.as_ref().and_then(|node| node.get("appears"));
    written.unwrap_or(request.on_key()).refuse(message, hint);
}

/// Refuses the values that a mission cannot follow.
fn check_others(at: &Cursor, plan: &Plan) {
    if at.built.is_some_and(|built| built.range.is_some())
        && let Some(network) = at.get("network")
        && let Some(overlay) = network.get("overlay")
    {
        overlay.on_key().refuse(
            "an overlay cannot be laid over links that follow the positions of robots",
            "list links that always exist under `container.edges`",
        );
    }
    let has_objective = at
        .get("routes")
        .is_some_and(|it| it.has("objective") || it.has("discount"));
    let ignoring = plan.sections.get::<IgnoreObjective>();
    let is_ignored = ignoring.is_some_and(|it| it.0.contains(&plan.bidding.strategy));
    if !has_objective && !is_ignored && at.has("routes") {
        at.context.warn(
            "routes: without an `objective` or a `discount`, only the total distance counts, and one \
             robot may get all tasks; `objective: makespan` ends the mission soonest"
                .to_owned(),
        );
    }
}
