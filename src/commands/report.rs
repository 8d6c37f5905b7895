//! `huddle report`: rebuilds the page of a run or a study from its folder, or compares several runs
//! on one page.

use std::fs;
use std::path::{Path, PathBuf};

use huddle_sim::facets::Facets;
use huddle_sim::record::Summary;
use huddle_sim::report::page;
use huddle_sim::report::page::comparison::{self, CompareError, MAX_RUNS};
use huddle_sim::report::page::study::Links;
use huddle_sim::results::experiment::StudySummary;
use itertools::Itertools;

use crate::console::Console;
use crate::destination::PageOutput;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::load::run_folder;

pub const HELP: &str = "\
Examples:
  huddle report --open output/edge-city
      rebuild report.html in the folder of the run, and open it in the browser
  huddle report output/edge-city/seed42-coalition-virtual
      after a run with --no-charts, or by another version of huddle
  huddle report --open output/boosts/sweep
      the page of a study: a comparison, a sweep, or several seeds
  huddle report output/edge-city/seed*
      compare several runs: output/edge-city/comparison.html
  huddle report -o before-after.html before/two-groups after/two-groups

A page is built from recordings alone. It is a single file that needs no
network. It shows what was recorded (--record): the replay needs events, and
reassignments and curves need metrics.

The page of one run or study is report.html in its folder. The page of several
runs (up to 12) is comparison.html in the folder that contains them, where it
replaces an earlier one: the folder of the scenario, or the one above it for
runs of several scenarios. If there is no such folder, name a file with -o. The
page compares single runs; to compare strategies over many runs, use huddle
compare.

With -o, an existing file is only replaced with --force.";

/// Arguments of `huddle report`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The folder of a run or a study, or a folder that contains only that; several runs are compared
    #[arg(value_name = "RUN", required = true)]
    runs: Vec<PathBuf>,
    #[command(flatten)]
    output: PageOutput,
}

/// Writes the page of one run or of several, and opens it if requested.
pub fn report(arguments: &Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments { runs, output } = arguments;
    let given = runs.len();
    let hint = "to summarise many runs, use huddle compare or huddle sweep";
    ensure!(
        given <= MAX_RUNS,
        "one page can compare {MAX_RUNS} runs, not {given}; {hint}"
    );
    output.check("omit --output to write the page beside the recording")?;
    if let Some(study) = runs.iter().find_map(|path| study_folder(path)) {
        ensure!(
            given == 1,
            "{} is a study, which has a page of its own; name it alone",
            study.display()
        );
        let whole = fs::canonicalize(&study)?;
        let links = match output.file {
            Some(_) => Links::None,
            None => Links::Beside(&whole),
        };
        let html = page::study::html(&study, links).map_err(Failure::input)?;
        let file = output.write(&html, study.join(page::FILE_NAME))?;
        return output.show(&file, console);
    }
    let runs: Vec<PathBuf> = runs.iter().map(|run| run_folder(run)).try_collect()?;
    let file = if let [run] = &runs[..] {
        let html = page::html(&Facets::default().read(run).map_err(Failure::input)?);
        output.write(&html, run.join(page::FILE_NAME))?
    } else {
        let (folder, names) = common_folder(&runs, output.file.is_some())?;
        let html = comparison::html_of_folders(&runs, names).map_err(|error| match error {
            CompareError::Scenario(diagnostics) => diagnostics.into(),
            other => Failure::input(other),
        })?;
        output.write(&html, folder.join(comparison::FILE_NAME))?
    };
    output.show(&file, console)
}

/// The folder of the study at `path`, which may be that folder, a file in it, or a folder that
/// contains only that study and no run.
fn study_folder(path: &Path) -> Option<PathBuf> {
    let is_study = |folder: &Path| folder.join(StudySummary::FILE_NAME).is_file();
    let is_run = |folder: &Path| folder.join(Summary::FILE_NAME).is_file();
    if path.is_file() {
        let folder = Path::new(".").join(path.parent()?);
        return is_study(&folder).then(|| folder.components().collect());
    }
    if is_study(path) {
        return Some(path.to_owned());
    }
    let inside = path.read_dir().ok()?.flatten().map(|entry| entry.path());
    let results = inside.filter(|folder| is_study(folder) || is_run(folder));
    results.exactly_one().ok().filter(|only| is_study(only))
}

/// The folder that contains the runs, as `huddle run` writes them: the folder of their scenario, or
/// the one above it. Also the names of the runs, which are their paths below that folder.
///
/// # Errors
/// When a run is named twice, or when there is no such folder and no output file either.
fn common_folder(runs: &[PathBuf], has_output: bool) -> Result<(PathBuf, Vec<String>), Failure> {
    let canonical =
        |run: &PathBuf| fs::canonicalize(run).map_err(|error| Failure::unreadable(run, error));
    let whole: Vec<PathBuf> = runs.iter().map(canonical).try_collect()?;
    if let Some((twice, _)) = runs
        .iter()
        .zip(&whole)
        .duplicates_by(|(_, whole)| *whole)
        .next()
    {
        bail!("{} is named twice", twice.display());
    }
    let above = |levels| {
        whole
            .iter()
            .map(|run| run.ancestors().nth(levels))
            .all_equal_value()
            .ok()?
    };
    let Some(folder) = above(1).or_else(|| above(2)) else {
        let one = runs[0].display();
        let other = runs[1].display();
        ensure!(
            has_output,
            "{one} and {other} are in different folders; name a file for the page with --output"
        );
        return Ok((
            PathBuf::new(),
            runs.iter().map(|run| run.display().to_string()).collect(),
        ));
    };
    let names = whole
        .iter()
        .map(|run| run.trim_prefix(folder).display().to_string());
    // The folder is shown relative to the working directory, if it is inside.
    let shown = fs::canonicalize(".")
        .ok()
        .and_then(|here| folder.strip_prefix(here).ok())
        .unwrap_or(folder);
    Ok((
        if shown == Path::new("") {
            ".".into()
        } else {
            shown.into()
        },
        names.collect(),
    ))
}
