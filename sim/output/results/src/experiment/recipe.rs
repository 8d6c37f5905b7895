//! `recipe.json`: what it takes to repeat any run of a study alone.
//!
//! A study keeps only a row of each run. The recipe turns that row back into a scenario file and the
//! options for it. It needs neither the scenarios nor the strategies to do so.

mod paths;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use huddle_facets::Registry;
use huddle_record::file::write_json;
use huddle_scenario::strategy_file::SEPARATOR;
use huddle_scenario::{Overrides, parameter, shell, tree};
use serde::{Deserialize, Serialize};

use super::{About, CONTENDER, Contender, Study};

const TRANSPORT: &str = "network.transport";

/// How the runs of a study came about.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Recipe {
    /// The study as it was run. It has no runs if no command can repeat them.
    pub study: Study,
    /// Its variants as its results show them.
    pub shown: Study,
    /// The seed of the first problem.
    first_seed: u64,
    /// The transport of runs that name none, if alone they might have another one.
    transport: Option<String>,
    /// For each scenario, whether it names a transport.
    names_transport: Vec<bool>,
    /// `--strategy`.
    strategy: Option<String>,
    /// The settings after its name.
    strategy_settings: Vec<(String, String)>,
    /// `--runtime`.
    runtime: Option<String>,
    /// What each contender changes, by its name.
    contenders: BTreeMap<String, ContenderRecipe>,
    /// The names of the folders beside that of the study, by run, if runs were recorded.
    folders: Vec<String>,
}

/// A contender in the terms of `huddle run`.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
struct ContenderRecipe {
    /// `None` for a solver.
    strategy: Option<String>,
    /// The settings after its name.
    settings: Vec<(String, String)>,
    /// The fields of the study that are parameters of other contenders only.
    ignored: Vec<String>,
}

/// One run of a study on its own.
#[derive(Clone, PartialEq, Debug)]
pub struct Rerun {
    /// The scenario file.
    pub scenario: PathBuf,
    /// The solver with its settings, if it is not a strategy that runs.
    solver: Option<String>,
    /// What all runs of its variant change.
    variant: Overrides,
    /// What this run changes besides: its seeds.
    seeds: Overrides,
}

impl Recipe {
    /// Name of its file.
    pub const FILE_NAME: &str = "recipe.json";

    /// The recipe of a comparison or a sweep, whose scenarios have these texts.
    pub fn new(study: &Study, texts: &[String], about: &About, registry: &Registry) -> Self {
        let factor = study.factors.iter().find(|it| it.field == CONTENDER);
        let names = factor.and_then(|it| it.levels.listed()).unwrap_or_default();
        // A command that merges journals does not know the strategies from files.
        let contenders = names.iter().filter_map(|name| {
            let contender = Contender::parse_list(name, registry).ok()?.pop()?;
            let recipe = ContenderRecipe::of(&contender, study, registry);
            Some((name.clone(), recipe))
        });
        Self {
            study: study.clone(),
            first_seed: about.first_seed,
            transport: about.transport.clone(),
            names_transport: texts
                .iter()
                .map(|text| has_keys(text, &["network", "transport"]))
                .collect(),
            contenders: contenders.collect(),
            ..Self::default()
        }
    }

    /// The recipe of the runs of one scenario with several seeds, which have these folders.
    pub fn of_seeds(
        study: &Study,
        scenario: &Path,
        overrides: &Overrides,
        folders: Vec<String>,
    ) -> Self {
        Self {
            study: Study {
                scenarios: vec![scenario.to_owned()],
                set: overrides.set.clone(),
                ..study.clone()
            },
            strategy: overrides.strategy.clone(),
            strategy_settings: overrides.strategy_settings.clone(),
            runtime: overrides.runtime.clone(),
            folders,
            ..Self::default()
        }
    }

