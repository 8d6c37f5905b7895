//! What nodes do before and after each event, in a run with a [world](crate::world).

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_protocol::{Input, Protocol};

use super::{Driven, Key, Nodes, Pending, Scheduled};
use crate::environment::Environment;

impl<S: Protocol> Nodes<S> {
    /// Advances the world to an event, and gives the receiver its percept. Returns whether the run
    /// goes on.
    pub(super) fn perceive(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        key: Key,
    ) -> bool {
        let Some(shared) = &environment.world else {
            return true;
        };
        let mut world = shared.world.lock();
        world.advance(key.at);
        if world.is_over() {
            return false;
        }
        if self.nodes[self.index(key.slot)].1.is_down {
            return true;
        }
        let percept = world.take_percept(key.receiver);
        // The agent may act on the world.
        drop(world);
        if let Some(percept) = percept {
            self.report.mark_step(key.at);
            self.step(protocol, environment, key, Input::Percept(percept));
        }
        true
    }

    /// Passes on what the channel has carried, wakes the nodes that have a new percept, and sets an
    /// alarm for the world's next change.
    #[inline]
    pub(super) fn follow_world(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        now: Nanos,
    ) {
        let Some(shared) = &environment.world else {
            return;
        };
        self.follow_channel(protocol, environment, now);
        let mut wake = |at, node| {
            self.scheduled.push(Scheduled {
                key: environment.own_key(at, node),
                event: Pending::World,
            });
        };
        for node in shared.world.lock().take_notified() {
            wake(now, node);
        }
        // Which node happens to set an alarm must not decide the order of events.
        if let Some(at) = shared.missing_alarm(now) {
            wake(at, ContainerId(0));
        }
    }
}
