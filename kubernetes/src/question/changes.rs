//! Compares an answer with an earlier one to the same question.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::pending::WAITING;
use super::shrink::NOT_NEEDED;
use super::{Answer, Case, Outage, Verdict, lose};

impl Answer {
    /// What is different from an earlier answer, one line each.
    pub fn changes(&self, earlier: &Self) -> Vec<String> {
        let answer = (self.answer != earlier.answer).then(|| format!("before: {}", earlier.answer));
        let counts_before = earlier.counts();
        let counts = self.counts();
        let changed = chain(counts.keys(), counts_before.keys())
            .unique()
            .filter_map(|key| {
                let before = counts_before.get(key).unwrap_or(&0);
                let now = counts.get(key).unwrap_or(&0);
                (before != now).then(|| format!("{key} {before} → {now}"))
            });
        let spare_before = earlier.spare_nodes();
        let spare = self.spare_nodes();
        let needed = spare_before
            .difference(&spare)
            .map(|node| format!("node {node} is no longer among those that can go"));
        let freed = spare
            .difference(&spare_before)
            .map(|node| format!("node {node} can go now"));
        chain!(answer, changed, needed, freed).collect()
    }

    /// Makes a no relative to an earlier answer: it stays one only if something got worse. The
    /// cases keep their own verdicts, so that the result can be the next baseline.
    pub fn judge_against(&mut self, earlier: &Self) {
        if self.verdict != Verdict::No {
            return;
        }
        let news = |was_undecided: bool| {
            self.cases.iter().find_map(|case| {
                let worse = case
                    .outages
                    .iter()
                    .filter(|it| self.is_worse(case, it, earlier))
                    .filter(|it| earlier.leaves_open(case, it) == was_undecided);
                let worse = worse.cloned().collect_vec();
                (!worse.is_empty()).then(|| lose::outage_in_words(case, &worse))
            })
        };
        let has_outages = self.cases.iter().any(|case| !case.outages.is_empty());
        if let Some(regression) = news(false) {
            self.answer = format!("No, worse than before: {regression}.");
        } else if let Some(outage) = news(true) {
            self.answer = format!("No: {outage}. This was undecided before.");
        } else if !has_outages && (earlier.verdict != Verdict::No || self.more_wait(earlier)) {
            // `pending` and `fit` say what is wrong already.
        } else if let Some(undecided) = lose::undecided_in_words(&self.cases) {
            self.verdict = Verdict::CannotTell;
            self.answer = undecided;
        } else {
            self.verdict = Verdict::Yes;
            let known = self.answer.trim_start_matches("No: ");
            self.answer = format!("Yes: nothing got worse. As before, {known}");
        }
    }

    /// Whether an outage is deeper than any that its workload had before, or one more than it had.
    /// Pods move all the time, so one that has only moved to another case is no news.
    fn is_worse(&self, case: &Case, outage: &Outage, earlier: &Self) -> bool {
        let before = earlier.outages_of(&outage.of);
        // An outage that ends when the nodes are deleted is no precedent for one that lasts.
        let is_deeper = before
            .iter()
            .filter(|(_, known)| outage.until_deleted || !known.until_deleted)
            .all(|(_, known)| outage.left < known.left);
        let is_new = before.iter().all(|(known, _)| known.about != case.about);
        let cases = |outages: &[(&Case, &Outage)]| {
            outages.iter().unique_by(|(case, _)| &case.about).count()
        };
        is_deeper || is_new && cases(&self.outages_of(&outage.of)) > cases(&before)
    }

    /// Whether this answer could not tell what becomes of the workload of a later outage.
    fn leaves_open(&self, case: &Case, outage: &Outage) -> bool {
        self.cases.iter().any(|own| {
            own.about == case.about
                && !own.doubts.is_empty()
                && own.outages.iter().all(|known| known.of != outage.of)
        })
    }

    fn outages_of(&self, workload: &str) -> Vec<(&Case, &Outage)> {
        let all = self
            .cases
            .iter()
            .flat_map(|case| case.outages.iter().map(move |outage| (case, outage)));
        all.filter(|(_, outage)| outage.of == workload).collect()
    }

    /// Whether some workload has more pods waiting than before.
    fn more_wait(&self, earlier: &Self) -> bool {
        let before = earlier.waiting();
        self.waiting()
            .iter()
            .any(|(key, count)| count > before.get(key).unwrap_or(&0))
    }

    /// The number of pods that wait, by case and workload.
    fn waiting(&self) -> IndexMap<(&str, &str), u64> {
        let mut counts = IndexMap::new();
        for case in &self.cases {
            for group in case.groups.iter().filter(|group| group.state == WAITING) {
                *counts.entry((&*case.about, &*group.of)).or_default() += group.count;
            }
        }
        counts
    }

    /// The nodes that can go, if that was asked. Pods get new names all the time, so those say
    /// nothing.
    fn spare_nodes(&self) -> BTreeSet<&String> {
        let groups = self.cases.iter().flat_map(|case| &case.groups);
        groups
            .filter(|group| group.state == NOT_NEEDED)
            .flat_map(|group| &group.names)
            .collect()
    }

    /// All numbers, by what they count.
    fn counts(&self) -> IndexMap<String, u64> {
        let mut counts = IndexMap::new();
        for case in &self.cases {
            for (name, number) in &case.numbers {
                counts.insert(format!("{}: {name}", case.about), *number);
            }
            for group in &case.groups {
                let key = format!("{}: {}, {}", case.about, group.of, group.state);
                *counts.entry(key).or_default() += group.count;
            }
        }
        counts
    }
}
