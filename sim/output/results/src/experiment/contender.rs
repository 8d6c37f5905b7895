//! A contender: a strategy or a solver, with its settings.

use huddle_facets::Registry;
use huddle_problem::diagnostic::{Diagnostic, Diagnostics};
use huddle_problem::parameter::{Parameters, StrategySpec};
use huddle_problem::plan::{Bidding, Plan};
use huddle_scenario::{hint, settings};
use huddle_solver::{self as solver, Solver};
use itertools::Itertools;

use super::error::ContenderError;
use super::factor::{Levels, split};

/// The most contenders that one range of numbers stands for.
const MAX_IN_RANGE: u32 = 100;

/// A strategy or a solver with its settings. If a strategy and a solver have the same name, it is
/// the strategy.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Contender {
    /// The name of the strategy or solver.
    base: String,
    settings: Vec<(String, String)>,
    name: String,
}

impl Contender {
    /// Reads a list such as `evolutionary:population=50:mutation=0.2,classic`. Values of settings
    /// are YAML, and may contain commas and colons in brackets and quotes. `reach=1..4` stands for
    /// a contender with each whole number from 1 to 4. [`Contender::check`] checks the settings.
    ///
    /// # Errors
    /// When a name is unknown, a setting is malformed, or a contender is listed twice.
    pub fn parse_list(text: &str, registry: &Registry) -> Result<Vec<Self>, ContenderError> {
        let all: Vec<Self> = split(text, ',')
            .map(|one| Self::parse(one, registry))
            .flatten_ok()
            .try_collect()?;
        Levels::list(all.iter().map(|one| one.name.clone()).collect())?;
        Ok(all)
    }

    fn parse(text: &str, registry: &Registry) -> Result<Vec<Self>, ContenderError> {
        // The name of a strategy from a file has a colon, too: `mine.py:Loudest`.
        let all = Self::all(registry);
        let names = all.iter().map(|(name, _)| name.as_str());
        let fitting = names
            .clone()
            .filter(|name| format!("{text}:").starts_with(&format!("{name}:")));
        let (base, settings) = text.split_at(
            fitting
                .map(str::len)
                .max()
                .or(text.find(':'))
                .unwrap_or(text.len()),
        );
        let base = base.trim();
        if !names.clone().contains(&base) {
            let hint = hint(base, names).unwrap_or_default();
            return Err(ContenderError::Unknown {
                name: base.to_owned(),
                hint,
            });
        }
        let choices = split(settings, ':').skip(1).map(|setting| {
            match setting
                .split_once('=')
                .map(|(key, value)| (key.trim(), value.trim()))
            {
                Some((key, value)) if !key.is_empty() && !value.is_empty() => Ok(expanded(value)
                    .into_iter()
                    .map(|value| (key.to_owned(), value))
                    .collect_vec()),
                _ => Err(ContenderError::MalformedSetting {
                    name: base.to_owned(),
                    setting: setting.to_owned(),
                    example: example(base, registry),
                }),
            }
        });
        let contender = |settings: Vec<(String, String)>| {
            let written = settings
                .iter()
                .map(|(key, value)| format!(":{key}={value}"))
                .join("");
            Self {
                base: base.to_owned(),
                settings,
                name: format!("{base}{written}"),
            }
        };
        choices
            .process_results(|choices| choices.multi_cartesian_product().map(contender).collect())
    }

    /// The names of all strategies, then of all solvers, each with a one-line summary.
    pub fn all(registry: &Registry) -> Vec<(String, String)> {
        let strategies = registry
            .specs()
            .by_name()
            .into_iter()
            .map(|spec| (spec.name, spec.summary));
        let solvers = solver::all()
            .into_iter()
            .map(|one| (one.name.to_owned(), one.summary.to_owned()));
        strategies
            .chain(solvers)
            .unique_by(|(name, _)| name.clone())
            .collect()
    }

    /// Its settings, each a key and a value in YAML.
    pub fn settings(&self) -> &[(String, String)] {
        &self.settings
    }

