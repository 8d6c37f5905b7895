//! Turns contrasts into a few sentences, and into the titles of charts.
//!
//! ```text
//! contract_net instead of coalition: bytes 14.2 [13.1–15.3] times lower
//! ```
//!
//! Many people read nothing else, so these rules hold:
//!
//! - A difference is claimed only if it is significant after the Holm adjustment.
//! - It is claimed only if both variants have the metric in the same runs. Its numbers are then
//!   those of the table and the chart, and free of survivorship bias.
//! - Nothing is claimed of the welfare per second if the total moves the other way.
//! - Sentences first say whether the two fail equally often, then how much they do and how well,
//!   then what that takes, and last what it costs to agree. A title prefers them in this order.
//! - A sentence is about one metric. If the order of two values in it depends on another field, it
//!   gives both directions.
//! - What is said in favour of a value comes with its most important loss, and the names of the
//!   others.

mod sentences;

use huddle_facets::best_known;
use huddle_problem::metric::{Aspect, Better, Catalogue, Metric, Unit};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::wording::{count, counted, decimal, list};
use itertools::{Itertools, chain};

use super::contrast::{Contrast, MetricContrast, SCENARIO};
use super::results::StudySummary;
use super::statistics::{Difference, Estimate, Ratio, Test};
use super::{CONTENDER, TRAFFIC};

/// The [rank](rank_of) of the metrics that say what it costs to agree.
const COST_OF_AGREEING: u8 = 3;

/// The ways in which a run of a request can succeed, the most basic first. A run that fails in
/// one of them often fails in the later ones, so a sentence names only one.
const SUCCESS_RATES: [&str; 4] = ["converged", "valid", "complete", "optimal"];

const CONTRADICTION: &str = "welfare per second and total welfare differ in opposite directions";

/// One metric of one contrast.
#[derive(Clone, Copy)]
struct Effect<'a> {
    contrast: &'a Contrast,
    key: &'a str,
    metric: &'static Metric,
    /// That of the metric, or of the one whose ratio to the best known value it is.
    better: Better,
    test: &'a MetricContrast,
}

impl Effect<'_> {
    fn is_established(&self) -> bool {
        self.test.same_runs && self.test.is_significant() && !self.is_contradicted()
    }

    /// Whether it is a significant effect on the rate of welfare, and the total shows the opposite.
    /// Then welfare was moved across an edge of the window. The total has no adjusted p-value, as
    /// it only withholds a claim.
    fn is_contradicted(&self) -> bool {
        let is_opposite = |total: &MetricContrast| {
            total.difference.is_significant()
                && (total.difference.estimate.mean > 0.0) != self.is_increase()
        };
        let total = self.contrast.metrics.get("welfare");
        self.key == "welfare_per_s" && self.test.is_significant() && total.is_some_and(is_opposite)
    }

    fn is_increase(&self) -> bool {
        self.test.difference.estimate.mean > 0.0
    }

    /// Whether the other value does better than the baseline; `None` if neither direction is better.
    fn is_gain(&self) -> Option<bool> {
        match self.better {
            Better::Neither => None,
            better => Some(self.is_increase() == (better == Better::More)),
        }
    }

    /// That of its metric. A time that only one of the two needs at all is no news.
    fn rank(&self) -> u8 {
        let MetricContrast { from, to, .. } = *self.test;
        if is_overhead(self.key, self.metric)
            && (from == 0.0 || to == 0.0)
            && self.metric.aspect == Aspect::Service
        {
            return COST_OF_AGREEING;
        }
        rank_of(self.key, self.metric)
    }

    fn size(&self) -> f64 {
        effect_size(self.key, self.metric, self.test.from, self.test.to)
    }

    fn label(&self) -> String {
        let censored = if self.test.has_waiting { " so far" } else { "" };
        self.metric.label(self.key) + censored
    }

    /// What follows the label: `4.32 [4.1–4.54] times lower`, `in 5 of 30 runs instead of 30`.
    fn magnitude(&self) -> String {
        let MetricContrast { from, to, .. } = *self.test;
        let unit = self.metric.unit;
        if unit == Unit::Boolean {
            let runs = |share: f64| count((share * self.test.compared as f64).round() as u64);
            let all = counted(self.test.compared, "run");
            return format!("in {} of {all} instead of {}", runs(to), runs(from));
        }
        let Difference { estimate, test, .. } = self.test.difference;
        let spans_zero = estimate
            .interval()
            .is_some_and(|(low, high)| low <= 0.0 && high >= 0.0);
        if test == Test::SignedRank && spans_zero {
            // Outliers leave the size of the effect open, but not its direction.
            return format!(
                "{} in {} of {} (mean {} instead of {})",
                if self.is_increase() {
                    "higher"
                } else {
                    "lower"
                },
                count(self.test.agreeing),
                counted(estimate.runs, "pair"),
                unit.text(to),
                unit.text(from)
            );
        }
        // Shares are compared in percentage points, and the zero of credits is arbitrary.
        let has_ratio = !matches!(unit, Unit::Share | Unit::Credits);
        match self.test.ratio {
            Some(ratio) if has_ratio && self.size() >= 1.01 => times(ratio),
            _ if has_ratio && (from == 0.0 || to == 0.0) => {
                format!("{} instead of {}", unit.text(to), unit.text(from))
            }
            _ => change(unit, &self.test.difference),
        }
    }

    fn clause(&self) -> String {
        let doubt = if self.is_established() {
            ""
        } else {
            " (not significant)"
        };
        format!("{} {}{doubt}", self.label(), self.magnitude())
    }
}

