//! Cheapest paths that keep a limit on their latency.
//!
//! A *label* is a path from the source. Labels are extended in the order of their cost, and one is
//! dropped if an earlier one has reached its vertex as fast: M. Desrochers and F. Soumis, "A
//! generalized permanent labelling algorithm for the shortest path problem with time windows",
//! INFOR 26(3), 1988. Without a limit, this is Dijkstra's algorithm. If all links cost the same,
//! labels arise in the right order, and it is a breadth-first search. Where tolls come on top of the
//! costs, the distances without them lead the search towards its target, as in A*.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;

use huddle_model::time::Nanos;

use super::{Direction, Distances, LinkId, NO_PATH, Network, Route, Traffic, TrafficId, VertexId};

/// So many links are looked at in one step.
const LINKS_PER_STEP: usize = 4;

/// The memory of a search, which the next one uses again.
#[derive(Default)]
pub struct Labels {
    /// The first one is at the source.
    all: Vec<Label>,
    /// The positions of the labels that wait, by cost, unless all links cost the same.
    queue: BinaryHeap<Reverse<(i64, usize)>>,
    /// By vertex.
    marks: Vec<Mark>,
}

#[derive(Clone, Copy)]
struct Label {
    vertex: u32,
    /// The label that it extends, and by which arc.
    parent: u32,
    arc: u32,
    cost: i64,
    /// 0 if there is no limit.
    latency: Nanos,
}

/// What is known of the labels at one vertex.
#[derive(Clone, Copy)]
struct Mark {
    /// The cost and the latency of the newest one.
    cost: i64,
    latency: Nanos,
    /// The lowest latency of those that were extended.
    extended: Option<Nanos>,
}

const UNREACHED: Mark = Mark {
    cost: NO_PATH,
    latency: Nanos::MAX,
    extended: None,
};

/// What links cost in one search.
trait Metric {
    /// Whether all links that can be taken cost the same.
    fn is_uniform(&self) -> bool;

    /// [`NO_PATH`] if the arc cannot be taken.
    fn cost(&self, arc: usize) -> i64;

    /// Whether a link may be taken. It is asked last, and only if the link is of use.
    fn is_open(&self, _link: LinkId) -> bool {
        true
    }

    /// What the rest of a path costs at least. It falls along a link by at most the link's cost.
    fn estimate(&self, _vertex: VertexId) -> i64 {
        0
    }
}

/// The costs of some traffic, on the links that are open.
struct Open<'t, F> {
    traffic: &'t Traffic,
    is_open: F,
}

impl<F: Fn(LinkId) -> bool> Metric for Open<'_, F> {
    fn is_uniform(&self) -> bool {
        self.traffic.is_uniform
    }

    fn cost(&self, arc: usize) -> i64 {
        self.traffic.costs[arc]
    }

    fn is_open(&self, link: LinkId) -> bool {
        (self.is_open)(link)
    }
}

/// What a search with tolls minimises.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fare {
    CostsAndTolls,
    TollsOnly,
}

/// Tolls on the links that some traffic can take.
struct Tolled<'t, F> {
    traffic: &'t Traffic,
    fare: Fare,
    toll: F,
    /// The highest toll. It keeps the sum along a path from overflowing.
    max_toll: i64,
    /// The distances to the target, if they are a valid estimate.
    remaining: Option<&'t Distances>,
}

impl<F: Fn(LinkId) -> f64> Metric for Tolled<'_, F> {
    fn is_uniform(&self) -> bool {
        false
    }

    fn cost(&self, arc: usize) -> i64 {
        let cost = self.traffic.costs[arc];
        if cost == NO_PATH {
            return NO_PATH;
        }
        let toll = ((self.toll)(arc / 2) as i64).min(self.max_toll);
        match self.fare {
            Fare::CostsAndTolls => cost.saturating_add(toll),
            Fare::TollsOnly => toll,
        }
    }

    fn estimate(&self, vertex: VertexId) -> i64 {
        self.remaining.map_or(0, |it| it.costs[vertex])
    }
}

