//! Messages that a busy node has received. It processes one at a time, first come, first served.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
pub struct Inbox<E> {
    /// Number of messages that the node has started to process.
    begun: u64,
    /// The first is being processed.
    received: VecDeque<E>,
}

impl<E> Inbox<E> {
    /// The inbox of an idle node.
    pub fn new() -> Self {
        Self {
            begun: 0,
            received: VecDeque::new(),
        }
    }

    /// Receives a message. Returns whether the node is free to [begin](Self::begin) with it.
    pub fn arrive(&mut self, message: E) -> bool {
        self.received.push_back(message);
        self.received.len() == 1
    }

    /// Starts to process the next message, if there is one. Returns its number, from 1.
    pub fn begin(&mut self) -> Option<u64> {
        self.received.front()?;
        self.begun += 1;
        Some(self.begun)
    }

    /// The message with this number, which the node has processed; `None` if it was dropped before.
    pub fn finish(&mut self, number: u64) -> Option<E> {
        self.received.pop_front_if(|_| self.begun == number)
    }

    /// Frees a node that goes down, and returns the messages that it has not processed.
    pub fn drop_all(&mut self) -> VecDeque<E> {
        std::mem::take(&mut self.received)
    }

    /// All received messages, in order.
    pub fn iter(&self) -> impl Iterator<Item = &E> {
        self.received.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_node_processes_messages_in_order_of_arrival() {
        let mut inbox = Inbox::new();
        assert!(inbox.arrive('a'));
        assert_eq!(inbox.begin(), Some(1));
        assert!(!inbox.arrive('c') && !inbox.arrive('b'));
        assert_eq!((inbox.finish(1), inbox.begin()), (Some('a'), Some(2)));
        assert_eq!((inbox.finish(2), inbox.begin()), (Some('c'), Some(3)));
        assert_eq!((inbox.finish(3), inbox.begin()), (Some('b'), None));
    }

    #[test]
    fn a_message_that_was_dropped_is_never_processed() {
        let mut inbox = Inbox::new();
        inbox.arrive('a');
        inbox.begin();
        assert_eq!(inbox.drop_all(), ['a']);
        assert!(inbox.arrive('b'));
        assert_eq!(inbox.begin(), Some(2));
        assert_eq!((inbox.finish(1), inbox.finish(2)), (None, Some('b')));
    }
}
