//! Heat map and flame graph of a profile, or of two that are compared: a page of its own, and part
//! of `report.html`.
//!
//! A heat map has one column per second with [`ROWS`] cells. Simulated runs are often over within a
//! second, so their columns can be shorter. If a run repeats itself for ever, a column is one
//! period: all columns look alike then. Very long profiles have longer columns.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::{MILLISECOND, Nanos, SECOND};
use huddle_profile::perf::Trace;
use huddle_profile::{Profile, ROWS};
use huddle_record::{Recording, Summary};
use itertools::Itertools;
use serde::Serialize;

use super::{Sheet, standalone};
use crate::wording::counted;

const BODY: &str = include_str!("profile.html");

const MICROSECOND: Nanos = 1_000;

/// The fewest columns of a heat map of a run, if shorter columns give more.
const MIN_COLUMNS: Nanos = 12;

/// The most columns, beyond which they become longer.
const MAX_COLUMNS: Nanos = 2_000;

/// The most stacks in a page: those with the most weight. Samples of others count for their
/// callers.
const MAX_STACKS: usize = 20_000;

/// The most pairs of a cell and a stack in a page, which limit its size to a few megabytes.
const MAX_ENTRIES: usize = 400_000;

/// The most characters of a frame's name in a page. Names that a compiler made of types can be
/// endless.
const MAX_NAME: usize = 1_000;

/// The most other kinds of events that are listed.
const MAX_KINDS_LISTED: usize = 5;

/// A profile to show.
#[derive(Clone, Debug)]
pub struct Shown<'a> {
    /// Its name: a run or a file.
    pub name: String,
    /// Its samples.
    pub profile: &'a Profile,
    /// What its weights count: `deliveries` of messages in simulated time, `samples`, or a kind of
    /// events such as `cycles`.
    pub unit: String,
    /// Whether the samples are deliveries in simulated time.
    pub is_run: bool,
    /// The time after which a run repeats itself for ever.
    pub period: Option<Nanos>,
    /// What the reader should know, one sentence each.
    pub notes: Vec<String>,
}

/// The data for the script.
#[derive(Debug, Serialize)]
pub(super) struct Views {
    profiles: Vec<View>,
    /// Length of a column in microseconds.
    column: f64,
}

/// One profile. The first stack is that of all samples.
#[derive(Debug, Serialize)]
struct View {
    name: String,
    unit: String,
    is_run: bool,
    has_times: bool,
    /// Whether a column is one of many equal periods.
    is_periodic: bool,
    notes: Vec<String>,
    /// Number of columns, the same for both profiles.
    columns: u64,
    names: Vec<String>,
    /// For each stack, the position of its caller among the stacks.
    callers: Vec<u32>,
    /// For each stack, the position of its last frame among the names.
    frames: Vec<u32>,
    /// How many cells the samples are after the previous ones.
    at: Vec<u64>,
    /// Positions of their stacks.
    stacks: Vec<u32>,
    /// Sums of their weights.
    weights: Vec<u64>,
    /// Stacks that are left out.
    more: usize,
}

