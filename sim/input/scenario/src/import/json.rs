//! JSON whose lists and objects are read only when they are needed.
//!
//! A syntax tree would take ten to fifty times the memory of its text. So [`root`] checks the whole
//! text but keeps nothing inside its values, and a list or an object is only a position from which it
//! can be read again. The tokens and the messages are those of `jsonc_parser`.

use std::borrow::Cow;

use jsonc_parser::errors::ParseErrorKind as Problem;
use jsonc_parser::tokens::Token;
use jsonc_parser::{Scanner, ScannerOptions};

use super::draft::{MAX_KEYS, too_many_keys};
use super::{Draft, ParseError, untyped};
use crate::tree::{Content, Node};

/// JSON without the extensions that the scanner knows, but for `NaN` and `Infinity`, which Python
/// writes.
const STRICT: ScannerOptions = ScannerOptions {
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: true,
    allow_extended_string_escapes: false,
};

/// How deep values may be nested; each level takes a few frames of the stack.
const MAX_DEPTH: usize = 512;

const CHECKED: &str = "the whole text has been checked";

/// A value.
#[derive(Clone)]
pub(super) enum Json<'t> {
    Null,
    Boolean(bool),
    Number(&'t str),
    Text(Cow<'t, str>),
    List(Unread<'t>),
    Object(Unread<'t>),
}

/// A list or an object in a text that has been checked.
#[derive(Clone, Copy)]
pub(super) struct Unread<'t> {
    pub text: &'t str,
    /// The byte of its opening bracket.
    pub at: usize,
}

/// A key with its value, and the bytes at which they start.
pub(super) struct Member<'t> {
    pub key: Cow<'t, str>,
    pub at: usize,
    pub value: Json<'t>,
    pub value_at: usize,
}

/// An object whose own keys have been read.
pub(super) struct Object<'t> {
    /// The byte at which it starts.
    pub at: usize,
    pub members: Vec<Member<'t>>,
}

/// The one value of a text.
pub(super) enum Root<'t> {
    Object(Object<'t>),
    /// Any other value, and the byte at which it starts.
    Other(usize, Json<'t>),
}

/// Checks a text, and reads its value.
pub(super) fn root(text: &str) -> Result<Root<'_>, ParseError> {
    let mut parser = Parser::new(text, 0);
    let root = match parser.token()? {
        (_, None) => return Err(ParseError::new(0, "there is no JSON value")),
        (at, Some(Token::OpenBrace)) => {
            let mut members = Vec::new();
            while let Some(member) = parser.member(at, 1)? {
                if members.len() == MAX_KEYS {
                    return Err(too_many_keys(member.at));
                }
                members.push(member);
            }
            Root::Object(Object { at, members })
        }
        (at, Some(token)) => Root::Other(at, parser.value(at, token, 0)?),
    };
    match parser.token()? {
        (_, None) => Ok(root),
        (at, Some(_)) => Err(invalid(at, &Problem::MultipleRootJsonValues)),
    }
}

impl Json<'_> {
    /// What kind of value this is, with its article.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Text(_) => "a string",
            Self::Number(number) if untyped::is_nan(number) => "NaN",
            Self::Number(_) => "a number",
            Self::Boolean(_) => "a boolean",
            Self::Object(_) => "an object",
            Self::List(_) => "a list",
            Self::Null => "null",
        }
    }

    /// The value as a scenario would have it. Its parts count among the values of a draft; `at` is
    /// where too many are reported.
    pub fn to_node(&self, at: usize, draft: &mut Draft) -> Result<Node, ParseError> {
        draft.count_values(1, at)?;
        Ok(Node::new(match self {
            Self::Object(object) => {
                let mut entries = Vec::new();
                for Member { key, value, .. } in object.members() {
                    entries.push((crate::tree::Key::new(&*key), value.to_node(at, draft)?));
                }
                entries.shrink_to_fit();
                Content::Map(entries)
            }
            Self::List(list) => {
                let items = list.items().map(|(_, item)| item.to_node(at, draft));
                let mut items: Vec<Node> = items.collect::<Result<_, _>>()?;
                items.shrink_to_fit();
                Content::List(items)
            }
            Self::Text(text) => Content::Text(text.to_string()),
            Self::Number(number) => match untyped::number(number) {
                Ok(value) => Content::from(&value),
                Err(_) => Content::Float(f64::NAN),
            },
            Self::Boolean(flag) => Content::Boolean(*flag),
            Self::Null => Content::Null,
        }))
    }
}

