//! The section `expect`: what the outcome is checked against. Its keys are `verdict`, `stitching`,
//! `routes`, `paths`, `validators`, and every metric in the [`Catalogue`]; a mapping inside it has the metrics whose
//! keys begin alike.

use huddle_problem::metric::{Better, Catalogue, Metric, Unit};
use huddle_problem::model::{Request, RequestId, Validator};
use huddle_problem::outcome::Verdict;
use huddle_problem::plan::{
    Expectations, Expected, ExpectedPaths, ExpectedStitching, ExpectedValidators, Plan, Quota,
    Range,
};

use super::duration::{PERCENT, millionths};
use super::prelude::*;
use super::request::resolve;

/// The section, with the metrics as they are listed.
pub fn form(metrics: &Catalogue) -> Form {
    let section = *WITHOUT_METRICS.section();
    let (before, runs) = section.keys.split_at(section.keys.len() - 1);
    let keys = [before, &keys_under(metrics, ""), runs].concat().leak();
    Form::Section(Box::leak(Box::new(Section { keys, ..section })))
}

/// The section without the metrics, which have a reference page of their own.
pub(crate) const WITHOUT_METRICS: Form = declare! {
    /// The expected outcome; omitted keys are not checked. If one check
    /// fails, the exit code is 1.
    ("expect") {
        /// how the run ends; a list allows any of its entries
        "verdict" = Any(&[Verdict::FORM, List(&Verdict::FORM, 1)]).such_as(&["converged", "[converged, oscillating]"]),
        /// the container node of each request node, or `null`; omitted request nodes are not
        /// checked; a list allows any of its entries
        "stitching" = Any(&[STITCHING, List(&STITCHING, 1)]).such_as(&["{x: A, y: null}", "[{x: A, y: B}, {x: B, y: A}]"]),
        /// with `routes`: the request nodes of each container node in order, or `[]`; omitted
        /// container nodes are not checked
        "routes" = Map(&by("container nodes", List(&Name("a request node"), 0), 1)).such_as(&["{A: [y, x], B: []}"]),
        /// by the start and the end of a request edge, the container nodes on its path, or `null`;
        /// omitted edges are not checked
        "paths" = Map(&by("request nodes", PATHS_FROM, 1)).such_as(&["{x: {y: [A, B]}}"]),
        /// `true`: all pass; `false`: at least one fails; or the result of each, by name
        "validators" = Any(&[Boolean, Map(&by("names of validators", Boolean, 1))])
            .such_as(&["true", "{max_incoming_edges.b: true}"]),
        /// with `run.repeat`: how many runs have to meet all of the above
        "runs" = Any(&[Word(&["all"]), SHARE]).or("all").such_as(&["{at_least: 95%}"]),
    }
};

/// What follows a beginning in the keys of metrics, each once, in the order of the list.
fn keys_under(metrics: &Catalogue, beginning: &str) -> Vec<Key> {
    let below = metrics.all().iter().filter_map(|metric| {
        Some((
            metric,
            metric.key.strip_prefix(beginning)?.split('.').next()?,
        ))
    });
    let keys = below.unique_by(|(_, name)| *name).map(|(metric, name)| {
        let whose = match metric.section {
            // Most of the reference is about a request anyway.
            Some(section) if beginning.is_empty() && section.subject != "a request" => {
                format!("of {}: ", section.subject)
            }
            _ => String::new(),
        };
        let path = format!("{beginning}{name}");
        if path != metric.key {
            return Key::new(
                name,
                format!("{whose}{}", metrics.about_group(&path)).leak(),
                mapping_under(metrics, metric, &path),
            );
        }
        let absent = metric
            .absent
            .filter(|_| metric.unit != Unit::Boolean)
            .map_or(String::new(), |why| format!("; `null`: {why}"));
        Key::new(
            name,
            format!("{whose}{}{absent}", metric.about).leak(),
            form_of(metric),
        )
        .such_as(examples(metric))
    });
    keys.collect()
}