/// The page of one profile, or of two side by side.
///
/// # Panics
/// When there are no profiles, or more than two.
pub fn html(profiles: &[Shown<'_>]) -> String {
    standalone(
        &Sheet {
            title: "Huddle profile",
            body: BODY,
            style: "",
            script: include_str!("profile-page.js"),
            modules: &[],
        },
        &Views::of(profiles),
    )
}

impl<'a> Shown<'a> {
    /// The deliveries of a run.
    pub fn of_run(name: String, summary: &Summary, profile: &'a Profile) -> Self {
        let cycle = summary.request().cycle.as_ref();
        let period = cycle.map(|cycle| (cycle.period_ms * MILLISECOND as f64) as Nanos);
        let endless = cycle.map(|cycle| {
            format!(
                "Repeats itself every {} for ever; only the beginning is recorded.",
                crate::wording::milliseconds(cycle.period_ms)
            )
        });
        let partial = summary.event_nodes.as_ref().map(|nodes| {
            let some = nodes.len();
            let all = summary.nodes;
            format!("Only messages from and to {some} of {all} nodes were recorded.")
        });
        let notes = partial.into_iter().chain(endless).collect();
        Self {
            name,
            profile,
            unit: "deliveries".to_owned(),
            is_run: true,
            period,
            notes,
        }
    }

    /// The samples of a real program.
    pub fn of_trace(name: String, trace: &'a Trace) -> Self {
        let named = Some(&*trace.event).filter(|event| !event.is_empty());
        let mut notes = Vec::from_iter(named.map(|event| format!("Events {event}.")));
        if trace.idle > 0 {
            notes.push(format!(
                "{} more while a CPU was idle are left out.",
                trace.idle
            ));
        }
        if trace.lost > 0 {
            notes.push(format!(
                "perf lost {} while it recorded.",
                counted(trace.lost, "event")
            ));
        }
        if !trace.others.is_empty() {
            let others: Vec<&str> = trace
                .others
                .keys()
                .take(MAX_KINDS_LISTED)
                .map(String::as_str)
                .collect();
            notes.push(format!("Other events are left out: {}.", others.join(", ")));
        }
        let profile = &trace.profile;
        if !profile.has_times() {
            notes.push("The trace has no times, so there is no heat map.".to_owned());
        }
        let is_plain = profile.samples().iter().all(|sample| sample.weight == 1);
        let unit = if is_plain {
            "samples"
        } else {
            named.unwrap_or("events")
        };
        Self {
            name,
            profile,
            unit: unit.to_owned(),
            is_run: false,
            period: None,
            notes,
        }
    }
}

impl Views {
    /// The views of a run; `None` without deliveries.
    pub(super) fn of_run(recording: &Recording) -> Option<Self> {
        let profile = recording
            .deliveries
            .as_ref()
            .filter(|profile| !profile.samples().is_empty())?;
        let summary = &recording.summary;
        Some(Self::of(&[Shown::of_run(
            summary.scenario.clone(),
            summary,
            profile,
        )]))
    }

    fn of(profiles: &[Shown<'_>]) -> Self {
        assert!(
            (1..=2).contains(&profiles.len()),
            "one profile is shown, or two are compared"
        );
        let longest = profiles
            .iter()
            .map(|shown| length(shown.profile))
            .max()
            .unwrap_or(0);
        let period = profiles
            .iter()
            .find_map(|shown| shown.period)
            .filter(|period| *period > 0);
        let column = column(longest, profiles.iter().all(|shown| shown.is_run), period);
        Self {
            profiles: profiles
                .iter()
                .map(|shown| View::of(shown, column, longest / column + 1))
                .collect(),
            column: column as f64 / MICROSECOND as f64,
        }
    }
}

/// Time from the start of a profile to its last sample.
fn length(profile: &Profile) -> Nanos {
    let last = profile
        .samples()
        .iter()
        .map(|sample| sample.at)
        .max()
        .unwrap_or(0);
    last.saturating_sub(profile.start())
}

/// The length of a column: a period, or a second, or a power of ten times that.
fn column(length: Nanos, is_run: bool, period: Option<Nanos>) -> Nanos {
    let mut column = period.unwrap_or(SECOND);
    while is_run && period.is_none() && length / column < MIN_COLUMNS && column > 100 * MICROSECOND
    {
        column /= 10;
    }
    while length / column >= MAX_COLUMNS {
        column *= 10;
    }
    column
}

impl View {
    fn of(shown: &Shown<'_>, column: Nanos, columns: u64) -> Self {
        let profile = shown.profile;
        let mut heaviest = heaviest(profile);
        let (kept, entries) = loop {
            // The new positions count from 1.
            let kept: BTreeMap<u32, u32> = heaviest.iter().copied().ordered().zip(1..).collect();
            match entries(profile, &kept, column) {
                Some(entries) => break (kept, entries),
                None => heaviest.truncate(kept.len() / 4),
            }
        };
        let mut view = Self {
            name: shown.name.clone(),
            unit: shown.unit.clone(),
            is_run: shown.is_run,
            has_times: profile.has_times(),
            is_periodic: shown.period.is_some(),
            notes: shown.notes.clone(),
            columns,
            names: vec![String::new()],
            callers: vec![0],
            frames: vec![0],
            at: Vec::with_capacity(entries.len()),
            stacks: Vec::with_capacity(entries.len()),
            weights: Vec::with_capacity(entries.len()),
            more: profile.stacks().len() - kept.len(),
        };
        let all: Vec<&str> = profile.names().collect();
        let mut names: BTreeMap<u32, u32> = BTreeMap::new();
        for stack in kept.keys() {
            let stack = profile.stacks()[*stack as usize];
            let name = *names.entry(stack.name).or_insert_with(|| {
                view.names
                    .push(all[stack.name as usize].chars().take(MAX_NAME).collect());
                view.names.len() as u32 - 1
            });
            view.callers
                .push(stack.caller.map_or(0, |caller| kept[&caller]));
            view.frames.push(name);
        }
        let mut before = 0;
        for ((cell, stack), weight) in entries {
            view.at.push(cell - std::mem::replace(&mut before, cell));
            view.stacks.push(stack);
            view.weights.push(weight);
        }
        view
    }
}

/// The stacks with the most weight, the heaviest first. Each comes after its callers, which weigh
/// at least as much.
fn heaviest(profile: &Profile) -> Vec<u32> {
    let stacks = profile.stacks();
    let mut weights = vec![0_u128; stacks.len()];
    for sample in profile.samples() {
        weights[sample.stack as usize] += u128::from(sample.weight);
    }
    for (position, stack) in stacks.iter().enumerate().rev() {
        if let Some(caller) = stack.caller {
            weights[caller as usize] += weights[position];
        }
    }
    let rank = |stack: &u32| (Reverse(weights[*stack as usize]), *stack);
    (0..stacks.len() as u32)
        .k_smallest_by_key(MAX_STACKS, rank)
        .collect()
}

/// Weights of samples by cell and stack, in that order. Samples of stacks that are not kept count
/// for the nearest caller that is. `None` if there are more than [`MAX_ENTRIES`], and fewer stacks
/// could be kept.
fn entries(
    profile: &Profile,
    kept: &BTreeMap<u32, u32>,
    column: Nanos,
) -> Option<BTreeMap<(u64, u32), u64>> {
    let mut shown = vec![0; profile.stacks().len()];
    for (stack, position) in kept {
        shown[*stack as usize] = *position;
    }
    for (position, stack) in profile.stacks().iter().enumerate() {
        if let (0, Some(caller)) = (shown[position], stack.caller) {
            shown[position] = shown[caller as usize];
        }
    }
    let mut entries = HashMap::new();
    for sample in profile.samples() {
        let since = u128::from(sample.at.saturating_sub(profile.start()));
        let at = (since * u128::from(ROWS) / u128::from(column)) as u64;
        let sum: &mut u64 = entries
            .entry((at, shown[sample.stack as usize]))
            .or_default();
        *sum = sum.saturating_add(sample.weight);
        if entries.len() > MAX_ENTRIES && kept.len() > 3 {
            return None;
        }
    }
    Some(entries.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A profile with these samples, and what is shown of it.
    fn views(samples: &[(Nanos, &[&str])], is_run: bool, period: Option<Nanos>) -> Views {
        let mut profile = Profile::default();
        for (at, frames) in samples {
            profile.add(*at, frames.iter().copied(), 1);
        }
        Views::of(&[Shown {
            is_run,
            period,
            ..shown(&profile)
        }])
    }

    /// Deliveries of a run without a name.
    fn shown(profile: &Profile) -> Shown<'_> {
        let name = String::new();
        let unit = "deliveries".to_owned();
        Shown {
            name,
            profile,
            unit,
            is_run: true,
            period: None,
            notes: Vec::new(),
        }
    }

    #[test]
    fn a_column_is_a_second_unless_a_run_is_short_or_repeats_itself() {
        let column = |end, is_run, period| {
            let shown = views(&[(0, &["a"]), (end, &["a"])], is_run, period);
            (shown.column / 1e3, shown.profiles[0].columns)
        };
        assert_eq!(column(40 * SECOND, true, None), (1_000.0, 41));
        // A whole run in one column would show nothing.
        assert_eq!(column(465 * MILLISECOND, true, None), (10.0, 47));
        assert_eq!(column(465 * MILLISECOND, false, None), (1_000.0, 1));
        assert_eq!(
            column(465 * MILLISECOND, true, Some(105 * MILLISECOND)),
            (105.0, 5)
        );
        assert_eq!(column(5_000 * SECOND, false, None), (10_000.0, 501));
        assert!(column(Nanos::MAX, false, None).1 <= MAX_COLUMNS);
    }

    #[test]
    fn samples_of_rare_stacks_count_for_their_callers() {
        let names: Vec<String> = (0..MAX_STACKS + 10).map(|name| name.to_string()).collect();
        let mut profile = Profile::default();
        profile.add(0, ["main", "often"], 1);
        for name in &names {
            profile.add(0, ["main", name], 1);
            profile.add(0, ["main", "often"], 1);
        }
        let view = View::of(&shown(&profile), SECOND, 1);
        assert_eq!((view.callers.len(), view.more), (MAX_STACKS + 1, 12));
        assert_eq!(
            view.weights.iter().sum::<u64>(),
            profile.samples().len() as u64
        );
        assert_eq!(
            (view.stacks[0], view.weights[0]),
            (1, 12),
            "those that are left out count for `main`"
        );
        assert_eq!(view.weights[1], names.len() as u64 + 1);
    }
}
