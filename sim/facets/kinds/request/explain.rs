//! Why each request node of a run is stitched as it is.

use std::time::{Duration, Instant};

use huddle_problem::plan::{Plan, RuntimeKind, SECOND};
use huddle_record::{FormatVersion, Summary};
use huddle_screen::wording::{count, milliseconds};

use super::{RequestKind, recorded, routes, screen};
use crate::kinds::explain::{
    Answers, ENDS_DIFFERENTLY, Question, StoredRun, Unexplained, ensure, json_line,
};
use crate::kinds::repeat;
use crate::routes::explanation::TaskExplainer;
use crate::views::explanation::{ExplainError, Explainer, Mismatch, Settings};
use crate::views::summary::summarise;

/// If explanations will take longer than this, a warning says how to get them sooner.
const PATIENCE: Duration = Duration::from_secs(60);

/// A run of a request with more messages takes too long to be repeated for an explanation.
const MAX_REPEATED_MESSAGES: u64 = 1_000_000;

/// Whether an earlier release recorded a request that this one would stitch or judge differently.
fn has_other_rules(kind: &RequestKind, plan: &Plan, summary: &Summary) -> bool {
    let can_repeat = plan.run.runtime == RuntimeKind::Virtual
        && !summary.partial
        && summary.messages <= MAX_REPEATED_MESSAGES;
    // A release that did not say how it read its tables may have read them differently.
    let is_current = summary.format_version == FormatVersion::CURRENT
        && (plan.tables.is_empty() || !summary.tables.is_empty());
    if is_current || !can_repeat {
        return false;
    }
    let Ok(outcome) = repeat(kind, plan, summary.seed) else {
        return true;
    };
    let before = summary.request();
    let now = summarise(plan, &outcome);
    before.stitching != now.stitching
        || before.valid != now.valid
        || before.complete != now.complete
}

pub fn explain(
    kind: &RequestKind,
    stored: &StoredRun,
    question: &Question,
    answers: &mut dyn Answers,
) -> Result<(), Unexplained> {
    let recording = stored.recording;
    let recorded = |cause: &str, answers: &mut dyn Answers| {
        recorded::explain(recording, cause, question, answers)
    };
    let strategy = recording.summary.strategy.as_str();
    let routing = kind.table.able_to(|it| it.finds_route());
    ensure!(
        !routing.contains(&strategy),
        "`{strategy}` finds a route, and no node competes for a step; report.html of the run shows \
         what each step is worth"
    );
    if recording.summary.has_routes() {
        question.refuse_searches("a task is explained by what it would add to each route")?;
    }
    let settings = Settings {
        rivals: question.max_rivals(),
        alternatives: question.alternatives.unwrap_or(5),
        after_valid_moves: question.is_json,
        time: question.exact_limit,
    };
    let plan = match (stored.load)(None) {
        Ok(plan) => plan,
        Err(cause) => return recorded(&cause, answers),
    };
    let plan = match crate::bidders::as_recorded(&plan, &recording.summary) {
        Ok(plan) => plan,
        Err(cause) => return recorded(&cause, answers),
    };
    let explainer = match Explainer::new(&plan, recording, settings) {
        Ok(explainer) => explainer,
        // No change of rules renames a node, so the folder is damaged.
        Err(error @ ExplainError::OtherPlan(Mismatch::ContainerNode(_)))
            if recording.summary.format_version == FormatVersion::CURRENT =>
        {
            return Err(Unexplained::refused(error));
        }
        Err(error) => return recorded(&error.to_string(), answers),
    };
    if has_other_rules(kind, &plan, &recording.summary) {
        return recorded(ENDS_DIFFERENTLY, answers);
    }
    let named: Result<Vec<_>, _> = question
        .names
        .iter()
        .map(|name| explainer.find(name))
        .collect();
    let named = named.map_err(Unexplained::refused)?;
    let mut tasks = None;
    if recording.summary.has_routes() {
        match TaskExplainer::new(explainer.problem(), &recording.summary) {
            Ok(explainer) => tasks = Some(explainer),
            Err(error) => return recorded(&ExplainError::from(error).to_string(), answers),
        }
    }
    if !question.is_json {
        // Tasks are explained without bids.
        let has_bids = recording.bids.is_some() || tasks.is_some();
        answers.show(&screen::heading(&recording.summary, has_bids))?;
    }
    let write = if question.is_json {
        json_line
    } else {
        screen::whole
    };
    let requests = if named.is_empty() {
        explainer.requests().collect()
    } else {
        named
    };
    let start_s = explainer.problem().start_of_routes() as f64 / SECOND as f64;
    let begun = Instant::now();
    let mut has_warned = false;
    for (done, request) in (1..).zip(&requests) {
        let text = match &tasks {
            Some(tasks) => routes::text(
                &tasks.explain(*request, question.max_rivals()),
                start_s,
                question.is_json,
            ),
            None => write(&explainer.explain(*request)),
        };
        answers.show(&text)?;
        let left = begun.elapsed() / done * (requests.len() as u32 - done);
        if left > PATIENCE && !std::mem::replace(&mut has_warned, true) {
            let time = milliseconds(left.as_secs() as f64 * 1e3);
            let advice = "name those that you need, or give --alternatives 0";
            answers.remark(&format!(
                "warning: the other request nodes may take {time}; {advice}\n"
            ));
        }
    }
    if explainer.cut_short() > 0 {
        let searches = count(explainer.cut_short() as u64);
        let advice = match question.exact_limit {
            Some(_) => "give a longer --exact-limit",
            None => "name fewer request nodes, or give each search time with --exact-limit",
        };
        answers.remark(&format!(
            "note: {searches} of the searches for other stitchings ended without a proof; {advice}\n"
        ));
    }
    Ok(())
}