    /// Its name and settings, as a user writes them.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether it can run a plan.
    pub fn can_run(&self, plan: &Plan, registry: &Registry) -> bool {
        match self.check(plan, registry) {
            Ok((bidding, None)) => {
                let plan = Plan {
                    bidding,
                    ..plan.clone()
                };
                registry.can_run(&plan).is_ok()
            }
            Ok((_, Some(_))) => true,
            Err(_) => false,
        }
    }

    /// The strategy; `None` for a solver.
    pub fn strategy<'s>(&self, all: &'s [StrategySpec]) -> Option<&'s StrategySpec> {
        all.iter().find(|spec| spec.name == self.base)
    }

    /// Checks its settings against the parameters of the strategy or solver, and against the
    /// container of a plan. Returns the bidding section with which the plan is run, and the solver
    /// if it is one.
    ///
    /// Its own settings override the scenario's parameters, which apply only to the strategy that
    /// the scenario names.
    ///
    /// # Errors
    /// One diagnostic for each setting that does not fit.
    pub fn check(&self, plan: &Plan, registry: &Registry) -> Result<Setup, Diagnostics> {
        let Self {
            base,
            settings,
            name,
        } = self;
        let specs = registry.specs();
        let kind = plan.work.kind();
        let spec = specs.of(kind).find(|spec| spec.name == *base);
        let source = format!("--with {name}");
        let refuse = |message: String, hint| {
            let refusal = Diagnostic::new(source.as_ref(), None, message, hint);
            Err(Diagnostics::new(vec![refusal]))
        };
        let other_work = specs.work_of(base);
        if spec.is_none() && (other_work.is_some() || !registry.kind(plan).has_optimum()) {
            let message = match other_work {
                Some(other) => format!("`{base}` is for {other}"),
                None => format!("`{base}` is a solver for a request"),
            };
            let message = format!("{message}, and `{}` has {}", plan.name, kind.noun());
            let fitting = specs.of(kind).map(|spec| &spec.name).join(", ");
            return refuse(
                message,
                Some(format!("strategies for {}: {fitting}", kind.noun())),
            );
        }
        if plan.instance.routes.is_some() {
            let strategies = specs.of(kind).filter(|it| it.plans_routes);
            let solvers = solver::all().into_iter().filter(|it| it.plans_routes);
            let able = strategies
                .map(|spec| spec.name.clone())
                .chain(solvers.map(|solver| solver.name.to_owned()))
                .collect_vec();
            if !able.contains(base) {
                let message = format!("`{base}` cannot plan the routes of `{}`", plan.name);
                return refuse(message, Some(format!("these can: {}", able.join(", "))));
            }
        }
        let needs_routes = solver::by_name(base).is_some_and(|solver| solver.needs_routes);
        if needs_routes && spec.is_none() && plan.instance.routes.is_none() {
            let message = format!("`{base}` plans routes, but `{}` has no `routes`", plan.name);
            return refuse(message, None);
        }
        // All solvers find paths.
        if plan.instance.request.has_paths() && spec.is_some_and(|spec| !spec.finds_paths) {
            let strategies = specs.of(kind).filter(|it| it.finds_paths);
            let able = strategies.map(|spec| &spec.name).join(", ");
            let message = format!(
                "`{base}` cannot find paths for the edges of `{}`",
                plan.name
            );
            return refuse(message, Some(format!("these can: {able}, and all solvers")));
        }
        let mut bidding = plan.bidding.clone();
        let Some(spec) = spec else {
            return Ok((
                bidding,
                solver::with_parameters(base, &self.solver_parameters(plan, &source)?),
            ));
        };
        if bidding.strategy != *base {
            bidding = Bidding {
                strategy: base.clone(),
                parameters: Parameters::new(),
                ..bidding
            };
        }
        if !settings.is_empty() {
            bidding =
                settings::of_strategy(&source, spec, settings, bidding, &plan.instance.container)?;
        }
        Ok((bidding, None))
    }

    fn solver_parameters(&self, plan: &Plan, source: &str) -> Result<Parameters, Diagnostics> {
        let given = plan.solvers.get(&self.base).cloned().unwrap_or_default();
        settings::of_solver(source, &self.base, &self.settings, given)
    }
}

/// How nodes bid, and the solver that runs instead if there is one.
type Setup = (Bidding, Option<Solver>);

