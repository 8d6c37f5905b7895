//! Overrides from the command line: edits of the document tree before it is read.
//!
//! `--set run.until.time=5s` sets the value under a dotted path; list entries are numbered from 0,
//! as in `--set conditions[0].gt.value=3`. The value is parsed as YAML. Mappings on the way are
//! made where they are missing. `+40` adds 40 to the number that is there, or to its default.
//! `bidding.NAME` with the name of a strategy's parameter means that parameter of the strategy that
//! is run, unless it is a key of `bidding` itself.
//!
//! `--seed` varies the order of messages on the same problem: a random container is still sampled
//! from the scenario's seed.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::order::OrderItems;
use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::RunSettings;
use itertools::Itertools;

use super::context::{Context, FieldLocation};
use super::format::shape::Form;
use super::generate::Limits;
use super::schema::{FORM, duration};
use super::tree::{self, Content, Key, Mark, Node, SyntaxError};
use super::{Specs, kinds};

/// What the command line changes about a scenario.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Overrides {
    /// Dotted paths and values: `--set path=value`.
    pub set: Vec<(String, String)>,
    /// Paths and values that vary from run to run; they apply after `set`.
    pub varied: Vec<(String, String)>,
    /// The option that varies them, such as `--vary`.
    pub varied_by: &'static str,
    /// `run.seed`; a random container stays the same, because its old seed is written to
    /// `container.seed`.
    pub seed: Option<u64>,
    /// `run.runtime`, by name.
    pub runtime: Option<String>,
    /// `bidding.strategy`, by name; parameters stay when the scenario names the same strategy.
    pub strategy: Option<String>,
    /// The settings after that name: parameters of the strategy, or else keys of `bidding`.
    pub strategy_settings: Vec<(String, String)>,
    /// `run.threads`.
    pub threads: Option<u32>,
    /// `run.repeat`.
    pub repeat: Option<u32>,
    /// How large a container may be, whether it is generated, listed or read from a file.
    pub generated: Limits,
    /// Whether the scenario was stored with a run. An earlier release may have accepted keys that its
    /// kind of work does not read; these are then left out instead of refused.
    pub is_stored: bool,
    /// Whether to leave out the warnings about attributes that no container node has.
    pub may_lack_attributes: bool,
}

/// One edit.
#[derive(Clone, PartialEq, Debug)]
pub struct Edit {
    /// As the user wrote it on the command line.
    pub label: String,
    /// The option that it comes from.
    option: &'static str,
    path: String,
    value: String,
}

/// In place of the option of an edit: a setting after the name of a strategy.
const SETTING: &str = "--strategy NAME:key=value";

/// Settings that change no result, or that the name of a run's folder gives anyway. `run.seed` is
/// not one of them: unlike `--seed`, it samples another container.
const NO_VARIANT: [&str; 5] = [
    "name",
    "description",
    "run.repeat",
    "run.threads",
    "run.runtime",
];

impl Overrides {
    /// The strategy with its settings, as `--strategy` takes it.
    pub fn strategy_with_settings(&self) -> Option<String> {
        let settings = self.strategy_settings.iter();
        let settings = settings
            .map(|(key, value)| format!(":{key}={value}"))
            .join("");
        Some(format!("{}{settings}", self.strategy.as_ref()?))
    }

    /// The settings that `--set` and `--strategy` change, for the name of a folder: `network.loss=0.3`.
    pub fn variant(&self) -> String {
        let changes = self
            .set
            .iter()
            .filter(|(path, _)| !NO_VARIANT.contains(&path.as_str()));
        changes
            .chain(&self.strategy_settings)
            .map(|(path, value)| format!("{path}={value}"))
            .join(",")
    }

    /// The same for one of several strategies that are compared, or for a solver (`None`). It gets
    /// those changes of parameters that it has, whichever strategy the scenario names.
    #[must_use]
    pub fn for_contender(mut self, own: Option<&StrategySpec>, all: &[StrategySpec]) -> Self {
        for changes in [&mut self.set, &mut self.varied] {
            changes.retain(|(path, _)| {
                let Some(name) = parameter(path, all) else {
                    return true;
                };
                let own = own.filter(|own| own.parameter(name).is_some());
                own.inspect(|own| self.strategy = Some(own.name.clone()))
                    .is_some()
            });
        }
        self
    }

