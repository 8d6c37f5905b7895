//! Handovers: to which cluster head a moving entity is attached, and when that changes.
//!
//! ```text
//! trajectory, clusters over time ──▶ HandoverModel::attachments ──▶ attachments
//!                                    leg: exact times at which one node is better than another
//! ```
//!
//! An entity hears the nodes within its range. Its affinity to a cluster is that to the best node
//! of it. It changes to another cluster that is better by a hysteresis for a time to trigger (event
//! A3 in 3GPP TS 38.331, section 5.5.4.4), and at once when nothing of its own cluster is left to
//! hear. Time goes from event to event, not in steps.

mod leg;
mod relay;

use crate::mobility::{Attachment, Clusters, Entity, HandoverPolicy, Point, Waypoint};
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::plan::Nanos;
use itertools::Itertools;
use rstar::RTree;
use rstar::primitives::GeomWithData;
use smallvec::SmallVec;

pub use relay::relay;

use leg::{Leg, Margin, Quadratic, SHORTEST, Span, Spans, nanos, seconds};

/// At one moment, an entity can lose its cluster head and find others, one better than the other.
/// More steps than this are none of these.
const MAX_STEPS_AT_ONCE: u32 = 8;

/// A node that can be heard.
type Mast = GeomWithData<[f64; 2], ContainerId>;

/// A node of a cluster.
#[derive(Clone, Copy)]
struct Member {
    head: ContainerId,
    node: ContainerId,
    place: Point,
}

impl Member {
    /// `None` if the node belongs to no cluster.
    fn of(mast: &Mast, head_of: &[Option<ContainerId>]) -> Option<Self> {
        let [x, y] = *mast.geom();
        Some(Self {
            head: head_of[mast.data.index()]?,
            node: mast.data,
            place: Point { x, y },
        })
    }
}

/// What all entities have in common: where nodes stand, and the rule.
pub struct HandoverModel {
    masts: RTree<Mast>,
    /// The mean distance between neighbouring nodes, about, in metres.
    spacing: f64,
    margin: Margin,
    rule: HandoverPolicy,
}

impl HandoverModel {
    /// Entities that hear nodes at these places.
    pub fn new(places: &[Option<Point>], rule: &HandoverPolicy) -> Self {
        let placed = places.iter().enumerate().filter_map(|(node, place)| {
            let Point { x, y } = (*place)?;
            Some(Mast::new([x, y], ContainerId::at(node)))
        });
        let masts = RTree::bulk_load(placed.collect());
        let envelope = masts.root().envelope();
        let area: f64 = match masts.size() {
            0 => 0.0,
            _ => (0..2)
                .map(|axis| envelope.upper()[axis] - envelope.lower()[axis])
                .product(),
        };
        let spacing = (area / masts.size().max(1) as f64).sqrt().max(1.0);
        Self {
            masts,
            spacing,
            margin: Margin::of(rule.signal, rule.hysteresis),
            rule: rule.clone(),
        }
    }

    /// The cluster heads to which an entity is attached over time. `clusters` begin at 0.
    pub fn attachments(&self, entity: &Entity, clusters: &[Clusters]) -> Vec<Attachment> {
        let better = Better::new();
        let attachments = Vec::new();
        let mut moving = MovingEntity {
            all: self,
            own: None,
            last: None,
            better,
            rests_until: 0.0,
            attachments,
        };
        let mut now = 0;
        let mut steps_now = 0;
        for [from, to] in entity.legs() {
            if from.at > now {
                moving.detach(now);
                moving.last = None;
            }
            now = from.at;
            while now < to.at {
                let next = clusters.partition_point(|clusters| clusters.from <= now);
                let until = clusters
                    .get(next)
                    .map_or(to.at, |clusters| clusters.from.min(to.at));
                let reached = moving.go([from, to], now, until, &clusters[next - 1].head_of);
                steps_now = if reached > now { 0 } else { steps_now + 1 };
                // Who crosses many borders within a nanosecond goes on to the next one.
                now = reached.max(now + u64::from(steps_now > MAX_STEPS_AT_ONCE));
            }
        }
        moving.detach(now);
        // A change at the very moment at which the trajectory ends is no handover.
        moving
            .attachments
            .retain(|attachment| attachment.from < attachment.to);
        moving.attachments
    }

    /// The nodes of clusters within a distance of the middle of a leg, each with its squared
    /// distance on the leg.
    fn near(
        &self,
        leg: &Leg,
        metres: f64,
        head_of: &[Option<ContainerId>],
    ) -> impl Iterator<Item = (Member, Quadratic)> {
        let Point { x, y } = leg.middle();
        let near = self.masts.locate_within_distance([x, y], metres * metres);
        near.filter_map(|mast| Member::of(mast, head_of))
            .map(|it| (it, leg.squared_distance(it.place)))
    }

