//! How a set of bid numbers is stored: in one *part* per item, and one for the offers of links.
//!
//! A part is a sorted list or a bit set, depending on its density. Bids are numbered best first, so the
//! more a node knows, the closer its bids lie together, and the more of them one word holds.
//!
//! ```text
//! 3, 70, 900          a list of three words
//! 64, 65, 67, …, 95   a bit set of two words: where it begins (word 2), and 11…11011
//! ```
//!
//! All parts of a set follow each other in one slice, behind a directory.

use itertools::Either;

use super::super::problem::BidId;

const BITS: u32 = u32::BITS;

/// The words of the directory for each part: its start, its end, and the number of its members.
const ENTRY: usize = 3;

/// A word of a bit set is handled much faster than a number of a list. So a bit set may be this many
/// times as long as the inputs of a union, or as a long list that it replaces.
const MAX_DILUTION: usize = 4;

/// A part with fewer members is a bit set only if that is shorter.
const LONG_LIST: usize = 128;

/// The same for a difference, whose bit set need only be cleared, and is not scanned.
const MAX_MARKED_DILUTION: usize = 32;

/// Up to this many lists are merged one by one. A hub has more, and sorts them.
const MAX_MERGED_LISTS: usize = 6;

/// The members of a set that belong to one item.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Part<'a> {
    /// Ascending numbers.
    List(&'a [u32]),
    Bits(Bits<'a>),
}

/// A stretch of the bit set of all numbers. Its first and last words are not 0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Bits<'a> {
    first_word: usize,
    words: &'a [u32],
    len: usize,
}

impl<'a> Bits<'a> {
    fn contains(self, number: u32) -> bool {
        let position = ((number / BITS) as usize).wrapping_sub(self.first_word);
        let word = self.words.get(position).copied().unwrap_or(0);
        word >> (number % BITS) & 1 == 1
    }

    /// Its words from the one at this position of the whole bit set on.
    fn words_from(self, position: usize) -> &'a [u32] {
        let skipped = position - self.first_word;
        self.words.get(skipped..).unwrap_or_default()
    }

    fn ones(self) -> impl Iterator<Item = u32> + 'a {
        let words = self.words.iter().zip(self.first_word as u32..);
        words.flat_map(|(word, position)| {
            let mut rest = *word;
            (0..word.count_ones()).map(move |_| {
                let lowest = rest.trailing_zeros();
                rest &= rest - 1;
                position * BITS + lowest
            })
        })
    }
}

impl<'a> Part<'a> {
    pub const EMPTY: Self = Self::List(&[]);

    /// The part at a position of a set that a [`Writer`] has made.
    #[inline]
    pub fn of(set: &'a [u32], position: usize) -> Self {
        let Some(&[start, end, len]) = set.get(position * ENTRY..(position + 1) * ENTRY) else {
            // The empty set has no directory.
            return Self::EMPTY;
        };
        let stored = &set[start as usize..end as usize];
        if stored.len() == len as usize {
            return Self::List(stored);
        }
        Self::Bits(Bits {
            first_word: stored[0] as usize,
            words: &stored[1..],
            len: len as usize,
        })
    }

    /// The part with these `len` bits, without the empty words at both ends.
    fn trimmed(first_word: usize, words: &'a [u32], len: usize) -> Self {
        let is_used = |word: &u32| *word != 0;
        match (
            words.iter().position(is_used),
            words.iter().rposition(is_used),
        ) {
            (Some(first), Some(last)) => Self::Bits(Bits {
                first_word: first_word + first,
                words: &words[first..=last],
                len,
            }),
            _ => Self::EMPTY,
        }
    }

    pub fn len(self) -> usize {
        match self {
            Self::List(numbers) => numbers.len(),
            Self::Bits(bits) => bits.len,
        }
    }

    pub fn is_empty(self) -> bool {
        self.len() == 0
    }

