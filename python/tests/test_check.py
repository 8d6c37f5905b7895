"""Checks and runs of random protocols, judged by a brute force that shares no code with them.

The brute force knows nothing of packets and epochs, only what they promise: lost messages arrive after
all, and after the last fault the remaining nodes behave as if they had just started without the others.

HUDDLE_SCHEDULES sets the number of protocols, and HUDDLE_FIRST_SCHEDULE the first one.
"""

import os
import random
from collections import Counter
from functools import cache
from itertools import combinations, product

import networkx as nx
import pytest

import huddle

FIRST = int(os.environ.get("HUDDLE_FIRST_SCHEDULE", 0))
SEEDS = range(FIRST, FIRST + int(os.environ.get("HUDDLE_SCHEDULES", 160)))

#: The state of a node after an exception.
FAILED = "failed"

#: Nodes start at different times.
LATE = {"uniform": ["0ms", "30ms"]}


class Protocol:
    """Small automata on a small graph. A message is its sender, its receiver and a digit.

    One from a node to itself is a timer.
    """

    def __init__(self, seed):
        source = random.Random(seed)
        self.graph = nx.Graph(source.choice([["AB"], ["AB", "BC"], ["AB", "BC", "AC"]]))
        self.nodes = sorted(self.graph)

        def messages(node, count):
            receivers = [node, *self.graph[node], *self.graph[node]]
            return [(node, source.choice(receivers), source.randrange(2)) for _ in range(count)]

        self.first = {node: messages(node, source.choice([0, 1, 1, 2])) for node in self.nodes}
        # By node, state and digit. Only a node that reaches its last state may send two messages, so
        # the number of states is finite.
        self.table = {}
        for node, state, digit in product(self.nodes, range(4), range(2)):
            after = 3 if state == 3 else source.choice([state, state, 1, 2, 3])
            count = source.randrange(3) if state < after == 3 else source.random() < 0.8 - 0.2 * state
            self.table[node, state, digit] = after, messages(node, count)
        if source.random() < 0.3:
            # It sets a timer again and again, until a message changes its state.
            node = source.choice(self.nodes)
            self.first[node] = [(node, node, 0)]
            self.table[node, 0, 0] = 0, [(node, node, 0)]
        if source.random() < 0.3:
            self.table[source.choice(list(self.table))] = FAILED, []
        # All nodes name A as the holder, except for one state of one node, or of all.
        self.odd = source.choice([*self.nodes, "ABC"]), source.randrange(4)

    def holder(self, node, state):
        return None if state is None else "B" if node in self.odd[0] and state == self.odd[1] else "A"

    def scenario(self, **sections):
        nodes = {name: {"type": "host"} for name in self.nodes}
        container = {"nodes": nodes, "edges": [list(edge) for edge in self.graph.edges]}
        return huddle.Scenario(container, {"web": {"type": "host"}}, **sections)


protocol = cache(Protocol)


class Automaton(huddle.Node):
    def __init__(self, seed):
        self.seed, self.state = seed, None

    def start(self):
        self.state = 0
        self.tell(protocol(self.seed).first[self.name])

    def receive(self, sender, message):
        self.state, messages = protocol(self.seed).table[self.name, self.state, message]
        assert self.state != FAILED
        self.tell(messages)

    def tell(self, messages):
        for _, to, digit in messages:
            self.after(0.003, digit) if to == self.name else self.send(to, digit)

    def holders(self):
        return {"web": protocol(self.seed).holder(self.name, self.state)}


class Runs:
    """All runs of some nodes, event by event. `starters` start by themselves, at any time."""

    def __init__(self, rules, nodes, starters, in_order):
        self.rules, self.nodes = rules, nodes
        start = ((None,) * len(nodes), tuple(("", node, None) for node in starters))
        graph, open_states = nx.MultiDiGraph(), [start]
        graph.add_node(start)
        while open_states:
            states, pending = before = open_states.pop()
            for position, event in enumerate(pending if FAILED not in states else ()):
                is_behind = event[0] != event[1] and any(one[:2] == event[:2] for one in pending[:position])
                if not (in_order and is_behind):
                    changed, sent = self.react(states, event)
                    left = [*pending[:position], *pending[position + 1 :], *sent]
                    after = changed, tuple(sorted(left, key=lambda one: one[: 2 if in_order else 3]))
                    open_states += [after] * (after not in graph)
                    graph.add_edge(before, after, event=event)
        #: The numbers of events on the shortest runs to an exception, and to each tuple of holders.
        self.failures, self.ends = [], {}
        for (states, pending), events in nx.shortest_path_length(graph, start).items():
            if FAILED in states:
                self.failures.append(events)
            elif not pending:
                self.ends.setdefault(tuple(map(rules.holder, nodes, states)), events)
        #: For each part of the graph with cycles, whether every message can arrive within it.
        self.cycles = []
        for part in nx.strongly_connected_components(graph):
            if happen := {event for *_, event in graph.subgraph(part).edges(data="event")}:
                self.cycles.append(set.intersection(*(set(pending) for _, pending in part)) <= happen)

    def react(self, states, event):
        _, node, digit = event
        position = self.nodes.index(node)
        state, sent = (0, self.rules.first[node]) if states[position] is None else (states[position], [])
        if digit is not None:
            state, more = self.rules.table[node, state, digit]
            sent = [*sent, *more]
        changed = (*states[:position], state, *states[position + 1 :])
        return changed, [message for message in sent if message[1] in self.nodes]

    def agree(self, end):
        holder = dict(zip(self.nodes, end, strict=True))
        return all(holder[one] == holder[other] for one, other in self.rules.graph.subgraph(self.nodes).edges)

    def disagreements(self):
        return [events for end, events in self.ends.items() if not self.agree(end)]

    def findings(self):
        """All that is wrong."""
        found = {
            "fails": self.failures,
            "endless": any(self.cycles),
            "disagreement": self.disagreements(),
            "several_outcomes": len(self.ends) > 1,
        }
        return {finding for finding, is_true in found.items() if is_true}