    /// The nodes of clusters, the nearest first.
    fn nearest(
        &self,
        place: Point,
        head_of: &[Option<ContainerId>],
    ) -> impl Iterator<Item = Member> {
        self.masts
            .nearest_neighbor_iter([place.x, place.y])
            .filter_map(|mast| Member::of(mast, head_of))
    }

    /// Within the first seconds of a leg, when a node is heard and better than each of the own
    /// cluster that is heard.
    fn ahead(&self, node: Quadratic, own: &[Quadratic], seconds: f64) -> Spans {
        let range = Some(self.rule.range).filter(|range| range.is_finite());
        let mut ahead = range.map_or(SmallVec::from([(0.0, seconds)]), |range| {
            node.within(range, seconds)
        });
        for mine in own {
            if ahead.is_empty() {
                break;
            }
            let mut leads = self.margin.leads(node, *mine, seconds);
            if let Some(range) = range {
                // Where the own node is not heard, nothing needs to be compared.
                let heard = mine
                    .within(range, seconds)
                    .into_iter()
                    .flat_map(|(from, to)| [from, to]);
                leads.extend(
                    [0.0]
                        .into_iter()
                        .chain(heard)
                        .chain([seconds])
                        .tuples::<Span>(),
                );
                leads = leg::joined(leads);
            }
            ahead = leg::both(&ahead, &leads);
        }
        ahead
    }
}

/// Other clusters that are better now, and since when, in seconds.
type Better = SmallVec<(ContainerId, f64), 4>;

/// An entity that follows its trajectory.
struct MovingEntity<'a> {
    all: &'a HandoverModel,
    /// A node that is near, of the cluster to which it is attached.
    own: Option<Member>,
    /// Its last cluster head, since it set out.
    last: Option<ContainerId>,
    better: Better,
    rests_until: f64,
    attachments: Vec<Attachment>,
}

