"""Scores as an array or a data frame."""

import math
import pickle

import networkx as nx
import numpy as np
import pandas as pd
import pytest
from scipy.optimize import linear_sum_assignment

import huddle


def workers(*names):
    graph = nx.path_graph(names)
    nx.set_node_attributes(graph, "worker", "type")
    return graph


def test_an_array_has_a_row_for_each_container_node_and_numbered_columns():
    scores = np.array([[10, 9, np.nan], [9, 1, -np.inf], [np.nan, np.nan, np.nan]])
    scenario = huddle.Scenario(workers("A", "B", "C"), scores=scores, capacity=1)
    assert scenario.run(strategy="prices").stitching == {0: "B", 1: "A"}
    assert pickle.loads(pickle.dumps(scenario)).run().stitching == {0: "B", 1: "A"}


@pytest.mark.parametrize(
    "container",
    [
        nx.path_graph(2),
        {"generate": {"topology": "complete", "nodes": 2}},
        {"pools": {"p": {"count": 2}}, "generate": {"topology": "complete"}},
    ],
)
def test_without_a_request_nodes_need_no_type_to_bid(container):
    scenario = huddle.Scenario(container, scores=np.array([[5], [3]]), bidding={"payment": "vcg"})
    metrics = scenario.run().metrics
    assert (metrics["welfare"], metrics["revenue"]) == (5, 3)


def test_a_data_frame_is_matched_by_its_names():
    scores = pd.DataFrame({"y, or z": [1, 9], "x": [9, None]}, index=["B", "A"], dtype="Int64")
    request = {"x": {"type": "worker"}, "y, or z": {"type": "worker"}}
    run = huddle.Scenario(workers("A", "B"), request, scores=scores).run()
    assert run.stitching == {"x": "B", "y, or z": "A"}


@pytest.mark.parametrize(
    ("scores", "error", "message"),
    [
        (np.ones(2), TypeError, "rows and columns"),
        (np.ones((3, 1)), huddle.ScenarioError, "3 rows for 2 container nodes"),
        (np.ones((2, 2)), ValueError, "2 columns for 1 request nodes"),
        ([[1], [math.inf]], ValueError, "scores are gains"),
    ],
)
def test_a_matrix_that_does_not_fit_is_refused(scores, error, message):
    with pytest.raises(error, match=message):
        huddle.Scenario(workers("A", "B"), {"x": {"type": "worker"}}, scores=scores)


@pytest.mark.parametrize("container", [workers(2, 0, 1), {"generate": {"topology": "path", "nodes": 3}}])
def test_a_sparse_array_gives_the_result_of_a_dense_one_with_its_gaps_forbidden(container):
    sparse = pytest.importorskip("scipy.sparse")
    stored = sparse.csr_array(([4.0, 0.0, 7.0, 1.0], ([2, 1, 1, 2], [0, 1, 3, 3])), shape=(3, 4))
    dense = np.array([[np.nan] * 4, [np.nan, 0, np.nan, 7], [4, np.nan, np.nan, 1]])
    runs = [huddle.Scenario(container, scores=scores).run() for scores in (stored, dense)]
    assert runs[0].stitching == runs[1].stitching
    assert runs[0].metrics["welfare"] == 11


@pytest.mark.parametrize("form", [np.array, np.asfortranarray, np.ma.masked_invalid, np.ndarray.tolist])
def test_every_layout_of_an_array_has_the_optimum_that_scipy_finds(form):
    scores = np.random.default_rng(1).uniform(1, 1e6, (7, 5)).round(5)
    scores[2, 3] = math.nan
    container = {"generate": {"topology": "ring", "nodes": 7}, "attributes": {"type": {"constant": "worker"}}}
    run = huddle.Scenario(container, scores=form(scores), mapping={"task": "worker"}, capacity=1).run()
    rows, columns = linear_sum_assignment(np.where(np.isnan(scores), -math.inf, scores), maximize=True)
    assert run.metrics["welfare"] == pytest.approx(scores[rows, columns].sum(), abs=1e-6)


def test_rows_of_different_lengths_are_refused():
    with pytest.raises(ValueError, match="rows with 2 and with 1 columns"):
        huddle.Scenario(workers("A", "B"), scores=[[1, 2], [3]])
