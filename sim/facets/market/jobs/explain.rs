//! The deal of one job in words: the bids that decided it, its worth, and who is paid what.

use huddle_problem::model::{Credits, Limit};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Payment, Per, Plan};
use huddle_problem::workload::outcome::JobRecord;
use huddle_problem::workload::{Deal, Kind, Offer, Share};
use huddle_screen::console::printable;
use huddle_screen::table::{aligned, heads};
use huddle_screen::wording::{amount, at_most, only_if};
use itertools::Itertools;
use serde_json::{Value, json};

use super::ledger::{Ledger, in_credits, times};
use super::totals::{cause, words};

/// The most nodes whose payments are on the screen.
const MAX_SHARES: usize = 20;

/// The last deal of a job, whether it was made or too expensive.
pub struct Terms<'a> {
    plan: &'a Plan,
    record: &'a JobRecord,
    kind: &'a Kind,
    deal: &'a Deal,
    /// What the nodes of all its placements have paid together, and how often amounts have counted.
    paid: Option<(f64, f64)>,
}

impl<'a> Terms<'a> {
    /// `None` if there is no market, or nobody has bid in the last attempt.
    pub fn of(outcome: &'a Outcome, job: usize) -> Option<Self> {
        let plan = &outcome.run.plan;
        let record = &outcome.jobs().jobs[job];
        let placements = outcome.sections.get::<Ledger>()?.of_job(job);
        let counts = placements.iter().filter_map(|it| it.counts).sum1();
        let paid = placements.iter().flat_map(|it| it.paid());
        let paid = in_credits(paid.map(|(_, amounts)| amounts.payment).sum());
        Some(Self {
            plan,
            record,
            kind: &plan.workload()?.kinds[record.job.kind as usize],
            deal: record.deal.as_deref()?,
            paid: counts.map(|counts| (paid, times(counts))),
        })
    }

    /// For `--format json`, with the signs of the files.
    pub fn json(&self) -> Value {
        let container = &self.plan.instance.container;
        let bid = |offer: &Offer| {
            json!({
                "task": self.task(offer),
                "node": container.name(offer.node),
                "bid": offer.bid.to_f64(),
                "penalty": offer.penalty.to_f64(),
                "preempts": offer.preempts,
            })
        };
        let share = |share: &Share| {
            json!({
                "node": container.name(share.node),
                "value": share.value.to_f64(),
                "bid": share.bid.to_f64(),
                "payment": share.payment.to_f64(),
                "margin": share.margin.map(Credits::to_f64),
                "limit": share.limit.map(Limit::name),
            })
        };
        let shares = self.deal.shares.iter().filter(|_| self.is_made());
        json!({
            "worth": self.record.job.worth.map(Credits::to_f64),
            "bids": self.deal.offers.iter().map(bid).collect_vec(),
            "payments": shares.map(share).collect_vec(),
            "too_expensive_by": self.excess().map(Credits::to_f64),
            "payment": self.paid.map(|(payment, _)| payment),
        })
    }

    /// Indented lines, with at most this many bids on each task.
    pub fn text(&self, rivals: usize) -> String {
        let worth = match self.record.job.worth {
            Some(worth) => format!("It is worth {} to its owner.", self.shown(worth)),
            None => "It states no worth, so it accepts any bid.".to_owned(),
        };
        let mut lines = vec![worth];
        if self.is_made() {
            let shares = self.deal.shares.iter().map(|share| self.payment(share));
            lines.extend(at_most(MAX_SHARES, shares, |_| "...".to_owned()));
        } else if let Some(excess) = self.excess() {
            lines.push(format!(
                "The cheapest placement asked for {}, which is too expensive by {}.",
                self.shown(Credits::ZERO - self.deal.bid()),
                self.shown(excess)
            ));
        } else {
            lines.push("Its protocol has found it too expensive.".to_owned());
        }
        if self.kind.has_path_costs() {
            lines.push("Placements are compared with the `link_cost` of their paths.".to_owned());
        }
        if let Some((payment, seconds)) = self.paid.filter(|_| self.is_rate()) {
            let verb = if payment > 0.0 { "is paid" } else { "pays" };
            let (payment, seconds) = (amount(payment.abs()), amount(seconds));
            lines.push(format!(
                "In all, its owner {verb} {payment} for {seconds} s."
            ));
        }
        let lines = lines.iter().map(|line| format!("  {line}\n"));
        self.bids(rivals) + &lines.collect::<String>()
    }

