//! A first embedding by distances: PivotMDS (Brandes and Pich, "Eigensolver methods for progressive
//! multidimensional scaling of large data", Graph Drawing 2006).

use crate::adjacency::Adjacency;
use crate::geometry::{Point, point};

/// Number of nodes whose distances to all others are computed.
const PIVOTS: usize = 40;
/// Rounds of the power iteration.
const ROUNDS: usize = 60;

/// Places the nodes of a connected graph so that their distances resemble those in the graph. Edges
/// have a length of about 1. Nodes with the same distances to all others are at the same place.
pub fn embed(graph: &Adjacency) -> Vec<Point> {
    let columns = centred(squared_distances(graph));
    let products: Vec<Vec<f64>> = columns
        .iter()
        .map(|left| columns.iter().map(|right| dot(left, right)).collect())
        .collect();
    let first = eigenvector(&products, &[]);
    let second = eigenvector(&products, &first);
    let along = |vector: &[f64], node: usize| {
        columns
            .iter()
            .zip(vector)
            .map(|(column, weight)| column[node] * weight)
            .sum()
    };
    let places: Vec<Point> = (0..graph.0.len())
        .map(|node| point(along(&first, node), along(&second, node)))
        .collect();
    let pairs = graph.pairs();
    let total: f64 = pairs
        .iter()
        .map(|(from, to)| (places[*from] - places[*to]).length())
        .sum();
    let scaled = |length: f64| {
        if total > 1e-9 {
            length * pairs.len() as f64 / total
        } else {
            length
        }
    };
    places
        .iter()
        .map(|place| point(scaled(place.x), scaled(place.y)))
        .collect()
}

/// Per pivot, the squared distance of every node to it; each pivot is the node farthest from those
/// before.
fn squared_distances(graph: &Adjacency) -> Vec<Vec<f64>> {
    let nodes = graph.0.len();
    let mut columns = Vec::new();
    let mut nearest = vec![u32::MAX; nodes];
    for _ in 0..PIVOTS.min(nodes) {
        let pivot = (0..nodes)
            .rev()
            .max_by_key(|node| nearest[*node])
            .unwrap_or(0);
        let mut distances = vec![0; nodes];
        for (node, from) in graph.search(&[pivot], &mut vec![false; nodes]) {
            distances[node] = distances[from] + u32::from(node != pivot);
            nearest[node] = nearest[node].min(distances[node]);
        }
        columns.push(
            distances
                .into_iter()
                .map(|distance| f64::from(distance) * f64::from(distance))
                .collect(),
        );
    }
    columns
}

/// Double centring: rows and columns get mean 0.
fn centred(mut columns: Vec<Vec<f64>>) -> Vec<Vec<f64>> {
    let mean = |values: &[f64]| values.iter().sum::<f64>() / values.len() as f64;
    let row_mean = |row: usize| {
        columns
            .iter()
            .map(|column| column[row] / columns.len() as f64)
            .sum()
    };
    let row_means: Vec<f64> = (0..columns[0].len()).map(row_mean).collect();
    for column in &mut columns {
        let own = mean(column);
        let overall = mean(&row_means);
        for (value, row) in column.iter_mut().zip(&row_means) {
            *value = -0.5 * (*value - own - row + overall);
        }
    }
    columns
}

/// The leading eigenvector of a matrix that is orthogonal to `other`, which may be empty, by power
/// iteration.
fn eigenvector(matrix: &[Vec<f64>], other: &[f64]) -> Vec<f64> {
    // Any start works unless a symmetry makes it orthogonal to the result.
    let mut vector: Vec<f64> = (0..matrix.len())
        .map(|pivot| 1.0 / (pivot as f64 + 1.5))
        .collect();
    for _ in 0..ROUNDS {
        vector = matrix.iter().map(|row| dot(row, &vector)).collect();
        let share = dot(&vector, other);
        for (value, along) in vector.iter_mut().zip(other) {
            *value -= share * along;
        }
        let length = dot(&vector, &vector).sqrt();
        for value in &mut vector {
            *value = if length < 1e-12 { 0.0 } else { *value / length };
        }
    }
    vector
}

fn dot(left: &[f64], right: &[f64]) -> f64 {
    left.iter()
        .zip(right)
        .map(|(left, right)| left * right)
        .sum()
}
