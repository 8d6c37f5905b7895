//! What each holder pays, and what that leaves it.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::LazyLock;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    Container, ContainerId, Credits, Expression, Limit, RequestId, interruption,
};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::{Payment, Plan};
use huddle_problem::wording::{count, list};
use huddle_record::table::Columns;
use huddle_scenario::reading::Cursor;
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::history::History;
use super::last_prices::LastPrices;
use super::restarts::{LastAuction, Restarts};
use super::settlement::{AuctionEnd, Settlement};
use super::vcg;

const FILE_NAME: &str = "payments.csv";

/// Up to so many container nodes, the utility of each is a metric.
const MAX_UTILITIES: usize = 1_000;

/// A warning names at most this many holders.
const MAX_NAMED: usize = 10;

/// The container nodes whose utility is a metric. A plan has this section if its scenario says
/// anything of bids or payments.
#[derive(Debug)]
pub struct Bidders(Vec<String>);

impl Bidders {
    /// All nodes; in a large container, those that `expect` names. `at` is the scenario.
    pub fn read(at: &Cursor, plan: &Plan) -> Option<Self> {
        let has = |section: &str, key: &str| at.get(section).is_some_and(|it| it.has(key));
        let is_asked_for = apply_to(plan)
            || has("expect", "revenue")
            || has("expect", "utility")
            // For jobs, facets are read before the section `bidding`.
            || at.work_reads("workload") && has("bidding", "payment");
        if !is_asked_for || !at.work_reads("bidding.payment") {
            return None;
        }
        let expected = at.get("expect").and_then(|it| it.node.get("utility"));
        let is_expected = |name: &str| expected.is_some_and(|it| it.get(name).is_some());
        let container = at.container()?;
        let names = container.names().iter();
        let names = names.filter(|name| container.len() <= MAX_UTILITIES || is_expected(name));
        Some(Self(names.map(str::to_owned).collect()))
    }

    /// Those of a plan, which may have been made in code.
    pub fn of(plan: &Plan) -> Vec<&str> {
        match plan.sections.get::<Self>() {
            Some(Self(names)) => names.iter().map(String::as_str).collect(),
            None => plan
                .instance
                .container
                .names()
                .iter()
                .take(MAX_UTILITIES)
                .collect(),
        }
    }
}

/// Whether the runs of a plan have payments and utilities.
pub fn apply_to(plan: &Plan) -> bool {
    plan.sections.get::<Bidders>().is_some()
        || plan.bidding.payment != Payment::None
        || plan.bidding.bid.is_some()
}

/// The payments of a run, as its summary has them. All amounts are in credits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Payments {
    /// The name of the rule.
    pub payment_rule: String,
    /// The formula by which nodes have bid, if not by their credits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bid_formula: Option<Expression>,
    /// Whether the bids in the accounts are standing bids.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub standing_bids: bool,
    /// Which auction the payments belong to, if faults have begun further ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_auction: Option<LastAuction>,
    /// The sum of all payments; `None` if there are none, as for an invalid outcome.
    pub revenue: Option<f64>,
    /// By how much the true revenue can be higher, if an optimum behind a margin was not proven. A market of
    /// jobs has no such key: its payments are those that nodes have agreed on.
    #[serde(default = "no_gap")]
    pub revenue_gap: Option<f64>,
    /// By container node; 0 for one that holds nothing.
    pub utility: IndexMap<String, Option<f64>>,
    /// One for each holder, in the order of the container.
    pub payments: Vec<Account>,
}

fn no_gap() -> Option<f64> {
    Some(0.0)
}

/// The sums over all that one node holds, in credits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Account {
    /// Its name.
    pub node: String,
    /// What its request nodes are truly worth to it.
    pub value: f64,
    /// What it has acted on instead; in an English auction, its standing bids.
    pub bid: f64,
    /// What it pays; negative if it is paid.
    pub payment: f64,
    /// The value less the payment.
    pub utility: f64,
    /// Whether the payment is only an estimate, since an optimum behind its margin was not proven.
    #[serde(default)]
    pub estimated: bool,
    /// Why the payment is not what its rule says, if it is not.
    #[serde(default)]
    pub limit: Option<Limit>,
}

