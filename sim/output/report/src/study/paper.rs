//! One panel or one table of a study, for papers: the font has the requested size at the
//! requested width.

mod differences;
mod markup;

use std::collections::HashMap;

use huddle_problem::metric::Unit;
use huddle_problem::wording::{list, whole_percent, with_interval};
use huddle_record::FormatVersion;
use huddle_results::experiment::{
    Estimate, Factor, Levels, Results, Study, StudySummary, VariantSummary, rank_of, short_names,
};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::Deserialize;

use self::differences::Differences;
use super::lines::{HEIGHT, YScale};
use super::results::{Column, Shape, caveats, lines, shape, unnamed_field};
use crate::charts::{self, ChartError};
use crate::figure::{FigureError, UNITS_PER_MM};
use crate::geometry::{Area, point};
use crate::scene::Scene;
use crate::style::{LABEL, MAX_SERIES};
use crate::wording::{with_ends, with_half};

/// The space between panels.
const GUTTER: f64 = 16.0;

/// Why a study has no such figure or table.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PaperError {
    /// The file is none of a study.
    #[error("cannot read it as the study.json of a comparison or a sweep: {0}")]
    Unread(#[from] serde_json::Error),
    /// No variant has this metric.
    #[error("no variant has the metric `{0}`; there are {1}")]
    UnknownMetric(String, String),
    /// What should be renamed is not in the study.
    #[error("the study has no field, value or metric `{0}`; its fields are {1}")]
    UnknownName(String, String),
    /// Lines need a field to run along, and few other values.
    #[error(
        "a figure shows one field, with a line for each of at most {MAX_SERIES} values or \
         combinations of the others; write a table instead"
    )]
    Fields,
    /// Lines need all combinations of values.
    #[error(
        "a figure needs every combination of values, and this study has other variants; write a \
         table instead"
    )]
    NoGrid,
    /// The file lists only the first variants.
    #[error("it lists only {0} of its {1} variants; variants.csv has all")]
    TooLarge(usize, usize),
    /// A logarithmic axis has no place for a mean of this panel.
    #[error("a log scale needs values above 0, but `{0}` has the mean {1}")]
    NotPositive(String, f64),
    /// Shares of runs always have their whole range.
    #[error("`{0}` is a share of runs, which is always drawn from 0 to 100%")]
    LogarithmicShare(String),
    /// No field has the value that should be the baseline.
    #[error("no field has the value `{0}`; there are {1}")]
    UnknownBaseline(String, String),
    /// Several have.
    #[error("several fields have the value `{0}`; write {1}")]
    AmbiguousBaseline(String, String),
    /// Differences are computed from the single runs.
    #[error(
        "paired differences need its runs.csv and recipe.json beside it, with all runs, and at most a million"
    )]
    NoRuns,
    /// It could not be drawn.
    #[error(transparent)]
    Chart(#[from] ChartError),
    /// It could not become a page.
    #[error(transparent)]
    Figure(#[from] FigureError),
}

/// A study, as `study.json` has it, with names for its readers.
pub struct Paper {
    results: Results,
    names: HashMap<String, String>,
    /// What is shown in place of the means, if anything is.
    differences: Option<Differences>,
    y_scale: YScale,
}

/// What a table is written in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Markup {
    /// With the rules of the package `booktabs`.
    Latex,
    /// As GitHub reads it.
    Markdown,
}

/// The parts of `study.json` that are needed.
#[derive(Deserialize)]
struct StudyFile {
    fields: IndexMap<String, serde_json::Value>,
    #[serde(default)]
    variants_total: usize,
    #[serde(default)]
    interrupted: u64,
    variants: Vec<VariantSummary>,
}

