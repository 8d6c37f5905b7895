//! The bidders of one run, and the bids whose outcome they still await.
//!
//! Bids on a request are asked before the run and kept, since protocols, payments and checks look a bid
//! up many times, and must always find the same.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::BuildHasher;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::{Bidder, BidderSpec, Description, Lot, Origin, Seat};
use crate::job::{Deal, Distances, JobRef, Kind, Place, Shape};
use crate::random::{Purpose, draw};
use crate::time::Nanos;
use crate::{
    Attributes, ContainerId, Credits, Demand, FreeCapacity, Host, Request, RequestId, RequestNode,
    Resource, Tender, route,
};

/// A node as it is when it bids.
#[derive(Clone, Copy)]
pub struct Position<'a> {
    /// Which one it is.
    pub id: ContainerId,
    /// Its attributes.
    pub attributes: &'a Attributes,
    /// What it has free.
    pub free: &'a FreeCapacity,
}

/// Why the bidder of a node cannot go on.
#[derive(Clone, Debug)]
pub struct BidderFailure {
    /// Its node.
    pub node: ContainerId,
    /// The time of the run.
    pub at: Nanos,
    /// What it was asked, and what went wrong.
    pub reason: String,
}

/// A request node that a node holds in the end.
#[derive(Clone, Copy, Debug)]
pub struct Won {
    /// What the node pays for it.
    pub payment: f64,
    /// What it is truly worth after a discount, if there is one.
    pub discounted: Option<f64>,
}

/// The bidders of all nodes. Before a run there are none, and all nodes bid their credits.
pub struct Bidders {
    spec: BidderSpec,
    /// The bids on a request, by the bits of the true credits. Events can change these, and what else
    /// a bidder sees.
    bids: FxHashMap<(ContainerId, RequestId, u64), Vec<Answer>>,
    state: Mutex<State>,
    now: AtomicU64,
    has_failed: AtomicBool,
}

/// What a bidder has said about a request node.
struct Answer {
    /// The [`fingerprint`] of what it has seen.
    seen: u64,
    /// The number of the lot.
    lot: u64,
    bid: Option<f64>,
}

/// The name of the kind of job, if any, the position in the request, and a hash of the attributes.
type DescriptionKey = (Option<Arc<str>>, RequestId, u64);

#[derive(Default)]
struct State {
    /// By node. It is empty before the run.
    members: Vec<Option<Member>>,
    /// By job, the bids that await their outcome. Those on a request are under `None`.
    open: BTreeMap<Option<u32>, Vec<OpenBid>>,
    /// The deals of jobs that are about to start.
    deals: FxHashMap<u32, Arc<Deal>>,
    descriptions: FxHashMap<DescriptionKey, Arc<Description>>,
    /// The nodes that have made no bid on a job, each with the name of its kind.
    declined: FxHashSet<(ContainerId, Arc<str>)>,
    /// By the name of a kind, for each task the one whose bid stands for it.
    stand_ins: FxHashMap<Arc<str>, Arc<[usize]>>,
    lots: u64,
    /// By name, the sum of the recorded numbers and how many there were.
    recorded: BTreeMap<String, (f64, u64)>,
    failure: Option<BidderFailure>,
    /// Whether the run is over. Explanations then look at bids again, which no bidder should notice.
    is_over: bool,
}

struct Member {
    bidder: Box<dyn Bidder>,
    seat: Seat,
}

struct OpenBid {
    node: ContainerId,
    request: RequestId,
    lot: Lot,
    bid: f64,
    at: Nanos,
    free: Demand,
}

/// Where the tasks of a job have started, and on which terms.
struct Award<'a> {
    places: &'a [Place],
    /// For each task, the one whose bid stands for it.
    stand_ins: &'a [usize],
    deal: Option<&'a Deal>,
    bids: &'a [OpenBid],
}

