//! The secret without which the server answers nobody, since all users of a machine can reach its
//! ports.
//!
//! Programs send it as `Authorization: Bearer TOKEN`. A browser gets it in a link, as
//! `?token=TOKEN`, and is redirected to the same page without it, with a cookie. So no page can
//! read the token, not even a report that somebody else wrote.

use std::borrow::Cow;
use std::{fmt, io};

use actix_web::http::{StatusCode, header};
use actix_web::{HttpRequest, HttpResponse};
use itertools::{Itertools, chain};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use subtle::ConstantTimeEq;

use super::refusal::text;

/// The start of the token's parameter in a query.
const PARAMETER: &str = "token=";

/// What is percent-encoded in links and cookies.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// The length of a random token.
const RANDOM_BYTES: usize = 24;

/// The secret that admits a request.
#[derive(Clone)]
pub struct Token(String);

/// A text that cannot be a [`Token`].
#[derive(Debug, thiserror::Error)]
#[error("a token needs at least one character, and only printable ASCII without spaces")]
pub struct InvalidToken;

impl Token {
    /// A token that the user has chosen.
    ///
    /// # Errors
    /// When it is empty, or cannot be sent in a header.
    pub fn new(text: String) -> Result<Self, InvalidToken> {
        if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(InvalidToken);
        }
        Ok(Self(text))
    }

    /// A token that nobody can guess.
    ///
    /// # Errors
    /// When the system has no source of random numbers.
    pub fn random() -> io::Result<Self> {
        let mut bytes = [0; RANDOM_BYTES];
        getrandom::fill(&mut bytes).map_err(|error| io::Error::other(error.to_string()))?;
        let digits = bytes.iter().map(|byte| format!("{byte:02x}"));
        Ok(Self(digits.collect()))
    }

    /// The parameter with which a link admits its reader.
    pub(crate) fn parameter(&self) -> String {
        format!("{PARAMETER}{}", utf8_percent_encode(&self.0, ENCODED))
    }

    /// Whether a request has the token in `Authorization`, which no browser sends by itself.
    pub(crate) fn authorises(&self, request: &HttpRequest) -> bool {
        headers(request, header::AUTHORIZATION)
            .any(|line| bearer_token(&line).is_some_and(|given| self.is(given.as_bytes())))
    }

    /// The response to a request that must not reach its route: a refusal, or the redirect of a
    /// browser.
    pub(crate) fn intercept(&self, request: &HttpRequest) -> Option<HttpResponse> {
        let (given, others): (Vec<&str>, Vec<&str>) = request
            .query_string()
            .split('&')
            .partition(|pair| pair.starts_with(PARAMETER));
        let in_query = given.iter().map(|pair| &pair[PARAMETER.len()..]);
        let cookie = cookie_name(request);
        let cookies = headers(request, header::COOKIE).join(";");
        let in_cookies = cookies
            .split(';')
            .filter_map(|pair| pair.trim().strip_prefix(&cookie)?.strip_prefix('='));
        let is_admitted = self.authorises(request)
            || chain(in_query, in_cookies)
                .any(|given| self.is(&percent_decode_str(given).collect_vec()));
        if !is_admitted {
            return Some(refusal());
        }

        let is_browser = headers(request, header::ACCEPT).any(|kinds| kinds.contains("text/html"));
        if given.is_empty() || !is_browser || !request.method().is_safe() {
            return None;
        }
        // Two slashes would name another host.
        let mut location = format!("/{}", request.path().trim_start_matches(['/', '\\']));
        if !others.is_empty() {
            location = format!("{location}?{}", others.join("&"));
        }
        // With `Strict`, links in sandboxed reports would lose the cookie.
        let cookie = format!(
            "{cookie}={}; Path=/; HttpOnly; SameSite=Lax",
            utf8_percent_encode(&self.0, ENCODED)
        );
        let redirect = HttpResponse::SeeOther()
            .insert_header((header::LOCATION, location))
            .insert_header((header::SET_COOKIE, cookie))
            .finish();
        Some(redirect)
    }

    /// Compares in constant time, so that the time of a response gives no character away.
    fn is(&self, given: &[u8]) -> bool {
        self.0.as_bytes().ct_eq(given).into()
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Token(…)")
    }
}

fn headers(request: &HttpRequest, name: header::HeaderName) -> impl Iterator<Item = Cow<'_, str>> {
    let values = request.headers().get_all(name);
    // Cookies of other programs on this host share a line with ours, and need not be UTF-8.
    values.map(|value| String::from_utf8_lossy(value.as_bytes()))
}

/// The token in a line of `Authorization`. Users of Jupyter know the scheme as `token`.
fn bearer_token(line: &str) -> Option<&str> {
    let (scheme, token) = line.split_once(' ')?;
    let is_known = ["bearer", "token"].contains(&&*scheme.to_ascii_lowercase());
    is_known.then_some(token.trim())
}

/// All ports of a host share their cookies, so each server needs a name of its own.
fn cookie_name(request: &HttpRequest) -> String {
    let host = headers(request, header::HOST).next().unwrap_or_default();
    let port = host.rsplit(':').next().and_then(|port| port.parse().ok());
    format!("huddle-token-{}", port.unwrap_or(80_u16))
}

fn refusal() -> HttpResponse {
    let mut response = text(
        StatusCode::UNAUTHORIZED,
        "This server needs its token. Open the link that huddle serve printed when it started, or \
         send the header `Authorization: Bearer TOKEN`.",
    );
    let challenge = header::HeaderValue::from_static("Bearer");
    response
        .headers_mut()
        .insert(header::WWW_AUTHENTICATE, challenge);
    response
}
