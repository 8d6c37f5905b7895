//! Amounts of resources, such as `500m` or `2Gi`.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{self, Deserialize, Deserializer, Visitor};

/// Thousandths of a core, a byte or a unit, rounded up as Kubernetes does it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub(super) struct Quantity(pub i128);

/// Amounts by resource, with the names of Kubernetes.
pub(super) type Amounts = BTreeMap<String, Quantity>;

/// Whether the first amounts have more of some resource than the others, or one that those lack.
pub(super) fn exceeds(amounts: &Amounts, others: &Amounts) -> bool {
    amounts
        .iter()
        .any(|(resource, amount)| others.get(resource) < Some(amount))
}

/// Combines amounts resource by resource; missing ones are 0.
pub(super) fn combined(
    mut amounts: Amounts,
    other: &Amounts,
    combine: fn(i128, i128) -> i128,
) -> Amounts {
    for (resource, amount) in other {
        let known = amounts.entry(resource.clone()).or_default();
        known.0 = combine(known.0, amount.0);
    }
    amounts
}

/// Suffixes for the powers of 1024, from the first.
const BINARY: [&str; 6] = ["Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

/// The other suffixes, and what they stand for.
const DECIMAL: [&str; 10] = ["n", "u", "m", "k", "M", "G", "T", "P", "E", ""];
const DECIMAL_FACTORS: [f64; 10] = [1e-9, 1e-6, 1e-3, 1e3, 1e6, 1e9, 1e12, 1e15, 1e18, 1.0];

const MIB: i128 = 1 << 20;

impl Quantity {
    /// One core, byte or unit.
    pub const ONE: Self = Self(1000);

    /// Reads a number that is not negative, with an optional suffix, or with an exponent.
    pub fn parse(text: &str) -> Option<Self> {
        let binary = BINARY
            .into_iter()
            .zip((1..).map(|power| (1_u64 << (10 * power)) as f64));
        binary
            .chain(DECIMAL.into_iter().zip(DECIMAL_FACTORS))
            .find_map(|(suffix, factor)| {
                let number = text.strip_suffix(suffix)?;
                let is_plain = number
                    .bytes()
                    .all(|byte| byte.is_ascii_digit() || b"+-.eE".contains(&byte));
                let number: f64 = number
                    .parse()
                    .ok()
                    .filter(|number| is_plain && *number >= 0.0)?;
                let thousandths = number * factor * 1000.0;
                let nearest = thousandths.round();
                // What is off by less comes from the binary notation of decimals.
                let is_whole = (thousandths - nearest).abs() <= nearest.abs() * 1e-12;
                Some(Self(if is_whole {
                    nearest
                } else {
                    thousandths.ceil()
                } as i128))
            })
    }

    /// The number as scenarios have it: in MiB if it `is_bytes`, and otherwise as it is counted.
    /// Scenarios count in millionths, and a millionth of a MiB is about a byte. What a node has,
    /// `is_supply`, is rounded up and a demand down, so that two pods of `500M` fit on a node of
    /// `1G`. Pods that are too large by a byte each may fit, too.
    pub fn shown(self, is_bytes: bool, is_supply: bool) -> f64 {
        if !is_bytes {
            return self.0 as f64 / 1000.0;
        }
        let millionths =
            self.0
                .saturating_mul(1000)
                .saturating_add(if is_supply { MIB - 1 } else { 0 })
                / MIB;
        // A pod that asks for a single one still needs a node that has some.
        millionths.max(self.0.signum()) as f64 / 1e6
    }
}

/// Whether a resource is counted in bytes. Of one that is not built in, such as
/// `kubernetes.io/batch-memory`, only a large amount tells so.
pub(super) fn is_bytes(resource: &str, amount: Quantity) -> bool {
    ["memory", "ephemeral-storage"].contains(&resource)
        || resource.starts_with("hugepages-")
        || (!["cpu", "pods"].contains(&resource) && amount.0 >= 64 * MIB * Quantity::ONE.0)
}

impl<'de> Deserialize<'de> for Quantity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(QuantityVisitor)
    }
}

struct QuantityVisitor;

impl Visitor<'_> for QuantityVisitor {
    type Value = Quantity;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an amount, such as `2`, `500m` or `1Gi`")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Quantity, E> {
        Quantity::parse(text.trim())
            .ok_or_else(|| E::invalid_type(de::Unexpected::Str(text), &self))
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Quantity, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Quantity, E> {
        self.visit_str(&number.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_read_as_kubernetes_reads_them() {
        let thousandths = |text| Quantity::parse(text).map(|quantity| quantity.0);
        assert_eq!(thousandths("100m"), Some(100));
        assert_eq!(thousandths("0.57"), Some(570));
        assert_eq!(thousandths("1.5Gi"), Some(1_610_612_736_000));
        assert_eq!(thousandths("2e3"), Some(2_000_000));
        assert_eq!(thousandths("2E"), Some(2_000_000_000_000_000_000_000));
        assert_eq!(thousandths("1500u"), Some(2));
        for text in ["", "m", "1 Gi", "1GB", "inf", "x", "-1"] {
            assert_eq!(thousandths(text), None, "{text}");
        }
    }

    #[test]
    fn rounding_takes_no_room_away() {
        let memory = |text: &str, is_supply| Quantity::parse(text).unwrap().shown(true, is_supply);
        assert_eq!(memory("32886000Ki", true), 32_115.234_375);
        assert_eq!(
            [memory("64M", false), memory("64M", true)],
            [61.035_156, 61.035_157]
        );
        assert_eq!([memory("64Mi", false), memory("64Mi", true)], [64.0; 2]);
    }
}
