//! Asks the processor to load memory that will soon be needed, and does not wait for it.
//!
//! Large runs and checks mostly wait for memory. They know their next steps, so the waits for
//! several steps can overlap. Results never depend on it.
//!
//! A processor often overlaps such waits by itself. But some virtual machines guard against
//! *speculative store bypass*, and then no read may begin before the addresses of all earlier
//! writes are known. A loop that does `b[a[i]] = x` for random `i` then waits for each `a[i]`. This
//! is probably why, on one machine, each turn took 120 ns with tables of 16 MB, whereas reading
//! `a[i]` alone took 10 ns.
//!
//! ```
//! let table = vec![0_u64; 1 << 20];
//! huddle_problem::prefetch::prefetch(&table[77_777]);
//! ```

/// Bytes that a processor loads at once.
const LINE: usize = 64;

/// So many values can be loaded at once, and are still in the cache when their turn comes.
pub const BATCH: usize = 128;

/// Loads a value, but not what it points to.
#[inline]
pub fn prefetch<T: ?Sized>(value: &T) {
    prefetch_bytes(std::ptr::from_ref(value).cast::<u8>(), size_of_val(value));
}

/// Loads so many bytes. They need not be valid.
#[inline]
pub fn prefetch_bytes<T>(start: *const T, bytes: usize) {
    let load = |offset| branches::prefetch_read_data::<T, 0>(start.wrapping_byte_add(offset));
    for line in 0..bytes.div_ceil(LINE) {
        load(line * LINE);
    }
    if bytes > align_of::<u64>() {
        load(bytes - 1);
    }
}
