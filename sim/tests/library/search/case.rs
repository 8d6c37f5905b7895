//! A problem that owns its data, with one item per request node, and a judge of its solutions.

use huddle_model::job::affinity::TieBreak;
use huddle_model::random::combine;
use huddle_model::time::Nanos;
use huddle_model::{
    Attributes, Composition, CompositionCondition, ContainerId, Credits, Demand, EdgeId, Enforce,
    FreeCapacity, Hosts, LinkOffer, Path, Paths, RequestEdge, RequestId, Stitching, Value, WHOLE,
};
use huddle_search::{Bid, DEFAULT_BUDGET, Item, Problem, Solution, search};

/// Required request nodes, those that are not optional, and the welfare.
pub type Rank = (usize, usize, Credits);

#[derive(Clone, Default, Debug)]
pub struct Task {
    pub is_required: bool,
    pub is_optional: bool,
    /// By node.
    pub bids: Vec<Option<(Credits, Demand)>>,
}

#[derive(Default, Debug)]
pub struct Case {
    pub tasks: Vec<Task>,
    /// By node; empty if capacity is unlimited.
    pub capacities: Vec<FreeCapacity>,
    /// By node, its value of every attribute.
    pub zones: Vec<Option<Value>>,
    pub edges: Vec<RequestEdge>,
    /// By id.
    pub links: Vec<LinkOffer>,
    pub conditions: Vec<CompositionCondition>,
}

impl Hosts for Case {
    fn attribute(&self, node: ContainerId, _: &str) -> Option<&Value> {
        self.zones[node.index()].as_ref()
    }
}

impl Case {
    pub fn add_hard(&mut self, composition: Composition, tasks: impl IntoIterator<Item = usize>) {
        self.conditions.push(CompositionCondition {
            nodes: tasks.into_iter().map(RequestId::at).collect(),
            composition,
            enforce: Enforce::Hard,
        });
    }

    pub fn solve(&self) -> Solution {
        self.solve_within(DEFAULT_BUDGET)
    }

    /// Searches, and checks that the solution is valid and worth what it says.
    pub fn solve_within(&self, budget: u64) -> Solution {
        let bids: Vec<Vec<Bid>> = self.tasks.iter().map(Task::bids).collect();
        let requests: Vec<RequestId> = (0..self.tasks.len()).map(RequestId::at).collect();
        let items = self.tasks.iter().enumerate().map(|(position, task)| Item {
            requests: &requests[position..=position],
            required: task.is_required.into(),
            non_optional: (!task.is_optional).into(),
            bids: &bids[position],
        });
        let problem = Problem {
            items: &items.collect::<Vec<_>>(),
            conditions: &self.conditions.iter().collect::<Vec<_>>(),
            hosts: self,
            capacity: &|node| self.capacities.get(node.index()),
            edges: &self.edges,
            links: &self.links,
            ties: TieBreak::default(),
        };
        let solution = search(&problem, budget);
        let (.., welfare) = self.rank_of(&solution);
        assert_eq!(welfare, solution.welfare);
        solution
    }

    /// The rank of a solution with its paths. It panics unless the solution is valid.
    pub fn rank_of(&self, solution: &Solution) -> Rank {
        let (required, non_optional, credits) = self.rank(&solution.nodes).expect("valid nodes");
        let cost = self.cost_of(&solution.nodes, &solution.paths);
        (required, non_optional, credits - cost)
    }

    /// What paths cost. It panics unless they are valid for these nodes.
    pub fn cost_of(&self, nodes: &[Option<ContainerId>], paths: &Paths) -> Credits {
        let mut left = self.links.clone();
        let mut cost = Credits::ZERO;
        for (position, edge) in self.edges.iter().enumerate() {
            let ends = nodes[edge.from.index()].zip(nodes[edge.to.index()]);
            let Some((start, end)) = ends.filter(|_| edge.needs_path()) else {
                assert_eq!(paths.get(&position), None);
                continue;
            };
            let Path { nodes, links } = &paths[&position];
            assert_eq!((nodes[0], nodes[links.len()]), (start, end));
            let mut latency = 0;
            for (from, link, to) in paths[&position].hops() {
                let rest = &mut left[link.index()];
                assert!(rest.leads(from, to) && rest.fits(&edge.demand));
                rest.take(&edge.demand);
                latency += rest.latency_from(from);
                cost = cost + edge.cost_on(&self.links[link.index()], from).unwrap();
            }
            assert!(edge.max_latency.is_none_or(|max| latency <= max));
        }
        cost
    }

