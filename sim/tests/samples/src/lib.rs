//! Small plans, outcomes and names for tests, and random problems.

pub mod effort;
pub mod graphs;
pub mod instances;
pub mod missions;

use std::path::PathBuf;
use std::sync::Arc;

use huddle_problem::model::{
    Composition, CompositionCondition, Condition, Container, ContainerBuilder, ContainerId,
    Credits, Enforce, Instance, Request, RequestId, RequestNode, Stitching, Tender, Validator,
    Value,
};
use huddle_problem::outcome::{
    ComponentOutcome, Holdings, MessageHistogram, NodeView, Outcome, RequestOutcome, Sample,
    TimeSeries, Verdict, View, ViewHistory,
};
use huddle_problem::plan::{
    Bidding, Expectations, Expected, MILLISECOND, Network, Plan, Range, RunSettings, Work,
};
use huddle_problem::sections::Sections;
use proptest::prelude::*;

/// The allocator of the program, for all tests that use this crate. With that of the system, they
/// spent a tenth of their time in it.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// A file or folder of published data that is not part of this repository, such as
/// `topologies/Aarnet.graphml`, below the absolute path in `HUDDLE_DATA`.
///
/// A test that calls this is marked `#[ignore = "needs HUDDLE_DATA"]`.
///
/// # Panics
/// When the variable is not set, or there is no such file.
pub fn real_data(name: &str) -> PathBuf {
    let folder =
        std::env::var_os("HUDDLE_DATA").expect("HUDDLE_DATA must name the folder with the data");
    let path = PathBuf::from(folder).join(name);
    assert!(path.exists(), "HUDDLE_DATA lacks {}", path.display());
    path
}

/// Names that could break tables, pages and paths.
pub fn hostile_name() -> impl Strategy<Value = String> {
    const FIXED: &[&str] = &[
        "a,b",
        "\"",
        "\"\"",
        "line\nbreak",
        "\r\n",
        "<img src=x onerror=alert(1)>",
        "]",
        "holder[x]",
        " ",
        "=1+1",
        "ü",
        "'; --",
        "null",
    ];
    prop_oneof![
        prop::sample::select(FIXED).prop_map(str::to_owned),
        "\\PC{1,8}",
        "[\",\r\n\\[\\] ]{1,4}"
    ]
}

/// A path of three nodes A, B and C, and two request nodes x and y that must be on different nodes.
pub fn instance() -> Instance {
    let mut instance = named_instance(&["A", "B", "C"], &["x", "y"]);
    let nodes = vec![RequestId(0), RequestId(1)];
    let condition = CompositionCondition {
        nodes,
        composition: Composition::Diff,
        enforce: Enforce::Hard,
    };
    instance.conditions.push(Condition::Composition(condition));
    instance.validators.push(Validator {
        kind: Value::text("a"),
        edges: 2,
        rank: None,
        promote: false,
    });
    instance
}

/// A path of nodes of type `a` and rank 2, and request nodes that fit them.
pub fn named_instance<T: AsRef<str>>(container: &[T], request: &[T]) -> Instance {
    let request_node = |name: &T| RequestNode {
        name: Arc::from(name.as_ref()),
        kind: Value::text("t"),
        fits: vec![Value::text("a")],
        ..RequestNode::default()
    };
    Instance {
        container: path(container),
        tender: Tender {
            request: Request {
                nodes: request.iter().map(request_node).collect(),
                edges: Vec::new(),
            },
            ..Tender::default()
        },
    }
}

fn path<T: AsRef<str>>(names: &[T]) -> Container {
    let mut builder = ContainerBuilder::default();
    for (position, name) in names.iter().enumerate() {
        let node = builder.node(name.as_ref());
        builder.attribute(node, "type", "a");
        builder.attribute(node, "rank", 2);
        if position > 0 {
            builder.undirected(ContainerId::at(position - 1), node);
        }
    }
    builder.build()
}