impl Paper {
    /// Reads `study.json`. Fields, values and metrics get other `names`, which are written as
    /// `OLD=NEW`.
    ///
    /// # Errors
    /// When it is no study, or lacks something that should be renamed.
    pub fn read(text: &str, names: &[String]) -> Result<Self, PaperError> {
        FormatVersion::of_json(text)?;
        let StudyFile {
            fields,
            variants_total,
            interrupted,
            variants,
        } = serde_json::from_str(text)?;
        if variants.len() < variants_total {
            return Err(PaperError::TooLarge(variants.len(), variants_total));
        }
        // A range to draw from has no list of values.
        let fields: IndexMap<String, Vec<String>> = fields
            .into_iter()
            .map(|(field, values)| (field, serde_json::from_value(values).unwrap_or_default()))
            .collect();
        let short_names = short_names(fields.values().map(Vec::as_slice));
        let is_known = |name: &str| {
            short_names.values().contains(&name.to_owned())
                || fields.iter().any(|(field, values)| {
                    field == name || values.iter().any(|value| value == name)
                })
                || variants
                    .iter()
                    .any(|variant| variant.metrics.contains_key(name))
        };
        // Both names can have an `=`, as in `classic:bid_boost=2=boost=2`.
        let split = |text: &String| {
            let mut pairs = text
                .rmatch_indices('=')
                .map(|(at, _)| (&text[..at], &text[at + 1..]));
            let (old, new) = pairs.find(|(old, _)| is_known(old)).ok_or_else(|| {
                let old = text.rsplit_once('=').map_or(&**text, |(old, _)| old);
                PaperError::UnknownName(old.to_owned(), fields.keys().join(", "))
            })?;
            Ok((old.to_owned(), new.to_owned()))
        };
        let names = names.iter().map(split).collect::<Result<_, PaperError>>()?;
        let factors = fields.into_iter().map(|(field, values)| Factor {
            field,
            levels: Levels::List(values),
        });
        let study = Study {
            factors: factors.collect(),
            seeds: 1,
            nonzero: Study::nonzero_in(&variants),
            superseded: Study::superseded_in(&variants),
            ..Study::default()
        };
        let summary = StudySummary {
            short_names,
            variants,
            interrupted,
            ..StudySummary::default()
        };
        Ok(Self {
            results: Results {
                study,
                summary,
                runs: Vec::new(),
            },
            names,
            differences: None,
            y_scale: YScale::Linear,
        })
    }

    /// The same with this scale for the values of its panels.
    #[must_use]
    pub fn with_y_scale(self, y_scale: YScale) -> Self {
        Self { y_scale, ..self }
    }

    /// The variants with the numbers to show.
    fn shown(&self) -> &[VariantSummary] {
        match &self.differences {
            Some(differences) => &differences.variants,
            None => &self.results.summary.variants,
        }
    }

    /// Refuses variants that are not all combinations of the values, in order.
    fn check_grid(&self) -> Result<(), PaperError> {
        let Results { study, summary, .. } = &self.results;
        let values = summary.variants.iter().map(|it| it.values.clone());
        if values.eq((0..study.variants()).map(|it| study.values(it))) {
            Ok(())
        } else {
            Err(PaperError::NoGrid)
        }
    }

    /// The name of a field or a value.
    fn name(&self, own: &str) -> String {
        let short = self.results.summary.short_name(own);
        let given = self.names.get(own).or(self.names.get(short));
        given.map_or(short, String::as_str).to_owned()
    }

