//! The tokens of DOT.

use std::borrow::Cow;

use huddle_problem::diagnostic::quoted;

use crate::import::scanner::{NO_CLOSING_QUOTE, ParseError, Scanner};

/// Words that have a meaning of their own without quotes, whatever their case.
const KEYWORDS: [&str; 6] = ["strict", "graph", "digraph", "subgraph", "node", "edge"];

/// What is written in quotes, and what it stands for. A backslash at the end of a line joins it to
/// the next. Other backslashes stay, as their meaning depends on the attribute.
const ESCAPES: [(&str, &str); 6] = [
    ("\\\"", "\""),
    ("\\\r\n", ""),
    ("\\\r", ""),
    ("\\\n", ""),
    ("\\\\", "\\\\"),
    ("\\", "\\"),
];

/// One word or sign.
#[derive(PartialEq)]
pub(super) enum Token<'t> {
    /// One of [`KEYWORDS`], or of `{ } [ ] = ; , : -> --`.
    Symbol(&'t str),
    /// A name or a value.
    Id(Cow<'t, str>),
    End,
}

/// Reads a text token by token.
pub(super) struct Tokens<'t> {
    scanner: Scanner<'t>,
    /// The token that is taken next.
    pub next: Token<'t>,
    /// Where it starts.
    pub at: usize,
}

impl<'t> Tokens<'t> {
    pub fn new(text: &'t str) -> Result<Self, ParseError> {
        let mut tokens = Self {
            scanner: Scanner { text, at: 0 },
            next: Token::End,
            at: 0,
        };
        tokens.advance().map(|()| tokens)
    }

    /// Whether the next token is one of these symbols.
    pub fn is(&self, symbols: &[&str]) -> bool {
        matches!(self.next, Token::Symbol(symbol) if symbols.contains(&symbol))
    }

    /// Takes the next token if it is this symbol.
    pub fn take(&mut self, symbol: &str) -> Result<bool, ParseError> {
        if self.is(&[symbol]) {
            self.advance().map(|()| true)
        } else {
            Ok(false)
        }
    }