/// How much two values of the metric with this key differ: the larger one divided by the smaller
/// one, which ranks effects in different units. It is at least 1, and can be infinite.
pub fn effect_size(key: &str, metric: &Metric, one: f64, other: f64) -> f64 {
    let smaller = one.abs().min(other.abs());
    let distance = (other - one).abs();
    if distance == 0.0 || (smaller == 0.0 && is_overhead(key, metric)) {
        1.0
    } else {
        1.0 + distance / smaller
    }
}

/// A central scheduler needs neither messages nor time. That is known beforehand, and must not
/// displace everything else as an infinite ratio. To lose no jobs is news.
fn is_overhead(key: &str, metric: &Metric) -> bool {
    matches!(metric.unit, Unit::Milliseconds | Unit::Seconds) || is_traffic(key)
}

fn is_traffic(key: &str) -> bool {
    key.contains("messages")
        || key.starts_with("kbit_per_s")
        || key == "channel_busy"
        || TRAFFIC.contains(&key)
}

/// How early sentences, tables and charts show the metric with this key: 0 for the outcome and its
/// prices, 1 for the other main results of its kind of work, 2 for details, and 3 for the cost of
/// agreeing.
pub fn rank_of(key: &str, metric: &Metric) -> u8 {
    match metric.aspect {
        Aspect::Completion | Aspect::Quality => 0,
        Aspect::Other if SUCCESS_RATES.contains(&key) => 0,
        Aspect::Effort | Aspect::Service => 1,
        Aspect::Other if is_traffic(key) || key == "converged_at_ms" => COST_OF_AGREEING,
        Aspect::Other => 2,
    }
}

/// Sorts by rank, and then by descending size. Of equal ones, the earlier stays first.
///
/// Size alone would bury the outcome: strategies differ in welfare by a few percent, and in traffic
/// by factors.
fn ranked<'a>(effects: impl Iterator<Item = Effect<'a>>) -> std::vec::IntoIter<Effect<'a>> {
    effects.ordered_by(|one, other| {
        let by_rank = one.rank().cmp(&other.rank());
        by_rank.then(other.size().total_cmp(&one.size()))
    })
}

impl StudySummary {
    /// For each two values of a field, their contrasts at all combinations of the other fields.
    fn groups(&self) -> impl Iterator<Item = &[Contrast]> {
        self.contrasts.chunk_by(is_same_pair)
    }