impl<'t> Unread<'t> {
    /// The items of a list, each with the byte at which it starts.
    pub fn items(self) -> impl Iterator<Item = (usize, Json<'t>)> {
        let mut parser = Parser::new(self.text, self.at + 1);
        std::iter::from_fn(move || parser.item(self.at, 0).expect(CHECKED)).fuse()
    }

    /// The members of an object.
    pub fn members(self) -> impl Iterator<Item = Member<'t>> {
        let mut parser = Parser::new(self.text, self.at + 1);
        std::iter::from_fn(move || parser.member(self.at, 0).expect(CHECKED)).fuse()
    }

    /// Reads an object. Keys beyond `max` are reported, and left out.
    pub fn object(self, max: usize, draft: &mut Draft) -> Object<'t> {
        let mut rest = self.members();
        let members = rest.by_ref().take(max).collect();
        if let Some(surplus) = rest.next() {
            draft.report(too_many_keys(surplus.at));
        }
        Object {
            at: self.at,
            members,
        }
    }
}

impl<'t> Object<'t> {
    /// The first member with a key.
    pub fn get(&self, key: &str) -> Option<&Member<'t>> {
        self.members.iter().find(|member| member.key == key)
    }

    /// The value of a key, if it is an object.
    pub fn inner(&self, key: &str, draft: &mut Draft) -> Option<Self> {
        match self.get(key)?.value {
            Json::Object(inner) => Some(inner.object(MAX_KEYS, draft)),
            _ => None,
        }
    }
}

/// Reads values from some byte of a text on.
struct Parser<'t> {
    text: &'t str,
    /// The byte at which the scanner has begun.
    origin: usize,
    scanner: Scanner<'t>,
}

impl<'t> Parser<'t> {
    fn new(text: &'t str, origin: usize) -> Self {
        Self {
            text,
            origin,
            scanner: Scanner::new(&text[origin..], &STRICT),
        }
    }

    /// The byte after the last token.
    fn end(&self) -> usize {
        self.origin + self.scanner.token_end()
    }

    /// The next token, and the byte at which it starts.
    fn token(&mut self) -> Result<(usize, Option<Token<'t>>), ParseError> {
        let scanned = self.scanner.scan();
        let at = self.origin + self.scanner.token_start();
        match scanned {
            Err(error) => Err(invalid(self.origin + error.range().start, error.kind())),
            Ok(Some(Token::CommentLine(_) | Token::CommentBlock(_))) => {
                Err(invalid(at, &Problem::CommentsNotAllowed))
            }
            Ok(token) => Ok((at, token)),
        }
    }

    /// The value that begins with a token. What it contains is checked and skipped.
    fn value(&mut self, at: usize, token: Token<'t>, depth: usize) -> Result<Json<'t>, ParseError> {
        let unread = Unread {
            text: self.text,
            at,
        };
        match token {
            Token::OpenBrace | Token::OpenBracket if depth == MAX_DEPTH => {
                Err(invalid(at, &Problem::NestingDepthExceeded))
            }
            Token::OpenBrace => {
                while self.member(at, depth + 1)?.is_some() {}
                Ok(Json::Object(unread))
            }
            Token::OpenBracket => {
                while self.item(at, depth + 1)?.is_some() {}
                Ok(Json::List(unread))
            }
            Token::String(text) => Ok(Json::Text(text)),
            Token::Number(number) => Ok(Json::Number(number)),
            Token::Boolean(flag) => Ok(Json::Boolean(flag)),
            Token::Null => Ok(Json::Null),
            other => Err(invalid(at, &unexpected(&other))),
        }
    }

    /// The next item of the list that starts at `open`, and where it starts.
    fn item(&mut self, open: usize, depth: usize) -> Result<Option<(usize, Json<'t>)>, ParseError> {
        let Some((at, token)) = self.entry(open, &Token::CloseBracket)? else {
            return Ok(None);
        };
        Ok(Some((at, self.value(at, token, depth)?)))
    }

    /// The next member of the object that starts at `open`.
    fn member(&mut self, open: usize, depth: usize) -> Result<Option<Member<'t>>, ParseError> {
        let Some((at, key)) = self.key(open)? else {
            return Ok(None);
        };
        match self.token()? {
            (at, None) => Err(invalid(at, &Problem::ExpectedObjectValue)),
            (value_at, Some(token)) => Ok(Some(Member {
                key,
                at,
                value: self.value(value_at, token, depth)?,
                value_at,
            })),
        }
    }

