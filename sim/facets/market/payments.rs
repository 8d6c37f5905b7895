//! What each holder pays, and what that leaves it.

use std::io;
use std::path::Path;

use huddle_problem::model::{ContainerId, Credits, Expression, Instance, RequestId};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Payment, Plan};
use huddle_record::table::Columns;
use huddle_scenario::reading::Cursor;
use indexmap::IndexMap;
use serde::{Deserialize, Serialize};

use super::history::History;
use super::vcg;

const FILE_NAME: &str = "payments.csv";

/// Up to so many container nodes, the utility of each is a metric.
const MAX_UTILITIES: usize = 1_000;

/// The container nodes whose utility is a metric. A plan has this section if its scenario says
/// anything of bids or payments.
#[derive(Debug)]
pub struct Bidders(Vec<String>);

impl Bidders {
    /// All nodes; in a large container, those that `expect` names. `at` is the scenario.
    pub fn read(at: &Cursor, plan: &Plan) -> Option<Self> {
        let has = |section: &str, key: &str| at.get(section).is_some_and(|it| it.has(key));
        let is_asked_for = apply_to(plan) || has("expect", "revenue") || has("expect", "utility");
        if !is_asked_for || !at.has("request") {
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
    /// The sum of all payments; `None` if there are none, as for an invalid outcome.
    pub revenue: Option<f64>,
    /// By how much the true revenue can be higher, if an optimum for VCG was not proven.
    pub revenue_gap: Option<f64>,
    /// By container node; 0 for one that holds nothing.
    pub utility: IndexMap<String, Option<f64>>,
    /// One for each holder, in the order of the container.
    pub payments: Vec<Account>,
}

/// The sums over all that one node holds, in credits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Account {
    /// Its name.
    pub node: String,
    /// What its request nodes are truly worth to it.
    pub value: f64,
    /// What it has acted on instead.
    pub bid: f64,
    /// What it pays; negative if it is paid.
    pub payment: f64,
    /// The value less the payment.
    pub utility: f64,
}

/// What one node holds, and has bid on that.
pub struct Holder<'a> {
    pub node: ContainerId,
    pub requests: &'a [RequestId],
    pub bid: Credits,
}

/// What each holder is charged.
pub struct Charges {
    pub amounts: Vec<Credits>,
    /// By how much they may be too low together; `None` if that is not known.
    pub gap: Option<Credits>,
}

impl Payments {
    /// The payments for an outcome. If there are none, or they are uncertain, a warning says why.
    pub(super) fn of(plan: &Plan, outcome: &Outcome, warnings: &mut Vec<String>) -> Self {
        let names = Bidders::of(plan).into_iter();
        let mut payments = Self {
            payment_rule: plan.bidding.payment.name().to_owned(),
            bid_formula: plan.bidding.bid.clone(),
            revenue: None,
            revenue_gap: None,
            utility: names.map(|name| (name.to_owned(), None)).collect(),
            payments: Vec::new(),
        };
        let request = outcome.request();
        let problem = &request.problem;
        if !request.is_checked || !request.holdings.violations(problem).is_empty() {
            return payments;
        }

        let as_bid = problem.as_bid(plan.bidding.bid.as_ref());
        let mut holders = Vec::new();
        for (&node, requests) in &request.holdings.by_node {
            let bid = worth(&as_bid, node, requests);
            holders.push(Holder {
                node,
                requests,
                bid,
            });
        }
        let exact = |amounts| Charges {
            amounts,
            gap: Some(Credits::ZERO),
        };
        let charges = match plan.bidding.payment {
            Payment::None => Ok(exact(vec![Credits::ZERO; holders.len()])),
            Payment::FirstPrice => Ok(exact(holders.iter().map(|it| it.bid).collect())),
            Payment::Vcg => vcg::charges(&as_bid, outcome.stitching(), &holders),
            Payment::Price => final_prices(outcome, &holders).map(exact),
        };
        match charges {
            Ok(charges) => {
                warnings.extend(vcg::warning(charges.gap));
                payments.settle(problem, &holders, &charges);
            }
            Err(why) => warnings.push(format!("There are no payments: {why}.")),
        }
        payments
    }

    fn settle(&mut self, problem: &Instance, holders: &[Holder], charges: &Charges) {
        self.revenue = Some(charges.amounts.iter().copied().sum::<Credits>().to_f64());
        self.revenue_gap = charges.gap.map(Credits::to_f64);
        for utility in self.utility.values_mut() {
            *utility = Some(0.0);
        }
        for (holder, &payment) in holders.iter().zip(&charges.amounts) {
            let value = worth(problem, holder.node, holder.requests);
            let account = Account {
                node: problem.container.name(holder.node).to_owned(),
                value: value.to_f64(),
                bid: holder.bid.to_f64(),
                payment: payment.to_f64(),
                utility: (value - payment).to_f64(),
            };
            if let Some(utility) = self.utility.get_mut(&account.node) {
                *utility = Some(account.utility);
            }
            self.payments.push(account);
        }
    }

    /// Writes `payments.csv`, if there are payments.
    pub(super) fn write(&self, folder: &Path) -> io::Result<()> {
        if self.revenue.is_none() {
            return Ok(());
        }
        let mut columns = Columns::<Account>::new();
        columns.text("node", |account| account.node.clone());
        columns.number("value", |account| account.value);
        columns.number("bid", |account| account.bid);
        columns.number("payment", |account| account.payment);
        columns.number("utility", |account| account.utility);
        columns.csv(folder.join(FILE_NAME))?.write(&self.payments)
    }
}

/// What these request nodes are worth to a node; with routes, in this order.
fn worth(problem: &Instance, node: ContainerId, requests: &[RequestId]) -> Credits {
    if problem.routes.is_some() {
        let route = problem.schedule(node, requests);
        return route.map_or(Credits::ZERO, |route| route.worth());
    }
    let credits = requests.iter().map(|it| problem.base_credits(node, *it));
    credits.flatten().sum()
}

fn final_prices(outcome: &Outcome, holders: &[Holder]) -> Result<Vec<Credits>, &'static str> {
    let history = outcome.sections.get::<History>();
    let of_holder = |holder: &Holder| {
        let prices = holder
            .requests
            .iter()
            .map(|it| history?.last_price(holder.node, *it));
        prices.sum::<Option<Credits>>()
    };
    let amounts: Option<Vec<Credits>> = holders.iter().map(of_holder).collect();
    amounts.ok_or("a node holds a request node for which it has recorded no price")
}
