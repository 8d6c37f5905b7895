//! Selects from the bids of several sets, bundle by bundle.
//!
//! The work follows what is new. Where one of the sets has all bids of a bundle, its selection is
//! copied. Where an item only keeps its best bids, they are found without looking any of them up.

use huddle_model::random::mix;
use smallvec::SmallVec;
use triomphe::ThinArc;

use super::super::ceiling::{CeilingRule, Total, ceiling};
use super::super::problem::{BidId, Bundle, ItemId, Problem};
use super::best_of_key::keep_best_of_keys;
use super::members::{Part, Scratch, Writer};
use super::threshold::cut_below;
use super::{EMPTY_FINGERPRINT, Head, Ids, Retained};

/// Most bundles have fewer bids, so that lists of this capacity need not grow.
const USUAL_BIDS: usize = 128;

/// The bids of each item of a bundle, best first.
type Lists<'a> = SmallVec<&'a [BidId], 4>;

/// Selects from all bids of `sets` and from the ascending numbers `news`.
pub fn merge(problem: &Problem, sets: &[&Retained], news: &[u32]) -> Retained {
    let words = sets.iter().map(|set| set.words().len()).max().unwrap_or(0);
    let mut merge = Merge {
        sources: Sources {
            problem,
            sets,
            news,
        },
        writer: Writer::new(problem.part_count(), 2 * words + news.len()),
        head: Head::default(),
        scratch: Scratch::with_capacity(USUAL_BIDS),
        candidates: Ids::with_capacity(USUAL_BIDS),
        kept: Ids::with_capacity(USUAL_BIDS),
        numbers: Vec::with_capacity(USUAL_BIDS),
    };
    for (position, bundle) in problem.bundles.iter().enumerate() {
        if matches!(bundle.rule, CeilingRule::None) {
            // Without a ceiling, its items have nothing to do with each other.
            for item in &bundle.items {
                match problem.places(*item) {
                    Some(places) => merge.keep_best(*item, places),
                    None => merge.select(position, &[*item]),
                }
            }
        } else {
            merge.select(position, &bundle.items);
        }
    }
    merge.keep_best(problem.part_of_links(), usize::MAX);
    merge.finish()
}

/// What is merged.
struct Sources<'a> {
    problem: &'a Problem,
    sets: &'a [&'a Retained],
    news: &'a [u32],
}

impl<'a> Sources<'a> {
    /// Their parts at a position, except empty ones.
    #[inline]
    fn parts(&self, position: usize) -> SmallVec<Part<'a>, 8> {
        let mut parts = SmallVec::new();
        for set in self.sets {
            let part = set.part(position);
            if !part.is_empty() {
                parts.push(part);
            }
        }
        let numbers = self.problem.numbers_of_part(position);
        let start = self.news.partition_point(|it| *it < numbers.start);
        let end = self.news.partition_point(|it| *it < numbers.end);
        if start < end {
            parts.push(Part::List(&self.news[start..end]));
        }
        parts
    }

    /// The ceiling of a bundle with these bids.
    fn ceiling(&self, position: usize, bundle: &Bundle, bids: &[&[BidId]]) -> Option<Total> {
        let has_same_bids = |set: &&&Retained| {
            bundle.items.iter().zip(bids).all(|(item, ids)| {
                let part = set.part(*item);
                part.len() == ids.len() && part.iter().eq(ids.iter().copied())
            })
        };
        if matches!(bundle.rule, CeilingRule::Counted(_))
            && let Some(same) = self.sets.iter().find(has_same_bids)
        {
            // All news was dropped, so the ceiling need not be counted again.
            return same.head().ceiling(position).cloned();
        }
        ceiling(self.problem, bundle, bids)
    }
}

struct Merge<'a> {
    sources: Sources<'a>,
    writer: Writer,
    head: Head,
    scratch: Scratch,
    /// The bids of a bundle before the selection, item by item.
    candidates: Ids,
    /// Those that pass steps 1 and 2.
    kept: Ids,
    /// Those of one item, as they are written.
    numbers: Vec<u32>,
}

