import json
import pickle
import tempfile
import threading

import pytest
from loudest import Loudest
from test_bidder import auction, market, robots

import huddle
from huddle.run import read_table

pytestmark = pytest.mark.filterwarnings("ignore::huddle.ScenarioWarning")

KINDS = [
    lambda: auction("prices", payment="price"),
    lambda: robots("exchange"),
    lambda: robots("nearest", mission={}),
    lambda: market("contract_net"),
]


@pytest.fixture
def temporary(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    return tmp_path


def matrix():
    return huddle.Scenario(
        {"nodes": {"=A": {}, "007": {}}, "edges": [["=A", "007"]]}, scores=[[1, 4], [3, 2]]
    )


@pytest.mark.parametrize("make", [*KINDS, matrix])
def test_tables_in_memory_are_those_of_the_folder_and_create_no_file(make, temporary):
    run = make().run(seed=3)
    with pytest.raises(ValueError, match="there is no table 'none'; there are ") as raised:
        run.table("none")
    tables = {name: run.table(name) for name in str(raised.value).partition("there are ")[2].split(", ")}
    assert list(temporary.iterdir()) == []
    folder = run.folder
    assert tables.keys() == {file.stem for file in folder.iterdir() if file.suffix in (".csv", ".parquet")}
    assert all(table.equals(read_table(folder, name)) for name, table in tables.items())
    assert json.loads((folder / "summary.json").read_text()) == run.metrics
    assert all(made.stat().st_mode & 0o077 == 0 for made in temporary.iterdir())


@pytest.mark.parametrize("make", [auction, matrix])
def test_the_scenario_in_a_folder_that_is_written_later_gives_the_same_run(make):
    run = make().run(seed=5)
    again = huddle.Scenario.load(run.folder / "scenario.yaml").run()
    assert again.metrics["seed"] == 5
    assert again.table("events").equals(run.table("events"))


def test_a_run_keeps_the_files_of_its_scenario_as_they_were(tmp_path):
    (tmp_path / "scores.csv").write_text("node,lot\nA,1\n")
    (tmp_path / "it.yaml").write_text(
        "version: 1\nname: it\ncontainer: {nodes: {A: {type: a}}}\nmapping: {task: a}\n"
        "request: {scores: scores.csv}\n"
    )
    run = huddle.Scenario.load(tmp_path / "it.yaml").run()
    (tmp_path / "scores.csv").write_text("node,lot\nA,2\n")
    assert huddle.Scenario.load(run.folder / "scenario.yaml").run().metrics["welfare"] == 1


def test_a_run_with_many_events_drops_them_or_goes_on_in_its_folder(temporary):
    scenario = market("contract_net").replace({"workload.until.jobs": 25_000})
    by_default = scenario.run()
    assert not list(temporary.iterdir())
    assert by_default.table("jobs").num_rows == 25_000
    run = scenario.run(record="events")
    assert len(list(temporary.iterdir())) == 1
    events = run.table("events")
    assert events.num_rows > 500_000
    assert events["kind"].to_pylist().count("job_arrived") == 25_000


def test_classes_run_on_the_calling_thread(triangle):
    class Where(Loudest):
        def start(self):
            self.thread = threading.get_ident()
            super().start()

    assert {node.thread for node in triangle.run(strategy=Where()).nodes.values()} == {threading.get_ident()}


def test_nodes_come_back_and_go_on_in_another_problem():
    class Counter(huddle.Node):
        def __init__(self):
            self.seen = []

        def start(self):
            self.seen.append(self.attributes["value"])
            self.record(runs=len(self.seen))

        def receive(self, sender, message):
            pass

        def holders(self):
            return {}

    scenario = auction()
    first = scenario.run(strategy=Counter(), problem=1)
    second = scenario.run(strategy=first.nodes, problem=2)
    assert [len(set(run.nodes["n-0"].seen)) for run in (first, second)] == [1, 2]
    assert second.metrics["recorded"] == {"runs": 2}
    # The class cannot be pickled, which must not keep a worker from returning its run.
    assert pickle.loads(pickle.dumps(second)).metrics == second.metrics


def test_what_robots_and_nodes_of_jobs_record_is_a_metric_of_studies():
    class Idle(huddle.Node):
        def start(self):
            self.record(speed=self.attributes["speed"])

        def receive(self, sender, message):
            pass

        def routes(self):
            return {}

    class Refuser(huddle.JobNode):
        def submit(self, job):
            self.record(speed=1)
            self.refuse(job)

    for strategy, scenario in [
        (Idle(), robots("nearest", mission={})),
        (Refuser(), market("central", "none")),
    ]:
        runs = huddle.compare(["central", strategy], scenario, seeds=1).runs
        assert runs["recorded.speed"].to_pylist() == [None, 1]


def test_a_problem_is_that_of_a_study_and_needs_something_random(triangle):
    scenario = auction()
    study = huddle.compare(["coalition"], scenario, problems=3).runs
    welfare = [scenario.run(problem=number).metrics["welfare"] for number in range(3)]
    assert welfare == study["welfare"].to_pylist()
    assert len(set(welfare)) == 3
    assert scenario.run(seed=7, problem=2).metrics["welfare"] == welfare[2]
    with pytest.raises(ValueError, match="all problems would be the same"):
        triangle.run(problem=1)
