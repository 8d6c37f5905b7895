//! A contender: a strategy or a solver, with its settings.

use huddle_problem::diagnostic::{Diagnostics, Finding};
use huddle_problem::parameter::Parameters;
use huddle_problem::plan::{Bidding, Plan};
use huddle_runtime::Registry;
use huddle_scenario as scenario;
use huddle_scenario::settings;
use huddle_solver as solver;
use huddle_solver::Solver;
use indexmap::IndexMap;
use serde::{Deserialize, Serialize};

use super::splitting::split;

/// A strategy or a solver with its settings.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Contender {
    base: String,
    kind: ContenderKind,
    settings: Vec<(String, String)>,
    name: String,
}

/// The kind of a contender.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ContenderKind {
    /// Container nodes bid and gossip.
    #[default]
    Strategy,
    /// One program sees the whole problem.
    Solver,
}

/// The most contenders that one range of numbers stands for.
const MOST_IN_RANGE: u32 = 100;

/// A name with settings, as a user writes them.
fn named(base: &str, settings: &[(String, String)]) -> String {
    let written = settings.iter().map(|(key, value)| format!(":{key}={value}"));
    std::iter::once(base.to_owned()).chain(written).collect()
}

/// Why a list of contenders cannot be read.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ContenderError {
    /// No strategy or solver has this name.
    #[error("no strategy or solver is named `{name}`; {hint}")]
    UnknownName {
        /// The name.
        name: String,
        /// The nearest name, or all names.
        hint: String,
    },
    /// A setting is not of the form KEY=VALUE.
    #[error("`{setting}` is not a setting of {name}: write KEY=VALUE, as in {name}:{example}")]
    MalformedSetting {
        /// The setting.
        setting: String,
        /// The name of the strategy or solver.
        name: String,
        /// A setting that it takes.
        example: String,
    },
}

impl Contender {
    /// The strategy with this name, or else the solver, without settings.
    pub fn by_name(name: &str, registry: &Registry) -> Option<Self> {
        let kind = match registry.spec(name) {
            Some(_) => ContenderKind::Strategy,
            None => {
                solver::by_name(name)?;
                ContenderKind::Solver
            }
        };
        Some(Self { base: name.to_owned(), kind, settings: Vec::new(), name: name.to_owned() })
    }

    /// Reads a list such as `evolutionary:population=50:mutation=0.2,classic`. Values of settings are YAML, and may contain
    /// commas and colons in brackets and quotes. `reach=1..4` stands for a contender with each whole number from 1 to 4.
    /// [`Contender::check`] checks the settings.
    ///
    /// # Errors
    /// When a name is unknown, or a setting is malformed.
    pub fn parse_list(text: &str, registry: &Registry) -> Result<Vec<Self>, ContenderError> {
        let lists = split(text, ',').into_iter().map(|one| Self::parse(one, registry).map(Self::each));
        Ok(lists.collect::<Result<Vec<_>, _>>()?.concat())
    }

    /// One contender for each whole number in ranges of its settings.
    fn each(self) -> Vec<Self> {
        let range = |value: &str| {
            let (first, last) = value.split_once("..")?;
            let (first, last): (u32, u32) = (first.parse().ok()?, last.parse().ok()?);
            (first <= last && last - first < MOST_IN_RANGE).then_some(first..=last)
        };
        let ranges = self.settings.iter().enumerate();
        let first = ranges.filter_map(|(place, (_, value))| Some((place, range(value)?))).next();
        let Some((place, numbers)) = first else { return vec![self] };
        let with = |number: u32| {
            let mut settings = self.settings.clone();
            settings[place].1 = number.to_string();
            Self { name: named(&self.base, &settings), settings, ..self.clone() }.each()
        };
        numbers.flat_map(with).collect()
    }

    fn parse(text: &str, registry: &Registry) -> Result<Self, ContenderError> {
        let text = text.trim();
        // The name of a strategy from a file has a colon, too: `mine.py:Loudest`.
        let names = registry.specs().into_iter().map(|spec| spec.name).filter(|name| name.contains(':'));
        let is_named = |name: &String| {
            text.strip_prefix(&**name).is_some_and(|rest| rest.is_empty() || rest.starts_with(':'))
        };
        let from_file = names.filter(is_named).map(|name| name.len()).max();
        let (base, settings) = text.split_at(from_file.or(text.find(':')).unwrap_or(text.len()));
        let (base, parts) = (base.trim(), split(settings, ':').into_iter().skip(1).map(str::trim));
        let Some(plain) = Self::by_name(base, registry) else {
            let all = Self::all(registry);
            let hint = scenario::hint(base, all.iter().map(|(name, _)| name.as_str())).unwrap_or_default();
            return Err(ContenderError::UnknownName { name: base.to_owned(), hint });
        };
        let setting = |part: &str| match part.split_once('=') {
            Some((key, value)) if !key.trim().is_empty() && !value.trim().is_empty() => {
                Ok((key.trim().to_owned(), value.trim().to_owned()))
            }
            _ => Err(ContenderError::MalformedSetting {
                setting: part.to_owned(),
                name: base.to_owned(),
                example: plain.example(registry),
            }),
        };
        let settings = parts.map(setting).collect::<Result<Vec<_>, _>>()?;
        Ok(Self { name: named(base, &settings), settings, ..plain })
    }

