import copy
import gc
import pickle
import random
import threading
import warnings
from collections import Counter

import gymnasium
import numpy as np
import pytest
import supersuit
from conftest import EXAMPLES
from gymnasium import spaces
from gymnasium.envs.registration import EnvSpec
from gymnasium.utils.env_checker import check_env
from pettingzoo.test import api_test, render_test, seed_test
from pettingzoo.utils.conversions import turn_based_aec_to_parallel
from test_bidder import Shader, auction, market, robots

import huddle

pytestmark = pytest.mark.filterwarnings("ignore")


def duopoly(until=None, worth=None, **sections):
    """Jobs arrive at E, and cost A and B 0.5."""
    job = {"demand": {"cpu": 1}, "worth": worth or {"uniform": [10, 12]}, "entry": "E"}
    workload = {"jobs": {"job": job}, "arrivals": {"interval": "10ms"}, "lifetime": "10ms"}
    return huddle.Scenario(
        {"nodes": {"E": {"cpu": 0}, "A": {"cpu": 100}, "B": {"cpu": 100}}, "edges": [["E", "A"], ["E", "B"]]},
        resources={"cpu": {}},
        workload=workload | {"until": until or {"jobs": 3}},
        credits=-0.5,
        bidding={"strategy": "contract_net", "payment": "first_price"},
        **sections,
    )


class Rival(huddle.Bidder):
    def bid(self, lot):
        return -self.random.uniform(0.5, 10.5)


def play(env, policy=lambda: 0.5):
    """Each `last()` of an episode that has begun, with its node."""
    turns = []
    for agent in env.agent_iter():
        turns.append((agent, *env.last()))
        env.step(None if any(turns[-1][3:5]) else np.array([policy()], np.float32))
    return turns


def episodes(env, seed, count, **arguments):
    """What is observed in each of these episodes, of which only the first is seeded."""
    seen = []
    for number in range(count):
        env.reset(seed=None if number else seed, **arguments)
        seen.append(b"".join(observation.tobytes() for _, observation, *_ in play(env)))
    return seen


@pytest.mark.parametrize("make", [lambda: market("contract_net"), lambda: auction(payment="vcg")])
def test_it_passes_the_tests_of_pettingzoo(make):
    api_test(huddle.env(make()), num_cycles=300)
    seed_test(lambda: huddle.env(make()), num_cycles=300)
    render_test(lambda render_mode: huddle.env(make(), render_mode=render_mode))


@pytest.mark.parametrize(
    ("make", "node"),
    [(duopoly, "A"), (lambda: market("central"), "n-1"), (lambda: auction(payment="vcg"), "n-1")],
)
def test_one_learner_passes_the_checks_of_gymnasium(make, node):
    # Only with a spec does it check all render modes, and that a seed repeats the observations.
    spec = EnvSpec("Huddle-v0", huddle.gym_env, kwargs={"scenario": make(), "node": node})
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        warnings.filterwarnings("ignore", ".*we recommend using a symmetric and normalized space")
        check_env(gymnasium.make(spec).unwrapped)


def test_one_learner_has_the_episodes_of_the_environment_for_several():
    scenario = market("contract_net", network={"loss": 0.3})
    one, several = huddle.gym_env(scenario, "n-1"), huddle.env(scenario, "n-1")
    for seed in (7, None):
        observation, info = one.reset(seed=seed)
        steps = [(observation, 0, False, False, info)]
        while not steps[-1][2]:
            steps.append(one.step(np.array([0.5], np.float32)))
        several.reset(seed=seed)
        np.testing.assert_equal(steps, [turn[1:] for turn in play(several)])
    with pytest.raises(gymnasium.error.ResetNeeded):
        one.step(np.ones(1))


