//! Robots that carry a load from the place of a task to its destination.
//!
//! ```text
//!  arrives    starts       leaves               ends
//!     ├·········┼━━━━━━━━━━━━┼════════════════════┤
//!        wait     duration      trip to the destination
//! ```
//!
//! The robot's stay lasts through all of this, so for others the task is in work.

use huddle_model::ContainerId;
use huddle_model::route::Task;
use huddle_model::time::Nanos;

use super::MissionWorld;
use crate::log::Waypoint;
use crate::percept::{Delivery, Stay};

impl MissionWorld {
    /// The trip of a robot that leaves a task at some time, if that is a delivery.
    pub(super) fn delivery(
        &self,
        node: ContainerId,
        task: &Task,
        leaves: Nanos,
    ) -> Option<Delivery> {
        let place = task.destination?;
        let body = &self.bodies[node.index()];
        let trip = body.robot?.delivery(self.briefing.travel(), task);
        // Without a way, the robot fails as soon as it should leave.
        let time = if trip.length.is_finite() {
            trip.time
        } else {
            0
        };
        Some(Delivery {
            end: Waypoint {
                at: leaves.saturating_add(time),
                place,
                driven: body.status.leg.driven + trip.length,
            },
            has_begun: false,
        })
    }

    /// A robot has its load, or has got as far with it as it can.
    pub(super) fn go_on_with_load(&mut self, node: ContainerId, stay: Stay, delivery: Delivery) {
        let destination = delivery.end.place;
        if delivery.has_begun {
            self.halt(node);
            if self.body(node).status.leg.to != destination {
                // It is stranded, or its shift is over.
                return self.interrupt(node);
            }
            return self.complete(node, stay.task);
        }
        let body = self.body(node);
        let visit = body.visit;
        let delivery = Some(Delivery {
            has_begun: true,
            ..delivery
        });
        body.status.stay = Some(Stay { delivery, ..stay });
        self.log.visits[visit].left = Some(self.now);
        self.drive(node, destination);
    }
}
