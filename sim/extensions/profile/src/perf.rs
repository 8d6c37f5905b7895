//! Reads what `perf script` prints: one block of lines per event.
//!
//! ```text
//! java  8192 [000]  5076.100000:   10101010 cpu-clock:            process, thread, CPU, seconds, period, event
//!         7fa4b39f24f8 main+0x1d (/usr/bin/java)                  address, function, file: the innermost frame first
//!         ffffffff8103ce3b native_safe_halt ([kernel.kallsyms])
//! ```
//!
//! CPU, thread, period, and either time or event may be missing, as `perf script --fields` leaves
//! them out. Without `perf record -g`, the only frame stands at the end of the first line. Records
//! of processes and memory between events, and indented lines that are no frames, such as line
//! numbers of sources, are skipped. Anything else is an error. Traces may be compressed by gzip.
//!
//! Frames get the names that `stackcollapse-perf.pl --kernel` of
//! [FlameGraph](https://github.com/brendangregg/FlameGraph) gives them, so that folded stacks can
//! be compared with those of other tools. Only names of files and functions that hold parentheses
//! are read better.
//!
//! The trace is read line by line: only different stacks, and a few bytes per event, stay in
//! memory.

use std::io::{self, BufRead, BufReader, Read as _};
use std::path::Path;
use std::sync::LazyLock;

use flate2::bufread::MultiGzDecoder;
use huddle_problem::diagnostic::{Diagnostic, Diagnostics, TextPosition, quoted};
use huddle_problem::plan::{Nanos, SECOND};
use indexmap::IndexMap;
use regex::Regex;

use crate::{MAX_SAMPLES, Profile};

/// The most bytes of a line that are read; of a longer line, the rest is skipped.
const MAX_LINE_BYTES: u64 = 64 << 10;

/// The most bytes of a trace, so that a small compressed one cannot take hours.
const MAX_TRACE_BYTES: u64 = 64 << 30;

/// The most different stacks and beginnings of stacks, so that no trace can fill the memory.
const MAX_STACKS: usize = 10_000_000;

/// The most frames of an event. `perf script` prints up to 127 unless it is told otherwise.
const MAX_FRAMES: usize = 1_000;

/// `perf script` pads periods to this width, and threads to less.
const PERIOD_WIDTH: usize = 10;

/// `perf script` pads addresses to this width.
const ADDRESS_WIDTH: usize = 16;

/// The first bytes of what gzip has compressed.
pub const GZIP: [u8; 2] = [0x1f, 0x8b];

/// The process that runs when a CPU has nothing to do. It also lends its name to interrupts that
/// come meanwhile.
const IDLE_PROCESS: &str = "swapper";

/// Functions in which a CPU has nothing to do: those that Linux marks as `__cpuidle`, those that
/// `perf top` hides (`symbol__is_idle`), and the loop around them.
const IDLE_FUNCTIONS: &str = "
    acpi_idle_do_entry acpi_idle_enter acpi_idle_enter_bm acpi_idle_enter_simple \
                              acpi_processor_ffh_cstate_enter
    acpi_safe_halt amd_e400_idle arch_cpu_idle call_cpuidle cpu_do_idle cpu_idle cpu_idle_loop \
                              cpu_idle_poll
    cpu_startup_entry cpuidle_enter cpuidle_enter_state cpuidle_idle_call default_idle \
                              default_idle_call do_idle
    enabled_wait intel_idle intel_idle_ibrs intel_idle_irq intel_idle_s2idle intel_idle_xstate \
                              mwait_idle
    mwait_idle_with_hints native_halt native_safe_halt poll_idle power7_idle power9_idle_type \
                              pseries_dedicated_idle_sleep
    psci_cpu_suspend_enter psci_enter_idle_state psw_idle psw_idle_exit pv_native_safe_halt \
                              shared_cede_loop snooze_loop
    tdx_safe_halt wait_for_interrupt xen_hypercall_sched_op xen_hypercall_vcpu_op xen_safe_halt";

/// How `perf` writes what it does not know.
const UNKNOWN: &str = "[unknown]";

/// How names of kernel functions end.
const KERNEL: &str = "_[k]";

/// How records between events begin, which `perf script --show-task-events` and others add.
const RECORD: &str = "PERF_RECORD_";

/// Areas of a program's memory that belong to no file.
const USER_AREAS: [&str; 6] = ["[unknown", "[heap", "[stack", "[anon", "[JIT", "[uprobes"];

/// The most kinds of events that an error lists.
const MAX_KINDS_LISTED: usize = 10;

/// What would fit.
const EXPECTED: &str = "expected what `perf script` prints: `program 8192 [000] 5076.100000: \
                        cpu-clock:`, then its frames";

/// What to do if a trace is too large.
const SHORTER: &str = "choose a shorter time: `perf script --time FROM,TO`";

/// What to do if a trace has arrived as one line.
const KEEP_LINES: &str =
    "send it as it is: `curl --data-binary @trace.txt`, as `curl -d` drops the ends of lines";

/// The first line of an event, with its time, or else with its thread and kind. A process can have
/// any name, so the shortest one that fits is taken.
static HEADERS: LazyLock<[Regex; 2]> = LazyLock::new(|| {
    let process = r"^\s*(?<process>\S.*?)";
    let thread = r"\s+(?:-?\d+/)?(?<thread>-?\d+)";
    let [cpu, period, event] = [
        r"(?:\s+\[\d+\])?",
        r"(?:\s+(?<period>\d+))?",
        r"(?:\s+(?<event>\S+?):+)",
    ];
    let pattern = |text: String| Regex::new(&text).expect("the pattern is valid");
    [
        // The letters are those of `--fields +misc`.
        pattern(format!(
            r"{process}(?:{thread}(?:{cpu}\s+[KUHGg]\s)?)?{cpu}\s+(?<time>\d+\.[\d.]+):{period}{event}?(?:\s+(?<rest>.*))?$"
        )),
        pattern(format!(
            r"{process}{thread}{cpu}{period}(?:{event}(?:\s+(?<rest>.*))?|\s+)$"
        )),
    ]
});