@pytest.mark.parametrize(
    "make",
    [
        lambda: market("central"),
        lambda: market("contract_net").replace({"bidding.per": "second"}),
        lambda: auction(payment="first_price"),
        lambda: robots("cbba").replace({"bidding.payment": "first_price"}),
    ],
)
@pytest.mark.parametrize("seed", [4, None])
def test_an_episode_is_the_run_of_a_bidder_and_its_rewards_are_the_utilities(make, seed):
    scenario = make()
    env = huddle.env(
        scenario,
        ["n-0", "n-1"],
        others=Shader(),
        observe=lambda node, lot: np.array([node.attributes["shading"]]),
        observation_space=spaces.Box(0, 2, (1,), np.float64),
        bid=lambda lot, action: lot.credits * action[0],
        action_space=spaces.Box(0, 2, (1,), np.float64),
    )
    env.reset(seed=4, options={"problem": None})
    if seed is None:
        env.reset()
    earned = dict.fromkeys(env.agents, 0)
    for agent in env.agent_iter():
        observation, reward, is_over, is_cut, _ = env.last()
        earned[agent] += reward
        env.step(None if is_over or is_cut else observation)
    arguments = {"seed": 4} if seed else {"seed": env.run_seed, "problem": env.problem}
    utility = scenario.run(bidder=Shader(), **arguments).metrics["utility"]
    assert env.run.metrics["utility"] == utility
    assert earned == pytest.approx({agent: utility[agent] for agent in earned}, abs=1e-3)
    assert any(earned.values()) or seed is None


def test_copies_with_consecutive_seeds_share_no_episode_and_a_seed_repeats_its_sequence():
    env = huddle.env(duopoly())
    sequences = [episodes(copy.deepcopy(env), 42 + number, 50) for number in range(8)]
    assert len({episode for sequence in sequences for episode in sequence}) == 400
    assert episodes(env, np.int64(42), 50) == sequences[0]


@pytest.mark.parametrize("options", [None, {"problem": 3}])
@pytest.mark.parametrize("is_random", [False, True])
def test_the_seed_and_the_problem_of_an_episode_are_arguments_of_run(is_random, options):
    scenario = auction(payment="first_price") if is_random else duopoly()
    for env in (huddle.env(scenario), huddle.gym_env(scenario, huddle.env(scenario).possible_agents[-1])):
        env.reset(seed=1, options=options)
        env.close()
        assert (env.problem is not None) == is_random
        assert scenario.run(env.run_seed, problem=env.problem).metrics["seed"] == 1


def test_each_episode_has_a_new_problem_unless_an_option_fixes_it():
    scenario = auction(payment="first_price").replace({"network.latency": "1ms"})
    assert len(set(episodes(huddle.env(scenario), 1, 20))) == 20
    fixed = episodes(huddle.env(scenario), 1, 3, options={"problem": 3})
    fixed += episodes(huddle.env(scenario, options={"problem": 3}), 2, 3)
    assert len(set(fixed)) == 1
    with pytest.warns(UserWarning, match="the option 'problems' has no effect"):
        huddle.env(scenario).reset(options={"problems": 3})


@pytest.mark.parametrize("duplicate", [copy.copy, copy.deepcopy, lambda env: pickle.loads(pickle.dumps(env))])
def test_a_copy_can_be_reset_and_has_no_seed_of_its_original(duplicate):
    for env in (huddle.env(duopoly(), ["A"], others=Rival()), huddle.gym_env(duopoly(), "A")):
        env.reset(seed=1)
        copies = [duplicate(env) for _ in range(3)]
        seeds = set()
        for one in [*copies, env]:
            one.reset()
            seeds.add(one.run_seed)
        # The episode of one does not end that of another.
        for one in [*copies, env]:
            for _ in range(3):
                one.step(np.zeros(1))
            assert one.run.metrics["jobs"]["finished"] == 3
        assert len(seeds) == 4


def listed_jobs(folder):
    (folder / "jobs.csv").write_text("arrival,cpu\n0,1\n1,1\n2,1\n")
    columns = {"arrival": "arrival", "demand": {"cpu": "cpu"}}
    workload = {"file": folder / "jobs.csv", "lifetime": "10ms", "columns": columns}
    return duopoly().replace({"workload": workload})


