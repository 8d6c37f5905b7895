//! Shortens names that are too wide for their place, and keeps them distinguishable.
//!
//! Host names often differ only in a few letters in the middle (`worker-07.fra1.example.net`). So a
//! name loses the domain that it shares with others, or its middle, or another part if the rest
//! would also match another name.

use super::{Face, clean, visible};

/// The least number of letters of a useful beginning or end.
const MIN_LETTERS: usize = 3;
/// Maximum number of other names from which a shortened name must differ.
const MAX_OTHERS: usize = 500;

impl Face {
    /// As [`Face::shorten`], for a name among others. The shortened name differs from all others,
    /// if the width allows it.
    pub fn shorten_among(self, name: &str, others: &[impl AsRef<str>], width: f64) -> String {
        let shown = visible(name);
        if self.width(&shown) <= width {
            return shown;
        }
        let others = others
            .iter()
            .map(AsRef::as_ref)
            .take(MAX_OTHERS)
            .filter(|other| *other != name);
        let name = LongName {
            letters: shown.chars().collect(),
            ends: self.ends(&shown),
            others: others.map(|other| clean(other).chars().collect()).collect(),
        };
        let ellipsis = self.width("…");
        let mut max_width = width;
        loop {
            let short = name.shortened(max_width, ellipsis);
            if short.is_empty() || self.width(&short) <= width {
                return short;
            }
            // Beside the ellipsis, letters have other kerning or wider forms than in the name.
            max_width -= self.size / 2.0;
        }
    }
}

/// A name to be shortened, and those from which it must differ.
struct LongName {
    letters: Vec<char>,
    /// Width of the first 0, 1, 2, ... letters.
    ends: Vec<f64>,
    others: Vec<Vec<char>>,
}

/// The beginning and the end of a name.
type Halves<'a> = (&'a [char], &'a [char]);

impl LongName {
    /// Keeps as many letters of the beginning and the end as fit, or a part that no other name has.
    /// Empty if not even a letter fits.
    fn shortened(&self, width: f64, ellipsis: f64) -> String {
        let mut splits = self.splits(width - ellipsis);
        splits
            .sort_by_key(|(head, tail)| (head.len().abs_diff(tail.len()), head.len() < tail.len()));
        let is_own = |(head, tail): &Halves<'_>| {
            let matches = |other: &Vec<char>| {
                other
                    .strip_prefix(*head)
                    .is_some_and(|rest| rest.ends_with(tail))
            };
            !self.others.iter().any(matches)
        };
        let is_even = |(head, tail): &Halves<'_>| head.len().min(tail.len()) >= MIN_LETTERS;
        let even = self
            .hosts(width - ellipsis)
            .chain(splits.iter().copied().filter(is_even))
            .find(is_own);
        // If only a very short beginning or end fits, a part from the middle is more useful.
        let middle = || {
            Some(format!(
                "…{}…",
                trimmed(self.middle(width - 2.0 * ellipsis)?)
            ))
        };
        let joined = |(head, tail): Halves<'_>| format!("{}…{}", trimmed(head), trimmed(tail));
        let uneven = || {
            splits
                .iter()
                .copied()
                .find(is_own)
                .or(splits.first().copied())
                .map(joined)
        };
        even.map(joined)
            .or_else(middle)
            .or_else(uneven)
            .unwrap_or_default()
    }

    /// The name before its first dot, and with it, if another name continues in the same way.
    fn hosts(&self, max_width: f64) -> impl Iterator<Item = Halves<'_>> {
        let dot = self
            .letters
            .iter()
            .position(|letter| *letter == '.')
            .filter(|dot| *dot > 0);
        let is_shared = |dot: &usize| {
            self.others
                .iter()
                .any(|other| other.ends_with(&self.letters[*dot..]))
        };
        let ends = dot
            .filter(is_shared)
            .into_iter()
            .flat_map(|dot| [dot, dot + 1]);
        ends.filter(move |end| self.ends[*end] <= max_width)
            .map(|end| (&self.letters[..end], &self.letters[..0]))
    }

    /// All beginnings and ends that fit together.
    fn splits(&self, max_width: f64) -> Vec<Halves<'_>> {
        let whole = self.ends[self.letters.len()];
        let split = |head: usize| {
            let from = self
                .ends
                .partition_point(|end| whole - end > max_width - self.ends[head]);
            (&self.letters[..head], &self.letters[from.max(head + 1)..])
        };
        let heads = (0..self.letters.len()).take_while(|head| self.ends[*head] <= max_width);
        heads
            .map(split)
            .filter(|(head, tail)| head.len() + tail.len() > 0)
            .collect()
    }

    /// A part from the middle that no other name has. It is as wide as possible, and ends or begins
    /// with the first or the last letter in which the name differs from the most similar ones.
    fn middle(&self, max_width: f64) -> Option<&[char]> {
        let letters = &self.letters;
        let ends = &self.ends;
        let others = self.others.iter();
        let is_same = |(one, other): &(&char, &char)| one == other;
        let before = others
            .clone()
            .map(|other| letters.iter().zip(other).take_while(is_same).count());
        let after = others.map(|other| {
            letters
                .iter()
                .rev()
                .zip(other.iter().rev())
                .take_while(is_same)
                .count()
        });
        let first = before.max()?.min(letters.len() - 1);
        let last = (letters.len() - 1).saturating_sub(after.max()?);
        let ending =
            |until: usize| ends.partition_point(|end| ends[until] - end > max_width)..until;
        let beginning = |from: usize| {
            from..ends
                .partition_point(|end| end - ends[from] <= max_width)
                .saturating_sub(1)
        };
        let parts = [
            ending(first.max(last) + 1),
            ending(first + 1),
            beginning(first.min(last)),
        ];
        let mut parts = parts
            .into_iter()
            .filter(|part| !part.is_empty())
            .map(|part| &letters[part]);
        parts.find(|part| {
            !self
                .others
                .iter()
                .any(|other| other.windows(part.len()).any(|same| same == *part))
        })
    }
}