/// A trace that was read.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// The samples that are shown: the events of one kind, without idle ones.
    pub profile: Profile,
    /// The kind of events: the first one in the trace, unless another one was asked for.
    pub event: String,
    /// Number of events while a CPU had nothing to do.
    pub idle: u64,
    /// Number of events that `perf` could not record. Only `perf script --show-lost-events` tells
    /// of them.
    pub lost: u64,
    /// Kinds of events that are left out, since periods of different kinds cannot be added, with
    /// their numbers.
    pub others: IndexMap<String, u64>,
}

/// Reads a trace, which gzip may have compressed. `file` is its name in errors. `event` is the kind
/// of events to show, if not the first one.
///
/// # Errors
/// When a line is neither part of an event nor a comment, or the time of an event is impossible, or
/// the last frame is cut off; when there are no events (of this kind), or too many, or one has too
/// many frames; and when the system refuses to read on.
pub fn read(file: &Path, source: impl BufRead, event: Option<&str>) -> Result<Trace, Diagnostics> {
    let mut reader = Reader {
        kind: event.map(str::to_owned),
        first: Some(Nanos::MAX),
        ..Reader::default()
    };
    let mut text = Vec::new();
    reader.read(source, &mut text).map_err(
        |ParseError {
             column,
             message,
             hint,
         }| {
            let line = reader.lines;
            let field = String::new();
            let place = column.map(|column| TextPosition { line, column });
            let diagnostic = Diagnostic {
                file: file.to_owned(),
                place,
                field,
                message,
                hint: Some(hint),
            };
            Diagnostics::new(vec![diagnostic]).with_line(
                file,
                line,
                &String::from_utf8_lossy(&text),
            )
        },
    )?;
    Ok(reader.trace)
}

/// Reads a line without its end. Returns the number of bytes: 0 at the end of the file.
fn read_line(source: &mut impl BufRead, line: &mut Vec<u8>) -> io::Result<usize> {
    line.clear();
    let bytes = source.take(MAX_LINE_BYTES).read_until(b'\n', line)?;
    if line.ends_with(b"\n") {
        line.pop();
    } else if bytes as u64 == MAX_LINE_BYTES {
        return Ok(bytes + source.skip_until(b'\n')?);
    }
    Ok(bytes)
}

/// Why a trace is not accepted; without a column if it is not about one line.
#[derive(Debug)]
struct ParseError {
    column: Option<usize>,
    message: String,
    hint: String,
}

impl ParseError {
    fn of_line(message: impl Into<String>, hint: &str) -> Self {
        Self {
            column: Some(1),
            message: message.into(),
            hint: hint.to_owned(),
        }
    }

    fn of_file(message: impl Into<String>, hint: &str) -> Self {
        Self {
            column: None,
            ..Self::of_line(message, hint)
        }
    }
}

#[derive(Default)]
struct Reader {
    trace: Trace,
    /// The kind of events that is shown.
    kind: Option<String>,
    /// The event to which the next frames belong, if it is shown.
    open: Option<OpenEvent>,
    /// The time of the earliest event; `None` if some event has none.
    first: Option<Nanos>,
    lines: usize,
    events: u64,
    /// Whether frames are printed with their files.
    has_files: bool,
    /// Whether the lines are those of the command that was recorded, which can have several.
    is_in_command: bool,
}

struct OpenEvent {
    process: String,
    /// Whether this is the process of an idle CPU.
    may_idle: bool,
    at: Nanos,
    period: u64,
    /// Names of functions, the innermost first.
    frames: Vec<String>,
    /// Those in its first line. If more lines follow, they are something else, such as the address
    /// of data.
    inline: Vec<String>,
}

impl Reader {
    /// Reads all lines. After a mistake, `line` is the last one that was read.
    fn read(&mut self, mut source: impl BufRead, line: &mut Vec<u8>) -> Result<(), ParseError> {
        let refused = |error| {
            ParseError::of_file(
                format!("the trace cannot be read: {error}"),
                "read a copy of the file",
            )
        };
        let mut source: Box<dyn BufRead> = if source.fill_buf().map_err(refused)?.starts_with(&GZIP)
        {
            Box::new(BufReader::new(MultiGzDecoder::new(source)))
        } else {
            Box::new(source)
        };
        let mut size = 0;
        while let bytes @ 1.. = read_line(&mut source, line).map_err(refused)? {
            self.lines += 1;
            size += bytes as u64;
            if size > MAX_TRACE_BYTES {
                return Err(ParseError::of_line(
                    format!("the trace has more than {MAX_TRACE_BYTES} bytes"),
                    SHORTER,
                ));
            }
            let is_unended = bytes == line.len();
            if is_unended
                && self.has_files
                && line.starts_with(b"\t")
                && !line.trim_ascii_end().ends_with(b")")
            {
                let hint = "copy the whole trace, or remove its last event";
                return Err(ParseError::of_line(
                    "the trace ends in the middle of a frame",
                    hint,
                ));
            }
            self.take(String::from_utf8_lossy(line).trim_start_matches('\u{feff}'))?;
        }
        self.finish()
    }