impl Merge<'_> {
    /// Keeps the lowest numbers of a part.
    fn keep_best(&mut self, position: usize, places: usize) {
        let parts = self.sources.parts(position);
        let best = self.scratch.union(&parts, places);
        self.writer.write(position, best);
    }

    /// Takes the three steps for items of the bundle at a position. If it has a ceiling, they are
    /// all of its items.
    fn select(&mut self, position: usize, items: &[ItemId]) {
        let Sources { problem, sets, .. } = self.sources;
        let bundle = &problem.bundles[position];

        self.candidates.clear();
        let mut counts = SmallVec::<usize, 4>::new();
        for item in items {
            let parts = self.sources.parts(*item);
            let all = self.scratch.union(&parts, usize::MAX);
            all.append_to(&mut self.candidates, BidId);
            counts.push(all.len());
        }
        let has_all = |set: &&&Retained| {
            let own = items.iter().map(|item| set.part(*item).len());
            own.eq(counts.iter().copied())
        };
        if let Some(set) = sets.iter().find(has_all) {
            for item in items {
                self.writer.write(*item, set.part(*item));
            }
            let ceiling = set.head().ceiling(position);
            self.head
                .ceilings
                .extend(ceiling.map(|total| (position, total.clone())));
            return;
        }

        // A shortcut before the three steps. More bids can only raise a ceiling, unless the cap
        // drops bids that it depends on. So bids that cannot reach the highest known ceiling are
        // dropped right away. The bids that the new ceiling depends on all remain.
        let mut candidates = split(&self.candidates, &counts);
        if counts.iter().all(|count| *count <= problem.cap) {
            let known = sets.iter().filter_map(|set| set.head().ceiling(position));
            cut_below(problem, known.max(), &mut candidates);
        }

        // Steps 1 and 2.
        self.kept.clear();
        for ((item, ids), count) in items.iter().zip(candidates).zip(&mut counts) {
            // The bids of a set have passed step 1 together, so the largest saves the most work.
            let parts = sets.iter().map(|set| set.part(*item));
            let selected = parts.max_by_key(|part| part.len()).unwrap_or(Part::EMPTY);
            let start = self.kept.len();
            let item = &problem.items[*item];
            keep_best_of_keys(problem, item, ids, selected, &mut self.kept);
            *count = problem.cap.min(self.kept.len() - start);
            self.kept.truncate(start + *count);
        }

        // Step 3.
        let mut kept = split(&self.kept, &counts);
        if let Some(ceiling) = self.sources.ceiling(position, bundle, &kept) {
            cut_below(problem, Some(&ceiling), &mut kept);
            self.head.ceilings.push((position, ceiling));
        }
        for (item, ids) in items.iter().zip(kept) {
            self.numbers.clear();
            self.numbers.extend(ids.iter().map(|id| id.0));
            self.writer.write(*item, Part::List(&self.numbers));
        }
    }

    /// The new set, or one of the sources if that is equal.
    fn finish(self) -> Retained {
        let Sources { problem, sets, .. } = self.sources;
        let words = self.writer.words();
        let mut head = self.head;
        head.fingerprint = fingerprint(words);
        if let Some(same) = sets.iter().find(|it| it.fingerprint() == head.fingerprint) {
            // Sharing that set, instead of allocating an equal one, is what lets a million nodes
            // end with one copy.
            return (*same).clone();
        }

        head.parts = problem.part_count() as u32;
        let mut bytes = 0;
        let mut items_with_bids = 0;
        for position in 0..problem.part_count() {
            let len = Part::of(words, position).len();
            bytes += problem.wire_bytes(position, len);
            if len > 0 && position != problem.part_of_links() {
                // Bids may have been dropped in an earlier selection. That shows only in an item
                // that is full.
                head.capped |= len >= problem.cap;
                items_with_bids += 1;
                head.only_item = (items_with_bids == 1).then_some(position as u32);
            }
        }
        if bytes == 0 {
            return problem.empty_set().clone();
        }
        head.wire_bytes = bytes as u32;
        Retained(ThinArc::from_header_and_slice(head, words))
    }
}

/// Splits bids into lists of these lengths.
fn split<'a>(mut ids: &'a [BidId], counts: &[usize]) -> Lists<'a> {
    let next = |count: &usize| {
        let (own, rest) = ids.split_at(*count);
        ids = rest;
        own
    };
    counts.iter().map(next).collect()
}

/// A sum of hashes, of each two words with their position. Its terms do not wait for each other.
fn fingerprint(words: &[u32]) -> u64 {
    let (pairs, rest) = words.as_chunks::<2>();
    let mut sum = EMPTY_FINGERPRINT.wrapping_add(rest.first().map_or(0, |it| mix(!u64::from(*it))));
    let mut salt = 0_u64;
    for [low, high] in pairs {
        salt = salt.wrapping_add(0x9e37_79b9_7f4a_7c15);
        sum = sum.wrapping_add(mix((u64::from(*high) << 32 | u64::from(*low)) ^ salt));
    }
    sum
}