    /// The metrics that some variant has, with the names asked for.
    fn columns(&self) -> impl Iterator<Item = Column<'_>> {
        let variants = self.shown();
        variants
            .iter()
            .flat_map(|variant| variant.metrics.keys())
            .unique()
            .filter_map(|key| {
                let metric = self.results.summary.facets.metrics().find(key)?;
                let mut column = Column::of(key, metric, variants);
                if let Some(name) = self.names.get(key) {
                    column = column.named(name);
                }
                if self.differences.is_some() {
                    column = column.of_differences();
                }
                Some(column)
            })
    }

    /// The main metrics that differ between variants, or from the baseline if there is one.
    fn differing(&self) -> impl Iterator<Item = Column<'_>> {
        self.columns().filter(|column| {
            let mut means = self.shown().iter().filter_map(|it| it.mean(column.key));
            let differs = match self.differences {
                Some(_) => means.any(|difference| difference != 0.0),
                None => column.differs(self.shown()),
            };
            differs && self.results.study.is_main(column.metric)
        })
    }

    /// What a panel shows if no metric is asked for: the messages, unless only other main metrics
    /// differ between variants. With a baseline, it is the most important one that differs from it.
    pub fn usual_metric(&self) -> &str {
        let differing = self.differing();
        let usual = match self.differences {
            Some(_) => differing.min_by_key(|it| rank_of(it.key, it.metric)),
            None => differing.find_or_first(|it| it.key == "messages"),
        };
        usual.map_or("messages", |column| column.key)
    }

    fn column(&self, key: &str) -> Result<Column<'_>, PaperError> {
        self.columns()
            .find(|column| column.key == key)
            .ok_or_else(|| {
                let mut main = self
                    .columns()
                    .filter(|it| self.results.study.is_main(it.metric))
                    .map(|column| column.key);
                PaperError::UnknownMetric(key.to_owned(), main.join(", "))
            })
    }

    /// A panel for each metric, as an SVG document of this width in millimetres, with a font of this
    /// size in points.
    ///
    /// # Errors
    /// When no variant has a metric, the variants are no grid, or more fields vary than lines can
    /// show.
    pub fn svg(
        &self,
        metrics: &[&str],
        width_mm: f64,
        font_size: f64,
    ) -> Result<String, PaperError> {
        let columns: Vec<_> = metrics.iter().map(|key| self.column(key)).try_collect()?;
        self.check_grid()?;
        let results = &self.with_two_fields();
        let count = |field: usize| results.study.factors[field].levels.len();
        let fields = match shape(results) {
            Some(Shape::Lines { along, series }) => (along, series),
            Some(Shape::HeatMaps) if count(0) <= count(1).min(Some(MAX_SERIES)) => (1, Some(0)),
            Some(Shape::HeatMaps) if count(1) <= Some(MAX_SERIES) => (0, Some(1)),
            _ => return Err(PaperError::Fields),
        };
        let mut lines = lines(results, fields, &columns, &|own| self.name(own));
        if self.y_scale == YScale::Logarithmic {
            for (panel, column) in lines.panels.iter_mut().zip(&columns) {
                if panel.is_share {
                    return Err(PaperError::LogarithmicShare(column.key.to_owned()));
                }
                if let Some(mean) = panel.means().find(|mean| *mean <= 0.0) {
                    return Err(PaperError::NotPositive(column.name.clone(), mean));
                }
                panel.name += " (log scale)";
            }
        }
        let units_per_mm = UNITS_PER_MM * LABEL.size / font_size;
        let width = width_mm * units_per_mm;
        let mut scene = Scene {
            title: lines.panels.iter().map(|panel| &panel.name).join("; "),
            width,
            ..Scene::default()
        };
        let across = columns.len().clamp(1, super::columns_in(width));
        let panel_width = (width + GUTTER) / across as f64 - GUTTER;
        for (row, panels) in lines.panels.chunks(across).enumerate() {
            let row_top = if row == 0 { 0.0 } else { scene.height + GUTTER };
            for (place, panel) in panels.iter().enumerate() {
                let left = place as f64 * (panel_width + GUTTER);
                let right = left + panel_width;
                let name = LABEL.cut(&panel.name, panel_width);
                scene.text(&name, point(left, row_top + 7.0), LABEL);
                let mut top = row_top + 23.0;
                if let Some(field) = unnamed_field(results, fields.1) {
                    let field = LABEL.shorten(&self.name(field), panel_width);
                    scene.text(&field, point(right - LABEL.width(&field), top), LABEL);
                    top += 14.0;
                }
                let area = Area::new(left, top, right, top + HEIGHT);
                lines.draw_panel(
                    &mut scene,
                    panel,
                    area,
                    panel_width * 0.4 - 20.0,
                    self.y_scale,
                );
            }
        }
        let height = scene.height.ceil();
        let height_mm = scene.height.ceil() / units_per_mm;
        let own = format!("\"{width}\" height=\"{height}\"");
        let asked = format!("\"{width_mm}mm\" height=\"{height_mm:.2}mm\"");
        Ok(charts::svg(&scene, "figure")?.replacen(&own, &asked, 1))
    }

    /// The results with all fields after the first as one, whose values are their combinations.
    /// The last field changes fastest, so the variants keep their order.
    fn with_two_fields(&self) -> Results {
        let mut results = self.results.clone();
        results.summary.variants = self.shown().to_vec();
        if results.study.factors.len() > 2 {
            let merged = results.study.factors.split_off(1);
            let field = merged.iter().map(|it| self.name(&it.field)).join(", ");
            let combinations = merged
                .iter()
                .map(|factor| factor.levels.listed().into_iter().flatten().collect_vec())
                .multi_cartesian_product()
                .map(|values| values.into_iter().map(|value| self.name(value)).join(", "));
            let levels = Levels::List(combinations.collect());
            results.study.factors.push(Factor { field, levels });
        }
        results
    }

    /// What the caption of a panel or a table of these metrics must say: which runs are missing,
    /// cut short or invalid, which means are lower bounds or leave out runs, and where a search
    /// reached its limit.
    pub fn caveat(&self, metrics: &[String]) -> Option<String> {
        let summary = &self.results.summary;
        let columns = self.chosen(metrics).ok()?;
        let caveats = caveats(&columns, summary);
        let reading = self.differences.as_ref().map(|it| it.reading.clone());
        reading
            .into_iter()
            .chain(self.cut_intervals(&columns))
            .chain(caveats)
            .chain(summary.limits_reached())
            .reduce(|all, next| format!("{all} {next}"))
    }

    /// Says which panels have intervals whose lower ends a log scale cannot show, if any do.
    fn cut_intervals(&self, columns: &[Column<'_>]) -> Option<String> {
        if self.y_scale != YScale::Logarithmic {
            return None;
        }
        let reaches_zero = |column: &&Column<'_>| {
            let mut intervals = self
                .shown()
                .iter()
                .filter_map(|it| column.point(it)?.interval);
            intervals.any(|(low, _)| low <= 0.0)
        };
        let cut = columns.iter().filter(reaches_zero);
        let cut = cut.map(|column| column.name.clone()).collect_vec();
        (!cut.is_empty()).then(|| {
            format!(
                "Intervals of {} that reach 0 or below are drawn down to the lower edge, since a \
                 log scale has no place for their ends.",
                list(&cut)
            )
        })
    }

    /// The columns of these metrics; without any, those of the main ones that differ between
    /// variants.
    fn chosen(&self, metrics: &[String]) -> Result<Vec<Column<'_>>, PaperError> {
        match metrics {
            [] => Ok(self.differing().collect()),
            _ => metrics.iter().map(|key| self.column(key)).collect(),
        }
    }

    /// A table with a row for each variant. Without metrics, it has the main ones that differ
    /// between variants.
    ///
    /// # Errors
    /// When no variant has one of the metrics.
    pub fn table(&self, metrics: &[String], markup: Markup) -> Result<String, PaperError> {
        let fields = &self.results.study.factors;
        let variants = self.shown();
        let columns = self.chosen(metrics)?;
        let heads = columns
            .iter()
            .map(|column| match (column.is_share_of_runs(), column.unit) {
                (true, _) => format!("{} (%)", column.name),
                (_, "") => column.name.clone(),
                (_, unit) => format!("{} ({unit})", column.name),
            });
        let mut rows = vec![
            fields
                .iter()
                .map(|factor| self.name(&factor.field))
                .chain(heads)
                .collect_vec(),
        ];
        for variant in variants {
            let values = variant.values.iter().map(|value| self.name(value));
            rows.push(
                values
                    .chain(columns.iter().map(|column| cell(variant, column, variants)))
                    .collect(),
            );
        }
        Ok(match markup {
            Markup::Latex => latex(&rows, fields.len()),
            Markup::Markdown => markdown(&rows, fields.len()),
        })
    }
}

