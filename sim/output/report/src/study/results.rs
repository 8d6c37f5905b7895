//! Chooses the charts of a study by what varies, and writes their texts.

use std::path::{Path, PathBuf};

use huddle_problem::metric::{Metric, Unit};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_record::GraphRecord;
use huddle_results::experiment::{
    Design, Factor, Results, Run, StoredStudy, Study, StudySummary, TRAFFIC, VariantSummary,
};
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::lines::NAME_WIDTH;
use super::{Grid, HeatMap, HeatMaps, Lines, Panel, Places, Point, Series, StudyChart, Words};
use crate::chart::{candidates, ecdf};
use crate::charts::{self, ChartError};
use crate::geometry::{greatest, range};
use crate::scene::Scene;
use crate::style::{self, LABEL, MAX_SERIES};
use crate::wording::{count, counted, time_unit};

/// Maximum number of variants in a chart.
const MAX_VARIANTS: u64 = 10_000;

/// Draws `study.svg` and `study.png`: lines if one field varies, or a second one with few values,
/// and heat maps if two fields with numbers vary. Also draws `ecdf.svg` and `ecdf.png`, the share
/// of runs that converged within a time, if there are few variants. Returns the files written: none
/// if more fields vary, or if variants were chosen at random.
///
/// # Errors
/// When a file cannot be written.
pub fn draw_study(results: &Results, folder: &Path) -> Result<Vec<PathBuf>, ChartError> {
    let layout = Layout {
        width: style::WIDTH,
        title: None,
    };
    Ok([
        charts::write(study(results, layout), folder, "study")?,
        charts::write(ecdf(results, layout), folder, "ecdf")?,
    ]
    .concat())
}

/// The chart `study` or `ecdf` of a stored study, laid out for a width in points. It gets its
/// `title`, since the tests behind that are not read back. `None` for other charts, and if the
/// study has no recipe.
pub fn compose_stored(stored: StoredStudy, name: &str, title: &str, width: f64) -> Option<Scene> {
    let results = results_of(stored)?;
    let layout = Layout {
        width,
        title: Some(title),
    };
    match name {
        "study" => study(&results, layout),
        "ecdf" => ecdf(&results, layout),
        _ => None,
    }
}

/// A stored study with its runs; `None` if it has no recipe.
pub(super) fn results_of(stored: StoredStudy) -> Option<Results> {
    let runs = stored.runs.into_iter().map(|run| Run {
        run: run.run,
        is_random: stored.summary.is_random,
        values: run.values,
        ..Run::default()
    });
    Some(Results {
        runs: runs.collect(),
        study: Study {
            metrics: stored.metrics,
            facets: stored.summary.facets,
            nonzero: Study::nonzero_in(&stored.summary.variants),
            superseded: Study::superseded_in(&stored.summary.variants),
            ..stored.recipe?.shown
        },
        summary: stored.summary,
    })
}

/// What differs between a chart and a figure of it.
#[derive(Clone, Copy)]
struct Layout<'a> {
    width: f64,
    /// In place of the headline of the study.
    title: Option<&'a str>,
}

impl Layout<'_> {
    /// The title of a chart of these metrics.
    fn title(&self, summary: &StudySummary, keys: &[&str]) -> String {
        self.title
            .map_or_else(|| summary.headline(keys), str::to_owned)
    }
}

fn study(results: &Results, layout: Layout<'_>) -> Option<Scene> {
    match shape(results) {
        Some(Shape::Lines { along, series }) => {
            let reading = "Each panel has its own scale; shares of runs range from 0 to 100%.";
            let each = unnamed_field(results, series)
                .map(|field| format!("Each colour is a value of {field}."));
            let (columns, mut words) = differing(
                results,
                layout,
                &each.iter().map(String::as_str).chain([reading]).join(" "),
            );
            if results.summary.is_random && results.study.runs_each() > 1 {
                let intervals = "Bands and bars: 95% Wilson intervals for shares of runs, 95% t \
                                 intervals for means.";
                words.notes.insert(0, intervals.to_owned());
            }
            let letters = letters(results);
            words.notes.splice(
                ..0,
                letters
                    .iter()
                    .map(|(name, letter)| format!("{letter} is {name}.")),
            );
            let name = |own: &str| {
                let own = results.summary.short_name(own);
                letters
                    .get(own)
                    .map_or_else(|| own.to_owned(), char::to_string)
            };
            let names = series
                .into_iter()
                .flat_map(|field| values(&results.study.factors[field]).1);
            let cut = names.filter(|own| LABEL.width(&name(own)) > NAME_WIDTH);
            words
                .notes
                .extend(cut.map(|own| format!("In full: {}.", results.summary.short_name(&own))));
            Some(
                Lines {
                    words,
                    ..lines(results, (along, series), &columns, &name)
                }
                .compose_at(layout.width),
            )
        }
        Some(Shape::HeatMaps) => Some(heat_maps(results, layout).compose_at(layout.width)),
        None => None,
    }
}

