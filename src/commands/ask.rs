//! `huddle ask`: answers a question about a cluster, first in one sentence.

mod screen;

use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args, Subcommand};
use huddle_kubernetes::directory::{self, Directory};
use huddle_kubernetes::import::{self, Interest, Source};
use huddle_kubernetes::question::{self, Answer, Cluster};
use huddle_sim::Registry;
use huddle_sim::model::ContainerId;
use huddle_sim::plan::Plan;
use huddle_sim::report::page::answer::html;
use huddle_sim::scenario::{self, Overrides};
use itertools::Itertools;

use super::import::sources;
use crate::console::Console;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::files;
use crate::options::{Format, positive};
use crate::pipeline::Pipeline;
use crate::wording::list;

pub const HELP: &str = "\
Examples:
  kubectl get no,ns,po,deploy,sts,ds,jobs,hpa,pdb,pvc,pv,sc,pc,quota,limits \\
      -A -o json > cluster.json
  huddle ask lose --each zone -f cluster.json
      does everything run again if a zone is lost? Which pods do not, and why?
  huddle ask lose node/a node/b -f cluster.json
  huddle ask lose -l zone=b,pool=spot -f cluster.json
      the same for these nodes, and for all with these labels
  huddle ask pending -n shop -f cluster.json
      why pods wait, and which nodes almost take them
  huddle ask fit deployment/checkout -n shop -f cluster.json
      how many more copies fit, and what runs out first
  huddle ask shrink --keep zone -f cluster.json
      the fewest nodes on which everything runs, in all zones
  huddle ask upgrade --at-once 2 -f cluster.json
      which copies stay up while two nodes at a time are upgraded
  huddle ask lose --each zone -f cluster.json --format json > today.json
  huddle ask lose --each zone -f cluster.json --against yesterday.json
      what has changed since another answer

Files are what `kubectl get` prints with -o json or -o yaml, manifests, or one
scenario. Labels can be named by their ends: `zone` is
topology.kubernetes.io/zone.

The exit code is 0 if all is well, and 1 if a pod does not run again, a pod
waits, no copy fits, or a disruption budget is broken.";

/// The most cases of which a page shows maps.
const MAX_MAPS: usize = 20;

/// Arguments of `huddle ask`.
#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    question: Question,
    /// The cluster: what `kubectl get` prints, manifests, or a scenario; can be given several times
    /// [default: standard input]
    #[arg(short, long = "file", value_name = "FILE", global = true)]
    files: Vec<PathBuf>,
    /// How to print the answer
    #[arg(long, value_enum, default_value_t, global = true)]
    format: Format,
    /// Also say what has changed since this answer, which --format json printed
    #[arg(long, value_name = "FILE", global = true)]
    against: Option<PathBuf>,
    /// Write a page with the map of all nodes, before and after; replaces an earlier page
    #[arg(long, value_name = "FILE", global = true)]
    page: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
enum Question {
    /// Which pods wait, and why?
    Pending {
        /// Only pods of this namespace
        #[arg(short, long, value_name = "NAME")]
        namespace: Option<String>,
        /// Only pods with these labels, such as app=web
        #[arg(short = 'l', long, value_name = "SELECTOR")]
        selector: Option<String>,
    },
    /// How many more copies fit, and what runs out first?
    Fit {
        /// What to copy, such as deployment/checkout; in a scenario, a kind of job
        #[arg(value_name = "TYPE/NAME", required = true, num_args = 1..=2)]
        object: Vec<String>,
        /// The namespace that it is in
        #[arg(short, long, value_name = "NAME")]
        namespace: Option<String>,
    },
    /// Does everything run again if nodes are lost?
    #[command(group = ArgGroup::new("lost").required(true))]
    Lose {
        /// The nodes that are lost together, such as node/a
        #[arg(value_name = "NODE", group = "lost")]
        nodes: Vec<String>,
        /// All nodes with these labels are lost together, such as zone=b
        #[arg(short = 'l', long, value_name = "SELECTOR", group = "lost")]
        selector: Option<String>,
        /// For each value of this label, its nodes are lost; one value after the other
        #[arg(long, value_name = "LABEL", group = "lost")]
        each: Option<String>,
    },
    /// What are the fewest nodes on which everything still runs?
    Shrink {
        /// Keep a node for each value of this label, such as zone
        #[arg(long, value_name = "LABEL")]
        keep: Option<String>,
    },
    /// Which copies stay up while all nodes are upgraded?
    Upgrade {
        /// So many nodes are down at once
        #[arg(long, value_name = "NUMBER", default_value_t = 1, value_parser = positive())]
        at_once: u32,
    },
}

