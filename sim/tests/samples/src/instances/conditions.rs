//! Random conditions of every kind.

use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Credits, Enforce, Ordering,
    Places, RequestId, TYPE_ATTRIBUTE, Test, Value,
};
use huddle_solver::instances::{GROUPINGS, RANK, members, type_pattern};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::Mix;

/// Random conditions for this many request nodes and container types, in random order.
pub(super) fn conditions(
    source: &mut ChaCha8Rng,
    mix: &Mix,
    requests: u32,
    types: u32,
) -> Vec<Condition> {
    let mut conditions: Vec<Condition> = Vec::new();
    for _ in 0..source.random_range(mix.attribute_conditions.clone()) {
        conditions.push(Condition::Attribute(attribute_condition(
            source, mix, requests, types,
        )));
    }
    // A composition needs two request nodes.
    let compositions = if requests < 2 {
        0
    } else {
        source.random_range(mix.compositions.clone())
    };
    for _ in 0..compositions {
        let condition = Condition::Composition(composition_condition(source, mix, requests));
        let position = source.random_range(0..=conditions.len() as u32);
        conditions.insert(position as usize, condition);
    }
    conditions
}

fn attribute_condition(
    source: &mut ChaCha8Rng,
    mix: &Mix,
    requests: u32,
    types: u32,
) -> AttributeCondition {
    let node = RequestId(source.random_range(0..requests));
    if source.random_bool(mix.soft) {
        let test = comparison(source);
        let enforce = Enforce::Soft(Credits::ZERO);
        return AttributeCondition {
            node,
            attribute: RANK.to_owned(),
            test,
            enforce,
        };
    }
    let grouping = GROUPINGS[source.random_range(0..2_u32) as usize];
    let (attribute, test) = match source.random_range(0..7_u32) {
        0 => (grouping, Test::Eq(small(source))),
        1 => (grouping, Test::Neq(small(source))),
        2 => (grouping, Test::In(vec![small(source), small(source)])),
        3 => (grouping, Test::Exists),
        4 => (TYPE_ATTRIBUTE, Test::Regex(type_pattern(source, types))),
        _ => (RANK, comparison(source)),
    };
    AttributeCondition {
        node,
        attribute: attribute.to_owned(),
        test,
        enforce: Enforce::Hard,
    }
}

fn comparison(source: &mut ChaCha8Rng) -> Test {
    let orderings = [Ordering::Lt, Ordering::Lte, Ordering::Gt, Ordering::Gte];
    let ordering = orderings[source.random_range(0..4_u32) as usize];
    Test::Compare {
        ordering,
        threshold: f64::from(source.random_range(0..4_u32)),
    }
}

fn small(source: &mut ChaCha8Rng) -> Value {
    Value::Integer(i64::from(source.random_range(0..3_u32)))
}

fn composition_condition(
    source: &mut ChaCha8Rng,
    mix: &Mix,
    requests: u32,
) -> CompositionCondition {
    let attribute = GROUPINGS[source.random_range(0..2_u32) as usize].to_owned();
    let [same, diff, share, nshare] = [
        mix.kinds.same,
        mix.kinds.diff,
        mix.kinds.share,
        mix.kinds.nshare,
    ];
    let drawn = source.random_range(0..same + diff + share + nshare);
    let composition = if drawn < same {
        Composition::Same
    } else if drawn < same + diff {
        Composition::Diff
    } else if drawn < same + diff + share {
        Composition::Share(attribute)
    } else {
        Composition::Nshare(attribute)
    };
    let nodes = members(source, requests, requests);
    CompositionCondition {
        nodes,
        composition,
        enforce: Enforce::Hard,
    }
}

/// Random conditions of the kinds in [`Mix::further`].
pub(super) fn further(source: &mut ChaCha8Rng, count: u32, requests: u32) -> Vec<Condition> {
    let one = |source: &mut ChaCha8Rng| {
        let attribute = GROUPINGS[source.random_range(0..2_u32) as usize].to_owned();
        let soft = Enforce::Soft(Credits::from_micros(source.random_range(0..=6) * 500_000));
        let enforce = if source.random_bool(0.5) {
            soft
        } else {
            Enforce::Hard
        };
        let test = match source.random_range(0..12_u32) {
            0 => Some((Test::NotIn(vec![small(source), small(source)]), enforce)),
            1 => Some((Test::NotExists, soft)),
            2 => Some((Test::Eq(small(source)), soft)),
            _ if requests < 2 => Some((Test::In(vec![small(source)]), soft)),
            _ => None,
        };
        if let Some((test, enforce)) = test {
            let node = RequestId(source.random_range(0..requests));
            return Condition::Attribute(AttributeCondition {
                node,
                attribute,
                test,
                enforce,
            });
        }
        let some = source.random_bool(0.7).then(|| attribute.clone());
        let (composition, enforce) = match source.random_range(0..11_u32) {
            0 => (Composition::Same, soft),
            1 => (Composition::Diff, soft),
            2 => (Composition::Share(attribute), soft),
            3 => (Composition::Nshare(attribute), soft),
            4 | 5 => (
                Composition::AtMost {
                    attribute: some,
                    count: source.random_range(1..=2),
                },
                enforce,
            ),
            6 => (Composition::Together, Enforce::Hard),
            _ => {
                let skew = source.random_range(1..=2);
                let listed = some.is_some() && source.random_bool(0.3);
                let values = if listed {
                    vec![Value::Integer(0), Value::Integer(1)]
                } else {
                    Vec::new()
                };
                (
                    Composition::Spread {
                        attribute: some,
                        skew,
                        values,
                        among: Places::default(),
                    },
                    enforce,
                )
            }
        };
        let nodes = members(source, requests, requests);
        Condition::Composition(CompositionCondition {
            nodes,
            composition,
            enforce,
        })
    };
    (0..count).map(|_| one(source)).collect()
}
