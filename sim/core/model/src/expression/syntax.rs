//! Parses expressions by precedence climbing, into instructions for a stack:
//!
//! ```text
//! base + max(1, cpu)   ──▶   base  1  cpu  max  +
//! ```

use super::operation::{COMPARISON, FUNCTIONS, OPERATORS, Operation, UNIFORM};
use super::{Expression, ExpressionError, Instruction};

/// The longest expression, in bytes.
pub(super) const MAX_LENGTH: usize = 4096;
/// The deepest nesting of parentheses.
pub(super) const MAX_DEPTH: usize = 64;

type Parsed<T> = Result<T, ExpressionError>;

/// Parses an expression, up to its first error.
pub(super) fn parse(source: &str, may_draw: bool) -> Parsed<Expression> {
    let length = source.len();
    if length > MAX_LENGTH {
        return error_at(
            0,
            format!("the expression is {length} bytes long, at most {MAX_LENGTH} are allowed"),
        );
    }
    if source.trim().is_empty() {
        return error_at(
            length,
            "the expression is empty; without one, nodes bid `base`",
        );
    }
    let parsed = Expression {
        source: source.to_owned(),
        attributes: Vec::new(),
        instructions: Vec::new(),
    };
    let mut parser = Parser {
        rest: source.trim_start(),
        depth: 0,
        may_draw,
        parsed,
    };
    parser.operations(COMPARISON)?;
    match parser.token()? {
        "" => Ok(parser.parsed),
        ")" => error_at(parser.offset(), "unmatched `)`"),
        _ => error_at(parser.offset(), STRAY_COMMA),
    }
}

const STRAY_COMMA: &str = "`,` is outside a function call; decimals are written with a point";

fn error_at<T>(offset: usize, message: impl Into<String>) -> Parsed<T> {
    Err(ExpressionError {
        message: message.into(),
        offset: Some(offset),
    })
}

struct Parser<'s> {
    /// The text from the next token on.
    rest: &'s str,
    /// How many parentheses are open.
    depth: usize,
    /// Whether `uniform` is allowed.
    may_draw: bool,
    parsed: Expression,
}

impl<'s> Parser<'s> {
    fn offset(&self) -> usize {
        self.parsed.source.len() - self.rest.len()
    }

    /// The next token; empty at the end.
    fn token(&self) -> Parsed<&'s str> {
        let rest = self.rest;
        token_length(rest)
            .map(|length| &rest[..length])
            .or_else(|error| error_at(self.offset(), error.to_string()))
    }

    /// Skips a token if it is next.
    fn skip(&mut self, token: &str) -> bool {
        self.rest
            .strip_prefix(token)
            .inspect(|rest| self.rest = rest.trim_start())
            .is_some()
    }

    /// Operands with operators of at least this precedence between them. A weaker operator, `,`,
    /// `)` or the end follows.
    fn operations(&mut self, min: u8) -> Parsed<()> {
        self.operand()?;
        let mut has_compared = false;
        loop {
            let token = self.token()?;
            let offset = self.offset();
            match OPERATORS.iter().find(|(symbol, ..)| *symbol == token) {
                Some((_, COMPARISON, _)) if has_compared => {
                    return error_at(
                        offset,
                        "comparisons do not chain; put parentheses around the first",
                    );
                }
                Some(&(_, priority, operation)) if priority >= min => {
                    has_compared = priority == COMPARISON;
                    self.skip(token);
                    self.operations(priority + 1)?;
                    self.parsed
                        .instructions
                        .push(Instruction::Apply(operation, 2));
                }
                None if !["", ",", ")"].contains(&token) => {
                    let hint = if is_name(token) {
                        "; an attribute with spaces is written `{two words}`"
                    } else {
                        ""
                    };
                    return error_at(
                        offset,
                        format!("an operator is missing before `{token}`{hint}"),
                    );
                }
                _ => return Ok(()),
            }
        }
    }

    /// A number, a name, a call, or an expression in parentheses, with the minus signs before it.
    fn operand(&mut self) -> Parsed<()> {
        const NEEDED: &str = "where a number, an attribute or `(` is expected";
        let mut signs = 0;
        while self.skip("-") {
            signs += 1;
        }
        let token = self.token()?;
        let offset = self.offset();
        self.skip(token);
        match token {
            "" => return error_at(offset, format!("the expression ends {NEEDED}")),
            "(" => self.enclosed(offset, None)?,
            _ if is_name(token) && self.rest.starts_with('(') => {
                let operation = function(token, offset, self.may_draw)?;
                let opening = self.offset();
                self.skip("(");
                self.enclosed(opening, Some((token, operation)))?;
            }
            "base" => self.parsed.instructions.push(Instruction::Base),
            _ if is_name(token) => self.attribute(token),
            _ if token.starts_with('{') => self.attribute(&token[1..token.len() - 1]),
            _ => match token.parse() {
                Ok(number) => self.parsed.instructions.push(Instruction::Number(number)),
                Err(_) => return error_at(offset, format!("`{token}` was found {NEEDED}")),
            },
        }
        let negation = Instruction::Apply(Operation::One(|number| -number), 1);
        self.parsed
            .instructions
            .extend(std::iter::repeat_n(negation, signs));
        Ok(())
    }

    fn attribute(&mut self, name: &str) {
        let Expression {
            attributes,
            instructions,
            ..
        } = &mut self.parsed;
        let position = attributes
            .iter()
            .position(|known| known == name)
            .unwrap_or(attributes.len());
        if position == attributes.len() {
            attributes.push(name.to_owned());
        }
        instructions.push(Instruction::Attribute(position));
    }

    /// What follows the parenthesis at `opening`: one expression, or the arguments of a function.
    fn enclosed(&mut self, opening: usize, function: Option<(&str, Operation)>) -> Parsed<()> {
        if self.depth == MAX_DEPTH {
            return error_at(
                opening,
                format!("parentheses are nested deeper than {MAX_DEPTH}"),
            );
        }
        self.depth += 1;
        self.operations(COMPARISON)?;
        let mut count = 1;
        while !self.skip(")") {
            match self.token()? {
                "" => return error_at(opening, "unclosed `(`"),
                _ if function.is_none() => return error_at(self.offset(), STRAY_COMMA),
                comma => self.skip(comma),
            };
            self.operations(COMPARISON)?;
            count += 1;
        }
        self.depth -= 1;
        let Some((name, operation)) = function else {
            return Ok(());
        };
        let mut operands = count;
        if matches!(operation, Operation::Uniform) {
            let draw = Instruction::Draw(self.parsed.draws());
            self.parsed.instructions.push(draw);
            operands += 1;
        }
        self.parsed
            .instructions
            .push(Instruction::Apply(operation, operands));
        let wanted = operation.takes_other_than(count);
        wanted.map_or(Ok(()), |wanted| {
            error_at(opening, format!("`{name}` takes {wanted}, found {count}"))
        })
    }
}

