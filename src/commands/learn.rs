//! `huddle learn`: nodes learn the value of their free capacity from many episodes.

mod picture;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use huddle_sim::facets::{Facets, Purpose};
use huddle_sim::learning::{Evolution, Learner, Training, reward_in_words};
use huddle_sim::metric::Unit;
use huddle_sim::results::experiment::{Difference, change, holm};
use huddle_sim::runtime::Control;
use huddle_sim::scenario::learned::{self, TrainedOn};
use huddle_sim::workload::{Learned, Rule, Source, Workload};
use itertools::{Itertools, chain, izip};

use crate::console::{self, Console};
use crate::exit::{Exit, Failure, bail, ensure};
use crate::files;
use crate::load::load_one;
use crate::options::{assignment, positive};
use crate::own::Strategies;
use crate::pipeline::Pipeline;
use crate::table::{aligned, heads};
use crate::wording::{count, counted, decimal, list, percent};

pub const HELP: &str = "\
Examples:
  huddle learn mine.yaml -o capacity.json
      the value of free capacity on this cluster, from 600 episodes
  huddle run mine.yaml --set credits=\"{learned: capacity.json}\"
      nodes bid by it; the file is relative to the scenario
  huddle learn mine.yaml --from capacity.json --seed 2 -o better.json
      continue from a table, with other jobs

Episodes:
  In each episode, one scheduler places the jobs of the workload by a table that
  is tried. All tables of a round get the same jobs; every round has new ones,
  which no run with a seed of its own will ever see. The reward is the share of
  the scarcest resource that jobs get. If some jobs are worth more than others
  (`worth`), it is the share of all worth that runs, and nodes may learn to
  refuse a job to keep capacity for more valuable ones.

Output:
  FILE.json            the table
  FILE.svg, FILE.png   the value of free capacity
  FILE-reward.svg      the improvement of the table in each round; also as PNG
  The screen says whether learning helped: it compares the table with the one
  from which learning started, and with the named rules, on 20 sampled workloads
  that learning never saw.";

/// Arguments of `huddle learn`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// A scenario with a workload
    #[arg(value_name = "SCENARIO")]
    file: PathBuf,
    /// The number of episodes
    ///
    /// It is rounded down to whole rounds, which have up to 20 episodes each.
    #[arg(long, value_name = "NUMBER", default_value_t = 600, value_parser = clap::value_parser!(u64).range(4..=10_000_000))]
    episodes: u64,
    /// The seed for the jobs of all episodes and for the candidate tables
    #[arg(
        long,
        hide_short_help = true,
        value_name = "NUMBER",
        default_value_t = 1
    )]
    seed: u64,
    /// The file for the table
    ///
    /// An earlier table is replaced.
    #[arg(short, long, value_name = "FILE", default_value = "learned.json")]
    output: PathBuf,
    /// Continue from this table
    ///
    /// Rows of kinds that the scenario does not have are left out.
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
    /// Set a field, such as network.latency=3ms
    ///
    /// The value is YAML. Can be given several times.
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = assignment)]
    assignments: Vec<(String, String)>,
    /// How many runs are made at the same time [default: one per core]
    #[arg(short = 'j', long, value_name = "NUMBER", value_parser = positive(), hide_short_help = true)]
    parallel_runs: Option<u32>,
}

/// The candidate tables of one round.
const CANDIDATES: u64 = 20;

/// The test set: held-out workloads on which the table is compared with others at the end.
const TEST_SAMPLES: u64 = 20;

/// How often during learning the table is validated on held-out workloads, and on how many. The
/// best one is kept: settings that hardly matter drift from round to round, and can make the table
/// worse again.
const VALIDATIONS: u64 = 10;
const VALIDATION_SAMPLES: u64 = 8;

/// What a round brought.
struct Round {
    /// The episodes up to its end.
    episodes: u64,
    /// The reward of what was learned before the round, less that of the table from which learning
    /// started.
    gain: f64,
}

