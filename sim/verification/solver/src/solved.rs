//! The result of a solver.

use huddle_problem::model::{
    Container, ContainerId, Credits, Instance, Objective, Stitching, Violation,
};
use itertools::Itertools;

use super::limits::Meter;

/// What a solver has proven about a stitching.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Status {
    /// No valid stitching has a greater [`Objective`].
    Optimal {
        /// Whether it is also the first of all equally good stitchings by [`Stitching::rank`].
        lowest: bool,
    },
    /// Valid. A better one may exist, but none above this bound.
    Bounded(Objective),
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

/// The stitching of one connected component.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SolvedComponent {
    /// One entry per request node.
    pub stitching: Stitching,
    /// Its value.
    pub objective: Objective,
    /// What is proven about it.
    pub status: Status,
    /// The rules that it breaks; empty unless the status is [`Status::Invalid`].
    pub violations: Vec<Violation>,
}

impl SolvedComponent {
    /// Checks whether a stitching is valid.
    pub fn judged(instance: &Instance, stitching: Stitching) -> Self {
        let violations = instance.violations(&stitching);
        let status = if violations.is_empty() {
            Status::Valid
        } else {
            Status::Invalid
        };
        let objective = instance.objective(&stitching);
        Self {
            stitching,
            objective,
            status,
            violations,
        }
    }

    /// The proven upper bound of the component.
    fn bound(&self) -> Option<Objective> {
        match self.status {
            Status::Optimal { .. } => Some(self.objective),
            Status::Bounded(bound) => Some(bound),
            Status::Valid | Status::Invalid => None,
        }
    }
}

/// The result of a solver.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Solved {
    /// One entry per connected component, in the order of
    /// [`Container::components`](huddle_problem::model::Container::components). A container without
    /// nodes has one component, with nothing stitched.
    pub components: Vec<SolvedComponent>,
    /// Position in `components` of the best stitching: valid ones first, then by
    /// [`Stitching::rank`].
    pub headline: usize,
    /// Number of steps taken.
    pub steps: u64,
}

impl Solved {
    /// The result from at least one component.
    pub fn new(components: Vec<SolvedComponent>, steps: u64) -> Self {
        let rank = |component: &SolvedComponent| {
            (
                component.status == Status::Invalid,
                component.stitching.rank(component.objective),
            )
        };
        let headline = components.iter().map(rank).position_min().unwrap_or(0);
        Self {
            components,
            headline,
            steps,
        }
    }

    /// Solves each connected component, given by its number and its nodes, within limits for all
    /// together. A container without nodes has one empty component.
    pub(crate) fn by_component(
        container: &Container,
        mut meter: Meter,
        mut solve: impl FnMut(u64, &[ContainerId], &mut Meter) -> SolvedComponent,
    ) -> Self {
        let components = if container.components().is_empty() {
            &[Vec::new()]
        } else {
            container.components()
        };
        let components = (0..)
            .zip(components)
            .map(|(number, nodes)| solve(number, nodes, &mut meter))
            .collect();
        Self::new(components, meter.steps())
    }

    /// The best stitching of all components.
    pub fn stitching(&self) -> &Stitching {
        &self.components[self.headline].stitching
    }

    /// The value of this stitching.
    pub fn objective(&self) -> Objective {
        self.components[self.headline].objective
    }

    /// The welfare of this stitching.
    pub fn welfare(&self) -> Credits {
        self.objective().welfare
    }

    /// The upper bound over all components; `None` if any component has none.
    pub fn bound(&self) -> Option<Objective> {
        self.components
            .iter()
            .map(SolvedComponent::bound)
            .collect::<Option<Vec<_>>>()?
            .into_iter()
            .max()
    }

    /// What is proven about this stitching. It is optimal only if no other component can have a
    /// better one.
    pub fn status(&self) -> Status {
        let own = &self.components[self.headline];
        // A bound is on the welfare. Routes that reach it may still be longer than others.
        let is_open = |it: &SolvedComponent| {
            matches!(it.status, Status::Bounded(_)) && !it.stitching.order().is_empty()
        };
        match (own.status, self.bound()) {
            (Status::Invalid, _) => Status::Invalid,
            (_, None) => Status::Valid,
            (_, Some(bound)) if bound != own.objective => Status::Bounded(bound),
            (_, Some(bound)) if self.components.iter().any(is_open) => Status::Bounded(bound),
            (status, _) => Status::Optimal {
                lowest: status == Status::Optimal { lowest: true },
            },
        }
    }
}
