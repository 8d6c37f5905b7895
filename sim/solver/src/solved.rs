//! The result of a solver.

use huddle_problem::model::{Container, ContainerId, Credits, Instance, Stitching, Violation};
use itertools::Itertools;

use super::limits::{Limits, Meter};

/// What a solver has proven about a stitching.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Status {
    /// No valid stitching has more request nodes or, with as many, more welfare.
    Optimal {
        /// Whether it also has the lowest container positions of all equally good stitchings.
        lowest: bool,
    },
    /// Valid. A better one may exist, but none above this bound.
    Bounded(Bound),
    /// Valid, without any bound.
    Valid,
    /// Not valid.
    Invalid,
}

impl Status {
    /// Its name in tables and summaries.
    pub fn name(self) -> &'static str {
        match self {
            Self::Optimal { .. } => "optimal",
            Self::Bounded(_) => "bounded",
            Self::Valid => "valid",
            Self::Invalid => "invalid",
        }
    }
}

/// An upper bound on all valid stitchings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Bound {
    /// The most request nodes.
    pub stitched: usize,
    /// The most welfare with this many request nodes.
    pub welfare: Credits,
}

/// The stitching of one connected part.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SolvedPart {
    /// One entry per request node.
    pub stitching: Stitching,
    /// Its welfare.
    pub welfare: Credits,
    /// What is proven about it.
    pub status: Status,
    /// The rules that it breaks; empty unless the status is [`Status::Invalid`].
    pub violations: Vec<Violation>,
}

impl SolvedPart {
    /// Checks whether a stitching is valid.
    pub fn judged(instance: &Instance, stitching: Stitching) -> Self {
        let violations = instance.violations(&stitching);
        let status = if violations.is_empty() { Status::Valid } else { Status::Invalid };
        let welfare = instance.welfare(&stitching);
        Self { stitching, welfare, status, violations }
    }

    fn value(&self) -> Bound {
        Bound { stitched: self.stitching.stitched(), welfare: self.welfare }
    }

    /// The proven upper bound of the part.
    fn bound(&self) -> Option<Bound> {
        match self.status {
            Status::Optimal { .. } => Some(self.value()),
            Status::Bounded(bound) => Some(bound),
            Status::Valid | Status::Invalid => None,
        }
    }
}

/// The result of a solver.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Solved {
    /// One entry per connected part, in the order of [`Container::parts`](huddle_problem::model::Container::parts). A container
    /// without nodes has one part, with nothing stitched.
    pub parts: Vec<SolvedPart>,
    /// Position in `parts` of the best stitching: valid ones first, then by [`Stitching::rank`].
    pub headline: usize,
    /// Number of steps taken.
    pub steps: u64,
}

impl Solved {
    /// The result from at least one part.
    pub fn new(parts: Vec<SolvedPart>, steps: u64) -> Self {
        let rank = |part: &SolvedPart| (part.status == Status::Invalid, part.stitching.rank(part.welfare));
        let headline = parts.iter().map(rank).position_min().unwrap_or(0);
        Self { parts, headline, steps }
    }

    /// Solves each connected part, given by its number and its nodes, within limits for all together. A container without nodes
    /// has one empty part.
    pub(crate) fn part_by_part(
        container: &Container,
        limits: Limits,
        mut solve: impl FnMut(u64, &[ContainerId], &mut Meter) -> SolvedPart,
    ) -> Self {
        let mut meter = Meter::new(limits);
        let parts = if container.parts().is_empty() { &[Vec::new()] } else { container.parts() };
        let parts = (0..).zip(parts).map(|(number, nodes)| solve(number, nodes, &mut meter)).collect();
        Self::new(parts, meter.steps())
    }

    /// The best stitching of all parts.
    pub fn stitching(&self) -> &Stitching {
        &self.parts[self.headline].stitching
    }

    /// The welfare of this stitching.
    pub fn welfare(&self) -> Credits {
        self.parts[self.headline].welfare
    }

    /// The upper bound over all parts; `None` if any part has none.
    pub fn bound(&self) -> Option<Bound> {
        self.parts.iter().map(SolvedPart::bound).collect::<Option<Vec<Bound>>>()?.into_iter().max()
    }

    /// What is proven about this stitching. It is optimal only if no other part can have a better one.
    pub fn status(&self) -> Status {
        let own = &self.parts[self.headline];
        match (own.status, self.bound()) {
            (Status::Invalid, _) => Status::Invalid,
            (_, None) => Status::Valid,
            (_, Some(bound)) if bound != own.value() => Status::Bounded(bound),
            (status, _) => Status::Optimal { lowest: status == Status::Optimal { lowest: true } },
        }
    }
}
