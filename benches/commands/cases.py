"""What is timed: each command, on an input of some size and on one ten times as large."""

import math
from collections.abc import Callable
from dataclasses import dataclass, replace

import inputs
import maps
from inputs import Document


@dataclass(frozen=True)
class Case:
    """One row of the table.

    Command lines run in a folder in which `it.yaml` is the input, and may use `{size}` and `{seed}`.
    """

    command: str
    """The words after `huddle`, or `python`, whose options are a program."""
    what: str
    """The input in words, with `{}` for its two sizes."""
    size: int
    """The smaller size."""
    make: Callable[[int], Document] | None = None
    """Makes the input of a size."""
    options: str = "it.yaml"
    before: str | None = None
    """A command line that prepares the input, and is not timed."""
    needs_python: bool = False
    """Whether the input names a class, so that the command is that of the Python package."""
    why: str | None = None
    """Why the time grows more than tenfold, if it does."""
    files: Callable[[int], dict[str, str]] | None = None
    """Makes the files that the input of a size names: their texts, by name."""


RECORD = "run it.yaml --record events"
PARTS = "5 parts on {} hosts"
SUMMARY = "it.yaml --no-charts --record summary"
RUN_IN_PYTHON = "import huddle; huddle.Scenario.load('it.yaml').run()"
MATRIX = (
    "import huddle, numpy; huddle.Scenario(dict(generate=dict(topology='ring', nodes={size})), capacity=1, "
    "scores=numpy.random.default_rng({seed}).uniform(0, 100, ({size}, 1000)))"
)
EPISODE = """
import huddle
env = huddle.gym_env(huddle.Scenario.load("it.yaml"), "n0")
env.reset(seed={seed})
is_over = False
while not is_over:
    _, _, terminated, truncated, _ = env.step([0.5])
    is_over = terminated or truncated
"""
TINY_RUNS = """
import huddle, numpy
bidders = dict(generate=dict(topology="ring", nodes=5))
for values in numpy.random.default_rng({seed}).uniform(0, 100, ({size}, 5, 1)):
    huddle.Scenario(bidders, scores=values, bidding=dict(payment="vcg")).run().table("payments")
"""

# Why some rows grow faster than their input.
CBBA = "Under `cbba`, each host sends more and larger messages in a larger container."
CLASSIC = "`classic` and `classic_sync` need not settle. On 100 hosts, both are timed until their time limit."
JOBS = "Under `contract_net`, hosts grow with the jobs, and a message takes longer among more hosts."
ASK = "For `ask`, nodes grow with the pods, and each pod that moves is tried on the nodes that are left."
ASCENDING = "Under `ascending`, every node hears every raise, so bytes grow with the square of the hosts."
ROUTES = "Under `exchange`, with more tasks, robots send more messages, and search longer routes after each."
REPLANNING = "In a mission, `central` plans all open tasks again and again, and so does `ssi` in each round."


def run(what: str, size: int, make: Callable[[int], Document], why: str | None = None) -> Case:
    """A run that records only its summary."""
    return Case("run", what, size, make, SUMMARY, why=why)


def ways_in(feature: Case) -> list[Case | None]:
    """A feature on the command line, in a study of four runs, and from Python, all with default options.

    A way that it does not have is `None`.
    """
    if feature.command == "python":
        return [None, None, feature]
    study = "it.yaml --vary network.latency=2ms,5ms --seeds 2 --fresh"
    return [
        feature,
        replace(feature, command="sweep", options=study),
        replace(feature, command="python", options=RUN_IN_PYTHON),
    ]


