//! Typed reading of the document tree by its declaration.
//!
//! [`Cursor`] is a value with its place and its declared [`Form`]. `at.number()` takes the bounds
//! from the declaration; a value that does not fit becomes a diagnostic in the declaration's words,
//! and the caller goes on without it:
//!
//! ```text
//! network.loss: found the integer `2`, expected a number from 0 to 0.99
//! ```

mod keys;

use std::borrow::Cow;

use huddle_problem::diagnostic::Diagnostic;
use huddle_problem::model::{Expression, NodeNames, Resource};
use huddle_problem::parameter::{StrategySpec, WorkKinds};

use super::kinds::{self, Reading};
use super::links::{LinkTerms, NO_TERMS};
use super::prelude::*;
use super::request::{Mapping, RequestNames};
use super::{BuiltContainer, duration};
use crate::context::{Context, FieldLocation};
use crate::format::words;
use crate::tree::{self, Mark};

/// A value of the document with its path, and what it can refer to.
///
/// What has diagnostics of its own is `None`. References to it are not checked, so that one error
/// is reported once.
#[derive(Clone, Copy)]
pub struct Cursor<'a> {
    /// The value.
    pub node: &'a Node,
    /// Where diagnostics on it go.
    pub context: &'a Context<'a>,
    /// Where they point.
    pub(crate) mark: Mark,
    pub(crate) parent: Option<(&'a Cursor<'a>, Position<'a>)>,
    /// What is declared to fit here.
    pub form: Form,
    /// A declared value that fits here, as YAML.
    pub(crate) example: Option<&'static str>,
    /// The container, with the seed that it was generated from.
    pub built: Option<&'a BuiltContainer>,
    /// The container nodes; they have names before the container is built.
    pub(crate) nodes: Option<&'a NodeNames>,
    pub(crate) requests: Option<&'a RequestNames>,
    pub(crate) mapping: Option<&'a Mapping>,
    /// The resources of container nodes.
    pub resources: Option<&'a [Resource]>,
    pub(crate) links: Option<&'a LinkTerms>,
    /// The kind of work of the scenario.
    pub(crate) kind: &'static dyn Reading,
    /// The strategies for all kinds of work.
    pub(crate) strategies: &'a [StrategySpec],
    /// The names of the columns of a table of jobs.
    pub(crate) columns: &'a [String],
}

/// Where a value stands in the one around it.
#[derive(Clone, Copy)]
pub(crate) enum Position<'a> {
    Key(&'a tree::Key),
    Index(usize),
}

/// An optional suggestion that accompanies an error.
pub trait Hint {
    /// The text, if there is one.
    fn text(self) -> Option<String>;
}

impl Hint for &str {
    fn text(self) -> Option<String> {
        Some(self.to_owned())
    }
}

impl Hint for Option<String> {
    fn text(self) -> Option<String> {
        self
    }
}

impl<'a> Cursor<'a> {
    /// The document itself.
    pub fn root(node: &'a Node, context: &'a Context<'a>) -> Self {
        Self {
            node,
            context,
            mark: node.mark,
            parent: None,
            form: Form::Anything,
            example: None,
            built: None,
            nodes: None,
            requests: None,
            mapping: None,
            resources: Some(&[]),
            links: Some(&NO_TERMS),
            kind: kinds::named(WorkKinds::Request),
            strategies: &[],
            columns: &[],
        }
    }

    /// Whether the work of the scenario reads a key of the core, such as `bidding.payment`.
    pub fn work_reads(&self, key: &str) -> bool {
        self.kind.reads(key)
    }

    /// The strategies for the work of the scenario.
    pub(crate) fn own_strategies(
        &self,
    ) -> impl Iterator<Item = &'a StrategySpec> + Clone + use<'a> {
        let kind = self.kind.name();
        self.strategies
            .iter()
            .filter(move |spec| spec.takes == kind)
    }

    /// The value under a key, with what is declared for it.
    fn entry<'b>(&'b self, (key, node): &'b (tree::Key, Node)) -> Cursor<'b> {
        let parent = Some((self, Position::Key(key)));
        let form = self.form.under(&key.text);
        let example = self
            .form
            .key(&key.text)
            .and_then(|key| key.examples.first().copied());
        Cursor {
            node,
            mark: node.mark,
            parent,
            form,
            example,
            ..*self
        }
    }

