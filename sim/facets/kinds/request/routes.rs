//! The screen that explains a task: who does it, and what it would have cost each other robot.

use crate::routes::explanation::{Cost, Rival, TaskExplanation};
use huddle_scenario::schema::calendar::clock_text;
use itertools::Itertools;

use super::screen::ruled_out;
use crate::kinds::explain::json_line;
use huddle_screen::console::{FAINT, GOOD, REMARKABLE, STRONG, printable, styled, styled_name};
use huddle_screen::table::{aligned, heads};
use huddle_screen::wording::{counted, decimal, milliseconds};

/// The explanation of one task, on routes that begin at `start_s`.
pub fn text(explanation: &TaskExplanation, start_s: f64, is_json: bool) -> String {
    if is_json {
        return json_line(explanation);
    }
    let task = styled_name(STRONG, &explanation.request);
    let mut text = match &explanation.holder {
        Some(holder) => {
            let robot = styled_name(GOOD, &holder.node);
            let [stop, starts, detour, gain, _] = cells(holder.cost, start_s);
            let effect = if holder.cost.detour.is_finite() {
                format!("it adds {detour} to the distance, and {gain} to the welfare")
            } else {
                "without it, there is no way between the other places of the route".to_owned()
            };
            format!("\n{task} is done by {robot}: stop {stop}, at {starts}; {effect}\n")
        }
        None => {
            let why = printable(explanation.undone.as_deref().unwrap_or_default());
            format!("\n{task} {}: {why}\n", styled(REMARKABLE, "stays undone"))
        }
    };
    if !explanation.ruled_out.is_empty() {
        let reasons = explanation.ruled_out.iter().map(ruled_out).join("; ");
        text += &format!("  ruled out: {reasons}\n");
    }
    if !explanation.rivals.is_empty() {
        let mut table = vec![heads(&[
            "robot",
            "stop",
            "at",
            "detour",
            "gain",
            "done after",
            "why not",
        ])];
        table.extend(explanation.rivals.iter().map(|rival| row(rival, start_s)));
        text += &aligned(&table, table[0].len());
    }
    if explanation.rivals_more > 0 {
        let more = counted(explanation.rivals_more as u64, "more robot");
        text += &format!("  {}\n", styled(FAINT, format!("and {more}; see --rivals")));
    }
    text
}

fn row(rival: &Rival, start_s: f64) -> Vec<String> {
    let cost = rival
        .cost
        .map_or_else(|| ["–"; 5].map(str::to_owned), |cost| cells(cost, start_s));
    let cells = [printable(&rival.node)].into_iter().chain(cost);
    cells.chain([printable(&rival.why)]).collect()
}

fn cells(cost: Cost, start_s: f64) -> [String; 5] {
    let starts = if start_s > 0.0 {
        clock_text(cost.starts_s)
    } else {
        milliseconds(cost.starts_s * 1e3)
    };
    [
        cost.stop.to_string(),
        starts,
        decimal(cost.detour, 3),
        decimal(cost.gain, 6),
        milliseconds((cost.ends_s - start_s) * 1e3),
    ]
}
