//! Reserves, judged by brute force and by Myerson's optimal auction.

use huddle_sim::Registry;
use huddle_sim::facets::market::Payments;
use huddle_sim::facets::views::explanation::Unstitched;
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::solver::{self, Limits, Status};
use itertools::Itertools;

use super::auction::{Auction, Reserves, Tie, position};
use super::{assert_mean, payments};
use crate::support::{Dice, cases, from_environment, plan_of_text, run, sample_size};

#[test]
fn searches_find_the_optimum_with_outside_options_and_heuristics_keep_the_reserves() {
    let ties = [Tie::None, Tie::Diff, Tie::Same, Tie::Share, Tie::Together];
    for seed in 0..cases("HUDDLE_CASES", 150) {
        let dice = &mut Dice { seed, thrown: 0 };
        let reserves = [Reserves::Some, Reserves::All][dice.below(2)];
        let auction = Auction::random(dice, reserves, &ties);
        let best = auction.best(None).1 as f64;
        for strategy in ["coalition", "contract_net"] {
            let text = auction.text(&format!("bidding: {{strategy: {strategy}}}"));
            let summary = run(&plan_of_text("auction", &text));
            assert!(summary.request().is_valid(), "{text}");
            assert_eq!(summary.request().welfare, best, "{text}");
        }

        let text = auction.text("");
        let problem = plan_of_text("auction", &text).instance;
        for solver in solver::all() {
            let solved = solver.solve(&problem, seed, Limits::steps(2_000));
            let violations = problem.reserve_violations(&solved.stitching().routes());
            assert_eq!(violations, [], "{}: {text}", solver.name);
            if ["exact", "exhaustive"].contains(&solver.name) {
                assert!(matches!(solved.status(), Status::Optimal { .. }));
                assert_eq!(solved.welfare().to_f64(), best, "{}: {text}", solver.name);
            }
        }
    }
}

#[test]
fn with_reserves_on_all_lots_vcg_equals_brute_force_and_no_lie_pays() {
    for seed in 0..cases("HUDDLE_CASES", 100) {
        let dice = &mut Dice { seed, thrown: 0 };
        let auction = Auction::random(dice, Reserves::All, &[Tie::None, Tie::Diff, Tie::Nshare]);
        let bidding = |lie: &str| {
            auction.text(&format!(
                "bidding: {{payment: vcg, bid: 'if(number == 0, {lie}, credits)'}}"
            ))
        };
        let text = bidding("credits");
        let honest = payments(&text);
        assert_eq!(honest.revenue_gap, Some(0.0));
        for account in &honest.payments {
            let added = auction.best(None).1 - auction.best(Some(position(&account.node))).1;
            assert_eq!(account.utility, added as f64, "{account:?}: {text}");
            assert_eq!(account.limit, None);
        }

        let by_lot = format!(
            "request.reserve + {} - request.cpu * {}",
            dice.below(9),
            dice.below(5)
        );
        for lie in [
            "credits + 4",
            "credits - 3",
            "-credits",
            "request.reserve",
            "50",
            &by_lot,
        ] {
            let lying = payments(&bidding(lie));
            assert!(lying.revenue.is_some(), "{lie}: {text}");
            assert!(lying.utility["n0"] <= honest.utility["n0"], "{lie}: {text}");
        }
    }
}

#[test]
fn vcg_with_a_reserve_of_one_half_earns_what_myerson_says() {
    for (bidders, expected) in [(1, 1.0 / 4.0), (2, 5.0 / 12.0), (3, 17.0 / 32.0)] {
        let revenue = |seed| {
            let text = format!(
                "version: 1
name: lot
container:
  generate: {{topology: path, nodes: {bidders}}}
  attributes: {{type: {{constant: host}}, value: {{uniform: [0, 1]}}}}
  seed: {seed}
request: {{nodes: {{x: {{type: lot, reserve: 0.5}}}}}}
mapping: {{lot: host}}
credits: value
bidding: {{payment: vcg}}"
            );
            payments(&text).revenue.unwrap()
        };
        let revenues = (0..from_environment("HUDDLE_CASES", sample_size(500)))
            .map(revenue)
            .collect_vec();
        assert_mean(&revenues, expected, &format!("{bidders} bidders"));
    }
}

/// One bidder, to which each lot is worth 30.
fn sale(request: &str, rest: &str) -> String {
    format!(
        "version: 1
name: sale
container: {{nodes: {{Ida: {{type: host, x: 0, y: 0, speed: 1, value: 30}}}}}}
request: {request}
mapping: {{lot: host}}
credits: value
{rest}"
    )
}

