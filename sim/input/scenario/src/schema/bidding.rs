//! The section `bidding`: which strategy nodes use, when they start and how they announce bids. And
//! the section `solvers`: parameters of the solvers that strategies are compared with.

use std::collections::BTreeMap;

use huddle_problem::model::Bid;
use huddle_problem::parameter::{
    DURATIONS, MAX_SECONDS, NEXT_NAME, ParameterKind, ParameterSpec, Parameters, StrategySpec,
    WorkKinds,
};
use huddle_problem::plan::{Auction, Bidding, Payment, Per, Start};

use super::lookup::{NODE_LIST, read_listed};
use super::prelude::*;
use super::{distribution, duration, formula, resources};
use crate::format::words;
use crate::specs::work_of;
use crate::strategy_file::SEPARATOR;

words!(Payment {
    None,
    FirstPrice,
    Vcg,
    Price
});

words!(Per { Job, Second });

section! {
    /// How nodes bid.
    Bidding("bidding") {
        /// the strategy, optionally with parameters; with `routes`, the default is `exchange`, for
        /// teams `ssi`, and for jobs `central`
        "strategy" = Strategy.or("coalition").such_as(&["{classic: {assigned_boost: 2}}"]),
        /// `english`: bids are announced immediately; `dutch`: when a descending clock reaches them
        auction = Auction::FORM.or("english").such_as(&["{dutch: {duration: 2s}}"]),
        /// changes within this interval are batched into one message; `0ms` disables batching
        gossip_interval = Duration.or("5ms"),
        /// the initiators: one node, a list, or all nodes at a given time; the others start on
        /// their first message
        start = Any(&[Duration, Section(distribution::RANDOM), ContainerId::FORM, NODE_LIST])
            .or("0ms").such_as(&["A", "{uniform: [0ms, 200ms]}"]) => read_start,
        /// a formula for what nodes act on instead of their true `credits`, over these and all
        /// that the formula for them can read; welfare and the optimum keep to the true ones.
        /// Or a bidder of your own: a class in Python, as in `mine.py:Shader`
        bid = Any(&[Text, Number(-1e9, 1e9), REGISTERED]).such_as(&["credits * or(shading, 1)"]) => read_bid,
        /// what a node pays for what it holds: `first_price`: its bids; `vcg`: what the others lose
        /// because it takes part; `price`: its final prices, under a strategy that sets any. With
        /// a rule, a stream of jobs is a market
        payment = Payment::FORM.or("none"),
        /// in a market of jobs, what `credits`, `bid` and `worth` are for: the whole job, or each
        /// second in which it runs
        per = Per::FORM.or("job"),
        ..Bidding::default()
    }
}

choice! {
    /// A Dutch auction, with a descending clock.
    Auction("bidding.auction") or Form::Word(&["english"]) => |at| match at.text()? {
        "english" => Some(Auction::English),
        "dutch" => at.fail("a Dutch auction requires a duration", Some(Auction::FORM.section().example())),
        name => at.unknown("unknown auction", name, ["english", "dutch"].into_iter()),
    };
    /// its clock
    "dutch" = DUTCH.form => DUTCH.read,
}

const DUTCH: Reader<Auction> = reader! {
    /// The clock of a Dutch auction.
    Auction::Dutch("bidding.auction.dutch") {
        /// the time the clock takes to descend
        duration = DurationFrom("1us").required().such_as(&["2s"]),
        /// the credits at which the clock starts; computed by default
        start = Number(-1e9, 1e9),
    }
};

/// Reads the section of a scenario, which need not have one.
pub fn read(scenario: &Cursor) -> Option<Bidding> {
    let default = Bidding {
        strategy: scenario.kind.default_strategy(scenario.node).to_owned(),
        ..Bidding::default()
    };
    let Some(at) = &scenario.get("bidding") else {
        return Some(default);
    };
    let bidding = Bidding::read(at)?;
    let (strategy, parameters) = match at.get("strategy") {
        Some(at) => read_strategy(&at)?,
        None => (default.strategy, default.parameters),
    };
    Some(Bidding {
        strategy,
        parameters,
        ..bidding
    })
}

