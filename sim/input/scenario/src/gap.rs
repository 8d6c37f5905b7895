//! Converts generalised assignment problems (GAP) in the format of OR-Library to scenarios.
//!
//! Each of n jobs goes to one of m agents. Its profit or cost, and how much it takes of the agent's
//! capacity, depend on the pair. A file holds only numbers, in lines of any length:
//!
//! ```text
//! P            the number of instances; left out in files of a single instance
//! m n          and then, for each instance:
//! m × n        profits or costs, agent by agent
//! m × n        demands, agent by agent
//! m            capacities
//! ```
//!
//! The file does not say whether to maximise or to minimise.
//!
//! Source: J. E. Beasley, OR-Library, <https://people.brunel.ac.uk/~mastjjb/jeb/orlib/gapinfo.html>.

use std::ops::RangeInclusive;
use std::path::Path;

use huddle_problem::diagnostic::{Diagnostics, quoted};
use huddle_problem::model::{Credits, MAX_DEMAND};

use crate::import::scanner::ParseError;
use crate::writing::{self, braces, brackets};

/// The most agents, jobs or instances; a request cannot have more nodes.
const MAX_COUNT: f64 = u16::MAX as f64;

/// What the first matrix of a problem means.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sense {
    /// Profits: they become the scores.
    Maximise,
    /// Costs: their negatives become the scores, so the welfare is minus the total cost.
    Minimise,
}

/// One instance, with at least one agent and one job.
#[derive(Clone, PartialEq, Debug)]
pub struct Problem {
    /// The profit or cost of each job, by agent: m × n.
    pub values: Vec<Vec<f64>>,
    /// What each job takes of the capacity, by agent: m × n.
    pub demands: Vec<Vec<f64>>,
    /// The capacity of each agent.
    pub capacities: Vec<f64>,
}

/// Whether a text starts as a file of this format does, and no file of graphs or objects.
pub fn is_gap(text: &str) -> bool {
    let first = text.split_whitespace().next();
    first.is_some_and(|word| word.parse::<u64>().is_ok())
}

/// Reads all instances of a file, of which there is at least one; `file` names it in diagnostics.
///
/// # Errors
/// The first number that is missing, invalid, or left over, with its place.
pub fn parse(text: &str, file: &Path) -> Result<Vec<Problem>, Diagnostics> {
    // A number on a line of its own is the number of instances. Lines mean nothing in this format,
    // though, so the other reading counts too if all numbers fit it.
    let first_line = text.trim_start().lines().next().unwrap_or_default();
    let has_count = first_line.split_whitespace().count() == 1;
    read_all(text, has_count)
        .or_else(|error| read_all(text, !has_count).map_err(|_| error))
        .map_err(|error| {
            Diagnostics::new(ParseError::locate([error], file, text)).with_source(file, text)
        })
}

fn read_all(text: &str, has_count: bool) -> Result<Vec<Problem>, ParseError> {
    let mut numbers = Numbers { text, at: 0 };
    let count = if has_count {
        numbers.count("the number of instances")?
    } else {
        1
    };
    let mut problems = Vec::new();
    for _ in 0..count {
        problems.push(read_problem(&mut numbers)?);
    }
    match numbers.word() {
        None => Ok(problems),
        Some((at, word)) => Err(ParseError::new(
            at,
            format!("found {} after the last capacity", quoted(word)),
        )
        .with_hint("an instance has m and n, 2 × m × n numbers, and m capacities")),
    }
}

fn read_problem(numbers: &mut Numbers) -> Result<Problem, ParseError> {
    let agents = numbers.count("the number of agents")?;
    let jobs = numbers.count("the number of jobs")?;
    let limit = Credits::LIMIT.to_f64();
    let values = numbers.matrix("the profit or cost", agents, jobs, -limit..=limit)?;
    let demands = numbers.matrix("the demand", agents, jobs, 0.0..=MAX_DEMAND)?;
    let mut capacities = Vec::new();
    for agent in 1..=agents {
        let what = || format!("the capacity of agent {agent}");
        capacities.push(numbers.number(what, 0.0..=MAX_DEMAND)?);
    }
    Ok(Problem {
        values,
        demands,
        capacities,
    })
}

/// The numbers of a text from a byte on.
struct Numbers<'t> {
    text: &'t str,
    at: usize,
}

impl<'t> Numbers<'t> {
    /// The next word, and the byte at which it starts.
    fn word(&mut self) -> Option<(usize, &'t str)> {
        let rest = self.text[self.at..].trim_start();
        let start = self.text.len() - rest.len();
        let word = rest.split_whitespace().next()?;
        self.at = start + word.len();
        Some((start, word))
    }

    /// The next word, if it is a number that `fits`.
    fn next(
        &mut self,
        fits: impl Fn(&f64) -> bool,
        expected: impl Fn() -> String,
    ) -> Result<f64, ParseError> {
        let Some((at, word)) = self.word() else {
            let message = format!("the file ends, expected {}", expected());
            return Err(ParseError::new(self.at, message));
        };
        word.parse().ok().filter(fits).ok_or_else(|| {
            let message = format!("found {}, expected {}", quoted(word), expected());
            ParseError::new(at, message)
        })
    }

    fn count(&mut self, what: &str) -> Result<usize, ParseError> {
        let count = self.next(
            |count| (1.0..=MAX_COUNT).contains(count) && count.fract() == 0.0,
            || format!("{what}: an integer from 1 to {MAX_COUNT}"),
        )?;
        Ok(count as usize)
    }