    /// The established effects at other settings that go against one of these, [`ranked`].
    fn opposing<'a>(&'a self, group: &'a [Contrast], told: &[Effect<'a>]) -> Vec<Effect<'a>> {
        let opposes = |effect: &Effect| {
            told.iter().any(|told| {
                let gains = told.is_gain().zip(effect.is_gain());
                told.contrast.at != effect.contrast.at
                    && gains.is_some_and(|(one, other)| one != other)
            })
        };
        let effects = group.iter().flat_map(|it| self.established_in(it));
        ranked(effects.filter(opposes)).collect()
    }

    /// The main metrics of a contrast.
    fn effects<'a>(&'a self, contrast: &'a Contrast) -> impl Iterator<Item = Effect<'a>> {
        self.main_metrics.iter().filter_map(move |key| {
            let metrics = self.facets.metrics();
            let metric = metrics.find(key)?;
            let compared = best_known::compared_metric(key).and_then(|key| metrics.find(key));
            Some(Effect {
                contrast,
                key,
                metric,
                better: compared.unwrap_or(metric).better,
                test: contrast.metrics.get(key)?,
            })
        })
    }

    /// The established effects on anything but success rates, [`ranked`].
    fn established_amounts<'a>(
        &'a self,
        contrast: &'a Contrast,
    ) -> impl Iterator<Item = Effect<'a>> {
        let amounts = self
            .effects(contrast)
            .filter(|effect| effect.metric.unit != Unit::Boolean && effect.is_established());
        ranked(amounts)
    }

    /// The most basic success rate that differs significantly. Without one, the most basic one in
    /// which some runs fail: a reader must know of these before looking at costs.
    fn success_rate<'a>(&'a self, contrast: &'a Contrast) -> Option<Effect<'a>> {
        let rates = SUCCESS_RATES
            .iter()
            .filter_map(|key| self.effects(contrast).find(|effect| effect.key == *key));
        let differs = |rate: &Effect| rate.key != "optimal" && rate.test.from != rate.test.to;
        let established = rates.clone().find(Effect::is_established);
        established.or_else(|| rates.clone().find(differs))
    }

    /// A value with the name of its field, unless it speaks for itself.
    fn value_name(&self, field: &str, value: &str) -> String {
        let value = self.short_name(value);
        match field {
            CONTENDER | "bidding.strategy" => value.to_owned(),
            _ => format!("{} {value}", self.short_field(field)),
        }
    }

    /// `cbba instead of coalition`, `latency 9ms instead of 1ms`.
    fn subject(&self, contrast: &Contrast) -> String {
        let to = self.value_name(&contrast.field, &contrast.to);
        format!("{to} instead of {}", self.short_name(&contrast.from))
    }

    /// The values of the other fields that have several: ` with loss 0.1`. Also says if the means
    /// are over several scenarios.
    fn setting(&self, contrast: &Contrast) -> String {
        let values = contrast
            .at
            .iter()
            .filter(|(field, _)| *field == SCENARIO || self.levels(field) > 1)
            .map(|(field, value)| self.value_name(field, value))
            .collect_vec();
        let average = average_over(contrast);
        if values.is_empty() {
            average
        } else {
            format!(" with {}{average}", list(&values))
        }
    }

    fn levels(&self, field: &str) -> usize {
        self.fields[field].as_array().map_or(0, Vec::len)
    }

    /// The title of a chart of these metrics, or of all if `keys` is empty: the largest
    /// established effect on the outcome, or else on the cost.
    pub fn headline(&self, keys: &[&str]) -> String {
        if let [_] = self.variants.as_slice() {
            return self.headline_of_one_variant(keys);
        }
        let variants = counted(self.variants_total, "variant");
        match self.leading_effect(keys) {
            Some(effect) => self.title(&effect),
            None if self.established().is_empty() && !self.contrasts.is_empty() => {
                format!("{variants}: {}", self.why_no_title())
            }
            None => match self.variants_that_always_converge() {
                Some(count) => format!("All runs converge in {count} of {variants}"),
                None => variants,
            },
        }
    }

    /// The key of the metric that the [headline](Self::headline) is about, if it names an effect.
    pub fn leading_metric(&self, keys: &[&str]) -> Option<&str> {
        Some(self.leading_effect(keys)?.key)
    }

    /// Sorts the panels of a chart or the columns of a table, each with a key and its metric. The
    /// first shows what the headline says, and traffic comes last.
    pub fn order_by_importance<T>(
        &self,
        shown: &mut [T],
        metric_of: impl Fn(&T) -> (&str, &Metric),
    ) {
        let keys = shown.iter().map(|it| metric_of(it).0).collect_vec();
        let leading = self.leading_metric(&keys);
        shown.order_by_key(|it| {
            let (key, metric) = metric_of(it);
            (Some(key) != leading, rank_of(key, metric))
        });
    }

    fn leading_effect(&self, keys: &[&str]) -> Option<Effect<'_>> {
        let established = self.established();
        let is_fit = |effect: &Effect| is_fit_for_title(effect, self.facets.metrics());
        let fit = || established.iter().copied().filter(is_fit);
        // If the chart has no fair winner, the title says who fails.
        fit()
            .find(|effect| keys.is_empty() || keys.contains(&effect.key))
            .or_else(|| fit().find(|effect| effect.metric.unit == Unit::Boolean))
    }

    /// The established effects of all contrasts, [`ranked`].
    fn established(&self) -> Vec<Effect<'_>> {
        let established = self.contrasts.iter().flat_map(|it| self.established_in(it));
        ranked(established).collect()
    }

    /// The established effects of one contrast, with at most one success rate.
    fn established_in<'a>(&'a self, contrast: &'a Contrast) -> impl Iterator<Item = Effect<'a>> {
        let success = self.success_rate(contrast).filter(Effect::is_established);
        chain(success, self.established_amounts(contrast))
    }

    /// How many variants converge in all their runs, if some do and others do not.
    fn variants_that_always_converge(&self) -> Option<usize> {
        let rates: Option<Vec<f64>> = self
            .variants
            .iter()
            .map(|variant| Some(variant.metrics.get("converged")?.estimate.mean))
            .collect();
        let count = rates?.into_iter().filter(|rate| *rate == 1.0).count();
        let is_finished = self.variants.len() as u64 == self.variants_total;
        (is_finished && (1..self.variants.len()).contains(&count)).then_some(count)
    }

    fn title<'a>(&'a self, effect: &Effect<'a>) -> String {
        let Effect { contrast, test, .. } = effect;
        let side = |mean, value| {
            let name = self.value_name(&contrast.field, value);
            format!("{} with {name}", effect.metric.unit.text(mean))
        };
        format!(
            "{}{}: {}, {}{}",
            effect.label(),
            self.setting(contrast),
            side(test.to, &contrast.to),
            side(test.from, &contrast.from),
            self.exception(effect).unwrap_or_default()
        )
    }

    /// What a title adds if its winner loses at another setting, in something no less important.
    fn exception<'a>(&'a self, effect: &Effect<'a>) -> Option<String> {
        let own = effect.contrast;
        let group = self.groups().find(|group| is_same_pair(&group[0], own))?;
        let losses = self.opposing(group, &[*effect]);
        // What the winner also pays at this setting is a trade-off, which the sentences tell.
        let is_trade_off = |loss: &Effect| {
            self.established_in(own)
                .any(|it| it.key == loss.key && it.is_increase() == loss.is_increase())
        };
        let loss = losses
            .iter()
            .filter(|loss| loss.rank() <= effect.rank() && !is_trade_off(loss))
            .find_or_first(|loss| loss.key == effect.key)?;
        let setting = self.setting(loss.contrast);
        if loss.key == effect.key {
            return Some(format!("; the order reverses{setting}"));
        }
        let loser = if loss.is_gain()? { &own.from } else { &own.to };
        let loser = self.value_name(&own.field, loser);
        Some(format!("; {loser} is worse in {}{setting}", loss.label()))
    }

    fn why_no_title(&self) -> String {
        let effects = || self.contrasts.iter().flat_map(|it| self.effects(it));
        let other_values: usize = self
            .fields
            .keys()
            .map(|field| self.levels(field).saturating_sub(1))
            .sum();
        let tested_values = self.contrasts.iter().map(|it| (&it.field, &it.to)).dedup();
        if self.contrasts.iter().all(|it| it.pairs == 0) {
            "no runs could be compared".to_owned()
        } else if self.is_random
            && effects().all(|effect| effect.test.difference.estimate.runs == 1)
        {
            "one run of each is too few for a test".to_owned()
        } else if self.contrasts.iter().any(|it| it.cut_pairs > 0) {
            "some runs stopped at a limit".to_owned()
        } else if effects().any(|effect| effect.is_contradicted()) {
            CONTRADICTION.to_owned()
        } else if effects().any(|effect| !effect.test.same_runs) {
            "some runs lack metrics, so not all were compared".to_owned()
        } else if tested_values.count() < other_values {
            format!(
                "{}, but not all values were tested",
                self.nothing_significant()
            )
        } else {
            self.nothing_significant()
        }
    }

    /// Names the baselines if a field has more than two values: the others were not tested against
    /// each other, and may well differ.
    fn nothing_significant(&self) -> String {
        let mut text = "no significant difference".to_owned();
        if self.fields.keys().any(|field| self.levels(field) > 2) {
            let mut baselines = self
                .contrasts
                .iter()
                .map(|contrast| self.value_name(&contrast.field, &contrast.from))
                .unique();
            text = format!("{text} from {}", baselines.join(" or "));
        }
        text.extend(self.contrasts.first().map(average_over));
        text
    }

    /// With nothing to compare, the title gives the first two main metrics. If some runs are not
    /// valid, that comes first, whatever the chart shows.
    fn headline_of_one_variant(&self, keys: &[&str]) -> String {
        let variant = &self.variants[0];
        let is_failure = |key: &str| key == "valid" && variant.mean(key) < Some(1.0);
        let metrics = variant
            .metrics
            .iter()
            .ordered_by_key(|(key, _)| !is_failure(key));
        let means = metrics.filter_map(|(key, found)| {
            let metric = self
                .facets
                .metrics()
                .find(key)
                .filter(|metric| metric.is_main && self.main_metrics.contains(key))?;
            let mean = found.estimate.mean;
            let is_wanted = if is_failure(key) {
                true
            } else if keys.is_empty() {
                metric.unit != Unit::Count || mean != 0.0
            } else {
                keys.contains(&key.as_str())
            };
            is_wanted.then(|| format!("{}: {}", metric.label(key), metric.unit.text(mean)))
        });
        means.take(2).join("; ")
    }

    /// Names the tests behind the conclusions; `None` if nothing was tested.
    pub(super) fn describe_tests(&self) -> Option<String> {
        let names = [
            (Test::PairedT, "paired t-test"),
            (Test::SignedRank, "Wilcoxon signed-rank test"),
            (Test::Sign, "sign test"),
            (Test::McNemar, "McNemar's test"),
        ];
        let is_used = |test| {
            let mut effects = self.contrasts.iter().flat_map(|it| self.effects(it));
            effects.any(|it| it.test.difference.test == test && it.test.difference.p.is_some())
        };
        let used = names
            .into_iter()
            .filter(|(test, _)| is_used(*test))
            .map(|(_, name)| name.to_owned())
            .collect_vec();
        (!used.is_empty()).then(|| {
            format!(
                "{} on runs with the same problem and seed; Holm-adjusted p < 0.05",
                list(&used)
            )
        })
    }
}