    fn take(&mut self, line: &str) -> Result<(), ParseError> {
        // The name of a thread can begin like a comment.
        let is_comment =
            line.starts_with("# ") || line.starts_with('#') && !HEADERS[0].is_match(line);
        self.is_in_command =
            line.starts_with("# cmdline :") || self.is_in_command && !line.starts_with("# event :");
        // Records of processes and memory say nothing about where time goes.
        if line.trim_end().is_empty()
            || is_comment
            || line.contains(RECORD) && !line.starts_with('\t')
        {
            if let Some((_, lost)) = line.split_once("PERF_RECORD_LOST lost ") {
                self.trace.lost = self
                    .trace
                    .lost
                    .saturating_add(lost.trim().parse().unwrap_or(0));
            }
            self.close();
            return Ok(());
        }
        if let Some(header) = Header::parse(line)? {
            self.is_in_command = false;
            self.close();
            return self.open(header);
        }
        let frame = Frame::parse(line);
        if !self.is_in_command
            && !line.starts_with([' ', '\t'])
            && frame.is_none_or(|frame| frame.file.is_empty())
        {
            return Err(not_an_event(line));
        }
        self.has_files |= frame.is_some_and(|frame| !frame.file.is_empty());
        let Some(OpenEvent { frames, .. }) = &mut self.open else {
            return Ok(());
        };
        frames.extend(frame.into_iter().flat_map(Frame::names));
        if frames.len() > MAX_FRAMES {
            let hint = format!("print fewer: `perf script --max-stack {MAX_FRAMES}`");
            return Err(ParseError::of_line(
                format!("the event has more than {MAX_FRAMES} frames"),
                &hint,
            ));
        }
        Ok(())
    }

    fn open(
        &mut self,
        Header {
            process,
            thread,
            at,
            period,
            event,
            rest,
        }: Header,
    ) -> Result<(), ParseError> {
        self.events += 1;
        let Trace {
            profile, others, ..
        } = &mut self.trace;
        if profile.samples().len() > MAX_SAMPLES || profile.stacks().len() > MAX_STACKS {
            let limits = format!("{MAX_SAMPLES} events, or {MAX_STACKS} different stacks");
            return Err(ParseError::of_line(
                format!("the trace has more than {limits}"),
                SHORTER,
            ));
        }
        let has_frames = rest
            .split('\t')
            .skip(1)
            .any(|piece| Frame::parse(piece).is_some());
        // `perf script` prints times with at least six decimals.
        let is_time = |word: &str| {
            word.strip_suffix(':')
                .is_some_and(|time| time.len() > 7 && nanos(time).is_some())
        };
        if is_time(process) {
            return Err(ParseError::of_line(
                "the event names no program",
                "add `comm` to the fields of `perf script -F`",
            ));
        }
        if has_frames || self.lines == 1 && rest.split(' ').any(is_time) {
            return Err(ParseError::of_line(
                "several lines have become one: line breaks are missing",
                KEEP_LINES,
            ));
        }
        // `None` is less than any time.
        self.first = self.first.min(at);
        if self.kind.get_or_insert_with(|| event.to_owned()) != event {
            *others.entry(event.to_owned()).or_default() += 1;
            return Ok(());
        }
        let may_idle = process == IDLE_PROCESS && matches!(thread, "" | "0");
        // With `--fields +addr`, the address of the data comes first.
        let is_address = |text: &str| {
            text.trim_start()
                .bytes()
                .all(|byte| byte.is_ascii_hexdigit())
        };
        let mut later = rest
            .rmatch_indices(") ")
            .map(|(at, end)| &rest[at + end.len()..]);
        let rest = later
            .find(|later| later.get(..ADDRESS_WIDTH).is_some_and(is_address))
            .unwrap_or(rest);
        let process = process.replace(' ', "_");
        let inline = Frame::parse(rest).map_or(Vec::new(), Frame::names);
        self.open = Some(OpenEvent {
            process,
            may_idle,
            at: at.unwrap_or(0),
            period,
            frames: Vec::new(),
            inline,
        });
        Ok(())
    }

    /// Ends the event that is open.
    fn close(&mut self) {
        let Some(OpenEvent {
            process,
            may_idle,
            at,
            period,
            frames,
            inline,
        }) = self.open.take()
        else {
            return;
        };
        let frames = if frames.is_empty() { inline } else { frames };
        if may_idle && is_idle(&frames) {
            self.trace.idle += 1;
        } else {
            let stack = std::iter::once(&process).chain(frames.iter().rev());
            self.trace
                .profile
                .add(at, stack.map(String::as_str), period);
        }
    }

    fn finish(&mut self) -> Result<(), ParseError> {
        self.close();
        let Trace {
            profile,
            event,
            others,
            ..
        } = &mut self.trace;
        *event = self.kind.take().unwrap_or_default();
        if self.events == 0 {
            let hint = if self.lines == 1 {
                KEEP_LINES
            } else {
                EXPECTED
            };
            return Err(ParseError::of_file(
                "there are no events in this trace",
                hint,
            ));
        }
        if others.values().sum::<u64>() == self.events {
            let kinds: Vec<String> = others
                .keys()
                .take(MAX_KINDS_LISTED)
                .map(|kind| quoted(kind))
                .collect();
            let hint = format!("it has {}", kinds.join(", "));
            return Err(ParseError::of_file(
                format!("the trace has no events {}", quoted(event)),
                &hint,
            ));
        }
        profile.is_timeless = self.first.is_none();
        profile.start_at(self.first.unwrap_or(0));
        Ok(())
    }
}

fn not_an_event(line: &str) -> ParseError {
    let is_binary = line.contains(|character: char| character.is_control() && character != '\t');
    let error = if is_binary {
        ParseError::of_file
    } else {
        ParseError::of_line
    };
    if line.starts_with("PERFILE") {
        let hint = "print it: `perf script -i FILE > trace.txt`";
        return error("this was written by `perf record`, and is not text", hint);
    }
    error(
        if is_binary {
            "this is not text"
        } else {
            "this line is not an event"
        },
        EXPECTED,
    )
}

