//! Why the server does not do what a request asks for.

use actix_web::http::StatusCode;
use actix_web::{HttpResponse, ResponseError};
use huddle_sim::diagnostic::Diagnostics;

/// A response with an error status, and its reason as plain text.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Refusal {
    pub status: StatusCode,
    /// The body of the response.
    pub reason: String,
}

impl Refusal {
    pub fn new(status: StatusCode, reason: impl ToString) -> Self {
        Self {
            status,
            reason: reason.to_string(),
        }
    }

    /// The request is understood, but what it names or contains cannot be used.
    pub fn invalid(reason: impl ToString) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, reason)
    }

    /// The request does not fit the current state.
    pub fn conflict(reason: impl ToString) -> Self {
        Self::new(StatusCode::CONFLICT, reason)
    }

    /// An operation of the system failed.
    pub fn system(reason: impl ToString) -> Self {
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, reason)
    }
}

impl From<Diagnostics> for Refusal {
    fn from(diagnostics: Diagnostics) -> Self {
        Self::invalid(diagnostics.render(false))
    }
}

impl ResponseError for Refusal {
    fn error_response(&self) -> HttpResponse {
        text(self.status, &self.reason)
    }
}

/// A response in plain text.
pub fn text(status: StatusCode, text: &str) -> HttpResponse {
    HttpResponse::build(status)
        .content_type("text/plain; charset=utf-8")
        .body(format!("{text}\n"))
}
