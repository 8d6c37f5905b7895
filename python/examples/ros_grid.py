"""Converts an occupancy grid of ROS's map_server to a grid that Huddle reads. It needs Pillow and PyYAML.

python3 ros_grid.py floor.yaml floor.map --pixels 4
"""

import argparse
from pathlib import Path

import yaml
from PIL import Image


def convert(source: Path, target: Path, pixels: int = 1) -> tuple[float, float, float]:
    """Writes the grid, in which a cell is a square of pixels, and is free only if all of them are.

    Returns the side of a cell in metres, and where the middle of the upper left one is in ROS's frame.
    """
    settings = yaml.safe_load(source.read_text())
    left, bottom, yaw = settings["origin"]
    if yaw != 0 or settings.get("mode") == "raw":
        raise SystemExit(f"{source}: a map that is rotated, or has `mode: raw`, is not supported")

    def is_free(grey: int) -> bool:
        occupancy = grey / 255 if settings["negate"] else 1 - grey / 255
        # map_saver writes what is unknown as 205, which some thresholds would take for free.
        return bool(occupancy < settings["free_thresh"]) and grey != 205

    image = Image.open(source.parent / settings["image"])
    free = image.convert("L").point([255 * is_free(grey) for grey in range(256)])

    def symbol(x: int, y: int) -> str:
        # What lies beyond the image is black.
        return "." if free.crop((x, y, x + pixels, y + pixels)).getextrema() == (255, 255) else "@"

    columns = range(0, image.width, pixels)
    rows = ["".join(symbol(x, y) for x in columns) for y in range(0, image.height, pixels)]
    header = ["type octile", f"height {len(rows)}", f"width {len(columns)}", "map"]
    target.write_text("\n".join(header + rows) + "\n")
    cell = pixels * settings["resolution"]
    return cell, left + cell / 2, bottom + image.height * settings["resolution"] - cell / 2


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=Path, help="the YAML file of the map")
    parser.add_argument("target", type=Path, help="the grid, whose name ends in .map")
    parser.add_argument("--pixels", type=int, default=1, help="the pixels along the side of a cell")
    arguments = parser.parse_args()
    if arguments.pixels < 1:
        parser.error("--pixels must be at least 1")
    cell, left, top = convert(arguments.source, arguments.target, arguments.pixels)
    print(f"routes: {{map: {{file: {arguments.target}, cell: {cell:.10g}}}}}")
    print(f"# The point (X, Y) of ROS is at x = X - ({left:.10g}), y = {top:.10g} - Y.")