@pytest.mark.parametrize(
    ("make", "is_cut"),
    [
        (lambda _: duopoly({"time": "200ms"}), True),
        (lambda _: duopoly({"time": "200ms", "jobs": 99}), True),
        (lambda _: duopoly({"time": "200ms", "jobs": 5}), False),
        (lambda _: duopoly({"jobs": 20}), False),
        (lambda _: duopoly({"jobs": 20}, run={"until": {"time": "50ms"}}), True),
        (lambda folder: listed_jobs(folder).replace({"workload.until.time": "1.5s"}), True),
        (lambda folder: listed_jobs(folder).replace({"workload.until.time": "9s"}), False),
        (lambda _: auction(), False),
        (lambda _: auction().replace({"run.until.messages": 3}), True),
        (lambda _: robots("cbba", mission={}), False),
        (lambda _: robots("cbba", mission={}, run={"until": {"time": "1s"}}), True),
    ],
)
def test_a_limit_truncates_an_episode_and_the_end_of_the_work_terminates_it(make, is_cut, tmp_path):
    env = huddle.env(make(tmp_path))
    env.reset(seed=1)
    assert play(env)[-1][3:5] == (not is_cut, is_cut)


def random_market(seed):
    """A market with any strategy, rule of payment, jobs and faults."""
    draw = random.Random(seed)
    tasks = {"one": {"demand": {"cpu": 1}}, "two": {"demand": {"cpu": 1}}, "other": {"demand": {"cpu": 0.5}}}
    worth = draw.choice([70, {"uniform": [20, 100]}, {"uniform_int": [50, 99]}, {"normal": [70, 30]}])
    jobs = {"single": {"demand": {"cpu": 1}, "worth": worth, "priority": draw.randint(0, 1)}}
    credits = draw.choice(["-value * demand.cpu", "-value / 2 - job.worth / 9", "-9 / (1 + free.cpu)"])
    if "worth" not in credits:
        jobs["priceless"] = {"demand": {"cpu": 2}}
    strategy = draw.choice(["central", "contract_net", {"central": {"at": "n-0"}}])
    if isinstance(strategy, str):
        jobs["trio"] = {"request": {"nodes": tasks}, "worth": 250}
    events = [
        {"at": "6s", "lasts": "4s", "crash": "n-2"},
        {"at": "9s", "lasts": "25s", "partition": ["n-2", "n-3"]},
        {"at": "4s", "attributes": {"node": "n-1", "values": {"value": 5}}},
    ]
    changes = {
        "workload.until.jobs": 20,
        "workload.lifetime": {"uniform": ["1s", "30s"]},
        "workload.when_full": draw.choice(["wait", "refuse"]),
        "bidding.per": draw.choice(["job", "second"]),
        "credits": credits,
        "container.attributes.cpu": draw.choice(
            [{"uniform_int": [2, 6]}, {"by_node": {"n-1": "unlimited"}}, {"choice": [3, "unlimited"]}]
        ),
        "network.loss": draw.choice([0, 0.3]),
        "events": draw.sample(events, draw.randint(0, 3)),
    }
    return market(strategy, draw.choice(["first_price", "vcg"]), jobs).replace(changes)


@pytest.mark.parametrize("seed", range(20))
def test_info_settles_every_step_and_sums_to_the_rewards_and_the_awards(seed):
    env = huddle.env(random_market(seed))
    env.reset(seed=seed)
    steps, settled, by_job = Counter(), {agent: set() for agent in env.agents}, Counter()
    for agent, _, reward, is_over, is_cut, info in play(env, random.Random(seed).random):
        bids = info.get("settled", [])
        assert reward == pytest.approx(sum(bid["utility"] for bid in bids))
        for bid in bids:
            assert bid["step"] < steps[agent]
            assert bid["won"] or bid["utility"] == 0
            settled[agent].add(bid["step"])
            by_job[agent, bid["job"]] += bid["utility"]
        steps[agent] += not (is_over or is_cut)
    assert settled == {agent: set(range(steps[agent])) for agent in settled}
    for agent, utility in env.run.metrics["utility"].items():
        earned = sum(amount for (node, _), amount in by_job.items() if node == agent)
        assert earned == pytest.approx(utility, abs=1e-3)
    assert any(by_job.values())