/// Draws the candidates of the solver `exhaustive`: `candidates.svg`, a grid of them, and
/// `layers.svg`, the best one. Returns the files written.
///
/// # Errors
/// When a file cannot be written.
pub fn draw_candidates(
    summary: &StudySummary,
    graph: &GraphRecord,
    folder: &Path,
) -> Result<Vec<PathBuf>, ChartError> {
    let mut files = charts::write(candidates::compose(summary, graph), folder, "candidates")?;
    files.extend(charts::write(
        candidates::layers(summary, graph),
        folder,
        "layers",
    )?);
    Ok(files)
}

/// Which runs these are, in one line.
pub fn which(summary: &StudySummary) -> String {
    let about = &summary.about;
    let several = |number: u64, noun: &str| (number > 1).then(|| counted(number, noun));
    let mut parts = vec![summary.name.clone()];
    parts.extend(about.strategy.clone());
    parts.extend(
        several(summary.variants_total, "variant")
            .into_iter()
            .chain(several(summary.problems, "problem")),
    );
    parts.push(format!(
        "{} from seed {}",
        counted(summary.runs, "run"),
        about.first_seed
    ));
    let may_differ =
        summary.problems > 1 || summary.fields.keys().any(|it| it.starts_with("container"));
    parts.extend((!may_differ).then(|| counted(about.nodes, "node")));
    format!("{} · {} runtime", parts.join(" · "), about.runtime)
}

/// A curve for each variant. If there are too many, they are chosen evenly.
fn ecdf(results: &Results, layout: Layout<'_>) -> Option<Scene> {
    let study = &results.study;
    let variants = &results.summary.variants;
    let time = study.position("converged_at_ms")?;
    if study.factors.len() > 1 || study.runs_each() < 2 || results.runs.is_empty() {
        return None;
    }
    // Solvers have no simulated time.
    let mut timed = variants
        .iter()
        .positions(|variant| variant.metrics.contains_key("converged"))
        .collect_vec();
    if let Some((ascending, _)) = study.factors.first().map(values) {
        timed.order_by_key(|variant| ascending.iter().position(|it| it == variant));
    }
    let shown = timed.len().min(MAX_SERIES);
    let chosen = (0..shown).map(|number| timed[number * (timed.len() - 1) / (shown - 1).max(1)]);
    let curve = |variant: usize| {
        let own = || {
            results
                .runs
                .iter()
                .filter(|run| study.index(run.run).variant == variant as u64)
        };
        let converged = own()
            .filter_map(|run: &Run| run.values[time].zip(study.value(run, "messages")))
            .collect();
        // If nothing varies, the only variant has no name.
        let name = if study.factors.is_empty() {
            "all runs"
        } else {
            &variants[variant].name
        };
        ecdf::Curve {
            name: name.to_owned(),
            runs: own().count(),
            converged,
        }
    };
    let curves = chosen.map(curve).collect_vec();
    let mut notes = notes(results);
    if shown < timed.len() {
        let all = counted(timed.len(), "variant");
        notes.push(format!(
            "{shown} of {all} drawn, evenly chosen; runs.csv has all."
        ));
    }
    let title = layout.title(
        &results.summary,
        &["converged", "converged_at_ms", "messages"],
    );
    curves
        .iter()
        .any(|curve| !curve.converged.is_empty())
        .then(|| {
            ecdf::compose(
                layout.width,
                &title,
                &which(&results.summary),
                &curves,
                notes,
            )
        })
}

