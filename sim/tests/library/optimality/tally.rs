//! The result of one case, and a summary of all.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The result of one case.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct Judgement {
    pub case: String,
    /// The size and the compositions of the instance.
    pub about: String,
    /// The run ended within its time limit.
    pub ended: bool,
    /// All views of each part are equal, and no message is in flight.
    pub agreed: bool,
    /// Every part's stitching is valid.
    pub valid: bool,
    /// The headline stitching is complete.
    pub complete: bool,
    /// The exact solver proved the optimum of every part.
    pub proven: bool,
    /// Every part has as many request nodes and as much welfare as the exact solver found.
    pub optimal: bool,
    /// Some part is better than what the exact solver found.
    pub beyond: bool,
    /// Every part has its lowest optimum where the exact solver proved one.
    pub lowest: bool,
    /// The limits that may have kept the run from the optimum, according to its outcome.
    pub explanation: String,
    /// The largest distance between the bound and the best stitching found, in parts without a
    /// proof.
    pub gap: String,
    pub run_ms: u64,
    pub exact_ms: u64,
}

/// Begins the line of a judgement.
const MARK: &str = "case|";

impl Judgement {
    /// A case without any result yet.
    pub fn unfinished(case: String) -> Self {
        Self {
            case,
            ..Self::default()
        }
    }

    /// Writes one line for [`Judgement::from_line`].
    pub fn to_line(&self) -> String {
        format!(
            "{MARK}{}",
            serde_json::to_string(self).expect("it has only text, flags and numbers")
        )
    }

    /// Reads a line of [`Judgement::to_line`], which may have other text before it.
    pub fn from_line(line: &str) -> Option<Self> {
        serde_json::from_str(&line[line.find(MARK)? + MARK.len()..]).ok()
    }

    fn is_clean(&self) -> bool {
        self.ended && self.agreed && self.valid && self.optimal && self.lowest
    }

    /// Whether the case is clean, or misses the optimum for a reason that the outcome gives. If the
    /// exact solver proved nothing, there is no optimum to miss.
    fn is_explained(&self) -> bool {
        let short = !self.explanation.is_empty();
        let sound = self.ended && self.agreed && self.valid && !(self.beyond && self.proven);
        sound && (short || !self.proven || (self.optimal && self.lowest))
    }
}

/// The results of all cases.
#[derive(Clone, Default, Debug)]
pub struct Tally {
    judged: Vec<Judgement>,
}

impl Tally {
    /// Adds a case, and prints it if it is not clean.
    pub fn count(&mut self, judgement: &Judgement) {
        if !judgement.is_clean() {
            println!("miss: {judgement:?}");
        }
        self.judged.push(judgement.clone());
    }

    /// Whether every case agreed on the valid stitching that the exact solver found.
    pub fn is_clean(&self) -> bool {
        self.judged.iter().all(Judgement::is_clean)
    }

    /// Whether every case agreed on a valid stitching that is optimal, or whose outcome gives a
    /// reason why not.
    pub fn is_explained(&self) -> bool {
        self.judged.iter().all(Judgement::is_explained)
    }

    fn share(&self, holds: impl Fn(&Judgement) -> bool) -> usize {
        self.judged
            .iter()
            .filter(|judgement| holds(judgement))
            .count()
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let all = self.judged.len();
        let proven = self.share(|case| case.proven);
        writeln!(
            formatter,
            "{all} instances, {} complete:",
            self.share(|case| case.complete)
        )?;
        writeln!(
            formatter,
            "  ended in time          {} of {all}",
            self.share(|case| case.ended)
        )?;
        writeln!(
            formatter,
            "  all views equal        {} of {all}",
            self.share(|case| case.agreed)
        )?;
        writeln!(
            formatter,
            "  valid                  {} of {all}",
            self.share(|case| case.valid)
        )?;
        writeln!(formatter, "  optimum proven         {proven} of {all}")?;
        for case in self.judged.iter().filter(|case| !case.gap.is_empty()) {
            writeln!(
                formatter,
                "  not proven             {}: {}",
                case.case, case.gap
            )?;
        }
        let judged = self.share(|case| case.ended && case.proven);
        let optimal = self.share(|case| case.ended && case.proven && case.optimal);
        writeln!(formatter, "  optimal where proven   {optimal} of {judged}")?;
        let lowest = self.share(|case| case.ended && case.proven && case.lowest);
        writeln!(formatter, "  the lowest of optima   {lowest} of {judged}")?;
        let explained = self.share(|case| !case.is_clean() && case.is_explained());
        writeln!(
            formatter,
            "  misses, explained      {}, {explained}",
            self.share(|case| !case.is_clean())
        )?;
        for (name, time) in [
            (
                "run",
                &(|case: &Judgement| case.run_ms) as &dyn Fn(&Judgement) -> u64,
            ),
            ("exact", &|case| case.exact_ms),
        ] {
            let mut times: Vec<u64> = self
                .judged
                .iter()
                .filter(|case| case.ended)
                .map(time)
                .collect();
            times.sort_unstable();
            let at =
                |share: usize| times.get((times.len() * share / 100).min(times.len().max(1) - 1));
            let [half, most] = [at(50), times.last()].map(|time| time.copied().unwrap_or(0));
            let ninety = at(90).copied().unwrap_or(0);
            writeln!(
                formatter,
                "  {name:<5} ms: median {half}, 90 of 100 {ninety}, most {most}"
            )?;
        }
        Ok(())
    }
}
