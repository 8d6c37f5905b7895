//! `huddle ask`: answers a question about a cluster, first in one sentence.

mod screen;

use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args, Subcommand};
use huddle_kubernetes::directory::{self, Directory, LookupError};
use huddle_kubernetes::import::{self, Interest, Source};
use huddle_kubernetes::page::html;
use huddle_kubernetes::question::{self, Answer, Cluster, Domain, Verdict};
use huddle_sim::Registry;
use huddle_sim::model::ContainerId;
use huddle_sim::plan::Plan;
use huddle_sim::scenario::{self, Overrides, source};
use itertools::Itertools;

use super::import::sources;
use crate::console::Console;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::files;
use crate::options::Format;
use crate::own::Strategies;
use crate::pipeline::Pipeline;

pub const HELP: &str = "\
Examples:
  kinds=no,ns,po,deploy,sts,ds,jobs,hpa,pdb,pvc,pv,sc,pc,quota,limits,csinodes
  kubectl get $kinds,csidrivers -A -o json > cluster.json
  huddle ask lose --each zone -f cluster.json
      does every workload stay up if a zone is lost? Which do not, and why?
  huddle ask lose node/a node/b -f cluster.json
  huddle ask lose -l zone=b,pool=spot -f cluster.json
      the same for these nodes, and for all with these labels
  huddle ask pending -n shop -f cluster.json
      why pods wait, and which nodes almost take them
  huddle ask fit deployment/checkout -n shop -f cluster.json
      how many more copies fit, and what runs out first
  huddle ask shrink --keep zone -f cluster.json
      the fewest nodes on which everything runs, in all zones
  huddle ask lose --each zone -f cluster.json --format json > today.json
  huddle ask lose --each zone -f cluster.json --against yesterday.json
      what has changed; it is a no only if something got worse

Files are what `kubectl get` prints with -o json or -o yaml, manifests, or one
scenario. Labels can be named by their ends: `zone` is
topology.kubernetes.io/zone.

The exit code is 0 if all is well. It is 1 if a workload falls to zero or below
its disruption budget, a pod waits, or no copy fits. It is 4 if the answer is
\"Cannot tell\": a rule that is not simulated bears on the pods in question.";

/// Arguments of `huddle ask`.
#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    question: Question,
    /// The cluster [default: standard input]
    ///
    /// What `kubectl get` prints, manifests, or a scenario. Can be given several times.
    #[arg(short, long = "file", value_name = "FILE", global = true)]
    files: Vec<PathBuf>,
    /// How to print the answer
    #[arg(
        long,
        hide_short_help = true,
        value_enum,
        default_value_t,
        global = true
    )]
    format: Format,
    /// Compare with an earlier answer in JSON
    ///
    /// The answer is then no only if something got worse.
    #[arg(long, value_name = "FILE", global = true)]
    against: Option<PathBuf>,
    /// Write a page with a map of all nodes
    ///
    /// It shows them before and after, and replaces an earlier page.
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
    /// Does every workload stay up if nodes are lost?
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
}