pub(super) enum Shape {
    /// Lines along the field `along`, one for each value of the field `series`.
    Lines { along: usize, series: Option<usize> },
    /// The first field upwards, the second across.
    HeatMaps,
}

pub(super) fn shape(results: &Results) -> Option<Shape> {
    let study = &results.study;
    let is_whole = results.summary.variants.len() as u64 == study.variants();
    if study.design != Design::Grid || study.variants() > MAX_VARIANTS || !is_whole {
        return None;
    }
    let is_number = |position: usize| study.factors[position].quantities().is_some();
    let few = |position: usize| study.factors[position].levels.len() <= Some(MAX_SERIES);
    match study.factors.len() {
        1 => Some(Shape::Lines {
            along: 0,
            series: None,
        }),
        2 if !is_number(0) && few(0) => Some(Shape::Lines {
            along: 1,
            series: Some(0),
        }),
        2 if !is_number(1) && few(1) => Some(Shape::Lines {
            along: 0,
            series: Some(1),
        }),
        2 => Some(Shape::HeatMaps),
        _ => None,
    }
}

/// The values of a field, each with its position in the study. Numbers ascend.
fn values(factor: &Factor) -> (Vec<usize>, Vec<String>) {
    let mut values = factor
        .levels
        .listed()
        .into_iter()
        .flatten()
        .cloned()
        .enumerate()
        .collect_vec();
    if let Some((numbers, _)) = factor.quantities() {
        values.order_by(|(one, _), (other, _)| numbers[*one].total_cmp(&numbers[*other]));
    }
    values.into_iter().unzip()
}

/// A metric as charts and tables show it: in a unit that suits all variants, and of shares that are
/// better if higher, what is missing, since small gaps are then easy to see.
pub(super) struct Column<'a> {
    pub key: &'a str,
    pub metric: &'static Metric,
    /// Its name, or that of the gap.
    pub name: String,
    /// The unit; may be empty.
    pub unit: &'static str,
    factor: f64,
    is_gap: bool,
    /// Whether its values are differences from a baseline, which the bounds of the metric do not limit.
    pub is_difference: bool,
}

impl<'a> Column<'a> {
    pub fn of(key: &'a str, metric: &'static Metric, variants: &[VariantSummary]) -> Self {
        let most = variants
            .iter()
            .filter_map(|variant| variant.mean(key))
            .map(f64::abs)
            .fold(0.0, f64::max);
        let time = |milliseconds: f64| {
            let (sign, unit) = time_unit(most * milliseconds);
            (sign, milliseconds / unit)
        };
        let (unit, factor) = match (metric.unit, most) {
            (Unit::Share, _) => ("%", 100.0),
            (Unit::Milliseconds, _) => time(1.0),
            (Unit::Seconds, _) => time(1e3),
            (Unit::Bytes, 1e9..) => ("GB", 1e-9),
            (Unit::Bytes, 1e6..) => ("MB", 1e-6),
            (Unit::Bytes, 1e3..) => ("kB", 1e-3),
            (Unit::Bytes, _) => ("", 1.0),
            (other, _) => (other.symbol(), 1.0),
        };
        let gap = metric.gap.filter(|_| metric.unit == Unit::Share);
        let name = metric
            .label(key)
            .replace(metric.name, gap.unwrap_or(metric.name));
        Self {
            key,
            metric,
            name,
            unit,
            factor,
            is_gap: gap.is_some(),
            is_difference: false,
        }
    }

    /// The same under another name. That names the metric itself, and not its gap.
    pub fn named(self, name: &str) -> Self {
        Self {
            name: name.to_owned(),
            is_gap: false,
            ..self
        }
    }

    /// The same for differences in its metric. Those of shares are in percentage points.
    pub fn of_differences(self) -> Self {
        let name = if self.is_gap {
            self.metric.label(self.key)
        } else {
            self.name
        };
        let (unit, factor) = if self.metric.unit.is_share() {
            ("points", 100.0)
        } else {
            (self.unit, self.factor)
        };
        Self {
            name: format!("difference in {name}"),
            unit,
            factor,
            is_gap: false,
            is_difference: true,
            ..self
        }
    }