impl Award<'_> {
    /// The nodes of the tasks for which a lot stands.
    fn winners(&self, lot: RequestId) -> impl Iterator<Item = ContainerId> {
        let tasks = self.places.iter().zip(self.stand_ins);
        let of_lot = tasks.filter(move |(_, stand_in)| **stand_in == lot.index());
        of_lot.map(|(place, _)| place.node)
    }

    /// How many of these tasks a node has won.
    fn count(&self, node: ContainerId, lot: RequestId) -> usize {
        self.winners(lot).filter(|winner| *winner == node).count()
    }

    /// What a node pays for them; `None` if it has won none.
    fn payment(&self, node: ContainerId, lot: RequestId) -> Option<f64> {
        let won = Some(self.count(node, lot)).filter(|won| *won > 0)?;
        let mut shares = self.deal.iter().flat_map(|deal| &deal.shares);
        let Some(share) = shares.find(|share| share.node == node) else {
            return Some(0.0);
        };
        let all = self.places.iter().filter(|it| it.node == node).count();
        if won == all {
            return Some(share.payment.to_f64());
        }
        // Its tasks share the discount evenly. A node without a bidder has no bid here.
        let is_its = |it: &&OpenBid| (it.node, it.request) == (node, lot);
        let own = self.bids.iter().find(is_its);
        let bid = own.map_or(share.bid.to_f64() / all as f64, |it| it.bid);
        let discount = (share.bid - share.payment).to_f64() / all as f64;
        Some((bid - discount) * won as f64)
    }

    /// What the node pays that has won the first of these tasks.
    fn price(&self, lot: RequestId) -> Option<f64> {
        self.payment(self.winners(lot).next()?, lot)
    }
}

impl Bidders {
    pub(super) fn unseated(spec: BidderSpec) -> Self {
        Self {
            spec,
            bids: FxHashMap::default(),
            state: Mutex::default(),
            now: AtomicU64::new(0),
            has_failed: AtomicBool::new(false),
        }
    }

    /// New bidders of the same kind for these nodes, each with its name and attributes.
    #[must_use]
    pub fn seated<'n>(
        &self,
        nodes: impl Iterator<Item = (&'n str, Attributes)>,
        resources: &[Resource],
        seed: u64,
    ) -> Self {
        let seated = Self::unseated(self.spec.clone());
        let resources: Arc<[Resource]> = resources.into();
        let mut state = seated.state();
        for (position, (name, attributes)) in nodes.enumerate() {
            let id = ContainerId::at(position);
            let amount = |resource: &Resource| attributes.as_ref().amount(&resource.name);
            let seat = Seat {
                id,
                name: name.into(),
                free: resources.iter().map(amount).collect(),
                attributes,
                position: None,
                origin: None,
                route: Vec::new(),
                resources: Arc::clone(&resources),
                now: 0,
                seed: draw(seed, Purpose::Bidders, id.0.into(), 0),
                recorded: Vec::new(),
            };
            match (self.spec.make)(&seat) {
                Ok(bidder) => state
                    .members
                    .push(bidder.map(|bidder| Member { bidder, seat })),
                Err(reason) => {
                    seated.fail(
                        &mut state,
                        id,
                        format!("its bidder cannot be made: {reason}"),
                    );
                    break;
                }
            }
        }
        drop(state);
        seated
    }

    /// Their kind.
    pub fn spec(&self) -> &BidderSpec {
        &self.spec
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets the time of the run pass.
    pub fn advance(&self, now: Nanos) {
        self.now.fetch_max(now, Ordering::Relaxed);
    }

    fn now(&self) -> Nanos {
        self.now.load(Ordering::Relaxed)
    }

    /// Tells the bidders of the robots of a problem where these start.
    pub fn place_robots<'a>(&self, tender: &Tender, hosts: impl Iterator<Item = Host<'a>>) {
        let tender = Arc::new(tender.clone());
        for host in hosts {
            if let Some(Some(member)) = self.state().members.get_mut(host.id.index()) {
                member.seat.origin = tender.robot(host).map(|robot| Origin {
                    tender: Arc::clone(&tender),
                    robot,
                    rest_of_edge: 0,
                });
            }
        }
    }

    /// Tells the bidder of a robot in a mission where it can set off anew, and for how long it must
    /// follow its edge to get there.
    pub fn move_origin(&self, robot: ContainerId, place: route::Place, rest_of_edge: Nanos) {
        if let Some(Some(member)) = self.state().members.get_mut(robot.index())
            && let Some(origin) = &mut member.seat.origin
        {
            origin.robot.place = place;
            origin.rest_of_edge = rest_of_edge;
        }
    }