/// Whether a CPU has nothing to do in these frames of the idle process, the innermost first.
/// Interrupts that come meanwhile run on top of its frames, so the innermost function with a name
/// tells.
fn is_idle(frames: &[String]) -> bool {
    let function = frames.iter().find(|frame| !frame.starts_with('['));
    function.is_none_or(|function| {
        // Compilers make variants such as `mwait_idle_with_hints.constprop.0`.
        let function = function.trim_end_matches(KERNEL).split('.').next();
        IDLE_FUNCTIONS
            .split_whitespace()
            .any(|idle| Some(idle) == function)
    })
}

/// The first line of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Header<'a> {
    process: &'a str,
    thread: &'a str,
    at: Option<Nanos>,
    period: u64,
    event: &'a str,
    /// What follows the event: a frame, or details.
    rest: &'a str,
}

impl<'a> Header<'a> {
    /// Reads the first line of an event; `None` if the line is none.
    fn parse(line: &'a str) -> Result<Option<Self>, ParseError> {
        // Most lines are frames.
        let headers = if line.starts_with('\t') {
            &[][..]
        } else {
            &*HEADERS
        };
        let Some(found) = headers.iter().find_map(|header| header.captures(line)) else {
            return Ok(None);
        };
        let part = |name| found.name(name).map_or("", |part| part.as_str());
        let at = found.name("time").map(|time| {
            nanos(time.as_str()).ok_or_else(|| ParseError {
                column: Some(line[..time.start()].chars().count() + 1),
                message: format!("invalid time {}", quoted(time.as_str())),
                hint: "expected seconds, such as `5076.100000`".to_owned(),
            })
        });
        let mut process = part("process");
        let mut thread = part("thread");
        let mut period = part("period");
        // A single number without a time is a thread or a period. Only its width tells them apart.
        let end = |name| found.name(name).map_or(0, |part| part.end());
        let column = line.get(end("process")..end("thread")).unwrap_or_default();
        if at.is_none() && period.is_empty() && column.len() > PERIOD_WIDTH && !column.contains('/')
        {
            period = std::mem::take(&mut thread);
        } else if let (None, Some(name), Some(last)) =
            (&at, found.name("process"), found.name("period"))
            && last.end() - end("thread") <= PERIOD_WIDTH
            && !line[name.end()..last.end()].contains(['/', '['])
        {
            // The name ends in a number, such as `worker 1`.
            process = &line[name.start()..end("thread")];
            thread = std::mem::take(&mut period);
        }
        // Without an event between them, the same goes for a period and an address that has no
        // letters.
        let event = part("event");
        let mut rest = part("rest");
        if at.is_some() && event.is_empty() && end("period") > end("time") + ADDRESS_WIDTH {
            rest = &line[end("period") - period.len()..];
            period = "";
        }
        let period = period.parse().unwrap_or(1).max(1);
        Ok(Some(Self {
            process,
            thread,
            at: at.transpose()?,
            period,
            event,
            rest,
        }))
    }
}

/// Seconds with decimals as whole nanoseconds. Floating point would put some events into the next
/// cell of the heat map.
fn nanos(time: &str) -> Option<Nanos> {
    let (seconds, decimals) = time.split_once('.')?;
    let scale = 10_u64.pow(9_u32.checked_sub(u32::try_from(decimals.len()).ok()?)?);
    let decimals = decimals.parse::<Nanos>().ok()?;
    seconds
        .parse::<Nanos>()
        .ok()?
        .checked_mul(SECOND)?
        .checked_add(decimals * scale)
}

/// A line such as `7fa4b39f24f8 main+0x1d (/usr/bin/java)`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Frame<'a> {
    function: &'a str,
    /// Empty if it is not printed.
    file: &'a str,
}

impl<'a> Frame<'a> {
    /// Reads a line; `None` if it is not a frame.
    fn parse(line: &'a str) -> Option<Self> {
        let (address, named) = line.trim().split_once(char::is_whitespace)?;
        if !address.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return None;
        }
        // `perf script --fields +insn,+insnlen` adds the instruction.
        let end = [" ilen: ", " insn: "]
            .iter()
            .filter_map(|field| named.find(field))
            .min();
        let (function, file) = without_file(named[..end.unwrap_or(named.len())].trim());
        let function = match function.rsplit_once("+0x") {
            Some((function, offset)) if offset.bytes().all(|byte| byte.is_ascii_hexdigit()) => {
                function
            }
            _ => function,
        };
        // The program of a deleted file still runs.
        let file = file.trim_suffix(" (deleted)");
        // `perf script --fields ip,dso` prints no functions.
        Some(Self {
            function: if function.is_empty() {
                UNKNOWN
            } else {
                function
            },
            file,
        })
    }

    /// The name of the function; with others if a compiler put them into it, the innermost first.
    fn names(self) -> Vec<String> {
        let Self { function, file } = self;
        // Files of this kind are written for `perf` by compilers at run time, such as that of Java.
        // In C++, `->` is part of a name.
        let is_map = file.ends_with(".map");
        let inlined = if is_map { "->" } else { "\n" };
        let mark = if is_kernel(file) { KERNEL } else { "" };
        let names = function
            .split(inlined)
            .enumerate()
            .map(move |(depth, function)| {
                let name = match function {
                    // Better the file than nothing.
                    UNKNOWN if !matches!(file, "" | UNKNOWN) => format!("[{}]", last_part(file)),
                    function => tidied(java_name(function).filter(|_| is_map).unwrap_or(function)),
                };
                name + if depth > 0 { "_[i]" } else { mark }
            });
        names.collect::<Vec<_>>().into_iter().rev().collect()
    }
}

/// Parts `main (/usr/bin/app (deleted))` before its last group in parentheses, which may hold
/// others.
fn without_file(named: &str) -> (&str, &str) {
    let mut depth = 0;
    let start = named.bytes().rposition(|byte| {
        depth += i32::from(byte == b')') - i32::from(byte == b'(');
        depth == 0
    });
    match start.filter(|_| named.ends_with(')')) {
        Some(start) => (
            named[..start].trim_end(),
            &named[start + 1..named.len() - 1],
        ),
        None => (named, ""),
    }
}