/// Reads the cluster, and answers the question.
pub fn ask(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        question,
        files,
        format,
        against,
        page,
    } = arguments;
    if let Some(page) = &page {
        files::check_new(page, true, "name a file for the page")?;
        files::check_replaces(
            page,
            crate::destination::PAGE_MARK,
            "a page that Huddle made",
        )?;
    }
    let earlier = against.as_deref().map(read_answer).transpose()?;
    let pipeline = Pipeline::start(strategies, false)?;
    let (plan, directory) = read_cluster(files, question.interest(), &pipeline.registry)?;
    let cluster = Cluster::new(plan, directory, &pipeline.control)?;
    let mut answer = match question.answer(&cluster) {
        Err(question::Error::Interrupted) => return Ok(Exit::Interrupted),
        answer => answer?,
    };
    answer.question = question.as_asked();
    // The screen shows only the first warnings, so those about the question come first.
    let notes = answer.cases.iter().flat_map(|case| &case.notes).unique();
    let warnings = question
        .left_out(&cluster)
        .into_iter()
        .chain(notes.chain(cluster.warnings()).cloned())
        .collect_vec();
    if let Some(other) = earlier
        .as_ref()
        .filter(|earlier| earlier.question != answer.question)
    {
        bail!(
            "--against: that answer is to `huddle ask {}`",
            other.question
        );
    }
    let changes = earlier.as_ref().map(|earlier| answer.changes(earlier));
    if let Some(earlier) = &earlier {
        answer.judge_against(earlier);
    }
    console.show(
        format,
        &match format {
            Format::Json => screen::json_line(&answer, changes.as_deref(), &warnings),
            Format::Text if console.verbosity.quiet => format!("{}\n", screen::sentence(&answer)),
            Format::Text => screen::whole(&answer, changes.as_deref(), &warnings),
        },
    )?;
    let is_interrupted = pipeline.control.is_cancelled();
    if let Some(file) = page.filter(|_| !is_interrupted) {
        let notes = screen::sure(&answer, &warnings);
        files::write(
            &file,
            html(&cluster, &answer, &changes.unwrap_or_default(), &notes)?,
        )?;
    }
    Ok(match answer.verdict {
        _ if is_interrupted => Exit::Interrupted,
        Verdict::Yes => Exit::Done,
        Verdict::No => Exit::Unmet,
        Verdict::CannotTell => Exit::Undecided,
    })
}

impl From<question::Error> for Failure {
    fn from(error: question::Error) -> Self {
        match error {
            question::Error::NoWorkload | question::Error::Lookup(_) => Self::input(error),
            question::Error::Run(error) => error.into(),
            question::Error::Interrupted => Self::system(error),
        }
    }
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
            Self::Lose { .. } | Self::Shrink { .. } => Interest::Moves,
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

    fn answer(&self, cluster: &Cluster) -> Result<Answer, question::Error> {
        let directory = cluster.directory();
        let ids = |nodes: Vec<usize>| nodes.into_iter().map(ContainerId::at).collect_vec();
        match self {
            Self::Pending {
                namespace,
                selector,
            } => {
                let filter = directory.pod_filter(namespace.as_deref(), selector.as_deref())?;
                question::pending(cluster, &filter)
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
            } => {
                let nodes = ids(directory.nodes_with(selector)?);
                question::lose(cluster, &[(Domain::Selected(selector.clone()), nodes)])
            }
            Self::Lose {
                each: Some(label), ..
            } => {
                let domains = directory.nodes_by(label)?.into_iter();
                let domains = domains.map(|(value, nodes)| {
                    let (label, value) = (label.clone(), value.to_string());
                    (Domain::Labelled { label, value }, ids(nodes))
                });
                question::lose(cluster, &domains.collect_vec())
            }
            Self::Lose { nodes, .. } => question::lose(cluster, &[named(nodes, cluster)?]),
            Self::Shrink { keep: None } => question::shrink(cluster, &[]),
            Self::Shrink { keep: Some(label) } => {
                let domains = directory.nodes_by(label)?.into_values().map(ids);
                question::shrink(cluster, &domains.collect_vec())
            }
        }
    }
}

/// The nodes that are named, as in `node/a node/b`, `node a b` or `a b`, and what to call them.
fn named(words: &[String], cluster: &Cluster) -> Result<(Domain, Vec<ContainerId>), LookupError> {
    let is_node = |word: &str| directory::kind(word) == Some("node");
    let words = match words {
        [kind, names @ ..] if is_node(kind) && !names.is_empty() => names,
        _ => words,
    };
    let names = words.iter().map(|word| match word.split_once('/') {
        Some((kind, name)) if is_node(kind) => name.to_owned(),
        _ => word.clone(),
    });
    let names = names.unique().collect_vec();
    let nodes = names.iter().map(|name| cluster.node(name)).try_collect()?;
    Ok((Domain::Nodes(names), nodes))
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
        source::streams::allow(&files[0]);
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
    let text = source::read_text(file).map_err(|found| failed(found.message))?;
    serde_json::from_str(&text)
        .map_err(|error| failed(format!("this is no answer of --format json: {error}")))
}
