//! Attributes for the nodes or edges of a graph: one value for each, sampled or listed.
//!
//! The scenario lists them under `container.attributes` and `container.edge_attributes`; they
//! replace values that the graph already has. Each attribute has its own random stream, chosen by a
//! hash of its name, and takes one draw per node in node order. So adding an attribute changes no
//! other attribute, and adding nodes at the end changes no earlier node. The same holds for edges.

use huddle_problem::model::{ContainerBuilder, ContainerId, Value};
use huddle_problem::random::{self, Purpose};
use rand_chacha::rand_core::Rng;

/// How the values of one attribute are found. Lists are not empty, and numbers are finite.
#[derive(Clone, Debug)]
pub enum Overlay {
    /// One of these, sampled by weight; weights are at least 0 and not all 0.
    Choice(Vec<(Value, f64)>),
    /// An integer uniform between two, both included.
    UniformInt(i64, i64),
    /// A float uniform between two.
    Uniform(f64, f64),
    /// A float of the normal distribution.
    Normal {
        /// Mean.
        mean: f64,
        /// Standard deviation, at least 0.
        deviation: f64,
    },
    /// A float of the exponential distribution.
    Exponential {
        /// Mean, above 0.
        mean: f64,
    },
    /// These in turn, from the first node on.
    Cycle(Vec<Value>),
    /// The same for all.
    Constant(Value),
    /// Listed; other nodes keep their values. When a node is listed twice, the later value counts.
    ByNode(Vec<(ContainerId, Value)>),
    /// As another attribute; nodes without that keep their values.
    Copy(String),
}

/// Gives an attribute to the nodes added so far.
///
/// # Errors
/// When the overlay has values that do not fit; no node is changed then.
pub fn lay(
    builder: &mut ContainerBuilder,
    attribute: &str,
    overlay: &Overlay,
    seed: u64,
) -> Result<(), OverlayError> {
    let values = match overlay {
        Overlay::ByNode(listed) => listed.clone(),
        Overlay::Copy(other) => builder
            .values(other)
            .map(|(node, value)| (node, value.clone()))
            .collect(),
        _ => {
            let stream = random::stream(seed, Purpose::Attributes, name_hash(attribute));
            let values = sample(overlay, builder.len(), stream)?;
            builder.nodes().zip(values).collect()
        }
    };
    for (node, value) in values {
        builder.attribute(node, attribute, value);
    }
    Ok(())
}

/// Gives an attribute to the edges added so far.
///
/// # Errors
/// When the overlay has values that do not fit, or lists nodes; no edge is changed then.
pub fn lay_on_edges(
    builder: &mut ContainerBuilder,
    attribute: &str,
    overlay: &Overlay,
    seed: u64,
) -> Result<(), OverlayError> {
    let edges = builder.edges();
    let values: Vec<Option<Value>> = if let Overlay::Copy(other) = overlay {
        let copies = edges.iter().map(|edge| edge.attributes.get(other).cloned());
        copies.collect()
    } else {
        let stream = random::stream(seed, Purpose::EdgeAttributes, name_hash(attribute));
        let values = sample(overlay, edges.len(), stream)?;
        values.into_iter().map(Some).collect()
    };
    for (edge, value) in values.into_iter().enumerate() {
        if let Some(value) = value {
            builder.edge_attribute(edge, attribute, value);
        }
    }
    Ok(())
}

/// So many values of an overlay that needs no graph.
///
/// # Errors
/// When the overlay has values that do not fit, or refers to nodes or other attributes.
fn sample(
    overlay: &Overlay,
    count: usize,
    mut stream: impl Rng,
) -> Result<Vec<Value>, OverlayError> {
    check(overlay)?;
    // Each value follows from its position and 64 random bits.
    let mut sample = |value: &dyn Fn(usize, u64) -> Value| -> Vec<Value> {
        (0..count)
            .map(|position| value(position, stream.next_u64()))
            .collect()
    };
    Ok(match *overlay {
        Overlay::Choice(ref choices) => {
            let mut thresholds: Vec<f64> = choices.iter().map(|(_, weight)| *weight).collect();
            for position in 1..thresholds.len() {
                thresholds[position] += thresholds[position - 1];
            }
            sample(&|_, bits| choices[chosen(&thresholds, bits)].0.clone())
        }
        Overlay::UniformInt(least, most) => {
            sample(&|_, bits| random::uniform_integer(least, most, bits).into())
        }
        Overlay::Uniform(least, most) => sample(&|_, bits| {
            let share = random::unit(bits);
            Value::Float((least * (1.0 - share) + most * share).clamp(least, most))
        }),
        Overlay::Normal { mean, deviation } => {
            sample(&|_, bits| finite(mean + deviation * random::standard_normal(bits)))
        }
        Overlay::Exponential { mean } => {
            sample(&|_, bits| finite(mean * random::exponential(bits)))
        }
        Overlay::Cycle(ref values) => {
            sample(&|position, _| values[position % values.len()].clone())
        }
        Overlay::Constant(ref value) => sample(&|_, _| value.clone()),
        Overlay::ByNode(_) => return Err(OverlayError::NotHere("by_node")),
        Overlay::Copy(_) => return Err(OverlayError::NotHere("attribute")),
    })
}

