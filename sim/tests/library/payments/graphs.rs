//! Random auctions under capacities, resources and every hard condition. Unlike those of `auction`,
//! they are too large for brute force, and can be joined and scaled.

use std::collections::BTreeMap;
use std::fmt::Write;

use huddle_sim::Registry;
use huddle_sim::plan::Plan;
use huddle_sim::scenario::{Overrides, load_text};
use itertools::Itertools;

use super::auction::Reserves;
use crate::support::Dice;

/// The signs of all values and reserves.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trade {
    Sale,
    Purchase,
    Mixed,
}

/// What a random auction is like.
#[derive(Clone, Copy)]
pub struct Shape {
    pub bidders: usize,
    pub lots: usize,
    pub trade: Trade,
    pub reserves: Reserves,
    /// Whether there are capacities and conditions. If not, each lot is an auction by itself.
    pub is_coupled: bool,
    /// The number of different amounts. With many, no two stitchings are equally good.
    pub amounts: usize,
}

impl Shape {
    /// 2 to 5 bidders, and 1 to 5 lots.
    pub fn random(dice: &mut Dice, is_coupled: bool, amounts: usize) -> Self {
        Self {
            bidders: 2 + dice.below(4),
            lots: 1 + dice.below(5),
            trade: [Trade::Sale, Trade::Purchase, Trade::Mixed][dice.below(3)],
            reserves: [Reserves::None, Reserves::Some, Reserves::All][dice.below(3)],
            is_coupled,
            amounts,
        }
    }