fn is_name(token: &str) -> bool {
    token.starts_with(|first: char| first.is_alphabetic() || first == '_')
}

/// Why a text does not start with a token.
#[derive(Debug, thiserror::Error)]
enum TokenError {
    #[error("`{{}}` names no attribute")]
    EmptyName,
    #[error("`{{` starts the name of an attribute, but `}}` is missing")]
    UnclosedName,
    #[error("`{0}` is too large")]
    Overflow(String),
    #[error("`{0}` is not a number")]
    InvalidNumber(String),
    #[error("unexpected `{0}`; {hint}", hint = hint_for(.0))]
    Unexpected(String),
}

/// The length in bytes of the token at the start of a text.
fn token_length(text: &str) -> Result<usize, TokenError> {
    let Some(first) = text.chars().next() else {
        return Ok(0);
    };
    match first {
        '(' | ')' | ',' => Ok(1),
        '{' => match text.find('}') {
            Some(1) => Err(TokenError::EmptyName),
            Some(end) => Ok(end + 1),
            None => Err(TokenError::UnclosedName),
        },
        '0'..='9' | '.' => number_length(text),
        _ if is_name(text) => Ok(name_length(text)),
        _ if text.starts_with("**") => Err(TokenError::Unexpected("**".to_owned())),
        _ => {
            let operator = OPERATORS
                .iter()
                .find(|(symbol, ..)| text.starts_with(symbol));
            operator
                .map(|(symbol, ..)| symbol.len())
                .ok_or_else(|| TokenError::Unexpected(first.to_string()))
        }
    }
}

/// A point belongs to a name if another name follows, as in `free.cpu`.
fn name_length(text: &str) -> usize {
    let ends = |(at, letter): &(usize, char)| match letter {
        '.' => !text[at + 1..].starts_with(char::is_alphabetic),
        _ => !letter.is_alphanumeric() && *letter != '_',
    };
    text.char_indices()
        .find(ends)
        .map_or(text.len(), |(at, _)| at)
}

fn number_length(text: &str) -> Result<usize, TokenError> {
    fn after_digits(text: &str) -> &str {
        text.trim_start_matches(|digit: char| digit.is_ascii_digit())
    }
    let rest = after_digits(text);
    let rest = rest.strip_prefix('.').map_or(rest, after_digits);
    let exponent = rest
        .strip_prefix(['e', 'E'])
        .map(|rest| rest.strip_prefix(['+', '-']).unwrap_or(rest));
    let rest = exponent
        .filter(|digits| after_digits(digits) != *digits)
        .map_or(rest, after_digits);
    let number = &text[..text.len() - rest.len()];
    match number.parse().map(f64::is_finite) {
        Ok(true) => Ok(number.len()),
        Ok(false) => Err(TokenError::Overflow(number.to_owned())),
        Err(_) => Err(TokenError::InvalidNumber(number.to_owned())),
    }
}

fn hint_for(unexpected: &str) -> &'static str {
    match unexpected {
        "^" | "**" => "powers are written `pow(x, y)`",
        "=" => "equality is written `==`",
        "&" | "|" | "!" => "combine conditions with `min`, `max` and `if(condition, x, y)`",
        "\"" | "'" | "`" | "[" | "$" => {
            "attributes are written without quotes, or as `{name with spaces}`"
        }
        _ => "operators are + - * / % < <= > >= == !=",
    }
}

fn function(name: &str, offset: usize, may_draw: bool) -> Parsed<Operation> {
    if name == UNIFORM {
        if !may_draw {
            return error_at(offset, "only the `credits` of jobs can call `uniform`");
        }
        return Ok(Operation::Uniform);
    }
    if let Some((_, operation)) = FUNCTIONS.iter().find(|(known, _)| *known == name) {
        return Ok(*operation);
    }
    let names = FUNCTIONS.iter().map(|(known, _)| *known);
    let names: Vec<&str> = names.chain(may_draw.then_some(UNIFORM)).collect();
    let edits = names.iter().map(|known| {
        (
            strsim::damerau_levenshtein(&name.to_lowercase(), known),
            known,
        )
    });
    let nearest = edits
        .min()
        .filter(|(edits, known)| *edits <= 2 && *edits < known.len());
    let hint = nearest.map_or(String::new(), |(_, known)| {
        format!("did you mean `{known}`? ")
    });
    error_at(
        offset,
        format!(
            "unknown function `{name}`; {hint}functions are {}",
            names.join(", ")
        ),
    )
}
