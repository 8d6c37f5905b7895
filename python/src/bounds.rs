//! The bounds of what bidders see, for the observation space of an environment. They must hold in
//! every episode, so also for other samples of the attributes, and after events.

use huddle_sim::model::job::{FREE, JOB_FACTS, JOB_WORTH, Worth};
use huddle_sim::model::{
    Bounds, Condition, ContainerId, Demand, Expression, RequestNode, Resource, Value, Variable,
    WHOLE,
};
use huddle_sim::plan::Plan;
use huddle_sim::scenario::reading::parse;
use huddle_sim::scenario::tree::Node;
use huddle_sim::workload::{Source, Workload};

const NOT_NEGATIVE: Bounds = Bounds {
    low: 0.0,
    high: f64::INFINITY,
};

/// For the bidders of these nodes: the credits, the worth, and then the demand and the limited
/// capacity for each resource.
pub fn of_lots(plan: &Plan, nodes: &[String]) -> Vec<Bounds> {
    let container = &plan.instance.container;
    let problems = Problems {
        plan,
        source: parse(&plan.source, 0).expect("the scenario has been read"),
        nodes: nodes.iter().filter_map(|it| container.find(it)).collect(),
    };
    let names = || problems.resources().iter().map(|it| &*it.name);
    let mut all = vec![problems.credits(), problems.worth()];
    all.extend(names().map(|resource| problems.demand(resource)));
    all.extend(names().map(|resource| problems.limited_capacity(resource)));
    all
}

/// What jobs can be worth; empty if none states a worth.
pub fn of_worth(workload: &Workload) -> Bounds {
    let listed = match &workload.source {
        Source::Kinds => &[][..],
        Source::Listed(jobs) | Source::Shuffled(jobs) => jobs,
    };
    let listed = Bounds::of(listed.iter().filter_map(|job| Some(job.worth?.to_f64())));
    let of_kinds = workload.kinds.iter().filter_map(|kind| kind.worth);
    let of_kinds = of_kinds.map(|worth| match worth {
        Worth::Constant(worth) => Bounds::of([worth]),
        Worth::Uniform(low, high) => Bounds::of([low, high]),
        Worth::UniformInt(low, high) => Bounds::of([low as f64, high as f64]),
        Worth::Normal { .. } | Worth::Exponential { .. } => NOT_NEGATIVE,
    });
    // Samples are rounded to millionths.
    let Bounds { low, high } = of_kinds.fold(listed, Bounds::union);
    Bounds {
        low: (low * 1e6).floor() / 1e6,
        high: (high * 1e6).ceil() / 1e6,
    }
}

/// All problems of a scenario, as some nodes see them.
struct Problems<'p> {
    /// The problem that has been sampled when the scenario was read.
    plan: &'p Plan,
    /// A plan has only the samples, and the text has their distributions.
    source: Node,
    nodes: Vec<ContainerId>,
}