/// A plan for [`instance`]. [`outcome`] does not meet all of its expectations.
pub fn plan() -> Plan {
    let within = |key: &str, at_least, at_most| {
        (
            key.to_owned(),
            Expected::Within(Range { at_least, at_most }),
        )
    };
    Plan {
        files: Vec::new(),
        tables: Vec::new(),
        name: "pair".to_owned(),
        description: "two request nodes on three nodes".to_owned(),
        source: Arc::from("version: 1\nname: pair\n"),
        instance: Arc::new(instance()),
        work: Work::default(),
        sections: Sections::default(),
        variant: String::new(),
        bidding: Bidding::default(),
        solvers: Default::default(),
        network: Network::default(),
        faults: huddle_problem::plan::faults::Faults::default(),
        run: RunSettings::default(),
        expect: Expectations {
            verdict: Some(vec!["converged".to_owned()]),
            stitching: Some(vec![[(RequestId(1), Some(ContainerId(1)))].into()]),
            metrics: vec![
                ("complete".to_owned(), Expected::Is(true)),
                ("valid".to_owned(), Expected::Is(true)),
                within("welfare", Some(1.5), None),
                within("messages", Some(0.0), Some(3.0)),
                within("reassignments", None, Some(3.0)),
                within("converged_at_ms", None, Some(2.25)),
                within("agreement", Some(1.0), None),
            ],
            ..Expectations::default()
        },
        warnings: vec!["the plan has something to say".to_owned()],
    }
}

/// An outcome for [`instance`] that stitches x to A and y to C.
pub fn outcome() -> Outcome {
    let stitching = Stitching::from(vec![Some(ContainerId(0)), Some(ContainerId(2))]);
    let part = ComponentOutcome {
        lowest: ContainerId(0),
        nodes: 3,
        stitching: stitching.clone(),
        welfare: Credits::from_micros(2_000_000),
        leading_view: stitching.clone(),
        agreement: Some(1.0),
    };
    let request = RequestOutcome {
        problem: Arc::new(instance()),
        holdings: Holdings::agreed(&instance(), &stitching),
        is_checked: true,
        components: vec![part],
        hops: 2,
        reassignments: 0,
        agreement: Some(1.0),
        converged_at: Some(2 * MILLISECOND + 250_000),
        quiescent_at: Some(3 * MILLISECOND),
        retained_max: 3,
        retention_capped: false,
        decision_budget_exhausted: false,
        gap: None,
        cycle: None,
        recoveries: Vec::new(),
        split_brain: Default::default(),
        time_series: TimeSeries {
            routes: Vec::new(),
            interval: 0,
            watched: None,
            samples: vec![first_sample(), last_sample()],
            views: views(),
            messages: MessageHistogram {
                width: MILLISECOND,
                sent: vec![3, 0, 1],
            },
        },
    };
    Outcome {
        run: Arc::new(huddle_problem::run::Run::new(&plan(), 0).expect("it has no faults")),
        verdict: Verdict::Converged,
        partial: false,
        ended_at: 3 * MILLISECOND,
        messages: 4,
        acknowledgements: 0,
        heartbeats_per_second: 0.0,
        delivered: 4,
        lost: 0,
        duplicated: 0,
        bytes: 320,
        request: Some(Box::new(request)),
        jobs: None,
        sections: Sections::default(),
        bytes_per_node: 0.0,
        warnings: vec!["the run has something to say".to_owned()],
    }
}

/// Lets all nodes of an outcome end with this view.
pub fn agree_on(outcome: &mut Outcome, view: &Stitching) {
    let request = outcome.request_mut();
    request.holdings = Holdings::agreed(&request.problem, view);
    for component in &mut request.components {
        component.stitching = view.clone();
        component.leading_view = view.clone();
    }
}

/// All nodes begin with the empty view, and adopt the final one at the last sample.
fn views() -> ViewHistory {
    let mut history = ViewHistory::default();
    for (number, sample) in (0..).zip([first_sample(), last_sample()]) {
        history.changes.extend((0..3).map(|node| NodeView {
            at: sample.at,
            node: ContainerId(node),
            view: Some(number),
        }));
        history.views.push(View {
            number,
            stitching: sample.holders.into(),
            welfare: sample.welfare,
            is_valid: true,
        });
    }
    history
}

fn first_sample() -> Sample {
    Sample {
        at: 0,
        agreement: Some(0.0),
        views: 3,
        welfare: Credits::ZERO,
        is_valid: true,
        messages: 0,
        bytes: 0,
        in_flight: 0,
        holders: vec![None, None],
        paths: Default::default(),
        reassignments: vec![0, 0],
    }
}

fn last_sample() -> Sample {
    Sample {
        at: 2 * MILLISECOND + 250_000,
        agreement: Some(1.0),
        views: 1,
        welfare: Credits::from_micros(2_000_000),
        is_valid: true,
        messages: 4,
        bytes: 320,
        in_flight: 0,
        holders: vec![Some(ContainerId(0)), Some(ContainerId(2))],
        paths: Default::default(),
        reassignments: vec![0, 0],
    }
}
