//! The program `huddle`: see the library of this package.
#![forbid(unsafe_code)]

fn main() -> std::process::ExitCode {
    huddle::main(std::env::args_os()).code().into()
}
