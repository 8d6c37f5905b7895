//! The faults that a model checker explores: at any moment, but only so many.

/// How many faults one run may have.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FaultBudget {
    /// Most messages or acknowledgements that are lost in one run.
    pub losses: u8,
    /// Most crashes in one run.
    pub crashes: u8,
    /// Whether crashed nodes restart later, without memory. Otherwise they stay down.
    pub restarts: bool,
    /// How often nodes may falsely suspect a neighbour in one run, as when a link fails for
    /// some time. An outage that both ends notice counts twice.
    pub false_alarms: u8,
}

impl FaultBudget {
    /// Whether there are no faults.
    pub fn is_empty(&self) -> bool {
        (self.losses, self.crashes, self.false_alarms) == (0, 0, 0)
    }
}