    /// The edits in the order in which they apply: those by option last, since they are the more
    /// specific.
    pub fn edits(&self) -> Vec<Edit> {
        let set = self.set.iter().map(|assignment| ("--set", assignment));
        let varied = self
            .varied
            .iter()
            .map(|assignment| (self.varied_by, assignment));
        let assigned = set.chain(varied).map(|(option, (path, value))| Edit {
            label: format!("{option} {path}={value}"),
            option,
            path: path.clone(),
            value: value.clone(),
        });
        let options = [
            ("--strategy", "bidding.strategy", self.strategy.clone()),
            ("--runtime", "run.runtime", self.runtime.clone()),
            ("--seed", "run.seed", self.seed.map(|seed| seed.to_string())),
            (
                "--threads-per-run",
                "run.threads",
                self.threads.map(|threads| threads.to_string()),
            ),
            (
                "--seeds",
                "run.repeat",
                self.repeat.map(|repeat| repeat.to_string()),
            ),
        ];
        let options = options.into_iter().filter_map(|(option, path, value)| {
            value.map(|value| Edit {
                label: format!("{option} {value}"),
                option,
                path: path.to_owned(),
                value,
            })
        });
        let strategy = self.strategy.as_deref().unwrap_or_default();
        let settings = self.strategy_settings.iter().map(|(key, value)| Edit {
            label: format!("--strategy {strategy}:{key}={value}"),
            option: SETTING,
            path: format!("bidding.{key}"),
            value: value.clone(),
        });
        assigned.chain(options).chain(settings).collect()
    }
}

/// A strategy keeps the parameters that the scenario gives it, and this one changes what it is.
pub const KEEPS_AT: &str = "`central` is a scheduler on a node here, since it keeps the `at` of \
                            the scenario. For the one that sends no messages, use `--set \
                            bidding.strategy=central`";

/// Applies the edits in order, those of a strategy's parameters last; the n-th, from 1, is the
/// origin of what it sets.
pub fn apply(root: &mut Node, edits: &[Edit], strategies: &Specs, context: &Context) {
    let numbered = edits.iter().enumerate();
    for (position, edit) in
        numbered.ordered_by_key(|(_, edit)| parameter(&edit.path, &strategies.strategies).is_some())
    {
        let mark = Mark {
            origin: position as u16 + 1,
            ..Mark::default()
        };
        let keys = |root: &Node| {
            // The keys of other sections can exclude each other.
            let section = root
                .get(&edit.path)
                .filter(|_| ["network", "bidding", "run"].contains(&&*edit.path));
            let entries = section.into_iter().flat_map(Node::entries);
            entries.map(|(key, _)| key.text.clone()).collect_vec()
        };
        let before = keys(root);
        if let Some(warning) = typo_warning(root, &edit.path) {
            context.warn(warning);
        }
        let at = ["bidding", "strategy", &edit.value, "at"]
            .iter()
            .try_fold(&*root, |node, key| node.get(key));
        if edit.option == "--strategy" && at.is_some() {
            context.warn(KEEPS_AT.to_owned());
        }
        if let Err(error) = apply_one(root, edit, strategies, mark) {
            context.refuse(
                &FieldLocation {
                    mark,
                    field: edit.path.clone(),
                },
                error.to_string(),
                error.hint(),
            );
        }
        // It is easy to write a nested mapping, and to expect that it changes only the keys that it
        // has.
        let after = keys(root);
        let section = &edit.path;
        if let Some((gone, new)) = before
            .iter()
            .find(|key| !after.contains(key))
            .zip(after.first())
        {
            context.warn(format!(
                "setting all of `{section}` removes `{section}.{gone}`; set `{section}.{new}` to \
                 keep it"
            ));
        }
    }
}