    /// Tells the bidder of a robot in a mission where it is, and which tasks of the request are on
    /// its route.
    pub fn locate(
        &self,
        robot: ContainerId,
        position: route::Place,
        request: &Request,
        route: &[RequestId],
    ) {
        if let Some(Some(Member { seat, .. })) = self.state().members.get_mut(robot.index()) {
            let name = |task: &RequestId| Arc::clone(&request.nodes[task.index()].name);
            seat.position = Some(position);
            seat.route.clear();
            seat.route.extend(route.iter().map(name));
        }
    }

    /// Asks a node for its bids on all that it can take of a request, unless it has seen the same
    /// before. The tender has the true credits.
    pub fn ask_for_bids(&mut self, tender: &Tender, host: Host, attributes: &Attributes) {
        let free = FreeCapacity::of(&tender.resources, host.attributes);
        let node = Position {
            id: host.id,
            attributes,
            free: &free,
        };
        for request in tender.request.requested() {
            if self.has_failed.load(Ordering::Relaxed) {
                // The run will not begin, and the failure may be that the user has interrupted it.
                return;
            }
            let Ok((credits, demand)) = tender.credits_and_demand(host, request) else {
                continue;
            };
            let key = (host.id, request, credits.to_bits());
            let seen = fingerprint(tender, host, request);
            let mut earlier = self.bids.get(&key).into_iter().flatten();
            if earlier.any(|answer| answer.seen == seen) {
                continue;
            }
            let mut state = self.state();
            let description = state.describe(None, request, &tender.request.nodes);
            let lot = state.lot(description, demand, credits, None);
            let answer = Answer {
                seen,
                lot: lot.number,
                bid: self.ask(&mut state, node, request, lot),
            };
            drop(state);
            let answers = self.bids.entry(key);
            answers
                .or_insert_with(|| Vec::with_capacity(1))
                .push(answer);
        }
    }

    /// What a node has bid on a request node with these true credits; `None` for no bid.
    pub fn bid_on(
        &self,
        tender: &Tender,
        host: Host,
        request: RequestId,
        credits: f64,
    ) -> Option<f64> {
        let answer = self.answer(tender, host, request, credits);
        answer.map_or(Some(credits), |answer| answer.bid)
    }

    fn answer(
        &self,
        tender: &Tender,
        host: Host,
        request: RequestId,
        credits: f64,
    ) -> Option<&Answer> {
        match &self.bids.get(&(host.id, request, credits.to_bits()))?[..] {
            [only] => Some(only),
            several => {
                let seen = fingerprint(tender, host, request);
                several.iter().find(|answer| answer.seen == seen)
            }
        }
    }

    /// Whether a node has ever made no bid on a job of this kind.
    pub fn has_declined(&self, node: ContainerId, kind: &Kind) -> bool {
        let key = (node, Arc::clone(&kind.name));
        self.state().declined.contains(&key)
    }

    /// What a node bids on a task of a job with these true credits; `None` for no bid. That ends its
    /// earlier bid on the task, unless nothing has changed since.
    pub fn bid_on_task(
        &self,
        node: Position,
        (job, kind, task): (JobRef, &Kind, usize),
        credits: f64,
        distances: Option<&Arc<Distances>>,
    ) -> Option<f64> {
        let request = RequestId::at(task);
        let mut state = self.state();
        let open = state.open.get_mut(&Some(job.id));
        let is_earlier = |it: &OpenBid| it.node == node.id && it.request == request;
        let earlier = open.and_then(|open| Some((open.iter().position(is_earlier)?, open)));
        if let Some((position, open)) = earlier {
            let it = &open[position];
            let mut free = it.free.iter().enumerate();
            if it.at == self.now() && free.all(|(resource, it)| node.free.amount(resource) == *it) {
                return Some(it.bid);
            }
            let ended = open.remove(position);
            self.tell(&mut state, ended.node, &ended.lot, None);
        }
        let known = state.stand_ins.entry(Arc::clone(&kind.name));
        known.or_insert_with(|| stand_ins(kind));
        let description = state.describe(Some(&kind.name), request, &kind.request.nodes);
        let lot = Lot {
            distances: distances.map(|it| (node.id, Arc::clone(it))),
            ..state.lot(description, kind.demands[task].clone(), credits, Some(job))
        };
        let bid = self.ask(&mut state, node, request, lot);
        if bid.is_none() {
            state.declined.insert((node.id, Arc::clone(&kind.name)));
        }
        bid
    }