/// A method of Java without the first letter of its class, which is written as `Lorg/Context;`.
fn java_name(function: &str) -> Option<&str> {
    let (package, _) = function.strip_prefix('L')?.split_once('/')?;
    package
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        .then(|| &function[1..])
}

/// A function without its arguments, which only tell apart what is one function to a reader:
/// `f(int)`, `Lorg/Context;.call(Lorg/Scope;)V`.
fn tidied(function: &str) -> String {
    let mut depth = 0;
    let arguments = function.char_indices().find(|&(at, character)| {
        let before = &function[..at];
        // An operator has at most three such signs.
        let signs = before
            .bytes()
            .rev()
            .take(3)
            .take_while(|byte| b"<>=".contains(byte))
            .count();
        let is_bracket = !before.ends_with('-') && !before[..at - signs].ends_with("operator");
        depth += i32::from(is_bracket)
            * (i32::from(matches!(character, '<' | '{'))
                - i32::from(matches!(character, '>' | '}')));
        character == '(' && depth <= 0 && !function[at..].starts_with("(anonymous namespace)")
    });
    // Methods of Go are like `net/http.(*Client).Do`.
    let end = arguments
        .filter(|_| !function.contains(".("))
        .map_or(function.len(), |(end, _)| end);
    let (name, rest) = function.split_at(end);
    // A lambda of C++ is like `f(int)::{lambda()#1}::operator()() const`. As `f`, it would look
    // like a recursion.
    let is_outside =
        |start: &usize| rest[..*start].matches('(').count() == rest[..*start].matches(')').count();
    let inner = rest
        .find("::{lambda")
        .filter(is_outside)
        .map(|start| tidied(&rest[start..]));
    name.replace(['"', '\''], "") + &inner.unwrap_or_default()
}

fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Whether a file is the kernel or one of its modules. Other areas without a file stand in
/// brackets, too.
fn is_kernel(file: &str) -> bool {
    let is_area = file.starts_with('[') && !USER_AREAS.iter().any(|area| file.starts_with(area));
    is_area
        || last_part(file).starts_with("vmlinux")
        || file.ends_with(".ko")
        || file.contains(".ko.")
}

#[cfg(test)]
mod tests {
    use huddle_problem::plan::MILLISECOND;
    use proptest::prelude::*;

    use super::*;

    const FILE: &str = "trace.txt";

    fn read_text(text: &str) -> Result<Trace, Diagnostics> {
        read(Path::new(FILE), text.as_bytes(), None)
    }

    #[test]
    fn a_thread_is_neither_taken_for_a_comment_nor_confused_with_a_period() {
        let folded = |first: &str| {
            read_text(&format!("{first}\n\t 1f f (/a)\n"))
                .unwrap()
                .profile
                .folded()
        };
        assert_eq!(
            folded("#comment\n# a 1 2.0: b:\n#1 pool 7 1.5: 3 cycles:"),
            "#1_pool;f 3\n"
        );
        assert_eq!(folded("app        412 page-faults: "), "app;f 412\n");
        assert_eq!(folded("app     412 page-faults: "), "app;f 1\n");
    }

    #[test]
    fn a_command_of_several_lines_and_the_bytes_of_an_instruction_change_no_stack() {
        let folded = |text: &str| read_text(text).unwrap().profile.folded();
        let event = "app 7 1.500000: 3 cycles: 1f f+0x28 (/a)";
        assert_eq!(
            folded(&format!(
                "# cmdline : perf record python3 -c \n# why\nimport os\n# event : x\n{event}"
            )),
            "app;f 3\n"
        );
        assert_eq!(
            folded(&format!(
                "{event} ilen: 3 insn: 48 89 c7\n{event} insn: c3 \n"
            )),
            "app;f 6\n"
        );
        assert!(read_text(&format!("# cmdline : perf record\n{event}\nimport os")).is_err());
    }

    #[test]
    fn lost_events_are_added_up() {
        let lost = |events| format!("   app 7 1.600000: PERF_RECORD_LOST lost {events}\n");
        let trace = read_text(&format!(
            "{}app 7 1.700000: 3 cycles: 1f f (/a)\n{}",
            lost(13),
            lost(3)
        ))
        .unwrap();
        assert_eq!((trace.lost, trace.profile.samples().len()), (16, 1));
    }

    #[test]
    fn a_number_in_a_name_is_no_thread_and_the_address_of_data_is_no_frame() {
        let folded = |text| read_text(text).unwrap().profile.folded();
        assert_eq!(
            folded("worker 1 15096 cpu-clock: \n\t 123d work (/a)\n"),
            "worker_1;work 1\n"
        );
        let fault = "b 26 36.079898:          5 page-faults:     7f45e1f9de06 data+0xde6 (/a)     \
                     7f45e1f857ad start+0x3d (/a)\n";
        assert_eq!(folded(fault), "b;start 5\n");
    }

    #[test]
    fn a_time_is_not_taken_for_the_name_of_a_program() {
        let error = read_text("33860.356451:    2004008 cpu-clock: \n\t 1f f (/a)\n").unwrap_err();
        assert!(error.to_string().contains("names no program"), "{error}");
    }

    #[test]
    fn an_address_without_letters_is_no_period() {
        let folded = |line: &str| read_text(line).unwrap().profile.folded();
        assert_eq!(
            folded("app 7 1.500000:            512345 g (/a)\n"),
            "app;g 1\n"
        );
        assert_eq!(
            folded("app 7 1.500000:     250000            512345 g (/a)\n"),
            "app;g 250000\n"
        );
    }

