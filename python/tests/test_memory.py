"""The package has its own allocator on Linux, and shares the process with Python and other libraries."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="other systems keep their own allocator")

RUN = """
def run(nodes=5, threads=1):
    import huddle
    container = {
        "generate": {"topology": "barabasi_albert", "nodes": nodes, "m": 2},
        "attributes": {"type": {"cycle": ["host"]}},
    }
    scenario = huddle.Scenario(container, {"web": {"type": "host"}}, run={"threads": threads})
    print(scenario.run(strategy="contract_net", record="summary").verdict, flush=True)
"""


def printed_by(program):
    done = subprocess.run([sys.executable, "-c", RUN + program], capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stderr
    return done.stdout.split()


@pytest.mark.parametrize("threads", [1, 2])
def test_most_of_the_memory_of_a_large_run_goes_back_to_the_system(threads):
    _, before, _, after, peak = printed_by(f"""
def show(field):
    print(open("/proc/self/status").read().split(field)[1].split()[0])
run()
show("VmRSS:")
run(200_000, {threads})
show("VmRSS:")
show("VmHWM:")
""")
    assert int(after) - int(before) < (int(peak) - int(before)) / 2


def test_the_package_works_after_the_thread_that_imported_it_has_ended_and_after_a_fork():
    program = """
import multiprocessing, threading, pyarrow
for kind in threading.Thread, threading.Thread, multiprocessing.get_context("fork").Process:
    worker = kind(target=run)
    worker.start()
    worker.join()
"""
    assert printed_by(program) == ["converged"] * 3
