//! The `ecdf` chart: the share of all runs that converged within a time, and within a number of
//! messages. A curve stays below 100% if some runs never converge. A single curve also has its
//! confidence band.

use huddle_problem::model::order::OrderItems;
use plotters::style::Color as _;

use crate::axis::Axis;
use crate::geometry::{Area, greatest, point};
use crate::plot::{KEY_WIDTH, Plot, SeriesEnd, wide_panel};
use crate::scene::Scene;
use crate::style::{self, LABEL};
use crate::wording::{count, counted, milliseconds, time_unit};
use crate::{heading, shape};

/// Maximum width of a name in a chart of the usual width; wider ones are given in full below the chart.
const NAME_WIDTH: f64 = 220.0;
/// ln(2 / 0.05), from the DKW inequality in [`Distribution::band_margin`].
const DKW_LOGARITHM: f64 = 3.688_879_454_113_936;
/// Explains the band.
const BAND: &str = "Band: 95% simultaneous confidence band (Dvoretzky–Kiefer–Wolfowitz).";

/// The runs of one curve.
#[derive(Clone, PartialEq, Debug)]
pub struct Curve {
    /// Their common name, such as a strategy.
    pub name: String,
    /// Number of all runs.
    pub runs: usize,
    /// For each run that converged: the time in milliseconds, and the number of messages.
    pub converged: Vec<(f64, f64)>,
}

/// The chart of at most [`style::MAX_SERIES`] curves. `title` is the result, and `which` says which
/// runs these are.
pub fn compose(
    width: f64,
    title: &str,
    which: &str,
    curves: &[Curve],
    notes: Vec<String>,
) -> Scene {
    let reading = "Each curve is the share of all runs that converged within a time, or within a \
                   number of messages.";
    let mut scene = heading::begin_at(width, title, which, reading);
    let name_width = NAME_WIDTH * width / style::WIDTH;
    let names: Vec<&str> = curves.iter().map(|curve| curve.name.as_str()).collect();
    let labels = curves.iter().map(|curve| {
        match (
            LABEL.shorten_among(&curve.name, &names, name_width),
            curve.converged.len(),
        ) {
            (name, converged) if converged == curve.runs => name,
            (name, converged) => format!("{name}, {} of {}", count(converged), count(curve.runs)),
        }
    });
    let labels: Vec<String> = labels.collect();
    let mut panel = |heading: &str, metric: fn(&(f64, f64)) -> f64, unit, title: &str, in_words| {
        let of = |curve: &Curve| Distribution::new(curve.converged.iter().map(metric), curve.runs);
        let distributions: Vec<Distribution> = curves.iter().map(of).collect();
        let x_axis = Axis::amounts(
            distributions
                .iter()
                .flat_map(|one| one.values.iter().copied()),
            unit,
        );
        let area = wide_panel(&mut scene, &format!("{heading}, % of runs"), 190.0);
        let area = Area {
            right: width - scene.margin() - KEY_WIDTH - LABEL.widest(&labels),
            ..area
        };
        let plot = Plot::new(&mut scene, area, x_axis.titled(title), Axis::shares());
        draw(&mut scene, &plot, &distributions, &labels, in_words);
    };
    let (sign, unit) = time_unit(greatest(
        curves
            .iter()
            .flat_map(|curve| &curve.converged)
            .map(|run| run.0),
    ));
    let title = format!("simulated time, {sign}");
    panel("Time to converge", |run| run.0, unit, &title, milliseconds);
    let in_words = |messages: f64| counted(messages as u64, "message");
    panel(
        "Messages until quiescence",
        |run| run.1,
        1.0,
        "messages sent",
        in_words,
    );
    let cut = names
        .iter()
        .filter(|name| LABEL.width(name) > name_width)
        .map(|name| format!("In full: {name}."));
    heading::end(
        scene,
        cut.chain((curves.len() == 1).then(|| BAND.to_owned()))
            .chain(notes),
    )
}

/// Draws the curves of one panel. If there are several, each has the mark of its series on its
/// rise.
fn draw(
    scene: &mut Scene,
    plot: &Plot,
    curves: &[Distribution],
    labels: &[String],
    in_words: fn(f64) -> String,
) {
    plot.draw_axis_below(scene);
    let corners = |curve: &Distribution, raised| plot.steps(curve.steps(raised), f64::INFINITY);
    if let [curve] = curves {
        if let Some(margin) = curve.band_margin() {
            let lower = corners(curve, -margin).into_iter().rev();
            scene.polygon(
                corners(curve, margin).into_iter().chain(lower),
                style::SKY.mix(0.22),
            );
        }
        for (share, value) in [0.5, 0.9]
            .into_iter()
            .filter_map(|share| Some((share, curve.quantile(share)?)))
        {
            let label = format!("{}% within {}", share * 100.0, in_words(value));
            let at = plot.at(value, share);
            scene.disc(at, 3.5, style::BLUE);
            // A label is below and right of the curve, or above and left of it, so that the curve
            // does not cross it.
            if at.x + 10.0 + LABEL.width(&label) <= plot.area.right {
                scene.text(&label, at + point(8.0, 11.0), LABEL);
            } else {
                scene.text(&label, at - point(8.0, 10.0), LABEL.right_aligned());
            }
        }
    }
    let mut names = Vec::new();
    for (kind, (curve, label)) in curves.iter().zip(labels).enumerate() {
        let last = curve.share(f64::INFINITY);
        scene.line(corners(curve, 0.0), 2.0, style::kind(kind));
        // Marks are at different heights, so that those of equal curves do not hide each other.
        let share = last * (kind + 1) as f64 / (curves.len() + 1) as f64;
        if let Some(value) = curve.quantile(share).filter(|_| curves.len() > 1) {
            shape::mark_series(scene, kind, plot.at(value, share), 4.5);
        }
        names.push(SeriesEnd {
            kind,
            name: label.clone(),
            value: last,
        });
    }
    plot.name_series(scene, names);
}