    #[test]
    fn events_without_callers_are_refused_if_they_are_on_one_line() {
        let event = "  app 7 1.500000:     250000 cycles:      5f2345 g (/a)";
        assert!(read_text(event).is_ok());
        assert!(
            read_text(&event.repeat(2))
                .unwrap_err()
                .to_string()
                .contains("line breaks are missing")
        );
    }

    #[test]
    fn further_fields_are_neither_frames_nor_part_of_a_name() {
        for first in [
            "app 7 1.5: page-faults: 5c30 data+0x0 (/a)",
            "app 7 [001] U     1.5: cycles:",
            "\u{feff}app 7 1.5: cycles:",
        ] {
            assert_eq!(
                read_text(&format!("{first}\n\t 1f f (/a)\n"))
                    .unwrap()
                    .profile
                    .folded(),
                "app;f 1\n"
            );
        }
    }

    fn real(name: &str) -> String {
        std::fs::read_to_string(huddle_samples::real_data("profiles").join(name)).unwrap()
    }

    #[test]
    #[ignore = "needs HUDDLE_DATA"]
    fn a_real_trace_has_its_published_cells() {
        let text = real("flamescope-perf.test01");
        let trace = read_text(&text).unwrap();
        let cells: Vec<(u64, u32, u64)> = trace
            .profile
            .cells()
            .iter()
            .map(|cell| (cell.second, cell.row, cell.samples))
            .collect();
        assert_eq!(
            cells,
            [
                (0, 44, 1),
                (10, 39, 1),
                (20, 34, 1),
                (30, 29, 1),
                (40, 24, 1)
            ]
        );
        assert_eq!((trace.event.as_str(), trace.idle), ("cpu-clock", 4));
    }

    #[test]
    #[ignore = "needs HUDDLE_DATA"]
    fn folded_stacks_of_a_real_trace_are_those_of_flamegraph() {
        let text = real("perf-rust-Yamakaky-dcpu.txt");
        let expected = real("perf-rust-Yamakaky-dcpu-collapsed-all.txt");
        assert_eq!(read_text(&text).unwrap().profile.folded(), expected);
    }

    #[test]
    fn the_first_line_of_an_event_is_read_whatever_fields_it_has() {
        let cases = [
            (
                "java  8192 [000]  5076.100000: cpu-clock: ",
                ("java", "8192", Some(5_076_100), 1, "cpu-clock"),
            ),
            (
                "my app (x) 1/23 [003] 1.5:   250000 cycles:u: ",
                ("my app (x)", "23", Some(1_500), 250_000, "cycles:u"),
            ),
            (
                "tmux: server 7 [001] 1.5: 9 cycles:",
                ("tmux: server", "7", Some(1_500), 9, "cycles"),
            ),
            (
                "  sh 7 0.001: 9 cpu_core/cycles/P:  4 main (/sh)",
                ("sh", "7", Some(1), 9, "cpu_core/cycles/P"),
            ),
            (
                "a 1 2.3: sched:sched_switch: prev_comm=b: 4.5: x",
                ("a", "1", Some(2_300), 1, "sched:sched_switch"),
            ),
            ("java 5.000: ", ("java", "", Some(5_000), 1, "")),
            (
                "java 5.000: 7f00 main (/java)",
                ("java", "", Some(5_000), 1, ""),
            ),
            (
                "node v1 31912 cpu-clock: ",
                ("node v1", "31912", None, 1, "cpu-clock"),
            ),
            (
                "app 4/100 [000] 12 cycles:ppp:",
                ("app", "100", None, 12, "cycles:ppp"),
            ),
            (":-1 -1/-1 ", (":-1", "-1", None, 1, "")),
        ];
        for (line, (process, thread, ms, period, event)) in cases {
            let found = Header::parse(line)
                .unwrap()
                .unwrap_or_else(|| panic!("{line}"));
            assert_eq!(
                (found.process, found.thread, found.period, found.event),
                (process, thread, period, event),
                "{line}"
            );
            assert_eq!(found.at.map(|at| at / MILLISECOND), ms, "{line}");
        }
    }

    #[test]
    fn frames_are_named_after_functions_and_otherwise_after_files() {
        let cases = [
            (
                "\t d78 _dl_start+0xffff018fd5dce3df (/usr/lib/ld-2.24.so)",
                "_dl_start",
            ),
            (
                "\tffffffff8103ce3b native_safe_halt ([kernel.kallsyms])",
                "native_safe_halt_[k]",
            ),
            ("\t7d8 conntrack+0x7f8 ([nf_conntrack])", "conntrack_[k]"),
            (
                "\t7d8 poll+0x7f8 (/lib/modules/6.1/kernel/net/veth.ko.zst)",
                "poll_[k]",
            ),
            (
                "\t8c3453 tcp_sendmsg (/usr/lib/debug/boot/vmlinux-6.1)",
                "tcp_sendmsg_[k]",
            ),
            ("\t9 Work::run ([JIT] tid 7)", "Work::run"),
            ("\t40 [unknown] ([unknown])", "[unknown]"),
            ("\t40 [unknown] (/usr/lib/libc.so.6)", "[libc.so.6]"),
            (
                "\t40 [unknown] ([kernel.kallsyms])",
                "[[kernel.kallsyms]]_[k]",
            ),
            ("\t40 [unknown] (/memfd:jit (deleted))", "[memfd:jit]"),
            (
                "\t40 main+0x2 (/opt/My App (x86)/bin/app (deleted))",
                "main",
            ),
            ("\t40 main", "main"),
            // Arguments and quotes are left out, but not what tells functions apart.
            ("\t1 f(int, char) const (/usr/bin/a b)", "f"),
            (
                "\t1 (anonymous namespace)::f(int) (/a)",
                "(anonymous namespace)::f",
            ),
            (
                "\t1 std::function<int (int, int)>::swap(x&) (/a)",
                "std::function<int (int, int)>::swap",
            ),
            (
                "\t1 a::{lambda(int)#1}::run(int) (/a)",
                "a::{lambda(int)#1}::run",
            ),
            (
                "\t1 a::f(int) const::{lambda()#1}::operator()() const (/a)",
                "a::f::{lambda()#1}::operator",
            ),
            ("\t1 call(main::{lambda()#1}&) (/a)", "call"),
            ("\t1 net/http.(*Client).Do (/a)", "net/http.(*Client).Do"),
            ("\t1 RegExp:[\"'] (/tmp/perf-7.map)", "RegExp:[]"),
            (
                "\t1 Lorg/Context;.call(Lorg/Scope;I)V (/tmp/perf-7.map)",
                "org/Context;.call",
            ),
            (
                "\t1 Lorg/gen/file__of_a_long_na (/tmp/perf-7.map)",
                "org/gen/file__of_a_long_na",
            ),
            (
                "\t1 LazyCompile:~run /app/a.js:1 (/tmp/perf-7.map)",
                "LazyCompile:~run /app/a.js:1",
            ),
            (
                "\t1 LIR_Assembler::emit(int) (/lib/libjvm.so)",
                "LIR_Assembler::emit",
            ),
        ];
        for (line, name) in cases {
            let names: Vec<String> = Frame::parse(line)
                .into_iter()
                .flat_map(Frame::names)
                .collect();
            assert_eq!(names, [name], "{line}");
        }
        assert_eq!(Frame::parse("\t  main.c:12"), None);
        assert_eq!(Frame::parse("\t"), None);
    }

