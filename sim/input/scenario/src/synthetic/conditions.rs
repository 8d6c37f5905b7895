//! Random conditions of given kinds; on request, all of them are met by a given stitching.

use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Container, Credits, Enforce,
    Ordering, RequestId, Stitching, TYPE_ATTRIBUTE, Test, Value,
};
use huddle_solver::instances::{GROUPINGS, RANK, members, type_pattern};
use itertools::Itertools;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::Recipe;
use super::container::MAX_RANK;

/// A kind of attribute condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TestKind {
    /// Equal to a value.
    Eq,
    /// Not equal to a value.
    Neq,
    /// Less than a number.
    Lt,
    /// At most a number.
    Lte,
    /// More than a number.
    Gt,
    /// At least a number.
    Gte,
    /// A pattern.
    Regex,
    /// One of two values.
    In,
    /// The attribute is there.
    Exists,
}

impl TestKind {
    /// All of them.
    pub const ALL: [Self; 9] = [
        Self::Eq,
        Self::Neq,
        Self::Lt,
        Self::Lte,
        Self::Gt,
        Self::Gte,
        Self::Regex,
        Self::In,
        Self::Exists,
    ];

    /// Its key in a scenario.
    pub fn key(self) -> &'static str {
        match self {
            Self::Eq => "eq",
            Self::Neq => "neq",
            Self::Lt => "lt",
            Self::Lte => "lte",
            Self::Gt => "gt",
            Self::Gte => "gte",
            Self::Regex => "regex",
            Self::In => "in",
            Self::Exists => "exists",
        }
    }
}

/// A kind of composition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CompositionKind {
    /// One container node for all.
    Same,
    /// Different container nodes.
    Diff,
    /// One value of an attribute.
    Share,
    /// Different values of an attribute.
    Nshare,
}

impl CompositionKind {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::Same, Self::Diff, Self::Share, Self::Nshare];

    /// Its key in a scenario.
    pub fn key(self) -> &'static str {
        match self {
            Self::Same => "same",
            Self::Diff => "diff",
            Self::Share => "share",
            Self::Nshare => "nshare",
        }
    }
}

/// The maximum number of request nodes in one composition.
const MAX_MEMBERS: u32 = 3;

/// How many conditions of a kind are sampled before giving up on one that is met.
const MAX_DRAWS: u32 = 500;

/// Conditions that are all met; `None` after too many attempts.
pub(super) fn holding(
    source: &mut ChaCha8Rng,
    recipe: &Recipe,
    is_met: impl Fn(&Condition) -> bool,
) -> Option<Vec<Condition>> {
    let mut conditions = Vec::new();
    for _ in 0..recipe.conditions {
        let kind = kind(source, &recipe.tests);
        // Only one of all groups is the right one.
        let groups = if matches!(kind, TestKind::Eq | TestKind::In) {
            recipe.groups
        } else {
            0
        };
        let draws = MAX_DRAWS.saturating_mul(1 + groups / 100);
        conditions.push(
            (0..draws)
                .map(|_| attribute_condition(source, recipe, kind))
                .find(&is_met)?,
        );
    }
    for kind in &recipe.compositions {
        conditions.push(
            (0..MAX_DRAWS)
                .map(|_| composition_condition(source, recipe, *kind))
                .find(&is_met)?,
        );
    }
    Some(conditions)
}

/// Whether a complete stitching meets a condition.
pub(super) fn is_met(condition: &Condition, container: &Container, stitching: &Stitching) -> bool {
    match condition {
        Condition::Attribute(condition) => {
            let node = stitching.get(condition.node);
            node.is_some_and(|node| {
                condition.admits(container.attribute(node, &condition.attribute))
            })
        }
        Condition::Composition(condition) => condition.broken_by(stitching, container).is_none(),
    }
}

fn kind(source: &mut ChaCha8Rng, weights: &[(TestKind, u32)]) -> TestKind {
    let sum = |count: usize| {
        weights[..count]
            .iter()
            .map(|(_, weight)| u64::from(*weight))
            .sum::<u64>()
    };
    let generated = source.random_range(0..sum(weights.len()));
    weights[(1..weights.len())
        .take_while(|count| sum(*count) <= generated)
        .count()]
    .0
}

fn attribute_condition(source: &mut ChaCha8Rng, recipe: &Recipe, kind: TestKind) -> Condition {
    let node = RequestId(source.random_range(0..recipe.requests));
    let grouping = GROUPINGS[source.random_range(0..2_u32) as usize];
    let mut group = || Value::Integer(i64::from(source.random_range(0..recipe.groups)));
    let (attribute, test) = match kind {
        TestKind::Eq => (grouping, Test::Eq(group())),
        TestKind::Neq => (grouping, Test::Neq(group())),
        TestKind::In => (
            grouping,
            Test::In([group(), group()].into_iter().dedup().collect()),
        ),
        TestKind::Exists => (grouping, Test::Exists),
        TestKind::Regex => (
            TYPE_ATTRIBUTE,
            Test::Regex(type_pattern(source, recipe.types)),
        ),
        TestKind::Lt => (RANK, comparison(source, Ordering::Lt)),
        TestKind::Lte => (RANK, comparison(source, Ordering::Lte)),
        TestKind::Gt => (RANK, comparison(source, Ordering::Gt)),
        TestKind::Gte => (RANK, comparison(source, Ordering::Gte)),
    };
    let is_soft = matches!(test, Test::Compare { .. }) && source.random_bool(recipe.soft);
    let enforce = if is_soft {
        Enforce::Soft(Credits::ZERO)
    } else {
        Enforce::Hard
    };
    Condition::Attribute(AttributeCondition {
        node,
        attribute: attribute.to_owned(),
        test,
        enforce,
    })
}

/// A comparison of a rank that about half of the nodes or more meet.
fn comparison(source: &mut ChaCha8Rng, ordering: Ordering) -> Test {
    let half = MAX_RANK / 2;
    let threshold = match ordering {
        Ordering::Lt | Ordering::Lte => source.random_range(half..=MAX_RANK),
        Ordering::Gt | Ordering::Gte => source.random_range(0..=half),
    };
    Test::Compare {
        ordering,
        threshold: f64::from(threshold),
    }
}

fn composition_condition(
    source: &mut ChaCha8Rng,
    recipe: &Recipe,
    kind: CompositionKind,
) -> Condition {
    let nodes = members(source, recipe.requests, recipe.requests.min(MAX_MEMBERS));
    let attribute = GROUPINGS[source.random_range(0..2_u32) as usize].to_owned();
    let composition = match kind {
        CompositionKind::Same => Composition::Same,
        CompositionKind::Diff => Composition::Diff,
        CompositionKind::Share => Composition::Share(attribute),
        CompositionKind::Nshare => Composition::Nshare(attribute),
    };
    Condition::Composition(CompositionCondition {
        nodes,
        composition,
        enforce: Enforce::Hard,
    })
}