/// Says so if a path leads to an attribute of a node that does not exist, or to one that no node
/// has. Any name is valid there, also a typo.
fn typo_warning(root: &Node, path: &str) -> Option<String> {
    use Segment::Key;
    let segments = segments(path)?;
    let is_usual = |attribute| ["type", "rank"].contains(&attribute);
    if let [Key("container"), Key("attributes"), Key(attribute), ..] = segments[..] {
        let has = |key| {
            root.get("container")
                .and_then(|container| container.get(key))
        };
        let listed = ["nodes", "pools"]
            .into_iter()
            .filter_map(has)
            .flat_map(Node::entries)
            .map(|(_, node)| node);
        // The nodes of a file may have any attribute.
        let is_new = has("file").is_none()
            && listed
                .chain(has("attributes"))
                .all(|it| it.get(attribute).is_none());
        return (is_new && !is_usual(attribute)).then(|| {
            format!(
                "setting `{path}` adds an attribute: no node has {}",
                quoted(attribute)
            )
        });
    }
    let [
        Key(graph @ ("container" | "request")),
        Key("nodes"),
        Key(node),
        Key(attribute),
        ..,
    ] = segments[..]
    else {
        return None;
    };
    let nodes = root.get(graph)?.get("nodes")?;
    if nodes.get(node).is_none() {
        return Some(format!(
            "setting `{path}` adds a node: the {graph} has none named {}",
            quoted(node)
        ));
    }
    if root
        .get(graph)?
        .get("attributes")
        .is_some_and(|laid| laid.get(attribute).is_some())
    {
        return Some(format!(
            "setting `{path}` may have no effect: `container.attributes.{attribute}` replaces \
             what nodes list"
        ));
    }
    let is_new = nodes
        .entries()
        .iter()
        .all(|(_, node)| node.get(attribute).is_none());
    (is_new && graph == "container" && !is_usual(attribute)).then(|| {
        format!(
            "setting `{path}` adds an attribute: no node lists {}",
            quoted(attribute)
        )
    })
}

/// Why an override cannot be applied. `found` describes the value that is in the way.
#[derive(Debug, thiserror::Error)]
enum OverrideError {
    #[error("{}", .0.message)]
    Value(SyntaxError),
    #[error("the path is malformed")]
    MalformedPath,
    #[error("index out of range: the list has {0} entries, numbered from 0")]
    Index(usize),
    #[error("found {found} on the path, expected a mapping with `{key}`")]
    NotAMapping {
        found: String,
        key: String,
        hint: Option<String>,
    },
    #[error("found {found} on the path, expected a list with entry {index}")]
    NotAList { found: String, index: usize },
    #[error("cannot add this to {found}")]
    NotANumber { found: String },
}

impl OverrideError {
    fn hint(&self) -> Option<String> {
        match self {
            Self::MalformedPath => {
                Some("paths look like `run.until.time` or `conditions[0].gt.value`".to_owned())
            }
            Self::NotAMapping { hint, .. } => hint.clone(),
            _ => None,
        }
    }
}

fn apply_one(
    root: &mut Node,
    edit: &Edit,
    strategies: &Specs,
    mark: Mark,
) -> Result<(), OverrideError> {
    // A dash is standard input, and not a list with an empty entry.
    let written = if edit.value == "-" {
        "'-'"
    } else {
        &edit.value
    };
    let value = tree::parse(written, mark.origin).map_err(OverrideError::Value)?;
    let mut path = segments(&edit.path).ok_or(OverrideError::MalformedPath)?;
    let given = root
        .get("bidding")
        .and_then(|bidding| bidding.get("strategy"));
    // The parameters that the scenario gives to the same strategy stay.
    if edit.option == "--strategy" && given.is_some_and(|given| given.get(&edit.value).is_some()) {
        return Ok(());
    }
    let name = given.and_then(|given| {
        given
            .text()
            .or(given.entries().first().map(|(name, _)| &*name.text))
    });
    let kind = kinds::of_scenario(root, strategies);
    let strategy = name.unwrap_or(kind.default_strategy(root)).to_owned();
    // In a setting, a parameter comes before the key of `bidding` that has its name.
    let own = strategies.of(kind.name()).find(|it| it.name == strategy);
    let parameter = match (edit.option, own, edit.path.strip_prefix("bidding.")) {
        (SETTING, Some(own), Some(key)) if own.parameter(key).is_some() => Some(key),
        _ => parameter(&edit.path, &strategies.strategies),
    };
    if let Some(parameter) = parameter {
        path = ["bidding", "strategy", &strategy, parameter]
            .map(Segment::Key)
            .into();
    }
    if edit.option == "--seed" {
        keep_container(root, strategies, mark);
    }
    let mut target = root;
    for position in 0..path.len() {
        target = descend(target, &path, position, edit, mark)?;
    }
    // Parameters are set last, but what a later edit has set stays.
    if target.mark.origin > mark.origin {
        return Ok(());
    }
    let is_added = edit.value.trim_start().starts_with('+');
    let has_default = kind.has_time_limit() || edit.path != "run.until.time";
    let default = || default(&path, strategies, kind.name()).filter(|_| has_default);
    *target = if is_added {
        sum(target, value, default())?
    } else {
        value
    };
    Ok(())
}