/// The empirical distribution of a metric over all runs, some of which may lack it.
struct Distribution {
    /// The values in rising order, of the runs that have one.
    values: Vec<f64>,
    /// Number of all runs.
    runs: usize,
}

impl Distribution {
    fn new(values: impl Iterator<Item = f64>, runs: usize) -> Self {
        let values: Vec<f64> = values
            .filter(|value| value.is_finite())
            .ordered_by(f64::total_cmp)
            .collect();
        Self {
            runs: runs.max(values.len()).max(1),
            values,
        }
    }

    /// The share of all runs that do not exceed a value.
    fn share(&self, most: f64) -> f64 {
        self.values.partition_point(|value| *value <= most) as f64 / self.runs as f64
    }

    /// The value that at least this share of all runs does not exceed, if there is one.
    fn quantile(&self, share: f64) -> Option<f64> {
        let runs = (self.runs as f64 * share - 1e-9).ceil().max(1.0) as usize;
        self.values.get(runs - 1).copied()
    }

    /// Half the height of the band that contains the distribution over all seeds with 95%
    /// confidence (the inequality of Dvoretzky, Kiefer and Wolfowitz with the constant of Massart,
    /// 1990). `None` if there are too few runs, or all have the same value.
    fn band_margin(&self) -> Option<f64> {
        let is_one = self.values.len() == self.runs && self.values.first() == self.values.last();
        let margin = (DKW_LOGARITHM / (2.0 * self.runs as f64)).sqrt();
        (margin < 0.5 && !is_one && !self.values.is_empty()).then_some(margin)
    }

    /// The values from 0 on at which the share rises, each with that share plus `raised`.
    fn steps(&self, raised: f64) -> impl Iterator<Item = (f64, f64)> {
        [0.0]
            .iter()
            .chain(&self.values)
            .map(move |value| (*value, self.share(*value) + raised))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn the_height_of_a_curve_is_the_counted_share_of_runs(
            values in prop::collection::vec((0_u32..50).prop_map(f64::from), 0..60),
            never in 0_usize..20,
            asked in (0_u32..60).prop_map(f64::from),
        ) {
            prop_assume!(values.len() + never > 0);
            let runs = values.len() + never;
            let curve = Distribution::new(values.iter().copied(), runs);
            let area = Area::new(0.0, -100.0, 64.0, 0.0);
            let plot = Plot {
                area,
                x_axis: Axis::over([0.0, 64.0]),
                y_axis: Axis::shares(),
            };
            let corners = plot.steps(curve.steps(0.0), f64::INFINITY);
            // The last corner that is not right of the place has the height that the step has
            // there.
            let drawn = corners
                .iter()
                .rev()
                .find(|corner| corner.x <= asked)
                .map_or(0.0, |corner| -corner.y);
            let counted =
                values.iter().filter(|value| **value <= asked).count() as f64 / runs as f64;
            prop_assert!(
                (drawn - counted * 100.0).abs() < 1e-9,
                "{drawn} at {asked}, counted {counted}"
            );
            for percent in [10_usize, 50, 90, 100] {
                let needed = (runs * percent).div_ceil(100).max(1);
                let enough =
                    |limit: &f64| values.iter().filter(|value| *value <= limit).count() >= needed;
                let mut sorted = values.clone();
                sorted.sort_by(f64::total_cmp);
                prop_assert_eq!(
                    curve.quantile(percent as f64 / 100.0),
                    sorted.into_iter().find(enough)
                );
            }
        }
    }

    #[test]
    fn the_band_of_a_curve_narrows_with_the_root_of_the_runs() {
        let spread = |runs: usize| Distribution::new((0..runs).map(|run| run as f64), runs);
        let few = spread(25).band_margin().unwrap();
        let many = spread(100).band_margin().unwrap();
        assert!(
            (few / many - 2.0).abs() < 1e-9 && (many - 0.1358).abs() < 1e-4,
            "{few} {many}"
        );
        assert_eq!(spread(5).band_margin(), None, "it would span everything");
        assert_eq!(
            Distribution::new([3.0; 30].into_iter(), 30).band_margin(),
            None,
            "nothing is random"
        );
        assert_eq!(
            Distribution::new(std::iter::empty(), 30).band_margin(),
            None
        );
        assert!(
            Distribution::new([3.0; 29].into_iter(), 30)
                .band_margin()
                .is_some()
        );
    }
}