/// Reads the cluster, and answers the question.
pub fn ask(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments {
        question,
        files,
        format,
        against,
        page,
    } = arguments;
    if let Some(page) = &page {
        files::check_new(page, true, "name a file for the page")?;
        files::check_replaces(page, "<!DOCTYPE html>", "a page")?;
    }
    let earlier = against.as_deref().map(read_answer).transpose()?;
    let pipeline = Pipeline::start(false)?;
    let (plan, directory) = read_cluster(files, question.interest(), &pipeline.registry)?;
    let cluster = Cluster::new(plan, directory, &pipeline.control)?;
    // The screen shows only the first warnings, so those about the question come first.
    let warnings = Vec::from_iter(
        question
            .left_out(&cluster)
            .into_iter()
            .chain(cluster.warnings().to_vec()),
    );
    let answer = match question.answer(&cluster).map_err(Failure::Input)? {
        Err(error) if error.kind() == io::ErrorKind::Interrupted => return Ok(Exit::Interrupted),
        answer => Answer {
            question: question.as_asked(),
            ..answer?
        },
    };
    if let Some(other) = earlier
        .as_ref()
        .filter(|earlier| earlier.question != answer.question)
    {
        bail!(
            "--against: that answer is to `huddle ask {}`",
            other.question
        );
    }
    let changes = earlier.map(|earlier| answer.changes(&earlier));
    console.result(&match format {
        Format::Json => screen::json_line(&answer, changes.as_deref(), &warnings),
        Format::Text if console.verbosity.quiet => format!("{}\n", screen::sentence(&answer)),
        Format::Text => screen::whole(&answer, changes.as_deref(), &warnings),
    })?;
    let is_interrupted = pipeline.control.is_cancelled();
    if let Some(file) = page.filter(|_| !is_interrupted) {
        let maps = answer
            .cases
            .iter()
            .take(MAX_MAPS)
            .map(|case| cluster.before_and_after(&case.variant));
        let maps = maps.collect::<io::Result<Vec<_>>>()?;
        files::write(
            &file,
            html(
                &answer,
                &maps,
                &changes.unwrap_or_default(),
                &screen::sure(&answer, &warnings),
            ),
        )?;
    }
    Ok(match answer.yes {
        _ if is_interrupted => Exit::Interrupted,
        true => Exit::Done,
        false => Exit::Unmet,
    })
}

impl Question {
    fn interest(&self) -> Interest<'_> {
        match self {
            Self::Pending { selector, .. } => {
                Interest::Waiting(selector.as_deref().unwrap_or_default())
            }
            Self::Fit { object, .. } => Interest::More(
                object
                    .iter()
                    .flat_map(|word| word.split('/'))
                    .next_back()
                    .unwrap_or_default(),
            ),
            Self::Lose { .. } | Self::Shrink { .. } | Self::Upgrade { .. } => Interest::Moves,
        }
    }

    /// The command line, without files and formats.
    fn as_asked(&self) -> String {
        let option = |name: &str, value: &Option<String>| {
            value
                .iter()
                .map(|value| format!(" {name} {value}"))
                .join("")
        };
        match self {
            Self::Pending {
                namespace,
                selector,
            } => {
                format!(
                    "pending{}{}",
                    option("-n", namespace),
                    option("-l", selector)
                )
            }
            Self::Fit { object, namespace } => {
                let object = object.join("/");
                let in_full = object
                    .split_once('/')
                    .and_then(|(kind, name)| Some(format!("{}/{name}", directory::kind(kind)?)));
                format!(
                    "fit {}{}",
                    in_full.unwrap_or(object),
                    option("-n", namespace)
                )
            }
            Self::Lose { nodes, .. } if !nodes.is_empty() => format!("lose {}", nodes.join(" ")),
            Self::Lose { selector, each, .. } => {
                format!("lose{}{}", option("-l", selector), option("--each", each))
            }
            Self::Shrink { keep } => format!("shrink{}", option("--keep", keep)),
            Self::Upgrade { at_once } => format!("upgrade --at-once {at_once}"),
        }
    }

    /// Names the nodes whose loss is not tried, since they lack the label.
    fn left_out(&self, cluster: &Cluster) -> Option<String> {
        let Self::Lose {
            each: Some(label), ..
        } = self
        else {
            return None;
        };
        let nodes = cluster.directory().nodes_with(&format!("!{label}")).ok()?;
        let first = cluster.container().name(ContainerId::at(nodes[0]));
        Some(match nodes.len() - 1 {
            0 => format!("the node {first} has no label {label}, so its loss is not tried"),
            more => {
                format!(
                    "the node {first} and {more} more have no label {label}, so their loss is not \
                     tried"
                )
            }
        })
    }

    /// The answer, or why its runs have stopped. The outer error is about names or labels that mean
    /// nothing here.
    fn answer(&self, cluster: &Cluster) -> Result<io::Result<Answer>, String> {
        let directory = cluster.directory();
        let ids = |nodes: Vec<usize>| nodes.into_iter().map(ContainerId::at).collect_vec();
        Ok(match self {
            Self::Pending {
                namespace,
                selector,
            } => {
                namespace
                    .iter()
                    .try_for_each(|name| directory.check_namespace(name))?;
                let selected = selector
                    .as_ref()
                    .map(|selector| directory.kinds_with(selector))
                    .transpose()?;
                question::pending(cluster, |kind| {
                    namespace
                        .as_ref()
                        .is_none_or(|namespace| cluster.owner(kind).namespace == *namespace)
                        && selected
                            .as_ref()
                            .is_none_or(|selected| selected.contains(cluster.kind(kind)))
                })
            }
            Self::Fit { object, namespace } => {
                let kinds = directory.kinds_of(&object.join("/"), namespace.as_deref())?;
                question::fit(
                    cluster,
                    cluster.first_of(&kinds).expect("an object has a kind"),
                )
            }
            Self::Lose {
                selector: Some(selector),
                ..
            } => question::lose(
                cluster,
                &[(selector.clone(), ids(directory.nodes_with(selector)?))],
            ),
            Self::Lose {
                each: Some(label), ..
            } => {
                let group = |(value, nodes)| (format!("{label} {value}"), ids(nodes));
                question::lose(
                    cluster,
                    &directory
                        .nodes_by(label)?
                        .into_iter()
                        .map(group)
                        .collect_vec(),
                )
            }
            Self::Lose { nodes, .. } => question::lose(cluster, &[named(nodes, cluster)?]),
            Self::Shrink { keep } => {
                let groups = keep
                    .as_ref()
                    .map(|label| directory.nodes_by(label))
                    .transpose()?;
                question::shrink(
                    cluster,
                    &groups
                        .into_iter()
                        .flatten()
                        .map(|(_, nodes)| ids(nodes))
                        .collect_vec(),
                )
            }
            Self::Upgrade { at_once } => question::upgrade(cluster, *at_once as usize),
        })
    }
}