/// The mean with half of its interval: `89.4 ± 3.8`. An interval with different halves is given by
/// its ends, such as that of a share of runs, `90 [70–97]`, or of a difference between two.
fn cell(variant: &VariantSummary, column: &Column<'_>, all: &[VariantSummary]) -> String {
    let Some(found) = variant.metrics.get(column.key) else {
        return "–".to_owned();
    };
    let Estimate {
        mean, low, high, ..
    } = found.estimate;
    let ends = low.zip(high).map(|(low, high)| {
        let [one, other] = [low, high].map(|end| column.value(end));
        (one.min(other), one.max(other))
    });
    let half = ends.map(|(low, high)| (high - low) / 2.0);
    let text = match (column.metric.unit, ends) {
        (Unit::Boolean, _) if !column.is_difference => {
            with_interval(mean, low.zip(high), whole_percent)
        }
        (_, Some(ends)) if !is_centred(column.value(mean), ends) => {
            with_ends(column.value(mean), ends)
        }
        _ => {
            let means = all.iter().filter_map(|other| other.metrics.get(column.key));
            with_half(
                column.value(mean),
                half,
                means.map(|other| column.value(other.estimate.mean)),
            )
        }
    };
    let part = variant
        .part_with(column.key)
        .map_or(String::new(), |part| format!(" (in {part})"));
    format!(
        "{}{text}{part}",
        if variant.has_waiting(column.key) && !column.is_difference {
            "≥ "
        } else {
            ""
        }
    )
}

