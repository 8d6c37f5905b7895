//! What became of jobs, on the screen of a run.

use std::cmp::Reverse;

use huddle_problem::metric::Unit;
use huddle_problem::model::order::OrderItems;
use huddle_problem::workload::refusal::Refusal;
use huddle_record::jobs::{DisruptionImpact, EmbeddingSummary, JobsSummary, Measurement, Unplaced};
use huddle_screen::console::{WRONG, printable, styled};
use huddle_screen::table::Rows;
use huddle_screen::wording::{
    at_most, count, counted, decimal, figure, milliseconds, only_if, percent,
};
use itertools::Itertools;

use super::JobRole;

/// The most kinds without a place on the screen.
const MAX_KINDS: usize = 6;

/// The most events on the screen: those that stopped most jobs.
const MAX_EVENTS: usize = 6;

/// The most reasons why jobs found no other node, for each event.
const MAX_REASONS: usize = 3;

/// Adds the rows about jobs.
pub fn add(rows: &mut Rows, summary: &JobsSummary, role: JobRole) {
    let refused = &summary.refused;
    let has_jobs = role != JobRole::Absent;
    rows.add("means", summary.measurement.as_ref().map(period));
    rows.add("allocated", allocated(summary));
    rows.add(
        "earned",
        summary
            .earned
            .map(|earned| format!("{} of the worth of all jobs", percent(earned))),
    );
    rows.add("embedding", summary.embedding.as_ref().map(embedding));
    let noun = role.noun();
    rows.add(&format!("{noun}s"), has_jobs.then(|| states(summary)));
    let reasons = [
        refused.too_expensive.unwrap_or(0),
        refused.no_room,
        refused.too_large,
        refused.entry_down,
        refused.no_answer.unwrap_or(0),
    ];
    let is_undecided = |unplaced: &Unplaced| unplaced.why == Refusal::UNDECIDED;
    let lack = if summary.unplaced.iter().any(is_undecided) {
        "for lack of capacity or of search steps"
    } else {
        "for lack of capacity"
    };
    rows.add(
        "refused",
        counts(
            reasons,
            [
                "too expensive",
                lack,
                "too large even for empty nodes",
                "entry down",
                "without an answer in time",
            ],
        ),
    );
    let unplaced = summary.unplaced.iter().map(|alike| {
        let Unplaced {
            kind, jobs, why, ..
        } = alike;
        let at = alike.example_at_ms.map(milliseconds);
        let at = at.map_or_else(String::new, |at| format!(", for example at {at}"));
        only_if(*jobs != 1, count(*jobs) + " × ") + &printable(&format!("{kind}{at}: {why}"))
    });
    rows.add(
        "unplaced",
        at_most(MAX_KINDS, unplaced, |_| {
            "and others: see `why` in jobs.csv".into()
        }),
    );
    if has_jobs {
        rows.add("disruptions", disruptions(summary, noun));
        rows.add("placement", [placing(summary, noun)]);
        rows.add("traffic", traffic(summary));
    }
}

/// The time that means describe. After a warm-up, the share of refusals does not follow from the
/// counts of all jobs.
fn period(measurement: &Measurement) -> String {
    let jobs = measurement.jobs;
    let from = milliseconds(measurement.from_ms);
    let until = milliseconds(measurement.until_ms);
    if measurement.from_ms == 0.0 {
        return format!("cover the first {until}");
    }
    if jobs.arrived == 0 {
        return format!("none: no job arrived after the warm-up of {from}");
    }
    let share = measurement.refused_share().map(percent);
    let refused = match (share, measurement.decided) {
        // These are not the jobs that have arrived.
        (Some(share), Some(decided)) => format!(
            "; {} of the {} decided in that time refused ({share})",
            count(decided.refused),
            count(decided.started + decided.refused)
        ),
        (Some(share), None) => format!(", {share} refused"),
        (None, _) => String::new(),
    };
    format!(
        "cover {from} to {until}: {} arrived{refused}",
        counted(jobs.arrived, "job")
    )
}

/// The metrics of embedding, under the names that the field gives them.
fn embedding(summary: &EmbeddingSummary) -> String {
    let mut text = format!("acceptance ratio {}", percent(summary.acceptance_ratio));
    if let Some(ratio) = summary.revenue_to_cost_ratio {
        text += &format!(", revenue-to-cost ratio {ratio:.2}");
    }
    if let Some(revenue) = summary.average_revenue {
        text += &format!(", average revenue {}", Unit::Number.text(revenue));
    }
    text
}

/// The result in a line.
pub fn line(summary: &JobsSummary) -> String {
    let shares = summary
        .allocated
        .iter()
        .map(|(name, share)| printable(name) + " " + &percent(*share));
    format!("{}  {}", shares.format(", "), states(summary))
}

/// The numbers that are not 0, each with its name.
pub fn counts<const N: usize>(numbers: [u64; N], names: [&str; N]) -> impl Iterator<Item = String> {
    let found = numbers
        .into_iter()
        .zip(names)
        .filter(|(number, _)| *number > 0);
    found.map(|(number, name)| format!("{} {name}", count(number)))
}

fn states(JobsSummary { counts: jobs, .. }: &JobsSummary) -> String {
    let numbers = [
        jobs.running,
        jobs.waiting,
        jobs.finished,
        jobs.refused,
        jobs.abandoned.unwrap_or(0),
        jobs.lost,
    ];
    let states = counts(
        numbers,
        [
            "running",
            "waiting",
            "finished",
            "refused",
            "abandoned",
            "lost",
        ],
    )
    .join(", ");
    if states.is_empty() {
        "none arrived".to_owned()
    } else {
        format!("{} arrived: {states}", count(jobs.arrived))
    }
}

