//! The tables of results.

use super::session::Cell;
use super::setting::{Measurement, Problem, Subject};
use super::statistics::{Spread, digits, rate, ratio, spread};
use super::table::Table;

const NONE: &str = "–";

/// A table with its title and explanation.
pub struct Section {
    pub title: &'static str,
    pub reading: &'static str,
    pub table: Table,
}

/// All tables that are not empty.
pub fn sections(cells: &[Cell]) -> Vec<Section> {
    let sections = [
        one_request(cells),
        jobs(cells),
        live(cells),
        left_out(cells),
    ];
    sections
        .into_iter()
        .filter(|section| !section.table.is_empty())
        .collect()
}

/// The columns that name a setting.
const NAMES: [&str; 3] = ["graph", "problem", "strategy"];

fn named(cell: &Cell) -> Vec<String> {
    let setting = &cell.setting;
    let nodes = cell.measured.iter().flat_map(|(_, found)| found).next();
    let nodes = nodes.map_or(setting.nodes as usize, |found| found.nodes);
    vec![
        setting.topology.name().to_owned(),
        setting.problem.name().to_owned(),
        setting.strategy.clone(),
        digits(nodes as f64),
    ]
}

fn table(columns: &[&str]) -> Table {
    Table::new(&[&NAMES[..], &["nodes"], columns].concat(), NAMES.len())
}

/// The cells with measurements of a subject.
fn measured(cells: &[Cell], subject: Subject, of_jobs: bool) -> impl Iterator<Item = &Cell> {
    cells.iter().filter(move |cell| {
        !cell.of(subject).is_empty() && (cell.setting.problem == Problem::Jobs) == of_jobs
    })
}

/// A metric with its range, as text.
fn told(spread: Option<Spread>) -> String {
    spread.map_or(NONE.to_owned(), |spread| spread.format(digits))
}

/// The median of a metric, as text.
fn median(cell: &Cell, subject: Subject, metric: impl Fn(&Measurement) -> f64) -> String {
    spread(cell, subject, metric).map_or(NONE.to_owned(), |spread| digits(spread.median))
}

fn per_second(cell: &Cell, subject: Subject, metric: impl Fn(&Measurement) -> f64) -> String {
    let found = spread(cell, subject, |found| metric(found) / found.seconds);
    found
        .filter(|spread| spread.median > 0.0)
        .map_or(NONE.to_owned(), |spread| rate(spread.median))
}

fn seconds(measurement: &Measurement) -> f64 {
    measurement.seconds
}

fn messages(measurement: &Measurement) -> f64 {
    measurement.deliveries as f64
}

fn per_link(measurement: &Measurement) -> f64 {
    messages(measurement) / measurement.links as f64
}

fn agreed(measurement: &Measurement) -> f64 {
    measurement.agreed_ms.unwrap_or(f64::NAN)
}

fn mebibytes(measurement: &Measurement) -> f64 {
    measurement.peak_bytes as f64 / f64::from(1 << 20)
}

fn one_request(cells: &[Cell]) -> Section {
    let mut table = table(&[
        "messages per link",
        "agreed, ms",
        "ended",
        "1 thread, s",
        "2 threads, s",
        "messages/s",
        "× floor",
        "MiB",
    ]);
    for cell in measured(cells, Subject::Virtual1, false) {
        let mut row = named(cell);
        row.extend([
            median(cell, Subject::Virtual1, per_link),
            median(cell, Subject::Virtual1, agreed),
            cell.of(Subject::Virtual1)[0].verdict.clone(),
            told(spread(cell, Subject::Virtual1, seconds)),
            told(spread(cell, Subject::Virtual2, seconds)),
            per_second(cell, Subject::Virtual1, messages),
            told(ratio(cell, Subject::Virtual1)),
            median(cell, Subject::Virtual1, mebibytes),
        ]);
        table.row(row);
    }
    let reading = "Seconds are those of a whole run, from making the strategy to the outcome. \
                   `agreed` is the simulated time until every node knew the outcome. The floor is \
                   a bare event loop that delivers as many events of the same size over the same \
                   graph to a handler that does almost nothing. `× floor` is the time per message \
                   on one thread as a multiple of the floor's in the same round. `MiB` is the \
                   peak of the process, with the graph.";
    Section {
        title: "One request",
        reading,
        table,
    }
}

fn jobs(cells: &[Cell]) -> Section {
    let mut table = table(&[
        "jobs",
        "messages per job",
        "to place, ms",
        "1 thread, s",
        "jobs/s",
        "messages/s",
        "× floor",
        "MiB",
    ]);
    for cell in measured(cells, Subject::Virtual1, true) {
        let mut row = named(cell);
        row.extend([
            median(cell, Subject::Virtual1, |found| found.jobs as f64),
            median(cell, Subject::Virtual1, |found| {
                messages(found) / found.jobs as f64
            }),
            median(cell, Subject::Virtual1, agreed),
            told(spread(cell, Subject::Virtual1, seconds)),
            per_second(cell, Subject::Virtual1, |found| found.jobs as f64),
            per_second(cell, Subject::Virtual1, messages),
            told(ratio(cell, Subject::Virtual1)),
            median(cell, Subject::Virtual1, mebibytes),
        ]);
        table.row(row);
    }
    let reading = "Ten jobs for each node arrive within 100 s and run for 50 s on average. They \
                   need 1 or 8 of the 16 CPUs of a node. `central` is one scheduler that sees all \
                   nodes, so it takes no messages; `contract_net` announces each job up to two \
                   hops. Half of the jobs start within the time `to place`.";
    Section {
        title: "Jobs that come and go",
        reading,
        table,
    }
}

fn live(cells: &[Cell]) -> Section {
    let mut table = table(&[
        "messages per link",
        "live, s",
        "messages/s",
        "bare actix, messages/s",
        "× floor",
    ]);
    for cell in measured(cells, Subject::Live, false) {
        let mut row = named(cell);
        row.extend([
            median(cell, Subject::Live, per_link),
            told(spread(cell, Subject::Live, seconds)),
            per_second(cell, Subject::Live, messages),
            per_second(cell, Subject::Actix, messages),
            told(ratio(cell, Subject::Live)),
        ]);
        table.row(row);
    }
    let reading = "The first problems again, with one actor per node and one thread per core, \
                   from the first message to the last. The floor is bare actix actors that \
                   forward as many messages, but at least a million.";
    Section {
        title: "The live runtime",
        reading,
        table,
    }
}

fn left_out(cells: &[Cell]) -> Section {
    let mut table = Table::new(&[&NAMES[..], &["nodes", "why"]].concat(), NAMES.len() + 2);
    for cell in cells {
        for shortfall in &cell.shortfalls {
            let mut row = named(cell);
            row.push(shortfall.replace('|', "/"));
            table.row(row);
        }
    }
    Section {
        title: "Not measured",
        reading: "Skipped for lack of time, or failed.",
        table,
    }
}
