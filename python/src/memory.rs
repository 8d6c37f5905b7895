//! The allocator of the package. On Linux it is that of the program, whose huge pages make large
//! runs faster. Other systems keep their own: on macOS, some versions of mimalloc [crash beside the
//! copy in pyarrow](https://github.com/microsoft/mimalloc/issues/1327).

use std::time::{Duration, Instant};

#[cfg(target_os = "linux")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Shorter work uses little memory, and is often repeated in a loop that needs this memory again.
const LONG: Duration = Duration::from_millis(50);

/// Does some work, and then gives unused memory back to the system. Otherwise an idle notebook
/// would keep all that its largest run needed.
pub fn released_after<T>(work: impl FnOnce() -> T) -> T {
    let began = Instant::now();
    let result = work();
    if began.elapsed() >= LONG {
        #[cfg(target_os = "linux")]
        mimalloc::collect(true);
    }
    result
}