    /// Its members, ascending: best first.
    pub fn iter(self) -> impl Iterator<Item = BidId> + 'a {
        match self {
            Self::List(numbers) => Either::Left(numbers.iter().copied().map(BidId)),
            Self::Bits(bits) => Either::Right(bits.ones().map(BidId)),
        }
    }

    /// Its highest number: the worst bid.
    pub fn last(self) -> Option<BidId> {
        let number = match self {
            Self::List(numbers) => *numbers.last()?,
            Self::Bits(bits) => self.span()[1] as u32 * BITS + bits.words.last()?.ilog2(),
        };
        Some(BidId(number))
    }

    /// Appends its members to a list.
    #[inline]
    pub fn append_to<T>(self, list: &mut Vec<T>, convert: impl Fn(u32) -> T) {
        match self {
            Self::List(numbers) => list.extend(numbers.iter().copied().map(convert)),
            Self::Bits(bits) => {
                let mut words = bits.words.iter();
                let mut next_base = bits.first_word as u32 * BITS;
                let mut rest = 0;
                // With a known length, the list need not check its capacity for each number.
                list.extend((0..bits.len).map(|_| {
                    while rest == 0 {
                        rest = *words.next().expect("it has `len` bits");
                        next_base += BITS;
                    }
                    let number = next_base - BITS + rest.trailing_zeros();
                    rest &= rest - 1;
                    convert(number)
                }));
            }
        }
    }

    pub fn contains(self, id: BidId) -> bool {
        match self {
            Self::List(numbers) => numbers.binary_search(&id.0).is_ok(),
            Self::Bits(bits) => bits.contains(id.0),
        }
    }

    /// The positions of the first and the last word that it has as a bit set. It is not empty.
    fn span(self) -> [usize; 2] {
        match self {
            Self::List(numbers) => {
                let last = numbers[numbers.len() - 1];
                [(numbers[0] / BITS) as usize, (last / BITS) as usize]
            }
            Self::Bits(bits) => [bits.first_word, bits.first_word + bits.words.len() - 1],
        }
    }

    fn stored_words(self) -> usize {
        match self {
            Self::List(numbers) => numbers.len(),
            Self::Bits(bits) => bits.words.len(),
        }
    }

    /// Applies `change` to each word of a stretch of a bit set, with those bits of this part that
    /// fall into it.
    #[inline]
    fn apply_to(self, first_word: usize, words: &mut [u32], change: impl Fn(&mut u32, u32)) {
        match self {
            Self::List(numbers) => {
                for number in numbers {
                    let position = ((number / BITS) as usize).wrapping_sub(first_word);
                    if let Some(word) = words.get_mut(position) {
                        change(word, 1 << (number % BITS));
                    }
                }
            }
            Self::Bits(bits) => {
                let first = first_word.max(bits.first_word);
                let overlap = words.get_mut(first - first_word..).unwrap_or_default();
                let own = bits.words_from(first);
                for position in 0..overlap.len().min(own.len()) {
                    change(&mut overlap[position], own[position]);
                }
            }
        }
    }
}

/// Memory for the result of one operation on parts at a time.
#[derive(Default)]
pub struct Scratch {
    result: Vec<u32>,
    previous: Vec<u32>,
    expanded: Vec<u32>,
}

impl Scratch {
    /// With memory for unions of so many members.
    pub fn with_capacity(members: usize) -> Self {
        Self {
            result: Vec::with_capacity(members),
            previous: Vec::with_capacity(members),
            expanded: Vec::new(),
        }
    }

    /// The lowest `limit` members of some parts, none of which is empty.
    pub fn union<'a>(&'a mut self, parts: &[Part<'a>], limit: usize) -> Part<'a> {
        match parts {
            [] => return Part::EMPTY,
            [only] if only.len() <= limit => return *only,
            _ => {}
        }
        let mut first_word = usize::MAX;
        let mut last_word = 0;
        let mut last_useful_word = usize::MAX;
        let mut stored_words = 0;
        for part in parts {
            let [first, last] = part.span();
            first_word = first_word.min(first);
            last_word = last_word.max(last);
            if part.len() >= limit {
                // This part fills all places by itself.
                last_useful_word = last_useful_word.min(last);
            }
            stored_words += part.stored_words();
        }
        let words = last_word.min(last_useful_word) + 1 - first_word;
        if words <= MAX_DILUTION * stored_words {
            self.union_as_bits(parts, first_word, words, limit)
        } else {
            self.union_as_list(parts, limit)
        }
    }

    fn union_as_bits(
        &mut self,
        parts: &[Part],
        first_word: usize,
        words: usize,
        limit: usize,
    ) -> Part<'_> {
        let result = &mut self.result;
        result.clear();
        result.resize(words, 0);
        for part in parts {
            part.apply_to(first_word, result, |word, bits| *word |= bits);
        }
        let mut len = count_ones(result);
        while len > limit
            && let Some(last) = result.last_mut()
        {
            let in_last = last.count_ones() as usize;
            if len - in_last >= limit {
                result.pop();
                len -= in_last;
            } else {
                for _ in limit..len {
                    *last ^= 1 << last.ilog2();
                }
                len = limit;
            }
        }
        Part::trimmed(first_word, result, len)
    }