impl MovingEntity<'_> {
    /// Goes on from `now` to `until` at most, until something happens. Returns the time.
    fn go(
        &mut self,
        leg_ends: [Waypoint; 2],
        now: Nanos,
        until: Nanos,
        head_of: &[Option<ContainerId>],
    ) -> Nanos {
        let whole = Leg::between(
            leg_ends[0].place,
            leg_ends[1].place,
            leg_ends[1].at - leg_ends[0].at,
        );
        let start = whole.place(seconds(now - leg_ends[0].at));
        // Only the nodes around a short leg need to be looked at.
        let nearest = self.own.or_else(|| self.all.nearest(start, head_of).next());
        let nearest = nearest.map_or(f64::INFINITY, |member| start.distance(member.place));
        let longest = self.all.spacing.max(nearest) / whole.speed.distance(Point::default());
        let left = seconds(until - now);
        let leg = Leg {
            start,
            seconds: left.min(longest),
            ..whole
        };
        let passed = match self.own {
            None => self.search_cluster(&leg, now, head_of),
            Some(own) => self.listen(&leg, now, head_of, own),
        };
        if passed >= left {
            until
        } else {
            until.min(now + nanos(passed))
        }
    }

    /// While detached: attaches to the cluster head of the first node in range. Returns the seconds
    /// that have passed.
    fn search_cluster(&mut self, leg: &Leg, now: Nanos, head_of: &[Option<ContainerId>]) -> f64 {
        let range = self.all.rule.range;
        let found = if range.is_finite() {
            let near = self
                .all
                .near(leg, range + leg.middle().distance(leg.start), head_of);
            let heard = near.filter_map(|(member, distance)| {
                let at = distance.within(range, leg.seconds).first()?.0;
                Some((at, distance.at(at), member))
            });
            heard.min_by(|one, other| {
                one.0
                    .total_cmp(&other.0)
                    .then(one.1.total_cmp(&other.1))
                    .then(one.2.node.cmp(&other.2.node))
            })
        } else {
            self.all
                .nearest(leg.start, head_of)
                .next()
                .map(|member| (0.0, 0.0, member))
        };
        let Some((at, _, member)) = found else {
            return leg.seconds;
        };
        self.attach(member, now + nanos(at));
        at
    }

    /// Compares its own cluster with the others. Returns the seconds until it changes, or all of
    /// the leg.
    fn listen(
        &mut self,
        leg: &Leg,
        now: Nanos,
        head_of: &[Option<ContainerId>],
        own: Member,
    ) -> f64 {
        let range = self.all.rule.range;
        let head = own.head;
        let known = Some(own).filter(|own| head_of[own.node.index()] == Some(head));
        let Some(own) = known.or_else(|| {
            self.all
                .nearest(leg.start, head_of)
                .find(|it| it.head == head)
        }) else {
            self.detach(now);
            return 0.0;
        };
        // Nodes further away than one of its own cluster cannot be better.
        let farthest = own
            .place
            .distance(leg.start)
            .max(own.place.distance(leg.place(leg.seconds)))
            .min(range);
        let metres = farthest * (1.0 + 1e-9) + leg.middle().distance(leg.start) + 1e-3;
        let near: SmallVec<_, 16> = self.all.near(leg, metres, head_of).collect();
        let of_cluster = |head| near.iter().filter(move |(member, _)| member.head == head);
        let own: SmallVec<Quadratic, 8> = of_cluster(head).map(|(_, distance)| *distance).collect();
        let heard_until = if range.is_finite() {
            leg::covered_until(
                own.iter()
                    .flat_map(|distance| distance.within(range, leg.seconds)),
            )
        } else {
            leg.seconds
        };
        let mut others: SmallVec<ContainerId, 16> =
            near.iter().map(|(member, _)| member.head).collect();
        others.order();
        let ahead = others
            .into_iter()
            .dedup()
            .filter(|other| *other != head)
            .flat_map(|other| {
                let spans = of_cluster(other)
                    .flat_map(|(_, distance)| self.all.ahead(*distance, &own, heard_until));
                leg::joined(spans)
                    .into_iter()
                    .map(move |span| (other, span))
            });
        let triggers = self.triggers(ahead.collect(), seconds(now), leg.seconds);
        let at = triggers
            .iter()
            .map(|(at, _)| *at)
            .fold(f64::INFINITY, f64::min);
        // After a rest, several clusters can be better for long enough.
        let ready = triggers.iter().filter(|(other, _)| *other <= at + SHORTEST);
        if let Some(new) = nearest_at(ready.flat_map(|(_, head)| of_cluster(*head)), at) {
            self.attach(new, now + nanos(at));
            return at;
        }
        if heard_until < leg.seconds - SHORTEST {
            self.detach(now + nanos(heard_until));
            return heard_until;
        }
        self.own = nearest_at(of_cluster(head), leg.seconds).or(self.own);
        leg.seconds
    }

    /// From the spans of a leg in which other clusters are better, when on the leg each has been so
    /// for long enough. Notes those that are still better at its end. `start` and `length` are in
    /// seconds.
    fn triggers(
        &mut self,
        ahead: SmallVec<(ContainerId, Span), 8>,
        start: f64,
        length: f64,
    ) -> SmallVec<(f64, ContainerId), 4> {
        let before = std::mem::take(&mut self.better);
        let mut triggers = SmallVec::new();
        for (head, (from, to)) in ahead {
            let before = before
                .iter()
                .find(|(other, _)| *other == head && from <= SHORTEST);
            let since = before.map_or(start + from, |(_, since)| *since);
            let at = ((since + seconds(self.all.rule.time_to_trigger)).max(self.rests_until)
                - start)
                .max(from);
            triggers.extend((at <= to).then_some((at, head)));
            self.better
                .extend((to >= length - SHORTEST).then_some((head, since)));
        }
        triggers
    }

    fn attach(&mut self, member: Member, now: Nanos) {
        self.detach(now);
        // An entity that starts on a border was never attached to the cluster head that it moves
        // away from.
        if matches!(self.attachments[..], [first] if first.from == now) {
            self.attachments.clear();
            self.last = None;
        }
        if self
            .last
            .replace(member.head)
            .is_some_and(|last| last != member.head)
        {
            self.rests_until = seconds(now.saturating_add(self.all.rule.rest));
        }
        self.attachments.push(Attachment {
            head: member.head,
            from: now,
            to: now,
        });
        self.own = Some(member);
    }

    fn detach(&mut self, now: Nanos) {
        self.better.clear();
        if let (Some(_), Some(attachment)) = (self.own.take(), self.attachments.last_mut()) {
            attachment.to = now;
        }
    }
}

/// The node that is nearest after some seconds; of several, the first.
fn nearest_at<'a>(nodes: impl Iterator<Item = &'a (Member, Quadratic)>, at: f64) -> Option<Member> {
    nodes
        .min_by(|one, other| one.1.at(at).total_cmp(&other.1.at(at)))
        .map(|(member, _)| *member)
}
