"""Generates the floor of a warehouse as a grid. Without options, it is that of warehouse.yaml.

python3 warehouse.py --rows 7 --columns 4 > warehouse.map
"""

import argparse

# In cells: the length of a rack, the width of an aisle, and that of the hall with the packing stations.
RACK, AISLE, HALL = 10, 2, 6


def warehouse(rows: int = 7, columns: int = 4) -> str:
    """Racks that are two cells deep, with aisles between them, and a hall on the left."""
    racks = "." * HALL + ("@" * RACK + "." * AISLE) * columns
    aisle = ["." * len(racks)] * AISLE
    lines = aisle + [racks, racks, *aisle] * rows
    return "\n".join(["type octile", f"height {len(lines)}", f"width {len(racks)}", "map", *lines])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=7, help="the rows of racks")
    parser.add_argument("--columns", type=int, default=4, help="the racks in a row")
    arguments = parser.parse_args()
    print(warehouse(arguments.rows, arguments.columns))