impl Network<'_> {
    /// The cheapest route over the links that are open; `None` if there is none.
    pub fn cheapest_route(
        &self,
        traffic: TrafficId,
        [from, to]: [VertexId; 2],
        is_open: impl Fn(LinkId) -> bool,
    ) -> Option<Route> {
        if from == to {
            return Some(Route::default());
        }
        let labels = &mut *self.labels.borrow_mut();
        let traffic = &self.traffic[traffic];
        let metric = Open { traffic, is_open };
        let position = self.label(labels, traffic, from, Some(to), Direction::Forwards, metric)?;
        Some(labels.route_to(position))
    }

    /// The route with the lowest fare if links take these tolls, and that fare. Tolls are rounded
    /// down, and the cost of the route is without them. `None` if there is no route, or if its fare
    /// is beyond counting.
    pub fn tolled_route(
        &self,
        id: TrafficId,
        [from, to]: [VertexId; 2],
        fare: Fare,
        toll: impl Fn(LinkId) -> f64,
    ) -> Option<(Route, i64)> {
        if from == to {
            return Some((Route::default(), 0));
        }
        let traffic = &self.traffic[id];
        // Under a limit on latency, the distance of a vertex may exceed that through its neighbour.
        let is_guided = fare == Fare::CostsAndTolls && traffic.max_latency.is_none();
        let metric = Tolled {
            traffic,
            fare,
            toll,
            max_toll: NO_PATH / 2 / self.vertices() as i64,
            remaining: is_guided.then(|| self.distances(id, to, Direction::Backwards)),
        };
        let labels = &mut *self.labels.borrow_mut();
        let position = self.label(labels, traffic, from, Some(to), Direction::Forwards, metric)?;
        let mut route = labels.route_to(position);
        let fare = route.cost;
        let costs = labels
            .arcs_to(position)
            .map(|arc| traffic.costs[arc as usize]);
        route.cost = costs.fold(0, i64::saturating_add);
        (route.cost != NO_PATH).then_some((route, fare))
    }

    /// The distances of a vertex over the links that are open.
    pub fn distances_over(
        &self,
        traffic: TrafficId,
        at: VertexId,
        direction: Direction,
        is_open: impl Fn(LinkId) -> bool,
    ) -> Distances {
        let labels = &mut *self.labels.borrow_mut();
        let traffic = &self.traffic[traffic];
        let metric = Open { traffic, is_open };
        self.label(labels, traffic, at, None, direction, metric);
        self.spend(self.vertices() / 2);
        let mut distances = Distances {
            costs: vec![NO_PATH; self.vertices()],
            reached: Vec::with_capacity(labels.all.len()),
        };
        for label in &labels.all {
            let cost = &mut distances.costs[label.vertex as usize];
            if *cost == NO_PATH {
                distances.reached.push(label.vertex);
            }
            *cost = label.cost.min(*cost);
        }
        distances
    }

    /// Labels the vertices around a source, until the cheapest label of the `target` is known.
    /// Returns its position.
    fn label(
        &self,
        labels: &mut Labels,
        traffic: &Traffic,
        source: VertexId,
        target: Option<VertexId>,
        direction: Direction,
        metric: impl Metric,
    ) -> Option<usize> {
        let is_uniform = metric.is_uniform();
        let arcs = &self.arcs[self.arcs_in(direction)];
        labels.restart(self.vertices(), source);
        // In a plain breadth-first search, each vertex gets only one label.
        let is_plain = is_uniform && traffic.max_latency.is_none();
        let mut looked_at = 0;
        let mut found = None;

        'search: for turn in 0.. {
            let position = if is_uniform || turn == 0 {
                turn
            } else if let Some(Reverse((_, position))) = labels.queue.pop() {
                looked_at += 4 * LINKS_PER_STEP;
                position
            } else {
                break;
            };
            let Some(&label) = labels.all.get(position) else {
                break;
            };
            let vertex = label.vertex as usize;
            if Some(vertex) == target {
                found = Some(position);
                break;
            }
            let extended = &mut labels.marks[vertex].extended;
            if extended.is_some_and(|latency| latency <= label.latency) {
                continue;
            }
            *extended = Some(label.latency);

            looked_at += arcs.of(vertex).len();
            for &(arc, head) in arcs.of(vertex) {
                let link = arc / 2;
                let mark = &mut labels.marks[head as usize];
                if is_plain && mark.cost != NO_PATH {
                    continue;
                }
                let cost = label.cost.saturating_add(metric.cost(arc as usize));
                let mut latency = 0;
                if let Some(max) = traffic.max_latency {
                    let offer = self.links[link as usize];
                    let of_link = [offer.latency, offer.reverse_latency][arc as usize % 2];
                    latency = label.latency.saturating_add(of_link);
                    if latency > max {
                        continue;
                    }
                }
                let is_dominated = mark.cost <= cost && mark.latency <= latency;
                if cost == NO_PATH || is_dominated || !metric.is_open(link as usize) {
                    continue;
                }
                mark.cost = cost;
                mark.latency = latency;
                let added = labels.all.len();
                labels.all.push(Label {
                    vertex: head,
                    parent: position as u32,
                    arc,
                    cost,
                    latency,
                });
                if !is_uniform {
                    let at_least = cost.saturating_add(metric.estimate(head as usize));
                    labels.queue.push(Reverse((at_least, added)));
                } else if Some(head as usize) == target {
                    found = Some(added);
                    break 'search;
                }
            }
            if is_plain && labels.all.len() == self.vertices() {
                break;
            }
        }
        self.spend(2 + labels.all.len() + looked_at / LINKS_PER_STEP);
        found
    }
}

impl Labels {
    /// The route of the label at a position.
    fn route_to(&self, position: usize) -> Route {
        let mut route = Route {
            links: self.arcs_to(position).map(|arc| arc / 2).collect(),
            cost: self.all[position].cost,
        };
        route.links.reverse();
        route
    }

    /// Its arcs, the last one first.
    fn arcs_to(&self, position: usize) -> impl Iterator<Item = u32> {
        let positions = successors(Some(position), |it| Some(self.all[*it].parent as usize));
        positions
            .take_while(|it| *it > 0)
            .map(|it| self.all[it].arc)
    }

    /// Forgets the last search, in time proportional to what that has reached.
    fn restart(&mut self, vertices: usize, source: VertexId) {
        self.marks.resize(vertices, UNREACHED);
        for label in self.all.drain(..) {
            self.marks[label.vertex as usize] = UNREACHED;
        }
        self.queue.clear();
        self.marks[source].cost = 0;
        self.marks[source].latency = 0;
        self.all.push(Label {
            vertex: source as u32,
            parent: 0,
            arc: 0,
            cost: 0,
            latency: 0,
        });
    }
}