/// Learns, and writes the table.
pub fn learn(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        file,
        episodes,
        seed,
        output,
        from,
        assignments,
        parallel_runs,
    } = arguments;
    files::check_new(&output, true, "name another one")?;
    let is_picture = output
        .extension()
        .is_some_and(|end| end == "svg" || end == "png");
    ensure!(
        !is_picture,
        "{} would be the picture of the table; name a file that ends in .json",
        output.display()
    );
    ensure!(
        !files::is_stream(&output),
        "the table is written with pictures beside it, so it needs a file and not a pipe"
    );
    files::check_replaces(&output, learned::MARK, "a learned table")?;
    picture::check_replaces(&output)?;
    ensure!(
        assignments
            .iter()
            .all(|(field, _)| field.split('.').next() != Some("credits")),
        "`credits` are what is learned, so `--set` cannot change them; to start from a table, use \
         --from"
    );
    // The scenario may name the table that is about to be learned.
    let credits = (
        "credits".to_owned(),
        Rule::BestFit.name().unwrap_or_default().to_owned(),
    );
    let plan = load_one(
        &file,
        None,
        chain([credits], assignments).collect(),
        strategies,
    )?;
    if let Some(why) = Facets::refusal(&plan, Purpose::Learning) {
        bail!("{} {why}", file.display());
    }
    let Some(workload) = plan
        .workload()
        .filter(|workload| !workload.kinds.is_empty())
    else {
        bail!(
            "{} has no `workload`, so there is nothing to learn from",
            file.display()
        );
    };
    let name = &plan.name;
    let container = &plan.instance.container;
    let untrained = workload.untrained_table();
    let (start, before) = match from
        .as_ref()
        .map(|from| (from, learned::read(from, workload, container)))
    {
        Some((_, Ok((table, trained_on)))) => (("starting", table), trained_on.episodes),
        Some((from, Err(error))) => bail!(
            "{}: {error} ({})",
            from.display(),
            learned::TableError::HINT
        ),
        None => (("untrained", untrained.clone()), 0),
    };
    let base = start.1.clone().completed_by(untrained);
    let pipeline = &Pipeline::start(strategies, false)?;
    let training = &Training::new(&plan, base, seed);
    let trainer = Trainer {
        training,
        pipeline,
        threads: pipeline.threads(&plan, episodes, parallel_runs),
    };
    pipeline.progress.begin(name.clone());
    let started = Instant::now();
    let (settings, rounds) = trainer.learn(episodes, seed, console.shows_progress())?;
    let seconds = started.elapsed().as_secs_f64();
    let Some(&Round { episodes, .. }) = rounds.last() else {
        console::message("the first round was not over, so there is nothing to save\n");
        return Ok(Exit::Interrupted);
    };
    let table = training.table(&settings);
    let nodes = learned::largest(workload, container);
    let scenario = name.clone();
    let reward = reward_in_words(&plan);
    let mut text = format!(
        "{name}: {} episodes in {seconds:.0} s\n  reward      {reward}\n",
        count(episodes)
    );
    let jobs = workload.jobs(container, seed);
    let seen = jobs
        .iter()
        .filter(|job| job.arrives <= plan.run.until.time)
        .count();
    if seen < jobs.len() {
        let seen = count(seen as u64);
        let all = counted(jobs.len() as u64, "job");
        text += &format!(
            "  warning     episodes stop at `run.until.time`, when only {seen} of {all} have \
             arrived\n"
        );
    }
    let trained_on = TrainedOn {
        scenario,
        episodes: before.saturating_add(episodes),
        seed,
        reward,
        nodes,
    };
    // As with runs, a partial result replaces no earlier one.
    let output = if pipeline.is_interrupted() && output.exists() {
        output.with_extension("interrupted.json")
    } else {
        output
    };
    files::write_new(&output, &learned::write(&table, workload, trained_on), true)?;
    let pictures = picture::draw(&plan, &table, &rounds, &output)?;
    if pipeline.is_interrupted() {
        console::message(&format!(
            "what was learned so far is in {}\n",
            output.display()
        ));
    } else if !console.verbosity.quiet {
        let shown = |file: PathBuf| file.trim_prefix(".").display().to_string();
        text += &format!(
            "  output      {}\n\n",
            list(&chain([output], pictures).map(shown).collect_vec())
        );
        console.note(&(text + &trainer.compare(workload, &settings, start)?))?;
    }
    Ok(pipeline.exit(Exit::Done))
}

/// Runs the episodes of a training.
struct Trainer<'a> {
    training: &'a Training,
    pipeline: &'a Pipeline,
    threads: usize,
}

