//! Explains jobs whose run cannot be reproduced, from the reasons that were recorded with it.

use std::path::Path;

use huddle_problem::model::order::OrderSlice;
use huddle_record::jobs::StoredJob;
use huddle_screen::console::printable;
use huddle_screen::wording::only_if;
use serde_json::json;

use super::explain::MAX_JOBS_OF_KIND;
use crate::kinds::explain::{Answers, Question, Unexplained, ensure, json_line, only_recorded};

/// Shows what the folder says about the jobs. `cause` is why no more can be said.
pub fn explain(
    folder: &Path,
    cause: &str,
    question: &Question,
    answers: &mut dyn Answers,
) -> Result<(), Unexplained> {
    ensure!(
        folder.join(StoredJob::FILE_NAME).exists(),
        "no job can be explained: the run has recorded only its summary, and {}",
        printable(cause.trim_end())
    );
    only_recorded(cause, answers);
    ensure!(
        !question.names.is_empty(),
        "name the jobs to explain, by their numbers as in jobs.csv"
    );
    let jobs = StoredJob::read_all(folder).map_err(Unexplained::refused)?;
    for name in question.names {
        let mut found = match name.parse().ok().and_then(|job: usize| jobs.get(job)) {
            Some(job) => vec![job],
            None => jobs.iter().filter(|job| job.kind == *name).collect(),
        };
        ensure!(
            !found.is_empty(),
            "there is no job `{name}`; name jobs by their numbers as in jobs.csv, or by their kind"
        );
        // Those without a place come first.
        found.order_by_key(|job| job.why.is_none());
        for job in found.into_iter().take(MAX_JOBS_OF_KIND) {
            answers.show(&of_job(job, question.is_json))?;
        }
    }
    Ok(())
}

fn of_job(stored: &StoredJob, is_json: bool) -> String {
    let StoredJob {
        job,
        kind,
        state,
        nodes,
        why,
    } = stored;
    if is_json {
        return json_line(&json!({
            "job": job,
            "recorded": true,
            "kind": kind,
            "state": state,
            "nodes": nodes,
            "why": why,
        }));
    }
    let place = only_if(!nodes.is_empty(), format!(" on {nodes}"));
    let mut text = printable(&format!("job {job} ({kind}): {state}{place}")) + "\n";
    if let Some(why) = why {
        text += &format!("  {}\n", printable(why));
    }
    text
}
