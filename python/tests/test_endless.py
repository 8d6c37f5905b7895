"""Whether every run ends, judged by a brute force that shares no code with the check."""

import random
from collections import Counter

import networkx as nx

import huddle

NODES = ["A", "B", "C"]
SCENARIO = huddle.Scenario(
    container={
        "nodes": {name: {"type": "host"} for name in NODES},
        "edges": [["A", "B"], ["B", "C"], ["A", "C"]],
    },
    request={"web": {"type": "host"}},
)


def protocol(seed):
    """Three first messages, and by node, state and message: the next state, and at most one message.

    A message is its sender, its receiver and a digit. One from a node to itself is a timer.
    """
    source = random.Random(seed)

    def message(sender):
        return (sender, source.choice(NODES), source.randrange(2))

    def reaction(node, state):
        return source.choice([state, state, 1, 2]), [message(node)] * (source.random() < 0.85 - 0.3 * state)

    first = [message(source.choice(NODES)) for _ in range(3)]
    return first, {
        (node, state, digit): reaction(node, state)
        for node in NODES
        for state in range(3)
        for digit in range(2)
    }


class Automaton(huddle.Node):
    def __init__(self, seed):
        self.first, self.table = protocol(seed)
        self.state = 0

    def start(self):
        self.tell(message for message in self.first if message[0] == self.name)

    def receive(self, sender, message):
        self.state, messages = self.table[self.name, self.state, message]
        self.tell(messages)

    def tell(self, messages):
        for _, to, digit in messages:
            self.after(1, digit) if to == self.name else self.send(to, digit)

    def holders(self):
        return {}


def cycles(seed):
    """Whether the graph of single events has a cycle, and one on which every message arrives."""
    first, table = protocol(seed)
    graph, open_states = nx.MultiDiGraph(), [((0, 0, 0), tuple(sorted(first)))]
    while open_states:
        states, pending = before = open_states.pop()
        for position, (_, to, digit) in enumerate(pending):
            node = NODES.index(to)
            state, sent = table[to, states[node], digit]
            left = sorted([*pending[:position], *pending[position + 1 :], *sent])
            after = ((*states[:node], state, *states[node + 1 :]), tuple(left))
            open_states += [after] * (after not in graph)
            graph.add_edge(before, after, message=pending[position])
    fair = []
    for component in nx.strongly_connected_components(graph):
        if arrive := {message for *_, message in graph.subgraph(component).edges(data="message")}:
            fair.append(set.intersection(*(set(pending) for _, pending in component)) <= arrive)
    return bool(fair), any(fair)


def test_a_check_agrees_with_a_brute_force_on_whether_every_run_ends():
    seen = Counter()
    for seed in range(40):
        finding = huddle.check(Automaton(seed), SCENARIO, random=5).finding
        has_cycle, has_fair_cycle = cycles(seed)
        assert finding in {"endless" if has_fair_cycle else "converges", "undecided"}, f"seed {seed}"
        seen[finding, has_cycle] += 1
    assert min(seen["endless", True], seen["converges", True], seen["converges", False]) >= 2, seen
