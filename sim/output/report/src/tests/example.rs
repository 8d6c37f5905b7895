//! Recordings for tests, from a small deterministic simulation that gossips the best bids over a
//! graph.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, draw, unit};
use huddle_record::jobs::JobsRecording;
use huddle_record::{
    BidRecord, GraphNode, GraphRecord, Measured, RecordedBid, RecordedView, Recording,
    RequestSeries, RequestSummary, Summary, TimeSeriesRecord,
};
use huddle_results::experiment::{
    About, CONTENDER, Factor, Levels, Results, Run as StudyRun, Study, StudySummary,
};

use crate::geometry::Area;
use crate::scene::{Scene, Text};

pub use huddle_samples::graphs::{Edges, barabasi_albert, grid, path};

/// Describes the first text of a scene that overlaps another or leaves the picture.
pub fn clash(scene: &Scene) -> Option<String> {
    let page = Area::new(0.0, 0.0, scene.width, scene.height);
    let texts: Vec<(&Text, Area)> = scene
        .texts()
        .map(|text| (text, text.face.area(&text.text, text.at)))
        .collect();
    for (position, (text, area)) in texts.iter().enumerate() {
        if !page.contains(area) {
            return Some(format!("{:?} leaves the picture: {area:?}", text.text));
        }
        // Letters rarely fill their whole line.
        let core = Area {
            top: area.top + 1.5,
            bottom: area.bottom - 1.5,
            ..*area
        };
        if let Some((other, _)) = texts[..position]
            .iter()
            .find(|(_, other)| other.overlaps(&core))
        {
            return Some(format!("{:?} overlaps {:?}", text.text, other.text));
        }
    }
    None
}

/// A run over a graph with these numbers of container and request nodes.
pub fn recording(nodes: u32, edges: Edges, requests: u32) -> Recording {
    let mut run = Run::new(nodes, &edges, requests);
    run.gossip();
    run.into_recording(edges)
}

/// A run in which two container nodes keep taking each request node from each other.
pub fn oscillation(samples: usize, requests: u32) -> Recording {
    let mut recording = recording(6, path(6), requests);
    let times: Vec<f64> = (0..samples).map(|sample| sample as f64 * 58.6).collect();
    let wave = |sample: usize, period: usize| sample % period < period / 2;
    let time_series = TimeSeriesRecord {
        agreement: (0..samples)
            .map(|sample| if wave(sample, 10) { 0.5 } else { 1.0 / 6.0 })
            .collect(),
        welfare: (0..samples)
            .map(|sample| if wave(sample, 14) { 3.5 } else { -1.25 })
            .collect(),
        stitched: vec![u64::from(requests); samples],
        messages: (0..samples as u64).map(|sample| sample * 9).collect(),
        valid: (0..samples).map(|sample| wave(sample, 14)).collect(),
        optimum: vec![Some(2.0); samples],
        requests: (0..requests as usize)
            .map(|request| RequestSeries {
                name: format!("r{request}"),
                holder: (0..samples)
                    .map(|sample| {
                        Some(
                            if wave(sample, 10 + 2 * request) {
                                "n1"
                            } else {
                                "n4"
                            }
                            .to_owned(),
                        )
                    })
                    .collect(),
                reassignments: (0..samples as u64)
                    .map(|sample| sample / (5 + request as u64))
                    .collect(),
            })
            .collect(),
        time_ms: times,
        ..recording.time_series.take().expect("it was sampled")
    };
    let summary = &mut recording.summary;
    summary.verdict = "oscillating".into();
    summary.request_mut().converged_at_ms = None;
    summary.request_mut().quiescent_at_ms = None;
    summary.request_mut().reassignments = (1..=u64::from(requests))
        .map(|request| (samples as u64 - 1) / (4 + request))
        .sum();
    summary.ended_at_ms = 60_000.0;
    summary.strategy = "classic".into();
    summary.request_mut().agreement = Some(0.5);
    recording.time_series = Some(time_series);
    recording
}

/// A node's view: the highest bid per request node, as credits and bidder.
type Best = Vec<Option<(i64, Reverse<u32>)>>;

struct Run {
    nodes: u32,
    requests: u32,
    neighbours: Vec<Vec<u32>>,
    known: Vec<Best>,
    highest: Best,
    agreeing: usize,
    named: Vec<BTreeMap<u32, usize>>,
    queue: BinaryHeap<Reverse<(Nanos, u64, u32, Best)>>,
    sent: u64,
    /// The number of each view so far.
    numbers: BTreeMap<Best, u32>,
    bids: Vec<RecordedBid>,
    time_series: TimeSeriesRecord,
}

