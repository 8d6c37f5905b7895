//! `huddle import`: converts Kubernetes objects, the files of graph_stitcher, an assignment problem
//! of OR-Library, or an instance of TSPLIB to one scenario.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use huddle_kubernetes::import::{self as kubernetes, Source};
use huddle_sim::Registry;
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::scenario::Specs;
use huddle_sim::scenario::gap::{self, Sense};
use huddle_sim::scenario::graph_stitcher::{self, Converted, Files};
use huddle_sim::scenario::source::{self, streams};
use huddle_sim::scenario::tsplib;

use crate::console::{self, Console, STRONG, printable, styled};
use crate::destination::ScenarioOutput;
use crate::exit::{Exit, Failure, bail};
use crate::wording::counted;

pub const HELP: &str = "\
Examples:
  huddle import nodes.yaml shop/*.yaml -o shop.yaml
      place the pods of manifests on these nodes
  kubectl get nodes,pods,deployments -A -o json | huddle import - -o mine.yaml
      make a scenario of a running cluster
  huddle import container.json request.json stitch.json \\
      --conditions conditions.py -o mine.yaml
      convert the files of graph_stitcher
  huddle import gapd.txt --instance 2 --minimise -o d2.yaml
      convert a generalised assignment problem of OR-Library
  huddle import eil51.tsp --robots 3 -o eil51-3.yaml
      let three robots share the cities of an instance of TSPLIB

Kubernetes:
  All files together are one cluster: what `kubectl get` prints with -o json or
  -o yaml, and manifests. There must be Node objects. Deployments, ReplicaSets,
  StatefulSets, DaemonSets, Jobs, CronJobs and single Pods are read; running
  Pods keep their nodes. The network between nodes is synthetic.

graph_stitcher:
  The container and the request are node-link JSON as written by networkx, or
  any other format that a scenario's `container.file` can be (GraphML, GML, DOT,
  edge lists). The mapping is JSON: {\"request type\": \"container type\"}.
  Conditions are the dictionary that graph_stitcher uses, as Python or JSON:
    {'attributes': [('eq', ('a', ('foo', 'y'))), ('lg', ('a', ('rank', 7)))],
     'compositions': [('same', ('1', '2')), ('share', ('group', ['x', 'y']))]}
  A name before it (conditions = {...}) and comments are ignored. The file is
  not executed: it may contain only plain values.
  The first lines of the scenario have the command that gives the result of
  the tool's BiddingStitcher, for which `lg` and `lt` rule no node out.

OR-Library:
  One file of numbers: m agents and n jobs, m x n profits or costs, m x n
  demands and m capacities. A file of several instances starts with their
  number. In the literature, gap1 to gap12 are maximised, and the types A to E
  are minimised.

TSPLIB:
  One file of the type TSP or ATSP. As in mTSPLib, all robots start and end at
  city 1, and the longest tour is minimised. The distances EUC_2D, EUC_3D and
  CEIL_2D are straight lines, and are not rounded. GEO, ATT and EXPLICIT are
  those of TSPLIB, and become a matrix.

Anything that a scenario cannot express is reported on standard error and in
the first lines of the scenario. A graph alone needs no import; use
container: {file: graph.gml}.";

/// The most robots for a file of TSPLIB. All of them are linked.
const MAX_ROBOTS: i64 = 1_000;

/// Arguments of `huddle import`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Kubernetes objects (`-` for standard input); the container, the request and the mapping of
    /// graph_stitcher; or a file of OR-Library or TSPLIB
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Conditions, in the notation of graph_stitcher
    #[arg(long, value_name = "FILE")]
    conditions: Option<PathBuf>,
    /// Which instance of a file of OR-Library, from 1 [default: the first]
    #[arg(long, value_name = "NUMBER")]
    instance: Option<NonZeroUsize>,
    /// Read the values of a file of OR-Library as costs, and not as profits
    #[arg(long, alias = "minimize")]
    minimise: bool,
    /// How many robots share the cities of a file of TSPLIB
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u16).range(1..=MAX_ROBOTS))]
    robots: Option<u16>,
    #[command(flatten)]
    output: ScenarioOutput,
}

/// Converts the files and writes the scenario; nothing is written if a file has errors.
pub fn import(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments {
        files,
        conditions,
        instance,
        minimise,
        robots,
        output,
    } = arguments;
    let sources = if conditions.is_none() {
        sources(&files)?
    } else {
        Vec::new()
    };
    let single = match &sources[..] {
        [source] => Some(source),
        _ => None,
    };
    let cities = single.filter(|source| tsplib::is_tsplib(&source.text));
    let assignment = single.filter(|source| cities.is_none() && gap::is_gap(&source.text));
    if cities.is_none() && robots.is_some() {
        bail!("--robots is for one file of TSPLIB, which has a line `EDGE_WEIGHT_TYPE`");
    }
    if assignment.is_none() && (instance.is_some() || minimise) {
        bail!("--instance and --minimise are for one file of OR-Library, which holds only numbers");
    }
    let is_cluster = assignment.is_none() && sources.iter().any(Source::has_objects);
    let strategies = Registry::default().specs();
    let name = output.checked_name(match assignment {
        Some(_) => "assignment",
        None if cities.is_some() => "tours",
        None if is_cluster => "cluster",
        None => "graph-stitcher",
    })?;
    let Converted { text, warnings } = match <[PathBuf; 3]>::try_from(files) {
        _ if let Some(source) = assignment => {
            let sense = if minimise {
                Sense::Minimise
            } else {
                Sense::Maximise
            };
            convert_assignment(source, instance, sense, &name, &strategies)?
        }
        _ if let Some(source) = cities => convert_cities(source, robots, &name, &strategies)?,
        _ if is_cluster => kubernetes::adopt(&sources, &name, &strategies)?,
        Ok([container, request, mapping]) => graph_stitcher::convert(
            &Files {
                container,
                request,
                mapping,
                conditions,
            },
            &name,
            &strategies,
        )?,
        Err(files) => bail!(
            "there are no Kubernetes objects in {}; graph_stitcher has three files: CONTAINER \
             REQUEST MAPPING; a file of OR-Library holds only numbers, and one of TSPLIB has a line \
             `EDGE_WEIGHT_TYPE`",
            if files.len() == 1 {
                "this file"
            } else {
                "these files"
            }
        ),
    };
    for warning in warnings.iter().filter(|_| !console.verbosity.quiet) {
        console::message(&format!(
            "{} {}\n",
            styled(STRONG, "warning"),
            printable(warning)
        ));
    }
    output.write(&text, console)
}

/// Converts one instance of a file of OR-Library; without a `number`, the first.
fn convert_assignment(
    source: &Source,
    number: Option<NonZeroUsize>,
    sense: Sense,
    name: &str,
    strategies: &Specs,
) -> Result<Converted, Failure> {
    let problems = gap::parse(&source.text, &source.file)?;
    let file = source.file.display();
    let count = counted(problems.len() as u64, "instance");
    let position = number.map_or(0, |number| number.get() - 1);
    let Some(problem) = problems.get(position) else {
        bail!("there is no instance {}: {file} has {count}", position + 1);
    };
    let mut warnings = Vec::new();
    if number.is_none() && problems.len() > 1 {
        warnings.push(format!(
            "{file} has {count}; this is the first, and --instance chooses another"
        ));
    }
    let text = problem.scenario(name, sense);
    Ok(Converted { text, warnings }.checked(strategies)?)
}

/// Converts a file of TSPLIB.
fn convert_cities(
    source: &Source,
    robots: Option<u16>,
    name: &str,
    strategies: &Specs,
) -> Result<Converted, Failure> {
    let problem = tsplib::parse(&source.text, &source.file)?;
    let Some(robots) = robots else {
        bail!("a file of TSPLIB does not say how many robots there are; add --robots NUMBER");
    };
    let text = problem.scenario(name, robots);
    let warnings = Vec::new();
    Ok(Converted { text, warnings }.checked(strategies)?)
}

/// What is in the files; `-` is standard input.
pub(super) fn sources(files: &[PathBuf]) -> Result<Vec<Source>, Failure> {
    let read = |file: &PathBuf| match Source::read(file) {
        // A command before it may have failed, or have had nothing to print.
        Err(diagnostic) if streams::is_stream(file) && diagnostic.message == source::EMPTY => {
            Ok(Source {
                file: file.clone(),
                text: String::new(),
            })
        }
        Err(diagnostic) => Err(Diagnostics::new(vec![diagnostic]).into()),
        Ok(source) if file == Path::new("-") => Ok(Source {
            file: "standard input".into(),
            ..source
        }),
        Ok(source) => Ok(source),
    };
    files.iter().map(read).collect()
}