impl Problems<'_> {
    fn resources(&self) -> &[Resource] {
        let workload = self.plan.workload();
        workload.map_or(&self.plan.instance.resources, |it| &it.resources)
    }

    /// The request nodes, also those that events bring, and the tasks of jobs.
    fn lots(&self) -> impl Iterator<Item = &RequestNode> {
        let later = self.plan.faults.requests().map(|change| &change.request);
        let kinds = self.plan.workload().into_iter().flat_map(|it| &it.kinds);
        let requests = [&self.plan.instance.request].into_iter().chain(later);
        let requests = requests.chain(kinds.map(|kind| &kind.request));
        requests.flat_map(|request| &request.nodes)
    }

    fn section(&self, path: &[&str]) -> Option<&Node> {
        let mut keys = path.iter();
        keys.try_fold(&self.source, |section, key| section.get(key))
    }

    fn credits(&self) -> Bounds {
        let formula: Option<&Expression> = match self.plan.workload() {
            Some(workload) => workload.rule.formula(),
            None => self.plan.instance.credits.as_ref(),
        };
        let base = self.base();
        formula.map_or(base, |it| it.bounds(base, |name| self.variable(name)))
    }

    fn base(&self) -> Bounds {
        let later = self.plan.faults.requests().flat_map(|it| &it.conditions);
        let kinds = self.plan.workload().into_iter().flat_map(|it| &it.kinds);
        let conditions = self.plan.instance.conditions.iter().chain(later);
        let mut conditions = conditions.chain(kinds.flat_map(|kind| &kind.conditions));
        if conditions.any(|it| Condition::as_attribute(it).is_some()) {
            // These add to it.
            return Bounds::UNKNOWN;
        }
        let score = |lot: &RequestNode, node| lot.scores.get(node).copied().unwrap_or(1.0);
        let scores = |lot| self.nodes.iter().map(move |node| score(lot, node));
        Bounds::of(self.lots().flat_map(scores))
    }

    fn variable(&self, name: &str) -> Bounds {
        if self.plan.workload().is_some() {
            if name == JOB_WORTH {
                return self.worth();
            }
            if JOB_FACTS.contains(&name) {
                return Bounds::of([0.0, f64::INFINITY]);
            }
            if let Some(resource) = name.strip_prefix(FREE) {
                return self.capacity(resource);
            }
        }
        match Variable::of(name) {
            Variable::Host(attribute) => self.attribute_of_nodes(attribute),
            Variable::Request(attribute) => {
                let values = self.lots().filter_map(|lot| lot.attribute(attribute));
                let seen = Bounds::of(values.filter_map(Value::in_formula));
                self.sampled("request", attribute, seen)
            }
            Variable::Demand(resource) => self.demand(resource),
        }
    }

    fn worth(&self) -> Bounds {
        self.plan
            .workload()
            .map_or(Bounds::EMPTY, |it| of_worth(it))
    }

    /// The values that an attribute has on the nodes, or gets by events.
    fn values_of_nodes<'v>(&'v self, attribute: &'v str) -> impl Iterator<Item = &'v Value> {
        let container = &self.plan.instance.container;
        let nodes = self.nodes.iter();
        let values = nodes.filter_map(move |node| container.attributes_of(*node).get(attribute));
        values.chain(self.plan.faults.values_set(attribute))
    }

    fn attribute_of_nodes(&self, attribute: &str) -> Bounds {
        let is_generated = self.section(&["container", "generate"]).is_some()
            && self
                .section(&["container", "attributes", attribute])
                .is_none();
        if is_generated && ["x", "y"].contains(&attribute) {
            return Bounds::UNKNOWN;
        }
        let values = self.values_of_nodes(attribute);
        let seen = Bounds::of(values.filter_map(Value::in_formula));
        self.sampled("container", attribute, seen)
    }

    /// The bounds of an attribute in all problems, where it has the `seen` ones in the sampled one.
    fn sampled(&self, graph: &str, attribute: &str, seen: Bounds) -> Bounds {
        let stated = self.section(&[graph, "attributes", attribute]);
        let Some((key, parameters)) = stated.and_then(|it| it.entries().first()) else {
            return seen;
        };
        let numbers: Option<Vec<f64>> = match &*key.text {
            "constant" | "cycle" | "by_node" => return seen,
            "uniform" | "uniform_int" | "choice" => {
                let items = parameters.items().iter();
                items.map(|item| item.content.number()).collect()
            }
            _ => None,
        };
        let stated = numbers.filter(|numbers| !numbers.is_empty());
        // With routes, times may be converted to another unit.
        let is_converted = ["earliest", "latest", "duration", "appears"].contains(&attribute);
        match stated {
            Some(numbers) if !is_converted => Bounds::of(numbers).union(seen),
            _ => Bounds::UNKNOWN,
        }
    }

    /// What nodes can have free of a resource, as far as it has a limit.
    fn limited_capacity(&self, resource: &str) -> Bounds {
        let limited = self.values_of_nodes(resource).filter_map(Value::number);
        let high = self
            .sampled("container", resource, Bounds::of(limited))
            .high;
        Bounds::of([0.0, high.max(0.0)])
    }

    fn capacity(&self, resource: &str) -> Bounds {
        if self.values_of_nodes(resource).any(Value::is_unlimited) {
            return NOT_NEGATIVE;
        }
        self.limited_capacity(resource)
    }

    fn demand(&self, resource: &str) -> Bounds {
        let Some(position) = self.resources().iter().position(|it| *it.name == *resource) else {
            return Bounds::EMPTY;
        };
        let is_sampled = self.section(&["request", "attributes", resource]).is_some()
            || self.section(&["workload", "generate"]).is_some();
        let demands: Option<Vec<Demand>> = match self.plan.workload() {
            _ if is_sampled => None,
            Some(workload) => {
                let kinds = workload.kinds.iter();
                Some(kinds.flat_map(|kind| kind.demands.clone()).collect())
            }
            None => self.lots().map(|lot| lot.demand.fixed()).collect(),
        };
        let amount = |demand: &Demand| demand.get(position).map_or(0.0, |it| *it as f64);
        match demands {
            Some(demands) => Bounds::of(demands.iter().map(|it| amount(it) / WHOLE as f64)),
            // A node bids only on what it can hold.
            None => self.capacity(resource),
        }
    }
}
