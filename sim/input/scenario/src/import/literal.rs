//! Values as Python writes them (Python Language Reference, section 2: literals; 6.2: displays),
//! which includes JSON: for the attributes in networkx's edge lists, and for files of
//! graph_stitcher.
//!
//! Nothing is evaluated: numbers, texts, `True`, `False`, `None` (and `true`, `false`, `null`,
//! `nan`), lists, tuples and dictionaries are read, and everything else (names, calls, sums, sets,
//! f-strings) is refused.

use huddle_problem::diagnostic::quoted;

use super::scanner::{NO_CLOSING_QUOTE, Scanner};
use super::{ParseError, untyped};
use crate::tree::{Content, Key, MAX_NODES, Mark, Node};

/// How deep values may be nested; each level takes a few frames of the stack.
const MAX_DEPTH: usize = 64;

const HINT: &str = "values are numbers, strings, True, False, None, lists, tuples and \
                    dictionaries; nothing is evaluated";

/// Reads the one value in the rest of a text; comments may follow. `mark` gives the mark for a byte
/// of the text. Tuples become lists.
///
/// # Errors
/// The first thing that is no such value.
pub(crate) fn parse(scanner: Scanner, mark: &dyn Fn(usize) -> Mark) -> Result<Node, ParseError> {
    let mut parser = Parser {
        scanner,
        mark,
        values: 0,
    };
    let node = parser.value(0)?;
    if parser.is_at_end() {
        return Ok(node);
    }
    Err(ParseError::new(
        parser.scanner.at,
        format!("found {} after the value", parser.found()),
    )
    .with_hint(HINT))
}

/// What kind of value this is in the words of Python, with its article.
pub(crate) fn kind(content: &Content) -> &'static str {
    match content {
        Content::Null => "nothing (None)",
        Content::Boolean(_) => "a boolean",
        Content::Integer(_) | Content::Float(_) => "a number",
        Content::Text(_) => "a string",
        Content::List(_) => "a list",
        Content::Map(_) => "a dictionary",
    }
}

/// Whether a character can be part of a name.
pub(crate) fn is_of_name(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

struct Parser<'t> {
    scanner: Scanner<'t>,
    mark: &'t dyn Fn(usize) -> Mark,
    /// The number of values so far.
    values: usize,
}

