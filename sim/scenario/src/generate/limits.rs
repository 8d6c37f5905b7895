//! Checks the sizes and parameters of a topology.

use super::Topology;

/// How large a generated container may be. The default suits a large machine; servers that take
/// scenarios from strangers use less.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The most nodes.
    pub nodes: u64,
    /// The most edges; for random graphs, the most that are expected.
    pub edges: u64,
}

impl Limits {
    /// The limits for scenarios of one's own.
    pub const DEFAULT: Self = Self {
        nodes: 20_000_000,
        edges: 100_000_000,
    };
}

impl Default for Limits {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Topology {
    /// Checks sizes and parameters.
    ///
    /// # Errors
    /// When one does not fit.
    pub fn check(&self) -> Result<(), String> {
        self.check_within(Limits::DEFAULT)
    }

    /// As [`Topology::check`], within other limits.
    ///
    /// # Errors
    /// As for [`Topology::check`].
    pub fn check_within(&self, limits: Limits) -> Result<(), String> {
        let count = self.nodes();
        let edges = self.edges();
        let below = format!("less than the number of nodes, {count}");
        Err(match *self {
            Self::Ring { nodes: ..3 } => format!("a ring needs at least 3 nodes, not {count}"),
            Self::Torus { rows, columns } if rows.min(columns) < 3 => {
                format!("a torus needs at least 3 rows and 3 columns, not {rows} and {columns}")
            }
            Self::Grid { rows, columns } if count == 0 => {
                format!("a grid needs at least 1 row and 1 column, not {rows} and {columns}")
            }
            Self::ErdosRenyi { probability, .. } if !(0.0..=1.0).contains(&probability) => {
                format!("probability is {probability}; it must be from 0 to 1")
            }
            Self::BarabasiAlbert { nodes, m } if !(1..nodes).contains(&m) => {
                format!("m is {m}; it must be at least 1 and {below}")
            }
            Self::WattsStrogatz { nodes, k, .. } if !(2..nodes).contains(&k) || k % 2 == 1 => {
                format!("k is {k}; it must be even, at least 2 and {below}")
            }
            Self::WattsStrogatz { rewire, .. } if !(0.0..=1.0).contains(&rewire) => {
                format!("rewire is {rewire}; it must be from 0 to 1")
            }
            Self::RandomGeometric { radius, .. } if !radius.is_finite() || radius <= 0.0 => {
                format!(
                    "radius is {radius}; it must be a number above 0, in sides of the unit square"
                )
            }
            Self::FatTree { k } if k == 0 || k % 2 == 1 => {
                format!("k is {k}; it must be even and at least 2: the ports of each switch")
            }
            Self::RandomRegular { nodes, degree }
                if !(1..nodes).contains(&degree) || (nodes % 2 == 1 && degree % 2 == 1) =>
            {
                format!(
                    "degree is {degree}; it must be at least 1 and {below}, and one of both must \
                     be even"
                )
            }
            _ if count == 0 => "a container needs at least 1 node".to_owned(),
            _ if count > limits.nodes => {
                format!(
                    "{count} nodes are too many; at most {} are generated",
                    limits.nodes
                )
            }
            _ if edges > limits.edges as f64 => {
                format!(
                    "about {edges:.0} edges are too many; at most {} are generated",
                    limits.edges
                )
            }
            _ => return Ok(()),
        })
    }

    /// Number of nodes that it has.
    pub fn nodes(&self) -> u64 {
        match *self {
            Self::Grid { rows, columns } | Self::Torus { rows, columns } => {
                u64::from(rows) * u64::from(columns)
            }
            // 5k²/4 switches and k³/4 hosts.
            Self::FatTree { k } => u64::from(k / 2).pow(2).saturating_mul(5 + u64::from(k)),
            Self::Ring { nodes }
            | Self::Path { nodes }
            | Self::Star { nodes }
            | Self::Complete { nodes }
            | Self::ErdosRenyi { nodes, .. }
            | Self::BarabasiAlbert { nodes, .. }
            | Self::WattsStrogatz { nodes, .. }
            | Self::RandomGeometric { nodes, .. }
            | Self::RandomRegular { nodes, .. } => u64::from(nodes),
        }
    }

    /// How many edges there are; for random graphs how many are expected at most.
    fn edges(&self) -> f64 {
        let nodes = self.nodes() as f64;
        let pairs = nodes * (nodes - 1.0) / 2.0;
        match *self {
            Self::Ring { .. } | Self::Path { .. } | Self::Star { .. } => nodes,
            Self::Complete { .. } => pairs,
            Self::Grid { .. } | Self::Torus { .. } => 2.0 * nodes,
            Self::ErdosRenyi { probability, .. } => pairs * probability,
            Self::BarabasiAlbert { m, .. } => f64::from(m) * (nodes - f64::from(m)),
            Self::WattsStrogatz { k: degree, .. } | Self::RandomRegular { degree, .. } => {
                nodes * f64::from(degree) / 2.0
            }
            // An upper bound: the disc around a point may reach beyond the border of the square.
            Self::RandomGeometric { radius, .. } => {
                pairs * (std::f64::consts::PI * radius * radius).min(1.0)
            }
            // k³/4 in each of the three layers.
            Self::FatTree { k } => 0.75 * f64::from(k).powi(3),
        }
    }
}