    /// Whether its values are shares of runs, from 0 to 1.
    pub fn is_share_of_runs(&self) -> bool {
        self.metric.unit == Unit::Boolean && !self.is_difference
    }

    /// A value in this unit.
    pub fn value(&self, value: f64) -> f64 {
        (if self.is_gap { 1.0 - value } else { value }) * self.factor
    }

    /// The name with the unit.
    pub fn title(&self) -> String {
        with_unit(&self.name, self.unit)
    }

    /// Whether the means of variants differ, or there is nothing to compare the only one with.
    pub fn differs(&self, variants: &[VariantSummary]) -> bool {
        variants.len() < 2
            || !variants
                .iter()
                .map(|variant| variant.mean(self.key))
                .all_equal()
    }

    /// How far the means of variants are apart, as a share of the largest.
    fn spread(&self, variants: &[VariantSummary]) -> f64 {
        let ends = range(variants.iter().filter_map(|variant| variant.mean(self.key)));
        ends.map_or(0.0, |(low, high)| {
            (high - low) / high.abs().max(low.abs()).max(f64::MIN_POSITIVE)
        })
    }

    /// Says which means leave out runs that do not have this metric.
    pub fn caveat(&self, summary: &StudySummary) -> Option<String> {
        let part =
            |it: &VariantSummary| Some(format!("{} with {}", it.part_with(self.key)?, it.name));
        let parts = match summary.variants.iter().filter_map(part).collect_vec() {
            parts if parts.is_empty() => return None,
            parts if parts.len() <= MAX_SERIES => parts.join("; "),
            parts => format!("not all with {}", counted(parts.len(), "variant")),
        };
        Some(format!(
            "{}: means of only the runs that have one ({parts}).",
            self.name
        ))
    }

    /// The mean of a variant with its interval, as they are drawn.
    pub fn point(&self, variant: &VariantSummary) -> Option<Point> {
        let estimate = &variant.metrics.get(self.key)?.estimate;
        let mut ends = estimate.interval();
        if !self.is_difference {
            ends = ends.map(|ends| self.metric.within_bounds(estimate.mean, ends));
        }
        let ends = ends.map(|(low, high)| (self.value(low), self.value(high)));
        let interval = ends.map(|(one, other)| (one.min(other), one.max(other)));
        Some(Point {
            mean: self.value(estimate.mean),
            interval,
        })
    }
}

fn with_unit(name: &str, unit: &str) -> String {
    if unit.is_empty() {
        name.to_owned()
    } else {
        format!("{name}, {unit}")
    }
}

/// The most panels of a chart. Each name in the keys of metrics adds several.
const MAX_PANELS: usize = 18;

/// The metrics that differ between variants, and the texts of their chart, with a note for each of
/// the others.
fn differing<'a>(
    results: &'a Results,
    layout: Layout<'_>,
    reading: &str,
) -> (Vec<Column<'a>>, Words) {
    let summary = &results.summary;
    let variants = &results.summary.variants;
    let (mut differing, same): (Vec<_>, Vec<_>) = (summary.main_metrics.iter())
        .filter(|key| {
            variants
                .iter()
                .any(|variant| variant.metrics.contains_key(*key))
        })
        .filter_map(|key| {
            Some(Column::of(
                key,
                summary.facets.metrics().find(key)?,
                variants,
            ))
        })
        .partition(|column| column.differs(variants));
    let metrics = same.iter().filter_map(|Column { key, metric, .. }| {
        Some(format!(
            "{} ({})",
            metric.label(key),
            metric.unit.text(variants.first()?.mean(key)?)
        ))
    });
    let mut same = match &metrics.collect_vec()[..] {
        [] => Vec::new(),
        few if few.len() <= MAX_PANELS / 2 => {
            vec![format!(
                "The same with every variant, so without a panel: {}.",
                few.join(", ")
            )]
        }
        many => {
            vec![format!(
                "{} metrics are the same with every variant, so they have no panels.",
                many.len()
            )]
        }
    };
    if differing.len() > MAX_PANELS {
        let more = counted((differing.len() - MAX_PANELS) as u64, "more metric");
        same.push(format!(
            "These {MAX_PANELS} metrics differ most between variants; study.json has {more}."
        ));
        let most = differing
            .iter()
            .ordered_by(|one, other| other.spread(variants).total_cmp(&one.spread(variants)));
        let most = most.take(MAX_PANELS).map(|column| column.key).collect_vec();
        differing.retain(|column| most.contains(&column.key));
    }
    let notes = caveats(&differing, summary)
        .into_iter()
        .chain(same)
        .chain(notes(results))
        .collect();
    let keys = differing.iter().map(|column| column.key).collect_vec();
    let title = layout.title(summary, &keys);
    summary.order_by_importance(&mut differing, |it| (it.key, it.metric));
    (
        differing,
        Words {
            title,
            which: which(summary),
            reading: reading.to_owned(),
            notes,
        },
    )
}