fn allocated(summary: &JobsSummary) -> impl Iterator<Item = String> {
    let width = summary
        .allocated
        .keys()
        .map(|name| name.chars().count())
        .max()
        .unwrap_or(0);
    summary.allocated.iter().map(move |(name, allocated)| {
        let asked = match summary.requested.get(name) {
            // Where jobs leave, the sum of all demands says nothing.
            _ if !summary.allocated_is_final => "on average".to_owned(),
            Some(Some(share)) => format!("(jobs asked for {})", percent(*share)),
            _ => "(no node has any)".to_owned(),
        };
        format!(
            "{:<width$}  {:>7} {asked}",
            printable(name),
            percent(*allocated)
        )
    })
}

/// What each event did to jobs.
fn disruptions(summary: &JobsSummary, noun: &str) -> Vec<String> {
    let Some(disrupted) = summary.disruptions.as_ref() else {
        return Vec::new();
    };
    let mut rows = Vec::new();
    let worst = disrupted
        .events
        .iter()
        .enumerate()
        .ordered_by_key(|(_, event)| Reverse(event.interrupted));
    for (_, event) in worst
        .take(MAX_EVENTS)
        .ordered_by_key(|(position, _)| *position)
    {
        rows.push(format!(
            "{}  {}: {}",
            milliseconds(event.at_ms),
            printable(&event.what),
            effect(event, noun)
        ));
        // What is wrong with the nodes is mostly the same for all kinds.
        for alike in event
            .unplaced
            .chunk_by(|one, other| one.why == other.why)
            .take(MAX_REASONS)
        {
            let kinds = alike
                .iter()
                .map(|one| format!("{} {}", count(one.jobs), printable(&one.kind)))
                .join(", ");
            rows.push(styled(
                WRONG,
                format!("  no other node for {kinds}: {}", alike[0].why),
            ));
        }
    }
    // Lost messages can stop jobs, too.
    let by_events: u64 = disrupted.events.iter().map(|event| event.interrupted).sum();
    let more = disrupted.events_total.saturating_sub(MAX_EVENTS) as u64;
    if more > 0 || disrupted.interrupted > by_events + disrupted.preempted {
        let [interrupted, again] =
            [disrupted.interrupted, disrupted.resumed].map(|times| counted(times, "time"));
        let more = only_if(more > 0, format!("and {}; ", counted(more, "more event")));
        rows.push(format!(
            "{more}in all, {noun}s were interrupted {interrupted} and ran again {again}"
        ));
    }
    if disrupted.preempted > 0 {
        let preemptions = counted(disrupted.preempted, "preemption");
        let longest = disrupted
            .longest_outage_ms
            .filter(|longest| *longest > 0.0 && disrupted.waiting + disrupted.lost == 0);
        let longest = longest.map(|longest| {
            format!(
                "; the longest of all outages lasted {}",
                milliseconds(longest)
            )
        });
        rows.push(format!(
            "{preemptions} by jobs of a higher priority{}",
            longest.unwrap_or_default()
        ));
    }
    if let Some(time) = disrupted.on_broken_paths_ms.filter(|time| *time > 0.0) {
        rows.push(format!(
            "besides, jobs ran on broken paths for {} all together, which no node had noticed",
            milliseconds(time)
        ));
    }
    if disrupted.duplicated > 0 {
        let jobs = counted(disrupted.duplicated, "job");
        let time = milliseconds(disrupted.duplicated_ms);
        rows.push(if disrupted.duplicated_ms > 0.0 {
            format!("{jobs} ran on two nodes at once, for {time} all together")
        } else {
            format!("{jobs} began to run on two nodes at once as the run ended")
        });
    }
    if disrupted.repeated > 0 {
        let jobs = counted(disrupted.repeated, "job");
        rows.push(format!(
            "{jobs} ran again although finished, since nobody else had heard of it"
        ));
    }
    rows
}

fn effect(event: &DisruptionImpact, noun: &str) -> String {
    if event.interrupted == 0 {
        return format!("no {noun} interrupted");
    }
    let interrupted = counted(event.interrupted, noun);
    let resumed = count(event.resumed);
    let within = |time| format!("within {}", milliseconds(time));
    let again = match (event.median_outage_ms, event.longest_outage_ms) {
        (_, Some(0.0)) => format!("{resumed} ran again at once"),
        (Some(0.0), Some(all)) => format!("{resumed} ran again, half at once, all {}", within(all)),
        (Some(half), Some(all)) => format!(
            "{resumed} ran again, half {}, all {}",
            within(half),
            within(all)
        ),
        _ => "none ran again".to_owned(),
    };
    format!("{interrupted} interrupted; {again}")
        + &only_if(
            event.messages > 0,
            format!("; {}", counted(event.messages, "message")),
        )
}

fn placing(summary: &JobsSummary, noun: &str) -> String {
    let times = summary
        .waits(noun, milliseconds)
        .unwrap_or_else(|| format!("no {noun} was placed"));
    times
        + &only_if(
            summary.measured_jobs().arrived > 0,
            format!(
                "; {} messages per {noun}",
                decimal(summary.messages_per_job, 1)
            ),
        )
}

fn traffic(summary: &JobsSummary) -> Option<String> {
    let traffic = summary.kbit_per_s.as_ref()?;
    let [from, to] = traffic.busiest.each_ref().map(|name| printable(name));
    let [node, link] = [traffic.per_node, traffic.busiest_link].map(|rate| figure(rate, 1));
    Some(format!(
        "{node} kbit/s per node; {link} kbit/s on the busiest link, from {from} to {to}"
    ))
}