    #[test]
    fn functions_that_a_compiler_put_into_another_are_frames_of_their_own() {
        let text = "java 7 1.5: cycles:\n\t1 Lp/a;::run->Lp/b;::add+0x4 (/tmp/perf-7.map)\n\t1 \
                    p->q (/bin/x)\n";
        assert_eq!(
            read_text(text).unwrap().profile.folded(),
            "java;p->q;p/a:::run;p/b:::add_[i] 1\n"
        );
    }

    #[test]
    fn work_of_interrupts_is_shown_although_the_cpu_was_idle_before() {
        let event = |functions: &[&str]| {
            let frames = functions
                .iter()
                .map(|name| format!("\t1 {name}+0x9 ([kernel.kallsyms])\n"));
            format!(
                "swapper 0 [001] 1.5: 7 cycles:\n{}\n",
                frames.collect::<String>()
            )
        };
        let count = |functions: &[&str]| {
            let trace = read_text(&event(functions)).unwrap();
            (trace.idle, trace.profile.samples().len())
        };
        for busy in [
            &[
                "net_rx_action",
                "__do_softirq",
                "cpuidle_enter_state",
                "do_idle",
            ][..],
            &[
                "[unknown]",
                "tcp_v4_rcv",
                "native_safe_halt",
                "default_idle",
            ],
            &["nohz_balancer_kick"],
        ] {
            assert_eq!(count(busy), (0, 1), "{busy:?}");
        }
        for idle in [
            &["mwait_idle_with_hints.constprop.0", "intel_idle", "do_idle"][..],
            &["[unknown]", "acpi_idle_enter", "do_idle"],
            &["[unknown]", "[unknown]"],
            &[],
        ] {
            assert_eq!(count(idle), (1, 0), "{idle:?}");
        }
    }

    #[test]
    fn records_between_events_are_no_events() {
        let text = "fn 7 [000] 1.1: PERF_RECORD_COMM exec: fn:7/7\nfn 7 [000] 1.2: \
                    PERF_RECORD_MMAP2 7/7: [0x400000(0x1000) @ 0 08:01 1 1]: r-xp /fn\nfn 7 [000] \
                    1.5: 9 cycles: \n\t1 main (/fn)\nfn 7 [000] PERF_RECORD_LOST lost 12\n";
        let trace = read_text(text).unwrap();
        assert_eq!(
            (trace.profile.folded().as_str(), trace.event.as_str()),
            ("fn;main 9\n", "cycles")
        );
        assert!(trace.others.is_empty());
    }

    #[test]
    fn a_trace_without_times_has_stacks_but_no_cells() {
        let trace =
            read_text("fn 7 cycles:\n1 main (/fn)\n\nfn 7 cycles:\n\t1 main (/fn)\n").unwrap();
        assert_eq!(trace.profile.folded(), "fn;main 2\n");
        assert!(trace.profile.cells().is_empty() && !trace.profile.has_times());
    }

    #[test]
    fn frames_without_functions_are_named_after_their_files() {
        let trace = read_text("fn 7 cycles:\n\t 1f (/lib/libc.so)\n\t 2f (/bin/fn)\n").unwrap();
        assert_eq!(trace.profile.folded(), "fn;[fn];[libc.so] 1\n");
    }

    #[test]
    fn a_trace_may_be_compressed() {
        use flate2::Compression;
        use flate2::read::GzEncoder;
        let mut packed = Vec::new();
        for text in [
            "fn 7 1.5: cycles:\n\t1 main (/fn)\n",
            "\nfn 7 1.6: cycles:\n\t1 main (/fn)\n",
        ] {
            GzEncoder::new(text.as_bytes(), Compression::fast())
                .read_to_end(&mut packed)
                .unwrap();
        }
        assert_eq!(
            read(Path::new(FILE), &*packed, None)
                .unwrap()
                .profile
                .folded(),
            "fn;main 2\n"
        );
        packed.truncate(packed.len() - 5);
        let error = read(Path::new(FILE), &*packed, None)
            .unwrap_err()
            .to_string();
        assert!(
            error.starts_with("trace.txt: the trace cannot be read"),
            "{error}"
        );
    }

