//! The metrics of missions. They also have those of routes.

use huddle_missions::mission_of;
use huddle_problem::metric::Aspect::Completion;
use huddle_problem::metric::Better::{Less, More};
use huddle_problem::metric::Unit::{Bytes, Count, Credits, Milliseconds, Share};
use huddle_problem::metric::{Group, Section, main, metric};

/// The metrics of runs with a mission.
pub static METRICS: Section = Section {
    subject: "a mission",
    requires: Some("mission"),
    applies: |plan| mission_of(plan).is_some(),
    groups: &[OUTCOME, WAITS],
    ..Section::DEFAULT
};

const OUTCOME: Group = Group {
    prefix: "",
    about: "",
    metrics: &[
        main(
            "tasks_done",
            "tasks done",
            Count,
            More,
            "how many tasks are done",
        )
        .measures(Completion)
        .blessed(),
        main(
            "tasks_missed",
            "tasks missed",
            Count,
            Less,
            "how many tasks are not done; if the mission is `exhausted`, only those that have appeared",
        )
        .blessed(),
        metric(
            "tasks_expired",
            "tasks expired",
            Count,
            Less,
            "how many of the missed tasks had a window that closed before the run ended",
        ),
        main(
            "duplicate_visits",
            "duplicate visits",
            Count,
            Less,
            "how often a robot came to a task that another one had taken or done",
        )
        .blessed(),
        metric(
            "late_visits",
            "late visits",
            Count,
            Less,
            "how often a robot came to a task that had expired",
        ),
        metric(
            "reward",
            "reward",
            Credits,
            More,
            "the discounted credits of the tasks that are done",
        ),
        metric(
            "team_wait_ms",
            "mean wait for a team",
            Milliseconds,
            Less,
            "the mean milliseconds for which a member waits for the rest of its team while the \
             window is open, at the tasks that it completes",
        )
        .or_none("no team has done a task"),
        metric(
            "window_wait_ms",
            "mean wait for a window",
            Milliseconds,
            Less,
            "the mean milliseconds for which a robot waits for the window to open, at the tasks \
             that it completes",
        )
        .or_none(NONE_DONE),
        main(
            "transmissions",
            "transmissions",
            Count,
            Less,
            "messages, of which one to all neighbours counts once",
        ),
        metric(
            "most_transmissions",
            "most transmissions",
            Count,
            Less,
            "the most transmissions of any one robot",
        ),
        main(
            "transmitted_bytes",
            "transmitted bytes",
            Bytes,
            Less,
            "the bytes of all transmissions, without the overhead of frames; `bytes` counts a \
             broadcast once for each receiver",
        ),
        metric(
            "unsent_bytes",
            "unsent bytes",
            Bytes,
            Less,
            "the bytes of the transmissions that never left a queue: it was full, its robot went \
             down, or the mission ended",
        ),
        metric(
            "frame_collisions",
            "frame collisions",
            Count,
            Less,
            "the receptions that were lost to other frames, also to those of the receiver",
        )
        .or_none(NO_CHANNEL),
        metric(
            "channel_busy",
            "busy share of the channel",
            Share,
            Less,
            "the largest share of the mission in which a robot hears or sends a frame",
        )
        .or_none(NO_CHANNEL),
    ],
};

const NO_CHANNEL: &str = "robots share no channel";

const NONE_DONE: &str = "no task is done";

const WAITS: Group = Group {
    prefix: "task_wait_ms",
    about: "milliseconds from the appearance of a task until it is done",
    metrics: &[
        metric(
            "mean",
            "mean wait of a task",
            Milliseconds,
            Less,
            "their mean",
        )
        .or_none(NONE_DONE),
        metric(
            "median",
            "median wait of a task",
            Milliseconds,
            Less,
            "their median",
        )
        .or_none(NONE_DONE),
        metric(
            "p99",
            "p99 wait of a task",
            Milliseconds,
            Less,
            "their 99th percentile",
        )
        .or_none(NONE_DONE),
    ],
};
