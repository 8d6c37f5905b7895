//! Declarations of what a document may contain: sections, their keys, and what fits under each key.
//!
//! ```text
//! Key::new("loss", "the probability that a message is lost", Form::Number(0.0, 0.99)).or("0")
//! ```
//!
//! Every section is declared once, beside the code that reads it. The reader takes keys, bounds,
//! words and messages from the declaration; the JSON Schema and the reference page are rendered
//! from it.

use itertools::Itertools;

/// What fits under a key or as an entry.
#[derive(Clone, Copy, Debug)]
pub enum Form {
    /// `null`.
    Nothing,
    /// Any YAML value.
    Anything,
    /// `true` or `false`.
    Boolean,
    /// An integer between two bounds, both included.
    Integer(i128, i128),
    /// A finite number between two bounds, both included; the least and the largest float are no
    /// bounds.
    Number(f64, f64),
    /// Any text.
    Text,
    /// Text of a form: as a regular expression without look-around, and in words.
    Pattern(&'static str, &'static str),
    /// The same for a number with a unit. Its words give examples.
    Quantity(&'static str, &'static str),
    /// The name of something, which is given in words: text that is not empty, or an integer.
    Name(&'static str),
    /// One of these words.
    Word(&'static [&'static str]),
    /// A number with a unit of time.
    Duration,
    /// The same, at least this long.
    DurationFrom(&'static str),
    /// An integer, float, string or boolean.
    Value,
    /// A list with a least number of entries.
    List(&'static Form, usize),
    /// A list of exactly two.
    Pair(&'static Form),
    /// A mapping whose keys are the user's own.
    Map(&'static Map),
    /// A mapping with known keys.
    Section(&'static Section),
    /// One of several.
    Any(&'static [Form]),
    /// The name of a registered strategy, alone or with its parameters.
    Strategy,
    /// Parameters by solver.
    Solvers,
}

/// A mapping whose keys are the user's own.
#[derive(Debug)]
pub struct Map {
    /// What the keys are.
    pub from: &'static str,
    /// What fits under each.
    pub to: Form,
    /// The least number of entries.
    pub least: usize,
}

/// A mapping by keys of the user's own: what these are, what fits under each, and the least number
/// of entries.
pub const fn by(from: &'static str, to: Form, least: usize) -> Map {
    Map { from, to, least }
}

/// A mapping with known keys.
#[derive(Clone, Copy, Debug)]
pub struct Section {
    /// Its path, which is its name in the JSON Schema and its heading on the reference page.
    pub name: &'static str,
    /// What it is, in a sentence.
    pub about: &'static str,
    /// Its keys, in the order of the reference page.
    pub keys: &'static [Key],
    /// What fits under keys of the user's own; `None` where only the keys above may be used.
    pub others: Option<&'static Form>,
    /// Which keys go together.
    pub rules: &'static [Rule],
}

/// A key of a section.
#[derive(Clone, Copy, Debug)]
pub struct Key {
    /// The key.
    pub name: &'static str,
    /// What it means, in a line.
    pub about: &'static str,
    /// What fits under it.
    pub form: Form,
    /// Whether it must be there.
    pub is_required: bool,
    /// The default, as YAML; `None` where there is no fixed one.
    pub default: Option<&'static str>,
    /// Values that fit, as YAML.
    pub examples: &'static [&'static str],
}

/// Which keys go together.
#[derive(Clone, Copy, Debug)]
pub enum Rule {
    /// Exactly one key of the section.
    Single,
    /// Exactly one of these.
    One(&'static [&'static str]),
    /// At least one of these.
    Some(&'static [&'static str]),
    /// The first goes only with one of the others.
    With(&'static str, &'static [&'static str]),
    /// The first goes with none of the others.
    Without(&'static str, &'static [&'static str]),
    /// The word under a key decides which of the listed keys are required; the others are refused.
    /// The last keys may be left out anyway.
    ByWord(
        &'static str,
        &'static [(&'static str, &'static [&'static str])],
        &'static [&'static str],
    ),
}

impl Form {
    /// One of several forms, or the only one.
    pub const fn any(forms: &'static [Form]) -> Self {
        match forms {
            [only] => *only,
            _ => Self::Any(forms),
        }
    }

    /// A key under which this fits, which has its name where it is declared.
    pub const fn named(self, name: &'static str, about: &'static str) -> Key {
        Key::new("", "", self).named(name, about)
    }

    /// The same, for a key that must be there.
    pub const fn required(self) -> Key {
        Key::new("", "", self).required()
    }

    /// The same with a default, as YAML.
    pub const fn or(self, default: &'static str) -> Key {
        Key::new("", "", self).or(default)
    }

    /// The same with examples, as YAML.
    pub const fn such_as(self, examples: &'static [&'static str]) -> Key {
        Key::new("", "", self).such_as(examples)
    }

    /// What fits by itself: each of several, or the form itself.
    pub fn alternatives(&self) -> impl Iterator<Item = Form> {
        if let Self::Any(forms) = self {
            forms
        } else {
            std::slice::from_ref(self)
        }
        .iter()
        .copied()
    }

    /// The section, if this is a mapping with known keys.
    pub fn mapping(self) -> Option<&'static Section> {
        match self {
            Self::Section(section) => Some(section),
            _ => None,
        }
    }

    /// Whether durations fit.
    pub fn is_duration(self) -> bool {
        matches!(self, Self::Duration | Self::DurationFrom(_))
    }

    /// The declared key of a name, where a section fits that has it.
    pub fn key(self, name: &str) -> Option<&'static Key> {
        self.alternatives()
            .find_map(|form| form.mapping()?.keys.iter().find(|key| key.name == name))
    }

