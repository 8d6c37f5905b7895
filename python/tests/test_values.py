"""What Python's own values mean in a scenario, and how they come back."""

import math
import pickle
import shutil
from concurrent.futures import Future
from datetime import datetime, timedelta
from decimal import Decimal

import networkx as nx
import numpy as np
import pandas as pd
import pytest
from conftest import EXAMPLES

import huddle

HOSTS = {"nodes": {"A": {"type": "t"}, "B": {"type": "t"}}, "edges": [["A", "B"]]}


def graph_of(**attributes):
    graph = nx.Graph()
    graph.add_node("job", type="t", **attributes)
    return graph


@pytest.mark.parametrize(
    "seconds",
    [
        lambda n: timedelta(seconds=n),
        lambda n: pd.Timedelta(n, "s"),
        lambda n: np.timedelta64(n, "s"),
        Decimal,
    ],
)
def test_a_deadline_counts_in_a_graph_and_in_a_dict(seconds):
    robots = {"nodes": {"van": {"type": "t", "x": 0, "y": 0, "speed": 1}}}
    for deadline, expected in [(29, {}), (31, {"job": "van"})]:
        graph = graph_of(x=30, y=0, latest=seconds(deadline))
        for request in [graph, dict(graph.nodes(data=True))]:
            scenario = huddle.Scenario(robots, request, routes={}, bidding={"strategy": "cbba"})
            assert scenario.run().stitching == expected


def test_a_timedelta_is_a_duration_in_sections_and_in_timers():
    class Waits(huddle.Node):
        def start(self):
            self.after(timedelta(seconds=7), None)

        def receive(self, sender, message):
            assert self.now == 7

        def holders(self):
            return {}

    scenario = huddle.Scenario(HOSTS, graph_of(), network={"latency": timedelta(milliseconds=30)})
    assert "30ms" in scenario.to_yaml()
    assert "1500us" in scenario.replace({"network.latency": timedelta(microseconds=1500)}).to_yaml()
    assert scenario.run(strategy=Waits()).metrics["ended_at_ms"] == 7000


def test_a_date_in_place_of_a_deadline_is_refused():
    with pytest.raises(TypeError, match="`latest` takes one"):
        huddle.Scenario(HOSTS, graph_of(latest=datetime(2030, 1, 1)))


def test_an_infinite_cost_forbids_the_pair():
    def holder(sections=(), **attributes):
        return huddle.Scenario(HOSTS, graph_of(**attributes), **dict(sections)).run().stitching.get("job")

    assert holder(scores={"A": -math.inf, "B": -9}) == "B"
    assert holder(scores={"A": -np.inf, "B": -np.inf}) is None
    assert holder({"credits": "-base"}, scores={"A": math.inf, "B": 9}) == "B"
    with pytest.raises(ValueError, match="`-inf` forbids"):
        holder(scores={"A": math.inf})
    scenario = huddle.Scenario(HOSTS, graph_of())
    assert scenario.replace({"request.nodes.job.scores.A": -math.inf}).run().stitching == {"job": "B"}

    hosts = {**HOSTS, "nodes": {name: {"type": "t", "hours": 5} for name in "AB"}}
    request = graph_of(demand={"hours": {"A": math.inf, "B": 2}})
    assert huddle.Scenario(hosts, request, resources={"hours": {}}).run().stitching == {"job": "B"}


def test_nodes_come_back_with_their_keys():
    container = {"nodes": {1: {"type": "t"}, 2: {"type": "t"}}, "edges": [{"from": 1, "to": 2, "bw": 5}]}
    request = nx.DiGraph([(0, (1, 2), {"bw": 1})])
    nx.set_node_attributes(request, {0: {"type": "t", "only": [1]}, (1, 2): {"type": "t", "only": {2}}})
    run = huddle.Scenario(container, request, resources={"bw": {"of": "edges"}}).run()
    assert run.stitching == {0: 1, (1, 2): 2}
    assert run.paths == {(0, (1, 2)): [1, 2]}
    assert huddle.Scenario(HOSTS, {7: {"type": "t"}}).run().stitching == {7: "A"}


