//! Paired differences from a baseline. What makes one problem or seed harder than another cancels
//! out in them, so they can be clear although the intervals of the means overlap.

use std::collections::HashMap;

use huddle_results::experiment::{Estimate, StoredStudy, VariantSummary, paired_tests};
use itertools::Itertools;

use super::{Paper, PaperError};
use crate::study::results::results_of;

/// How each variant differs from that with the baseline in place of its own value.
pub(super) struct Differences {
    /// Their estimates are those of the differences.
    pub variants: Vec<VariantSummary>,
    /// What a caption must say.
    pub reading: String,
}

impl Paper {
    /// The same study as differences from a `baseline`: the value of one field, which may be written
    /// as `FIELD=VALUE`. `stored` is its folder, with all runs.
    ///
    /// # Errors
    /// When not exactly one field has that value, the variants are no grid, or runs are missing.
    pub fn against(mut self, baseline: &str, stored: StoredStudy) -> Result<Self, PaperError> {
        self.check_grid()?;
        let (field, value) = self.find_value(baseline)?;
        let all = &self.results.summary.variants;
        let has_all = stored.runs.len() as u64 == stored.summary.runs;
        let results = results_of(stored).ok_or(PaperError::NoRuns)?;
        if !has_all || results.summary.variants != *all {
            return Err(PaperError::NoRuns);
        }

        let positions = all.iter().map(|it| &it.values).zip(0_u64..);
        let positions: HashMap<_, _> = positions.collect();
        let mut variants = all.clone();
        for (variant, position) in variants.iter_mut().zip(0..) {
            let mut values = variant.values.clone();
            values[field] = value.to_owned();
            let base = positions[&values];
            let tests = paired_tests(&results.study, &results.runs, [base, position]);
            variant.metrics.retain(|key, found| {
                // A mean that the baseline lacks would mislead, and so would a difference from it.
                if !all[base as usize].metrics.contains_key(key) {
                    return false;
                }
                let Some(test) = tests.get(key) else {
                    return false;
                };
                found.missing = variant.runs.saturating_sub(test.compared);
                found.estimate = test.difference.estimate;
                if base == position {
                    found.estimate = Estimate {
                        low: None,
                        high: None,
                        ..found.estimate
                    };
                }
                true
            });
        }
        let reading = format!(
            "Differences from {} {} within pairs of runs with the same problem and seed. Any \
             intervals are 95% intervals, not adjusted for their number.",
            self.name(&self.results.study.factors[field].field),
            self.name(value)
        );
        self.differences = Some(Differences { variants, reading });
        Ok(self)
    }

    /// The position of the field that has a value, and that value in full.
    fn find_value(&self, text: &str) -> Result<(usize, &str), PaperError> {
        let summary = &self.results.summary;
        let factors = &self.results.study.factors;
        let mut all = Vec::new();
        for (position, factor) in factors.iter().enumerate() {
            let values = factor.levels.listed().into_iter().flatten();
            all.extend(values.map(|value| (position, value.as_str())));
        }
        let in_full = |&(field, value): &(usize, &str)| {
            format!("{}={}", factors[field].field, summary.short_name(value))
        };
        let is_named = |it: &&(usize, &str)| {
            [it.1, summary.short_name(it.1), in_full(it).as_str()].contains(&text)
        };
        let is_same_number = |&&(field, value): &&(usize, &str)| {
            let prefix = format!("{}=", factors[field].field);
            let asked = text.strip_prefix(&prefix).unwrap_or(text).parse::<f64>();
            asked.is_ok_and(|asked| value.parse::<f64>() == Ok(asked))
        };
        // The exact spelling comes first, since a field may list both `0` and `0.0`.
        let mut found = all.iter().filter(is_named).collect_vec();
        if found.is_empty() {
            found.extend(all.iter().filter(is_same_number));
        }
        match found[..] {
            [only] => Ok(*only),
            [] if all.is_empty() => Err(PaperError::UnknownBaseline(
                text.to_owned(),
                "no fields that vary".to_owned(),
            )),
            [] => {
                let known = all.iter().take(20).map(in_full).join(", ");
                Err(PaperError::UnknownBaseline(text.to_owned(), known))
            }
            ref several => {
                let choices = several.iter().map(|it| in_full(it)).join(" or ");
                Err(PaperError::AmbiguousBaseline(text.to_owned(), choices))
            }
        }
    }
}