    fn union_as_list(&mut self, parts: &[Part], limit: usize) -> Part<'_> {
        self.result.clear();
        if parts.len() > MAX_MERGED_LISTS {
            for part in parts {
                part.append_to(&mut self.result, |number| number);
            }
            self.result.sort_unstable();
            self.result.dedup();
        } else {
            parts[0].append_to(&mut self.result, |number| number);
            for part in &parts[1..] {
                let list = match part {
                    Part::List(numbers) => *numbers,
                    Part::Bits(_) => {
                        self.expanded.clear();
                        part.append_to(&mut self.expanded, |number| number);
                        &self.expanded
                    }
                };
                std::mem::swap(&mut self.result, &mut self.previous);
                merge_lists(&self.previous, list, limit, &mut self.result);
            }
        }
        self.result.truncate(limit);
        Part::List(&self.result)
    }

    /// The members of a part that `other` lacks.
    pub fn difference(&mut self, part: Part, other: Part) -> Part<'_> {
        let result = &mut self.result;
        match (part, other) {
            _ if part.is_empty() || part == other => Part::EMPTY,
            (Part::List(numbers), Part::Bits(bits)) => {
                filter(numbers, result, |number| !bits.contains(number));
                Part::List(result)
            }
            (Part::List(numbers), Part::List(others)) => {
                let [first_word, last_word] = part.span();
                let words = last_word + 1 - first_word;
                if words <= MAX_MARKED_DILUTION * (numbers.len() + others.len()) {
                    let marks = &mut self.expanded;
                    marks.clear();
                    marks.resize(words, 0);
                    other.apply_to(first_word, marks, |word, bits| *word |= bits);
                    let marks = Bits {
                        first_word,
                        words: marks,
                        len: others.len(),
                    };
                    filter(numbers, result, |number| !marks.contains(number));
                } else {
                    let mut next = 0;
                    filter(numbers, result, |number| {
                        while next < others.len() && others[next] < number {
                            next += 1;
                        }
                        others.get(next) != Some(&number)
                    });
                }
                Part::List(result)
            }
            (Part::Bits(bits), _) => {
                result.clear();
                result.extend_from_slice(bits.words);
                other.apply_to(bits.first_word, result, |word, bits| *word &= !bits);
                let len = count_ones(result);
                Part::trimmed(bits.first_word, result, len)
            }
        }
    }
}

fn count_ones(words: &[u32]) -> usize {
    let mut ones = 0_u32;
    for word in words {
        // Without a check for overflows, the loop is vectorised.
        ones = ones.wrapping_add(word.count_ones());
    }
    ones as usize
}

/// Replaces `kept` by the numbers that pass a test, whose answers cannot be predicted.
#[inline]
fn filter(numbers: &[u32], kept: &mut Vec<u32>, mut passes: impl FnMut(u32) -> bool) {
    kept.clear();
    kept.extend_from_slice(numbers);
    let places = kept.as_mut_slice();
    let mut len = 0;
    for number in numbers {
        places[len] = *number;
        len += usize::from(passes(*number));
    }
    kept.truncate(len);
}