@pytest.mark.parametrize(("back", "paths"), [(1, 0), (5, 2)])
@pytest.mark.parametrize("order", ["pq", "qp"])
def test_an_undirected_edge_needs_directed_links_both_ways(order, back, paths):
    network = nx.DiGraph([("P", "Q", {"bw": 5}), ("Q", "P", {"bw": back})])
    nx.set_node_attributes(network, "t", "type")
    request = nx.Graph(arrival=timedelta(seconds=1), lifetime=timedelta(seconds=2))
    request.add_nodes_from((node, {"type": "t", "only": [node.upper()]}) for node in order)
    request.add_edge("p", "q", bw=3)
    resources = {"bw": {"of": "edges"}}
    assert len(huddle.Scenario(network, request, resources=resources).run().paths) == paths
    stream = huddle.Scenario(network, workload={"graphs": [request]}, resources=resources)
    assert stream.run().metrics["acceptance_ratio"] == paths / 2


@pytest.fixture
def project(tmp_path):
    """A scenario that names a graph, a request and a strategy, which imports its neighbour."""
    folder = tmp_path / "my project"
    (folder / "cases").mkdir(parents=True)
    (folder / "net work.csv").write_text("source,target\nA,B\n")
    (folder / "request.dot").write_text("graph { job [type=t] }")
    shutil.copy(EXAMPLES / "loudest.py", folder / "cases" / "loud_base.py")
    (folder / "cases" / "my rule.py").write_text("import loud_base\nclass Loud(loud_base.Loudest): pass\n")
    (folder / "cases" / "it.yaml").write_text(
        "version: 1\nname: it\nmapping: {t: t}\nbidding: {strategy: 'my rule.py:Loud'}\n"
        "container: {file: ../net work.csv, attributes: {type: {constant: t}}}\n"
        f"request: {{file: '{folder / 'request.dot'}'}}\n"
    )
    return folder


def test_the_path_of_a_strategy_may_have_spaces_and_its_name_settings(project, triangle):
    name = f"{project / 'cases' / 'my rule.py'}:Loud"
    assert triangle.run(strategy=f"{name}:gossip_interval=1ms").metrics["strategy"] == "my rule.py:Loud"
    assert triangle.replace({"bidding.strategy": name}).run().verdict == "converged"
    assert huddle.compare([name, "cbba"], triangle, seeds=1).runs.num_rows == 2


def test_a_loaded_scenario_takes_its_files_along(project):
    scenario = huddle.Scenario.load(project / "cases" / "it.yaml")
    expected = scenario.run().stitching
    sent = pickle.dumps(scenario)
    shutil.rmtree(project)
    assert pickle.loads(pickle.dumps(pickle.loads(sent))).run().stitching == expected != {}


def test_workers_without_the_files_give_the_results_of_one_process(project, tmp_path):
    class Elsewhere:
        def submit(self, function, *arguments):
            sent = pickle.dumps(arguments)
            hidden = project.rename(tmp_path / "hidden")
            (future := Future()).set_result(function(*pickle.loads(sent)))
            hidden.rename(project)
            return future

    scenario = huddle.Scenario.load(project / "cases" / "it.yaml")
    far = {"executor": Elsewhere(), "tasks": 2}
    vary = {"network.latency": ["1ms", "2ms"]}
    here = huddle.sweep(scenario, vary).runs["messages"]
    for _ in range(2):
        study = huddle.sweep(scenario, vary, output=tmp_path / "out", resume=True, **far)
        assert study.runs["messages"] == here
    assert huddle.compare(["cbba", "classic"], scenario, seeds=2, **far).runs.num_rows == 4


def test_a_condition_compares_a_timedelta_with_those_of_nodes():
    hosts = nx.Graph([("slow", "fast")])
    for name, seconds in [("slow", 90), ("fast", 10)]:
        hosts.add_node(name, type="t", boot=timedelta(seconds=seconds))
    quick = huddle.where("x", "boot", lte=timedelta(seconds=30))
    assert huddle.Scenario(hosts, {"x": {"type": "t"}}, conditions=[quick]).run().stitching == {"x": "fast"}


def test_a_scenario_says_how_its_tables_were_read(tmp_path):
    (tmp_path / "bids.csv").write_text("item,bidder,amount\nlamp,ida,10\n")
    (tmp_path / "it.yaml").write_text(
        "version: 1\nname: it\ncontainer: {nodes: {ida: {type: b}}}\n"
        "request: {scores: bids.csv}\nmapping: {lot: b}\n"
    )
    scenario = huddle.Scenario.load(tmp_path / "it.yaml")
    assert scenario.tables == ["bids.csv: 1 bid; bidder, lot item, value amount"]
