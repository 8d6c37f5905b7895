//! What the page shows of a market. Rows are arrays, so that tens of thousands of jobs stay small;
//! `job-market-page.js` names their fields.

use huddle_record::Recording;
use indexmap::IndexSet;
use itertools::Itertools;
use serde::Serialize;

use super::series::{Interval, Series};
use super::tables::Tables;
use super::totals::{cause, words};
use crate::page::PageData;

/// A job, its placement, a node, its value, bid and payment, how often they count, and the limit.
type Award = (u32, u64, usize, f64, f64, f64, f64, Option<usize>);

/// A job, its placement if there was one, a task, a node, its bid, its penalty, and whether it
/// preempts.
type Bid = (u32, Option<u64>, usize, usize, f64, f64, u8);

#[derive(Default, Serialize)]
struct Market<'a> {
    intervals: &'a [Interval],
    /// The names and reasons to which rows refer by position.
    texts: IndexSet<String>,
    /// For each job, its stated worth, and the bid that it has refused.
    jobs: Vec<(Option<f64>, Option<f64>)>,
    awards: Vec<Award>,
    bids: Vec<Bid>,
}

pub fn add_data(recording: &Recording, data: &mut PageData) {
    let mut market = Market::default();
    if let Some(series) = recording.sections.get::<Series>() {
        market.intervals = &series.0;
    }
    if let Some(tables) = recording.sections.get::<Tables>() {
        let texts = &mut market.texts;
        let mut text = |text: &str| match texts.get_index_of(text) {
            Some(position) => position,
            None => texts.insert_full(text.to_owned()).0,
        };
        let jobs = tables.jobs.iter();
        market.jobs = jobs
            .map(|it| (it.worth_per_s.or(it.worth), it.refused_bid))
            .collect_vec();
        for it in &tables.awards {
            let why = |limit| format!("limited {}, since {}", words(limit), cause(limit));
            let limit = it.limit.map(|limit| text(&why(limit)));
            let node = text(&it.node);
            market.awards.push((
                it.job,
                it.placement,
                node,
                it.value,
                it.bid,
                it.payment,
                it.counts,
                limit,
            ));
        }
        for it in &tables.bids {
            let (task, node) = (text(&it.task), text(&it.node));
            market.bids.push((
                it.job,
                it.placement,
                task,
                node,
                it.bid,
                it.penalty,
                it.preempts.into(),
            ));
        }
    }
    data.insert("market", &market);
}