def features(seed: int) -> list[Case]:
    """The rows of the table of features, in its order."""
    lots = "{} lots for 100 bidders"
    return [
        Case("run", f"`prices`, {lots}", 10, lambda size: inputs.auction(size, "prices")),
        Case("run", f"`price`, {lots}", 10, lambda size: inputs.auction(size, "prices", "price")),
        Case(
            "run", f"`first_price`, {lots}", 10, lambda size: inputs.auction(size, "coalition", "first_price")
        ),
        Case("run", f"`vcg`, {lots}", 10, lambda size: inputs.auction(size, "coalition", "vcg")),
        Case("run", f"`ascending`, {PARTS}", 10, inputs.english_auction, why=ASCENDING),
        Case(
            "run",
            "a market of {} jobs, `contract_net`, `first_price`",
            3_000,
            lambda size: inputs.market(size, "contract_net", "first_price"),
        ),
        Case(
            "run",
            "a market of {} jobs, `central`, `vcg`",
            10_000,
            lambda size: inputs.market(size, "central", "vcg"),
        ),
        Case("run", "a market of {} jobs with a `deadline`, 10% loss", 500, inputs.with_deadline),
        Case(
            "run",
            "a queue of {} jobs with `patience`, `contract_net`",
            500,
            lambda size: inputs.with_patience(size, "contract_net"),
        ),
        Case(
            "run",
            "a queue of {} jobs with `patience`, `central`",
            5_000,
            lambda size: inputs.with_patience(size, "central"),
        ),
        Case("run", "20 bidders in Python, {} jobs", 1_000, inputs.learners, needs_python=True),
        Case(
            "python",
            "`gym_env`, an episode of {} jobs",
            1_000,
            lambda size: inputs.market(size, "contract_net", "first_price"),
            EPISODE,
        ),
        Case(
            "run",
            "`exchange`, routes of {} tasks",
            20,
            lambda size: inputs.routes(size, "exchange"),
            why=ROUTES,
        ),
        Case("run", "`ssi`, routes of {} tasks", 20, lambda size: inputs.routes(size, "ssi")),
        Case("run", "a mission of {} tasks, `exchange`", 20, lambda size: inputs.mission(size, "exchange")),
        Case("run", "a mission of {} tasks, `cbba`", 20, lambda size: inputs.mission(size, "cbba")),
        Case(
            "run",
            "a mission of {} tasks, `central`",
            20,
            lambda size: inputs.mission(size, "central"),
            why=REPLANNING,
        ),
        Case("run", "{} tasks for teams, `ssi`", 20, inputs.teams, why=REPLANNING),
        Case("run", "a shared channel, 10 robots and {} tasks", 20, inputs.on_channel),
        Case("run", "a shared channel, {} robots and 50 tasks", 5, lambda size: inputs.on_channel(50, size)),
        *travel(seed),
    ]


def travel(seed: int) -> list[Case]:
    """The rows of maps, matrices and deliveries. Their strategy is the default, `exchange`."""

    def grid(cells: int) -> dict[str, str]:
        return {"it.map": maps.grid(cells, seed)}

    def streets(crossings: int) -> dict[str, str]:
        return {"it.graphml": maps.streets(crossings, seed)}

    def matrix(places: int) -> dict[str, str]:
        return {"it.csv": maps.matrix(places, seed)}

    def routes(tasks: int = 50) -> Document:
        return inputs.routes(tasks, "exchange")

    def mission(tasks: int = 50) -> Document:
        return inputs.mission(tasks, "exchange")

    on_grid = "50 tasks on a grid of {} cells"
    on_streets = "50 tasks on a street map of {} nodes"
    return [
        Case("run", f"routes of {on_grid}", 10_000, lambda size: inputs.on_grid(routes(), size), files=grid),
        Case(
            "run", f"a mission of {on_grid}", 10_000, lambda size: inputs.on_grid(mission(), size), files=grid
        ),
        Case("run", f"routes of {on_streets}", 3_000, lambda _: inputs.on_streets(routes()), files=streets),
        Case(
            "run", f"a mission of {on_streets}", 3_000, lambda _: inputs.on_streets(mission()), files=streets
        ),
        Case(
            "run",
            "routes of 50 tasks in a matrix of {} cells",
            100_000,
            lambda _: inputs.in_matrix(50),
            files=lambda cells: matrix(math.isqrt(cells)),
        ),
        Case(
            "run",
            "routes of {} tasks in a matrix",
            10,
            inputs.in_matrix,
            why=ROUTES,
            files=lambda size: matrix(10 + size),
        ),
        Case("run", "routes of {} deliveries", 10, lambda size: inputs.delivering(routes(size)), why=ROUTES),
        Case(
            "run", "a mission of {} deliveries", 20, lambda size: inputs.delivering(mission(size)), why=ROUTES
        ),
    ]


