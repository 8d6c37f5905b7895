//! Describes states and messages for the model checker.

use huddle_model::ContainerId;

use super::Prices;
use super::gossip::{Bidder, PricesAgent};
use super::list::{Entry, Quote, Spread};
use crate::{Description, Inspect};

impl Inspect for Prices {
    fn describe(&self, _node: ContainerId, agent: &PricesAgent, state: &mut Description) -> bool {
        state.words([agent.started, agent.flush_pending, agent.is_waiting]);
        for (entry, spread) in agent.list.entries().iter().zip(agent.list.spreads()) {
            describe_entry(entry, state);
            state.words(match spread {
                Spread::Sent => [0, 0],
                Spread::Derived => [1, 0],
                Spread::Due { senders } => [2, *senders],
            });
        }
        match &agent.bidder {
            Bidder::Slots(_, bidder) => state.words(bidder.words()),
            Bidder::Bundles(_, bidder) => {
                state.word(bidder.is_content().into());
                state.word(bidder.silence() as u64);
                describe_quotes(bidder.offers().iter(), state);
            }
        }
        true
    }

    fn describe_message(
        &self,
        (_, receiver): (ContainerId, &PricesAgent),
        _neighbour: usize,
        message: &Vec<Quote>,
        state: &mut Description,
    ) {
        let list = &receiver.list;
        describe_quotes(message.iter().filter(|it| list.can_use(it)), state);
    }

    fn is_spent(&self, receiver: &PricesAgent, _neighbour: usize, message: &Vec<Quote>) -> bool {
        receiver.started && !message.iter().any(|it| receiver.list.can_use(it))
    }
}

fn describe_quotes<'q>(quotes: impl Iterator<Item = &'q Quote>, state: &mut Description) {
    for quote in quotes {
        state.word(quote.item as u64);
        describe_entry(&quote.entry, state);
    }
    state.word(u64::MAX);
}

fn describe_entry(entry: &Entry, state: &mut Description) {
    let holder = entry.holder.map_or(u32::MAX, |holder| holder.0);
    state.words([entry.version, holder]);
    state.words([entry.price as u64, (entry.price >> 64) as u64]);
}