impl Account {
    /// Whether the node has costs, and is paid for them.
    pub fn is_purchase(&self) -> bool {
        self.value < 0.0 && self.bid <= 0.0 && self.payment <= 0.0
    }

    /// Its limit, in words that follow "limited".
    pub fn limit_in_words(&self) -> Option<&'static str> {
        let limit = self.limit?;
        Some(match (limit, self.payment.partial_cmp(&self.bid)) {
            // A supplier of last resort gets second prices for what others could take.
            (Limit::Pivotal, Some(Ordering::Less)) => "in part to the bid",
            // Beside standing bids, `vcg` reads the values.
            (Limit::Pivotal | Limit::NotOptimal, Some(Ordering::Greater)) => "to the value",
            _ => limit.words(),
        })
    }
}

/// The payments for an outcome, with what the summary says of them.
#[derive(Clone, Debug)]
pub struct Settled {
    pub payments: Payments,
    pub warnings: Vec<String>,
    /// Whether any are missing since their search was interrupted.
    pub is_cut_short: bool,
}

impl Settled {
    /// Works them out, unless the outcome has them already.
    pub fn of(outcome: &Outcome) -> Self {
        if let Some(known) = outcome.sections.get::<Self>() {
            return known.clone();
        }
        let mut warnings = Vec::new();
        let payments = Payments::of(outcome, &mut warnings);
        let mut earlier = payments.last_auction.iter().flat_map(|it| &it.earlier);
        let is_any_missing =
            payments.revenue.is_none() || earlier.any(|it| it.not_computed.is_some());
        Self {
            is_cut_short: is_any_missing && interruption::is_requested(),
            payments,
            warnings,
        }
    }

    /// What each holder pays for each of its request nodes. Empty if there are no payments.
    pub fn by_request(&self, outcome: &Outcome) -> BTreeMap<(ContainerId, RequestId), f64> {
        let accounts = self.payments.payments.iter();
        last_auction(outcome).divide(accounts.map(|it| Credits::rounded(it.payment)))
    }
}

/// The end of the auction that is paid for.
fn last_auction(outcome: &Outcome) -> AuctionEnd<'_> {
    static NO_PRICES: LazyLock<LastPrices> = LazyLock::new(LastPrices::default);
    let history = outcome.sections.get::<History>();
    let prices = history.map_or_else(|| &*NO_PRICES, |history| &history.last);
    AuctionEnd {
        bidding: &outcome.run.plan.bidding,
        problem: &outcome.request().problem,
        as_noticed: prices.last_problem(outcome),
        holdings: &outcome.request().holdings,
        prices,
    }
}

impl Payments {
    /// The payments for an outcome. If there are none, or they are uncertain or limited, a warning
    /// says why.
    fn of(outcome: &Outcome, warnings: &mut Vec<String>) -> Self {
        let plan = &outcome.run.plan;
        let names = Bidders::of(plan).into_iter();
        let end = last_auction(outcome);
        let restarts = outcome.sections.get::<Restarts>();
        let mut payments = Self {
            payment_rule: plan.bidding.payment.name().to_owned(),
            bid_formula: plan.bidding.formula().cloned(),
            standing_bids: end.prices.are_standing_bids(),
            last_auction: restarts.and_then(|it| it.last_auction(outcome)),
            revenue: None,
            revenue_gap: None,
            utility: names.map(|name| (name.to_owned(), None)).collect(),
            payments: Vec::new(),
        };
        if !outcome.request().is_checked || !end.is_valid() {
            return payments;
        }
        match end.settle(vcg::WORK) {
            Ok(settlement) => {
                payments.enter(&end.problem.container, &settlement);
                warnings.extend(payments.warn_of_estimates());
                warnings.extend(warn_of_limits(&payments.payments, outcome.verdict));
            }
            Err(why) => warnings.push(format!("There are no payments: {why}.")),
        }
        payments
    }

    fn enter(&mut self, container: &Container, settlement: &Settlement) {
        self.revenue = Some(settlement.revenue().to_f64());
        self.revenue_gap = settlement.gap.map(Credits::to_f64);
        for utility in self.utility.values_mut() {
            *utility = Some(0.0);
        }
        for share in &settlement.shares {
            let account = Account {
                node: container.name(share.node).to_owned(),
                value: share.value.to_f64(),
                bid: share.bid.to_f64(),
                payment: share.limited.payment.to_f64(),
                utility: (share.value - share.limited.payment).to_f64(),
                estimated: share.is_estimated,
                limit: share.limited.limit,
            };
            if let Some(utility) = self.utility.get_mut(&account.node) {
                *utility = Some(account.utility);
            }
            self.payments.push(account);
        }
    }

