//! How a holder chooses among the bids that have reached it, and what it agrees to pay.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::sync::Arc;

use huddle_model::job::affinity::{Peer, Relations, TieBreak};
use huddle_model::job::{Deal, Kind, NoDeal, Offer, Offers, ReceivedBids};
use huddle_model::order::OrderSlice;
use huddle_model::{ContainerId, Credits, FreeCapacity, Hosts, LinkOffer, Value, link_loads};
use huddle_search::placement::{BidsOnTasks, Candidate, Shape, place};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::contract_net::claim_log::Claim;
use crate::contract_net::worker::{BEST_LAST_RESORT, Worker};
use crate::contract_net::{Bid, Job, Step};

/// The nodes for a job: those with tasks in ascending order, and then those that only give links.
type Workers = SmallVec<Worker, 1>;

/// The nodes that have bid on a job, each with its first bid.
struct Bidders<'b> {
    bids: FxHashMap<ContainerId, &'b Bid>,
}

impl Hosts for Bidders<'_> {
    fn attribute(&self, node: ContainerId, name: &str) -> Option<&Value> {
        self.bids.get(&node)?.label(name)
    }
}

/// The node of a bid as a worker that has no tasks yet.
fn worker(bid: &Bid) -> Worker {
    Worker {
        node: bid.node,
        incarnation: bid.incarnation,
        route: Some(bid.route.clone()),
        tasks: SmallVec::new(),
        links: Vec::new(),
        paths: None,
        payment: None,
        deal: None,
        preempts: bid.is_last_resort(),
        is_reserved: false,
        held: SmallVec::new(),
        since: None,
        clock: None,
    }
}

/// The node of a bid as the only worker of a job.
fn only_worker(bid: &Bid) -> Workers {
    SmallVec::from([Worker {
        tasks: SmallVec::from([0]),
        ..worker(bid)
    }])
}

fn with_deal(mut workers: Workers, deal: Arc<Deal>) -> Workers {
    for worker in &mut workers {
        worker.payment = deal.payment_of(worker.node);
    }
    workers[0].deal = Some(deal);
    workers
}

/// The true value behind a bid in a market.
fn value_of(bid: &Bid) -> Credits {
    bid.quote
        .expect("in a market, every bid has a quote")
        .value
        .0
}

/// The bids on each item of a job in a market.
fn offers_by_item(shape: &Shape, bids: &[Bid]) -> Vec<Vec<Offer>> {
    let mut offers = vec![Vec::new(); shape.items.len()];
    for bid in bids {
        if let Some(offer) = bid.offer() {
            let item = usize::from(bid.item);
            let task = shape.items[item][0];
            offers[item].push(Offer { task, ..offer });
        }
    }
    offers
}

/// The bids on a job of one task in a market.
struct Received<'r, 's> {
    step: &'r Step<'s>,
    job: &'r Job,
    bids: &'r [Bid],
}

impl<'r> Received<'r, '_> {
    fn bid_of(&self, node: ContainerId) -> &'r Bid {
        let found = self.bids.iter().find(|bid| bid.node == node);
        found.expect("only bids are chosen")
    }
}

impl ReceivedBids for Received<'_, '_> {
    fn with_free_capacity(&mut self) -> Offers {
        self.step
            .offers(self.job, self.bids, |bid| !bid.is_last_resort())
    }

    fn with_preemption(&mut self) -> Offers {
        let mut offers = self.step.offers(self.job, self.bids, Bid::is_last_resort);
        let auctioneer = self.step.net.scoring.auctioneer(self.job.reference());
        offers.order_by_key(|offer| {
            Reverse((self.bid_of(offer.node).credits, auctioneer.rank(offer)))
        });
        offers
    }

    fn value(&self, offer: &Offer) -> Credits {
        value_of(self.bid_of(offer.node))
    }
}

