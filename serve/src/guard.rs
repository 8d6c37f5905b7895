//! Decides which requests are answered: those meant for this server that have its
//! [token](super::token), and, if they change something, only those of its own pages.
//!
//! - A foreign page can make its own name resolve to this machine ("DNS rebinding"), but then sends
//!   that name as `Host`. So only addresses, `localhost` and the name from the command line are
//!   accepted. A request with the token in `Authorization` may name any host: such a page cannot
//!   know the token, and Prometheus on another machine needs a name.
//! - A foreign page that submits a form or opens a socket (CSRF) sends its own `Origin`. So an
//!   `Origin` must be that of this server. Programs other than browsers send none.
//! - A foreign page can also load an address as an image, which may make the server run a scenario
//!   again. The browser then says so in `Sec-Fetch-Site` and `Sec-Fetch-Dest`. Only links from
//!   elsewhere are followed.

use std::net::IpAddr;

use actix_web::Error;
use actix_web::body::{BoxBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::header::{self, HeaderMap, HeaderName, HeaderValue};
use actix_web::http::{Method, StatusCode};
use actix_web::middleware::Next;
use actix_web::web::Data;

use super::Shared;
use super::refusal::text;

/// The content security policy of the server's own pages. The pages contain these rules too, except
/// the one on frames, which only works in a header.
pub const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src \
                          'unsafe-inline' data:; img-src data:; connect-src 'self'; base-uri \
                          'none'; form-action 'none'; frame-ancestors 'none'";

/// The policy for a report from a folder, which is untrusted. Its scripts run without an
/// origin, so they cannot send requests to this server; they may only save files, such as a chart.
pub const FOREIGN_POLICY: &str = "sandbox allow-scripts allow-downloads; default-src 'none'; \
                                  style-src 'unsafe-inline'; script-src 'unsafe-inline' data:; \
                                  img-src data:; base-uri 'none'; form-action 'none'; \
                                  frame-ancestors 'none'";

/// Headers of every response that does not set its own.
const HEADERS: [(HeaderName, &str); 5] = [
    (header::CONTENT_SECURITY_POLICY, POLICY),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::CACHE_CONTROL, "no-store"),
    (header::CROSS_ORIGIN_RESOURCE_POLICY, "same-origin"),
];

const OTHER_HOST: &str = "Without the header `Authorization: Bearer TOKEN`, this server only \
                          answers to localhost, addresses such as 127.0.0.1, and the name given \
                          with --bind.";

const OTHER_SITE: &str = "Only pages of this server may do this.";

/// Refuses requests that are not meant for this server, and adds the headers to every response.
///
/// # Errors
/// Those of the routes.
pub async fn guard(
    request: ServiceRequest,
    next: Next<impl MessageBody + 'static>,
) -> Result<ServiceResponse<BoxBody>, Error> {
    let shared: &Data<Shared> = request.app_data().expect("the server has its state");
    let is_meant_for_us =
        shared.token.authorises(request.request()) || is_own(host(request.headers()), &shared.host);
    let intercepted = if !is_meant_for_us {
        Some(text(StatusCode::FORBIDDEN, OTHER_HOST))
    } else if is_cross_site(request.headers(), request.method()) {
        Some(text(StatusCode::FORBIDDEN, OTHER_SITE))
    } else {
        shared.token.intercept(request.request())
    };
    let mut response = match intercepted {
        Some(response) => request.into_response(response),
        None => next.call(request).await?.map_into_boxed_body(),
    };
    for (name, value) in HEADERS {
        let headers = response.headers_mut();
        if !headers.contains_key(&name) {
            headers.insert(name, HeaderValue::from_static(value));
        }
    }
    Ok(response)
}

fn text_of(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    let value = headers.get(name)?;
    Some(value.to_str().unwrap_or("\u{fffd}"))
}

fn host(headers: &HeaderMap) -> &str {
    text_of(headers, header::HOST).unwrap_or_default()
}

/// Whether a foreign page has sent a request that is more than a link.
fn is_cross_site(headers: &HeaderMap, method: &Method) -> bool {
    let text = |name| text_of(headers, name);
    let host = host(headers);
    // Requests for a socket have this header, however they spell the path.
    let is_open = method.is_safe() && !headers.contains_key(header::UPGRADE);
    let is_foreign = |origin: &str| !origin.eq_ignore_ascii_case(&format!("http://{host}"));
    let [site, purpose] =
        ["sec-fetch-site", "sec-fetch-dest"].map(|name| text(HeaderName::from_static(name)));
    let is_embedded =
        matches!(site, Some("cross-site" | "same-site")) && purpose != Some("document");
    is_embedded || !is_open && text(header::ORIGIN).is_some_and(is_foreign)
}

/// Whether a `Host` names this server. Its port does not matter, because ports may be forwarded.
fn is_own(host: &str, served: &str) -> bool {
    let name = match host.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((address, _)) => address,
        None => host.rsplit_once(':').map_or(host, |(name, _)| name),
    };
    name.parse::<IpAddr>().is_ok()
        || [served, "localhost"]
            .iter()
            .any(|own| name.eq_ignore_ascii_case(own))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_refused(method: Method, upgrade: bool, host: &str, origin: Option<&'static str>) -> bool {
        let mut headers = HeaderMap::new();
        if upgrade {
            headers.insert(header::UPGRADE, HeaderValue::from_static("websocket"));
        }
        headers.insert(header::HOST, HeaderValue::from_str(host).unwrap());
        if let Some(origin) = origin {
            headers.insert(header::ORIGIN, HeaderValue::from_static(origin));
        }
        !is_own(host, "mybox") || is_cross_site(&headers, &method)
    }

    #[test]
    fn only_addresses_localhost_and_the_name_from_the_command_line_are_answered() {
        for host in [
            "127.0.0.1:8642",
            "localhost",
            "LOCALHOST:1",
            "[::1]:8642",
            "192.168.0.7:80",
            "mybox:8642",
        ] {
            assert!(!is_refused(Method::GET, false, host, None), "{host}");
        }
        for host in [
            "evil.example:8642",
            "127.0.0.1.evil.example",
            "localhost.evil.example",
            "",
            "[evil]",
            "mybox.x",
        ] {
            assert!(is_refused(Method::GET, false, host, None), "{host}");
        }
    }

    #[test]
    fn only_own_pages_can_change_something() {
        let host = "127.0.0.1:8642";
        for (method, upgrade) in [(Method::POST, false), (Method::GET, true)] {
            let is_refused = |origin| is_refused(method.clone(), upgrade, host, origin);
            assert!(
                !is_refused(Some("http://127.0.0.1:8642")) && !is_refused(None),
                "{method}"
            );
            for origin in [
                "http://evil.example",
                "null",
                "https://127.0.0.1:8642",
                "http://127.0.0.1:1",
            ] {
                assert!(is_refused(Some(origin)), "{method} from {origin}");
            }
        }
        assert!(
            !is_refused(Method::GET, false, host, Some("http://evil.example")),
            "a link to the list works"
        );
    }
}