    fn number(
        &mut self,
        what: impl Fn() -> String,
        range: RangeInclusive<f64>,
    ) -> Result<f64, ParseError> {
        self.next(
            |number| range.contains(number),
            || {
                format!(
                    "{}: a number from {} to {}",
                    what(),
                    range.start(),
                    range.end()
                )
            },
        )
    }

    fn matrix(
        &mut self,
        what: &str,
        agents: usize,
        jobs: usize,
        range: RangeInclusive<f64>,
    ) -> Result<Vec<Vec<f64>>, ParseError> {
        let mut rows = Vec::new();
        for agent in 1..=agents {
            let mut row = Vec::new();
            for job in 1..=jobs {
                let what = || format!("{what} of job {job} for agent {agent}");
                row.push(self.number(what, range.clone())?);
            }
            rows.push(row);
        }
        Ok(rows)
    }
}

impl Problem {
    /// The text of a scenario with this name. Agents are the container nodes `a1`, `a2`, ..., and
    /// jobs the request nodes `j1`, `j2`, ...
    pub fn scenario(&self, name: &str, sense: Sense) -> String {
        let agents = self.capacities.len();
        let jobs = self.values.first().map_or(0, Vec::len);
        let (sign, meaning) = match sense {
            Sense::Maximise => (1.0, "Maximised: the welfare is the total profit."),
            Sense::Minimise => (-1.0, "Minimised: the welfare is minus the total cost."),
        };

        let nodes = (1..)
            .zip(&self.capacities)
            .map(|(agent, capacity)| format!("a{agent}: {{type: agent, capacity: {capacity}}}"));
        let nodes = writing::lines("    ", nodes);
        let star = (2..=agents).map(|agent| brackets(["a1".to_owned(), format!("a{agent}")]));
        let edges = writing::edges(star);

        let mut request = String::new();
        for job in 0..jobs {
            let column = |matrix: &[Vec<f64>], factor: f64| {
                // Adding 0 turns −0 into 0.
                let entry = |(agent, row): (u32, &Vec<f64>)| {
                    format!("a{agent}: {}", factor * row[job] + 0.0)
                };
                braces((1..).zip(matrix).map(entry))
            };
            let scores = column(&self.values, sign);
            let demands = column(&self.demands, 1.0);
            request += &format!(
                "    j{}:\n      type: job\n      scores: {scores}\n      demand: {{capacity: \
                 {demands}}}\n",
                job + 1
            );
        }

        let name = writing::name(name);
        format!(
            "\
# Made by `huddle import` of a generalised assignment problem in the format of OR-Library.
# {meaning}
version: 1
name: {name}
description: generalised assignment of {jobs} jobs to {agents} agents

# The problem has no network. Here, all agents gossip through the first.
container:
  nodes:
{nodes}{edges}
resources: {{capacity: {{}}}}
request:
  nodes:
{request}mapping: {{job: agent}}
"
        )
    }
}

#[cfg(test)]
mod tests {
    use huddle_problem::model::{ContainerId, RequestId, WHOLE};

    use super::*;

    /// Two agents and three jobs.
    const SINGLE: &str = " 2 3\n 5 6 7\n 8 0\n 10\n 1 2 3\n 4 5 6\n 9 11\n";

    fn read(text: &str) -> Result<Vec<Problem>, String> {
        parse(text, Path::new("gap.txt")).map_err(|found| found.to_string())
    }

    #[test]
    fn rows_are_agents_and_columns_are_jobs() {
        let problem = &read(SINGLE).unwrap()[0];
        for (sense, score) in [(Sense::Maximise, 7.0), (Sense::Minimise, -7.0)] {
            let plan =
                writing::read_back(&problem.scenario("gap", sense), &crate::tests::strategies())
                    .unwrap();
            let instance = &plan.instance;
            let third = RequestId(2);
            let credits = instance.base_credits(ContainerId(0), third).unwrap();
            assert_eq!(credits.to_f64(), score);
            assert_eq!(instance.demand_on(ContainerId(1), third)[0], 6 * WHOLE);
            assert_eq!(instance.capacity(ContainerId(1)).amount(0), 11 * WHOLE);
            assert_eq!(plan.warnings, [""; 0]);
        }
    }

    #[test]
    fn a_file_of_several_instances_starts_with_their_number_however_its_lines_are_broken() {
        let single = read(SINGLE).unwrap();
        let several = format!("2\r\n1 1 4 2 3\r\n{SINGLE}");
        for text in [several.clone(), several.replace("\r\n", " ")] {
            let problems = read(&text).unwrap();
            assert_eq!(problems[0].capacities, [3.0]);
            assert_eq!(problems[1..], single);
        }
        assert_eq!(read(&SINGLE.replace(' ', "\n")).unwrap(), single);
    }

    #[test]
    fn a_wrong_number_is_reported_with_its_place_and_its_meaning() {
        let texts = [
            "2 3\n5 6 7\n8 9",
            "2 0",
            "1 1\n4 -2 3",
            "1 1\nnan 2 3",
            "1 1\n4 2 3 7",
            "3\n1 1\n4 2 3",
            "60000 60000 1",
        ];
        insta::assert_snapshot!(texts.map(|text| read(text).unwrap_err()).join("\n"));
    }
}
