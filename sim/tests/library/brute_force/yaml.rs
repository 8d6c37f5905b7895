//! Writes problems as scenarios. Hosts are called `h0`, `h1`, ..., and tasks `t0`, `t1`, ...

use itertools::Itertools;

use super::network::{Link, LinkCost};
use super::problem::{
    Composition, Cpu, Domain, Filter, Formula, Host, Necessity, Problem, Relation, Task,
};

/// The longest latency of a link, which is what it counts for a limit.
const HOP_MS: usize = 10;

const MAPPING: &str = "mapping: {light: [small, large], heavy: large}";

/// The scenario in which the tasks are a request.
pub fn request(problem: &Problem, strategy: &str) -> String {
    let mut text = common(problem);
    let together = problem.is_together;
    text += &format!("request: {{together: {together}, {}}}\n", graph(problem));
    text += &format!("{MAPPING}\nconditions: [{}]\n", conditions(problem));
    text += &format!("bidding: {{strategy: {strategy}}}\n");
    if let Some(capacity) = problem.capacity {
        text += &format!("capacity: {capacity}\n");
    }
    text
}

/// The scenario in which the tasks are the only job.
pub fn job(problem: &Problem) -> String {
    format!(
        "{}bidding: {{strategy: central}}
workload:
  arrivals: {{interval: 1s}}
  until: {{jobs: 1}}
  jobs: {{gang: {{request: {{{}}}, {MAPPING}, conditions: [{}]}}}}
",
        common(problem),
        graph(problem),
        conditions(problem)
    )
}

fn common(problem: &Problem) -> String {
    let mut nodes = Vec::new();
    let mut edges = Vec::new();
    for (position, it) in problem.hosts.iter().enumerate() {
        nodes.push(format!("    h{position}: {{{}}}", host(it)));
        for other in &it.neighbours {
            edges.push(format!("[h{other}, h{position}]"));
        }
    }
    let mut resources = "cpu: {}, gpu: {units: true}".to_owned();
    let mut links = format!("network: {{latency: {{uniform: [100us, {HOP_MS}ms]}}}}");
    if let Some(network) = &problem.network {
        edges = network.links.iter().map(link).collect();
        resources += ", bw: {of: edges}";
        links = "network: {latency: {attribute: latency}}".to_owned();
        links += match network.cost {
            LinkCost::Demand => "",
            LinkCost::Latency => "\nlink_cost: latency",
            LinkCost::Toll => "\nlink_cost: toll * demand.bw",
            LinkCost::Scarcity => "\nlink_cost: 8 - free.bw",
        };
    }
    let formula = match problem.formula {
        Formula::Base => "base",
        Formula::Distance => "base - distance(rank, 0, request.size, 0)",
        Formula::Demand => "base + rank - demand.cpu",
    };
    format!(
        "version: 1
name: random
container:
  nodes:
{}
  edges: [{}]
resources: {{{resources}}}
credits: \"{formula}\"
{links}
run: {{seed: {}}}
",
        nodes.join("\n"),
        edges.join(", "),
        problem.seed
    )
}

fn link(link: &Link) -> String {
    let Link {
        hosts: [from, to],
        is_directed,
        bw,
        latency_ms,
        toll,
    } = link;
    format!(
        "\n    {{from: h{from}, to: h{to}, directed: {is_directed}, bw: {bw}, latency: \
         {latency_ms}ms, toll: {toll}}}"
    )
}

fn host(host: &Host) -> String {
    let Host { rank, cpu, gpu, .. } = host;
    let kind = if host.is_large { "large" } else { "small" };
    let mut text = format!("type: {kind}, rank: {rank}, cpu: {cpu}, gpu: {gpu}");
    if let Some(zone) = host.zone {
        text += &format!(", zone: {zone}");
    }
    text
}

