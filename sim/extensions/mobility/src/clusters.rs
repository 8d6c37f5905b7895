//! The clusters over time, and the attachments of entities to them.

use crate::election::{Election, Heartbeat};
use crate::handover::{HandoverModel, relay};
use crate::mobility::{Attachment, ClusterHeads, ElectionPolicy, Mobility, MobilityOutcome};
use huddle_agent::Timing;
use huddle_model::order::OrderSlice;
use huddle_problem::plan::{Distribution, Nanos, Plan, RuntimeKind, Start, Work};

use crate::fast_forward::Spans;
use crate::hearing::hear;
use crate::history::History;
use huddle_problem::run::Run;
use huddle_runtime::Control;
use huddle_runtime::RuntimeError;
use huddle_runtime::timing::timing;

/// Lets the entities of a plan follow their trajectories.
///
/// # Errors
/// Fails if the plan's faults are impossible, or the first election takes more messages than the
/// plan allows.
pub fn run(
    run: &Run,
    mobility: &Mobility,
    control: &Control,
) -> Result<MobilityOutcome, RuntimeError> {
    let ends = mobility.ends();
    let plan = &run.plan;
    let seed = run.seed;
    let timeline = run.timeline();
    let Timing {
        probe_interval: interval,
        lost_after,
        ..
    } = timing(plan);
    let history = match &mobility.heads {
        ClusterHeads::Given(leaders) => History::given(&plan.instance.container, leaders),
        ClusterHeads::Elected(preference) => {
            let margin = 3 * (lost_after + interval);
            let faults = timeline
                .steps()
                .iter()
                .map(|step| step.at)
                .chain(timeline.link_changes().into_keys());
            let mut faults: Vec<Nanos> = faults.filter(|at| *at < ends).collect();
            faults.order();
            // Where messages get lost, any heartbeat can be missed.
            let spans = if plan.network.impairment.is_unreliable() {
                Spans::always()
            } else {
                Spans::around(&faults, margin, interval)
            };
            let heartbeat = Heartbeat {
                interval,
                lost_after,
            };
            let election = election(plan, preference, Some(heartbeat));
            let plan = election_plan(plan, ends);
            History::elected(&plan, seed, &election, timeline, spans, control)?
        }
    };
    let clusters = hear(&history, timeline, (interval, lost_after), ends);
    let listener = HandoverModel::new(&mobility.places, &mobility.handover);
    let terms: Vec<Vec<Attachment>> = mobility
        .entities
        .iter()
        .take_while(|_| !control.is_cancelled())
        .map(|entity| listener.attachments(entity, &clusters))
        .collect();
    let terms = match mobility.handover.relay {
        Some(metres) => relay(&mobility.entities[..terms.len()], &terms, metres),
        None => terms,
    };
    let container = &plan.instance.container;
    let both = match &mobility.heads {
        ClusterHeads::Given(_) => Vec::new(),
        ClusterHeads::Elected(preference) => {
            history.rivals(container, timeline, preference.hops, ends)
        }
    };
    let down: Vec<_> = container
        .nodes()
        .map(|node| timeline.outages(node))
        .collect();
    Ok(MobilityOutcome {
        under_dead_head: time_attached_during(&terms, &down),
        under_two_heads: time_attached_during(&terms, &both),
        attachments: terms,
        clusters,
        jobs_kept: 0,
        messages: history.messages,
    })
}

/// The settings of the nodes.
pub fn election(plan: &Plan, policy: &ElectionPolicy, heartbeat: Option<Heartbeat>) -> Election {
    Election {
        hops: policy.hops,
        weight: policy.attribute.clone(),
        heartbeat,
        names: plan.instance.container.names().clone(),
    }
}

/// The plan of the election alone.
pub fn election_plan(plan: &Plan, ends: Nanos) -> Plan {
    let mut plan = Plan {
        // Cluster heads are needed for as long as entities move.
        work: Work::Role,
        ..plan.clone()
    };
    plan.bidding.start = Start::All(Distribution::Constant(0));
    plan.run.runtime = RuntimeKind::Virtual;
    plan.run.until.time = ends;
    plan
}

/// For how long entities were attached to nodes during the spans of these nodes.
fn time_attached_during(terms: &[Vec<Attachment>], spans: &[Vec<(Nanos, Nanos)>]) -> Nanos {
    let in_term = |term: &Attachment| {
        let spans = spans.get(term.head.index()).into_iter().flatten();
        spans
            .map(|(from, to)| term.to.min(*to).saturating_sub(term.from.max(*from)))
            .sum::<Nanos>()
    };
    terms
        .iter()
        .flatten()
        .map(in_term)
        .fold(0, Nanos::saturating_add)
}
