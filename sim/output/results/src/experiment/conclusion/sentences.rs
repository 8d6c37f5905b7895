//! The sentences of a study: for each two values of a field, one for each of the few metrics that
//! matter most, and then what qualifies them.

use huddle_problem::metric::{Aspect, Unit};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::wording::{count, counted, list};
use itertools::{Itertools, chain};

use super::{CONTRADICTION, Effect, ranked};
use crate::experiment::contrast::Contrast;
use crate::experiment::results::StudySummary;

const MAX_SENTENCES: usize = 9;

/// The most metrics that get a sentence for two values, besides failures and one loss.
const MAX_METRICS: usize = 3;

/// What qualifies the sentences about a contrast, if anything does.
type Caveat<'a> = &'a dyn Fn(&Contrast) -> Option<String>;

/// What differs between two values of a field, at any combination of the other fields.
struct Comparison<'a> {
    contrasts: &'a [Contrast],
    /// All established effects, [`ranked`].
    established: Vec<Effect<'a>>,
}

impl Comparison<'_> {
    /// Lower for one whose leading effect matters more.
    fn order(&self) -> (u8, f64) {
        let leading = self.established.first();
        leading.map_or((u8::MAX, 0.0), |effect| (effect.rank(), -effect.size()))
    }
}

impl StudySummary {
    /// What the tests have shown, the most important effect first.
    pub(in crate::experiment) fn conclude(&self) -> Vec<String> {
        let mut comparisons = self
            .groups()
            .map(|contrasts| {
                let effects = contrasts.iter().flat_map(|it| self.effects(it));
                Comparison {
                    contrasts,
                    established: ranked(effects.filter(Effect::is_established)).collect(),
                }
            })
            .collect_vec();
        comparisons.order_by(|one, other| {
            let [(rank, size), (other_rank, other_size)] = [one, other].map(Comparison::order);
            rank.cmp(&other_rank).then(size.total_cmp(&other_size))
        });
        // The many values of one field must not displace all that is known of another.
        let mut fields = Vec::new();
        let (leading, others): (Vec<_>, Vec<_>) = comparisons.iter().partition(|comparison| {
            let field = &comparison.contrasts[0].field;
            let is_first = !fields.contains(&field);
            fields.push(field);
            is_first
        });
        let tell = |metrics_of_others| {
            let leading = leading.iter().map(|it| self.sentences(it, MAX_METRICS));
            let others = others
                .iter()
                .map(|it| self.sentences(it, metrics_of_others));
            leading.chain(others).collect_vec()
        };
        let mut groups = tell(MAX_METRICS);
        if groups.iter().map(Vec::len).sum::<usize>() > MAX_SENTENCES {
            groups = tell(1);
        }

        // The sentences about two values stay together, since one may qualify the other.
        let mut sentences = Vec::new();
        for (position, group) in groups.iter().enumerate() {
            if position >= leading.len() && sentences.len() + group.len() > MAX_SENTENCES {
                let more = counted((groups.len() - position) as u64, "more comparison");
                sentences.push(format!("{} has {more}", Self::FILE_NAME));
                break;
            }
            sentences.extend_from_slice(group);
        }
        sentences
    }

    /// The sentences about two values, for at most so many metrics besides failures and one loss.
    fn sentences<'a>(&'a self, comparison: &Comparison<'a>, max_metrics: usize) -> Vec<String> {
        let told = self.effects_to_tell(comparison, max_metrics);
        if told.is_empty() {
            return vec![self.sentence_without_effect(comparison.contrasts)];
        }
        let mut sentences = Vec::new();
        let mut contrasts = Vec::new();
        for effect in &told {
            let contrast = effect.contrast;
            contrasts.push(contrast);
            let is_opposite = |other: &&Effect| {
                other.key == effect.key && other.is_increase() != effect.is_increase()
            };
            sentences.push(match comparison.established.iter().find(is_opposite) {
                Some(opposite) if effect.is_established() => {
                    contrasts.push(opposite.contrast);
                    let [one, other] = [effect, opposite]
                        .map(|it| format!("{}{}", it.magnitude(), self.setting(it.contrast)));
                    let subject = self.subject(contrast);
                    format!("{subject}: {} {one}, but {other}", effect.label())
                }
                _ => self.sentence(contrast, &effect.clause()),
            });
        }