    /// Whether the revenue is only an estimate.
    pub fn is_estimated(&self) -> bool {
        self.revenue.is_some() && self.revenue_gap != Some(0.0)
    }

    /// Whether holders are paid more than they pay.
    pub fn is_spending(&self) -> bool {
        self.revenue.is_some_and(|revenue| revenue < 0.0)
    }

    /// Whether the holders have costs, and are paid for them.
    pub fn is_purchase(&self) -> bool {
        let value: f64 = self.payments.iter().map(|account| account.value).sum();
        value < 0.0 && self.revenue.is_some_and(|revenue| revenue <= 0.0)
    }

    /// What people call the sum of all payments.
    pub fn name_of_total(&self) -> &'static str {
        if self.is_spending() {
            "spending"
        } else {
            "revenue"
        }
    }

    /// Says which payments are estimates, and how far they may be off.
    fn warn_of_estimates(&self) -> Option<String> {
        let estimated = self.payments.iter().filter(|it| it.estimated);
        let estimated = estimated.map(|it| it.node.as_str()).collect_vec();
        if estimated.is_empty() {
            return None;
        }
        let how_far = match self.revenue_gap {
            None => "they may be off by any amount".to_owned(),
            Some(0.0) => "their sum is exact".to_owned(),
            Some(gap) if self.is_spending() => {
                format!("the spending may be up to {gap} credits too high")
            }
            Some(gap) => format!("together, they may be up to {gap} credits too low"),
        };
        let names = names(&estimated, FILE_NAME);
        Some(format!(
            "Not all optima behind the payments were proven, so there are only estimates for \
             {names}: {how_far}."
        ))
    }

    /// Writes `payments.csv`, if there are payments.
    pub(super) fn write(&self, folder: &Path) -> io::Result<()> {
        if self.revenue.is_none() {
            return Ok(());
        }
        write_accounts(folder, &self.payments)
    }
}

/// Writes `payments.csv`.
pub(super) fn write_accounts(folder: &Path, accounts: &[Account]) -> io::Result<()> {
    let mut columns = Columns::<Account>::new();
    columns.text("node", |account| account.node.clone());
    columns.number("value", |account| account.value);
    columns.number("bid", |account| account.bid);
    columns.number("payment", |account| account.payment);
    columns.number("utility", |account| account.utility);
    columns.boolean("estimated", |account| account.estimated);
    columns.text("limit", |account| account.limit.map_or("", Limit::name));
    columns.csv(folder.join(FILE_NAME))?.write(accounts)
}

/// For each kind of limit, names the holders whose payments it has changed.
fn warn_of_limits(accounts: &[Account], verdict: Verdict) -> Vec<String> {
    let limited = accounts
        .iter()
        .filter_map(|it| Some(((it.limit?, it.limit_in_words()?), it.node.as_str())));
    let by_limit = limited.into_group_map().into_iter();
    let warning = |((limit, words), nodes): ((Limit, &str), Vec<&str>)| {
        let limited = format!(
            "The payment is limited {words} for {}",
            names(&nodes, FILE_NAME)
        );
        if limit == Limit::NotOptimal && verdict == Verdict::Exhausted {
            // An auction that has not ended says nothing of the incentives under its rule.
            format!(
                "{limited}, since the run was cut short before it had the best outcome for the bids."
            )
        } else {
            format!("{limited}, since {}. So lying may pay.", limit.cause())
        }
    };
    by_limit
        .ordered_by_key(|(limit, _)| *limit)
        .map(warning)
        .collect()
}

/// Some holders in words. The file has all of a long list.
pub(super) fn names(nodes: &[&str], file: &str) -> String {
    let named = nodes.iter().take(MAX_NAMED);
    let mut names = named.map(ToString::to_string).collect_vec();
    if nodes.len() > MAX_NAMED {
        let more = count((nodes.len() - MAX_NAMED) as u64);
        names.push(format!("{more} more in `{file}`"));
    }
    list(&names)
}