def all_cases(seed: int) -> list[Case]:
    """The rows of the table of commands, in its order."""

    def cluster(pods: int) -> Document:
        return inputs.cluster(pods, seed)

    def expecting(tasks: int) -> Document:
        return {**inputs.assignment(100, tasks), "expect": {"optimal": True}}

    return [
        Case(
            "new",
            "a random problem on {} nodes",
            1_000,
            None,
            "--random --feasible --nodes {size} --seed {seed} -",
        ),
        Case("import", "{} pods", 1_000, cluster),
        Case("validate", PARTS, 10_000, inputs.services),
        Case("run", PARTS + ", with events, charts and page", 100, inputs.services),
        run(
            PARTS + ", `contract_net`", 100_000, lambda hosts: inputs.services(hosts, strategy="contract_net")
        ),
        run(PARTS + ", `coalition`", 10_000, inputs.services),
        run(PARTS + ", `cbba`", 500, lambda hosts: inputs.services(hosts, strategy="cbba"), CBBA),
        run(PARTS + ", `classic`", 10, lambda hosts: inputs.services(hosts, strategy="classic"), CLASSIC),
        run(PARTS + ", `classic_sync`", 10, lambda hosts: inputs.services(hosts, strategy="classic_sync")),
        run("5 parts with paths on {} hosts, `coalition`", 100, inputs.services_with_paths),
        run("{} parts on 1,000 hosts, `coalition`", 5, lambda parts: inputs.services(1_000, parts)),
        run("{} tasks for 10 robots, `cbba`", 25, inputs.robots),
        run("{} jobs, `central`", 10_000, lambda count: inputs.jobs(count, "central")),
        run("{} jobs, `contract_net`", 3_000, lambda count: inputs.jobs(count, "contract_net"), JOBS),
        run("{} waiting graph jobs, `central`", 300, inputs.waiting_graphs),
        Case(
            "run", "{} imported pods", 1_000, cluster, "pods.yaml --no-charts", "import it.yaml -o pods.yaml"
        ),
        Case("test", "{} tasks for 100 workers, with a proof of the optimum", 10, expecting),
        Case(
            "check",
            "{} random schedules of a ring of 30",
            200,
            lambda _: inputs.highest_bid(30),
            "it.yaml --max-states 100 --random-schedules {size} --seed {seed}",
        ),
        Case("compare", PARTS + ", 20 seeds", 10, inputs.services),
        Case(
            "compare",
            "`exact` on {} tasks for 1,000 workers",
            100,
            lambda tasks: inputs.assignment(1_000, tasks),
            "it.yaml --with exact --seeds 1 --no-charts",
        ),
        Case(
            "sweep",
            "5 parts on 20 hosts, two latencies with {} seeds",
            20,
            lambda _: inputs.services(20),
            "it.yaml --vary network.latency=1ms,5ms --seeds {size} --fresh",
        ),
        Case(
            "learn",
            "{} episodes of 200 jobs",
            60,
            lambda _: inputs.jobs(200, "central"),
            "it.yaml --episodes {size} --seed {seed}",
        ),
        Case(
            "explain",
            "{} tasks for 100 workers",
            10,
            lambda tasks: inputs.assignment(100, tasks),
            "output/it",
            RECORD,
        ),
        Case("report", PARTS, 100, inputs.services, "output/it", RECORD),
        Case(
            "figure",
            PARTS,
            100,
            inputs.services,
            "output/it/seed{seed}-coalition-virtual/convergence.svg",
            RECORD,
        ),
        Case("profile", PARTS, 100, inputs.services, "output/it", RECORD),
        Case(
            "serve",
            "the list of {} runs",
            30,
            lambda _: inputs.services(10),
            "--port 0",
            "run it.yaml --no-charts --seeds {size}",
        ),
        Case("ask", "`lose --each zone`, {} pods", 200, cluster, "lose --each zone -f it.yaml", why=ASK),
        Case("ask", "`shrink`, {} pods", 50, cluster, "shrink -f it.yaml", why=ASK),
        Case("python", PARTS + ", `Scenario.run`", 100, inputs.services, RUN_IN_PYTHON),
        Case(
            "python",
            "a NumPy matrix of {} rows and 1,000 columns, `Scenario`",
            100,
            options=MATRIX,
        ),
        Case(
            "python",
            "{} auctions among 5 bidders, each with new values and one table",
            100,
            options=TINY_RUNS,
        ),
    ]
