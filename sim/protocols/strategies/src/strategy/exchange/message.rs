//! What a node tells a neighbour. All that is due goes into one message.

use std::sync::Arc;

use huddle_model::event::MessageKind;
use huddle_model::route::RouteObjective;
use huddle_model::{Attributes, ContainerId, Host, NodeNames, Request, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::ledger::{Entries, Entry};
use crate::wire::{ID, attribute_bytes};

/// A round, a version, or the length of a list.
const COUNT: usize = 2;

/// A number of a claim.
const SINGLE: usize = 4;

/// One message.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Message {
    /// In the first message on each link.
    pub greeting: Option<Arc<Greeting>>,
    /// Claims and releases that the receiver may lack.
    pub entries: Entries,
    pub letters: Vec<Letter>,
}

/// Tells a neighbour whom it can trade with.
#[derive(Debug, Serialize, Deserialize)]
pub struct Greeting {
    pub is_robot: bool,
    /// In ascending order.
    pub neighbours: Vec<ContainerId>,
}

/// What one robot tells another. A node between them passes it on.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Letter {
    pub from: ContainerId,
    pub to: ContainerId,
    /// With the first offer.
    pub profile: Option<Arc<Profile>>,
    pub offer: Option<Offer>,
    pub proposal: Option<Proposal>,
    pub answer: Option<Answer>,
}

/// All that a partner needs to plan for a robot.
#[derive(Debug, Serialize, Deserialize)]
pub struct Profile {
    pub node: ContainerId,
    pub attributes: Attributes,
    pub incoming: u32,
}

impl Profile {
    pub fn host(&self) -> Host<'_> {
        Host {
            id: self.node,
            attributes: self.attributes.as_ref(),
            incoming: self.incoming,
        }
    }
}

/// The route of the sender, for the receiver to plan with.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Offer {
    /// How often the sender's route has changed.
    pub revision: u32,
    pub route: Vec<RequestId>,
}

/// The receiver's part in a trade.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Proposal {
    /// That of the offer which it was planned with.
    pub revision: u32,
    /// The receiver's new route.
    pub route: Vec<RequestId>,
    /// The receiver's tasks that go to other parties. It releases the others that leave its route.
    pub wanted: Vec<(RequestId, ContainerId)>,
    /// For the last party, whose acceptance concludes the trade: the handovers and releases of the
    /// others, and all claims. Any other party only reserves its route.
    pub entries: Option<Entries>,
}

/// A partner's answer to a proposal, which comes with an offer. Or the proposer's word to a partner
/// that has reserved its route: whether the trade has taken place.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Answer {
    pub is_accepted: bool,
    /// What the receiver lacks of the trade's entries, or else those that have outdated it.
    pub entries: Entries,
}

impl Message {
    /// That of its first letter.
    pub fn kind(&self) -> MessageKind {
        match self.letters.first() {
            None => MessageKind::Claims,
            Some(letter) if letter.answer.is_some() => MessageKind::Answer,
            Some(letter) if letter.proposal.is_some() => MessageKind::Proposal,
            Some(_) => MessageKind::Offer,
        }
    }

    /// Its size, without the header. A byte says which parts it has.
    pub fn bytes(&self, objective: RouteObjective) -> usize {
        let greeting = self.greeting.as_ref();
        let greeting = greeting.map_or(0, |it| list_bytes(&it.neighbours));
        let letters: usize = self.letters.iter().map(|it| it.bytes(objective)).sum();
        1 + greeting + entries_bytes(&self.entries, objective) + letters
    }

    /// Such as `x: A, y: free; B offers A [z]`.
    pub fn summary(&self, request: &Request, names: &NodeNames) -> String {
        let mut parts = Vec::new();
        if !self.entries.is_empty() {
            let mut entries = self.entries.iter().map(|(task, entry)| match entry.holder {
                Some(holder) => format!("{}: {}", request.name(*task), names.of(holder)),
                None => format!("{}: free", request.name(*task)),
            });
            parts.push(entries.join(", "));
        }
        parts.extend(self.letters.iter().map(|it| it.summary(request, names)));
        if parts.is_empty() {
            return "no claims".to_owned();
        }
        parts.join("; ")
    }
}

impl Letter {
    /// An empty one.
    pub fn new(from: ContainerId, to: ContainerId) -> Self {
        Self {
            from,
            to,
            profile: None,
            offer: None,
            proposal: None,
            answer: None,
        }
    }

    fn bytes(&self, objective: RouteObjective) -> usize {
        let mut bytes = 1 + 2 * ID;
        if let Some(profile) = &self.profile {
            bytes += COUNT + attribute_bytes(&profile.attributes) + ID;
        }
        if let Some(offer) = &self.offer {
            bytes += ID + list_bytes(&offer.route);
        }
        if let Some(it) = &self.proposal {
            // A task goes to the sender unless a third robot is named.
            let named = it.wanted.iter().filter(|(_, to)| *to != self.from).count();
            bytes += ID + list_bytes(&it.route) + list_bytes(&it.wanted) + named * ID;
            if let Some(entries) = &it.entries {
                bytes += entries_bytes(entries, objective);
            }
        }
        if let Some(answer) = &self.answer {
            bytes += entries_bytes(&answer.entries, objective);
        }
        bytes
    }

    fn summary(&self, request: &Request, names: &NodeNames) -> String {
        let [from, to] = [self.from, self.to].map(|node| names.of(node));
        let tasks = |tasks: &[RequestId]| tasks.iter().map(|it| request.name(*it)).join(", ");
        if let Some(proposal) = &self.proposal {
            let route = tasks(&proposal.route);
            let wanted = proposal.wanted.iter().map(|(task, holder)| {
                let task = request.name(*task);
                if *holder == self.from {
                    task.to_string()
                } else {
                    format!("{task} for {}", names.of(*holder))
                }
            });
            let wanted = wanted.format(", ");
            return format!("{from} proposes [{route}] to {to}, and asks for [{wanted}]");
        }
        if let (Some(answer), None) = (&self.answer, &self.offer) {
            let verb = if answer.is_accepted {
                "confirms"
            } else {
                "cancels"
            };
            return format!("{from} {verb} its trade with {to}");
        }
        let answer = match &self.answer {
            Some(answer) if answer.is_accepted => "accepts, and ",
            Some(_) => "declines, and ",
            None => "",
        };
        let route = self.offer.as_ref().map(|offer| tasks(&offer.route));
        format!(
            "{from} {answer}offers [{}] to {to}",
            route.unwrap_or_default()
        )
    }
}

/// A list of tasks or of nodes.
fn list_bytes<T>(ids: &[T]) -> usize {
    COUNT + ids.len() * ID
}

fn entries_bytes(entries: &Entries, objective: RouteObjective) -> usize {
    let each = entries.iter().map(|(_, it)| entry_bytes(it, objective));
    COUNT + each.sum::<usize>()
}

/// The task, a byte that says which fields follow, and those that differ from a first claim.
fn entry_bytes(entry: &Entry, objective: RouteObjective) -> usize {
    let mut bytes = ID + 1;
    if entry.round > 0 {
        bytes += COUNT;
    }
    if let Some(claim) = entry.claim {
        bytes += ID + SINGLE;
        if objective == RouteObjective::Reward {
            bytes += SINGLE;
        }
        if entry.version > 0 || entry.holder != Some(claim.author()) {
            bytes += COUNT + ID;
        }
    }
    bytes
}
