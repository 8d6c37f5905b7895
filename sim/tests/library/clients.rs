//! A client of one's own gets the same service from every strategy for jobs.

use std::any::Any;

use huddle_sim::Registry;
use huddle_sim::agent::job::{JobEvent, JobId};
use huddle_sim::model::ContainerId;
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::{Nanos, SECOND};
use huddle_sim::runtime::Control;
use huddle_sim::runtime::client::{Client, ClientEffects, ClientInput};
use huddle_sim::workload::Job;
use huddle_sim::workload::outcome::JobState;

use crate::support::plan_of_text;

/// Submits one job after the other until one is refused, and withdraws all a minute later.
#[derive(Default)]
struct Glutton {
    running: Vec<JobId>,
    refused: Vec<JobId>,
}

impl Glutton {
    fn submit(&self, effects: &mut dyn ClientEffects) {
        let job = Job {
            arrives: Job::ON_DEMAND,
            runs: None,
            estimate: None,
            worth: None,
            patience: None,
            entry: self.entry(),
            kind: 0,
        };
        let id = effects.next_id();
        effects.submit(id, job);
    }
}

impl Client for Glutton {
    fn entry(&self) -> ContainerId {
        ContainerId(0)
    }

    fn step(&mut self, input: ClientInput<'_>, now: Nanos, effects: &mut dyn ClientEffects) {
        match input {
            ClientInput::Start => effects.wake_at(SECOND),
            ClientInput::Timer if self.running.is_empty() => self.submit(effects),
            ClientInput::Job(job, JobEvent::Started(_)) => {
                self.running.push(job);
                self.submit(effects);
            }
            ClientInput::Job(job, JobEvent::Refused) => {
                self.refused.push(job);
                effects.wake_at(now + 60 * SECOND);
            }
            ClientInput::Timer => {
                for job in &self.running {
                    effects.withdraw(*job);
                }
            }
            _ => {}
        }
    }
}

#[test]
fn a_client_fills_the_cluster_and_empties_it() {
    for strategy in ["central", "contract_net"] {
        let text = format!(
            "version: 1
name: clients
container: {{nodes: {{A: {{cpu: 1}}, B: {{cpu: 2}}, C: {{cpu: 2}}}}, edges: [[A, B], [B, C]]}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{web: {{demand: {{cpu: 1}}}}}}, arrivals: {{interval: 1s}}, until: {{jobs: 1}}}}
bidding: {{strategy: {strategy}}}
run: {{until: {{time: 60min}}}}
"
        );
        let plan = plan_of_text("clients", &text);
        let clients: Vec<Box<dyn Client>> = vec![Box::new(Glutton::default())];
        let registry = Registry::default();
        let run = registry.resolve(&plan, 1).unwrap();
        let (outcome, mut clients) = registry
            .run_with_clients(run, clients, None, &Control::default())
            .expect("the plan can be run");

        let client: Box<dyn Any> = clients.remove(0);
        let client = client.downcast::<Glutton>().expect("it is the same client");
        assert_eq!(client.running, [0, 1, 2, 3, 4], "{strategy}");
        assert_eq!(client.refused, [5], "{strategy}");
        assert_eq!(outcome.verdict, Verdict::Completed, "{strategy}");
        let states: Vec<JobState> = outcome.jobs().jobs.iter().map(|job| job.state).collect();
        assert_eq!(states[..5], [JobState::Finished; 5], "{strategy}");
        assert_eq!(states[5..], [JobState::NoCapacity], "{strategy}");
        assert_eq!(outcome.ended_at / SECOND, 61, "{strategy}");
    }
}