#[test]
fn every_strategy_accepts_a_bid_at_the_reserve_and_says_why_it_refuses_a_lower_one() {
    let lots = "{nodes: {met: {type: lot, reserve: 30, x: 1, y: 0}, \
                missed: {type: lot, reserve: 30.01, x: 2, y: 0}}}";
    let planners = ["cbba", "ssi", "exchange"].map(|strategy| (strategy, "routes: {}"));
    let others = [
        "coalition",
        "contract_net",
        "cbba",
        "classic",
        "classic_sync",
        "prices",
    ];
    for (strategy, routes) in others.map(|it| (it, "")).into_iter().chain(planners) {
        let rule = if strategy == "prices" { "price" } else { "vcg" };
        let rest = format!("bidding: {{strategy: {strategy}, payment: {rule}}}\n{routes}");
        let plan = plan_of_text("sale", &sale(lots, &rest));
        let summary = run(&plan);
        let result = summary.request();
        assert!(result.complete && result.is_valid(), "{strategy}");
        assert_eq!(result.unstitched, ["missed"], "{strategy}");
        assert_eq!(result.welfare, 0.0, "{strategy}");
        let payments: Payments = summary.sections.get().unwrap();
        assert_eq!(payments.revenue, Some(30.0), "{strategy}");
        let missed = plan.instance.request.find("missed").unwrap();
        assert_eq!(
            Unstitched::new(&plan.instance, &summary).why(missed),
            "the best bid, 30 by Ida, is below its reserve of 30.01"
        );
    }
}

#[test]
fn a_reserve_is_met_by_the_bid_and_not_by_the_credits() {
    let lot = "{nodes: {x: {type: lot, reserve: 40}}}";
    let text = sale(lot, "bidding: {payment: vcg, bid: request.reserve + 5}");
    let summary = run(&plan_of_text("sale", &text));
    assert!(summary.request().is_valid());
    assert_eq!(summary.request().welfare, -10.0);
    let payments: Payments = summary.sections.get().unwrap();
    assert_eq!(payments.utility["Ida"], Some(-10.0));
}

#[test]
fn reserves_can_be_sampled_and_changed_by_events() {
    let lots = "{nodes: {x: {type: lot, replicas: 2}}, attributes: {reserve: {constant: 12}}}";
    assert_eq!(
        payments(&sale(lots, "bidding: {payment: vcg}")).revenue,
        Some(24.0)
    );

    let lot = "{nodes: {x: {type: lot, reserve: 40}}, together: true}";
    let rest = "bidding: {payment: vcg}
events: [{at: 1s, request: {nodes: {x: {type: lot, reserve: 40}, y: {type: lot, reserve: 15}}}}]";
    assert_eq!(payments(&sale(lot, rest)).revenue, Some(55.0));
}

#[test]
fn a_reserve_that_cannot_be_honoured_is_refused_where_it_stands() {
    let task = "{nodes: {x: {type: lot, x: 1, y: 0, reserve: -5}}}";
    let three = "{nodes: {x: {type: lot, reserve: 5}, y: {type: lot, reserve: 5}, z: {type: lot}}}";
    let mistakes = [
        (
            "{nodes: {x: {type: lot, reserve: high}}}",
            "",
            "expected a number",
        ),
        (
            "{nodes: {x: {type: lot, reserve: 1, required: true}}}",
            "",
            "cannot be `required`",
        ),
        (
            task,
            "routes: {objective: distance}",
            "credits do not count",
        ),
        (task, "routes: {discount: 0.9}", "a cost would shrink"),
        (task, "routes: {}\nmission: {}", "a mission has no payments"),
        (
            three,
            "conditions: [{same: {nodes: [x, z]}}]",
            "`z` has none",
        ),
        (
            three,
            "conditions: [{same: {nodes: [x, y]}}, {spread: {nodes: [y, z], skew: 1}}]",
            "no `spread` can tie it to `z`",
        ),
        (
            "{together: true, nodes: {x: {type: lot, reserve: 5}, y: {type: lot, optional: true}}}",
            "",
            "`y` cannot be `optional`",
        ),
    ];
    let refusal = |text: &str| {
        let specs = Registry::default().specs();
        let loaded = load_text(text, "sale.yaml".as_ref(), &Overrides::default(), &specs);
        loaded.unwrap_err().to_string()
    };
    for (request, rest, expected) in mistakes {
        let refusal = refusal(&sale(request, rest));
        assert!(refusal.contains(expected), "{refusal}");
        assert!(refusal.contains("request.nodes.x.reserve"), "{refusal}");
    }
    let twice = sale(three, "").replace("credits: value", "credits: value - request.reserve");
    assert!(refusal(&twice).contains("would count twice"));
}
