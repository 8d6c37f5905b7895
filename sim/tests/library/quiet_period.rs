//! A run of jobs lasts for as long as its protocol may still do something, and no longer.

use std::sync::Arc;

use huddle_sim::Registry;
use huddle_sim::agent::{Effects, Input, JobEvent, JobProtocol, JobSpec, Protocol, Timer};
use huddle_sim::model::{ContainerId, Local};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::{Nanos, SECOND};
use huddle_sim::run::{Characteristics, Run};
use huddle_sim::runtime::{Control, Describe};
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::workload::Place;
use huddle_sim::workload::outcome::JobState;

/// Collects jobs, and starts them at every so manieth tick. It never stops ticking.
#[derive(Clone, Copy)]
struct Batches {
    tick: Nanos,
    ticks_per_batch: u32,
    /// Whether each pause is twice as long as the one before.
    backs_off: bool,
}

impl Protocol for Batches {
    type Agent = (ContainerId, Vec<Arc<JobSpec>>);
    type Message = ();

    fn agent(&self, local: &Local, _: u16) -> Self::Agent {
        (local.id, Vec::new())
    }

    fn step<E: Effects<()>>(
        &self,
        (node, waiting): &mut Self::Agent,
        input: Input<()>,
        now: Nanos,
        effects: &mut E,
    ) {
        match input {
            Input::Start => effects.wake_after(self.tick, Timer(1)),
            Input::Submit(job) => {
                effects.report(job.id, JobEvent::Pending);
                waiting.push(job);
            }
            Input::Timer(Timer(ticks)) => {
                let pause = if self.backs_off { now } else { self.tick };
                effects.wake_after(pause, Timer(ticks + 1));
                if ticks % self.ticks_per_batch != 0 {
                    return;
                }
                for job in waiting.drain(..) {
                    let place = Place {
                        node: *node,
                        held: Default::default(),
                    };
                    effects.report(job.id, JobEvent::Started(vec![place]));
                    effects.start_task(job.id, 0);
                }
            }
            Input::TaskEnded { job, .. } => effects.report(job, JobEvent::Finished),
            _ => {}
        }
    }

    fn wire_bytes(&self, (): &()) -> u32 {
        0
    }
}

impl JobProtocol for Batches {}

struct SilentFor(Nanos);

impl Describe for SilentFor {
    fn characteristics(&self, _: &Run) -> Characteristics {
        Characteristics {
            quiet_period: Some(self.0),
            ..Characteristics::default()
        }
    }
}

fn run(batches: Batches, stated: Option<Nanos>, transport: &str) -> Outcome {
    let spec = StrategySpec {
        name: "batches".to_owned(),
        summary: String::new(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::Jobs,
    };
    let mut registry = Registry::default();
    registry.register_jobs(spec, |_, _| Ok(()), move |_| batches);
    if let Some(period) = stated {
        registry.describe("batches", SilentFor(period));
    }
    let text = format!(
        "version: 1\nname: batches\ncontainer: {{nodes: {{A: {{cpu: 4}}, B: {{cpu: 4}}}}, edges: [[A, B]]}}\n\
         resources: {{cpu: {{}}}}\nbidding: {{strategy: batches}}\nnetwork: {{transport: {transport}}}\n\
         workload:\n  jobs: {{batch: {{demand: {{cpu: 1}}, lifetime: 5s}}}}\n  \
         arrivals: {{interval: 2s}}\n  until: {{jobs: 3}}\n"
    );
    let file = "batches.yaml".as_ref();
    let plan = load_text(&text, file, &Overrides::default(), &registry.specs()).unwrap();
    registry.run(&plan, 1, None, &Control::default()).unwrap()
}

fn states(outcome: &Outcome) -> Vec<JobState> {
    outcome.jobs().jobs.iter().map(|job| job.state).collect()
}

#[test]
fn a_protocol_that_states_no_quiet_period_is_waited_for_while_its_timers_run() {
    for transport in ["raw", "reliable"] {
        let batches = Batches {
            tick: 300 * SECOND,
            ticks_per_batch: 1,
            backs_off: false,
        };
        let outcome = run(batches, None, transport);
        assert_eq!(states(&outcome), [JobState::Finished; 3], "{transport}");
        assert_eq!(outcome.ended_at, 305 * SECOND);
    }
}

#[test]
fn a_protocol_can_state_that_it_is_silent_for_many_of_its_timers() {
    let batches = Batches {
        tick: SECOND,
        ticks_per_batch: 1_000,
        backs_off: false,
    };
    let outcome = run(batches, Some(1_000 * SECOND), "raw");
    assert_eq!(states(&outcome), [JobState::Finished; 3]);
}

#[test]
fn a_back_off_without_end_does_not_keep_a_run_going() {
    let batches = Batches {
        tick: SECOND,
        ticks_per_batch: u32::MAX,
        backs_off: true,
    };
    let outcome = run(batches, None, "raw");
    assert_eq!(states(&outcome), [JobState::Waiting; 3]);
    assert_eq!(outcome.verdict, Verdict::Completed);
}
