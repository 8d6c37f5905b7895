//! Why a run has no outcome, and whose fault that is.

use std::io;

use huddle_samples::instances::{self, Mix};
use huddle_sim::event::Event;
use huddle_sim::plan::faults::{Fault, FaultEvent};

use huddle_problem::faults::FaultError;
use huddle_sim::Registry;
use huddle_sim::event::Observer;
use huddle_sim::plan::Plan;
use huddle_sim::runtime::{Control, RuntimeError};

fn plan() -> Plan {
    Plan::new("errors", instances::feasible(7, &Mix::small()))
}

fn error_of(plan: &Plan, observer: Option<&mut dyn Observer>) -> RuntimeError {
    Registry::default()
        .run(plan, 0, observer, &Control::default())
        .unwrap_err()
}

#[test]
fn an_unknown_strategy_is_invalid_input() {
    let mut plan = plan();
    plan.bidding.strategy = "haggle".to_owned();
    let error = error_of(&plan, None);
    assert!(
        error
            .to_string()
            .starts_with("no strategy for a request is registered as `haggle`; these")
    );
    assert_eq!(io::Error::from(error).kind(), io::ErrorKind::InvalidInput);
}

#[test]
fn faults_that_leave_no_node_are_invalid_input() {
    let mut plan = plan();
    let crash = |node| FaultEvent {
        at: 1,
        fault: Fault::Crash(node),
        lasts: None,
    };
    plan.faults.events = plan.instance.container.nodes().map(crash).collect();
    let error = error_of(&plan, None);
    assert!(matches!(
        error,
        RuntimeError::Faults(FaultError::NoSurvivor)
    ));
    assert!(error.is_invalid_input());
}

#[test]
fn the_error_of_an_observer_keeps_its_kind() {
    struct FullDisk;

    impl Observer for FullDisk {
        fn observe(&mut self, _: &Event) -> io::Result<()> {
            Err(io::ErrorKind::StorageFull.into())
        }
    }

    let error = error_of(&plan(), Some(&mut FullDisk));
    assert!(matches!(error, RuntimeError::Observer(_)));
    assert!(!error.is_invalid_input());
    assert_eq!(io::Error::from(error).kind(), io::ErrorKind::StorageFull);
}
