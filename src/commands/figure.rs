//! `huddle figure`: turns charts and studies into figures and tables for papers.

use std::fs;
use std::path::{Path, PathBuf};

use huddle_sim::facets::Facets;
use huddle_sim::facets::views::chart::CONVERGENCE;
use huddle_sim::record::{FormatVersion, Summary};
use huddle_sim::report::charts::{self, Panel, convergence_panels};
use huddle_sim::report::figure::{Figure, FigureError, SOFTWARE, layout_width};
use huddle_sim::report::page::study::MAX_RUNS;
use huddle_sim::report::study::{Markup, Paper, PaperError, YScale, compose_stored};
use huddle_sim::results::experiment::{StoredStudy, StudySummary};
use itertools::Itertools;

use crate::console::{Console, printable};
use crate::exit::{Exit, Failure, bail, ensure};
use crate::files;
use crate::options::refuse_given;
use crate::wording::{decimal, only_if};

pub const HELP: &str = "\
Examples:
  huddle figure --width 88mm --format png output/edge-city/seed42-*/stitching.svg
      a chart for one column, as stitching-88mm.png with 600 dots per inch
  huddle figure output/edge-city/seed42-coalition-virtual/*.svg
      every chart of a run, 180 mm wide: both columns of most journals
  huddle figure --width 88mm --metric agreement RUN/convergence.svg
      one panel of it: maps, agreement, welfare or messages
  huddle figure --no-title --width 122mm output/boosts/sweep/study.svg
      without title and subtitles, which a caption replaces
  huddle figure --metric messages --width 88mm output/loss/sweep/study.json
      one panel of a study, for one column, in a font of 8 points
  huddle figure --metric welfare --baseline coalition STUDY/study.json
      by how much each variant differs from `coalition`, in paired runs
  huddle figure --format latex --rename contender=rule STUDY/study.json
      the table of a study; `contender` is called `rule`

Writes a file beside each chart, and replaces an earlier one. A chart in the
folder of its run or study is laid out anew for the width; others are scaled.
In a PDF, texts are outlines, so it is sharp at any size and needs no fonts.
A figure stays as it is when its run or study is repeated, so make it again.

The smallest font size is printed: most journals ask for 5 points or more.";

/// Widths that can be printed, in millimetres.
const WIDTHS: std::ops::RangeInclusive<f64> = 20.0..=2_000.0;

/// The font size that most journals ask for, in points.
const MIN_FONT_POINTS: f64 = 5.0;

/// The font size unless another is asked for, in points.
const FONT_POINTS: f64 = 8.0;

/// The millimetres of width that a chart can have for each point of its font. A narrower one has no
/// space for its headings, and a wider one would be flatter than the chart of a run.
const WIDTHS_PER_POINT: std::ops::RangeInclusive<f64> = 10.0..=30.8;

/// The most runs of a study whose paired differences are computed.
const MAX_PAIRED_RUNS: usize = 1_000_000;

const CUT_LABELS: &str =
    "\n  some labels are cut short; try a larger --width, a smaller --font-size, or --rename";

/// Arguments of `huddle figure`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// SVG files of charts, or the study.json of a study
    #[arg(value_name = "CHART", required = true)]
    charts: Vec<PathBuf>,
    /// The width in millimetres
    #[arg(long, value_name = "WIDTH", default_value = "180mm", value_parser = millimetres)]
    width: f64,
    /// Leave out the title and the lines below it
    #[arg(long)]
    no_title: bool,
    /// The panels or metrics to show
    ///
    /// Of a convergence chart: its panels [default: all]. Of a study: its panels, or the
    /// columns of a table, such as messages,valid [default: messages if they differ, or else what
    /// does; with --baseline, the most important metric that differs]
    #[arg(long, value_name = "METRICS", value_delimiter = ',')]
    metric: Vec<String>,
    /// Show paired differences from this value of a field of a study
    ///
    /// Each variant is compared with the one that has this value, and is otherwise the same. Write
    /// FIELD=VALUE if several fields have it.
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    baseline: Option<String>,
    /// Give the panels of a study a logarithmic y axis
    #[arg(long, conflicts_with = "baseline")]
    log_y: bool,
    /// The font size in points [default: 8, if it suits the width]
    #[arg(long, value_name = "POINTS", value_parser = points)]
    font_size: Option<f64>,
    /// Rename a field, metric or value of a study
    ///
    /// A share that is shown as a gap, such as "cpu not allocated", is then shown as itself.
    #[arg(long = "rename", value_name = "OLD=NEW", value_parser = renamed)]
    names: Vec<String>,
    /// What to write; a chart can only become a PDF or a PNG
    #[arg(long, value_enum, default_value_t = Format::Pdf)]
    format: Format,
}

impl Arguments {
    /// Refuses options that none of the files has a use for.
    fn refuse_unused(&self) -> Result<(), Failure> {
        let studies = self
            .charts
            .iter()
            .filter(|file| file.extension() == Some("json".as_ref()))
            .count();
        let is_table = matches!(self.format, Format::Latex | Format::Markdown);
        let font_size = ("--font-size", self.font_size.is_some());
        refuse_given(
            studies == 0 && !self.charts.iter().any(|file| is_convergence(file)),
            &[("--metric", !self.metric.is_empty())],
            "this chart is printed with all its panels; give a convergence.svg or a study.json",
        )?;
        refuse_given(
            studies == 0,
            &[
                ("--rename", !self.names.is_empty()),
                ("--baseline", self.baseline.is_some()),
                ("--log-y", self.log_y),
            ],
            "a chart is printed as it is; give the study.json",
        )?;
        refuse_given(
            studies == self.charts.len(),
            &[("--no-title", self.no_title)],
            "a panel has no title",
        )?;
        refuse_given(is_table, &[("--log-y", self.log_y)], "a table has no axes")?;
        refuse_given(
            is_table,
            &[("--width", self.width != 180.0), font_size],
            "a table has no size",
        )
    }

    /// The width in the units of a scene for which a chart is laid out.
    fn layout_width(&self) -> Result<f64, Failure> {
        let [largest, smallest] = [WIDTHS_PER_POINT.start(), WIDTHS_PER_POINT.end()]
            .map(|per_point| self.width / per_point);
        let font_size = self
            .font_size
            .unwrap_or(FONT_POINTS.clamp(smallest, largest));
        let fits = font_size <= largest;
        ensure!(
            fits,
            "--width: in a font of {font_size} points, a chart needs {} mm or more; choose a \
             smaller --font-size",
            (WIDTHS_PER_POINT.start() * font_size).ceil()
        );
        Ok(layout_width(self.width, font_size))
    }
}

/// What a chart or a study can become.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
enum Format {
    Pdf,
    Png,
    Svg,
    Latex,
    Markdown,
}

fn points(text: &str) -> Result<f64, String> {
    let size = text.trim_suffix("pt").trim().parse().ok();
    size.filter(|size| (3.0..=30.0).contains(size))
        .ok_or_else(|| "a size from 3 to 30 points fits".to_owned())
}

fn renamed(text: &str) -> Result<String, String> {
    let pair = text
        .rsplit_once('=')
        .filter(|(old, new)| !old.is_empty() && !new.is_empty());
    pair.map(|_| text.to_owned())
        .ok_or_else(|| "write OLD=NEW".to_owned())
}

/// Parses a width such as `85mm`.
fn millimetres(text: &str) -> Result<f64, String> {
    let number = text.trim_suffix("mm").trim();
    let width = number.parse().ok().filter(|width| WIDTHS.contains(width));
    width.ok_or_else(|| {
        format!(
            "a width from {} to {} mm fits, such as 180mm",
            WIDTHS.start(),
            WIDTHS.end()
        )
    })
}

/// A file to write, and what to say about it.
struct Output {
    file: PathBuf,
    content: Vec<u8>,
    about: String,
}

/// Makes all figures before it writes the first.
pub fn figure(arguments: &Arguments, console: &mut Console) -> Result<Exit, Failure> {
    arguments.refuse_unused()?;
    let make = |file: &PathBuf| {
        let failed =
            |error: &dyn std::fmt::Display| Failure::Input(format!("{}: {error}", file.display()));
        if file.is_dir() {
            let hint =
                "this is a folder; name a chart in it, such as convergence.svg, or its study.json";
            return Err(failed(&hint));
        }
        let text = fs::read_to_string(file).map_err(|error| failed(&error))?;
        if file
            .extension()
            .is_some_and(|extension| extension == "json")
        {
            let mut paper = Paper::read(&text, &arguments.names).map_err(|error| failed(&error))?;
            if let Some(baseline) = &arguments.baseline {
                let folder = file.with_file_name("");
                let stored = StoredStudy::read(&folder, Facets::default(), MAX_PAIRED_RUNS);
                paper = paper
                    .against(baseline, stored.map_err(Failure::input)?)
                    .map_err(|error| failed(&error))?;
            }
            if arguments.log_y {
                paper = paper.with_y_scale(YScale::Logarithmic);
            }
            return of_study(arguments, file, &paper).map_err(|error| failed(&error));
        }
        if !matches!(arguments.format, Format::Pdf | Format::Png) {
            return Err(failed(
                &"a chart can only become a PDF or a PNG; give the study.json for other formats",
            ));
        }
        // The chart of a later release may have marks that would be printed wrongly.
        FormatVersion::of_folder(&file.with_file_name("")).map_err(Failure::input)?;
        let scaled = Figure::new(&text, arguments.width, !arguments.no_title)
            .map_err(|error| failed(&error))?;
        of_chart(arguments, file, scaled)
    };
    let written: Vec<Output> = arguments
        .charts
        .iter()
        .map(make)
        .collect::<Result<_, Failure>>()?;
    if let Some(twice) = written
        .iter()
        .map(|output| &output.file)
        .duplicates()
        .next()
    {
        bail!(
            "two of these figures would be {}; keep each study in a folder of its own",
            twice.display()
        );
    }
    for output in &written {
        check_replaces(&output.file)?;
    }
    for Output {
        file,
        content,
        about,
    } in written
    {
        files::write(&file, &content)?;
        console.note(&format!(
            "{}{about}\n",
            printable(&file.display().to_string())
        ))?;
    }
    Ok(Exit::Done)
}

/// Refuses a file unless this command has written it. Names such as `study.tex` are common.
fn check_replaces(file: &Path) -> Result<(), Failure> {
    if !file.is_file() {
        return Ok(());
    }
    let old = fs::read(file).map_err(|error| Failure::unreadable(file, error))?;
    let old = String::from_utf8_lossy(&old);
    let is_own = match file.extension().and_then(|extension| extension.to_str()) {
        Some("pdf") => old.contains("/ExtGState <<\n      /opacity"),
        Some("png") => old.contains(&format!("Software\0{SOFTWARE}")),
        Some("svg") => old.contains("\" data-heading=\"0\" role="),
        Some("tex") => {
            old.starts_with("\\begin{tabular}") && old.ends_with("\\bottomrule\n\\end{tabular}\n")
        }
        _ => old.contains("---:|\n") && old.lines().all(|line| line.starts_with('|')),
    };
    ensure!(
        is_own,
        "{} exists, and is not as huddle figure writes it; move it away",
        file.display()
    );
    Ok(())
}

/// Whether a file is the convergence chart of a run, with its recording beside it.
fn is_convergence(file: &Path) -> bool {
    file.file_stem() == Some(CONVERGENCE.name().as_ref())
        && file.with_file_name(Summary::FILE_NAME).is_file()
}

/// Lays a chart out anew if what it was drawn from is beside it. Scaled down to one column, it would
/// have a font of 3 points.
fn of_chart(arguments: &Arguments, file: &Path, scaled: Figure) -> Result<Output, Failure> {
    let folder = file.with_file_name("");
    let mut name = file.file_stem().unwrap_or_default().to_owned();
    let scene = if folder.join(Summary::FILE_NAME).is_file() {
        let width = arguments.layout_width()?;
        let recording = Facets::default()
            .read_outline(&folder)
            .map_err(Failure::input)?;
        if is_convergence(file) && !arguments.metric.is_empty() {
            let panels: Vec<_> = arguments.metric.iter().map(|it| panel(it)).try_collect()?;
            name.push(format!("-{}", arguments.metric.join("-")));
            let Some(scene) = convergence_panels(&recording, &panels, width) else {
                bail!(
                    "{}: the run beside it has no timeline.csv to draw it from",
                    file.display()
                );
            };
            Some(scene)
        } else {
            let mut all = charts::of(&recording).into_iter();
            let chart = all.find(|chart| name == chart.name());
            chart.and_then(|chart| chart.compose_at(&recording, width))
        }
    } else if folder.join(StudySummary::FILE_NAME).is_file() {
        let width = arguments.layout_width()?;
        let study =
            StoredStudy::read(&folder, Facets::default(), MAX_RUNS).map_err(Failure::input)?;
        compose_stored(study, &name.to_string_lossy(), scaled.title(), width)
    } else {
        None
    };
    ensure!(
        scene.is_some() || arguments.font_size.is_none(),
        "--font-size: {} can only be scaled; leave the option out",
        file.display()
    );
    let figure = scene.map_or(scaled, |scene| {
        Figure::of(scene, arguments.width, !arguments.no_title)
    });
    // The chart has a PNG file of its own.
    name.push(match arguments.format {
        Format::Png => format!("-{}mm.png", arguments.width),
        _ => ".pdf".to_owned(),
    });
    page(file.with_file_name(name), arguments, &figure).map_err(Failure::system)
}

/// The panel of the convergence chart with this name.
fn panel(name: &str) -> Result<Panel, Failure> {
    let Some(panel) = Panel::ALL.into_iter().find(|panel| panel.name() == name) else {
        let known = Panel::ALL.map(Panel::name).join(", ");
        bail!(
            "--metric: the convergence chart has no panel `{}`; it has {known}",
            printable(name)
        );
    };
    Ok(panel)
}

fn of_study(arguments: &Arguments, file: &Path, paper: &Paper) -> Result<Output, PaperError> {
    let Arguments { width, format, .. } = *arguments;
    let font_size = arguments.font_size.unwrap_or(FONT_POINTS);
    // These figures are wanted beside the plain one.
    let suffix = match (&arguments.baseline, arguments.log_y) {
        (Some(_), _) => "-difference",
        (None, true) => "-log",
        (None, false) => "",
    };
    let caveat = |metrics: &[String]| {
        paper.caveat(metrics).map_or(String::new(), |it| {
            format!("\n  for the caption: {}", printable(&it))
        })
    };
    let table = |markup, extension| {
        let content = paper.table(&arguments.metric, markup)?.into_bytes();
        let mut name = file.file_stem().unwrap_or_default().to_owned();
        name.push(format!("{suffix}.{extension}"));
        Ok(Output {
            file: file.with_file_name(name),
            content,
            about: caveat(&arguments.metric),
        })
    };
    let metrics = if arguments.metric.is_empty() {
        vec![paper.usual_metric().to_owned()]
    } else {
        arguments.metric.clone()
    };
    let named =
        |extension: &str| file.with_file_name(format!("{}{suffix}.{extension}", metrics.join("-")));
    let panel = || {
        let keys = metrics.iter().map(String::as_str).collect_vec();
        let svg = paper.svg(&keys, width, font_size)?;
        let notes = caveat(&metrics) + &only_if(svg.contains('…'), CUT_LABELS);
        Ok::<_, PaperError>((svg, notes))
    };
    match format {
        Format::Latex => table(Markup::Latex, "tex"),
        Format::Markdown => table(Markup::Markdown, "md"),
        Format::Svg => panel().map(|(svg, about)| Output {
            file: named("svg"),
            content: svg.into(),
            about,
        }),
        Format::Pdf | Format::Png => {
            let (svg, notes) = panel()?;
            let file = named(if format == Format::Png { "png" } else { "pdf" });
            let page = page(file, arguments, &Figure::new(&svg, width, true)?)?;
            Ok(Output {
                about: page.about + &notes,
                ..page
            })
        }
    }
}

fn page(file: PathBuf, arguments: &Arguments, figure: &Figure) -> Result<Output, FigureError> {
    let width = arguments.width;
    let font_size = figure.min_font_points();
    let advice = match width * MIN_FONT_POINTS / font_size {
        wide if font_size > 0.0 && font_size < MIN_FONT_POINTS => {
            format!("; {MIN_FONT_POINTS} from {} mm on", wide.ceil())
        }
        _ => String::new(),
    };
    let about = format!(
        ": {} × {} mm, font size {} points or more{advice}",
        decimal(width, 1),
        decimal(figure.height_mm(), 1),
        decimal(font_size, 1)
    );
    let content = match arguments.format {
        Format::Png => figure.png()?,
        _ => figure.pdf(),
    };
    Ok(Output {
        file,
        content,
        about,
    })
}
