//! Finds out whether a request node is unstitched because of its reserve.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::OnceLock;

use huddle_problem::model::route::{Route, Task};
use huddle_problem::model::{ContainerId, Credits, Instance, RequestId, Tender};
use huddle_problem::wording::counted;

/// The request nodes of a problem that have reserves.
pub struct Reserves {
    groups: Vec<Group>,
    /// By request node, the position of its group.
    positions: BTreeMap<RequestId, usize>,
}

/// Request nodes that are judged by their sum, or a single one.
struct Group {
    members: Vec<RequestId>,
    reserve: Credits,
    /// All members have the same answer, which takes a look at all their bids.
    missed: OnceLock<Option<String>>,
}

impl Reserves {
    pub fn of(problem: &Instance) -> Self {
        let mut groups = Vec::new();
        let mut positions = BTreeMap::new();
        for members in problem.reserve_groups() {
            positions.extend(members.iter().map(|member| (*member, groups.len())));
            groups.push(Group {
                reserve: problem.request.total_reserve(members.iter().copied()),
                members,
                missed: OnceLock::new(),
            });
        }
        Self { groups, positions }
    }

    /// What the bids on a request node must meet, such as "its reserve of 50"; `None` without a
    /// reserve.
    pub fn in_words(&self, request: RequestId) -> Option<String> {
        let Group {
            members, reserve, ..
        } = self.group(request)?;
        Some(match members.len() {
            1 => format!("its reserve of {reserve}"),
            _ => format!("its group's total reserve of {reserve}"),
        })
    }

    /// Says so in a sentence if even the best bids miss the reserve of a request node, or those of
    /// its group. `as_bid` is the tender on which nodes act.
    pub fn missed(
        &self,
        problem: &Instance,
        as_bid: &Tender,
        request: RequestId,
    ) -> Option<String> {
        let group = self.group(request)?;
        group
            .missed
            .get_or_init(|| group.why_missed(problem, as_bid))
            .clone()
    }

    fn group(&self, request: RequestId) -> Option<&Group> {
        Some(&self.groups[*self.positions.get(&request)?])
    }
}

impl Group {
    fn why_missed(&self, problem: &Instance, as_bid: &Tender) -> Option<String> {
        let reserve = self.reserve;
        if let [only] = self.members[..] {
            let (bid, node) = best_bid(problem, as_bid, only)?;
            let node = problem.container.name(node);
            return (bid < reserve).then(|| {
                format!("the best bid, {bid} by {node}, is below its reserve of {reserve}")
            });
        }

        let mut bids = Credits::ZERO;
        for member in &self.members {
            let (bid, _) = best_bid(problem, as_bid, *member)?;
            bids = bids + bid;
        }
        let nodes = counted(self.members.len() as u64, "request node");
        (bids < reserve).then(|| {
            format!(
                "the best bids on its group of {nodes} sum to {bids}, below their total reserve \
                 of {reserve}"
            )
        })
    }
}

/// The highest bid on a request node if it had no reserve, and the first node that makes it.
fn best_bid(
    problem: &Instance,
    as_bid: &Tender,
    request: RequestId,
) -> Option<(Credits, ContainerId)> {
    let bid_of = |node: ContainerId| {
        let host = problem.container.host(node);
        let credits = as_bid.value(host, request).ok()?;
        if problem.routes.is_none() || problem.travel().has_shortcuts() {
            return Some(credits);
        }
        // Without shortcuts, no robot gets to a task sooner than on a route of its own.
        let task = Task::read(
            problem.travel(),
            request,
            &problem.request.nodes[request.index()],
            credits,
        )
        .ok()?;
        let alone = Route::new(problem.travel(), as_bid.robot(host)?, [task]);
        alone.check().ok()?;
        Some(alone.worth())
    };
    let live = problem.container.components().iter().flatten();
    live.filter_map(|node| Some((bid_of(*node)?, *node)))
        .max_by_key(|(bid, node)| (*bid, Reverse(*node)))
}