/// Whether a mean is in the middle of its interval, apart from errors of rounding.
fn is_centred(mean: f64, (low, high): (f64, f64)) -> bool {
    (low.midpoint(high) - mean).abs() <= 1e-6 * (high - low) + 1e-12 * mean.abs()
}

/// Names that a row shares with the one above are left out.
fn latex(rows: &[Vec<String>], names: usize) -> String {
    let row = |cells: &[String], left_out: usize| {
        let mut written = cells[left_out..].iter().map(|cell| markup::latex(cell));
        format!("{}{} \\\\\n", " & ".repeat(left_out), written.join(" & "))
    };
    let columns = "l".repeat(names) + &"r".repeat(rows[0].len() - names);
    let head = row(&rows[0], 0);
    let mut body = String::new();
    for (above, cells) in rows.iter().tuple_windows() {
        // The last name differs in every row.
        let alike = (0..names.saturating_sub(1))
            .take_while(|name| above[*name] == cells[*name])
            .count();
        if names > 1 && alike == 0 && !body.is_empty() {
            body += "\\addlinespace\n";
        }
        body += &row(cells, alike);
    }
    format!(
        "\\begin{{tabular}}{{{columns}}}\n\\toprule\n{head}\\midrule\n{body}\\bottomrule\n\\\
         end{{tabular}}\n"
    )
}

