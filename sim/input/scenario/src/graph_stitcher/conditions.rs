//! Conditions in the notation of graph_stitcher, which become those of a scenario:
//!
//! ```python
//! {'attributes': [('eq', ('a', ('foo', 'y'))),        # neq, lt, lg and regex alike
//!                 ('lg', ('a', ('rank', 7)))],
//!  'compositions': [('same', ('1', '2')),             # diff alike
//!                   ('share', ('group', ['x', 'y']))]} # nshare alike
//! ```

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Instance, Ordering, Test,
    Value,
};
use itertools::Itertools;

use crate::context::{Context, FieldLocation};
use crate::hint;
use crate::import::literal::{self, is_of_name};
use crate::import::scanner::Scanner;
use crate::tree::{Content, Key, Mark, Node};

const SECTIONS: [&str; 2] = ["attributes", "compositions"];

const ATTRIBUTE_FORM: &str =
    "an attribute condition is written as in `('eq', ('a', ('foo', 'y')))`";
const PAIR_FORM: &str = "this composition is written as in `('same', ('a', 'b'))`";
const GROUP_FORM: &str = "this composition is written as in `('share', ('group', ['a', 'b']))`";

/// The section `conditions` of a scenario: on attributes first, then compositions, as the tool
/// applies them. Whether they fit the graphs is checked when that is read.
pub(super) fn read(text: &str, origin: u16, context: &Context) -> Option<Node> {
    let Node { content, mark } = super::parse(text, start(text), origin, context)?;
    let Content::Map(entries) = &content else {
        return unexpected(
            &content,
            mark,
            "a dictionary with `attributes` and `compositions`",
            context,
        );
    };
    let mut conditions = [Vec::new(), Vec::new()];
    for (
        Key {
            text: name,
            scalar,
            mark,
        },
        value,
    ) in entries
    {
        if let Some(scalar) = scalar {
            return unexpected(
                scalar,
                *mark,
                "the name of a section of conditions",
                context,
            );
        }
        match (
            SECTIONS.iter().position(|known| known == name),
            &value.content,
        ) {
            (Some(0), Content::List(items)) => {
                conditions[0] = items
                    .iter()
                    .filter_map(|item| attribute(item, context))
                    .collect();
            }
            (Some(_), Content::List(items)) => {
                conditions[1] = items
                    .iter()
                    .filter_map(|item| composition(item, context))
                    .collect();
            }
            (Some(_), other) => {
                let message = format!(
                    "found {}, expected a list of conditions",
                    literal::kind(other)
                );
                context.refuse(
                    &FieldLocation {
                        mark: value.mark,
                        field: name.clone(),
                    },
                    message,
                    None,
                );
            }
            (None, _) => {
                let message = format!("{} is not a section of conditions", quoted(name));
                context.refuse(
                    &FieldLocation {
                        mark: *mark,
                        field: String::new(),
                    },
                    message,
                    hint(name, SECTIONS.into_iter()),
                );
            }
        }
    }
    Some(Node {
        content: Content::List(conditions.concat()),
        mark,
    })
}

/// Where the dictionary starts: after an assignment to a name, if there is one.
fn start(text: &str) -> usize {
    let mut scanner = Scanner { text, at: 0 };
    scanner.skip_space();
    let is_name = scanner
        .take_while(is_of_name)
        .starts_with(|first: char| !first.is_numeric());
    scanner.take_while(char::is_whitespace);
    if is_name && scanner.take("=") && !scanner.take("=") {
        scanner.at
    } else {
        0
    }
}

fn unexpected(found: &Content, mark: Mark, expected: &str, context: &Context) -> Option<Node> {
    let message = format!("found {}, expected {expected}", literal::kind(found));
    context.refuse(
        &FieldLocation {
            mark,
            field: String::new(),
        },
        message,
        None,
    );
    None
}

fn attribute(item: &Node, context: &Context) -> Option<Node> {
    let [kind, rest] = pair(item, ATTRIBUTE_FORM, context)?;
    let [node, rest] = pair(rest, ATTRIBUTE_FORM, context)?;
    let [attribute, value] = pair(rest, ATTRIBUTE_FORM, context)?;
    condition(
        kind,
        &[("node", node), ("attribute", attribute), ("value", value)],
        context,
    )
}