    fn ask(&self, state: &mut State, node: Position, request: RequestId, lot: Lot) -> Option<f64> {
        let Some(Some(Member { seat, .. })) = state.members.get_mut(node.id.index()) else {
            return Some(lot.credits);
        };
        if state.is_over {
            return Some(lot.credits);
        }
        seat.attributes.clone_from(node.attributes);
        for (resource, amount) in seat.free.iter_mut().enumerate() {
            *amount = node.free.amount(resource);
        }
        let free = seat.free.clone();
        let bid = self.call(state, node.id, ("bid", &lot), |bidder, seat| {
            bidder.bid(&lot, seat)?.map(within_range).transpose()
        })??;
        let open = state.open.entry(lot.job.map(|job| job.id)).or_default();
        open.push(OpenBid {
            node: node.id,
            request,
            lot,
            bid,
            at: self.now(),
            free,
        });
        Some(bid)
    }

    /// The number by which a robot ranks a task. The tender has the true credits.
    pub fn score(&self, tender: &Tender, host: Host, task: RequestId, built_in: f64) -> f64 {
        let Ok((credits, demand)) = tender.credits_and_demand(host, task) else {
            return built_in;
        };
        let mut state = self.state();
        let description = state.describe(None, task, &tender.request.nodes);
        let lot = state.lot(description, demand, credits, None);
        let score = self.call(
            &mut state,
            host.id,
            ("score", &lot),
            |bidder, seat| match bidder.score(&lot, built_in, seat)? {
                same if same == built_in => Ok(same),
                other => within_range(other),
            },
        );
        score.unwrap_or(built_in)
    }

    /// A job is about to start on these terms.
    pub fn expect(&self, job: u32, deal: &Arc<Deal>) {
        self.state().deals.insert(job, Arc::clone(deal));
    }

    /// A job has started with its tasks at these places. Without any, all bids on it are lost.
    pub fn award(&self, job: u32, places: &[Place]) {
        let mut state = self.state();
        let deal = state.deals.remove(&job);
        let open = state.open.remove(&Some(job)).unwrap_or_default();
        let Some(first) = open.first() else { return };
        let kind = first.lot.description.kind_of_job.as_ref();
        let stand_ins = Arc::clone(&state.stand_ins[kind.expect("it is a bid on a job")]);
        let award = Award {
            places,
            stand_ins: &stand_ins,
            deal: deal.as_deref(),
            bids: &open,
        };
        for bid in &open {
            let payment = award.payment(bid.node, bid.request);
            let mut lot = bid.lot.clone();
            lot.count = award.count(bid.node, bid.request).max(1) as u32;
            lot.price = payment.or_else(|| award.price(bid.request));
            self.tell(&mut state, bid.node, &lot, payment);
        }
    }

    /// Ends the run, with the tender and the hosts as events have left them. All other open bids are
    /// lost, also those that an event has replaced.
    pub fn conclude<'h>(
        &self,
        tender: &Tender,
        won: impl Iterator<Item = (Host<'h>, RequestId, Won)>,
    ) {
        let mut prices = FxHashMap::default();
        let won = won.filter_map(|(host, request, won)| {
            prices.entry(request).or_insert(won.payment);
            let (credits, _) = tender.credits_and_demand(host, request).ok()?;
            Some((self.answer(tender, host, request, credits)?.lot, won))
        });
        let by_lot: FxHashMap<u64, Won> = won.collect();
        let mut state = self.state();
        for mut bid in std::mem::take(&mut state.open).into_values().flatten() {
            let won = by_lot.get(&bid.lot.number);
            if let Some(discounted) = won.and_then(|won| won.discounted) {
                bid.lot.credits = discounted;
            }
            let payment = won.map(|won| won.payment);
            let of_other = prices.get(&bid.request).filter(|_| bid.lot.job.is_none());
            bid.lot.price = payment.or(of_other.copied());
            self.tell(&mut state, bid.node, &bid.lot, payment);
        }
        state.is_over = true;
    }

    fn tell(&self, state: &mut State, node: ContainerId, lot: &Lot, payment: Option<f64>) {
        self.call(state, node, ("outcome", lot), |bidder, seat| {
            bidder.outcome(lot, payment, seat)
        });
    }

