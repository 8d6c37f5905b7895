//! What all sections do: read a file, plan a scenario, run it, and save a chart.

use std::error::Error;
use std::path::{Path, PathBuf};

use huddle_paint::scene::Scene;
use huddle_sim::Registry;
use huddle_sim::chart::files;
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::Plan;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};

/// The network of the runs that name no other.
pub const NETWORK: &str = "network: {latency: {uniform: [1ms, 10ms]}}\n";

/// The text of a file of the public sets.
pub fn read(file: &Path) -> Result<String, String> {
    std::fs::read_to_string(file).map_err(|error| {
        let file = file.display();
        format!("{file}: {error}\nexamples/benchmarks/prepare.py gets the public sets")
    })
}

/// The full path of a file of the repository.
pub fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// The plan of a scenario that names no files.
pub fn plan(text: &str) -> Result<Plan, Box<dyn Error>> {
    let specs = Registry::default().specs();
    let file = Path::new("benchmark.yaml");
    Ok(load_text(text, file, &Overrides::default(), &specs)?)
}

/// One run in simulated time.
pub fn run(plan: &Plan, seed: u64) -> Result<Outcome, Box<dyn Error>> {
    Ok(Registry::default().run(plan, seed, None, &Control::default())?)
}

/// Writes `docs/images/NAME.svg`.
pub fn save_chart(name: &str, scene: &Scene) -> Result<(), Box<dyn Error>> {
    let file = in_repository(&format!("docs/images/{name}.svg"));
    Ok(std::fs::write(file, files::svg(scene, name)?)?)
}