impl Trainer<'_> {
    /// The settings found, and what each round brought.
    fn learn(
        &self,
        episodes: u64,
        seed: u64,
        shows_progress: bool,
    ) -> Result<(Vec<f64>, Vec<Round>), Failure> {
        let pairs = (CANDIDATES / 2).min(episodes / 8).max(2);
        let all_rounds = (episodes / (2 * pairs)).max(1);
        let start = vec![0.0; self.training.settings()];
        let mut best = (f64::MIN, start.clone());
        let mut rounds = Vec::new();
        for settings in self.training.starts() {
            self.keep_better(&mut best, &settings)?;
        }
        let mut learner =
            Evolution::new(start.len(), pairs as usize, seed).starting_at(best.1.clone());
        for round in 1..=all_rounds {
            let candidates = chain(
                learner.candidates(),
                [learner.settings().to_vec(), start.clone()],
            );
            let rewards =
                self.rewards(candidates.map(|settings| (self.rule(&settings), round - 1)))?;
            let (false, [tried @ .., learned, untrained]) =
                (self.pipeline.is_interrupted(), &rewards[..])
            else {
                break;
            };
            learner.learn(tried);
            rounds.push(Round {
                episodes: round * 2 * pairs,
                gain: learned - untrained,
            });
            if round.is_multiple_of(all_rounds.div_ceil(VALIDATIONS)) || round == all_rounds {
                self.keep_better(&mut best, learner.settings())?;
            }
            if shows_progress {
                let highest = percent(tried.iter().copied().fold(f64::MIN, f64::max));
                let done = format!(
                    "{} of {} episodes",
                    count(round * 2 * pairs),
                    count(episodes)
                );
                self.pipeline
                    .progress
                    .update(|name| format!("{name}: {done}, reward up to {highest}"));
            }
        }
        self.pipeline.progress.end();
        // The last check may be long ago. The pipeline takes no more work after an interrupt.
        if self.pipeline.is_interrupted() && !rounds.is_empty() {
            let episode = |(rule, draw)| self.training.episode(rule, draw, &Control::default());
            let rewards: Vec<f64> = self.check(learner.settings()).map(episode).try_collect()?;
            if mean(&rewards) > best.0 {
                best.1 = learner.settings().to_vec();
            }
        }
        Ok((best.1, rounds))
    }

    fn rule(&self, settings: &[f64]) -> Rule {
        Rule::Learned(Arc::new(self.training.table(settings)))
    }

    /// The episodes that check some settings. Nothing is learned from their workloads.
    fn check(&self, settings: &[f64]) -> impl Iterator<Item = (Rule, u64)> {
        let rule = self.rule(settings);
        (0..VALIDATION_SAMPLES).map(move |draw| (rule.clone(), u64::MAX / 2 - draw))
    }

    /// Replaces the best settings and their mean reward if others do better in a whole check.
    fn keep_better(&self, best: &mut (f64, Vec<f64>), settings: &[f64]) -> Result<(), Failure> {
        let reward = mean(&self.rewards(self.check(settings))?);
        if reward > best.0 && !self.pipeline.is_interrupted() {
            *best = (reward, settings.to_vec());
        }
        Ok(())
    }

    /// The rewards of episodes, each with a rule and the number of its workload. After an
    /// interrupt, some are missing.
    fn rewards(&self, episodes: impl Iterator<Item = (Rule, u64)>) -> Result<Vec<f64>, Failure> {
        let episodes = episodes.collect_vec();
        let mut rewards = Vec::new();
        let episode = |number| {
            let (rule, draw) = episodes[number as usize].clone();
            Ok(self.training.episode(rule, draw, &self.pipeline.control)?)
        };
        self.pipeline
            .run(episodes.len() as u64, self.threads, episode, |reward| {
                rewards.push(reward);
                Ok(())
            })?;
        Ok(rewards)
    }

    /// Whether learning helped: the table beside the one from which it started, with its name, and
    /// the named rules, on workloads that no episode had.
    fn compare(
        &self,
        workload: &Workload,
        settings: &[f64],
        (start, table): (&str, Learned),
    ) -> Result<String, Failure> {
        let has_units = workload.resources.iter().any(|resource| resource.in_units);
        let named = Rule::NAMES.into_iter().filter_map(Rule::named);
        let named = named.filter(|rule| has_units || !matches!(rule, Rule::Fragmentation));
        let tables = [
            ("learned", self.rule(settings)),
            (start, Rule::Learned(table.into())),
        ];
        let named = named.map(|rule| (rule.name().unwrap_or_default(), rule));
        let (names, rules): (Vec<&str>, Vec<Rule>) = chain(tables, named).unzip();
        // All rules get the same jobs.
        let rewards = self.rewards(
            rules
                .into_iter()
                .cartesian_product((0..TEST_SAMPLES).map(|draw| u64::MAX - draw)),
        )?;
        if self.pipeline.is_interrupted() {
            return Ok(String::new());
        }
        // The same allocation can give sums that differ in their last digits, and that is no
        // difference.
        let rewards = rewards
            .iter()
            .map(|reward| (reward * 1e9).round() / 1e9)
            .collect_vec();
        let (learned, others) = rewards.split_at(TEST_SAMPLES as usize);
        let others = others.chunks(TEST_SAMPLES as usize).collect_vec();
        let differences = |other: &&[f64]| {
            learned
                .iter()
                .zip(*other)
                .map(|(own, other)| own - other)
                .collect_vec()
        };
        // Workloads may not differ at all. The rule `random` says nothing about that.
        let varies =
            |(name, rewards): (&&str, &[f64])| *name != "random" && !rewards.iter().all_equal();
        let is_sample = names
            .iter()
            .zip(rewards.chunks(TEST_SAMPLES as usize))
            .any(varies);
        let compared = others
            .iter()
            .filter_map(|other| Difference::of_numbers(&differences(other), is_sample));
        let mut compared = compared.collect_vec();
        holm(compared.iter_mut().filter_map(|found| found.p.as_mut()));
        let against = |found: &Difference, what: &str| {
            if found.is_significant() {
                format!("{} compared with {what}", change(Unit::Share, found))
            } else {
                format!(
                    "no difference shown to {what} ({})",
                    change(Unit::Share, found)
                )
            }
        };
        let has_helped = compared[0].is_significant() && compared[0].estimate.mean > 0.0;
        let verdict = if has_helped { "helped" } else { "did not help" };
        let mut text = format!(
            "Learning {verdict}: {}",
            against(&compared[0], &format!("the {start} table"))
        );
        let others = izip!(&names[1..], others.into_iter().map(mean), &compared);
        if let Some((name, _, found)) = others
            .clone()
            .skip(1)
            .max_by(|one, other| one.1.total_cmp(&other.1))
        {
            text += &format!(
                "; {}",
                against(found, &format!("{name}, the best named rule"))
            );
        }
        let own = heads(&[names[0], &percent(mean(learned)), "", ""]);
        let mut rows = vec![
            heads(&["credits", "reward", "learned minus this", "p"]),
            own,
        ];
        rows.extend(others.map(|(name, reward, found)| {
            let p = found.p.map(|p| {
                if p < 0.001 {
                    "<0.001".to_owned()
                } else {
                    decimal(p, 3)
                }
            });
            vec![
                (*name).to_owned(),
                percent(reward),
                change(Unit::Share, found),
                p.unwrap_or_default(),
            ]
        }));
        let tests = "paired t-tests, Holm-adjusted";
        let only = "so this may hold only for the jobs that were learned from";
        let note = match (is_sample, &workload.source) {
            (false, _) if workload.has_worth() && mean(learned) >= 1.0 => {
                "all jobs run in the end, so no rule can earn more; without `worth`, the reward is \
                 how much is allocated"
                    .to_owned()
            }
            (false, _) => format!("every sample gave the same result, {only}"),
            (true, Source::Listed(_)) => {
                format!(
                    "means of {TEST_SAMPLES} samples; {tests}\n  every sample has the same list \
                     in the same order, {only}"
                )
            }
            (true, Source::Shuffled(_)) => {
                format!(
                    "means of {TEST_SAMPLES} samples; {tests}\n  every sample shuffles the same \
                     list, {only}"
                )
            }
            (true, Source::Kinds) => {
                format!("means of {TEST_SAMPLES} held-out workloads; {tests}")
            }
        };
        Ok(format!("{text}\n\n{}  {note}\n", aligned(&rows, 1)))
    }
}

fn mean(rewards: &[f64]) -> f64 {
    rewards.iter().sum::<f64>() / rewards.len() as f64
}