impl Run {
    fn new(nodes: u32, edges: &Edges, requests: u32) -> Self {
        let mut neighbours = vec![Vec::new(); nodes as usize];
        for (from, to) in edges {
            neighbours[*from as usize].push(*to);
            neighbours[*to as usize].push(*from);
        }
        let own = |node: u32| {
            (0..requests)
                .map(|request| bid(node, request))
                .collect::<Best>()
        };
        let mut highest: Best = vec![None; requests as usize];
        for node in 0..nodes {
            merge(&mut highest, &own(node));
        }
        let mut queue = BinaryHeap::new();
        let mut bids = Vec::new();
        for node in 0..nodes {
            let at = draw(1, Purpose::Start, u64::from(node), 0) % 6_000_000;
            queue.push(Reverse((at, u64::from(node), node, own(node))));
            for (request, credits) in own(node).iter().enumerate() {
                let Some((credits, _)) = credits else {
                    continue;
                };
                let credits = Some(*credits as f64 / 1e3);
                bids.push(RecordedBid {
                    at,
                    bidder: format!("n{node}"),
                    request: request as u32,
                    credits,
                });
            }
        }
        bids.sort_by_key(|bid| bid.at);
        let empty = vec![None; requests as usize];
        let requested = |request| RequestSeries {
            name: format!("r{request}"),
            ..Default::default()
        };
        let mut time_series = TimeSeriesRecord {
            requests: (0..requests).map(requested).collect(),
            ..Default::default()
        };
        for node in 0..nodes {
            time_series.views.push(0.0, &format!("n{node}"), Some(0));
        }
        let known = vec![empty; nodes as usize];
        let agreeing = known.iter().filter(|known| **known == highest).count();
        let named = vec![BTreeMap::new(); requests as usize];
        let sent = u64::from(nodes);
        Self {
            nodes,
            requests,
            neighbours,
            known,
            highest,
            agreeing,
            named,
            queue,
            sent,
            numbers: BTreeMap::new(),
            bids,
            time_series,
        }
    }

    fn gossip(&mut self) {
        let mut next_sample = 0;
        while let Some(Reverse((at, _, node, news))) = self.queue.pop() {
            if at >= next_sample {
                self.sample(at);
                next_sample = at + 50_000;
            }
            self.deliver(at, node, &news);
            if self.queue.is_empty() {
                self.sample(at);
            }
        }
    }

    fn deliver(&mut self, at: Nanos, node: u32, news: &Best) {
        let before = self.known[node as usize].clone();
        if !merge(&mut self.known[node as usize], news) {
            return;
        }
        let after = self.known[node as usize].clone();
        self.record_view(at, node, &after);
        self.agreeing -= usize::from(before == self.highest);
        self.agreeing += usize::from(after == self.highest);
        for (request, (before, after)) in before.iter().zip(&after).enumerate() {
            if let Some((_, Reverse(holder))) = before {
                let count = self.named[request].remove(holder).expect("it was counted");
                self.named[request].extend((count > 1).then_some((*holder, count - 1)));
            }
            if let Some((_, Reverse(holder))) = after {
                *self.named[request].entry(*holder).or_default() += 1;
            }
        }
        for neighbour in self.neighbours[node as usize].clone() {
            let latency = 1_000_000 + draw(1, Purpose::Latency, self.sent, 0) % 9_000_000;
            self.queue
                .push(Reverse((at + latency, self.sent, neighbour, after.clone())));
            self.sent += 1;
            self.time_series.histogram.add(at, 1);
        }
    }

    fn record_view(&mut self, at: Nanos, node: u32, view: &Best) {
        let views = &mut self.time_series.views;
        let next = self.numbers.len() as u32 + 1;
        let number = *self.numbers.entry(view.clone()).or_insert(next);
        if number == next {
            views.views.push(RecordedView {
                number,
                paths: Vec::new(),
                holders: view
                    .iter()
                    .map(|best| best.map(|(_, Reverse(holder))| format!("n{holder}")))
                    .collect(),
                welfare: view
                    .iter()
                    .flatten()
                    .map(|(credits, _)| *credits as f64 / 1e3)
                    .sum(),
                valid: true,
            });
        }
        views.push(at as f64 / 1e6, &format!("n{node}"), Some(number));
    }

    fn sample(&mut self, at: Nanos) {
        let holders: Vec<Option<u32>> = self.named.iter().map(most_named).collect();
        let time_series = &mut self.time_series;
        time_series.time_ms.push(at as f64 / 1e6);
        time_series
            .agreement
            .push(self.agreeing as f64 / f64::from(self.nodes.max(1)));
        let worth = holders
            .iter()
            .enumerate()
            .filter_map(|(request, holder)| bid((*holder)?, request as u32));
        time_series
            .welfare
            .push(worth.map(|(credits, _)| credits as f64 / 1e3).sum());
        time_series
            .stitched
            .push(holders.iter().flatten().count() as u64);
        time_series.messages.push(self.sent - u64::from(self.nodes));
        time_series.valid.push(true);
        time_series.optimum.push(None);
        for (request, holder) in time_series.requests.iter_mut().zip(holders) {
            let holder = holder.map(|holder| format!("n{holder}"));
            let before = request.holder.last().cloned().flatten();
            let flipped = u64::from(before.is_some() && before != holder);
            request
                .reassignments
                .push(request.reassignments.last().unwrap_or(&0) + flipped);
            request.holder.push(holder);
        }
    }

