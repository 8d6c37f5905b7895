//! The keys `entities` and `clusters`, and how they go with a workload.

use huddle_mobility::mobility::add_mobility;
use huddle_problem::plan::Plan;
use huddle_problem::workload::Workload;
use huddle_scenario::schema::prelude::*;
use huddle_scenario::schema::{time_limit, workload};

use super::{MobilityFacet, clusters, entities};
use crate::{AddedKey, Keys};

const KEYS: &[AddedKey] = &[
    AddedKey {
        section: "",
        after: "workload",
        key: entities::ENTITIES
            .such_as(&["{car: {way: [[0s, 0, 0], [60s, 500, 0]]}}"])
            .named("entities", "mobile entities, such as vehicles"),
    },
    AddedKey {
        section: "",
        after: "entities",
        key: clusters::CLUSTERS.form.named(
            "clusters",
            "how container nodes form clusters, and how entities attach to cluster heads",
        ),
    },
];

impl Keys for MobilityFacet {
    fn keys(&self) -> &'static [AddedKey] {
        KEYS
    }

    fn rules(&self) -> &'static [Rule] {
        &[
            Rule::With("entities", &["clusters"]),
            Rule::With("clusters", &["entities"]),
        ]
    }

    fn key_of_jobs(&self) -> Option<&'static str> {
        Some("entities")
    }

    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        let Some(entities) = at.get("entities") else {
            return;
        };
        if let Some(workload) = at.get("workload") {
            workload::kind::refuse_entry_nodes(
                &workload,
                "the jobs of entities arrive at their cluster heads",
                "remove `entry`",
            );
            if let Some(warm_up) = workload.get("warm_up") {
                warm_up.on_key().refuse(
                    "runs with entities have no warm-up: their handovers count from the start",
                    "remove `warm_up`",
                );
            }
        }
        let workload = plan.workload_mut();
        let Some(mobility) = clusters::read(&entities, time_limit(at), Some(workload)) else {
            return;
        };
        if mobility.jobs_follow {
            check_following_jobs(at, workload);
        }
        add_mobility(plan, mobility);
    }

    fn uses_container_seed(&self, scenario: &Node) -> bool {
        let entities = scenario
            .get("entities")
            .map(Node::entries)
            .unwrap_or_default();
        let mut walks = entities.iter().filter_map(|(_, entity)| entity.get("walk"));
        walks.any(|walk| walk.get("seed").is_none())
    }
}

/// Checks a scenario whose jobs migrate with their entities.
fn check_following_jobs(at: &Cursor, workload: &Workload) {
    if !at.has("workload") {
        at.context
            .warn("`clusters.jobs` has no effect without a `workload`".to_owned());
    }
    if let Some(kind) = workload.kinds.iter().find(|kind| kind.at_most_once)
        && let Some(clusters) = at.get("clusters")
        && let Some(jobs) = clusters.get("jobs")
    {
        let why = "a job that follows its entity can run on two nodes during a handover";
        jobs.refuse(
            format!("{why}, but {} is `at_most_once`", quoted(&kind.name)),
            "jobs: stay",
        );
    }
}