    /// A setting that it accepts.
    fn example(&self, registry: &Registry) -> String {
        let specs = match registry.spec(&self.base) {
            Some(spec) => spec.parameters.clone(),
            None => solver::by_name(&self.base).map(|solver| solver.parameters()).unwrap_or_default(),
        };
        let known = specs.first().and_then(|spec| Some(format!("{}={}", spec.name, spec.default.as_ref()?)));
        known.unwrap_or_else(|| "gossip_interval=5ms".to_owned())
    }

    /// The names of all strategies, then of all solvers, each with a one-line summary.
    pub fn all(registry: &Registry) -> Vec<(String, String)> {
        let strategies = registry.specs().into_iter().map(|spec| (spec.name, spec.summary));
        let solvers = solver::all().into_iter();
        let solvers = solvers.map(|solver| (solver.name().to_owned(), solver.summary().to_owned()));
        strategies.chain(solvers.filter(|(name, _)| registry.spec(name).is_none())).collect()
    }

    /// Its name and settings, as a user writes them.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The name of the strategy or solver.
    pub fn base(&self) -> &str {
        &self.base
    }

    /// Its settings by key, as written.
    pub fn settings(&self) -> IndexMap<String, String> {
        self.settings.iter().cloned().collect()
    }

    /// Whether it is a strategy or a solver.
    pub fn kind(&self) -> ContenderKind {
        self.kind
    }

    /// Checks its settings against the parameters of the strategy or solver, and against the container of a plan.
    ///
    /// # Errors
    /// One finding for each setting that does not fit.
    pub fn check(&self, plan: &Plan, registry: &Registry) -> Result<(), Diagnostics> {
        let spec = registry.spec(&self.base).filter(|_| self.kind == ContenderKind::Strategy);
        let has_jobs = plan.workload().is_some();
        // Solvers are for requests.
        if !spec.map_or(!has_jobs, |spec| spec.fits(has_jobs)) {
            let fitting = registry.specs().into_iter().filter(|spec| spec.fits(has_jobs));
            let fitting: Vec<String> = fitting.map(|spec| spec.name).collect();
            let (own, other) = if has_jobs { ("a request", "jobs") } else { ("jobs", "a request") };
            return Err(Diagnostics::new(vec![Finding {
                file: self.label().into(),
                place: None,
                field: String::new(),
                message: format!("`{}` is for {own}, and `{}` has {other}", self.base, plan.name),
                hint: Some(format!("strategies for {other}: {}", fitting.join(", "))),
            }]));
        }
        self.bidding(plan, registry)?;
        self.solver_parameters(plan)?;
        Ok(())
    }

    /// The bidding section of a plan with this strategy. Its own settings override the scenario's parameters, which apply
    /// only to the strategy that the scenario names.
    ///
    /// # Errors
    /// As [`Contender::check`].
    pub fn bidding(&self, plan: &Plan, registry: &Registry) -> Result<Bidding, Diagnostics> {
        let mut bidding = plan.bidding.clone();
        let Some(spec) = registry.spec(&self.base).filter(|_| self.kind == ContenderKind::Strategy) else {
            return Ok(bidding);
        };
        if bidding.strategy != self.base {
            bidding.strategy.clone_from(&self.base);
            bidding.parameters = Parameters::new();
        }
        if self.settings.is_empty() {
            return Ok(bidding);
        }
        let has_jobs = plan.workload().is_some();
        settings::of_strategy(
            &self.label(),
            spec,
            &self.settings,
            bidding,
            has_jobs,
            &plan.instance.container,
        )
    }

    /// The solver; `None` for a strategy.
    ///
    /// # Errors
    /// As [`Contender::check`].
    pub fn solver(&self, plan: &Plan) -> Result<Option<Box<dyn Solver>>, Diagnostics> {
        let parameters = self.solver_parameters(plan)?;
        let is_solver = self.kind == ContenderKind::Solver;
        Ok(is_solver.then(|| solver::with_parameters(&self.base, &parameters)).flatten())
    }

    fn solver_parameters(&self, plan: &Plan) -> Result<Parameters, Diagnostics> {
        if self.kind == ContenderKind::Strategy {
            return Ok(Parameters::new());
        }
        let given = plan.solvers.get(&self.base).cloned().unwrap_or_default();
        settings::of_solver(&self.label(), &self.base, &self.settings, given)
    }

