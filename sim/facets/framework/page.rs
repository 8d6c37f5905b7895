//! What the page shows of frameworks.

use itertools::Itertools;
use serde_json::{Value, json};

use super::record::FrameworkSampleRecord;
use crate::page::{micros, rounded};

/// The jobs and hosts of a framework over time.
pub fn queue(time_series: &[FrameworkSampleRecord]) -> Value {
    let column = |of: fn(&FrameworkSampleRecord) -> Value| time_series.iter().map(of).collect_vec();
    json!({
        "at": column(|moment| micros(moment.time_ms).into()),
        "waiting": column(|moment| moment.waiting.into()),
        "running": column(|moment| moment.running.into()),
        "held": column(|moment| moment.held.into()),
        "wanted": column(|moment| moment.wanted.into()),
        "ratio": column(|moment| moment.ratio.map(rounded).into()),
        "means": {
            "waiting": column(|it| rounded(it.mean_waiting).into()),
            "running": column(|it| rounded(it.mean_running).into()),
            "held": column(|it| rounded(it.mean_held).into()),
            "wanted": column(|it| rounded(it.mean_wanted).into()),
            "ratio": column(|it| it.mean_ratio.map(rounded).into()),
        },
    })
}