/// Letters as they stand beside an ellipsis: without a space or a second ellipsis.
fn trimmed(letters: &[char]) -> String {
    letters
        .iter()
        .collect::<String>()
        .trim_matches([' ', '…'])
        .to_owned()
}

#[cfg(test)]
mod tests {
    use super::Face;
    use std::collections::BTreeSet;

    #[test]
    fn a_shortened_name_keeps_its_beginning_and_its_end() {
        let short = Face::new(11.0).shorten("shop-checkout-frontend-service-blue", 110.0);
        assert!(
            short.starts_with("shop-") && short.ends_with("-blue") && short.contains('…'),
            "{short}"
        );
        assert!(Face::new(11.0).width(&short) <= 110.0, "{short}");
    }

    #[test]
    fn names_that_differ_in_the_middle_stay_distinct() {
        let hosts: Vec<String> = (0..24)
            .map(|host| format!("prod-eu-central-worker-{host:02}.fra1.example.net"))
            .collect();
        let others: Vec<&str> = hosts.iter().map(String::as_str).collect();
        for width in [40.0, 60.0, 74.0, 110.0, 150.0, 180.0] {
            let shorts = hosts
                .iter()
                .map(|host| Face::new(11.0).shorten_among(host, &others, width));
            let shorts: BTreeSet<String> = shorts.collect();
            assert_eq!(shorts.len(), hosts.len(), "{width}: {shorts:?}");
            assert!(
                shorts
                    .iter()
                    .all(|short| Face::new(11.0).width(short) <= width),
                "{width}: {shorts:?}"
            );
        }
    }

    #[test]
    fn a_shared_domain_is_left_out_first() {
        let hosts = [
            "ip-10-0-1-1.eu-west.internal",
            "ip-10-0-1-14.eu-west.internal",
        ];
        assert_eq!(
            Face::new(11.0).shorten_among(hosts[0], &hosts, 110.0),
            "ip-10-0-1-1.…"
        );
        assert_eq!(
            Face::new(11.0).shorten_among(hosts[1], &hosts, 110.0),
            "ip-10-0-1-14…"
        );
        assert!(
            Face::new(11.0)
                .shorten_among(hosts[0], &["other.net"], 110.0)
                .ends_with("nal")
        );
    }

    #[test]
    fn without_space_nothing_is_kept() {
        for width in [-5.0, 0.0, 3.0, 12.0, 20.0] {
            let short =
                Face::new(11.0).shorten_among("worker-07", &["worker-08", "worker-17", "x"], width);
            assert!(
                short.is_empty() || Face::new(11.0).width(&short) <= width,
                "{width}: {short}"
            );
        }
    }

    #[test]
    fn a_name_that_is_already_shortened_gets_no_second_ellipsis() {
        let short = Face::new(11.0).shorten(&format!("{}…{}", "a".repeat(9), "b".repeat(9)), 100.0);
        assert_eq!(short.matches('…').count(), 1, "{short}");
        assert!(!Face::new(11.0).cut("one two three…", 60.0).contains("……"));
    }
}