fn composition(item: &Node, context: &Context) -> Option<Node> {
    let [kind, rest] = pair(item, PAIR_FORM, context)?;
    if !matches!(&kind.content, Content::Text(kind) if kind.ends_with("share")) {
        return condition(kind, &[("nodes", rest)], context);
    }
    let [attribute, nodes] = pair(rest, GROUP_FORM, context)?;
    condition(kind, &[("nodes", nodes), ("attribute", attribute)], context)
}

/// A condition of a scenario, which stands where its kind does.
fn condition(
    &Node { ref content, mark }: &Node,
    fields: &[(&str, &Node)],
    context: &Context,
) -> Option<Node> {
    let Content::Text(name) = content else {
        return unexpected(content, mark, "the name of a condition", context);
    };
    let mapping = |entries: &[(&str, &Node)]| {
        let entries = entries.iter().map(|&(key, value)| {
            (
                Key {
                    mark,
                    ..Key::new(key)
                },
                value.clone(),
            )
        });
        Node {
            content: Content::Map(entries.collect()),
            mark,
        }
    };
    Some(mapping(&[(name, &mapping(fields))]))
}

/// The two items of a tuple; `form` says how it should be written.
fn pair<'n>(tuple: &'n Node, form: &str, context: &Context) -> Option<[&'n Node; 2]> {
    let found = match &tuple.content {
        Content::List(items) if let [first, second] = &items[..] => return Some([first, second]),
        Content::List(items) => format!("a tuple of {}", items.len()),
        other => literal::kind(other).to_owned(),
    };
    let location = FieldLocation {
        mark: tuple.mark,
        field: String::new(),
    };
    context.refuse(
        &location,
        format!("found {found}, expected a pair"),
        Some(form.to_owned()),
    );
    None
}

/// The options that make `lt` and `gt` soft, as they are in the tool's bidding; each after a space.
pub(super) fn softened(conditions: &[Condition]) -> String {
    let option = |(position, condition): (usize, &Condition)| {
        let Test::Compare { ordering, .. } = condition.as_attribute()?.test else {
            return None;
        };
        let key = match ordering {
            Ordering::Gt => "gt",
            Ordering::Lt => "lt",
            Ordering::Gte | Ordering::Lte => return None,
        };
        Some(format!(
            " --set 'conditions[{position}].{key}.enforce=soft'"
        ))
    };
    conditions.iter().enumerate().filter_map(option).collect()
}

/// A warning if a condition means something else here than in the tool, and that can change the
/// result.
pub(super) fn difference(condition: &Condition, instance: &Instance) -> Option<String> {
    let container = &instance.container;
    let request = &instance.request;
    if let Condition::Composition(CompositionCondition {
        nodes,
        composition: Composition::Nshare(attribute),
        ..
    }) = condition
        && nodes.len() > 2
    {
        return Some(format!(
            "`nshare` here requires a distinct {} for each of its {} nodes; the filter of \
             graph_stitcher only compares the others with the first",
            quoted(attribute),
            nodes.len()
        ));
    }
    let Condition::Attribute(AttributeCondition {
        node,
        attribute,
        test,
        ..
    }) = condition
    else {
        return None;
    };
    let Test::Compare {
        ordering: Ordering::Lt,
        threshold,
    } = test
    else {
        return None;
    };
    let equal = container.nodes().filter(|id| {
        let is_equal =
            container.attribute(*id, attribute).and_then(Value::number) == Some(*threshold);
        is_equal
            && container
                .kind(*id)
                .is_some_and(|kind| request.nodes[node.index()].fits.contains(kind))
    });
    let equal = Some(equal.map(|id| quoted(container.name(id))).join(", "))
        .filter(|names| !names.is_empty())?;
    let attribute = quoted(attribute);
    let node = quoted(request.name(*node));
    Some(format!(
        "`lt` on the {attribute} of {node} is strict here and rules out {equal}, whose value \
         equals {threshold}; the filter of graph_stitcher lets equal values pass, as `lte` does"
    ))
}