    /// The source of its settings, for findings.
    fn label(&self) -> String {
        format!("--with {}", self.name)
    }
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
        let text =
            "classic:auction={dutch: {duration: 2s, start: 9}}:bid_boost=2,exact, coalition:start=\"a,b:c\"";
        let found = contenders(text);
        let bases: Vec<&str> = found.iter().map(Contender::base).collect();
        assert_eq!(bases, ["classic", "exact", "coalition"]);
        assert_eq!(found[0].settings()["auction"], "{dutch: {duration: 2s, start: 9}}");
        assert_eq!(found[2].settings()["start"], "\"a,b:c\"");
        assert_eq!(found[1].name(), "exact");
        assert_eq!(contenders(" repair : noise = 0.3 ")[0].name(), "repair:noise=0.3");
    }

    #[test]
    fn a_range_of_whole_numbers_stands_for_a_contender_with_each_of_them() {
        let names = |text| contenders(text).iter().map(|one| one.name().to_owned()).collect::<Vec<_>>();
        let expected = ["central", "contract_net:reach=1", "contract_net:reach=2", "contract_net:reach=3"];
        assert_eq!(names("central,contract_net:reach=1..3"), expected);
        assert_eq!(names("classic:bid_boost=1.5").len() + names("classic:bid_boost=3..1").len(), 2);
    }

    #[test]
    fn strategies_for_jobs_and_those_for_requests_do_not_meet() {
        let message = refusal("central");
        assert!(message.contains("`central` is for jobs, and `small` has a request"), "{message}");
    }

    #[test]
    fn settings_of_a_strategy_change_its_parameters_and_how_it_bids() {
        let registry = Registry::default();
        let mut plan = plan();
        plan.bidding.strategy = "classic".to_owned();
        plan.bidding.parameters.insert("assigned_boost".to_owned(), Value::Float(3.0));
        let text = "classic:bid_boost=2:gossip_interval=7ms:auction={dutch: {duration: 2s}},coalition:retention_cap=5";
        let bidding: Vec<Bidding> =
            contenders(text).iter().map(|contender| contender.bidding(&plan, &registry).unwrap()).collect();
        let expected = [("assigned_boost", Value::Float(3.0)), ("bid_boost", Value::Integer(2))];
        assert_eq!(bidding[0].parameters, expected.map(|(name, value)| (name.to_owned(), value)).into());
        assert_eq!(bidding[0].gossip_interval, 7 * MILLISECOND);
        assert_eq!(bidding[0].auction, Auction::Dutch { duration: 2 * SECOND, start: None });
        assert_eq!(bidding[1].strategy, "coalition");
        assert_eq!(bidding[1].parameters, [("retention_cap".to_owned(), Value::Integer(5))].into());
        assert_eq!((bidding[1].auction, bidding[1].gossip_interval), (Auction::English, 5 * MILLISECOND));
    }

    #[test]
    fn settings_of_a_solver_override_those_of_the_scenario() {
        let mut plan = plan();
        let given = [("population".to_owned(), Value::Integer(9)), ("growth".to_owned(), Value::Float(0.5))];
        plan.solvers.insert("evolutionary".to_owned(), given.into());
        let solver = &contenders("evolutionary:population=50")[0];
        let parameters = solver.solver_parameters(&plan).unwrap();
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
        assert!(message.contains("--with evolutionary:mutation=1.2"), "{message}");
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
        let unknown =
            Contender::parse_list("coalition,clasic", &Registry::default()).unwrap_err().to_string();
        assert!(unknown.contains("`clasic`; did you mean `classic`?"), "{unknown}");
        for malformed in ["repair:noise", "repair:", "repair:=3", "repair:noise="] {
            let message = Contender::parse_list(malformed, &Registry::default()).unwrap_err().to_string();
            assert!(message.contains("repair:max_steps=1000"), "{malformed}: {message}");
        }
    }

    #[test]
    fn a_solver_accepts_its_own_defaults_and_they_change_nothing() {
        let instance = instances::random(3, &Mix::everything());
        for solver in solver::all() {
            let given: Parameters = solver
                .parameters()
                .into_iter()
                .filter_map(|spec| Some((spec.name.to_owned(), spec.default?)))
                .collect();
            let written: String = given.iter().map(|(key, value)| format!(":{key}={value}")).collect();
            let contender = &contenders(&format!("{}{written}", solver.name()))[0];
            let check = contender.check(&plan(), &Registry::default());
            assert!(check.is_ok(), "{}: {check:?}", contender.name());
            let same = solver::with_parameters(solver.name(), &given).expect("it is there");
            let solve = |solver: &dyn Solver| solver.solve(&instance, 5, solver::Limits::NONE);
            assert_eq!(solve(&*same), solve(&*solver), "{}", solver.name());
        }
    }
}