        if max_metrics == MAX_METRICS {
            sentences.extend(self.further_losses(comparison, &told));
        }

        // Without this, silence about a main result would suggest that it does not differ.
        let worst_rank = if comparison.established.is_empty() {
            u8::MAX
        } else {
            1
        };
        let caveats: [Caveat; 4] = [
            &|contrast| self.not_compared(contrast, worst_rank),
            &|contrast| self.contradiction(contrast),
            &|contrast| self.shared_failures(contrast, &told),
            &cut_short,
        ];
        for caveat in caveats {
            let about = |contrast: &&Contrast| Some(self.sentence(contrast, &caveat(contrast)?));
            sentences.extend(contrasts.iter().find_map(about));
        }
        sentences
    }

    /// Names the metrics without a sentence in which the value that leads does worse at some setting.
    fn further_losses(&self, comparison: &Comparison, told: &[Effect]) -> Option<String> {
        let mut established = told.iter().filter(|effect| effect.is_established());
        let is_gain = established.find_map(Effect::is_gain)?;
        let losses = comparison.established.iter().filter(|effect| {
            effect.is_gain() == Some(!is_gain) && told.iter().all(|it| it.key != effect.key)
        });
        let labels = losses.map(Effect::label).unique().collect_vec();
        if labels.is_empty() {
            return None;
        }
        let verdict = if is_gain { "worse" } else { "better" };
        let scope = if comparison.contrasts.len() > 1 {
            ", at some setting,"
        } else {
            ""
        };
        let subject = self.subject(&comparison.contrasts[0]);
        Some(format!(
            "{subject}: also {verdict}{scope} in {}",
            list(&labels)
        ))
    }

    fn sentence(&self, contrast: &Contrast, statement: &str) -> String {
        let setting = self.setting(contrast);
        format!("{}{setting}: {statement}", self.subject(contrast))
    }

    /// One effect for each metric that gets a sentence, at the setting where it is largest.
    fn effects_to_tell<'a>(
        &'a self,
        comparison: &Comparison<'a>,
        max_metrics: usize,
    ) -> Vec<Effect<'a>> {
        let mut amounts = comparison
            .established
            .iter()
            .copied()
            .filter(|effect| effect.metric.unit != Unit::Boolean)
            .unique_by(|effect| effect.key);
        let main = amounts.by_ref().take(max_metrics).collect_vec();

        let mut told = self.failures(comparison.contrasts);
        // Doing less saves everything else, so a reader must know of it even if it may be chance.
        let shortfall = main
            .iter()
            .find_map(|it| self.possible_shortfall(it.contrast));
        told.extend(shortfall.filter(|it| main.iter().all(|other| other.key != it.key)));
        told.extend(main);

        let established = told.iter().filter(|effect| effect.is_established());
        if let Ok(is_gain) = established.filter_map(Effect::is_gain).all_equal_value() {
            told.extend(amounts.find(|effect| effect.is_gain() == Some(!is_gain)));
        }
        told
    }

    /// The success rate at the setting where failures differ most. Costs differ most clearly where
    /// nobody fails, and that setting must not speak for the others.
    fn failures<'a>(&'a self, contrasts: &'a [Contrast]) -> Vec<Effect<'a>> {
        let rates = contrasts.iter().filter_map(|it| self.success_rate(it));
        let gaps = |rate: &Effect| {
            (
                failure_gap(rate.contrast),
                (rate.test.to - rate.test.from).abs(),
            )
        };
        let mut rates = rates.ordered_by(|one, other| {
            let [(failures, own), (other_failures, other)] = [one, other].map(gaps);
            other_failures
                .total_cmp(&failures)
                .then(other.total_cmp(&own))
        });
        let mut told = Vec::from_iter(rates.next());
        // Failures that may be chance do not displace those that are not.
        if !told.iter().any(Effect::is_established) {
            told.extend(rates.find(Effect::is_established));
        }
        told
    }

    /// A difference in the amount of work done that is not significant.
    fn possible_shortfall<'a>(&'a self, contrast: &'a Contrast) -> Option<Effect<'a>> {
        self.effects(contrast).find(|Effect { metric, test, .. }| {
            let is_work = metric.aspect == Aspect::Completion && metric.unit != Unit::Boolean;
            is_work && test.same_runs && test.from != test.to && !test.is_significant()
        })
    }

    /// Says why nothing is claimed of two values.
    fn sentence_without_effect(&self, contrasts: &[Contrast]) -> String {
        // It must not pick a combination at which nothing differs at all.
        let differs = |contrast: &&Contrast| self.effects(contrast).any(|it| it.test.differs);
        let contrast = contrasts.iter().find(differs).unwrap_or(&contrasts[0]);
        let mut parts = chain!(
            [self.no_difference(contrast).to_owned()],
            self.not_compared(contrast, u8::MAX),
            self.contradiction(contrast),
            self.shared_failures(contrast, &[]),
            cut_short(contrast)
        );
        self.sentence(contrast, &parts.join("; "))
    }

    fn no_difference(&self, contrast: &Contrast) -> &'static str {
        let differing = || self.effects(contrast).filter(|effect| effect.test.differs);
        if contrast.pairs == 0 {
            "not compared, as there is no seed for which both have a result"
        } else if differing().next().is_none() {
            if contrast.metrics.values().any(|test| test.differs) {
                "no difference in the main metrics"
            } else if self.effects(contrast).any(|effect| !effect.test.same_runs) {
                "no difference where both have a result"
            } else {
                "no difference"
            }
        } else if differing().all(|effect| effect.test.difference.estimate.runs == 1) {
            "one run of each is too few to test"
        } else if differing().any(|effect| !effect.test.same_runs || effect.is_contradicted()) {
            "no difference established"
        } else {
            "no significant difference"
        }
    }

    /// Names the metrics up to a rank that the two variants have in different runs.
    fn not_compared(&self, contrast: &Contrast, worst_rank: u8) -> Option<String> {
        let labels = self
            .effects(contrast)
            .filter(|it| !it.test.same_runs && it.test.differs && it.rank() <= worst_rank)
            .map(|effect| format!("`{}`", effect.key))
            .collect_vec();
        (!labels.is_empty()).then(|| {
            format!(
                "not compared, as their means are over different runs: {}",
                list(&labels)
            )
        })
    }

    fn contradiction(&self, contrast: &Contrast) -> Option<String> {
        let is_contradicted = self.effects(contrast).any(|it| it.is_contradicted());
        is_contradicted.then(|| format!("{CONTRADICTION}, so neither is claimed"))
    }

    /// Says so if runs are invalid, and no success rate among the `told` effects shows it.
    fn shared_failures(&self, contrast: &Contrast, told: &[Effect]) -> Option<String> {
        let valid = contrast.metrics.get("valid")?;
        let shows_it = |rate: &Effect| {
            rate.metric.unit == Unit::Boolean
                && (rate.test.from, rate.test.to) == (valid.from, valid.to)
        };
        if told.iter().any(shows_it) {
            return None;
        }
        if valid.from != valid.to {
            // A sum would blame both for the failures of one.
            let effect = self.effects(contrast).find(|it| it.key == "valid")?;
            return Some(effect.clause());
        }
        let runs = (2.0 - valid.from - valid.to) * valid.compared as f64;
        (runs > 0.0).then(|| {
            format!(
                "{} of their {} runs end without a valid stitching",
                count(runs.round() as u64),
                count(2 * valid.compared)
            )
        })
    }
}

fn cut_short(contrast: &Contrast) -> Option<String> {
    (contrast.cut_pairs > 0).then(|| {
        format!(
            "in {} of {}, at least one of the two stopped at a limit before it was done",
            count(contrast.cut_pairs),
            counted(contrast.pairs, "run")
        )
    })
}

/// By how much the shares of converged or of valid runs differ, whichever is more.
fn failure_gap(contrast: &Contrast) -> f64 {
    ["converged", "valid"]
        .iter()
        .filter_map(|key| contrast.metrics.get(*key))
        .map(|rate| (rate.to - rate.from).abs())
        .fold(0.0, f64::max)
}
