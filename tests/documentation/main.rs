//! The pages: that links lead somewhere, that generated ones are fresh, that the book lists all of
//! them.

#[allow(dead_code, reason = "the tests of pages use the rest of it")]
#[path = "../browser/browser.rs"]
mod browser;
mod citation;
#[path = "../browser/connection.rs"]
mod connection;
mod gallery;
mod links;
mod page;
mod readme;
mod reference;
#[allow(dead_code, reason = "the tests of pages use the rest of it")]
#[path = "../browser/tab.rs"]
mod tab;