    /// What fits under a key, be it a declared one or one of the user's own.
    pub fn under(self, name: &str) -> Form {
        let mut others = self.alternatives().filter_map(|form| match form {
            Self::Map(map) => Some(map.to),
            form => form.mapping()?.others.copied(),
        });
        self.key(name)
            .map(|key| key.form)
            .or_else(|| others.next())
            .unwrap_or(Self::Anything)
    }

    /// What fits as an entry of a list.
    pub fn item(self) -> Form {
        let entry = self.alternatives().find_map(|form| match form {
            Self::List(entry, _) | Self::Pair(entry) => Some(*entry),
            _ => None,
        });
        entry.unwrap_or(Self::Anything)
    }

    /// The section that fits, alone or as the last of several forms.
    ///
    /// # Panics
    /// When no section does.
    pub const fn section(self) -> &'static Section {
        match self {
            Self::Section(section) | Self::Any(&[.., Self::Section(section)]) => section,
            _ => panic!("no section fits"),
        }
    }
}

impl Section {
    /// A section without keys of the user's own.
    pub const fn new(
        name: &'static str,
        about: &'static str,
        keys: &'static [Key],
        rules: &'static [Rule],
    ) -> Self {
        Self {
            name,
            about: about.trim_ascii_start(),
            keys,
            others: None,
            rules,
        }
    }

    /// The names of its keys.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + Clone + use<> {
        self.keys.iter().map(|key| key.name)
    }

    /// A short mapping of this kind, as YAML: its required keys and one key of each choice, or else
    /// its first key.
    pub fn example(&self) -> String {
        let chosen = self.rules.iter().flat_map(|rule| match rule {
            Rule::One(keys) | Rule::Some(keys) => &keys[..1],
            Rule::ByWord(_, words, _) => words[0].1,
            _ => &[],
        });
        let mut keys = self
            .keys
            .iter()
            .filter(|key| key.is_required || chosen.clone().contains(&key.name))
            .peekable();
        let first = self.keys.first().filter(|_| keys.peek().is_none());
        format!(
            "{{{}}}",
            keys.chain(first)
                .map(|key| format!("{}: {}", key.name, key.example()))
                .join(", ")
        )
    }

    /// Whether it may be empty.
    pub fn may_be_empty(&self) -> bool {
        let demands = |rule: &Rule| {
            matches!(
                rule,
                Rule::Single | Rule::One(_) | Rule::Some(_) | Rule::ByWord(..)
            )
        };
        !self.keys.iter().any(|key| key.is_required) && !self.rules.iter().any(demands)
    }
}

impl Key {
    /// A value that fits, as YAML; the key in capitals stands for a name.
    fn example(&self) -> String {
        let declared = self.examples.first().copied().or(self.default);
        declared
            .map(str::to_owned)
            .unwrap_or_else(|| match self.form {
                Form::Section(section) => section.example(),
                Form::Boolean => "true".to_owned(),
                Form::Integer(least, _) => least.max(1).to_string(),
                Form::Number(..) => "2.5".to_owned(),
                Form::Duration => "5ms".to_owned(),
                Form::DurationFrom(least) => least.to_owned(),
                Form::Word(words) => words[0].to_owned(),
                _ => self.name.to_uppercase(),
            })
    }

    /// The first part of its description.
    pub fn line(&self) -> &'static str {
        self.about.split(';').next().unwrap_or_default()
    }

    /// A key that may be left out.
    pub const fn new(name: &'static str, about: &'static str, form: Form) -> Self {
        Self {
            name,
            about,
            form,
            is_required: false,
            default: None,
            examples: &[],
        }
    }

    /// The same with a name; without a description it keeps its own.
    pub const fn named(self, name: &'static str, about: &'static str) -> Self {
        let about = if about.is_empty() {
            self.about
        } else {
            about.trim_ascii_start()
        };
        Self {
            name: plain(name),
            about,
            ..self
        }
    }

    /// The same, but it must be there.
    pub const fn required(self) -> Self {
        Self {
            is_required: true,
            ..self
        }
    }

    /// The same with a default, as YAML.
    pub const fn or(self, default: &'static str) -> Self {
        Self {
            default: Some(default),
            ..self
        }
    }

    /// The same with examples, as YAML.
    pub const fn such_as(self, examples: &'static [&'static str]) -> Self {
        Self { examples, ..self }
    }
}

/// A name in Rust as a key: without the `r#` before words of the language.
pub const fn plain(name: &'static str) -> &'static str {
    match name.as_bytes() {
        [b'r', b'#', ..] => name.split_at(2).1,
        _ => name,
    }
}
