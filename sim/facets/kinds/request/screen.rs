//! The screen of an explanation: who holds a request node, who could not hold it and why, and who
//! else could have.

use crate::views::explanation::{Bid, EdgePath, Explanation, Reassignment, RuledOut, Shortfall};
use huddle_record::Summary;
use itertools::Itertools;

use huddle_screen::console::{
    FAINT, GOOD, REMARKABLE, STRONG, WRONG, printable, styled, styled_name,
};
use huddle_screen::table::{aligned, heads};
use huddle_screen::wording::{at_most, count, counted, decimal, list, milliseconds, only_if};

/// The most bids in a cell; of more, the first and the last ones are shown.
const MAX_BIDS: usize = 4;

/// The most reassignments in a line.
const MAX_REASSIGNMENTS: usize = 6;

/// The most violations in the heading.
const MAX_VIOLATIONS: usize = 8;

/// What was run, whether its stitching is valid, and what the recording lacks.
pub fn heading(summary: &Summary, has_bids: bool) -> String {
    let Summary {
        seed,
        strategy,
        verdict,
        nodes,
        ..
    } = summary;
    let valid = match summary.request().valid {
        Some(true) => "valid".to_owned(),
        Some(false) => styled(WRONG, "not valid"),
        None => styled(WRONG, "not checked"),
    };
    let name = styled_name(STRONG, &summary.scenario);
    let mut lines = vec![format!(
        "{name}, seed {seed}, {strategy}: {verdict}, {valid}"
    )];
    let violations = summary.request().violations.iter().map(|violation| {
        let rule = &violation.condition;
        let over = violation.nodes.join(", ");
        printable(&format!(
            "The stitching violates `{rule}` over {over}: {}.",
            violation.message
        ))
    });
    lines.extend(at_most(MAX_VIOLATIONS, violations, |more| {
        format!("It violates {} more.", count(more))
    }));
    if verdict != "converged" {
        lines.push(
            "The run did not converge; this explains what the nodes hold at its end.".to_owned(),
        );
    }
    if !has_bids {
        lines.push("Bids were not recorded (use --record events).".to_owned());
    } else if let Some(recorded) = &summary.event_nodes {
        lines.push(format!(
            "Bids were recorded for {} of {nodes} nodes.",
            recorded.len()
        ));
    }
    lines.join("\n") + "\n"
}

/// The whole explanation of one request node.
pub fn whole(explanation: &Explanation) -> String {
    let mut lines = vec![holder(explanation)];
    lines.extend(
        explanation
            .violations
            .iter()
            .take(MAX_VIOLATIONS)
            .map(|violation| {
                let over = printable(&violation.nodes.join(", "));
                format!(
                    "this violates {} over {over}",
                    styled_name(WRONG, &violation.condition)
                )
            }),
    );
    lines.extend(explanation.paths.iter().map(path));
    let bidders = count(explanation.bidders as u64);
    let nodes = counted(explanation.nodes as u64, "container node");
    let ruled_out = explanation.ruled_out.iter().map(ruled_out).join("; ");
    let ruled_out = only_if(!ruled_out.is_empty(), format!("; ruled out: {ruled_out}"));
    lines.push(format!("{bidders} of {nodes} could hold it{ruled_out}"));
    lines.extend(explanation.reassignments.as_deref().map(reassignments));
    let shortfall = explanation.shortfall.as_ref().map(conflict);
    // A missed reserve is the whole reason, which the first line has.
    lines.extend(
        shortfall.filter(|text| explanation.why.as_deref().map(printable).as_ref() != Some(text)),
    );
    format!(
        "\n{}\n{}",
        lines.join("\n  "),
        only_if(!explanation.rivals.is_empty(), rivals(explanation))
    )
}

fn holder(
    Explanation {
        request,
        holder,
        why,
        ..
    }: &Explanation,
) -> String {
    let request = styled_name(STRONG, request);
    let Some(holder) = holder else {
        let why = printable(why.as_deref().unwrap_or_default());
        return format!("{request} is {}: {why}", styled(REMARKABLE, "unstitched"));
    };
    let last =
        only_if(!holder.bids.is_empty(), ", bid ") + &bids(&holder.bids, holder.boost.as_deref());
    let unit = if holder.credits == 1.0 {
        "credit"
    } else {
        "credits"
    };
    format!(
        "{request} is held by {}: {} {unit}{last}",
        styled_name(GOOD, &holder.node),
        decimal(holder.credits, 6)
    )
}

/// `x → y (bw 8) takes the path A–B–C, which costs 16`.
fn path(path: &EdgePath) -> String {
    let edge = &path.edge;
    let nodes = path.path.join("–");
    if path.path.len() == 1 {
        return printable(&format!("{edge} stays on {nodes}"));
    }
    let cost = decimal(path.cost, 6);
    let detour = path.detour.as_ref();
    let detour = detour.map_or_else(String::new, |why| format!(": a detour, since {why}"));
    printable(&format!(
        "{edge} takes the path {nodes}, which costs {cost}{detour}"
    ))
}

