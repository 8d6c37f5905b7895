//! Explains a request whose run cannot be reproduced, from the reasons that were recorded with it.

use huddle_record::Recording;
use huddle_screen::console::printable;
use itertools::Itertools;
use serde_json::json;

use crate::kinds::explain::{Answers, Question, Unexplained, ensure, json_line, only_recorded};
use crate::views::explanation::reasons;

/// Shows what the folder says about the request nodes. `cause` is why no more can be said.
pub fn explain(
    recording: &Recording,
    cause: &str,
    question: &Question,
    answers: &mut dyn Answers,
) -> Result<(), Unexplained> {
    only_recorded(cause, answers);
    let result = recording.summary.request();
    let all = result.stitching.keys().chain(&result.unstitched);
    let all = all.cloned().collect_vec();
    let names = if question.names.is_empty() {
        &all
    } else {
        question.names
    };
    let all_reasons = reasons::of_recording(recording);
    for name in names {
        ensure!(
            all.contains(name),
            "no request node {name:?}; the request has {}",
            all.iter().take(20).join(", ")
        );
        let holder = result.stitching.get(name);
        let why = recording.unstitched.get(name);
        let reasons = all_reasons.get(name).into_iter().flatten();
        let rivals = reasons.clone().take(question.max_rivals());
        let more = reasons.count().saturating_sub(question.max_rivals());
        if question.is_json {
            let rivals = rivals.map(|(node, why)| json!({"node": node, "why": why}));
            answers.show(&json_line(&json!({
                "request": name,
                "recorded": true,
                "valid": result.valid,
                "holder": holder.map(|node| json!({"node": node})),
                "why": why,
                "rivals": rivals.collect_vec(),
                "rivals_more": more,
            })))?;
            continue;
        }
        let mut lines = vec![match holder {
            Some(node) => format!("{name} is held by {node}"),
            None => format!("{name} is not stitched"),
        }];
        lines.extend(why.map(|why| format!("  {why}")));
        lines.extend(rivals.map(|(node, why)| format!("  not {node}: {why}")));
        if more > 0 {
            lines.push(format!("  and {more} more; see --rivals"));
        }
        answers.show(&lines.iter().map(|line| printable(line) + "\n").join(""))?;
    }
    Ok(())
}