/// The nodes that are named, as in `node/a node/b`, `node a b` or `a b`.
fn named(words: &[String], cluster: &Cluster) -> Result<(String, Vec<ContainerId>), String> {
    let is_node = |word: &str| directory::kind(word) == Some("node");
    let container = cluster.container();
    let words = if words.len() > 1 && is_node(&words[0]) {
        &words[1..]
    } else {
        words
    };
    let mut names = Vec::new();
    let mut nodes = Vec::new();
    for word in words {
        let name = word
            .split_once('/')
            .filter(|(kind, _)| is_node(kind))
            .map_or(&**word, |(_, name)| name);
        nodes.push(container.find(name).ok_or_else(|| {
            let hint = scenario::hint(
                name,
                container
                    .nodes()
                    .map(|node| container.name(node))
                    .collect_vec()
                    .into_iter(),
            );
            format!(
                "there is no node `{name}`{}",
                hint.map_or(String::new(), |hint| format!("; {hint}"))
            )
        })?);
        names.push(name.to_owned());
    }
    let (names, nodes): (Vec<_>, Vec<_>) = names.into_iter().zip(nodes).unique().unzip();
    Ok((
        format!(
            "{} {}",
            if names.len() == 1 { "node" } else { "nodes" },
            list(&names)
        ),
        nodes,
    ))
}

/// What the files describe: a cluster of Kubernetes, or a scenario.
fn read_cluster(
    mut files: Vec<PathBuf>,
    interest: Interest,
    registry: &Registry,
) -> Result<(Plan, Directory), Failure> {
    let hint =
        "name a file with -f, or pipe what `kubectl get nodes,pods,deployments -A -o json` prints";
    if files.is_empty() {
        ensure!(
            !io::stdin().is_terminal(),
            "there is no cluster to ask about; {hint}"
        );
        files.push("-".into());
    }
    let sources = sources(&files)?;
    let strategies = registry.specs();
    ensure!(
        sources.iter().any(|source| !source.text.trim().is_empty()),
        "the input is empty; {hint}"
    );
    if sources.iter().any(Source::has_objects) {
        return Ok(import::read(&sources, "cluster", interest, &strategies)?);
    }
    let [Source { file, text }] = &sources[..] else {
        bail!("there are no Kubernetes objects in these files, and only one can be a scenario");
    };
    let plan = scenario::load_text(text, file, &Overrides::default(), &strategies)?;
    let directory = Directory::of_plan(&plan);
    Ok((plan, directory))
}

fn read_answer(file: &Path) -> Result<Answer, Failure> {
    let failed = |why: String| Failure::Input(format!("--against: {}: {why}", file.display()));
    let text = std::fs::read_to_string(file).map_err(|error| failed(error.to_string()))?;
    serde_json::from_str(&text)
        .map_err(|error| failed(format!("this is no answer of --format json: {error}")))
}