/// Which runs are missing, cut short or invalid, and which means are lower bounds or leave out
/// runs.
pub(super) fn caveats(columns: &[Column<'_>], summary: &StudySummary) -> Vec<String> {
    let named = |is_selected: &dyn Fn(&&VariantSummary) -> bool| {
        let names = summary
            .variants
            .iter()
            .filter(is_selected)
            .map(|variant| &*variant.name)
            .collect_vec();
        match names.len() {
            0 => None,
            1..=MAX_SERIES => Some(names.join("; ")),
            many => Some(counted(many, "variant")),
        }
    };
    let waiting = named(&|variant| columns.iter().any(|column| variant.has_waiting(column.key)));
    let shows = |keys: &[&str]| columns.iter().any(|column| keys.contains(&column.key));
    let waiting = waiting.map(|it| {
        if shows(&["held_twice_ms"]) {
            format!("Request nodes are still held twice at the end with {it}, so that time is a lower bound.")
        } else {
            format!("Jobs still wait at the end with {it}, so their waits are lower bounds.")
        }
    });
    let cut = named(&|variant| variant.verdicts.contains_key("exhausted"));
    // A request that is cut short has no traffic at all.
    let has_jobs = summary
        .variants
        .iter()
        .all(|variant| variant.mean("valid").is_none());
    let bounds = if has_jobs && shows(&TRAFFIC) {
        ", so their messages and bytes are lower bounds"
    } else {
        ""
    };
    let cut = cut.map(|it| format!("Runs stopped at a limit with {it}{bounds}."));
    let invalid =
        named(&|variant| !shows(&["valid"]) && variant.mean("valid").is_some_and(|it| it < 1.0));
    let invalid = invalid.map(|it| format!("Runs end without a valid stitching with {it}."));
    let missing = (summary.interrupted > 0).then(|| {
        let all = counted(
            summary.variants.iter().map(|it| it.runs).sum::<u64>() + summary.interrupted,
            "run",
        );
        format!(
            "The study was interrupted, and lacks {} of {all}.",
            count(summary.interrupted)
        )
    });
    let partial = columns.iter().filter_map(|column| column.caveat(summary));
    chain!(missing, waiting, cut, invalid, partial).collect()
}

fn notes(results: &Results) -> Vec<String> {
    results
        .summary
        .about
        .warnings
        .iter()
        .cloned()
        .chain(results.summary.limits_reached())
        .collect()
}

/// A panel for each metric, with lines along the field `along`, one for each value of the field
/// `series`. It has no texts around it. `name` says what fields and values are called.
pub(super) fn lines(
    results: &Results,
    (along, series): (usize, Option<usize>),
    columns: &[Column<'_>],
    name: &dyn Fn(&str) -> String,
) -> Lines {
    let factors = &results.study.factors;
    let variants = &results.summary.variants;
    let factor = &factors[along];
    let (positions, own) = values(&factors[along]);
    let (lines, names) = series.map_or((vec![0], vec![String::new()]), |other| {
        values(&factors[other])
    });
    // The last field changes fastest.
    let (per_line, per_value) = if series == Some(0) {
        (own.len(), 1)
    } else {
        (1, lines.len())
    };
    let panel = |column: &Column<'_>| {
        let line = |(line, own): (&usize, &String)| {
            let points = positions
                .iter()
                .map(|at| column.point(&variants[line * per_line + at * per_value]));
            Series {
                name: name(own),
                points: points.collect(),
            }
        };
        let series = lines.iter().zip(&names).map(line).collect();
        Panel {
            name: column.title(),
            is_share: column.is_share_of_runs(),
            series,
        }
    };
    let (unit, places) = match factor
        .quantities()
        .filter(|_| own.iter().all(|it| name(it) == *it))
    {
        Some((numbers, unit)) => {
            let most = greatest(numbers.iter().copied());
            let (unit, each) = if unit == "ms" {
                time_unit(most)
            } else {
                (unit, 1.0)
            };
            (
                unit,
                Places::Numbers(positions.iter().map(|at| numbers[*at] / each).collect()),
            )
        }
        None => {
            let all = own.iter().map(|value| name(value)).collect_vec();
            (
                "",
                Places::Names(all.iter().map(|value| short(value, &all)).collect()),
            )
        }
    };
    let parameter = with_unit(&name(&factor.field), unit);
    Lines {
        words: Words::default(),
        parameter,
        places,
        panels: columns.iter().map(panel).collect(),
    }
}

/// The field that has a line for each value, unless its values say what they are.
pub(super) fn unnamed_field(results: &Results, series: Option<usize>) -> Option<&str> {
    let field = results.study.factors[series?].field.as_str();
    (!["contender", "bidding.strategy"].contains(&field)).then_some(field)
}

/// Letters that stand for long values, if a field has one that could not be recognised when it is
/// cut to fit.
fn letters(results: &Results) -> IndexMap<String, char> {
    let long = results.study.factors.iter().flat_map(|factor| {
        let all = short_names(results, &values(factor).1);
        let is_needed = all
            .iter()
            .any(|name| LABEL.width(&short(name, &all)) > 2.0 * NAME_WIDTH);
        all.into_iter()
            .filter(move |name| is_needed && LABEL.width(name) > NAME_WIDTH)
    });
    let long = long.unique().collect_vec();
    if long.len() > 26 {
        IndexMap::new()
    } else {
        long.into_iter().zip('A'..='Z').collect()
    }
}

fn short_names(results: &Results, values: &[String]) -> Vec<String> {
    let names = values.iter().map(|it| results.summary.short_name(it));
    names.map(str::to_owned).collect()
}

/// The key of a value such as `{fixed: 40}` if no other has it, or the settings of a contender if
/// all have the same strategy: the whole name would not fit below a panel.
fn short(name: &str, all: &[String]) -> String {
    fn head(name: &str) -> &str {
        name.trim_start_matches('{')
            .split(':')
            .next()
            .unwrap_or_default()
            .trim()
    }
    let alike = all.iter().filter(|other| head(other) == head(name)).count();
    let short = match (name.starts_with('{'), name.split_once(':')) {
        (true, Some(_)) if alike == 1 => head(name),
        (false, Some((_, settings))) if alike == all.len() => settings,
        _ => name.trim_matches(['{', '}']),
    };
    short.to_owned()
}

fn heat_maps(results: &Results, layout: Layout<'_>) -> HeatMaps {
    let (columns, words) = differing(
        results,
        layout,
        "Each cell is a pair of values; its colour and number are the mean of its runs.",
    );
    let factors = &results.study.factors;
    let variants = &results.summary.variants;
    let [(rows, y_axis), (places, x_axis)] = [&factors[0], &factors[1]].map(values);
    let map = |column: &Column<'_>| {
        let cell = |(row, place)| Some(column.point(&variants[row * places.len() + place])?.mean);
        let cells = rows.iter().cartesian_product(&places).map(cell).collect();
        HeatMap {
            name: column.title(),
            is_share: column.is_share_of_runs(),
            cells,
        }
    };
    let y_axis = (factors[0].field.clone(), short_names(results, &y_axis));
    let x_axis = (factors[1].field.clone(), short_names(results, &x_axis));
    HeatMaps {
        words,
        grid: Grid { x_axis, y_axis },
        maps: columns.iter().map(map).collect(),
    }
}