    fn into_recording(self, edges: Edges) -> Recording {
        let kinds = ["router", "switch", "server", "edge cloud", "sensor"];
        let node = |node: u32| GraphNode {
            name: format!("n{node}"),
            kind: kinds[node as usize % kinds.len()].to_owned(),
            rank: Some((draw(3, Purpose::Attributes, u64::from(node), 0) % 100) as f64 / 10.0),
            ..GraphNode::default()
        };
        let requested = |request| GraphNode {
            name: format!("r{request}"),
            kind: "task".into(),
            ..GraphNode::default()
        };
        let graph = GraphRecord {
            container: (0..self.nodes).map(node).collect(),
            container_edges: edges,
            container_shortcuts: Vec::new(),
            cuts: Vec::new(),
            deciding_attributes: Vec::new(),
            link_resources: Vec::new(),
            problems: Vec::new(),
            end_points: Default::default(),
            request: (0..self.requests).map(requested).collect(),
            request_edges: (1..self.requests)
                .map(|request| (request - 1, request))
                .collect(),
        };
        let total = self.bids.len() as u64;
        let summary = self.summary(&graph);
        Recording {
            summary,
            graph: Some(graph),
            bids: Some(BidRecord {
                bids: self.bids,
                total,
            }),
            time_series: Some(self.time_series),
            traffic: None,
            deliveries: None,
            reasons: Default::default(),
            unstitched: Default::default(),
            jobs: JobsRecording::default(),
            sections: Default::default(),
        }
    }

    fn summary(&self, graph: &GraphRecord) -> Summary {
        let held = |(request, best): (usize, &Option<(i64, Reverse<u32>)>)| {
            best.map(|(_, Reverse(holder))| (format!("r{request}"), format!("n{holder}")))
        };
        let agreed = self
            .time_series
            .agreement
            .iter()
            .position(|agreement| *agreement >= 1.0);
        let end = self.time_series.time_ms.last().copied().unwrap_or(0.0);
        let request = RequestSummary {
            paths: None,
            link_loads: Vec::new(),
            routes: None,
            schedules: indexmap::IndexMap::new(),
            auction: "english".into(),
            request_nodes: self.requests as usize,
            withdrawn: Vec::new(),
            complete: true,
            valid: Some(true),
            travel: None,
            trips: indexmap::IndexMap::new(),
            route_objective: None,
            stitching: self.highest.iter().enumerate().filter_map(held).collect(),
            unstitched: Vec::new(),
            welfare: self.time_series.welfare.last().copied().unwrap_or(0.0),
            conditions: Vec::new(),
            violations: Vec::new(),
            validators: Vec::new(),
            messages_per_edge: None,
            hops: 9,
            reassignments: self
                .time_series
                .requests
                .iter()
                .filter_map(|request| request.reassignments.last())
                .sum(),
            held_twice: Some(0),
            held_twice_ms: Some(0.0),
            split_brain: Vec::new(),
            held_elsewhere: Default::default(),
            agreement: self.time_series.agreement.last().copied().or(Some(0.0)),
            sampling_interval_ms: 0.05,
            sampled_nodes: None,
            converged_at_ms: agreed.map(|sample| self.time_series.time_ms[sample]),
            quiescent_at_ms: Some(end),
            longest_recovery_ms: None,
            retained_max: 3,
            retention_capped: false,
            decision_budget_exhausted: false,
            stitched_gap: None,
            welfare_gap: None,
            cycle: None,
            parts: Vec::new(),
        };
        Summary {
            format_version: huddle_record::FormatVersion::CURRENT,
            scenario: "example".into(),
            seed: 42,
            runtime: "virtual".into(),
            strategy: "coalition".into(),
            nodes: self.nodes as usize,
            edges: graph.container_edges.len(),
            version: String::new(),
            shortcuts: 0,
            components: 1,
            verdict: "converged".into(),
            partial: false,
            request: Some(Box::new(request)),
            jobs: None,
            sections: Default::default(),
            messages: self.sent,
            transport: None,
            acknowledgements: 0,
            heartbeats_per_node_s: 0.0,
            messages_lost: 0,
            messages_duplicated: 0,
            bytes: self.sent * 100,
            ended_at_ms: end,
            event_nodes: None,
            disruptions: Vec::new(),
            expectations: Vec::new(),
            invariants: Vec::new(),
            tables: Vec::new(),
            warnings: Vec::new(),
            measured: Measured::default(),
        }
    }
}

