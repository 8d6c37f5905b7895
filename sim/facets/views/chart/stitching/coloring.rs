//! Which attribute colours the container nodes, and how.

use huddle_problem::model::order::OrderItems;
use huddle_record::{GraphNode, GraphRecord};
use itertools::Itertools;
use serde_json::Value;

use crate::geometry::range;
use crate::layout::map;
use crate::legend::{self, Legend};
use crate::style::{self, Color, LABEL};
use crate::wording::amount;

/// The colour of nodes without the attribute that colours the others.
const WITHOUT_VALUE: Color = style::rgb(0xc4c4c4);

/// The colours of labels. Vermillion is left to the rings around holders.
const LABEL_COLORS: [Color; 6] = {
    let [blue, orange, green, purple, sky, _, yellow] = style::KINDS;
    [blue, orange, green, purple, sky, yellow]
};

/// The colours of the nodes of a drawing.
#[derive(Clone)]
pub struct Coloring<'a> {
    attribute: &'a str,
    scale: Scale,
    /// Whether some node lacks the attribute.
    has_gaps: bool,
}

#[derive(Clone)]
enum Scale {
    /// From the least amount to the greatest.
    Amounts(f64, f64),
    /// A few values that are no numbers, in order.
    Labels(Vec<String>),
}

impl<'a> Coloring<'a> {
    /// By the first attribute that decides the stitching and tells the nodes apart; or else by `rank`,
    /// or by the first one with numbers. Coordinates have their place already. `None` if there is none.
    pub fn choose(graph: &'a GraphRecord, nodes: &[&'a GraphNode]) -> Option<Self> {
        let coordinates = map::coordinates(nodes)
            .map(|(names, _)| names.to_vec())
            .unwrap_or_default();
        let deciding = graph.deciding_attributes.iter().map(String::as_str);
        let deciding = deciding
            .filter(|name| !coordinates.contains(name))
            .filter_map(|name| Self::by(name, nodes))
            .find(Self::tells_apart);
        let first_number = || {
            let all = nodes.iter().flat_map(|node| &node.attributes);
            let numeric = all.filter(|(_, value)| value.is_number());
            let names = numeric.map(|(name, _)| name.as_str());
            Self::by(names.filter(|it| !coordinates.contains(it)).min()?, nodes)
        };
        deciding
            .or_else(|| Self::by("rank", nodes))
            .or_else(first_number)
    }

    /// `None` if no node has the attribute, or it has too many labels.
    fn by(attribute: &'a str, nodes: &[&GraphNode]) -> Option<Self> {
        let amounts = nodes.iter().filter_map(|node| amount_of(node, attribute));
        let scale = if let Some((low, high)) = range(amounts) {
            Scale::Amounts(low, high)
        } else {
            let labels = nodes.iter().filter_map(|node| label_of(node, attribute));
            let labels = labels.unique().ordered().collect_vec();
            if labels.is_empty() || labels.len() > LABEL_COLORS.len() {
                return None;
            }
            Scale::Labels(labels)
        };
        let mut coloring = Self {
            attribute,
            scale,
            has_gaps: false,
        };
        coloring.has_gaps = nodes.iter().any(|node| coloring.own_color(node).is_none());
        Some(coloring)
    }

    fn tells_apart(&self) -> bool {
        self.has_gaps
            || match &self.scale {
                Scale::Amounts(low, high) => low < high,
                Scale::Labels(labels) => labels.len() > 1,
            }
    }

    /// The colour of a node under some colouring, or under none.
    pub fn color(coloring: Option<&Self>, node: &GraphNode) -> Color {
        let own = coloring.and_then(|it| it.own_color(node));
        own.unwrap_or(WITHOUT_VALUE)
    }

    fn own_color(&self, node: &GraphNode) -> Option<Color> {
        match &self.scale {
            Scale::Amounts(low, high) => {
                let amount = amount_of(node, self.attribute)?;
                Some(style::sequential(amount, (*low, *high)))
            }
            Scale::Labels(labels) => {
                let label = label_of(node, self.attribute)?;
                Some(LABEL_COLORS[labels.binary_search(&label).ok()?])
            }
        }
    }

    /// Explains the colours.
    pub fn add_keys(&self, legend: &mut Legend<'_>) {
        let name = LABEL.shorten(self.attribute, 150.0);
        match self.scale {
            Scale::Amounts(low, high) => {
                let ends = [format!("{name} {}", amount(low)), amount(high)];
                if low < high {
                    legend.add("", legend::scale_width(&ends), |scene, key| {
                        legend::draw_scale(scene, key, &ends);
                    });
                } else {
                    legend.add_color(&ends[0], style::sequential(low, (low, high)));
                }
            }
            Scale::Labels(ref labels) => {
                for (label, color) in labels.iter().zip(LABEL_COLORS) {
                    let label = LABEL.shorten_among(label, labels, 100.0);
                    legend.add_color(&format!("{name} {label}"), color);
                }
            }
        }
        if self.has_gaps {
            legend.add_color(&format!("no {name}"), WITHOUT_VALUE);
        }
    }
}

/// An attribute of a node, if it is a finite number.
pub fn amount_of(node: &GraphNode, attribute: &str) -> Option<f64> {
    let amount = if attribute == "rank" {
        node.rank
    } else {
        node.attributes.get(attribute)?.as_f64()
    };
    amount.filter(|amount| amount.is_finite())
}

fn label_of(node: &GraphNode, attribute: &str) -> Option<String> {
    match node.attributes.get(attribute)? {
        Value::String(text) => Some(text.clone()),
        Value::Bool(flag) => Some(flag.to_string()),
        _ => None,
    }
}