    /// Adds an undirected link with so much of one resource.
    pub fn add_link(&mut self, [from, to]: [usize; 2], latency: Nanos, free: u64) {
        self.links.push(LinkOffer {
            id: EdgeId::at(self.links.len()),
            from: ContainerId::at(from),
            to: ContainerId::at(to),
            directed: false,
            latency,
            reverse_latency: latency,
            free: Demand::from([free * WHOLE]),
            attributes: [].into(),
        });
    }

    /// Adds an edge that has only a limit on its latency.
    pub fn add_limit(&mut self, [from, to]: [usize; 2], max_latency: Nanos) {
        self.edges.push(RequestEdge {
            max_latency: Some(max_latency),
            ..RequestEdge::plain(RequestId::at(from), RequestId::at(to))
        });
    }

    /// Adds an edge that has only a demand for one resource.
    pub fn add_demand(&mut self, [from, to]: [usize; 2], demand: u64) {
        self.edges.push(RequestEdge {
            demand: Demand::from([demand * WHOLE]),
            ..RequestEdge::plain(RequestId::at(from), RequestId::at(to))
        });
    }

    /// The rank of nodes regardless of edges; `None` if they are invalid.
    pub fn rank(&self, nodes: &[Option<ContainerId>]) -> Option<Rank> {
        let (mut required, mut non_optional, mut welfare) = Rank::default();
        let mut demands = vec![Vec::new(); self.capacities.len()];
        for (task, node) in self.tasks.iter().zip(nodes) {
            let Some(node) = node else { continue };
            let (credits, demand) = task.bids[node.index()].as_ref()?;
            required += usize::from(task.is_required);
            non_optional += usize::from(!task.is_optional);
            welfare = welfare + *credits;
            if let Some(demands) = demands.get_mut(node.index()) {
                demands.push(demand);
            }
        }
        for (capacity, demands) in self.capacities.iter().zip(&demands) {
            if !capacity.holds(demands.iter().copied()) {
                return None;
            }
        }
        let stitching = Stitching::from(nodes.to_vec());
        for condition in &self.conditions {
            if condition.broken_by(&stitching, self).is_some() {
                return None;
            }
            welfare = welfare - condition.cost(&stitching, self);
        }
        Some((required, non_optional, welfare))
    }
}

impl Task {
    /// A task with these credits and this demand for one resource on each node.
    pub fn of(bids: impl IntoIterator<Item = (i64, u64)>) -> Self {
        let bid = |(amount, demand)| Some((credits(amount), Demand::from([demand * WHOLE])));
        Self {
            bids: bids.into_iter().map(bid).collect(),
            ..Self::default()
        }
    }

    fn bids(&self) -> Vec<Bid<'_>> {
        let mut bids = Vec::new();
        for (node, bid) in self.bids.iter().enumerate() {
            bids.extend(bid.as_ref().map(|(credits, demand)| Bid {
                node: ContainerId::at(node),
                credits: *credits,
                demands: std::slice::from_ref(demand),
            }));
        }
        bids
    }
}

pub fn credits(amount: i64) -> Credits {
    Credits::from_micros(amount * 1_000_000)
}

/// So much of one resource.
pub fn capacity(amount: u64) -> FreeCapacity {
    let mut capacity = FreeCapacity::of(&[], Attributes::default().as_ref());
    capacity.push(amount * WHOLE);
    capacity
}

/// The number of cases: `HUDDLE_INSTANCES`, or else a scaled share of `thorough`.
pub fn instances(thorough: u64) -> u64 {
    let default = huddle_samples::effort::scaled(thorough);
    std::env::var("HUDDLE_INSTANCES").map_or(default, |text| text.parse().expect("a number"))
}

/// Seeded random numbers.
pub struct Dice(pub u64);

impl Dice {
    pub fn below(&mut self, end: usize) -> usize {
        self.0 = combine(self.0, 1);
        (self.0 % end as u64) as usize
    }

    pub fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }
}