fn markdown(rows: &[Vec<String>], names: usize) -> String {
    // The cells after the first `texts` are numbers, whose brackets are no links.
    let row = |cells: &[String], texts: usize| {
        let escaped = cells[..texts].iter().map(|cell| markup::markdown(cell));
        let mut cells = escaped.chain(cells[texts..].iter().cloned());
        format!("| {} |\n", cells.join(" | "))
    };
    let rule = "|---".repeat(names) + &"|---:".repeat(rows[0].len() - names) + "|\n";
    let body = rows[1..].iter().map(|cells| row(cells, names)).join("");
    row(&rows[0], rows[0].len()) + &rule + &body
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::Figure;

    const STUDY: &str = r#"{
        "fields": {"network.loss": ["0", "0.1", "0.2"], "contender": ["coalition", "classic"]},
        "variants": [VARIANTS]
    }"#;

    fn paper(names: &[(&str, &str)]) -> Paper {
        let variant = |(number, (loss, rule)): (usize, (&str, &str))| {
            let mean = 1_000 * (number + 1);
            let metric = format!(
                r#"{{"mean": {mean}, "low": {}, "high": {}, "first_decile": 1, "median": 1, "ninth_decile": 1, "least": 1, "most": 1, "runs": 9, "missing": 0}}"#,
                mean - 90,
                mean + 90
            );
            format!(
                r#"{{"name": "{loss}, {rule}", "values": ["{loss}", "{rule}"], "runs": 9, "verdicts": {{}}, "outcomes": 1,
                    "expectations_met": null, "limit_reached": 0, "broken": [], "metrics": {{"messages": {metric}}}}}"#
            )
        };
        let all = ["0", "0.1", "0.2"]
            .into_iter()
            .flat_map(|loss| [(loss, "coalition"), (loss, "classic")]);
        let variants: Vec<String> = all.enumerate().map(variant).collect();
        let names = &names
            .iter()
            .map(|(key, name)| format!("{key}={name}"))
            .collect_vec();
        Paper::read(&STUDY.replace("VARIANTS", &variants.join(",")), names).unwrap()
    }

    #[test]
    fn the_font_has_the_requested_size_at_the_requested_width() {
        let svg = paper(&[("network.loss", "lost messages"), ("classic", "published")])
            .svg(&["messages"], 88.0, 8.0)
            .unwrap();
        assert!(svg.starts_with("<svg width=\"88mm\""), "{}", &svg[..80]);
        assert!(
            svg.contains("lost messages") && svg.contains("published") && !svg.contains("classic")
        );
        let figure = Figure::new(&svg, 88.0, true).unwrap();
        assert!(
            (figure.min_font_points() - 8.0).abs() < 0.05,
            "{}",
            figure.min_font_points()
        );
    }

    #[test]
    fn a_mean_of_only_some_runs_says_so() {
        let mut paper = paper(&[]);
        assert_eq!(paper.caveat(&["messages".to_owned()]), None);
        let variant = &mut paper.results.summary.variants[1];
        variant.runs = 12;
        variant.metrics["messages"].missing = 3;
        let table = paper.table(&[], Markup::Markdown).unwrap();
        assert_eq!(
            table
                .lines()
                .positions(|row| row.contains("(in 9 of 12)"))
                .collect_vec(),
            [3],
            "{table}"
        );
        assert!(
            paper
                .caveat(&["messages".to_owned()])
                .unwrap()
                .contains("9 of 12 with 0, classic")
        );
    }

    #[test]
    fn tables_are_escaped_and_have_the_names_asked_for() {
        let names = [("network.loss", "loss_%"), ("messages", "messages")];
        let latex = paper(&names).table(&[], Markup::Latex).unwrap();
        assert!(
            latex.starts_with(
                "\\begin{tabular}{llr}\n\\toprule\nloss\\_\\% & contender & messages \\\\\n"
            ),
            "{latex}"
        );
        let markdown = paper(&[])
            .table(&["messages".to_owned()], Markup::Markdown)
            .unwrap();
        assert!(
            markdown.starts_with(
                "| network.loss | contender | messages |\n|---|---|---:|\n| 0 | coalition | 1,000"
            ),
            "{markdown}"
        );
        assert!(
            paper(&[])
                .table(&["welfare".to_owned()], Markup::Latex)
                .is_err()
        );
    }

    #[test]
    fn html_in_names_and_values_is_shown_as_text() {
        let paper = grid(
            r#"{"<i>": ["<b>", "c"]}"#,
            &[0.5, 0.6],
            &[("optimality", "<u>")],
        );
        let table = paper.table(&[], Markup::Markdown).unwrap();
        assert!(!table.contains('<'), "{table}");
        assert_eq!(table.matches("&lt;").count(), 3);
    }

    /// A study of two fields in which the metric `optimality` has these means.
    fn grid(fields: &str, means: &[f64], names: &[(&str, &str)]) -> Paper {
        let variant = |mean: &f64| {
            format!(
                r#"{{"name": "", "values": [], "runs": 1, "verdicts": {{}}, "outcomes": 1, "limit_reached": 0, "broken": [], "metrics": {{"optimality":
                    {{"mean": {mean}, "first_decile": 1, "median": 1, "ninth_decile": 1, "least": 1, "most": 1, "runs": 1, "missing": 0}}}}}}"#
            )
        };
        let text = format!(
            r#"{{"fields": {fields}, "variants": [{}]}}"#,
            means.iter().map(variant).join(",")
        );
        let names = &names
            .iter()
            .map(|(key, name)| format!("{key}={name}"))
            .collect_vec();
        let mut paper = Paper::read(&text, names).unwrap();
        let Results { study, summary, .. } = &mut paper.results;
        for (variant, number) in summary.variants.iter_mut().zip(0..) {
            variant.values = study.values(number);
        }
        paper
    }

    #[test]
    fn a_figure_of_three_fields_has_a_line_for_each_combination_of_the_last_two() {
        let fields = r#"{"a": ["1", "2"], "b": ["p", "q"], "c": ["x", "y"]}"#;
        let means = [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8];
        let paper = grid(fields, &means, &[("y", "z")]);
        let svg = paper.svg(&["optimality"], 88.0, 8.0).unwrap();
        for line in ["p, x", "p, z", "q, x", "q, z"] {
            assert!(svg.contains(line), "{line}");
        }
    }

    #[test]
    fn variants_that_were_drawn_at_random_are_not_shown_as_a_grid() {
        let mut paper = grid(r#"{"a": ["1", "2"]}"#, &[0.5, 0.6], &[]);
        paper.results.summary.variants[1].values = vec!["1".to_owned()];
        assert!(matches!(
            paper.svg(&["optimality"], 88.0, 8.0),
            Err(PaperError::NoGrid)
        ));
    }

    #[test]
    fn a_study_that_lists_only_some_variants_makes_no_table() {
        let text = r#"{"fields": {}, "variants_total": 10100, "variants": []}"#;
        assert!(matches!(
            Paper::read(text, &[]),
            Err(PaperError::TooLarge(0, 10_100))
        ));
    }

    #[test]
    fn old_and_new_names_may_have_an_equals_sign() {
        let paper = grid(
            r#"{"a": ["b=1", "b"]}"#,
            &[0.5, 0.6],
            &[("b=1", "k=1"), ("b", "k=2")],
        );
        assert_eq!(["b=1", "b"].map(|old| paper.name(old)), ["k=1", "k=2"]);
    }

    #[test]
    fn only_what_is_in_the_study_can_get_another_name() {
        let names = &["network.los=loss".to_owned()];
        let error = Paper::read(&STUDY.replace("VARIANTS", ""), names)
            .err()
            .expect("it is refused");
        assert!(
            error
                .to_string()
                .ends_with("`network.los`; its fields are network.loss, contender"),
            "{error}"
        );
    }

    #[test]
    fn a_metric_with_another_name_shows_its_values_and_not_their_gap() {
        let table = |names| {
            grid("{}", &[0.75], names)
                .table(&[], Markup::Markdown)
                .unwrap()
        };
        assert_eq!(table(&[]), "| gap to the optimum (%) |\n|---:|\n| 25 |\n");
        assert_eq!(
            table(&[("optimality", "quality")]),
            "| quality (%) |\n|---:|\n| 75 |\n"
        );
    }

    #[test]
    fn a_figure_is_the_same_in_whatever_order_numbers_were_listed() {
        let svg = |fields, means| {
            grid(fields, means, &[])
                .svg(&["optimality"], 88.0, 8.0)
                .unwrap()
        };
        assert_eq!(
            svg(
                r#"{"a": ["16", "4", "8"], "b": ["2s", "1s"]}"#,
                &[0.6, 0.5, 0.2, 0.1, 0.4, 0.3]
            ),
            svg(
                r#"{"a": ["4", "8", "16"], "b": ["1s", "2s"]}"#,
                &[0.1, 0.2, 0.3, 0.4, 0.5, 0.6]
            )
        );
    }

    #[test]
    fn a_figure_names_both_of_its_fields() {
        let paper = grid(
            r#"{"loss": ["1", "2"], "delay": ["1", "2"]}"#,
            &[0.1, 0.2, 0.3, 0.4],
            &[],
        );
        let svg = paper.svg(&["optimality"], 88.0, 8.0).unwrap();
        assert!(svg.contains("loss") && svg.contains("delay"), "{svg}");
    }

    #[test]
    fn every_contender_has_a_label() {
        let names = [
            "coalition",
            "classic",
            "cbba",
            "exact",
            "greedy",
            "random",
            "repair",
        ];
        let paper = grid(&format!(r#"{{"contender": {names:?}}}"#), &[0.5; 7], &[]);
        let svg = paper.svg(&["optimality"], 60.0, 8.0).unwrap();
        assert!(names.iter().all(|name| svg.contains(name)), "{svg}");
    }
}
