//! The program `huddle`: see the library of this package.
#![forbid(unsafe_code)]

/// Large runs and checks are faster than with the allocator of the system, mostly because it asks
/// for huge pages.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    huddle::main(std::env::args_os()).code().into()
}
