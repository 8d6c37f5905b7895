//! Ctrl-C: the first one stops the run and keeps its partial result, the second one exits immediately.
//!
//! Runs look for the signal between their steps. A step that takes longer than [`PATIENCE`], such as that of the solver `exhaustive`, is
//! cut short: the program then ends without it. Only results that are being saved are waited for ([`saving`]).
//!
//! Termination (SIGTERM) and, on Unix, a closed terminal (SIGHUP) count as Ctrl-C. The crate `ctrlc` handles both together, even if
//! SIGHUP was ignored. So `nohup` does not protect a run from a closed terminal; `setsid` and terminal multiplexers do.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::{RwLock, RwLockReadGuard};

use crate::caller::Caller;
use crate::console;
use crate::exit::{Exit, Failure};

/// How long an interrupted step may go on.
const PATIENCE: Duration = Duration::from_secs(3);

/// Held for reading while a result is being saved.
static SAVING: RwLock<()> = RwLock::new(());

/// Says that a result is being saved: as long as the guard exists, the first signal does not end the program.
pub fn saving() -> RwLockReadGuard<'static, ()> {
    SAVING.read_recursive()
}

/// Sets `flag` at the first signal, and exits at the second. A caller in this process handles signals itself.
///
/// # Errors
/// When the system refuses a signal handler.
pub fn watch(flag: Arc<AtomicBool>) -> Result<(), Failure> {
    if let Some(caller) = Caller::current() {
        caller.watch(flag);
        return Ok(());
    }
    let handler = move || {
        if flag.swap(true, Ordering::Relaxed) {
            std::process::exit(Exit::Interrupted.code().into());
        }
        let text = "\ninterrupted: saving the partial result; press Ctrl-C again to exit immediately\n";
        console::message(text);
        std::thread::spawn(end_long_steps);
    };
    ctrlc::set_handler(handler).map_err(|error| Failure::System(format!("cannot handle Ctrl-C: {error}")))
}

fn end_long_steps() {
    std::thread::sleep(PATIENCE);
    drop(SAVING.write());
    console::message("the step under way takes too long: it is given up, and nothing more is saved\n");
    std::process::exit(Exit::Interrupted.code().into());
}