/// `7 wrong type (not a) [C, D, ...]`.
pub fn ruled_out(
    RuledOut {
        reason,
        nodes,
        names,
    }: &RuledOut,
) -> String {
    let more = only_if(*nodes > names.len(), ", ...");
    let names = only_if(!names.is_empty(), format!(" [{}{more}]", names.join(", ")));
    format!(
        "{} {}{}",
        count(*nodes as u64),
        printable(reason),
        styled_name(FAINT, &names)
    )
}

fn reassignments(all: &[Reassignment]) -> String {
    if all.is_empty() {
        return "in the leading view, no node ever held it".to_owned();
    }
    let holders = all
        .iter()
        .take(MAX_REASSIGNMENTS)
        .map(|Reassignment { to, at_ms, .. }| {
            format!(
                "{} at {}",
                printable(to.as_deref().unwrap_or("no node")),
                milliseconds(*at_ms)
            )
        });
    let more = all.len().saturating_sub(MAX_REASSIGNMENTS) as u64;
    let more = only_if(
        more > 0,
        format!("; the samples show {} more", counted(more, "change")),
    );
    format!(
        "held, in the leading view, by {}{more}",
        holders.format(", then ")
    )
}

fn conflict(shortfall: &Shortfall) -> String {
    let stitched = "it could be stitched in addition to the others";
    match shortfall {
        Shortfall::Possible => format!("{stitched}, so this stitching is not the best"),
        Shortfall::Displaced => "it could be stitched if less necessary request nodes gave way, \
                                 so this stitching is not the best"
            .to_owned(),
        Shortfall::Optional => {
            format!("{stitched}, but it is optional, so that must raise the welfare")
        }
        Shortfall::Reserve { why } => printable(why),
        Shortfall::Unknown => format!("whether {stitched} was not decided"),
        Shortfall::Conflict { demands, .. } if demands.is_empty() => {
            "no container node is there to hold it, or all credits for it are out of range"
                .to_owned()
        }
        Shortfall::Conflict {
            demands,
            smallest,
            tied_to,
        } => {
            let tied = only_if(
                !tied_to.is_empty(),
                format!("a condition ties it to {}; ", printable(&list(tied_to))),
            );
            let fewest = only_if(*smallest, " (the smallest conflict)");
            format!(
                "{tied}with the other stitches, these demands conflict{fewest}: {}",
                printable(&list(demands))
            )
        }
    }
}

/// A table of the rivals, and how many are not shown: those with as many credits as the last one,
/// and those with fewer.
fn rivals(explanation: &Explanation) -> String {
    let mut table = vec![heads(&["node", "credits", "bid", "why not"])];
    table.extend(explanation.rivals.iter().map(|rival| {
        let bid = match rival.bids.as_slice() {
            [] => if rival.bids_recorded {
                "no bid"
            } else {
                "not recorded"
            }
            .to_owned(),
            all => bids(all, rival.boost.as_deref()),
        };
        vec![
            printable(&rival.node),
            decimal(rival.credits, 6),
            bid,
            printable(&rival.why),
        ]
    }));
    if explanation.rivals.iter().all(|rival| rival.bids.is_empty()) {
        for row in &mut table {
            row.remove(2);
        }
    }
    let table = aligned(&table, table[0].len());
    let equal = explanation.rivals_more_equal as u64;
    let rest = match (equal, explanation.rivals_more as u64 - equal) {
        (0, 0) => return table,
        (0, fewer) => format!("and {} with fewer credits", counted(fewer, "node")),
        (_, 0) => format!("and {} with as many credits", counted(equal, "node")),
        (_, fewer) => {
            format!(
                "and {} with as many credits, {} with fewer",
                counted(equal, "node"),
                count(fewer)
            )
        }
    };
    format!("{table}  {}\n", styled(FAINT, rest))
}

/// The bids in time order, and how the last one follows from the credits.
fn bids(bids: &[Bid], boost: Option<&str>) -> String {
    let last = bids.iter().rposition(|bid| bid.credits.is_some());
    let text = |(position, bid): (usize, &Bid)| match (
        bid.credits,
        boost.filter(|_| Some(position) == last),
    ) {
        (None, _) => "withdrawn".to_owned(),
        (Some(credits), Some(boost)) => format!("{} = credits × {boost}", decimal(credits, 6)),
        (Some(credits), None) => decimal(credits, 6),
    };
    let mut texts = bids.iter().enumerate().map(text).dedup().collect_vec();
    if texts.len() > MAX_BIDS {
        texts.splice(1..=texts.len() - MAX_BIDS, ["...".to_owned()]);
    }
    texts.join(", ")
}