@pytest.mark.parametrize("per", ["job", "second"])
def test_credited_by_info_an_ask_earns_the_same_under_loss_as_in_theory(per):
    changes = {
        "network.loss": 0.3,
        "bidding.per": per,
        "workload.lifetime": "2s",
        "container.nodes.A.cpu": 999,
    }
    scenario = duopoly({"jobs": 1500}, 10.5).replace(changes | {"container.nodes.B.cpu": 999})
    env = huddle.env(scenario, "A", others=Rival())
    env.reset(seed=1)
    draw, actions = random.Random(0), []

    def policy():
        actions.append(draw.choice([0.1, 0.5, 0.9]))
        return actions[-1]

    turns = play(env, policy)
    earned, late = np.zeros(len(actions)), 0
    for number, (*_, info) in enumerate(turns):
        for bid in info.get("settled", []):
            earned[bid["step"]] += bid["utility"]
            late += bid["step"] < number - 1
    assert late > len(actions) / 2
    for action in set(actions):
        own = earned[np.array(actions) == action]
        expected = 10 * action * (1 - action) * (2 if per == "second" else 1)
        assert own.mean() == pytest.approx(expected, abs=3 * own.std() / np.sqrt(len(own)))


def test_an_action_that_makes_no_bid_is_settled_too():
    env = huddle.gym_env(duopoly(), "A", bid=lambda lot, action: None, action_space=spaces.Discrete(1))
    env.reset(seed=1)
    expected = {"step": 0, "lot": "job", "job": 0, "bid": None, "won": False, "utility": 0}
    assert env.step(0)[4] == {"settled": [expected]}


def random_auction(seed):
    draw = random.Random(seed)
    change = {"at": "1s", "attributes": {"node": "n-1", "values": {"value": 900, "cpu": 9}}}
    changes = {
        "resources": {"cpu": {}},
        "container.attributes.cpu": draw.choice([{"uniform_int": [2, 6]}, {"constant": "unlimited"}]),
        "request.nodes.lot.demand": {"cpu": draw.choice([1, "request.size"])},
        "credits": draw.choice(["value * request.size / 3", "base", "max(value, 50) - demand.cpu"]),
        "request.nodes.lot.scores": {"n-0": -4},
        "events": [change] * draw.randint(0, 1),
    }
    return auction().replace(changes)


@pytest.mark.parametrize("make", [random_market, random_auction])
@pytest.mark.parametrize("seed", range(10))
def test_default_observations_are_finite_and_within_their_space_in_every_problem(make, seed):
    env = huddle.env(make(seed))
    for number in range(3):
        env.reset(seed=number)
        for agent, observation, *_ in play(env):
            assert np.isfinite(observation).all()
            assert observation in env.observation_space(agent)


@pytest.mark.parametrize(
    ("make", "low", "high"),
    [
        (duopoly, [-0.5, 0, 0, -1], [0, 12, 1, 100]),
        (
            lambda: duopoly().replace({"container.nodes.A.cpu": "unlimited"}),
            [-0.5, 0, 0, -1],
            [0, 12, 1, 100],
        ),
        (lambda: duopoly(worth={"exponential": 9}), [-0.5, 0, 0, -1], [0, np.inf, 1, 100]),
        (lambda: market("central"), [-90, 0, 0, -1], [0, 100, 1, 3]),
        (auction, [0, 0], [60, 1]),
    ],
)
def test_the_bounds_of_observations_are_those_of_the_scenario(make, low, high):
    env = huddle.env(make())
    space = env.observation_space(env.possible_agents[0])
    assert (space.low.tolist(), space.high.tolist()) == (low, high)


@pytest.mark.parametrize(("action", "price"), [(0, 0.5), (0.5, 5.75), (1, 11), (2, 11), (-1, 0.5)])
def test_the_default_action_spans_from_the_cost_to_the_worth(action, price, recwarn):
    env = huddle.env(duopoly(worth=11))
    assert env.action_space("A") == spaces.Box(0, 1, (1,))
    env.reset(seed=1)
    play(env, lambda: action)
    assert env.run.metrics["revenue"] == pytest.approx(-3 * price)
    assert any("is clipped" in str(one.message) for one in recwarn) == (not 0 <= action <= 1)


def test_without_a_worth_the_default_action_is_a_factor_on_the_credits():
    env = huddle.env(auction(payment="first_price"))
    env.reset(seed=1)
    play(env, lambda: 1.5)
    assert env.run.metrics["revenue"] == pytest.approx(1.5 * env.run.metrics["welfare"])