    fn is_made(&self) -> bool {
        self.record.started.is_some()
    }

    fn is_rate(&self) -> bool {
        self.plan.bidding.per == Per::Second
    }

    /// By how much the bids exceed the worth, if they do.
    fn excess(&self) -> Option<Credits> {
        let excess = Credits::ZERO - self.deal.bid() - self.record.job.worth?;
        (excess > Credits::ZERO).then_some(excess)
    }

    fn task(&self, offer: &Offer) -> &str {
        &self.kind.request.nodes[usize::from(offer.task)].name
    }

    fn shown(&self, credits: Credits) -> String {
        amount(credits.to_f64()) + &only_if(self.is_rate(), " per second")
    }

    fn bids(&self, rivals: usize) -> String {
        let offers = &self.deal.offers;
        if offers.is_empty() {
            return String::new();
        }
        let are_costs = offers.iter().all(|offer| offer.bid <= Credits::ZERO);
        let sign = if are_costs { -1.0 } else { 1.0 };
        let mut table = vec![heads(&[
            "task",
            "node",
            if are_costs { "asks" } else { "bids" },
            "",
        ])];
        let by_task = offers.chunk_by(|one, other| one.task == other.task);
        for offer in by_task.flat_map(|offers| offers.iter().take(rivals)) {
            let remark = if offer.preempts {
                "if it preempts".to_owned()
            } else if offer.penalty < Credits::ZERO {
                format!("soft conditions add {}", amount(-offer.penalty.to_f64()))
            } else {
                let penalty = amount(offer.penalty.to_f64());
                only_if(
                    offer.penalty != Credits::ZERO,
                    format!("soft conditions cost {penalty}"),
                )
            };
            table.push(vec![
                printable(self.task(offer)),
                printable(self.plan.instance.container.name(offer.node)),
                amount(sign * offer.bid.to_f64() + 0.0),
                remark,
            ]);
        }
        if self.kind.demands.len() == 1 {
            for row in &mut table {
                row.remove(0);
            }
        }
        let names = table[0].len() - 2;
        format!(
            "  the best of the bids that were received:\n{}",
            aligned(&table, names)
        )
    }

    fn payment(&self, share: &Share) -> String {
        let node = printable(self.plan.instance.container.name(share.node));
        let (verb, payment) = if share.payment > Credits::ZERO {
            ("pays", share.payment)
        } else {
            ("is paid", Credits::ZERO - share.payment)
        };
        let gain = share.bid - share.payment;
        let is_alone = self.deal.shares.len() == 1;
        let why = match (share.limit, self.plan.bidding.payment) {
            (Some(limit), _) => format!("limited {}, since {}", words(limit), cause(limit)),
            (None, Payment::Vcg) if share.margin == Some(gain) => format!(
                "its bid {} the {} by which it beats the best placement without it",
                if share.bid > Credits::ZERO {
                    "less"
                } else {
                    "and"
                },
                amount(gain.to_f64())
            ),
            (None, Payment::Vcg) if is_alone => match share.margin {
                None => "the whole worth, since no rival bid was within it".to_owned(),
                Some(margin) => format!(
                    "the whole worth, since it beats the best placement without it by {}",
                    amount(margin.to_f64())
                ),
            },
            (None, Payment::Vcg) => "its bid and all that the bids leave of the worth".to_owned(),
            (None, Payment::Price) => "the price that the protocol has set".to_owned(),
            (None, _) => "its bid".to_owned(),
        };
        format!("{node} {verb} {}: {why}.", self.shown(payment))
    }
}