    /// Calls a method of a bidder; `None` if the node has none, or any has failed.
    fn call<T>(
        &self,
        state: &mut State,
        node: ContainerId,
        (method, lot): (&str, &Lot),
        call: impl FnOnce(&mut dyn Bidder, &mut Seat) -> Result<T, String>,
    ) -> Option<T> {
        let member = state.members.get_mut(node.index())?.as_mut();
        let Member { bidder, seat } = member.filter(|_| state.failure.is_none())?;
        seat.now = self.now();
        let mut result = call(&mut **bidder, seat);
        for (name, number) in seat.recorded.drain(..) {
            if !number.is_finite() {
                result = Err(format!("`record` cannot take {number} for `{name}`"));
                break;
            }
            let (sum, count) = state.recorded.entry(name).or_default();
            *sum += number;
            *count += 1;
        }
        let fail = |reason| {
            let of_job = lot.job.map(|job| format!(" of job {}", job.id));
            let (name, of_job) = (&lot.description.name, of_job.unwrap_or_default());
            self.fail(
                state,
                node,
                format!("in `{method}` for `{name}`{of_job}:\n{reason}"),
            );
        };
        result.map_err(fail).ok()
    }

    fn fail(&self, state: &mut State, node: ContainerId, reason: String) {
        let at = self.now();
        state.failure = Some(BidderFailure { node, at, reason });
        self.has_failed.store(true, Ordering::Relaxed);
    }

    /// The first failure of any of them.
    pub fn failure(&self) -> Option<BidderFailure> {
        let has_failed = self.has_failed.load(Ordering::Relaxed);
        has_failed.then(|| self.state().failure.clone())?
    }

    /// By name, the sum of the numbers that they have recorded, and how many there were.
    pub fn recorded(&self) -> BTreeMap<String, (f64, u64)> {
        self.state().recorded.clone()
    }

    /// Shows each bidder of this type with its seat, in the order of the nodes.
    pub fn inspect<B: Bidder, T>(&self, mut look: impl FnMut(&B, &Seat) -> T) -> Vec<T> {
        let state = self.state();
        let members = state.members.iter().flatten();
        let seen = members.filter_map(|Member { bidder, seat }| {
            let bidder: &dyn Any = &**bidder;
            Some(look(bidder.downcast_ref()?, seat))
        });
        seen.collect()
    }
}

impl State {
    fn describe(
        &mut self,
        kind: Option<&Arc<str>>,
        request: RequestId,
        nodes: &[RequestNode],
    ) -> Arc<Description> {
        let node = &nodes[request.index()];
        let attributes = FxBuildHasher.hash_one(&node.attributes);
        let known = self
            .descriptions
            .entry((kind.cloned(), request, attributes));
        Arc::clone(known.or_insert_with(|| Description::of(node, kind)))
    }

    fn lot(
        &mut self,
        description: Arc<Description>,
        demand: Demand,
        credits: f64,
        job: Option<JobRef>,
    ) -> Lot {
        self.lots += 1;
        Lot {
            number: self.lots,
            description,
            demand,
            credits,
            job,
            count: 1,
            price: None,
            distances: None,
        }
    }
}

/// Tells apart what a bidder sees of its node and of a request node before and after events.
fn fingerprint(tender: &Tender, host: Host, request: RequestId) -> u64 {
    let wanted = &tender.request.nodes[request.index()];
    let demand = tender.demand_on(host, request);
    FxBuildHasher.hash_one((host.attributes.entries(), &wanted.attributes, demand))
}

/// For each task of a kind, the first one that is like it.
fn stand_ins(kind: &Kind) -> Arc<[usize]> {
    let Shape { items, alike, .. } = Shape::of(kind);
    let mut stand_ins = vec![0; kind.demands.len()];
    for (item, first) in items.iter().zip(alike) {
        for (task, stand_in) in item.iter().zip(&items[first]) {
            stand_ins[usize::from(*task)] = usize::from(*stand_in);
        }
    }
    stand_ins.into()
}

fn within_range(number: f64) -> Result<f64, String> {
    match Credits::from_f64(number) {
        Some(_) => Ok(number),
        None => Err(format!(
            "it has returned {number}, expected a number within ±{}",
            Credits::LIMIT
        )),
    }
}

impl fmt::Debug for Bidders {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.spec.fmt(formatter)
    }
}