    /// Takes the next token if it is a name or a value.
    pub fn take_id(&mut self) -> Result<Option<Cow<'t, str>>, ParseError> {
        let Token::Id(text) = &mut self.next else {
            return Ok(None);
        };
        let text = std::mem::take(text);
        self.advance().map(|()| Some(text))
    }

    /// Takes the next token, which has to be a name or a value.
    pub fn id(&mut self, expected: &str) -> Result<Cow<'t, str>, ParseError> {
        self.take_id()?
            .ok_or_else(|| match self.unexpected(expected) {
                error if self.is(&KEYWORDS) => error.with_hint("in quotes it is a name"),
                error => error,
            })
    }

    /// The next token, for a message.
    pub fn found(&self) -> String {
        match &self.next {
            Token::Symbol(word) if self.is(&KEYWORDS) => format!("the keyword `{word}`"),
            Token::Symbol(sign) => quoted(sign),
            Token::Id(text) => quoted(text),
            Token::End => "the end of the input".to_owned(),
        }
    }

    pub fn unexpected(&self, expected: &str) -> ParseError {
        ParseError::unexpected(self.at, &self.found(), expected)
    }

    /// Takes the next token, whatever it is.
    pub fn advance(&mut self) -> Result<(), ParseError> {
        self.skip_space()?;
        self.at = self.scanner.at;
        let rest = self.scanner.rest();
        self.next = match rest.chars().next() {
            None => Token::End,
            Some('{' | '}' | '[' | ']' | '=' | ';' | ',' | ':') => {
                Token::Symbol(self.scanner.advance(1))
            }
            Some('-') if rest[1..].starts_with(['>', '-']) => {
                Token::Symbol(self.scanner.advance(2))
            }
            Some('-' | '.' | '0'..='9') => Token::Id(self.numeral()?.into()),
            Some('"') => Token::Id(self.strings()?),
            Some('<') => Token::Id(self.html()?.into()),
            Some(first) if is_of_word(first) => {
                let word = self.scanner.take_while(is_of_word);
                let keyword = KEYWORDS
                    .into_iter()
                    .find(|keyword| keyword.eq_ignore_ascii_case(word));
                keyword.map_or(Token::Id(word.into()), Token::Symbol)
            }
            Some(other) => {
                let hint = "quote names that contain characters other than letters, digits and `_`";
                let message = format!("unexpected character `{other}`");
                return Err(ParseError::new(self.at, message).with_hint(hint));
            }
        };
        Ok(())
    }

    /// `-`, digits and at most one point.
    fn numeral(&mut self) -> Result<&'t str, ParseError> {
        self.scanner.take("-");
        let digits = self
            .scanner
            .take_while(|character| matches!(character, '0'..='9' | '.'));
        let is_numeral = !matches!(digits, "" | ".") && digits.matches('.').count() <= 1;
        if is_numeral && !self.scanner.rest().starts_with(is_of_word) {
            return Ok(&self.scanner.text[self.at..self.scanner.at]);
        }
        self.scanner.at = self.at;
        let found = quoted(
            self.scanner
                .peek_while(|character| is_of_word(character) || "-.".contains(character)),
        );
        let message = format!("found {found}, which is not a number");
        Err(ParseError::new(self.at, message).with_hint("write such a name in double quotes"))
    }

    /// A text in quotes, or several joined by `+`.
    fn strings(&mut self) -> Result<Cow<'t, str>, ParseError> {
        let mut text = Cow::Borrowed("");
        loop {
            let open = self.scanner.at;
            if !self.scanner.take("\"") {
                return Err(ParseError::new(open, "expected a quoted string after `+`"));
            }
            while !self.scanner.take("\"") {
                text += match ESCAPES
                    .into_iter()
                    .find(|(written, _)| self.scanner.take(written))
                {
                    Some((_, meant)) => meant,
                    None if self.scanner.rest().is_empty() => {
                        return Err(ParseError::new(open, NO_CLOSING_QUOTE));
                    }
                    None => self
                        .scanner
                        .take_while(|character| !matches!(character, '"' | '\\')),
                };
            }
            self.skip_space()?;
            if !self.scanner.take("+") {
                return Ok(text);
            }
            self.skip_space()?;
        }
    }

    /// A text of HTML between `<` and the `>` that belongs to it, both included.
    fn html(&mut self) -> Result<&'t str, ParseError> {
        let mut depth = 0;
        let end = self.scanner.rest().find(|character| {
            depth += i32::from(character == '<') - i32::from(character == '>');
            depth == 0
        });
        let end = end.ok_or_else(|| {
            ParseError::new(self.at, "the HTML that starts here is not closed by `>`")
        })?;
        Ok(self.scanner.advance(end + 1))
    }

    /// Skips spaces, comments as in C++, and lines that begin with `#`.
    fn skip_space(&mut self) -> Result<(), ParseError> {
        let scanner = &mut self.scanner;
        loop {
            scanner.take_while(char::is_whitespace);
            let at = scanner.at;
            if scanner.take("//")
                || ((at == 0 || scanner.text[..at].ends_with(['\n', '\r'])) && scanner.take("#"))
            {
                scanner.take_while(|character| !matches!(character, '\n' | '\r'));
            } else if scanner.take("/*") {
                let unclosed =
                    || ParseError::new(at, "the comment that starts here is not closed by `*/`");
                scanner.advance(scanner.rest().find("*/").ok_or_else(unclosed)? + 2);
            } else {
                return Ok(());
            }
        }
    }
}

fn is_of_word(character: char) -> bool {
    matches!(character, '0'..='9' | 'a'..='z' | 'A'..='Z' | '_' | '\u{80}'..)
        && !character.is_whitespace()
}
