"""The examples that make grids: from an occupancy grid of ROS, and of a warehouse."""

import math
import subprocess
import sys

import pytest
from conftest import EXAMPLES, ROOT
from ros_grid import convert
from warehouse import warehouse

import huddle

# Free, occupied and unknown pixels. A cell is free only if all of its pixels are.
FLOOR = """\
....#.....
..........
..........
.....?....
..........
..........
"""
GREYS = {".": 254, "#": 0, "?": 205}


def save(folder, negate=0, origin="[-1.0, 2.0, 0.0]"):
    rows = FLOOR.split()
    greys = [GREYS[pixel] for row in rows for pixel in row]
    pixels = bytes(255 - grey if negate and grey != 205 else grey for grey in greys)
    (folder / "floor.pgm").write_bytes(b"P5\n# CREATOR: map_saver\n10 6\n255\n" + pixels)
    (folder / "floor.yaml").write_text(
        f"image: floor.pgm\nresolution: 0.25\norigin: {origin}\nnegate: {negate}\n"
        "occupied_thresh: 0.65\nfree_thresh: 0.25\n"
    )
    return folder / "floor.yaml"


@pytest.mark.parametrize("negate", [0, 1])
def test_a_robot_drives_around_what_is_occupied_or_unknown_in_a_map_of_ros(tmp_path, negate):
    grid = tmp_path / "floor.map"
    cell, left, top = convert(save(tmp_path, negate), grid, pixels=2)
    assert grid.read_text().split()[-3:] == ["..@..", "..@..", "....."]
    assert (cell, left, top) == (0.5, -0.75, 3.25)

    # Both are in the upper corners, in the frame of ROS.
    start, goal = ({"x": x - left, "y": top - y} for x, y in [(-0.75, 3.25), (1.25, 3.25)])
    run = huddle.Scenario(
        container={"nodes": {"robot": {"type": "robot", "speed": 1, **start}}},
        request={"nodes": {"goal": {"type": "robot", **goal}}},
        routes={"objective": "distance", "map": {"file": str(grid), "cell": cell}},
    ).run()
    assert run.metrics["distance"] == pytest.approx(cell * (4 + 2 * math.sqrt(2)))


def test_the_command_blocks_cells_that_reach_beyond_the_image_and_prints_the_key(tmp_path):
    command = [sys.executable, EXAMPLES / "ros_grid.py", save(tmp_path), "floor.map", "--pixels", "3"]
    printed = subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout
    assert printed.startswith("routes: {map: {file: floor.map, cell: 0.75}}")
    assert (tmp_path / "floor.map").read_text().split()[-2:] == [".@.@", ".@.@"]


def test_a_rotated_map_of_ros_is_refused(tmp_path):
    with pytest.raises(SystemExit, match="rotated"):
        convert(save(tmp_path, origin="[0, 0, 1.57]"), tmp_path / "floor.map")


def test_the_warehouse_of_the_scenario_is_the_generated_one():
    shipped = ROOT / "scenarios" / "missions" / "maps" / "warehouse.map"
    assert shipped.read_text() == warehouse() + "\n"