/// Replaces `merged` by the lowest `limit` numbers of two ascending lists.
fn merge_lists(left: &[u32], right: &[u32], limit: usize, merged: &mut Vec<u32>) {
    merged.clear();
    merged.resize(limit.min(left.len() + right.len()), 0);
    let places = merged.as_mut_slice();
    let mut in_left = 0;
    let mut in_right = 0;
    let mut len = 0;
    // Which list is next cannot be predicted, so there is no branch on it.
    while len < places.len() && in_left < left.len() && in_right < right.len() {
        let lowest = left[in_left].min(right[in_right]);
        places[len] = lowest;
        len += 1;
        in_left += usize::from(left[in_left] == lowest);
        in_right += usize::from(right[in_right] == lowest);
    }
    merged.truncate(len);
    for rest in [&left[in_left..], &right[in_right..]] {
        merged.extend_from_slice(&rest[..rest.len().min(limit - merged.len())]);
    }
}

/// Writes a set part by part. Equal parts in the same order give equal words.
pub struct Writer(Vec<u32>);

impl Writer {
    /// For a set of so many parts, and about so many words.
    pub fn new(parts: usize, words: usize) -> Self {
        let mut set = Vec::with_capacity(parts * ENTRY + words);
        set.resize(parts * ENTRY, 0);
        Self(set)
    }

    /// Writes the part at a position. One that is never written is empty.
    pub fn write(&mut self, position: usize, part: Part) {
        if part.is_empty() {
            return;
        }
        let set = &mut self.0;
        let start = set.len();
        let [first_word, last_word] = part.span();
        let words = last_word + 1 - first_word;
        let dilution = if part.len() < LONG_LIST {
            1
        } else {
            MAX_DILUTION
        };
        // A list is told from a bit set by its length.
        if words < dilution * part.len() && 1 + words != part.len() {
            set.push(first_word as u32);
            set.resize(start + 1 + words, 0);
            part.apply_to(first_word, &mut set[start + 1..], |word, bits| {
                *word |= bits;
            });
        } else {
            part.append_to(set, |number| number);
        }
        let entry = [start as u32, set.len() as u32, part.len() as u32];
        set[position * ENTRY..][..ENTRY].copy_from_slice(&entry);
    }

    /// The set so far.
    pub fn words(&self) -> &[u32] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    /// Sets that are dense, sparse, or both in places.
    fn numbers() -> impl Strategy<Value = BTreeSet<u32>> {
        (
            0_u32..200,
            prop_oneof![Just(40_u32), Just(300), Just(9_000), Just(900_000)],
        )
            .prop_flat_map(|(start, width)| {
                prop::collection::btree_set(start..start + width, 0..(width as usize / 2).min(200))
            })
    }

    fn written(numbers: &BTreeSet<u32>) -> Vec<u32> {
        let mut writer = Writer::new(1, 0);
        writer.write(0, Part::List(&Vec::from_iter(numbers.iter().copied())));
        writer.words().to_vec()
    }

    /// Whether a part is written as these numbers are.
    fn equals(part: Part, numbers: &BTreeSet<u32>) -> bool {
        let mut writer = Writer::new(1, 0);
        writer.write(0, part);
        writer.words() == written(numbers) && part.iter().map(|id| id.0).eq(numbers.clone())
    }

    proptest! {
        #[test]
        fn a_union_has_the_lowest_members_of_all_parts(
            sets in prop::collection::vec(numbers(), 0..9),
            limit in 1_usize..80,
        ) {
            let stored: Vec<_> = sets.iter().map(written).collect();
            let parts = stored.iter().map(|set| Part::of(set, 0));
            let parts: Vec<_> = parts.filter(|part| !part.is_empty()).collect();
            let all: BTreeSet<u32> = sets.into_iter().flatten().collect();
            let lowest = all.into_iter().take(limit).collect();
            prop_assert!(equals(Scratch::default().union(&parts, limit), &lowest));
        }

        #[test]
        fn a_difference_has_the_members_that_the_other_part_lacks(
            left in numbers(),
            right in numbers(),
        ) {
            let stored = [written(&left), written(&right)];
            let [part, other] = stored.each_ref().map(|set| Part::of(set, 0));
            prop_assert!(equals(Scratch::default().difference(part, other), &(&left - &right)));
        }
    }
}
