//! Why a study cannot be run.

use std::path::PathBuf;

use super::factor::MAX_LEVELS;
use super::study::MAX_RUNS;

/// Why a text gives no values for a field.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LevelsError {
    /// Two commas follow each other in this list, or one ends it.
    #[error(
        "`{0}` has an empty value; write a list `a,b,c`, a range with steps `1.0..2.0/0.1`, or a \
         range to sample from `1..2`"
    )]
    EmptyValue(String),
    /// The runs of this value would count twice.
    #[error("`{0}` is listed twice")]
    Duplicate(String),
    /// A negative value stands beside one with `+`, as if it subtracted.
    #[error(
        "`{adds}` adds to the value in the scenario, but `{sets}` replaces it; list the values \
         themselves, without `+`"
    )]
    MixedSigns {
        /// The value with `+`.
        adds: String,
        /// The value with `-`.
        sets: String,
    },
    /// A range begins with `+`.
    #[error("a range cannot add to the value in the scenario; list what to add, as in `+0,+5,+10`")]
    RelativeRange,
    /// An end or the step of a range cannot be parsed.
    #[error("`{0}` is not a decimal number, with or without a unit")]
    NotANumber(String),
    /// The ends of a range have these different units.
    #[error("both ends must have the same unit; found `{0}` and `{1}`")]
    MixedUnits(String, String),
    /// The ends have the first unit, and the step has the second.
    #[error("the step must have the unit `{0}` or none; found `{1}`")]
    StepUnit(String, String),
    /// A range without steps does not ascend.
    #[error("the range is empty: the first number must be the lower one")]
    EmptyRange,
    /// The steps never get from the first number to the second.
    #[error("a range needs a lower number, a higher one, and a step above 0")]
    InvalidStep,
    /// A range has this many steps.
    #[error("{0} values are too many; at most {MAX_LEVELS} are allowed")]
    TooMany(i128),
}

/// Why a text gives no list of contenders.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ContenderError {
    /// The name is not in the registry, nor that of a solver.
    #[error("no strategy or solver is named `{name}`; {hint}")]
    Unknown {
        /// The name, without its settings.
        name: String,
        /// The most similar name, and those that exist.
        hint: String,
    },
    /// A setting lacks its key or its value.
    #[error("`{setting}` is not a setting of {name}: write KEY=VALUE, as in {name}:{example}")]
    MalformedSetting {
        /// The strategy or solver.
        name: String,
        /// The text between two colons.
        setting: String,
        /// A setting that it accepts.
        example: String,
    },
    /// A contender is listed twice.
    #[error(transparent)]
    List(#[from] LevelsError),
}

/// Why the parts of a study do not go together. Texts are the dotted paths of fields.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StudyError {
    /// Two paths lead to the same scenario.
    #[error("{} is given twice, so its runs would count twice", .0.display())]
    DuplicateScenario(PathBuf),
    /// Two factors have the same field, perhaps under different names.
    #[error("`{0}` varies twice")]
    DuplicateFactor(String),
    /// A factor also has a fixed value.
    #[error("`{0}` is set, but it also varies")]
    SetAndVaried(String),
    /// The first field is set, and is a part of the second, which varies.
    #[error("`{0}` is set, but the values of `{1}` would replace it")]
    SettingReplaced(String, String),
    /// The first factor contains the second, and is applied after it.
    #[error("`{0}` would replace the values of `{1}`; let it vary first")]
    FactorReplaced(String, String),
    /// The strategy varies in two ways.
    #[error(
        "the contenders would replace the values of `bidding.strategy`; list these strategies \
         among them"
    )]
    StrategyAndContenders,
    /// This contender sets a parameter that is also a factor.
    #[error("the contender `{0}` would replace the values of `{1}`")]
    ContenderSetsFactor(String, String),
    /// A factor is also one of the seeds that generate the problems.
    #[error("`{0}` varies, but it also gets a new seed for each problem")]
    VariedProblemSeed(String),
    /// One of the seeds that generate the problems has a fixed value.
    #[error("`{0}` is set, but it also gets a new seed for each problem")]
    SetProblemSeed(String),
    /// No run reads this field.
    #[error(
        "`{0}` changes nothing in an experiment, so every value would give the same runs; `seeds` \
         is the number of runs of each combination"
    )]
    NoEffect(String),
    /// A grid has a continuous range.
    #[error(
        "`{0}` has a range without steps, which a grid cannot cover; add a step, or use a random \
         or Latin hypercube design"
    )]
    RangeInGrid(String),
    /// The product of variants, problems and seeds.
    #[error("{0} runs are too many; at most {MAX_RUNS} are allowed")]
    TooManyRuns(u64),
}