def test_the_vector_environments_of_supersuit_run_and_lose_no_settled_bid():
    env = huddle.env(duopoly(network={"loss": 0.3}), ["A", "B"])
    env.reset()
    turns = supersuit.vectorize_aec_env_v0(env, 3)
    turns.reset(seed=1)
    for _ in range(30):
        turns.step(np.full((3, 1), 0.5))
    assert all(one.run.metrics["jobs"]["finished"] == 3 for one in turns.envs)

    vector = supersuit.pettingzoo_env_to_vec_env_v1(turn_based_aec_to_parallel(env))
    vector = supersuit.concat_vec_envs_v1(vector, 2)
    vector.reset(seed=1)
    steps, ends = [[] for _ in range(4)], 0
    for _ in range(30):
        _, rewards, terminations, _, infos = vector.step(np.full((4, 1), 0.5))
        for row, info in enumerate(infos):
            bids = info.get("settled", [])
            assert rewards[row] == pytest.approx(sum(bid["utility"] for bid in bids))
            steps[row] += [bid["step"] for bid in bids]
            if terminations[row]:
                assert sorted(steps[row]) == [0, 1, 2]
                steps[row], ends = [], ends + 1
    assert ends == 20


def test_the_vector_environments_of_gymnasium_run():
    vector = gymnasium.vector.SyncVectorEnv([lambda: huddle.gym_env(duopoly(), "A", others=Rival())] * 2)
    observations, _ = vector.reset(seed=1)
    assert observations[0].tolist() != observations[1].tolist()
    for _ in range(3):
        _, _, terminations, _, infos = vector.step(np.zeros((2, 1)))
    assert terminations.all()
    assert [bids[0]["step"] for bids in infos["settled"]] == [2, 2]


def test_runs_in_which_no_learner_bids_are_skipped():
    sometimes = auction().replace({"container.attributes.type": {"choice": ["host", "router"]}})
    env = huddle.gym_env(sometimes, "n-0")
    assert all(env.reset(seed=seed)[0][0] > 0 for seed in range(10))
    with pytest.raises(ValueError, match=r"none of the learners \(E\) has been asked for a bid"):
        huddle.gym_env(duopoly(), "E").reset()


def test_the_other_nodes_bid_as_the_scenario_says_or_that_is_refused():
    named = huddle.Scenario.load(EXAMPLES / "q_learner.yaml")
    env = huddle.env(named.replace({"workload.until.jobs": 3, "workload.warm_up": "0s"}), "A")
    env.reset(seed=1)
    play(env)
    assert env.run.bidders["B"].rounds == 3
    with pytest.raises(ValueError, match="cannot bid by the formula"):
        huddle.gym_env(duopoly().replace({"bidding.bid": "2 * credits"}), "A")
    with pytest.raises(ValueError, match="`others` has no effect"):
        huddle.env(duopoly(), others=Rival())


def test_render_says_whose_turn_it_is_and_what_each_node_has_earned():
    env = huddle.env(duopoly(worth=10.5), "A", others=Rival(), render_mode="ansi")
    env.reset(seed=1)
    assert env.render().startswith("A observes [")
    play(env, lambda: 0.01)
    assert env.render() == "no node bids; A has earned 0.3"
    with pytest.raises(ValueError, match='expected "ansi", "human" or None'):
        huddle.env(duopoly(), render_mode="rgb_array")


def test_no_thread_stays_behind():
    def episodes():
        return sum(thread.name == "huddle-episode" for thread in threading.enumerate())

    gc.collect()
    env = huddle.env(market("contract_net"))
    for _ in range(5):
        env.reset()
        env.step(np.ones(1))
    assert episodes() == 1
    env.close()
    assert episodes() == 0
    env.reset()
    del env
    gc.collect()
    assert episodes() == 0


def test_an_action_that_is_no_bid_ends_the_episode_with_its_error():
    env = huddle.env(duopoly(), ["A"], others=Rival())
    env.reset()
    with pytest.raises(huddle.StrategyError, match=r"^the action \[nan\] of `A` gives the bid NaN"):
        env.step(np.array([np.nan]))
    assert all(env.truncations.values())