fn graph(problem: &Problem) -> String {
    let mut nodes = Vec::new();
    for (position, it) in problem.tasks.iter().enumerate() {
        nodes.push(format!("\n    t{position}: {{{}}}", task(it)));
    }
    let mut edges = Vec::new();
    for limit in &problem.limits {
        let [from, to] = limit.tasks;
        let most = limit.hops * HOP_MS + 1;
        edges.push(format!(
            "{{from: t{from}, to: t{to}, latency: {{at_most: {most}ms}}}}"
        ));
    }
    for flow in problem.network.iter().flat_map(|network| &network.flows) {
        let [from, to] = flow.tasks;
        let mut fields = format!("from: t{from}, to: t{to}, demand: {{bw: {}}}", flow.bw);
        if let Some(most) = flow.max_latency_ms {
            fields += &format!(", latency: {{at_most: {most}ms}}");
        }
        edges.push(format!("\n    {{{fields}}}"));
    }
    format!(
        "nodes: {{{}}}, edges: [{}]",
        nodes.join(","),
        edges.join(", ")
    )
}

fn task(task: &Task) -> String {
    let kind = if task.is_heavy { "heavy" } else { "light" };
    let cpu = match &task.cpu {
        Cpu::Fixed(amount) => amount.to_string(),
        Cpu::Table(amounts) => table(amounts),
        Cpu::Formula => "\"abs(request.size - rank)\"".to_owned(),
    };
    let gpu = task.gpu as f64 / 4.0;
    let size = task.size;
    let mut text = format!("type: {kind}, size: {size}, demand: {{cpu: {cpu}, gpu: {gpu}}}");
    text += match task.necessity {
        Necessity::Required => ", required: true",
        Necessity::Normal => "",
        Necessity::Optional if task.reserve.is_some() => "",
        Necessity::Optional => ", optional: true",
    };
    if let Some(reserve) = task.reserve {
        text += &format!(", reserve: {reserve}");
    }
    if !task.scores.is_empty() {
        text += &format!(", scores: {}", table(&task.scores));
    }
    if let Some(only) = &task.only {
        text += &format!(", only: {}", names('h', only));
    }
    text
}

fn table(by_host: &[Option<i64>]) -> String {
    let entry = |(host, number): (usize, &Option<i64>)| Some(format!("h{host}: {}", (*number)?));
    let mut entries = by_host.iter().enumerate().filter_map(entry);
    format!("{{{}}}", entries.join(", "))
}

fn names(letter: char, positions: &[usize]) -> String {
    let mut names = positions.iter().map(|it| format!("{letter}{it}"));
    format!("[{}]", names.join(", "))
}

fn conditions(problem: &Problem) -> String {
    let tasks = problem.tasks.iter().enumerate();
    let filters = tasks.filter_map(|(position, task)| Some(filter(position, task.filter?)));
    filters
        .chain(problem.compositions.iter().map(composition))
        .join(", ")
}

fn filter(task: usize, filter: Filter) -> String {
    let (key, test) = match filter {
        Filter::RankAtLeast { least, is_soft } => {
            let enforce = if is_soft { ", enforce: soft" } else { "" };
            ("gte", format!("rank, value: {least}{enforce}"))
        }
        Filter::InZone { zone, weight } => ("eq", format!("zone, value: {zone}{}", soft(weight))),
        Filter::NotInZone(zone) => ("not_in", format!("zone, value: [{zone}]")),
    };
    format!("{{{key}: {{node: t{task}, attribute: {test}}}}}")
}

fn composition(composition: &Composition) -> String {
    let (key, mut fields) = match (composition.relation, composition.domain) {
        (Relation::Gather, Domain::Host) => ("same", String::new()),
        (Relation::Gather, Domain::Zone) => ("share", String::new()),
        (Relation::Separate, Domain::Host) => ("diff", String::new()),
        (Relation::Separate, Domain::Zone) => ("nshare", String::new()),
        (Relation::AtMost(count), _) => ("at_most", format!(", count: {count}")),
        (Relation::Spread { skew }, _) => ("spread", format!(", skew: {skew}")),
    };
    if composition.domain == Domain::Zone {
        fields += ", attribute: zone";
    }
    fields += &soft(composition.weight);
    let nodes = names('t', &composition.tasks);
    format!("{{{key}: {{nodes: {nodes}{fields}}}}}")
}

fn soft(weight: Option<i64>) -> String {
    weight.map_or_else(String::new, |it| format!(", enforce: soft, weight: {it}"))
}