/// Each whole number of a range such as `1..4`; any other value stands for itself.
fn expanded(value: &str) -> Vec<String> {
    let ends = value
        .split_once("..")
        .and_then(|(first, last)| first.parse().ok().zip(last.parse().ok()));
    match ends.filter(|(first, last): &(u32, u32)| first <= last && last - first < MAX_IN_RANGE) {
        Some((first, last)) => (first..=last).map(|number| number.to_string()).collect(),
        None => vec![value.to_owned()],
    }
}

/// A setting that a strategy or solver accepts.
fn example(name: &str, registry: &Registry) -> String {
    let of_solver = || {
        solver::by_name(name)
            .map(|solver| solver.parameters)
            .unwrap_or_default()
    };
    let mut strategies = registry.specs().by_name().into_iter();
    let strategy = strategies.find(|spec| spec.name == name);
    let specs = strategy.map_or_else(of_solver, |spec| spec.parameters);
    let known = specs
        .first()
        .and_then(|spec| Some(format!("{}={}", spec.name, spec.default.as_ref()?)));
    known.unwrap_or_else(|| "gossip_interval=5ms".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_problem::model::Value;
    use huddle_problem::plan::{Auction, MILLISECOND, SECOND};
    use huddle_samples::instances::{self, Mix};

    fn contenders(text: &str) -> Vec<Contender> {
        Contender::parse_list(text, &Registry::default()).unwrap_or_else(|error| panic!("{error}"))
    }

    fn plan() -> Plan {
        Plan::new("small", instances::feasible(7, &Mix::small()))
    }

    fn refusal(text: &str) -> String {
        let check = contenders(text)[0].check(&plan(), &Registry::default());
        check.expect_err("it does not fit").to_string()
    }

    #[test]
    fn commas_and_colons_in_brackets_and_quotes_belong_to_a_value() {
        let text = "classic:auction={dutch: {duration: 2s, start: 9}}:bid_boost=2,exact, \
                    coalition:start=\"a,b:c\"";
        let found = contenders(text);
        let bases: Vec<&str> = found.iter().map(|one| one.base.as_str()).collect();
        assert_eq!(bases, ["classic", "exact", "coalition"]);
        assert_eq!(found[0].settings[0].1, "{dutch: {duration: 2s, start: 9}}");
        assert_eq!(found[2].settings[0].1, "\"a,b:c\"");
        assert_eq!(found[1].name(), "exact");
        assert_eq!(
            contenders(" repair : noise = 0.3 ")[0].name(),
            "repair:noise=0.3"
        );
    }

    #[test]
    fn a_range_of_whole_numbers_stands_for_a_contender_with_each_of_them() {
        let names = |text| {
            contenders(text)
                .iter()
                .map(|one| one.name().to_owned())
                .collect::<Vec<_>>()
        };
        let expected = [
            "central",
            "contract_net:reach=1",
            "contract_net:reach=2",
            "contract_net:reach=3",
        ];
        assert_eq!(names("central,contract_net:reach=1..3"), expected);
        assert_eq!(
            names("classic:bid_boost=1.5").len() + names("classic:bid_boost=3..1").len(),
            2
        );
    }

    #[test]
    fn strategies_for_jobs_and_those_for_requests_do_not_meet() {
        let message = refusal("central");
        assert!(
            message.contains("`central` is for jobs or a mission, and `small` has a request"),
            "{message}"
        );
    }

    #[test]
    fn settings_of_a_strategy_change_its_parameters_and_how_it_bids() {
        let registry = Registry::default();
        let mut plan = plan();
        plan.bidding.strategy = "classic".to_owned();
        plan.bidding
            .parameters
            .insert("assigned_boost".to_owned(), Value::Float(3.0));
        let text = "classic:bid_boost=2:gossip_interval=7ms:auction={dutch: {duration: \
                    2s}},coalition:retention_cap=5";
        let bidding: Vec<Bidding> = contenders(text)
            .iter()
            .map(|contender| contender.check(&plan, &registry).unwrap().0)
            .collect();
        let expected = [
            ("assigned_boost", Value::Float(3.0)),
            ("bid_boost", Value::Integer(2)),
        ];
        assert_eq!(
            bidding[0].parameters,
            expected
                .map(|(name, value)| (name.to_owned(), value))
                .into()
        );
        assert_eq!(bidding[0].gossip_interval, 7 * MILLISECOND);
        assert_eq!(
            bidding[0].auction,
            Auction::Dutch {
                duration: 2 * SECOND,
                start: None
            }
        );
        assert_eq!(bidding[1].strategy, "coalition");
        assert_eq!(
            bidding[1].parameters,
            [("retention_cap".to_owned(), Value::Integer(5))].into()
        );
        assert_eq!(
            (bidding[1].auction, bidding[1].gossip_interval),
            (Auction::English, 5 * MILLISECOND)
        );
    }

    #[test]
    fn settings_of_a_solver_override_those_of_the_scenario() {
        let mut plan = plan();
        let given = [
            ("population".to_owned(), Value::Integer(9)),
            ("growth".to_owned(), Value::Float(0.5)),
        ];
        plan.solvers.insert("evolutionary".to_owned(), given.into());
        let solver = &contenders("evolutionary:population=50")[0];
        let parameters = solver.solver_parameters(&plan, "--with").unwrap();
        assert_eq!(
            (&parameters["population"], &parameters["growth"]),
            (&Value::Integer(50), &Value::Float(0.5))
        );
    }

    #[test]
    fn settings_that_do_not_fit_are_refused_with_the_range_or_the_nearest_name() {
        let message = refusal("evolutionary:mutation=1.2");
        assert!(
            message.contains("expected a number from 0 to 1") && message.contains("mutation"),
            "{message}"
        );
        assert!(
            message.contains("--with evolutionary:mutation=1.2"),
            "{message}"
        );
        let message = refusal("evolutionary:populaton=5");
        assert!(
            message.contains("did you mean `population`?") && message.contains("`stabiliser`"),
            "{message}"
        );
        let message = refusal("classic:asigned_boost=2");
        assert!(
            message.contains("did you mean `assigned_boost`?") && message.contains("`auction`"),
            "{message}"
        );
        assert!(
            refusal("classic:gossip_interval=5").contains("a duration"),
            "{}",
            refusal("classic:gossip_interval=5")
        );
        assert!(refusal("coalition:start=nobody").contains("unknown container node"));
        assert!(refusal("classic_sync:start=nobody").contains("unknown container node"));
        assert!(refusal("exact:steps=5").contains("takes no parameters"));
        assert!(refusal("repair:noise=0.1:noise=0.2").contains("duplicate key `noise`"));
        assert!(refusal("repair:noise=[").contains("--with repair:noise=["));
        let unknown = Contender::parse_list("coalition,clasic", &Registry::default())
            .unwrap_err()
            .to_string();
        assert!(
            unknown.contains("`clasic`; did you mean `classic`?"),
            "{unknown}"
        );
        for malformed in ["repair:noise", "repair:", "repair:=3", "repair:noise="] {
            let message = Contender::parse_list(malformed, &Registry::default())
                .unwrap_err()
                .to_string();
            assert!(
                message.contains("repair:max_steps=1000"),
                "{malformed}: {message}"
            );
        }
    }

    #[test]
    fn a_solver_accepts_its_own_defaults_and_they_change_nothing() {
        let instance = instances::random(3, &Mix::everything());
        for solver in solver::all().into_iter().filter(|it| !it.needs_routes) {
            let given: Parameters = solver
                .parameters
                .iter()
                .filter_map(|spec| Some((spec.name.to_owned(), spec.default.clone()?)))
                .collect();
            let written: String = given
                .iter()
                .map(|(key, value)| format!(":{key}={value}"))
                .collect();
            let contender = &contenders(&format!("{}{written}", solver.name))[0];
            let check = contender.check(&plan(), &Registry::default()).map(drop);
            assert!(check.is_ok(), "{}: {check:?}", contender.name());
            let same = solver::with_parameters(solver.name, &given).expect("it is there");
            let solve = |solver: &Solver| solver.solve(&instance, 5, solver::Limits::NONE);
            assert_eq!(solve(&same), solve(&solver), "{}", solver.name);
        }
    }
}
