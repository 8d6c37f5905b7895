"""Times every command of a build of Huddle, on a small input and on one ten times as large.

    python3 benches/commands/main.py --program target/release/huddle

It needs only the standard library, on Linux or macOS. `--write` replaces docs/performance.md.
"""

import argparse
import http.cookiejar
import json
import os
import platform
import re
import signal
import subprocess
import sys
import tempfile
import threading
import urllib.request
from dataclasses import dataclass
from pathlib import Path

from cases import Case, all_cases

ROOT = Path(__file__).resolve().parents[2]

# A measurement is repeated so often, unless it has taken so many seconds by then.
REPETITIONS = 3
ENOUGH_SECONDS = 1.5

IN_PYTHON = "import huddle; huddle.Scenario.load('it.yaml').run()"

PAGE = """# Performance

What does each command take, and how does that grow? Each row has a small input, and one ten times as large.

{table}

## Method

`{command}` wrote this page.

- Machine: {machine}.
- Program: {version}, from `{program}`.
- Seconds are the CPU time of the whole process on all cores together, from reading its input to writing its
  results. Each is the least of up to {repetitions} runs. `MiB` is the peak memory with the large input.
- Inputs are generated from the seed {seed}. [`cases.py`](../benches/commands/cases.py) has all options, and
  [`inputs.py`](../benches/commands/inputs.py) the problems. `run` records only the summary, except with
  imported pods and where the row says otherwise.
- Times on one machine vary by a third from day to day, so compare builds side by side: `--program` takes any.

`just bench` compares the runtimes with [bare event loops and actors](design/runtimes.md#benchmarks).
"""


class FailureError(Exception):
    """A command has failed, or was stopped at the time limit."""


@dataclass(frozen=True, order=True)
class Usage:
    """What a process has used."""

    seconds: float
    mebibytes: float


def execute(words: list[str], folder: Path, limit: float) -> Usage:
    """Runs a command line to its end. A server is stopped once it has sent its first page."""
    is_server = words[1] == "serve"
    with tempfile.TemporaryFile() as errors:
        process = subprocess.Popen(words, cwd=folder, stdout=subprocess.PIPE, stderr=errors)
        timer = threading.Timer(limit, process.kill)
        timer.start()
        assert process.stdout is not None
        with process.stdout as printed:
            if is_server and (link := printed.readline().decode().strip()):
                # The link has a token, which the server turns into a cookie.
                cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
                urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies).open(link).read()
                process.send_signal(signal.SIGINT)
            while printed.read(1 << 16):
                pass
        _, status, usage = os.wait4(process.pid, 0)
        timer.cancel()
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode == -signal.SIGKILL:
            raise FailureError(f"over {limit:g} s")
        # The answer of `ask` may be no, and a server ends by Ctrl-C.
        accepted = {"ask": (0, 1), "serve": (0, 130)}.get(words[1], (0,))
        if process.returncode not in accepted:
            errors.seek(0)
            print(errors.read().decode(errors="replace"), file=sys.stderr)
            raise FailureError(f"exit code {process.returncode}")
    bytes_per_unit = 1 if sys.platform == "darwin" else 1024
    return Usage(usage.ru_utime + usage.ru_stime, usage.ru_maxrss * bytes_per_unit / 2**20)


def measure(case: Case, size: int, options: argparse.Namespace) -> Usage:
    """Makes the input of a case in a folder of its own, and times the command on it."""

    def huddle(line: str) -> list[str]:
        return [str(options.program.resolve()), *line.format(size=size, seed=options.seed).split()]

    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if case.make is not None:
            document = case.make(size)
            if "container" in document:
                document["container"]["seed"] = options.seed
                document["run"] = {"seed": options.seed}
            (folder / "it.yaml").write_text(json.dumps(document))
        if case.before is not None:
            execute(huddle(case.before), folder, options.limit)
        if case.command == "python":
            words = [str(options.python.absolute()), "-c", IN_PYTHON]
        else:
            words = huddle(f"{case.command} {case.options}")
        usages: list[Usage] = []
        while len(usages) < options.repetitions and sum(it.seconds for it in usages) < ENOUGH_SECONDS:
            usages.append(execute(words, folder, options.limit))
        return min(usages)


def describe(case: Case) -> list[str]:
    """The cells of a row that say what is measured."""
    name = "Python" if case.command == "python" else f"`{case.command}`"
    return [name, case.what.format(f"{case.size:,} and {10 * case.size:,}")]


def times(case: Case, options: argparse.Namespace) -> list[str]:
    """The cells of a row that are measured."""
    small = measure(case, case.size, options)
    large = measure(case, 10 * case.size, options)
    ratio = large.seconds / small.seconds
    return [f"{small.seconds:.2f}", f"{large.seconds:.2f}", f"{ratio:.1f}", f"{large.mebibytes:,.0f}"]


def machine() -> str:
    """The processor and the system in words."""
    details = Path("/proc/cpuinfo")
    model = re.search(r"model name\s*: (.*)", details.read_text()) if details.exists() else None
    return f"{model[1] if model else platform.machine()}, {os.cpu_count()} cores, {platform.system()}"


def write_page(table: list[str], options: argparse.Namespace) -> None:
    """Replaces docs/performance.md."""
    version = subprocess.run([options.program, "--version"], capture_output=True, text=True, check=True)
    # An absolute path says nothing to readers on other machines.
    words = [Path(word).name if Path(word).is_absolute() else word for word in sys.argv[1:]]
    page = PAGE.format(
        table="\n".join(table),
        command=" ".join(["python3 benches/commands/main.py", *words]),
        machine=machine(),
        version=version.stdout.splitlines()[0],
        program=Path(*options.program.parts[-3:]),
        repetitions=options.repetitions,
        seed=options.seed,
    )
    (ROOT / "docs/performance.md").write_text(page)


def main() -> int:
    """Prints the table row by row. The exit code is 1 if a command failed, and then no page is written."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--program", type=Path, default=ROOT / "target/release/huddle", help="the build to time"
    )
    parser.add_argument(
        "--python", type=Path, help="an interpreter with the package, to time Python's `run` too"
    )
    parser.add_argument("--seed", type=int, default=1, help="the seed of all inputs")
    parser.add_argument(
        "--repetitions", type=int, default=REPETITIONS, help="the most runs of a short measurement"
    )
    parser.add_argument(
        "--limit", type=float, default=60, help="the seconds after which a command is stopped"
    )
    selection = parser.add_mutually_exclusive_group()
    selection.add_argument("--only", default="", help="a regular expression for the rows to measure")
    selection.add_argument("--write", action="store_true", help="replace docs/performance.md")
    options = parser.parse_args()
    if not options.program.is_file():
        parser.error(f"there is no program {options.program}; build it with `cargo build --release`")

    table = ["| command | input | small, s | tenfold, s | ratio | MiB |", "|---|---|--:|--:|--:|--:|"]
    print(*table, sep="\n")
    has_failed = False
    for case in all_cases(options.seed):
        cells = describe(case)
        if not re.search(options.only, " ".join(cells)) or (
            case.command == "python" and options.python is None
        ):
            continue
        try:
            cells += times(case, options)
        except FailureError as failure:
            cells.append(str(failure))
            has_failed = True
        table.append(f"| {' | '.join(cells)} |")
        print(table[-1], flush=True)
    if options.write and not has_failed:
        write_page(table, options)
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