    /// An entry of a list, with what is declared for it.
    fn item(&self, index: usize) -> Cursor<'_> {
        let node = &self.node.items()[index];
        let parent = Some((self, Position::Index(index)));
        Cursor {
            node,
            mark: node.mark,
            parent,
            form: self.form.item(),
            example: None,
            ..*self
        }
    }

    /// The field path, such as `conditions[2].gt.node`.
    pub fn path(&self) -> String {
        match self.parent {
            None => String::new(),
            Some((Cursor { parent: None, .. }, Position::Key(key))) => key.text.clone(),
            Some((parent, Position::Key(key))) => format!("{}.{}", parent.path(), key.text),
            Some((parent, Position::Index(index))) => format!("{}[{index}]", parent.path()),
        }
    }

    fn own_key(&self) -> Option<&'a tree::Key> {
        if let Some((_, Position::Key(key))) = self.parent {
            Some(key)
        } else {
            None
        }
    }

    /// The key of this value; empty for list entries and the document itself.
    pub fn key(&self) -> &'a str {
        self.own_key().map_or("", |key| &key.text)
    }

    /// The same value, but diagnostics point at its key.
    pub fn on_key(&self) -> Self {
        Self {
            mark: self.own_key().map_or(self.mark, |key| key.mark),
            ..*self
        }
    }

    /// The key as an attribute value, of the kind that is written.
    pub fn key_value(&self) -> Option<Value> {
        let Some(scalar) = &self.own_key()?.scalar else {
            return Some(Value::text(self.key()));
        };
        Cursor {
            node: &Node::new(scalar.clone()),
            ..self.on_key()
        }
        .value()
    }

    /// The key as the text of a value: `1.10` and `1.1` are two names, but one value.
    pub fn key_of_value(&self) -> String {
        let value = self.own_key().and_then(|key| key.scalar.as_ref()?.value());
        value.map_or_else(|| self.key().to_owned(), |value| value.to_string())
    }

    /// The document itself.
    pub fn document(&self) -> Cursor<'a> {
        self.parent.map_or(*self, |(parent, _)| parent.document())
    }

    /// The value of another key beside this one.
    pub fn sibling(&self, key: &str) -> Option<Cursor<'a>> {
        self.parent?.0.get(key)
    }

    /// Adds a diagnostic about this value.
    pub fn refuse(&self, message: impl ToString, hint: impl Hint) {
        self.context.refuse(
            &FieldLocation {
                mark: self.mark,
                field: self.path(),
            },
            message.to_string(),
            hint.text(),
        );
    }

    /// The same, in place of a result.
    pub fn fail<T>(&self, message: impl ToString, hint: impl Hint) -> Option<T> {
        self.refuse(message, hint);
        None
    }

    /// Adds a diagnostic about the file that this value names: where it is in that file, or else
    /// here.
    pub fn report(&self, diagnostic: Diagnostic) {
        match diagnostic.place {
            Some(_) => self.context.add(diagnostic),
            None => self.refuse(
                format!("{}: {}", diagnostic.file.display(), diagnostic.message),
                diagnostic.hint,
            ),
        }
    }

    /// Adds the diagnostic that there is no such name: `message` and the name, with the known names
    /// as a hint.
    pub fn unknown<'n, T>(
        &self,
        message: &str,
        name: &str,
        known: impl Iterator<Item = &'n str> + Clone,
    ) -> Option<T> {
        self.fail(
            format!("{message} {}", quoted(name)),
            self.context.hint(name, known),
        )
    }

    /// The position of a name among the known ones, or the diagnostic of [`Cursor::unknown`].
    pub fn find<'n>(
        &self,
        message: &str,
        name: &str,
        known: impl Iterator<Item = &'n str> + Clone,
    ) -> Option<usize> {
        known
            .clone()
            .position(|known| known == name)
            .or_else(|| self.unknown(message, name, known))
    }

    /// What `read` returns, unless it adds a diagnostic.
    pub fn strictly<T>(&self, read: impl FnOnce(&Self) -> Option<T>) -> Option<T> {
        let before = self.context.count();
        read(self).filter(|_| self.context.count() == before)
    }

    /// Adds the diagnostic that this value is not what is declared here.
    pub fn mismatch<T>(&self) -> Option<T> {
        self.mismatch_with(&self.expected(self.form))
    }

    /// Adds the diagnostic that this value is not what is expected here.
    pub fn mismatch_with<T>(&self, expected: &str) -> Option<T> {
        self.fail(
            format!("found {}, expected {expected}", self.node.describe()),
            None,
        )
    }

    /// Adds the diagnostic that a list or mapping has too few or too many entries.
    fn wrong_length<T>(&self, count: usize, form: Form) -> Option<T> {
        let count = match count {
            0 if self.is_null() => String::new(),
            0 => " with no entries".to_owned(),
            _ => format!(" of {count}"),
        };
        self.fail(
            format!(
                "found {}{count}, expected {}",
                self.node.describe(),
                self.expected(form)
            ),
            None,
        )
    }

    /// The valid values here, in words and with an example.
    fn expected(&self, form: Form) -> String {
        let words = words::expected(&form);
        let example = self.example.filter(|_| !words::has_example(&form));
        words + &example.map_or(String::new(), |example| format!(", such as `{example}`"))
    }

    /// What is declared here and of the same kind as `usual`; that itself if nothing is.
    fn declared_like(&self, usual: Form) -> Form {
        let kind = std::mem::discriminant;
        self.form
            .alternatives()
            .find(|form| kind(form) == kind(&usual))
            .unwrap_or(usual)
    }

    /// The value, or the diagnostic that what stands here is not of this form.
    fn or_mismatch<T>(&self, value: Option<T>, form: Form) -> Option<T> {
        value.or_else(|| self.mismatch_with(&self.expected(form)))
    }

    /// Whether this is `null` or empty.
    pub fn is_null(&self) -> bool {
        self.node.content == Content::Null
    }

    /// Whether this is a list.
    pub fn is_list(&self) -> bool {
        matches!(self.node.content, Content::List(_))
    }

    /// Whether this is a mapping.
    pub fn is_mapping(&self) -> bool {
        matches!(self.node.content, Content::Map(_))
    }

    /// The value as a string.
    pub fn text(&self) -> Option<&'a str> {
        use Form::{Name, Pattern, Quantity, Strategy, Word};
        let form = self.form.alternatives().find(|form| {
            matches!(
                form,
                Pattern(..) | Quantity(..) | Word(_) | Name(_) | Strategy
            )
        });
        self.or_mismatch(self.node.text(), form.unwrap_or(Form::Text))
    }

    /// The value as a formula. Diagnostics point into it, if it is written on one line without
    /// escapes.
    pub fn formula(&self) -> Option<Expression> {
        self.formula_by(Expression::parse)
    }

    /// The same with another parser.
    pub fn formula_by(
        &self,
        parse: fn(&str) -> Result<Expression, huddle_problem::model::ExpressionError>,
    ) -> Option<Expression> {
        let text = self.text()?;
        let refused = parse(text).map_err(|error| {
            let columns = error
                .offset
                .and_then(|offset| self.context.columns_to(self.mark, text, offset));
            let mark = Mark {
                column: self.mark.column + columns.unwrap_or(0),
                ..self.mark
            };
            Self { mark, ..*self }.refuse(error, None);
        });
        refused.ok()
    }

    /// The value as a name; an integer is the name of its digits, if it is written so.
    pub fn name(&self) -> Option<Cow<'a, str>> {
        let hint = match &self.node.content {
            Content::Text(text) => return Some(text.into()),
            Content::Integer(number) if !self.node.mark.is_respelled => {
                return Some(number.to_string().into());
            }
            Content::Null | Content::List(_) | Content::Map(_) => None,
            _ => Some("write it in quotes if it is a name".to_owned()),
        };
        let form = self
            .form
            .alternatives()
            .find(|form| matches!(form, Form::Name(_) | Form::Pattern(..) | Form::Quantity(..)));
        let expected = self.expected(form.unwrap_or(Form::Text));
        self.fail(
            format!("found {}, expected {expected}", self.node.describe()),
            hint,
        )
    }

    /// The value as one of the words that are declared.
    pub fn word(&self) -> Option<&'static str> {
        let Form::Word(words) = self.declared_like(Form::Word(&[])) else {
            return None;
        };
        // An entry of a list is what the key of the list says.
        let key = if self.key().is_empty() {
            self.parent?.0.key()
        } else {
            self.key()
        };
        Some(
            words[self.find(
                &format!("unknown {key}"),
                self.text()?,
                words.iter().copied(),
            )?],
        )
    }

    /// The value as one of the declared words, each of which is the name of a variant.
    pub fn variant<T: Copy>(
        &self,
        variants: impl IntoIterator<Item = T>,
        name: fn(T) -> &'static str,
    ) -> Option<T> {
        let word = self.word()?;
        variants.into_iter().find(|known| name(*known) == word)
    }

    /// The value as an attribute value.
    pub fn value(&self) -> Option<Value> {
        self.node
            .content
            .value()
            .or_else(|| match self.node.content {
                Content::Integer(_) => self.mismatch_with("a signed 64-bit integer, or a float"),
                Content::Float(_) => self.mismatch_with("a finite number"),
                _ => self.mismatch_with(&words::expected(&Form::Value)),
            })
    }

    /// The value as a finite number within the bounds that are declared.
    pub fn number(&self) -> Option<f64> {
        let form @ Form::Number(least, most) = self.declared_like(f64::FORM) else {
            return None;
        };
        self.or_mismatch(
            self.node
                .content
                .number()
                .filter(|number| (least..=most).contains(number)),
            form,
        )
    }

    /// The value as an integer within the bounds that are declared.
    pub fn integer<T: TryFrom<i128>>(&self) -> Option<T> {
        match (&self.node.content, self.declared_like(i64::FORM)) {
            (&Content::Integer(number), Form::Integer(least, most))
                if (least..=most).contains(&number) =>
            {
                number.try_into().ok()
            }
            (_, form) => self.or_mismatch(None, form),
        }
    }

    /// The value as `true` or `false`.
    pub fn boolean(&self) -> Option<bool> {
        if let Content::Boolean(flag) = self.node.content {
            Some(flag)
        } else {
            self.or_mismatch(None, Form::Boolean)
        }
    }

    /// The value as a duration with a unit.
    pub fn duration(&self) -> Option<Nanos> {
        let form = self
            .form
            .alternatives()
            .find(|form| form.is_duration())
            .unwrap_or(Form::Duration);
        let nanos = match duration::parse(self.or_mismatch(self.node.text(), form)?) {
            Ok(nanos) => nanos,
            Err(error) => return self.fail(error, None),
        };
        let is_too_short = match form {
            Form::DurationFrom(min) => duration::parse(min).is_ok_and(|min| nanos < min),
            _ => false,
        };
        self.or_mismatch((!is_too_short).then_some(nanos), form)
    }

    /// The entries of a list, at least as many as are declared. Nothing is an empty list where it
    /// may stand.
    pub fn list(&self) -> Option<impl ExactSizeIterator<Item = Cursor<'_>>> {
        let is_empty = self.is_null()
            && self
                .form
                .alternatives()
                .any(|form| matches!(form, Form::Nothing));
        let count = self.node.items().len();
        match self.declared_like(Form::List(&Form::Anything, 0)) {
            _ if !self.is_list() && !is_empty => self.mismatch(),
            form @ Form::List(_, least) if count < least => self.wrong_length(count, form),
            _ => Some((0..count).map(|index| self.item(index))),
        }
    }

    /// The same, but none after a diagnostic.
    pub fn items(&self) -> impl Iterator<Item = Cursor<'_>> {
        self.list().into_iter().flatten()
    }

    /// The entries of a list, or else the value itself.
    pub fn one_or_more(&self) -> Vec<Cursor<'_>> {
        if self.is_list() {
            self.items().collect()
        } else {
            vec![*self]
        }
    }

    /// An attribute value, or a list of them; those that are invalid are skipped.
    pub fn one_or_more_values(&self) -> Vec<Value> {
        self.one_or_more()
            .iter()
            .filter_map(Cursor::value)
            .collect()
    }

    /// The entries of a list, if all of them fit.
    pub fn all<T: Readable>(&self) -> Option<Vec<T>> {
        self.list()?
            .map(|item| T::read(&item))
            .collect_vec()
            .into_iter()
            .collect()
    }

    /// The entries of a list of exactly two.
    pub fn pair(&self) -> Option<[Cursor<'_>; 2]> {
        match self.node.items().len() {
            2 => Some([self.item(0), self.item(1)]),
            count if self.is_list() => {
                self.wrong_length(count, self.declared_like(Form::Pair(&Form::Anything)))
            }
            _ => self.mismatch(),
        }
    }

    /// Both entries of a list of exactly two, if both fit.
    pub fn both<T>(&self, read: impl Fn(&Cursor) -> Option<T>) -> Option<(T, T)> {
        let [first, second] = self.pair()?;
        read(&first).zip(read(&second))
    }
}