/// A number or a duration with more added to it. Where none is written, its default counts.
fn sum(present: &Node, more: Node, default: Option<String>) -> Result<Node, OverrideError> {
    let default = default.and_then(|default| tree::parse(&default, 0).ok());
    let present = default
        .as_ref()
        .filter(|_| present.content == Content::Null)
        .unwrap_or(present);
    let content = match (
        &present.content,
        &more.content,
        duration::of(present).zip(duration::of(&more)),
    ) {
        (Content::Integer(present), Content::Integer(more), _) => {
            Some(Content::Integer(present + more))
        }
        (.., Some((present, more))) => Some(Content::Text(format!("{}ns", present + more))),
        (present, more, _) => present
            .number()
            .zip(more.number())
            .map(|(a, b)| Content::Float(a + b)),
    };
    let refusal = || OverrideError::NotANumber {
        found: present.describe(),
    };
    Ok(Node {
        content: content.ok_or_else(refusal)?,
        mark: more.mark,
    })
}

/// The declared default of a field or of a strategy's parameter, as YAML.
fn default(path: &[Segment], strategies: &Specs, kind: WorkKinds) -> Option<String> {
    let (Segment::Key(last), before) = path.split_last()? else {
        return None;
    };
    if let [
        Segment::Key("bidding"),
        Segment::Key("strategy"),
        Segment::Key(name),
    ] = before
    {
        let parameter = strategies
            .of(kind)
            .find(|strategy| strategy.name == *name)?
            .parameter(last)?;
        return parameter.default.as_ref().map(ToString::to_string);
    }
    let section = before.iter().fold(
        Form::Section(strategies.format.scenario),
        |form, segment| match segment {
            Segment::Key(key) => form.under(key),
            Segment::Index(_) => form.item(),
        },
    );
    section.key(last)?.default.map(str::to_owned)
}

/// The parameter of a strategy that a path such as `bidding.assigned_boost` means.
pub fn parameter<'p>(path: &'p str, strategies: &[StrategySpec]) -> Option<&'p str> {
    parameter_name(path).filter(|name| {
        strategies
            .iter()
            .any(|strategy| strategy.parameter(name).is_some())
    })
}

/// The `NAME` of a path `bidding.NAME`, unless it is a key of `bidding` itself.
pub fn parameter_name(path: &str) -> Option<&str> {
    path.strip_prefix("bidding.")
        .filter(|name| !name.contains(['.', '[']) && FORM.under("bidding").key(name).is_none())
}