/// A node's bid on a request node, in thousandths of a credit; a third of the nodes do not bid.
fn bid(node: u32, request: u32) -> Option<(i64, Reverse<u32>)> {
    let bits = draw(
        5,
        Purpose::Attributes,
        u64::from(node),
        u64::from(request) + 1,
    );
    let spread = unit(bits) + unit(bits.rotate_left(31)) + unit(bits.rotate_left(13));
    (!bits.is_multiple_of(3)).then_some(((spread * 3_000.0) as i64 + 1_000, Reverse(node)))
}

fn merge(known: &mut Best, news: &Best) -> bool {
    let mut changed = false;
    for (known, news) in known.iter_mut().zip(news) {
        changed |= *news > *known;
        *known = (*known).max(*news);
    }
    changed
}

fn most_named(named: &BTreeMap<u32, usize>) -> Option<u32> {
    named
        .iter()
        .max_by_key(|(node, count)| (**count, Reverse(**node)))
        .map(|(node, _)| *node)
}

/// Reads the names of nodes and the edges from GraphML, to look at real networks.
pub fn graphml(text: &str) -> (Vec<String>, Edges) {
    let document = roxmltree::Document::parse(text).expect("it is XML");
    let label = |node: &roxmltree::Node<'_, '_>| {
        let labels: BTreeSet<&str> = document
            .descendants()
            .filter(|key| {
                key.has_tag_name_local("key") && key.attribute("attr.name") == Some("label")
            })
            .filter_map(|key| key.attribute("id"))
            .collect();
        let data = node.children().find(|data| {
            data.attribute("key")
                .is_some_and(|key| labels.contains(key))
        });
        data.and_then(|data| data.text()).unwrap_or("").to_owned()
    };
    let nodes: Vec<_> = document
        .descendants()
        .filter(|node| node.has_tag_name_local("node"))
        .collect();
    let position = |id: Option<&str>| {
        nodes
            .iter()
            .position(|node| node.attribute("id") == id)
            .map(|at| at as u32)
    };
    let edges = document
        .descendants()
        .filter(|edge| edge.has_tag_name_local("edge"))
        .filter_map(|edge| {
            Some((
                position(edge.attribute("source"))?,
                position(edge.attribute("target"))?,
            ))
        });
    (nodes.iter().map(label).collect(), edges.collect())
}

trait LocalName {
    fn has_tag_name_local(&self, name: &str) -> bool;
}

impl LocalName for roxmltree::Node<'_, '_> {
    fn has_tag_name_local(&self, name: &str) -> bool {
        self.is_element() && self.tag_name().name() == name
    }
}

/// The results of a study of these contenders, with so many seeds. Every `lost`th run does not
/// converge (0: all do), and each takes the time that `time_ms` says.
pub fn results(
    contenders: &[&str],
    seeds: u64,
    lost: u64,
    time_ms: impl Fn(u64) -> f64,
) -> Results {
    let names = contenders.iter().map(|name| (*name).to_owned()).collect();
    let factor = Factor {
        field: CONTENDER.to_owned(),
        levels: Levels::List(names),
    };
    let metrics = [
        "converged",
        "valid",
        "optimality",
        "messages",
        "reassignments",
        "converged_at_ms",
        "bytes",
        "ended_at_ms",
    ];
    let study = Study {
        name: "example".to_owned(),
        factors: (contenders.len() > 1)
            .then_some(factor)
            .into_iter()
            .collect(),
        seeds,
        metrics: metrics.map(str::to_owned).to_vec(),
        ..Study::default()
    };
    let run = |run: u64| {
        let place = study.index(run);
        let seed = place.repetition;
        let variant = place.variant as f64;
        let converges = lost == 0 || !seed.is_multiple_of(lost);
        let messages = 100.0 + 7.0 * (seed % 13) as f64 + 30.0 * variant;
        let values = [
            Some(f64::from(converges)),
            Some(1.0),
            Some(1.0 - variant / 100.0),
            Some(messages),
            Some((seed % 9) as f64),
            converges.then(|| time_ms(seed) * (1.0 + variant)),
            Some(messages * 120.0),
            Some(40_000.0),
        ];
        let verdict = if converges { "converged" } else { "exhausted" }.to_owned();
        std::io::Result::Ok(StudyRun {
            run,
            seed,
            is_random: true,
            verdict,
            values: values.to_vec(),
            ..StudyRun::default()
        })
    };
    let about = About {
        runtime: "virtual".to_owned(),
        nodes: 60,
        ..About::default()
    };
    let known = StudySummary {
        about,
        ..StudySummary::default()
    };
    Results::of(&study, (0..study.runs()).map(run), known, None).expect("nothing is written")
}
