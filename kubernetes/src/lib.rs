//! Kubernetes clusters as input to Huddle. This is an extension: only the command line depends on
//! it.
//!
//! ```text
//! kubectl get ──▶ import ──┬──▶ scenario text                           (huddle import)
//!                          └──▶ plan, directory ──▶ question ──▶ page   (huddle ask)
//! ```
//!
//! [`import`] translates API objects into a scenario. The [`directory`] keeps what a scenario does
//! not know: labels, workloads and pod names. A [`question`] changes the cluster, lets the central
//! scheduler place the pods again, and reports the result in the terms of the directory.
#![forbid(unsafe_code)]

pub mod directory;
pub mod import;
pub mod page;
pub mod question;
