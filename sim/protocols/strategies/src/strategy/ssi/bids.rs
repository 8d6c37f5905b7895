//! What one robot bids in a round, given the awards before it.

use std::sync::Arc;

use huddle_model::route::{Bidder, GrowingRoute, Insertion, OpenRoute, RouteObjective, Travel};
use huddle_model::{ContainerId, RequestId};
use serde::{Deserialize, Serialize};

use super::awards::{Award, Awards};

/// The bids of one robot.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bids {
    robot: ContainerId,
    objective: RouteObjective,
    bidder: Arc<Bidder>,
    /// It only saves work, and is built again when it is missing.
    #[serde(skip)]
    cache: Option<Cache>,
}

/// The robot's route after some rounds, with the tasks that are still free.
#[derive(Clone, Debug)]
struct Cache {
    rounds: usize,
    /// That of the awards of these rounds.
    fingerprint: u64,
    route: GrowingRoute,
    /// Its best bid, if that is known. It stands until its task is awarded or the route grows.
    best: Option<Option<(RequestId, Insertion)>>,
}

impl Bids {
    pub fn new(robot: ContainerId, objective: RouteObjective, bidder: Bidder) -> Self {
        Self {
            robot,
            objective,
            bidder: Arc::new(bidder),
            cache: None,
        }
    }

    /// The memory that it takes, without the cache.
    pub fn bytes(&self) -> usize {
        self.bidder.bytes()
    }

    /// The robot's best bid in a round; `None` if no free task fits and adds anything.
    pub fn in_round(&mut self, travel: &Travel, awards: &Awards, round: usize) -> Option<Award> {
        let is_on_the_way =
            |it: &Cache| it.rounds <= round && it.fingerprint == awards.fingerprint_of(it.rounds);
        let mut cache = match self.cache.take() {
            Some(cache) if is_on_the_way(&cache) => cache,
            _ => self.cache_after(travel, awards, round),
        };
        for award in awards.iter().take(round).skip(cache.rounds) {
            if award.robot == self.robot
                && let Some(task) = self.bidder.tasks[award.task.index()]
            {
                cache.route.insert(task, award.position);
                cache.best = None;
            } else {
                cache.route.retain(|task| task != award.task);
                let is_gone = |(task, _): (RequestId, _)| task == award.task;
                cache.best.take_if(|best| best.is_some_and(is_gone));
            }
        }
        cache.rounds = round;
        cache.fingerprint = awards.fingerprint_of(round);

        let best = *cache.best.get_or_insert_with(|| {
            let visits = &cache.route.route().route().visits;
            let own: Vec<usize> = visits.iter().map(|it| it.task.request.index()).collect();
            let fits =
                |task: RequestId| self.bidder.holds(own.iter().copied().chain([task.index()]));
            cache.route.best(|task, _| fits(task))
        });
        self.cache = Some(cache);
        best.map(|(task, insertion)| Award {
            bid: insertion.bid,
            robot: self.robot,
            task,
            position: insertion.position,
        })
    }

    fn cache_after(&self, travel: &Travel, awards: &Awards, rounds: usize) -> Cache {
        let mut free = self.bidder.tasks.clone();
        let mut own = Vec::new();
        for award in awards.iter().take(rounds) {
            if let Some(task) = free[award.task.index()].take()
                && award.robot == self.robot
            {
                own.insert(award.position, task);
            }
        }
        let route = OpenRoute::new(self.objective, travel, self.bidder.robot, own);
        Cache {
            rounds,
            fingerprint: awards.fingerprint_of(rounds),
            route: GrowingRoute::new(route, free.into_iter().flatten()),
            best: None,
        }
    }
}