/// Whether two contrasts are between the same two values.
fn is_same_pair(one: &Contrast, other: &Contrast) -> bool {
    one.field == other.field && one.to == other.to
}

/// ` on average over 3 scenarios`; empty for one.
fn average_over(contrast: &Contrast) -> String {
    match contrast.scenarios {
        0 | 1 => String::new(),
        several => format!(" on average over {}", counted(several as u64, "scenario")),
    }
}

/// Whether an effect can stand alone. A title has no room to add that the winner breaks conditions,
/// does less, or has only stopped earlier.
fn is_fit_for_title(effect: &Effect, metrics: &Catalogue) -> bool {
    let contrast = effect.contrast;
    let grows_with_a_run = TRAFFIC.contains(&effect.key) || effect.metric.aspect == Aspect::Effort;
    if contrast.cut_pairs > 0 && grows_with_a_run {
        return false;
    }
    let other_wins = effect.is_increase() == (effect.better == Better::More);
    let rates = |key: &str| {
        let test = contrast.metrics.get(key)?;
        Some(if other_wins {
            (test.to, test.from)
        } else {
            (test.from, test.to)
        })
    };
    // Jobs have no such metrics, and solvers do not converge.
    let (valid, losers_valid) = rates("valid").unwrap_or((1.0, 1.0));
    let (converged, _) = rates("converged").unwrap_or((1.0, 1.0));
    let is_sound = valid > 0.0 && valid >= converged;
    // A stitching that breaks conditions may be worth more than any valid one.
    let is_fair = valid >= losers_valid || effect.metric.aspect != Aspect::Quality;
    let does_as_much = metrics
        .all()
        .iter()
        .filter(|metric| metric.aspect == Aspect::Completion)
        .filter_map(|metric| rates(metric.key))
        .all(|(done, losers_done)| done >= losers_done);
    effect.key == "valid" || (is_sound && is_fair && does_as_much)
}

