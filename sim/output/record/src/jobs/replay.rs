//! What the page of a run of jobs shows, moment by moment: `replay.json`. All times are in
//! microseconds.
//!
//! ```text
//! Stage  the nodes, and what events do to them: known before the run, so that a live page has it from the start
//! Replay where every job ran, and when
//! ```

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::LinkLoads;

/// The nodes of a run of jobs, and what events do to them. A tile is a node or, in a very large
/// container, several neighbours in the order of the container.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Stage {
    /// The names of the resources.
    pub resources: Vec<String>,
    /// The first resource that comes in whole units, such as GPUs; none if tiles have several
    /// nodes.
    pub divided: Option<usize>,
    /// The number of nodes of a tile.
    pub each: usize,
    /// The name of each tile: that of its first node.
    pub names: Vec<String>,
    /// What each tile has of each resource at the start; see [`Stage::UNLIMITED`].
    pub amounts: Vec<Vec<f64>>,
    /// What the shares of each resource refer to: the sum of the highest limit of each node.
    #[serde(default)]
    pub totals: Vec<f64>,
    /// By what the tiles can be put into groups.
    pub attributes: Vec<Attribute>,
    /// Links between tiles, if there are few.
    pub links: Vec<(u32, u32)>,
    /// When they are down.
    pub cuts: Vec<crate::Cut>,
    /// The tiles that these links, drawn or not, cut off from most others, from each moment at which
    /// that changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cut_off: Vec<(u64, Vec<u32>)>,
    /// The tiles on which a scheduler runs, or stands by.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub schedulers: Vec<u32>,
    /// What jobs need: the name of each kind, and the amounts for each of its parts.
    pub kinds: Vec<(String, Vec<Vec<f64>>)>,
    /// The tasks and edges of the kinds that have several tasks, by their position in `kinds`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub kind_graphs: BTreeMap<usize, KindGraph>,
    /// What happens to nodes and links, by time.
    pub news: Vec<Incident>,
    /// How many later ones are left out.
    pub more_news: usize,
    /// When a tile changes: its state from then on (`u` up, `d` down, `c` closed, as it is
    /// drained), and what it has.
    pub turns: Vec<(u64, u32, char, Vec<f64>)>,
}

/// The request graph of a kind of jobs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct KindGraph {
    /// The names of its tasks.
    pub tasks: Vec<String>,
    /// The edges that need a path, in the order of the paths of a job.
    pub edges: Vec<KindEdge>,
}

/// An edge between two tasks of a job.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct KindEdge {
    /// The position of the task at which it begins.
    pub from: u32,
    /// The position of the task at which it ends.
    pub to: u32,
    /// What it takes of each resource of links.
    pub demand: Vec<f64>,
}

/// An attribute with few values.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Attribute {
    /// Its name.
    pub name: String,
    /// Its values.
    pub values: Vec<String>,
    /// The position of each tile's value; `None` if it has none.
    pub of: Vec<Option<u32>>,
    /// Whether events change it. The values are those at the start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changes: bool,
}

/// Something that happens to nodes or links.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Incident {
    /// When.
    pub at: u64,
    /// What, such as `zone a crashes (4 nodes)`.
    pub what: String,
    /// Whether it takes something away.
    pub is_loss: bool,
    /// When all of that is back; `None` if it never is, or nothing was taken away.
    pub until: Option<u64>,
}

impl Stage {
    /// Amounts above this stand for no limit, since JSON has no infinity.
    pub const UNLIMITED: f64 = 2e12;

    /// The most tiles.
    pub const MAX_TILES: usize = 20_000;
}

/// Where a job ran: from when, until when (`None` if it still does), and for each of its parts the
/// tile, and the units that it had of the divided resource.
pub type StayLine = (u64, Option<u64>, Vec<(u32, Vec<u16>)>);

/// A job: its kind, the tile where it arrived, when, its state at the end as a position in
/// `JobState::ALL`, and where it ran.
pub type JobLine = (u32, u32, u64, u8, Vec<StayLine>);

/// Where every job ran, and when.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Replay {
    /// The nodes.
    pub stage: Stage,
    /// All jobs by time of arrival; empty if there are more than [`Replay::MAX_JOBS`].
    pub jobs: Vec<JobLine>,
    /// For jobs that waited and were then refused, abandoned or lost: when that happened, by their position.
    pub refused_at: BTreeMap<usize, u64>,
    /// Copies that ran on after their job had started again elsewhere, each with the position of
    /// that job.
    pub copies: Vec<(u32, StayLine)>,
    /// If there are no jobs above: moments from the start to the end, and for each resource a
    /// letter for each tile, which says how much of it is in use.
    pub levels: Vec<(u64, Vec<String>)>,
    /// If there are no jobs above: moments at which jobs lost their node, each with how often they
    /// had by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outages: Vec<(u64, u64)>,
    /// How many jobs had been refused of those that had arrived by each moment of `load.csv`.
    pub refused: Vec<u64>,
    /// If `jobs` is empty, how many jobs had been refused by each of these moments. Those that
    /// still waited do not count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub given_up: Vec<u64>,
    /// Moments from which another number of jobs ran on two nodes at once, each with that number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub duplicated: Vec<(u64, u64)>,
    /// The load of links and the paths of jobs.
    #[serde(default, skip_serializing_if = "LinkLoads::is_empty")]
    pub links: LinkLoads,
}

impl Replay {
    /// Name of its file in the folder of a run.
    pub const FILE_NAME: &str = "replay.json";

    /// The most jobs that are listed.
    pub const MAX_JOBS: usize = 40_000;

    /// The most letters of all levels together.
    pub const MAX_LETTERS: usize = 1_200_000;

    /// The letters of levels, from empty to full.
    pub const LETTERS: &[u8; 64] =
        b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// The letter of a share from 0 to 1. Only 0 is empty, and only 1 is full.
    pub fn letter(share: f64) -> char {
        let last = Self::LETTERS.len() - 1;
        let level = match share {
            share if share <= 0.0 => 0,
            share if share >= 1.0 => last,
            share => ((share * last as f64).round() as usize).clamp(1, last - 1),
        };
        char::from(Self::LETTERS[level])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_empty_tile_looks_empty_and_only_a_full_one_looks_full() {
        let letters = [0.0, 1e-9, 0.5, 1.0 - 1e-9, 1.0].map(Replay::letter);
        assert_eq!(letters, ['A', 'B', 'g', '+', '/']);
    }
}
