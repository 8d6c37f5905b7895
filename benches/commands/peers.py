"""Times Huddle's solvers beside the field's own tools, on the same problems and in the same run.

Each time is that of the solver alone, from a problem in memory to its solution: without starting a
process, importing, reading files or writing results. Huddle's is the one that `huddle compare` reports,
and includes looking up each bid in its model; a peer is given finished matrices. All solvers use one
core, and each time is the least of several on the wall clock, so it is CPU time if a core is free.

Routes: robots start at places of their own, and end at their last task. Both solvers first run at
length. The longer of their two total distances, plus 0.1%, is the target, and each is timed with the
least effort that reaches it. PyVRP stops there; Huddle cannot, so its `effort` is raised step by step.

Assignments: both solvers must find the same optimum of a square matrix of random whole numbers.
"""

import importlib
import json
import math
import random
import subprocess
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from inputs import Document, scenario

Place = tuple[float, float]

REPETITIONS = 3

# Routes within this factor of each other count as equally long.
TOLERANCE = 1.001

# The efforts of `local_search` that are tried. The last is its default.
EFFORTS = [0, 1, 2, 3, 5, 7, 10, 15, 20, 30, 50, 70, 100, 150, 200, 300, 500]

# The iterations of PyVRP's long run.
ITERATIONS = 10_000

# PyVRP needs whole numbers, so it counts distances in thousandths.
SCALE = 1000


def rows(program: Path, seed: int) -> list[list[str]]:
    """For each problem: its name, Huddle's seconds, the peer, its seconds, and the ratio of the two."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        return [
            routes_row(program, folder, 10, 50, seed),
            routes_row(program, folder, 30, 300, seed),
            assignment_row(program, folder, 100, seed),
            assignment_row(program, folder, 1000, seed),
        ]


def row(problem: str, own: float, peer: str, theirs: float) -> list[str]:
    """The cells of a row."""
    return [problem, f"{own:.2g}", peer, f"{theirs:.2g}", f"{own / theirs:.2f}"]


def least_seconds(solve: Callable[[], object]) -> float:
    """The time of the fastest of several calls."""
    seconds = []
    for _ in range(REPETITIONS):
        started = time.perf_counter()
        solve()
        seconds.append(time.perf_counter() - started)
    return min(seconds)


def solve_with_huddle(program: Path, folder: Path, solver: str, metric: str) -> tuple[float, float]:
    """A metric of what a solver finds for the scenario in a folder, and the seconds that it takes."""
    command = [str(program), "compare", "it.yaml", "--with", solver, "--seeds", "1", "--format", "json"]
    study = json.loads(subprocess.check_output([*command, "--no-charts"], cwd=folder))["study"]
    return study["variants"][0]["metrics"][metric]["mean"], study["measured"][solver]["least"]


def routes_row(program: Path, folder: Path, robots: int, tasks: int, seed: int) -> list[str]:
    """`local_search` beside PyVRP."""
    source = random.Random(seed)
    places = [(source.uniform(0, 1000), source.uniform(0, 1000)) for _ in range(robots + tasks)]
    starts, stops = places[:robots], places[robots:]
    (folder / "it.yaml").write_text(json.dumps(routes_scenario(starts, stops)))
    data = pyvrp_problem(starts, stops)

    def search(effort: int) -> tuple[float, float]:
        return solve_with_huddle(program, folder, f"local_search:effort={effort}", "distance")

    target = TOLERANCE * max(search(EFFORTS[-1])[0], solve_with_pyvrp(data, seed, target=0))
    effort = next(effort for effort in EFFORTS if search(effort)[0] <= target)
    own = min(search(effort)[1] for _ in range(REPETITIONS))
    theirs = least_seconds(partial(solve_with_pyvrp, data, seed, target))
    return row(f"`local_search`, {robots} robots and {tasks} tasks", own, "PyVRP", theirs)


def routes_scenario(starts: list[Place], stops: list[Place]) -> Document:
    """Robots that are all linked look for the shortest open routes."""
    robots = {f"r{at}": {"type": "robot", "speed": 1, "x": x, "y": y} for at, (x, y) in enumerate(starts)}
    tasks = {f"t{at}": {"type": "visit", "x": x, "y": y} for at, (x, y) in enumerate(stops)}
    return scenario(
        container={"nodes": robots, "range": 2000},
        request={"nodes": tasks},
        mapping={"visit": "robot"},
        routes={"objective": "distance"},
    )


def pyvrp_problem(starts: list[Place], stops: list[Place]) -> Any:
    """The same for PyVRP, whose routes end at a depot. That one is no distance from any place."""
    model = importlib.import_module("pyvrp").Model()
    end = model.add_location(0, 0)
    places = [*starts, *stops]
    locations = [model.add_location(x, y) for x, y in places]
    last_depot = model.add_depot(end)
    for location in locations[: len(starts)]:
        model.add_vehicle_type(start_depot=model.add_depot(location), end_depot=last_depot)
    for location in locations[len(starts) :]:
        model.add_client(location)
    for place, location in zip(places, locations, strict=True):
        model.add_edge(location, end, distance=0)
        for other_place, other in zip(places, locations, strict=True):
            model.add_edge(location, other, distance=round(SCALE * math.dist(place, other_place)))
    return model.data()


def solve_with_pyvrp(data: Any, seed: int, target: float) -> float:
    """The distance of PyVRP's routes once it is at most `target`, or else after all iterations."""
    pyvrp = importlib.import_module("pyvrp")
    is_exhausted = pyvrp.stop.MaxIterations(ITERATIONS)

    def is_done(cost: float) -> bool:
        return cost <= SCALE * target or bool(is_exhausted(cost))

    result = pyvrp.solve(data, is_done, seed=seed, collect_stats=False)
    if not result.is_feasible():
        raise RuntimeError("PyVRP has found no routes")
    return float(result.best.distance()) / SCALE


def assignment_row(program: Path, folder: Path, size: int, seed: int) -> list[str]:
    """`exact` beside SciPy's `linear_sum_assignment`."""
    numpy = importlib.import_module("numpy")
    optimize = importlib.import_module("scipy.optimize")
    values = numpy.random.default_rng(seed).integers(1, 1_000_000, (size, size)).astype(float)
    workers = [f"w{number}" for number in range(size)]
    lines = [",".join(["worker", *(f"t{number}" for number in range(size))])]
    for worker, bids in zip(workers, values, strict=True):
        lines.append(",".join([worker, *(f"{bid:.0f}" for bid in bids)]))
    (folder / "values.csv").write_text("\n".join(lines))
    document = scenario(
        container={
            "nodes": {worker: {"type": "worker"} for worker in workers},
            "edges": [[workers[0], worker] for worker in workers[1:]],
        },
        request={"scores": "values.csv"},
        mapping={"task": "worker"},
        capacity=1,
    )
    (folder / "it.yaml").write_text(json.dumps(document))

    welfare, own = min(solve_with_huddle(program, folder, "exact", "welfare") for _ in range(REPETITIONS))
    solve = partial(optimize.linear_sum_assignment, values, maximize=True)
    optimum = values[solve()].sum()
    if welfare != optimum:
        raise RuntimeError(f"`exact` finds a welfare of {welfare}, and SciPy one of {optimum}")
    return row(f"`exact`, an assignment of {size:,} × {size:,}", own, "SciPy", least_seconds(solve))