    #[test]
    fn idle_events_and_events_of_other_kinds_are_left_out_and_counted() {
        let text = "swapper 0 [001] 1.9: cycles:\n\t1 do_idle ([k])\n\nfn 5 [001] 2.1: \
                    cycles:\n\t1 main (/fn)\n\nfn 5 [001] 2.2: page-faults:\n\t1 alloc \
                    (/fn)\n\nswapper 5 [001] 2.3: cycles:\n";
        let trace = read_text(text).unwrap();
        // Any program can call itself swapper, but only the idle one is number 0. Columns also
        // count from an idle event.
        assert_eq!(trace.profile.folded(), "fn;main 1\nswapper 1\n");
        assert_eq!(trace.profile.cells()[0].second, 1);
        assert_eq!((trace.idle, trace.others.get("page-faults")), (1, Some(&1)));
        let faults = read(Path::new(FILE), text.as_bytes(), Some("page-faults")).unwrap();
        assert_eq!(faults.profile.folded(), "fn;alloc 1\n");
        let missing = read(Path::new(FILE), text.as_bytes(), Some("x"))
            .unwrap_err()
            .to_string();
        assert_eq!(
            missing,
            "trace.txt: the trace has no events `x` (it has `cycles`, `page-faults`)"
        );
    }

    #[test]
    fn what_is_no_trace_is_an_error_with_its_place() {
        let cases: [(&[u8], &str); 10] = [
            (
                b"fn 1 1.5: cycles:\n\t1 f (/fn)\n\t2 ma",
                "trace.txt:3:1: the trace ends in the middle of a frame",
            ),
            (b"", "trace.txt: there are no events in this trace"),
            (
                b"# only comments\n\n",
                "trace.txt: there are no events in this trace",
            ),
            (
                b"PERFILE2\0\0",
                "trace.txt: this was written by `perf record`, and is not text",
            ),
            (b"\x7fELF\x02\x01\0", "trace.txt: this is not text"),
            (
                b"main;run;work 12\n",
                "trace.txt:1:1: this line is not an event",
            ),
            (
                b"fn 1 1.5: cycles: \t1 f (/fn)\t2 main (/fn)fn 1 1.6:",
                "trace.txt:1:1: several lines have become one",
            ),
            (
                b"fn 1 1.5: cycles:\n\n{\"a\": 1}\n",
                "trace.txt:3:1: this line is not an event",
            ),
            (
                b"fn 1 99999999999999.5: cycles:\n",
                "trace.txt:1:6: invalid time `99999999999999.5`",
            ),
            (
                b"fn 1 1.2.3: cycles:\n",
                "trace.txt:1:6: invalid time `1.2.3`",
            ),
        ];
        for (text, expected) in cases {
            let error = read(Path::new(FILE), text, None).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }

    #[test]
    fn an_endless_stack_is_an_error() {
        let event = |frames| format!("fn 1 1.5: cycles:\n{}", "\t1 f (/fn)\n".repeat(frames));
        assert_eq!(
            read_text(&event(MAX_FRAMES))
                .unwrap()
                .profile
                .stacks()
                .len(),
            MAX_FRAMES + 1
        );
        let error = read_text(&event(MAX_FRAMES + 1)).unwrap_err().to_string();
        assert!(
            error.starts_with("trace.txt:1002:1: the event has more than 1000 frames"),
            "{error}"
        );
    }

    #[test]
    fn a_line_without_end_is_cut_and_does_not_fill_the_memory() {
        let long = "x".repeat(3 * MAX_LINE_BYTES as usize);
        let text = format!("fn 1 1.5: cycles:\n\t1 {long}\n\t2 main (/fn)\n");
        let folded = read_text(&text).unwrap().profile.folded();
        assert!(folded.starts_with("fn;main;xxx") && folded.len() < MAX_LINE_BYTES as usize + 20);
    }

    /// Pieces of traces, which land in any order.
    const PIECES: [&str; 24] = [
        "swapper",
        "fn x",
        " 0",
        " 7/8",
        " [001]",
        " 1.5:",
        " 99.",
        " 12",
        " cycles:",
        " a:b:",
        "\n",
        "\n\n",
        "\t",
        "\n\t1f ",
        "do_idle",
        "f(g<h>",
        "+0x1",
        " (/a (deleted))",
        " ([k])",
        "->",
        ";",
        "#",
        "PERF_RECORD_X",
        "\u{1b}(\u{fffd}",
    ];

    proptest! {
        #[test]
        fn any_bytes_are_a_trace_or_an_error(
            bytes in prop_oneof![
                prop::collection::vec(prop::sample::select(b"\t\n :.;0195af[]()+x#-/\xff\x1f\x8b".to_vec()), 0..200),
                prop::collection::vec(prop::sample::select(PIECES.to_vec()), 0..60).prop_map(|pieces| pieces.concat().into_bytes()),
            ]
        ) {
            match read(Path::new(FILE), &*bytes, None) {
                Ok(trace) => {
                    let Trace {
                        profile,
                        idle,
                        others,
                        ..
                    } = &trace;
                    let folded = profile.folded();
                    let is_clean = !folded.contains('\u{1b}');
                    prop_assert!(folded.lines().count() <= profile.samples().len() && is_clean);
                    let shown = if profile.has_times() {
                        profile.samples().len() as u64
                    } else {
                        0
                    };
                    prop_assert_eq!(
                        profile.cells().iter().map(|cell| cell.samples).sum::<u64>(),
                        shown
                    );
                    prop_assert!(
                        profile.samples().len() as u64 + idle + others.values().sum::<u64>() > 0
                    );
                }
                Err(diagnostics) => {
                    let is_clean = !diagnostics.to_string().contains('\u{1b}');
                    prop_assert!(is_clean);
                }
            }
        }
    }
}
