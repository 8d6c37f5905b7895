//! Agents and messages as bytes, for other processes and for checkpoints.
//!
//! Many of them may share one large value. Within [`sets_once`], its type can remember
//! [what it has seen](with_seen), and write each value in full only the first time.

use std::any::Any;
use std::cell::RefCell;
use std::convert::Infallible;

use postcard::SerializerError;
use serde::Serialize;

thread_local! {
    /// One entry for each type that remembers something. Serde has no other way to pass it on.
    static SEEN: RefCell<Vec<Box<dyn Any>>> = RefCell::default();
}

/// Writes or reads something so that each shared value in it is written only once. What is written
/// within one call must be read within one call, in the same order. A call within another one stands
/// by itself.
pub fn sets_once<R>(work: impl FnOnce() -> R) -> R {
    let before = SEEN.take();
    let result = work();
    SEEN.set(before);
    result
}

/// Gives access to what was remembered as a `T` during the present call of [`sets_once`].
pub fn with_seen<T: Default + 'static, R>(work: impl FnOnce(&mut T) -> R) -> R {
    SEEN.with_borrow_mut(|all| {
        if let Some(seen) = all.iter_mut().find_map(|seen| seen.downcast_mut()) {
            return work(seen);
        }
        let mut seen = T::default();
        let result = work(&mut seen);
        all.push(Box::new(seen));
        result
    })
}

/// Serializes a value with postcard, with each shared value [only once](sets_once). All callers
/// share it, so that each serializer is compiled only once.
///
/// # Errors
/// If the value refuses to be serialized.
pub fn to_bytes<T: Serialize>(
    value: &T,
) -> Result<Vec<u8>, SerializerError<Infallible, Infallible>> {
    sets_once(|| postcard::to_vec(value))
}