/// Writes the old seed into `container`, unless that has a seed or nothing is sampled from it.
fn keep_container(root: &mut Node, specs: &Specs, mark: Mark) {
    let fallback = Content::Integer(RunSettings::default().seed.into());
    let seed = root.get("run").and_then(|run| run.get("seed")).cloned();
    let seed = seed.unwrap_or(Node {
        content: fallback,
        mark,
    });
    let overlay = root
        .get("network")
        .and_then(|network| network.get("overlay"));
    let request = root
        .get("request")
        .filter(|request| request.get("attributes").is_some());
    let workload = root
        .get("workload")
        .filter(|workload| workload.get("generate").is_some());
    let has_random_parts = overlay
        .into_iter()
        .chain(request)
        .chain(workload)
        .any(|is_random| is_random.get("seed").is_none())
        || specs
            .format
            .facets
            .iter()
            .any(|facet| facet.uses_container_seed(root));
    let Some(container) = root.get_mut("container") else {
        return;
    };
    let is_random = has_random_parts
        || ["generate", "attributes", "edge_attributes"]
            .iter()
            .any(|key| container.get(key).is_some());
    if let (true, Content::Map(entries)) = (
        is_random && container.get("seed").is_none(),
        &mut container.content,
    ) {
        entries.push((
            Key {
                mark,
                ..Key::new("seed")
            },
            seed,
        ));
    }
}

/// A segment of a dotted path.
#[derive(Clone, Copy)]
enum Segment<'p> {
    Key(&'p str),
    Index(usize),
}

/// The segments of a path; `None` if it is malformed. A key in double quotes may hold dots and
/// brackets.
fn segments(path: &str) -> Option<Vec<Segment<'_>>> {
    let mut segments = Vec::new();
    let mut rest = Some(path);
    while let Some(text) = rest {
        let (key, behind) = match text.strip_prefix('"') {
            Some(text) => text.split_once('"')?,
            None => text.split_at(text.find(['.', '[']).unwrap_or(text.len())),
        };
        segments.push(Segment::Key(Some(key).filter(|key| !key.is_empty())?));
        let mut parts = behind.splitn(2, '.');
        for index in parts.next()?.split_inclusive(']') {
            segments.push(Segment::Index(
                index.strip_circumfix('[', ']')?.parse().ok()?,
            ));
        }
        rest = parts.next();
    }
    Some(segments)
}

/// The path with the number at a position in brackets, as list entries are written; `None` where it
/// is not a number.
fn bracketed(path: &[Segment], position: usize) -> Option<String> {
    let Segment::Key(key) = path[position] else {
        return None;
    };
    let mut path = path.to_vec();
    path[position] = Segment::Index(key.parse().ok()?);
    let mut written = path.iter().map(|segment| match segment {
        Segment::Key(key) => format!(".{key}"),
        Segment::Index(index) => format!("[{index}]"),
    });
    Some(format!(
        "write list entries as in {}",
        quoted(written.join("").trim_start_matches('.'))
    ))
}

fn descend<'n>(
    node: &'n mut Node,
    path: &[Segment],
    position: usize,
    edit: &Edit,
    mark: Mark,
) -> Result<&'n mut Node, OverrideError> {
    let segment = path[position];
    let found = node.describe();
    // A name alone, such as `strategy: classic`, means the same as an empty mapping under it.
    if matches!(segment, Segment::Key(key) if node.content == Content::Null || node.text() == Some(key))
    {
        node.content = Content::Map(Vec::new());
    }
    match (segment, &mut node.content) {
        (Segment::Key(key), Content::Map(entries)) => {
            let position = entries
                .iter()
                .position(|(known, _)| known.text == key)
                .unwrap_or_else(|| {
                    // As in a file, a number or a boolean is one unless it is in quotes.
                    let scalar = tree::parse(key, 0)
                        .ok()
                        .filter(|_| !edit.path.contains(&format!("\"{key}\"")));
                    let scalar = scalar
                        .map(|node| node.content)
                        .filter(|it| it.number().is_some() || matches!(it, Content::Boolean(_)));
                    entries.push((
                        Key {
                            mark,
                            scalar,
                            ..Key::new(key)
                        },
                        Node {
                            content: Content::Null,
                            mark,
                        },
                    ));
                    entries.len() - 1
                });
            Ok(&mut entries[position].1)
        }
        (Segment::Index(index), Content::List(items)) => {
            let count = items.len();
            items.get_mut(index).ok_or(OverrideError::Index(count))
        }
        (Segment::Key(key), _) => Err(OverrideError::NotAMapping {
            found,
            key: key.to_owned(),
            hint: bracketed(path, position),
        }),
        (Segment::Index(index), _) => Err(OverrideError::NotAList { found, index }),
    }
}