impl Parser<'_> {
    /// Reads a sign, and the spaces before it, if it is there.
    fn take(&mut self, sign: &str) -> bool {
        self.scanner.skip_space();
        self.scanner.take(sign)
    }

    fn is_at_end(&mut self) -> bool {
        self.scanner.skip_space();
        self.scanner.rest().is_empty()
    }

    /// The next word or sign, for a message.
    fn found(&self) -> String {
        let rest = self.scanner.rest();
        let end = rest.ceil_char_boundary(self.scanner.peek_while(is_of_name).len().max(1));
        if rest.is_empty() {
            "the end of the input".to_owned()
        } else {
            quoted(&rest[..end])
        }
    }

    fn unexpected(&self, expected: &str) -> ParseError {
        ParseError::unexpected(self.scanner.at, &self.found(), expected).with_hint(HINT)
    }

    fn value(&mut self, depth: usize) -> Result<Node, ParseError> {
        self.scanner.skip_space();
        let at = self.scanner.at;
        self.values += 1;
        let content = match self.scanner.rest().chars().next() {
            _ if self.values > MAX_NODES => {
                return Err(ParseError::new(
                    at,
                    format!("too many values: the limit is {MAX_NODES}"),
                ));
            }
            _ if depth > MAX_DEPTH => {
                return Err(ParseError::new(
                    at,
                    format!("values are nested more than {MAX_DEPTH} deep"),
                ));
            }
            Some('[') => Content::List(self.items("]", |parser| parser.value(depth + 1))?.0),
            Some('{') => Content::Map(self.items("}", |parser| parser.entry(at, depth + 1))?.0),
            Some('(') => match self.items(")", |parser| parser.value(depth + 1))? {
                // Without a comma, parentheses only group.
                (mut items, false) if items.len() == 1 => items.remove(0).content,
                (items, _) => Content::List(items),
            },
            Some(first) if untyped::starts_number(first) => self.number()?,
            // NumPy writes `np.float64(2.5)` and `np.True_`.
            _ if self.scanner.take("np.") => match self.scanner.take_while(is_of_name) {
                truth @ ("True_" | "False_") => Content::Boolean(truth == "True_"),
                _ if self.scanner.rest().starts_with('(') => self.value(depth + 1)?.content,
                _ => return Err(self.unexpected("a value in parentheses")),
            },
            _ if let Some(text) = self.strings()? => Content::Text(text),
            _ => self.constant()?,
        };
        Ok(Node {
            content,
            mark: (self.mark)(at),
        })
    }

    /// The items from the bracket here to `close`, and whether there is a comma.
    fn items<T>(
        &mut self,
        close: &str,
        item: impl Fn(&mut Self) -> Result<T, ParseError>,
    ) -> Result<(Vec<T>, bool), ParseError> {
        let open = self.scanner.at;
        self.scanner.advance(1);
        let mut items = Vec::new();
        let mut commas = 0;
        while !self.take(close) {
            self.check_closed(open)?;
            if commas < items.len() {
                return Err(self.unexpected(&format!("`,` or `{close}`")));
            }
            items.push(item(self)?);
            commas += usize::from(self.take(","));
        }
        Ok((items, commas > 0))
    }

    fn check_closed(&mut self, open: usize) -> Result<(), ParseError> {
        if self.is_at_end() {
            Err(ParseError::new(open, "this bracket is not closed"))
        } else {
            Ok(())
        }
    }

    /// A key and its value in the dictionary that starts at `open`.
    fn entry(&mut self, open: usize, depth: usize) -> Result<(Key, Node), ParseError> {
        let Node { content, mark } = self.value(depth)?;
        self.check_closed(open)?;
        if !self.take(":") {
            return Err(self.unexpected("`:` and a value"));
        }
        let text = content
            .spelled()
            .unwrap_or_else(|| kind(&content).to_owned());
        let scalar = Some(content).filter(|content| !matches!(content, Content::Text(_)));
        Ok((Key { text, scalar, mark }, self.value(depth)?))
    }

    fn number(&mut self) -> Result<Content, ParseError> {
        let at = self.scanner.at;
        let mut may_be_sign = true;
        let word = self.scanner.take_while(|character| {
            let is_sign = std::mem::replace(&mut may_be_sign, "eE".contains(character))
                && "+-".contains(character);
            is_sign || is_of_name(character) || character == '.'
        });
        // Single underscores may group digits. Others stay, so that the word is refused.
        let is_grouped = word
            .trim_start_matches(['+', '-'])
            .split('_')
            .all(|group| !group.is_empty());
        let number = untyped::number(&if is_grouped {
            word.replace('_', "")
        } else {
            word.to_owned()
        });
        Ok((&number.map_err(|why| ParseError::new(at, why.to_string()).with_hint(HINT))?).into())
    }

    fn constant(&mut self) -> Result<Content, ParseError> {
        let word = self.scanner.peek_while(is_of_name);
        let content = match word {
            "None" | "null" | "nan" | "NaN" | "NAN" => Content::Null,
            "True" | "true" => Content::Boolean(true),
            "False" | "false" => Content::Boolean(false),
            _ => return Err(self.unexpected("a value")),
        };
        self.scanner.advance(word.len());
        Ok(content)
    }

    /// The string that starts here, if one does. Several side by side are one.
    fn strings(&mut self) -> Result<Option<String>, ParseError> {
        let mut joined = None;
        loop {
            self.scanner.skip_space();
            let open = self.scanner.at;
            let rest = self.scanner.rest();
            let prefix = usize::from(rest.starts_with(['r', 'R', 'u', 'U']));
            let quotes = ["\"\"\"", "'''", "\"", "'"]
                .into_iter()
                .find(|quotes| rest[prefix..].starts_with(quotes));
            let Some(quotes) = quotes else {
                return Ok(joined);
            };
            self.scanner.advance(prefix + quotes.len());
            let text: &mut String = joined.get_or_insert_default();
            while !self.scanner.take(quotes) {
                match self
                    .scanner
                    .take_char()
                    .ok_or_else(|| ParseError::new(open, NO_CLOSING_QUOTE))?
                {
                    '\n' if quotes.len() == 1 => {
                        return Err(ParseError::new(open, NO_CLOSING_QUOTE));
                    }
                    '\\' if rest.starts_with(['r', 'R']) => {
                        text.extend(['\\'].into_iter().chain(self.scanner.take_char()));
                    }
                    '\\' => self.escape(text)?,
                    character => text.push(character),
                }
            }
        }
    }

    /// Decodes what follows a backslash. A backslash that escapes nothing stays, as in Python.
    fn escape(&mut self, text: &mut String) -> Result<(), ParseError> {
        let at = self.scanner.at - 1;
        match self.scanner.take_char() {
            None | Some('\n') => {}
            Some('n') => text.push('\n'),
            Some('t') => text.push('\t'),
            Some('r') => text.push('\r'),
            Some('b') => text.push('\u{8}'),
            Some('f') => text.push('\u{c}'),
            Some('x') => text.push(self.code_point(2, at)?),
            Some('u') => text.push(self.code_point(4, at)?),
            Some('U') => text.push(self.code_point(8, at)?),
            Some(sign @ ('\\' | '\'' | '"')) => text.push(sign),
            Some(other) => text.extend(['\\', other]),
        }
        Ok(())
    }

    /// The character that so many hexadecimal digits stand for, in the escape that starts at `at`.
    fn code_point(&mut self, digits: usize, at: usize) -> Result<char, ParseError> {
        let hexadecimal = |scanner: &mut Scanner| {
            let code = (0..digits).try_fold(0, |code, _| {
                Some(code * 16 + scanner.take_char()?.to_digit(16)?)
            });
            code.ok_or_else(|| {
                ParseError::new(at, format!("this escape needs {digits} hexadecimal digits"))
            })
        };
        let code: u32 = hexadecimal(&mut self.scanner)?;
        // JSON writes characters beyond 16 bits as two halves.
        let character =
            if digits == 4 && (0xd800..0xdc00).contains(&code) && self.scanner.take("\\u") {
                char::decode_utf16([code as u16, hexadecimal(&mut self.scanner)? as u16])
                    .next()
                    .and_then(Result::ok)
            } else {
                char::from_u32(code)
            };
        character.ok_or_else(|| ParseError::new(at, "this escape is not a valid Unicode character"))
    }
}

#[cfg(test)]
mod tests;