/// Limits the tails of a distribution to the range of floats.
fn finite(number: f64) -> Value {
    Value::Float(number.clamp(f64::MIN, f64::MAX))
}

/// The first entry whose cumulative weight lies above the draw: entries of weight 0 are never
/// chosen.
fn chosen(thresholds: &[f64], bits: u64) -> usize {
    let total = thresholds[thresholds.len() - 1];
    let draw = random::unit(bits) * total;
    // Rounding may lift a draw to the total; it then belongs to the last entry with a weight.
    let last = thresholds.partition_point(|sum| *sum < total);
    thresholds.partition_point(|sum| *sum <= draw).min(last)
}

/// FNV-1a over the bytes of the name, 64 bits (Fowler, Noll, Vo; RFC 9923): outcomes by seed depend
/// on it, so it must not change.
fn name_hash(attribute: &str) -> u64 {
    attribute.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    })
}

/// Why an [`Overlay`] is not a valid distribution.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
pub enum OverlayError {
    /// No value of a choice can be sampled.
    #[error("all weights are 0; at least one must be positive")]
    ZeroWeights,
    /// The weights of a choice add up to infinity.
    #[error("the sum of the weights is too large")]
    WeightOverflow,
    /// A uniform distribution has these bounds, of which the first is greater.
    #[error("the lower bound {0} exceeds the upper bound {1}")]
    EmptyRange(Value, Value),
    /// A normal distribution has this standard deviation.
    #[error("the standard deviation is {0}; it must be at least 0")]
    NegativeDeviation(f64),
    /// An exponential distribution has this mean.
    #[error("the mean is {0}; it must be greater than 0")]
    NonPositiveMean(f64),
    /// The overlay with this key refers to nodes or attributes where there are none.
    #[error("`{0}` cannot be used here; give a distribution, `cycle` or `constant`")]
    NotHere(&'static str),
}

/// Checks what the schema cannot express: relations between numbers, and exclusive bounds.
fn check(overlay: &Overlay) -> Result<(), OverlayError> {
    match *overlay {
        Overlay::Choice(ref choices) => match choices.iter().map(|(_, weight)| weight).sum::<f64>()
        {
            0.0 => Err(OverlayError::ZeroWeights),
            total if total.is_finite() => Ok(()),
            _ => Err(OverlayError::WeightOverflow),
        },
        Overlay::UniformInt(min, max) if min > max => {
            Err(OverlayError::EmptyRange(min.into(), max.into()))
        }
        Overlay::Uniform(min, max) if min > max => {
            Err(OverlayError::EmptyRange(min.into(), max.into()))
        }
        Overlay::Normal { deviation, .. } if deviation < 0.0 => {
            Err(OverlayError::NegativeDeviation(deviation))
        }
        Overlay::Exponential { mean } if mean <= 0.0 => Err(OverlayError::NonPositiveMean(mean)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::generate::{Topology, generate};
    use huddle_problem::model::Container;

    const NODES: u32 = 20_000;

    fn laid(attribute: &str, overlay: &Overlay) -> Vec<Value> {
        let container = overlaid(&[(attribute, overlay)]);
        container
            .nodes()
            .map(|node| container.attribute(node, attribute).expect("laid").clone())
            .collect()
    }

    fn overlaid(overlays: &[(&str, &Overlay)]) -> Container {
        let mut builder = generate(&Topology::Path { nodes: NODES }, false, 0);
        for (attribute, overlay) in overlays {
            lay(&mut builder, attribute, overlay, 42).expect("the overlay fits");
        }
        builder.build()
    }

    fn mean(values: &[Value]) -> f64 {
        values.iter().filter_map(Value::number).sum::<f64>() / values.len() as f64
    }

    fn share(values: &[Value], of: impl Into<Value>) -> f64 {
        let of = of.into();
        values.iter().filter(|value| **value == of).count() as f64 / values.len() as f64
    }

    #[test]
    fn a_choice_follows_its_weights_and_never_takes_a_weight_of_zero() {
        let choices = [("a", 3.0), ("none", 0.0), ("b", 1.0), ("last", 0.0)];
        let choices = choices.map(|(value, weight)| (Value::from(value), weight));
        let values = laid("type", &Overlay::Choice(choices.to_vec()));
        assert!((share(&values, "a") - 0.75).abs() < 0.02);
        assert!((share(&values, "b") - 0.25).abs() < 0.02);
        assert_eq!(share(&values, "none") + share(&values, "last"), 0.0);
        assert_eq!(chosen(&[0.0, 2.0, 2.0], u64::MAX), 1);
        assert_eq!(chosen(&[0.0, 2.0, 2.0], 0), 1);
    }

    #[test]
    fn drawn_numbers_have_the_means_and_bounds_of_their_distributions() {
        let integers = laid("rank", &Overlay::UniformInt(0, 9));
        assert!((mean(&integers) - 4.5).abs() < 0.1);
        assert!((0..=9).all(|digit| (share(&integers, digit) - 0.1).abs() < 0.02));
        let floats = laid("load", &Overlay::Uniform(-1.0, 3.0));
        assert!((mean(&floats) - 1.0).abs() < 0.05);
        assert!(
            floats
                .iter()
                .all(|value| (-1.0..=3.0).contains(&value.number().unwrap()))
        );
        assert!(
            (mean(&laid(
                "cpu",
                &Overlay::Normal {
                    mean: 8.0,
                    deviation: 2.0
                }
            )) - 8.0)
                .abs()
                < 0.1
        );
        assert!((mean(&laid("wait", &Overlay::Exponential { mean: 5.0 })) - 5.0).abs() < 0.2);
    }

    #[test]
    fn a_cycle_starts_again_after_its_last_value_and_a_constant_is_everywhere() {
        let values = laid(
            "type",
            &Overlay::Cycle(vec!["a".into(), "b".into(), "c".into()]),
        );
        assert_eq!(
            values[..4],
            ["a".into(), "b".into(), "c".into(), Value::from("a")]
        );
        assert_eq!(
            share(&laid("on", &Overlay::Constant(true.into())), true),
            1.0
        );
    }

    #[test]
    fn listed_values_replace_those_of_their_nodes_only() {
        let all = Overlay::Constant(1.into());
        let some = Overlay::ByNode(vec![(ContainerId(3), "three".into())]);
        let container = overlaid(&[("rank", &all), ("rank", &some), ("label", &some)]);
        assert_eq!(
            container.attribute(ContainerId(3), "rank"),
            Some(&"three".into())
        );
        assert_eq!(container.attribute(ContainerId(4), "rank"), Some(&1.into()));
        assert_eq!(container.attribute(ContainerId(4), "label"), None);
    }

    #[test]
    fn an_attribute_changes_no_other_and_differs_from_another_of_the_same_overlay() {
        let sample = Overlay::UniformInt(0, 1_000_000);
        let alone = overlaid(&[("cpu", &sample)]);
        let both = overlaid(&[("rank", &sample), ("cpu", &sample)]);
        assert_eq!(alone.column("cpu"), both.column("cpu"));
        assert_ne!(both.column("rank"), both.column("cpu"));
    }

    #[test]
    fn the_first_values_are_the_same_on_every_machine() {
        let choices = ["a", "b"].map(|value| (Value::from(value), 1.0)).to_vec();
        let first = |overlay| laid("type", &overlay)[..4].to_vec();
        insta::assert_debug_snapshot!([
            first(Overlay::Choice(choices)),
            first(Overlay::UniformInt(0, 9)),
            first(Overlay::Uniform(0.0, 1.0)),
            first(Overlay::Normal {
                mean: 0.0,
                deviation: 1.0
            }),
            first(Overlay::Exponential { mean: 1.0 }),
        ]);
    }

    #[test]
    fn names_hash_to_the_published_values() {
        // From the test vectors of the reference implementation.
        assert_eq!(name_hash(""), 0xcbf2_9ce4_8422_2325);
        assert_eq!(name_hash("a"), 0xaf63_dc4c_8601_ec8c);
        assert_eq!(name_hash("foobar"), 0x8594_4171_f739_67e8);
    }

    #[test]
    fn invalid_overlays_are_refused_and_change_no_node() {
        let refused = [
            Overlay::Choice(vec![("a".into(), 0.0)]),
            Overlay::Choice(vec![("a".into(), f64::MAX), ("b".into(), f64::MAX)]),
            Overlay::UniformInt(3, 2),
            Overlay::Uniform(1.0, 0.5),
            Overlay::Normal {
                mean: 0.0,
                deviation: -1.0,
            },
            Overlay::Exponential { mean: 0.0 },
        ];
        let messages = refused.map(|overlay| {
            let mut builder = generate(&Topology::Path { nodes: 2 }, false, 0);
            let message = lay(&mut builder, "x", &overlay, 1)
                .expect_err("refused")
                .to_string();
            assert_eq!(builder.build().attributes().count(), 0);
            message.to_string()
        });
        insta::assert_snapshot!(messages.join("\n"));
    }
}