    pub fn amount(&self, dice: &mut Dice) -> i64 {
        let size = dice.below(self.amounts) as i64;
        match self.trade {
            Trade::Sale => size,
            Trade::Purchase => -size,
            Trade::Mixed => size - self.amounts as i64 / 2,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Lot {
    pub name: String,
    /// By the bidders that can take it.
    pub values: BTreeMap<String, i64>,
    pub reserve: Option<i64>,
    /// Further keys, each after a comma.
    pub keys: String,
}

/// The nodes form a path.
#[derive(Clone, Debug, Default)]
pub struct Graphs {
    /// Each with its attributes.
    pub nodes: Vec<(String, String)>,
    pub lots: Vec<Lot>,
    conditions: Vec<String>,
}

impl Graphs {
    /// One that Huddle accepts. All its names begin with `prefix`.
    pub fn random(dice: &mut Dice, shape: &Shape, prefix: &str) -> Self {
        loop {
            let graphs = Self::attempt(dice, shape, prefix);
            // Reserves do not go with every condition.
            match graphs.load("") {
                Ok(_) => return graphs,
                Err(refusal) => assert!(refusal.contains("reserve"), "{refusal}"),
            }
        }
    }

    fn attempt(dice: &mut Dice, shape: &Shape, prefix: &str) -> Self {
        let mut graphs = Self::default();
        for bidder in 0..shape.bidders {
            let mut attributes = format!("type: host, zone: {}", dice.below(3));
            if shape.is_coupled && dice.below(2) == 0 {
                let _ = write!(attributes, ", slots: {}", 1 + dice.below(shape.lots));
            }
            let cpu = 3 + dice.below(3 * shape.lots);
            let _ = write!(attributes, ", cpu: {cpu}");
            graphs
                .nodes
                .push((format!("{prefix}n{bidder}"), attributes));
        }
        for lot in 0..shape.lots {
            let sure = dice.below(shape.bidders);
            let mut values = BTreeMap::new();
            for (bidder, (name, _)) in graphs.nodes.iter().enumerate() {
                if bidder == sure || dice.below(3) > 0 {
                    values.insert(name.clone(), shape.amount(dice));
                }
            }
            let has_reserve = match shape.reserves {
                Reserves::None => false,
                Reserves::Some => dice.below(2) == 0,
                Reserves::All => true,
            };
            let mut keys = String::new();
            if shape.is_coupled {
                keys = format!(", demand: {{cpu: {}}}", 1 + dice.below(4));
                match dice.below(8) {
                    0 if !has_reserve => keys += ", required: true",
                    1 if !has_reserve => keys += ", optional: true",
                    _ => {}
                }
            }
            graphs.lots.push(Lot {
                name: format!("{prefix}r{lot}"),
                values,
                reserve: has_reserve.then(|| shape.amount(dice)),
                keys,
            });
        }
        if shape.is_coupled && shape.lots > 1 {
            for _ in 0..dice.below(3) {
                graphs.add_condition(dice);
            }
        }
        graphs
    }

    fn add_condition(&mut self, dice: &mut Dice) {
        let first = dice.below(self.lots.len() - 1);
        let lots = self.lots[first..].iter().take(2 + dice.below(2));
        let nodes = lots.map(|lot| &lot.name).join(", ");
        let (kind, keys) = [
            ("same", ""),
            ("diff", ""),
            ("share", ", attribute: zone"),
            ("nshare", ", attribute: zone"),
            ("at_most", ", attribute: zone, count: 2"),
            ("spread", ", attribute: zone, skew: 1"),
            ("spread", ", attribute: zone, values: [0, 1, 2], skew: 1"),
        ][dice.below(7)];
        let condition = format!("{kind}: {{nodes: [{nodes}]{keys}}}");
        self.conditions.push(condition);
    }

    /// Both in one container. They share no bidder, condition or capacity.
    pub fn joined(&self, other: &Self) -> Self {
        Self {
            nodes: [&self.nodes[..], &other.nodes].concat(),
            lots: [&self.lots[..], &other.lots].concat(),
            conditions: [&self.conditions[..], &other.conditions].concat(),
        }
    }

    /// With all money multiplied.
    pub fn scaled(&self, factor: i64) -> Self {
        let mut scaled = self.clone();
        for lot in &mut scaled.lots {
            for amount in lot.values.values_mut().chain(&mut lot.reserve) {
                *amount *= factor;
            }
        }
        scaled
    }

    pub fn is_accepted(&self) -> bool {
        self.load("").is_ok()
    }

    /// The plan, with these keys in its section `bidding`.
    pub fn plan(&self, bidding: &str) -> Plan {
        self.load(bidding).unwrap_or_else(|why| panic!("{why}"))
    }

    fn load(&self, bidding: &str) -> Result<Plan, String> {
        let specs = Registry::default().specs();
        let text = self.text(bidding);
        let loaded = load_text(&text, "graphs.yaml".as_ref(), &Overrides::default(), &specs);
        loaded.map_err(|diagnostics| diagnostics.to_string())
    }

    pub fn text(&self, bidding: &str) -> String {
        let mut text = "version: 1\nname: graphs\ncontainer:\n  nodes:\n".to_owned();
        for (name, attributes) in &self.nodes {
            let _ = writeln!(text, "    {name}: {{{attributes}}}");
        }
        let pairs = self.nodes.iter().tuple_windows();
        let edges = pairs.map(|((one, _), (other, _))| format!("[{one}, {other}]"));
        let _ = writeln!(
            text,
            "  edges: [{}]\nrequest:\n  nodes:",
            edges.format(", ")
        );
        for lot in &self.lots {
            let Lot { name, keys, .. } = lot;
            let only = lot.values.keys().join(", ");
            let scores = lot.values.iter();
            let scores = scores
                .map(|(node, value)| format!("{node}: {value}"))
                .join(", ");
            let reserve = lot.reserve.map(|it| format!(", reserve: {it}"));
            let reserve = reserve.unwrap_or_default();
            let _ = writeln!(
                text,
                "    {name}: {{type: lot, only: [{only}], scores: {{{scores}}}{reserve}{keys}}}"
            );
        }
        if self.nodes.iter().any(|(_, it)| it.contains("slots")) {
            text += "capacity: {attribute: slots}\n";
        }
        text + &format!(
            "conditions: [{}]
mapping: {{lot: host}}
resources: {{cpu: {{}}}}
network: {{latency: 1ms}}
bidding: {{{bidding}}}\n",
            self.conditions.join(", ")
        )
    }
}