/// The metrics whose keys begin with a path: by names, such as those of resources, or by the
/// rest of their keys.
fn mapping_under(metrics: &Catalogue, first: &Metric, path: &str) -> Form {
    let keys = Vec::leak(keys_under(metrics, &format!("{path}.")));
    if let [
        Key {
            name: "*", form, ..
        },
    ] = keys
    {
        let names = first.section.and_then(|section| section.names);
        let from = names.map_or("names", |names| names.plural);
        return Form::Map(Box::leak(Box::new(by(from, *form, 1))));
    }
    let section = Section::new(
        format!("expect.{path}").leak(),
        metrics.about_group(path),
        keys,
        &[],
    );
    Form::Section(Box::leak(Box::new(section)))
}

fn form_of(metric: &Metric) -> Form {
    let forms: &[Form] = match metric.unit {
        Unit::Boolean => return Form::Boolean,
        _ if metric.can_be_negative() => &[f64::FORM, RANGE, Form::Nothing],
        _ => &[NOT_NEGATIVE, COUNT_RANGE, Form::Nothing],
    };
    Form::Any(if metric.absent.is_some() {
        forms
    } else {
        &forms[..2]
    })
}

fn examples(metric: &Metric) -> &'static [&'static str] {
    match (metric.unit, metric.better) {
        (Unit::Boolean, _) => &["true"],
        (Unit::Share, Better::More) => &["{at_least: 0.95}"],
        (Unit::Share, _) => &["{at_most: 0.05}"],
        (_, Better::More) => &["5", "{at_least: 2, at_most: 9}"],
        _ => &["{at_most: 200}"],
    }
}

words!(Verdict {
    Converged,
    Disagreement,
    Oscillating,
    Exhausted,
    Completed
});

const STITCHING: Form = Form::Map(&by(
    "request nodes",
    Form::Any(&[ContainerId::FORM, Form::Nothing]),
    1,
));

const PATHS_FROM: Form = Form::Map(&by(
    "request nodes",
    Form::Any(&[Form::List(&ContainerId::FORM, 1), Form::Nothing]),
    1,
));

const NOT_NEGATIVE: Form = Form::Number(0.0, f64::MAX);

const RANGE: Form = declare! {
    /// Inclusive bounds.
    ("expect.welfare") {
        /// the lower bound
        "at_least" = f64::FORM,
        /// the upper bound
        "at_most" = f64::FORM,
    }
    Some(&["at_least", "at_most"]);
};

const COUNT_RANGE: Form = declare! {
    /// Inclusive bounds on a non-negative number.
    ("expect.messages") {
        /// the lower bound
        "at_least" = NOT_NEGATIVE,
        /// the upper bound
        "at_most" = NOT_NEGATIVE,
    }
    Some(&["at_least", "at_most"]);
};

const SHARE: Form = declare! {
    /// A share of the runs.
    ("expect.runs") {
        /// the minimum percentage of runs
        "at_least" = Pattern(PERCENT, "a percentage above 0% and up to 100%, with up to four decimals")
            .required().such_as(&["95%"]),
    }
};

/// What expectations may refer to.
#[derive(Clone, Copy)]
pub struct Subject<'a> {
    /// The plan so far, with defaults where the scenario has diagnostics.
    pub plan: &'a Plan,
    /// The metrics of all facets.
    pub metrics: &'a Catalogue,
}

