# `just` lists the recipes; `just ci` is what continuous integration runs.

_list:
    @just --list --unsorted

# Run a scenario: just run scenarios/strategies/two-groups.yaml --seed 7
run +arguments:
    cargo run --release -- run {{arguments}}

# Run the tests that need only Rust; the others show as ignored, with what they need
test:
    cargo test --workspace

# Test the pages in a browser: just browser serve::
browser *arguments:
    .ci/install browser
    cargo test --test browser -- --ignored --skip all_shipped {{arguments}}

# Test the shipped scenarios: just scenarios --filter city
scenarios *arguments:
    cargo run --release -- test {{arguments}}

# Explore every order of messages on paths, rings and stars of five nodes
explore:
    cargo test --release --workspace --test library -- --ignored --nocapture explore::

# Check Python with ruff and mypy, and JavaScript with ESLint and tsc: just lint-scripts javascript
lint-scripts *languages:
    .ci/lint {{languages}}

# The same, and Clippy, with warnings as errors
lint: lint-scripts
    cargo clippy --workspace --all-targets --features huddle-fuzz/targets -- -D warnings

# Format the code
fmt: prettier
    cargo fmt --all

# Format the scripts, styles and HTML of the pages
prettier:
    .ci/prettier --write

# Build the library's documentation, with warnings as errors
doc:
    RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps

# Check licences, advisories and sources of dependencies
deny:
    cargo deny --workspace check

# Build the fastest program, target/trained/huddle, with profile-guided optimisation; it compiles everything twice
train:
    .ci/train

# Compare the runtimes with bare loops and actors: --quick takes two minutes, --goals compares with goals and other
# simulators, --help lists more
bench *arguments:
    cargo bench --profile dist --workspace --bench runtimes -- {{arguments}}

# Time every command on a small and a tenfold input: --write updates docs/performance.md, --help lists more
commands *arguments:
    cargo build --release
    python3 benches/commands/main.py {{arguments}}

# Time single steps of a run: just parts merge
parts *arguments:
    cargo bench --profile dist --workspace --bench parts -- {{arguments}}

# Time an exchange between two processes, compared with bare sockets
peers:
    cargo bench --package huddle-peers --bench peers

# Compare the exact solver with brute force on thousands more instances than `just test`
solvers:
    cargo test --release --workspace --test huddle_solver -- --ignored

# Compare the reader of scenarios with their JSON Schema on all changes of a key or a value
schema:
    HUDDLE_STEP=1 cargo test --workspace --test library -- --nocapture the_reader_refuses_what

# Compare the default strategy with the exact solver: 10,000 instances of up to 30 nodes and 300 of up to 2,000. Takes
# hours; HUDDLE_FIRST and HUDDLE_INSTANCES select a part
optimality size="":
    cargo test --release --workspace --test library -- --ignored --nocapture --test-threads 1 --skip one_case_apart optimality::{{size}}

# Compare strategies and the exact solver with an independent brute force on 10,000 requests, 5,000 with paths, and 10,000 jobs
brute-force:
    cargo test --workspace --test library -- --ignored --nocapture brute_force::

# Look for a run of `classic` without faults that ends in disagreement
classic problems="10000":
    HUDDLE_PROBLEMS={{problems}} cargo test --workspace --test library -- --nocapture no_run_ends_in_disagreement

# Compare runs with random faults with brute force: just faults 100000. HUDDLE_FIRST_SCHEDULE selects a part
faults schedules="10000":
    HUDDLE_SCHEDULES={{schedules}} cargo test --workspace --test library -- --nocapture once_faults_stop

# Look for a job that is lost or runs twice, under random faults: just jobs 1000000. HUDDLE_FIRST_SCHEDULE selects a part
jobs schedules="100000":
    HUDDLE_SCHEDULES={{schedules}} cargo test --release --workspace --test huddle_agent no_job_is_lost -- --nocapture
    HUDDLE_SCHEDULES=$(({{schedules}} / 10)) cargo test --release --package huddle-sim --test library outages::random
    HUDDLE_SCHEDULES=$(({{schedules}} / 10)) cargo test --release --package huddle-sim --test library deadlines::faults
    HUDDLE_SCHEDULES=$(({{schedules}} / 5)) cargo test --release --package huddle-sim --test library embedding::random
    HUDDLE_SCHEDULES={{schedules}} cargo test --release --package huddle-sim --test library sites::random::the_promises_hold_under
    HUDDLE_SCHEDULES=$(({{schedules}} / 50)) cargo test --release --package huddle-sim --test library sites::random::the_promises_hold_in

# Compare runs of several processes with those of one: just processes 10000 random runs
processes schedules="300":
    HUDDLE_THOROUGH=1 HUDDLE_SCHEDULES={{schedules}} cargo test --release --package huddle-sim --test library processes::

# Update docs/explanation/benchmarks.md, or some of its sections, with the published data in HUDDLE_DATA: just benchmarks assignment
benchmarks *sections:
    cargo run --release --example benchmarks -- {{sections}}

# Update docs/placement.md, the study of placement without a scheduler, with the published lists of jobs in a folder
placement folder *arguments:
    cargo run --release --example placement -- {{folder}} {{arguments}}

# Redraw the pictures of the gallery, the README, the tutorials and the how-to guides; needs a browser and `just python`
pictures:
    PATH="$PWD/target/python/bin:$PATH" HUDDLE_DOCS=write cargo test --workspace --test documentation -- \
        --include-ignored --test-threads 1 all_pictures animation can_be_followed

# Compare random clusters with the real scheduler of Kubernetes: just kubernetes 1 100 (tests/kubernetes/random_clusters.py says what it needs)
kubernetes first="1" last="20" *arguments:
    cargo build
    tests/kubernetes/random_clusters.py target/debug/huddle {{first}} {{last}} {{arguments}}

# Drain a node of random clusters in a real control plane, and count the answers of `huddle ask lose` that came true
drains first="1" last="100":
    cargo build
    tests/kubernetes/drain_nodes.py target/debug/huddle {{first}} {{last}}

# Open the pages of all shipped scenarios in wide and narrow windows, light and dark, and print them; HUDDLE_SCREENSHOTS keeps pictures
pages:
    .ci/install browser
    cargo test --release --test browser -- --ignored all_shipped

# Update the generated pages and tables of the documentation
reference:
    HUDDLE_DOCS=write cargo test --workspace --test documentation -- are_current is_current

# Build the book in target/book: just book --open
book *arguments:
    .ci/install mdbook
    PATH="$PATH:$PWD/target/mdbook/bin" mdbook build docs {{arguments}}

# Compare sweeps that are killed twenty times with undisturbed ones
sweeps:
    cargo test --release --test command_line -- --ignored sweep::

# Fuzz a reader: just fuzz TARGET [SECONDS]; without a target, list them (fuzz/README.md)
fuzz *arguments:
    fuzz/run {{arguments}}

# Build the Python package, and run its checks and tests
python *arguments:
    python/check {{arguments}}

# Run everything that must pass before a merge
ci:
    .ci/run