const REGISTERED: Form = declare! {
    /// A bidder that the program has registered.
    ("bidding.bid") {
        /// its name
        "bidder" = Text.required().such_as(&["shader"]),
    }
};

fn read_bid(at: &Cursor) -> Option<Bid> {
    if at.is_mapping() {
        return at.declared_fields()?.required("bidder", read_bidder);
    }
    if is_bidder(at.node) {
        return read_bidder(at);
    }
    formula::read_bid(at).map(Bid::Formula)
}

/// Whether `bidding.bid` names a bidder, and is no formula.
pub(super) fn is_bidder(bid: &Node) -> bool {
    bid.get("bidder").is_some() || bid.text().is_some_and(|text| text.contains(SEPARATOR))
}

fn read_bidder(at: &Cursor) -> Option<Bid> {
    refuse_unavailable(at.text()?, at)?;
    let known = at.context.bidders;
    let names = known.iter().map(|spec| &*spec.name);
    let position = at.find("unknown bidder", at.text()?, names)?;
    Some(known[position].clone().into())
}

/// `None`, with the reason as a diagnostic, if this name is that of a class that cannot be loaded.
fn refuse_unavailable(name: &str, at: &Cursor) -> Option<()> {
    match at.context.unavailable.iter().find(|it| it.name == name) {
        Some(class) => at.fail(class.message.clone(), class.hint.clone()),
        None => Some(()),
    }
}

/// A string is a duration when it reads as one, and the name of a node otherwise.
fn read_start(at: &Cursor) -> Option<Start> {
    let is_time = at.is_mapping() || duration::of(at.node).is_some();
    if is_time {
        Distribution::read(at).map(Start::All)
    } else {
        read_listed(at).map(Start::Nodes)
    }
}

/// A strategy's name, alone or with its parameters. It must be one for the work of the scenario.
fn read_strategy(at: &Cursor) -> Option<(String, Parameters)> {
    if !at.is_mapping() {
        return Some((
            find_strategy(at.text()?, at)?.name.clone(),
            Parameters::new(),
        ));
    }
    let Ok(entry) = at.entries()?.exactly_one() else {
        return at.fail(
            "expected the name of one strategy with its parameters",
            None,
        );
    };
    let spec = find_strategy(entry.key(), &entry.on_key())?;
    Some((
        spec.name.clone(),
        read_parameters(&entry, "strategy", spec)?,
    ))
}

fn find_strategy<'a>(name: &str, at: &Cursor<'a>) -> Option<&'a StrategySpec> {
    refuse_unavailable(name, at)?;
    let fitting = at.own_strategies();
    if let Some(spec) = fitting.clone().find(|spec| spec.name == name) {
        return Some(spec);
    }
    let message = match work_of(name, at.strategies) {
        Some(other) => format!(
            "the strategy {} is for {other}, and not for {}",
            quoted(name),
            at.kind.name().noun()
        ),
        None => format!("unknown strategy {}", quoted(name)),
    };
    at.fail(
        message,
        at.context
            .hint(name, fitting.map(|spec| spec.name.as_str())),
    )
}

/// All solvers, described as strategies are.
pub fn solvers() -> Vec<StrategySpec> {
    let specs = huddle_solver::all().into_iter().map(|solver| {
        let name = solver.name.to_owned();
        let summary = solver.summary.to_owned();
        StrategySpec {
            name,
            summary,
            parameters: solver.parameters,
            one_outcome: true,
            plans_routes: solver.plans_routes,
            finds_paths: true,
            takes: WorkKinds::Request,
        }
    });
    specs.collect()
}

