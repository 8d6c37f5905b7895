//! Prints answers: the sentence, then the details, then how sure it is.

use huddle_kubernetes::question::{Answer, Case, Group, Verdict};
use itertools::{Itertools, chain};

use crate::console::{FAINT, GOOD, STRONG, WRONG, printable, styled, styled_name};
use crate::table::aligned;
use crate::wording::{at_most, count, counted, list, only_if, wrapped};

/// The most groups of pods of a case, and the most names of a group: of several cases, of one, and
/// of one with a single group.
const MAX_GROUPS_AND_NAMES: [(usize, usize); 3] = [(3, 5), (20, 10), (1, 200)];
const MAX_WARNINGS: usize = 5;

/// The answer as one line of JSON.
pub fn json_line(answer: &Answer, changes: Option<&[String]>, warnings: &[String]) -> String {
    let mut json =
        serde_json::to_value(answer).expect("an answer has text keys and plain values only");
    json["notices"] = warnings.into();
    if let Some(changes) = changes {
        json["changes"] = changes.into();
    }
    format!("{json}\n")
}

/// The answer in one sentence.
pub fn sentence(answer: &Answer) -> String {
    let style = match answer.verdict {
        Verdict::Yes => GOOD,
        Verdict::CannotTell => STRONG,
        Verdict::No => WRONG,
    };
    styled_name(style, &answer.answer)
}

/// The answer with everything that is behind it.
pub fn whole(answer: &Answer, changes: Option<&[String]>, warnings: &[String]) -> String {
    let mut text = format!("{}\n", sentence(answer));
    let (most_groups, most_names) = match &answer.cases[..] {
        [case] => MAX_GROUPS_AND_NAMES[if case.groups.len() == 1 { 2 } else { 1 }],
        _ => MAX_GROUPS_AND_NAMES[0],
    };
    if answer.cases.len() > 1 {
        text += &format!("\n{}", overview(&answer.cases));
    }
    for case in &answer.cases {
        // What was simulated despite a doubt is not established, so it is not shown.
        if case.groups.is_empty() || case.verdict == Verdict::CannotTell {
            continue;
        }
        let about = only_if(
            answer.cases.len() > 1,
            format!("  {}\n", styled_name(STRONG, &case.about)),
        );
        let groups = case.groups.iter().map(|found| group(found, most_names));
        let rest = |more| {
            format!(
                "  and {} more: --page and --format json have all\n",
                count(more)
            )
        };
        let outages = case.outages.iter().map(|outage| {
            let lines = wrapped(&printable(&outage.to_string()));
            lines
                .iter()
                .map(|line| format!("  {}\n", styled(WRONG, line)))
                .collect::<String>()
        });
        // The first line has named those of a single case, unless they are many.
        let is_named = answer.cases.len() == 1 && case.outages.len() <= 2;
        let outages = at_most(
            most_groups,
            outages.take(if is_named { 0 } else { usize::MAX }),
            rest,
        )
        .concat();
        text += &format!(
            "\n{about}{outages}{}",
            at_most(most_groups, groups, rest).concat()
        );
    }
    if let Some(changes) = changes {
        let head = if changes.is_empty() {
            "Nothing has changed"
        } else {
            "Changed"
        };
        text += &format!("\n  {}\n", styled(STRONG, head));
        text.extend(
            changes
                .iter()
                .map(|change| format!("  {}\n", printable(change))),
        );
    }
    let rest = |more| {
        format!(
            "{} more: --page and --format json have all.",
            counted(more, "warning")
        )
    };
    let warnings = at_most(MAX_WARNINGS, warnings.iter().cloned(), rest);
    let sure = sure(answer, &warnings)
        .into_iter()
        .flat_map(|line| wrapped(&printable(&line)));
    let sure: String = sure
        .map(|line| format!("  {}\n", styled(FAINT, line)))
        .collect();
    text + &only_if(!sure.is_empty(), format!("\n{sure}"))
}

/// A table with a row for each case.
fn overview(cases: &[Case]) -> String {
    let head = [String::new(), "safe".to_owned()];
    let names = cases[0].numbers.keys().map(|name| name.replace('_', " "));
    let rows = cases.iter().map(|case| {
        let verdict = match case.verdict {
            Verdict::Yes => "yes",
            Verdict::CannotTell => "?",
            Verdict::No => "no",
        };
        let numbers = case.numbers.iter().map(|(name, number)| {
            if case.verdict == Verdict::CannotTell && name != "nodes" {
                "?".to_owned()
            } else {
                count(*number)
            }
        });
        chain([printable(&case.about), verdict.to_owned()], numbers).collect()
    });
    aligned(
        &chain([chain(head, names).collect()], rows).collect_vec(),
        1,
    )
}

fn group(group: &Group, most_names: usize) -> String {
    let Group {
        of,
        count: number,
        total,
        state,
        why,
        nearest,
        names,
    } = group;
    let shown = at_most(most_names, names.iter().cloned(), |more| {
        format!("and {} more", count(more))
    });
    let nearest = only_if(
        !nearest.is_empty(),
        format!("nearest: {}", printable(&nearest.join("; "))),
    );
    let details = [
        printable(why),
        nearest,
        only_if(!names.is_empty(), styled_name(FAINT, &shown.join(" "))),
    ];
    let details = details
        .iter()
        .filter(|detail| !detail.is_empty())
        .flat_map(|detail| wrapped(detail));
    let head = format!(
        "  {}: {} of {} {state}\n",
        styled_name(STRONG, of),
        count(*number),
        count(*total)
    );
    details.fold(head, |text, line| text + "    " + &line + "\n")
}

/// How sure the answer is, and what could change it.
pub fn sure(
    Answer {
        question,
        orders,
        alike,
        missing,
        cases,
        verdict,
        answer,
    }: &Answer,
    warnings: &[String],
) -> Vec<String> {
    let mut lines = vec![match orders {
        1 => "The order in which pods are placed does not change this.".to_owned(),
        _ if orders == alike => {
            format!("Pods were placed in {orders} orders, and all end like this.")
        }
        _ => {
            let end = if *alike == 1 { "ends" } else { "end" };
            // Only an interrupted search gives an answer that some order speaks against.
            let others = if question.starts_with("shrink") {
                "worse"
            } else {
                "better"
            };
            format!(
                "Pods were placed in {orders} orders, and {alike} of them {end} like this. Others \
                 end {others}."
            )
        }
    }];
    if *verdict == Verdict::CannotTell {
        lines.clear();
    }
    let doubts = cases.iter().flat_map(|case| &case.doubts).unique();
    let doubts = doubts.filter(|doubt| !answer.contains(*doubt));
    let doubts = doubts
        .map(|doubt| format!("In doubt: {doubt}."))
        .collect_vec();
    lines.extend(at_most(MAX_WARNINGS, doubts.into_iter(), |more| {
        format!("{} more: --format json has all.", counted(more, "doubt"))
    }));
    if !missing.is_empty() {
        let kinds = list(missing);
        lines.push(format!(
            "There is no {kinds} here: if the cluster has any, add them to `kubectl get`."
        ));
    }
    [&lines, warnings].concat()
}