    /// The next key of the object that starts at `open`, and where it starts. Its colon is read too.
    fn key(&mut self, open: usize) -> Result<Option<(usize, Cow<'t, str>)>, ParseError> {
        let (at, key) = match self.entry(open, &Token::CloseBrace)? {
            None => return Ok(None),
            Some((at, Token::String(key))) => (at, key),
            Some((at, token)) if is_scalar(&token) || matches!(token, Token::Word(_)) => {
                return Err(invalid(at, &Problem::ExpectedStringObjectProperty));
            }
            Some((at, _)) => return Err(invalid(at, &Problem::UnexpectedTokenInObject)),
        };
        match self.token()? {
            (_, Some(Token::Colon)) => Ok(Some((at, key))),
            (at, _) => Err(invalid(at, &Problem::ExpectedColonAfterObjectKey)),
        }
    }

    /// The first token of the next item or member, after its comma; `None` at the bracket that
    /// closes the one at `open`.
    fn entry(
        &mut self,
        open: usize,
        close: &Token,
    ) -> Result<Option<(usize, Token<'t>)>, ParseError> {
        let is_list = *close == Token::CloseBracket;
        let end = self.end();
        let is_first = end == open + 1;
        let mut next = self.token()?;
        let mut comma = None;
        if !is_first && let (at, Some(Token::Comma)) = next {
            comma = Some(at);
            next = self.token()?;
        }
        match (next, comma) {
            ((_, None), _) if is_list => Err(invalid(open, &Problem::UnterminatedArray)),
            ((_, None), _) => Err(invalid(open, &Problem::UnterminatedObject)),
            ((_, Some(token)), None) if token == *close => Ok(None),
            ((_, Some(token)), Some(comma)) if token == *close => {
                Err(invalid(comma, &Problem::TrailingCommasNotAllowed))
            }
            ((_, Some(token)), None) if !is_first && starts_entry(&token, is_list) => {
                Err(invalid(end, &Problem::ExpectedComma))
            }
            ((at, Some(token)), _) => Ok(Some((at, token))),
        }
    }
}

fn is_scalar(token: &Token) -> bool {
    matches!(
        token,
        Token::String(_) | Token::Number(_) | Token::Boolean(_) | Token::Null
    )
}

/// Whether a token may have been meant as the beginning of an item, or of a key.
fn starts_entry(token: &Token, is_list: bool) -> bool {
    match token {
        Token::OpenBrace | Token::OpenBracket => is_list,
        Token::Word(_) => !is_list,
        _ => is_scalar(token),
    }
}

/// What is wrong with a token in the place of a value.
fn unexpected(token: &Token) -> Problem {
    match token {
        Token::CloseBrace => Problem::UnexpectedCloseBrace,
        Token::CloseBracket => Problem::UnexpectedCloseBracket,
        Token::Comma => Problem::UnexpectedComma,
        Token::Colon => Problem::UnexpectedColon,
        _ => Problem::UnexpectedWord,
    }
}

fn invalid(at: usize, problem: &Problem) -> ParseError {
    let reason = problem.to_string().to_lowercase();
    ParseError::new(at, format!("invalid JSON: {reason}"))
}