impl Step<'_> {
    /// The best nodes for a job among those that bid.
    ///
    /// # Errors
    /// If they have no capacity for all tasks, or ask too much.
    pub fn choose(&self, job: &Job, bids: &[Bid]) -> Result<Workers, NoDeal> {
        if !job.has_one_task() {
            return self.choose_for_tasks(job, bids);
        }
        if self.net.scoring.is_market() {
            return self.choose_in_market(job, bids);
        }
        let best = if job.terms.relations.is_plain() {
            bids.iter()
                .min_by_key(|bid| (Reverse(bid.credits), bid.node))
        } else {
            self.choose_beside_others(job, bids)
        };
        best.map(only_worker).ok_or(NoDeal::NoPlacement)
    }

    /// The kinds and the nodes of the jobs that the conditions of a job look at.
    fn peers(&self, job: &Job) -> Vec<(u32, Peer<'_>)> {
        let others = self.others(job).into_iter();
        others.filter_map(Claim::kind_and_peer).collect()
    }

    /// The conditions of a job towards others. A node that has missed the deadline may be in a place that
    /// a `spread` must not pass over.
    fn relations<'j>(&self, job: &'j Job) -> Cow<'j, Relations> {
        let holding = self.node.held.get(&job.id);
        if holding.is_some_and(|it| it.lacks_answers) {
            Cow::Owned(job.terms.relations.with_unseen_places())
        } else {
            Cow::Borrowed(&job.terms.relations)
        }
    }

    /// The best bid on a job of one task whose conditions look at other jobs, or at other bids.
    fn choose_beside_others<'b>(&self, job: &Job, bids: &'b [Bid]) -> Option<&'b Bid> {
        let present: Vec<Peer> = bids.iter().filter_map(Bid::peer).collect();
        let others = self.peers(job);
        // Soft conditions would outweigh what a last resort says about the jobs that must leave.
        let (usual, last_resorts): (Vec<(ContainerId, Credits)>, Vec<_>) = bids
            .iter()
            .filter_map(|bid| Some((bid.node, bid.credits?)))
            .partition(|(_, credits)| *credits > BEST_LAST_RESORT);
        let relations = self.relations(job);
        let best = relations.best(&job.kind, &present, &others, &usual, &last_resorts)?;
        bids.iter().find(|bid| bid.node == best)
    }

    /// The node for a job of one task, and its payment.
    fn choose_in_market(&self, job: &Job, bids: &[Bid]) -> Result<Workers, NoDeal> {
        let mut received = Received {
            step: self,
            job,
            bids,
        };
        let auctioneer = self.net.scoring.auctioneer(job.reference());
        let deal = auctioneer.award(&mut received)?;
        let winner = received.bid_of(deal.shares[0].node);
        Ok(with_deal(only_worker(winner), deal))
    }

    /// The bids in money that count and that the conditions of a job allow.
    fn offers(&self, job: &Job, bids: &[Bid], counts: impl Fn(&Bid) -> bool) -> Offers {
        let counted = bids.iter().filter(|bid| counts(bid));
        let received: Offers = counted.filter_map(Bid::offer).collect();
        if job.terms.relations.is_plain() {
            return received;
        }
        let relations = self.relations(job);
        let present: Vec<Peer> = bids.iter().filter_map(Bid::peer).collect();
        let quotes: Vec<_> = received.iter().map(|it| (it.node, it.bid)).collect();
        let mut allowed = relations.offers(&job.kind, &present, &self.peers(job), &quotes);
        let received: FxHashMap<_, _> = received.iter().map(|it| (it.node, *it)).collect();
        for offer in &mut allowed {
            let own = received[&offer.node];
            // A node that preempts is chosen before it is known which neighbours stay.
            let between_jobs = if own.preempts {
                Credits::ZERO
            } else {
                offer.penalty
            };
            *offer = Offer {
                penalty: own.penalty + between_jobs,
                ..own
            };
        }
        allowed
    }

    /// The best nodes for a job of several tasks, and the owners of the links on its paths.
    fn choose_for_tasks(&self, job: &Job, bids: &[Bid]) -> Result<Workers, NoDeal> {
        let shape = &job.terms.shape;
        let mut bidders = Bidders {
            bids: FxHashMap::default(),
        };
        let mut candidates: Vec<Vec<Candidate>> = vec![Vec::new(); shape.items.len()];
        let mut links: Vec<LinkOffer> = Vec::new();
        for bid in bids {
            // A node's bid with links comes after its others.
            bidders.bids.entry(bid.node).or_insert(bid);
            if let Some(offers) = &bid.links {
                links.extend_from_slice(offers);
            }
            if let Some(credits) = bid.credits {
                let node = bid.node;
                candidates[usize::from(bid.item)].push(Candidate { node, credits });
            }
        }
        for of_item in &mut candidates {
            of_item.order_by_key(|it| (Reverse(it.credits), it.node));
        }
        let free_capacity = |node: ContainerId| -> &FreeCapacity {
            let free_capacity = bidders.bids[&node].free_capacity.as_deref();
            free_capacity.expect("bids on several items tell what is free")
        };
        links.order_by_key(|link| link.id);
        let search = |kind: &Kind, shape: &Shape, among: &[Vec<Candidate>], ties| {
            place(kind, shape, &bidders, among, free_capacity, &links, ties)
        };
        let (found, deal) = if self.net.scoring.is_market() {
            let value = |item: usize, node: ContainerId| {
                let is_its = |bid: &&Bid| (usize::from(bid.item), bid.node) == (item, node);
                value_of(bids.iter().find(is_its).expect("only bids are chosen"))
            };
            let auctioneer = self.net.scoring.auctioneer(job.reference());
            let received = BidsOnTasks {
                auctioneer,
                kind: &job.kind,
                shape,
                offers: &offers_by_item(shape, bids),
                search: &|kind, shape, among| search(kind, shape, among, auctioneer.ties),
            };
            let (found, deal) = received.award(value)?;
            (found, Some(deal))
        } else {
            (
                search(&job.kind, shape, &candidates, TieBreak::default()),
                None,
            )
        };

        let mut workers = Workers::new();
        let nodes = found.nodes.ok_or(NoDeal::NoPlacement)?;
        for (task, node) in nodes.into_iter().enumerate() {
            let position = workers.partition_point(|worker| worker.node < node);
            if workers.get(position).is_none_or(|it| it.node != node) {
                workers.insert(position, worker(bidders.bids[&node]));
            }
            workers[position].tasks.push(task as u16);
        }
        // Nodes without tasks come last, since the first one will hold the job.
        for (link, load) in link_loads(&job.kind.request.edges, &found.paths) {
            let owner = links[links.partition_point(|other| other.id < link)].owner();
            let known = workers.iter().position(|worker| worker.node == owner);
            let position = known.unwrap_or_else(|| {
                workers.push(worker(bidders.bids[&owner]));
                workers.len() - 1
            });
            workers[position].links.push((link, load));
        }
        if !found.paths.is_empty() {
            workers[0].paths = Some(Arc::new(found.paths));
        }
        Ok(match deal {
            Some(deal) => with_deal(workers, deal),
            None => workers,
        })
    }
}