/// Reads the section `solvers`: parameters by solver.
pub fn read_solvers(at: &Cursor) -> Option<BTreeMap<String, Parameters>> {
    let solvers = solvers();
    at.read_entries(|entry| {
        let position = entry.on_key().find(
            "unknown solver",
            entry.key(),
            solvers.iter().map(|spec| &*spec.name),
        )?;
        Some((
            entry.key().to_owned(),
            read_parameters(entry, "solver", &solvers[position])?,
        ))
    })
}

/// Reads the parameters of a strategy or a solver, which `what` says, by its own declaration of
/// them.
fn read_parameters(at: &Cursor, what: &str, spec: &StrategySpec) -> Option<Parameters> {
    let owner = format!("the {what} {}", quoted(&spec.name));
    at.read_entries(|entry| {
        let Some(parameter) = spec.parameter(entry.key()) else {
            let hint = at.context.hint(
                entry.key(),
                spec.parameters.iter().map(|parameter| parameter.name),
            );
            let hint = hint.or_else(|| {
                spec.parameters
                    .is_empty()
                    .then(|| format!("{owner} takes no parameters"))
            });
            let message = format!("{owner} has no parameter {}", quoted(entry.key()));
            let mut namesakes = at.strategies.iter().filter(|it| it.name == spec.name);
            if namesakes.all(|other| other.parameter(entry.key()).is_none()) {
                return entry.on_key().fail(message, hint);
            }
            // The parameter is that of a strategy of the same name for other work.
            if !at.context.is_stored {
                let message = format!("{message} for {}", spec.takes.noun());
                entry.on_key().refuse(message, &*spec.summary);
            }
            return None;
        };
        Some((entry.key().to_owned(), read_parameter(entry, parameter)?))
    })
}

fn read_parameter(at: &Cursor, spec: &ParameterSpec) -> Option<Value> {
    use ParameterKind::*;
    let read_node = |at: &Cursor| {
        at.value()
            .map(|name| name.to_string())
            .filter(|name| at.node_named(name).is_some())
    };
    if let (ContainerNodes(most), true) = (spec.kind, at.is_list()) {
        let names = at.items().filter_map(|item| read_node(&item)).collect_vec();
        if !(1..=most).contains(&names.len()) {
            at.refuse(
                format!(
                    "found {} container nodes, expected 1 to {most}",
                    names.len()
                ),
                None,
            );
        }
        if let Some(twice) = names.iter().duplicates().next() {
            at.refuse(format!("{} is listed twice", quoted(twice)), None);
        }
        return Some(Value::text(names.join(&NEXT_NAME.to_string())));
    }
    let value = at.value()?;
    let fits = match (spec.kind, &value) {
        (Integer(least, most) | IntegerOr(least, most, _), Value::Integer(number)) => {
            (least..=most).contains(number)
        }
        (Seconds, _) => {
            let written = duration::of(at.node)
                .filter(|time| time % SECOND == 0)
                .map(|time| (time / SECOND) as i64);
            let seconds = if let Value::Integer(number) = value {
                Some(number)
            } else {
                written
            };
            match seconds.filter(|seconds| (1..=MAX_SECONDS).contains(seconds)) {
                Some(seconds) => return Some(seconds.into()),
                None => false,
            }
        }
        (Duration, _) => match duration::of(at.node).filter(|time| DURATIONS.contains(time)) {
            Some(time) => return Some((time as i64).into()),
            None => false,
        },
        (IntegerOr(.., word), _) => value.as_text() == Some(word),
        (Number(least, most), _) => value
            .number()
            .is_some_and(|number| (least..=most).contains(&number)),
        (ContainerNode | ContainerNodes(_), Value::Text(_) | Value::Integer(_)) => {
            return read_node(at).map(Value::text);
        }
        (kind, value) => matches!((kind, value), (Boolean, Value::Boolean(_))),
    };
    let message = format!(
        "found {}, expected {}",
        resources::described(&value),
        words::parameter(spec.kind)
    );
    if fits {
        Some(value)
    } else {
        at.fail(message, spec.summary)
    }
}