/// A ratio above 1 with its interval, and its direction: `4.32 [4.1–4.54] times lower`.
fn times(ratio: Ratio) -> String {
    let (ratio, direction) = if ratio.value >= 1.0 {
        (ratio, "higher")
    } else {
        (ratio.inverse(), "lower")
    };
    let number = |value: f64| match ratio.value {
        100.0.. => count(value.round() as u64),
        10.0.. => decimal(value, 1),
        1.1.. => decimal(value, 2),
        _ => decimal(value, 3),
    };
    let value = number(ratio.value);
    match (ratio.low.map(number), ratio.high.map(number)) {
        (Some(low), Some(high)) if low != high => {
            format!("{value} [{low}–{high}] times {direction}")
        }
        _ => format!("{value} times {direction}"),
    }
}

/// A difference with its margin of error, to two significant digits of the margin: `+105 ± 6`,
/// `−3.7 ± 1.2 ms`.
pub fn change(unit: Unit, difference: &Difference) -> String {
    let Estimate {
        mean, low, high, ..
    } = difference.estimate;
    let margin = low
        .zip(high)
        .map(|(low, high)| (high - low) / 2.0)
        .filter(|margin| *margin > 0.0);
    let (scale, suffix) = if unit.is_share() {
        (100.0, " points")
    } else {
        (1.0, "")
    };
    let finest = margin.unwrap_or(mean.abs()) * scale;
    let places = (0..6)
        .find(|places| finest * 10_f64.powi(*places) >= 9.5)
        .unwrap_or(6) as usize;
    let text = |value: f64| match (unit, places) {
        (Unit::Milliseconds | Unit::Seconds | Unit::Bytes, _) => unit.text(value),
        (_, 0) => format!("{}{suffix}", count((value * scale).round() as u64)),
        _ => format!("{}{suffix}", decimal(value * scale, places)),
    };
    let size = text(mean.abs());
    let is_negative = mean < 0.0 && size != text(0.0);
    let mean = format!("{}{size}", if is_negative { "−" } else { "+" });
    let Some(margin) = margin.map(text) else {
        return mean;
    };
    // If both have the same unit, it is written once.
    match (mean.split_once(' '), margin.split_once(' ')) {
        (Some((number, one)), Some((_, other))) if one == other => format!("{number} ± {margin}"),
        _ => format!("{mean} ± {margin}"),
    }
}