impl Subject<'_> {
    /// The first metric whose key begins with these steps.
    fn first_under(&self, path: &str) -> Option<&Metric> {
        self.all_under(path).next()
    }

    /// All such metrics. Two kinds of work may each have one with the same key.
    fn all_under(&self, path: &str) -> impl Iterator<Item = &Metric> {
        self.metrics.all().iter().filter(move |metric| {
            let rest = metric.key.strip_prefix(path);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    }

    /// Why runs of this scenario have nothing under a key of the section, if that is so.
    fn misfit(&self, at: &Cursor) -> Option<String> {
        let key = at.key();
        let is_own = |metric: &&Metric| at.kind.has_metric(Some(metric), self.plan);
        let metric = self.all_under(key).find(is_own).or(self.first_under(key));
        misfit(at, key, metric, self.plan)
    }
}

/// Why the runs of a scenario lack a metric with this key, if they do. `None` stands for a key that is
/// about a stitching.
pub fn misfit(at: &Cursor, key: &str, metric: Option<&Metric>, plan: &Plan) -> Option<String> {
    let section = metric.and_then(|metric| metric.section);
    if !section.is_some_and(|it| it.is_of_all_kinds) && !at.kind.has_metric(metric, plan) {
        let work = at.kind.name().noun();
        return Some(format!("`{key}` does not apply to {work}"));
    }
    let required = section?.requires?;
    let found = required.split('.').try_fold(at.document().node, Node::get);
    found
        .is_none()
        .then(|| format!("`{key}` requires `{required}`"))
}

/// Reads the section; what is invalid is left out.
pub fn read(at: &Cursor, subject: Subject) -> Option<Expectations> {
    let at = at.declared_fields()?;
    let problem = &subject.plan.instance;
    let mut expect = Expectations::default();
    for at in at.form.section().names().filter_map(|key| at.get(key)) {
        let key = at.key();
        match key {
            "verdict" => expect.verdict = each(&at, read_verdict),
            "runs" => expect.runs = read_quota(&at).unwrap_or_default(),
            _ if let Some(misfit) = subject.misfit(&at) => at.on_key().refuse(misfit, None),
            "stitching" => expect.stitching = each(&at, read_stitching),
            "routes" if !at.document().has("routes") => {
                at.on_key()
                    .refuse("`expect.routes` requires `routes`", None);
            }
            "routes" => expect.routes = at.read_entries(read_route),
            "paths" => {
                expect.paths = at.requests.and_then(|_| read_paths(&at, &problem.request));
            }
            "validators" => {
                expect.validators = at
                    .types()
                    .and_then(|_| read_validators(&at, &problem.validators));
            }
            _ => _ = read_metrics(&at, key, subject, &mut expect.metrics),
        }
    }
    Some(expect)
}

/// Reads a verdict that such a run can have.
fn read_verdict(at: &Cursor) -> Option<String> {
    let verdict = Verdict::read(at)?;
    let possible = at.kind.verdicts();
    if possible.contains(&verdict) {
        return Some(verdict.to_string());
    }
    let (of, fits) = (at.kind.name().noun(), possible[0]);
    at.fail(
        format!("a run of {of} never has the verdict `{verdict}`"),
        Some(format!("a successful run is `{fits}`")),
    )
}

/// One value, or a list of values of which one fits.
fn each<T>(at: &Cursor, read: impl Fn(&Cursor) -> Option<T>) -> Option<Vec<T>> {
    Some(at.one_or_more().iter().filter_map(read).collect())
}

/// Reads the metric with this key, or all whose keys begin so.
fn read_metrics(
    at: &Cursor,
    key: &str,
    subject: Subject,
    found: &mut Vec<(String, Expected)>,
) -> Option<()> {
    if let Some(metric) = subject.metrics.find(key) {
        return read_metric(at, metric).map(|expected| found.push((key.to_owned(), expected)));
    }
    let entries = match at.form.mapping() {
        Some(section) => at.fields(section).map(|_| {
            section
                .names()
                .filter_map(|name| at.get(name))
                .collect_vec()
        })?,
        None => {
            let names = subject.first_under(key)?.section?.names?;
            let known = (names.of)(subject.plan);
            let unknown = format!("unknown {}", names.noun);
            at.each_entry()
                .inspect(|entry| {
                    _ = entry
                        .on_key()
                        .find(&unknown, entry.key(), known.iter().copied());
                })
                .collect()
        }
    };
    for entry in &entries {
        _ = read_metrics(entry, &format!("{key}.{}", entry.key()), subject, found);
    }
    Some(())
}

/// A truth, `null`, an exact number, or bounds.
fn read_metric(at: &Cursor, metric: &Metric) -> Option<Expected> {
    let [at_least, at_most] = match metric.unit {
        Unit::Boolean => return at.boolean().map(Expected::Is),
        _ if at.is_null() && metric.absent.is_some() => return Some(Expected::Absent),
        _ if at.is_mapping() => at
            .declared_fields()
            .map(|at| ["at_least", "at_most"].map(|key| at.optional(key, Cursor::number)))?,
        _ => [Some(at.number()?); 2],
    };
    if let Some(bound) = at_least
        .into_iter()
        .chain(at_most)
        .find(|bound| *bound > metric.upper_bound())
    {
        return at.fail(
            format!("found {bound}, expected a fraction from 0 to 1"),
            "5% is written as 0.05",
        );
    }
    match at_least.zip(at_most) {
        Some((min, max)) if min > max => at.fail(
            format!("empty range: the lower bound {min} exceeds the upper bound {max}"),
            None,
        ),
        _ => Some(Expected::Within(Range { at_least, at_most })),
    }
}

fn read_stitching(at: &Cursor) -> Option<ExpectedStitching> {
    let mut stitches = ExpectedStitching::new();
    let mut unknown = 0;
    for entry in at.entries()? {
        let before = at.context.count();
        let node = if entry.is_null() {
            None
        } else {
            ContainerId::read(&entry)
        };
        let requests = resolve(entry.key(), &entry.on_key());
        unknown += at.context.count() - before;
        for request in requests {
            if stitches
                .insert(request, node)
                .is_some_and(|other| other != node)
            {
                entry.on_key().refuse(
                    "an earlier entry expects the same request node elsewhere",
                    "name each replica once",
                );
            }
        }
    }
    // A single unknown name is more likely a typo.
    if unknown > 1 {
        let hint = "if the graphs have changed, remove `expect.stitching`; `--set expect={}` does \
                    that for one command";
        at.refuse("this stitching refers to several unknown nodes", hint);
    }
    Some(stitches)
}

/// Reads an entry with the name of a container node and its request nodes.
fn read_route(at: &Cursor) -> Option<(ContainerId, Vec<RequestId>)> {
    let node = at.on_key().node_named(at.key());
    let mut route = Vec::new();
    for task in at.list()? {
        route.extend(resolve(&task.name()?, &task));
    }
    Some((node?, route))
}

fn read_paths(at: &Cursor, request: &Request) -> Option<ExpectedPaths> {
    let mut paths = ExpectedPaths::new();
    for start in at.entries()? {
        let starts = resolve(start.key(), &start.on_key());
        for end in start.entries()? {
            let path = if end.is_null() {
                None
            } else {
                let nodes = end.list()?.map(|node| ContainerId::read(&node));
                Some(nodes.collect::<Option<Vec<_>>>()?)
            };
            let ends = resolve(end.key(), &end.on_key());
            let mut has_edge = starts.is_empty() || ends.is_empty();
            for (_, edge) in request.edges_with_paths() {
                if starts.contains(&edge.from) && ends.contains(&edge.to) {
                    paths.insert((edge.from, edge.to), path.clone());
                    has_edge = true;
                }
            }
            if !has_edge {
                let from = quoted(start.key());
                let to = quoted(end.key());
                end.on_key().refuse(
                    format!("no edge from {from} to {to} needs a path"),
                    "name the start of the edge first; it needs a path if it has a `demand`, a \
                     `latency` or a `link_cost`",
                );
            }
        }
    }
    Some(paths)
}

fn read_validators(at: &Cursor, validators: &[Validator]) -> Option<ExpectedValidators> {
    const NONE: &str = "the scenario has no validators";
    const HINT: &str = "add them under `validate`";
    let names = validators.iter().map(Validator::name).collect_vec();
    let read = |entry: &Cursor| {
        let name = entry.key().to_owned();
        if !names.contains(&name) {
            let hint = at.context.hint(&name, names.iter().map(String::as_str));
            entry.on_key().refuse(
                format!("unknown validator {}", quoted(&name)),
                hint.or(Some(format!("{NONE}; {HINT}"))),
            );
        }
        Some((name, entry.boolean()?))
    };
    match at.node.content {
        Content::Boolean(_) if names.is_empty() => at.fail(NONE, HINT),
        Content::Boolean(all) => Some(ExpectedValidators::All(all)),
        Content::Map(_) => at.read_entries(read).map(ExpectedValidators::Named),
        _ => at.mismatch(),
    }
}

/// `all`, or `{at_least: 95%}`.
fn read_quota(at: &Cursor) -> Option<Quota> {
    if !at.is_mapping() {
        return if at.node.text() == Some("all") {
            Some(Quota::All)
        } else {
            at.mismatch()
        };
    }
    at.declared_fields()?.required("at_least", |at| {
        let share = at
            .node
            .text()
            .and_then(millionths)
            .filter(|share| (1..=Quota::WHOLE.into()).contains(share));
        share
            .map(|share| Quota::Share(share as u32))
            .or_else(|| at.mismatch())
    })
}
