//! `huddle import`: converts Kubernetes objects, or the files of graph_stitcher, to one scenario.

use std::io::{self, Read};
use std::path::PathBuf;

use huddle_kubernetes::import::{self as kubernetes, Source};
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::scenario::graph_stitcher::{self, Converted, Files};

use crate::console::{self, Console, STRONG, printable, styled};
use crate::destination::ScenarioOutput;
use crate::exit::{Exit, Failure, bail};
use crate::own::registry;

pub const HELP: &str = "\
Examples:
  kubectl get nodes,pods,deployments -A -o json | huddle import - -o mine.yaml
      make a scenario of a running cluster
  huddle import nodes.yaml shop/*.yaml -o shop.yaml
      place the pods of manifests on these nodes
  huddle import container.json request.json stitch.json --conditions conditions.py -o mine.yaml
      convert the files of graph_stitcher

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

Anything that a scenario cannot express is reported on standard error and in
the first lines of the scenario. A graph alone needs no import; use
container: {file: graph.gml}.";

/// Arguments of `huddle import`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Kubernetes objects (`-` for standard input); or the container, the request and the mapping
    /// of graph_stitcher
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Conditions, in the notation of graph_stitcher
    #[arg(long, value_name = "FILE")]
    conditions: Option<PathBuf>,
    #[command(flatten)]
    output: ScenarioOutput,
}

/// Converts the files and writes the scenario; nothing is written if a file has errors.
pub fn import(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments {
        files,
        conditions,
        output,
    } = arguments;
    let sources = if conditions.is_none() {
        sources(&files)?
    } else {
        Vec::new()
    };
    let is_cluster = sources.iter().any(Source::has_objects);
    let strategies = registry().specs();
    let name = output.checked_name(if is_cluster {
        "cluster"
    } else {
        "graph-stitcher"
    })?;
    let Converted { text, warnings } = match <[PathBuf; 3]>::try_from(files) {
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
             REQUEST MAPPING",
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

/// What is in the files; `-` is standard input.
pub(super) fn sources(files: &[PathBuf]) -> Result<Vec<Source>, Failure> {
    let read = |file: &PathBuf| {
        let mut bytes = Vec::new();
        let source = match (file.as_os_str() == "-").then(|| io::stdin().read_to_end(&mut bytes)) {
            // A command before it may have failed, or have had nothing to print.
            Some(Ok(_)) if bytes.trim_ascii().is_empty() => Ok(Source {
                file: "-".into(),
                text: String::new(),
            }),
            Some(Ok(_)) => Source::decode("standard input".into(), bytes),
            Some(Err(error)) => bail!("standard input: {error}"),
            None => Source::read(file),
        };
        Ok(source.map_err(|diagnostic| Diagnostics::new(vec![diagnostic]))?)
    };
    files.iter().map(read).collect()
}