    /// Writes `recipe.json` into a folder.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, folder: &Path) -> io::Result<()> {
        write_json(&folder.join(Self::FILE_NAME), self)
    }

    /// The name of the folder of a run, beside that of the study, if the run was recorded.
    pub fn folder(&self, run: u64) -> Option<&str> {
        let name = self.folders.get(usize::try_from(run).ok()?)?;
        // The file may have been edited, and must not lead elsewhere.
        let name = name.as_str();
        (Path::new(name).file_name()?.to_str() == Some(name)).then_some(name)
    }

    /// The run with this number and seed; `None` if no command can repeat it.
    pub fn rerun(&self, run: u64, seed: u64) -> Option<Rerun> {
        let study = &self.study;
        if run >= study.runs() {
            return None;
        }
        let index = study.index(run);
        let scenario = (index.problem / study.problems.unwrap_or(1)) as usize;
        let file = study.scenarios.get(scenario)?;
        let mut variant = Overrides {
            set: study.set.clone(),
            strategy: self.strategy.clone(),
            strategy_settings: self.strategy_settings.clone(),
            runtime: self.runtime.clone(),
            ..Overrides::default()
        };
        let mut contender = None;
        for (factor, value) in study.factors.iter().zip(study.values(index.variant)) {
            if factor.field == CONTENDER {
                contender = Some(self.contenders.get_key_value(&value)?);
            } else {
                variant.set.push((factor.field.clone(), value));
            }
        }
        let mut solver = None;
        if let Some((name, own)) = contender {
            variant
                .set
                .retain(|(field, _)| !own.ignored.contains(field));
            variant.strategy_settings.clone_from(&own.settings);
            variant.strategy.clone_from(&own.strategy);
            solver = own.strategy.is_none().then(|| name.clone());
        }
        if let Some(transport) = &self.transport
            && !self.names_transport(scenario, &variant.set)
        {
            variant.set.push((TRANSPORT.to_owned(), transport.clone()));
        }

        let problem_seed = self.first_seed.wrapping_add(index.problem).to_string();
        let fields = study.problem_seeds().iter();
        let seeds = Overrides {
            set: fields
                .map(|it| (it.clone(), problem_seed.clone()))
                .collect(),
            seed: Some(seed),
            // The scenario itself may ask for several.
            repeat: Some(1),
            ..Overrides::default()
        };
        Some(Rerun {
            scenario: file.clone(),
            solver,
            variant,
            seeds,
        })
    }

    /// Whether a scenario names a transport after these changes.
    fn names_transport(&self, scenario: usize, set: &[(String, String)]) -> bool {
        let changed = set.iter().rev().find_map(|(field, value)| {
            if field == "network" {
                Some(has_keys(value, &["transport"]))
            } else {
                field.starts_with(TRANSPORT).then_some(true)
            }
        });
        changed.unwrap_or(self.names_transport.get(scenario) == Some(&true))
    }
}

/// Whether a YAML text has these keys, one below the other.
fn has_keys(text: &str, keys: &[&str]) -> bool {
    tree::parse(text, 0).is_ok_and(|root| {
        let found = keys.iter().try_fold(&root, |node, key| node.get(key));
        found.is_some()
    })
}

impl ContenderRecipe {
    fn of(contender: &Contender, study: &Study, registry: &Registry) -> Self {
        let specs = registry.specs().by_name();
        let spec = contender.strategy(&specs);
        let is_own = |name: &str| spec.is_some_and(|spec| spec.parameter(name).is_some());
        let set_fields = study.set.iter().map(|(field, _)| field);
        let ignored = set_fields
            .chain(study.factors.iter().map(|factor| &factor.field))
            .filter(|field| parameter(field, &specs).is_some_and(|name| !is_own(name)));
        Self {
            strategy: spec.map(|spec| spec.name.clone()),
            settings: contender.settings().to_vec(),
            ignored: ignored.cloned().collect(),
        }
    }
}

impl Rerun {
    /// Whether it runs a strategy, and none that the study has loaded from a file.
    pub fn is_built_in_strategy(&self) -> bool {
        let values = self.variant.set.iter().map(|(_, value)| value);
        let mut texts = values.chain(&self.variant.strategy);
        self.solver.is_none() && !texts.any(|text| text.contains(SEPARATOR))
    }

    /// All changes of the scenario.
    pub fn overrides(&self) -> Overrides {
        Overrides {
            set: [&self.variant.set[..], &self.seeds.set].concat(),
            seed: self.seeds.seed,
            repeat: self.seeds.repeat,
            ..self.variant.clone()
        }
    }

    /// The command as far as all runs of the variant on the scenario share it, quoted for a shell.
    pub fn command_head(&self) -> String {
        let file = shell::path(&self.scenario);
        let options = shell::options(&self.variant);
        match &self.solver {
            Some(solver) => format!(
                "huddle compare {file} --with {}{options}",
                shell::word(solver)
            ),
            None => format!("huddle run {file}{options}"),
        }
    }

    /// The rest of the command, which begins with a space.
    pub fn command_tail(&self) -> String {
        shell::options(&self.seeds)
    }
}