#: Faults for `huddle.check`. Most checks have none, since these take much less time.
FAULTS = [{"losses": 1}, {"crashes": 1}, {"crashes": 1, "restarts": True}, {"false_alarms": 1}, *[{}] * 12]


def test_a_check_finds_what_a_brute_force_finds():
    seen = Counter()
    for seed in SEEDS:
        rules, source, faults = protocol(seed), random.Random(f"check {seed}"), FAULTS[seed % len(FAULTS)]
        # A message that is sent again can overtake others, and a new epoch wakes all nodes.
        in_order = source.random() < 0.4 and "losses" not in faults
        start = source.choice(["0ms", LATE] if faults else [LATE, "A"])
        whole = Runs(rules, rules.nodes, ["A"] if start == "A" else rules.nodes, in_order)
        findings = whole.findings()
        if faults == {"crashes": 1}:
            for rest in combinations(rules.nodes, len(rules.nodes) - 1):
                findings |= Runs(rules, rest, rest, in_order).findings()
        scenario = rules.scenario(bidding={"start": start})
        found = huddle.check(Automaton(seed), scenario, in_order=in_order, states=1000, random=0, **faults)
        assert found.finding in (findings or {"converges"}) | {"undecided"}, f"seed {seed}"
        shortest = {"fails": whole.failures, "disagreement": whole.disagreements()}.get(found.finding)
        if shortest and not faults and not found.details["notices"]:
            assert len(found.steps[0]) == min(shortest), f"seed {seed}"
        seen[found.finding] += 1
        seen["proofs with faults"] += found.proven and bool(faults)
        seen["proofs with cycles"] += found.proven and bool(whole.cycles)
    kinds = ["proofs with faults", "proofs with cycles", "disagreement", "endless", "fails"]
    assert all(seen[kind] >= 2 for kind in kinds), seen
    assert seen["undecided"] < len(SEEDS) / 5, seen


def test_a_run_with_faults_ends_like_a_run_of_the_remaining_nodes():
    verdicts = Counter()
    for seed in SEEDS[::4]:
        rules, source = protocol(seed), random.Random(f"run {seed}")
        node, lasts = source.choice(rules.nodes), source.choice(["1ms", "30ms", "2s"])
        restart = {"crash": node, "lasts": lasts, "memory": source.random() < 0.5}
        fault = source.choice([{"crash": node}, restart, {"link_down": ["A", "B"], "lasts": lasts}])
        rest = [other for other in rules.nodes if other != node or "lasts" in fault]
        before, after = (Runs(rules, nodes, nodes, in_order=False) for nodes in (rules.nodes, rest))
        if before.failures or before.cycles or after.cycles:
            continue
        run = rules.scenario(
            bidding={"start": source.choice(["0ms", LATE])},
            network={"latency": {"uniform": ["1ms", "20ms"]}, "loss": source.choice([0, 0.2])},
            events=[{"at": f"{source.randrange(60)}ms", **fault}],
        ).run(seed, Automaton(seed), record="summary")
        if run.verdict == "converged":
            ends = [zip(rest, end, strict=True) for end in after.ends if after.agree(end)]
            holders = [[node for node, view in end if view == node] or [None] for end in ends]
            assert any(run.stitching.get("web") in of_end for of_end in holders), f"seed {seed}"
        else:
            assert (run.verdict, bool(after.disagreements())) == ("disagreement", True), f"seed {seed}"
        verdicts[run.verdict] += 1
    assert min(verdicts["converged"], verdicts["disagreement"]) >= 2, verdicts


class Overtaken(huddle.Node):
    """A tells B which of two timers came last, in a message that contains itself, and then sends a 0."""

    def __init__(self, bad):
        self.bad, self.timers, self.last = bad, 0, None

    def start(self):
        if self.name == "A":
            self.after(1, 1)
            self.after(1, 2)

    def receive(self, sender, message):
        self.timers += sender == self.name
        if self.name == "B":
            assert (self.last, message[-1]) != (0, self.bad)
            self.last = message[-1]
        elif self.timers == 2:
            wrapped = [message]
            wrapped.insert(0, wrapped)
            self.send("B", wrapped)
            self.send("B", [0])

    def holders(self):
        return {}


@pytest.mark.parametrize("bad", [1, 2])
def test_a_check_tells_lost_messages_apart(triangle, bad):
    assert huddle.check(Overtaken(bad), triangle, in_order=True).finding == "converges"
    assert huddle.check(Overtaken(bad), triangle, in_order=True, losses=1).finding == "fails"


def test_nodes_that_agree_on_nothing_prove_nothing(triangle):
    class Silent(huddle.Node):
        def holders(self):
            return {}

    check = huddle.check(Silent(), triangle)
    assert (check.finding, check.proven) == ("converges", False)
    assert "stitch nothing" in str(check)


def test_a_check_of_jobs_says_nothing_of_payments():
    class Alone(huddle.JobNode):
        def submit(self, job):
            if not self.run(job, payment=-1):
                self.refuse(job)

        def receive(self, sender, message):
            pass

    workload = {"jobs": {"job": {"demand": {"cpu": 1}}}, "lifetime": "10ms", "order": "listed"}
    scenario = huddle.Scenario(
        {"nodes": {"A": {"cpu": 1}}},
        resources={"cpu": {}},
        workload=workload,
        credits=-0.5,
        bidding={"payment": "price"},
    )
    assert scenario.run(strategy=Alone()).metrics["revenue"] == -1
    assert huddle.check(Alone(), scenario, random=5).payments is None
