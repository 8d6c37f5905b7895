"""Stored runs: those of earlier releases, those with a strategy in a file, and the user's files in them."""

import csv
import json
import shutil
import subprocess
import sys
from pathlib import Path

import huddle
from huddle.run import read_table

STORED = Path(__file__).parents[2] / "tests/command_line/stored/0.1.0"
EXAMPLES = Path(__file__).parents[1] / "examples"


def command(folder, *arguments):
    ended = subprocess.run(
        [sys.executable, "-m", "huddle", *map(str, arguments)], cwd=folder, capture_output=True, text=True
    )
    assert ended.returncode == 0, ended.stderr
    return ended


def test_the_tables_of_an_earlier_release_are_read_cell_by_cell():
    files = sorted(STORED.glob("output/*/*/*.csv"))
    assert len(files) > 15
    for file in files:
        with file.open(newline="", encoding="utf-8") as lines:
            stored = list(csv.DictReader(lines))
        rows = read_table(file.parent, file.stem).to_pylist()
        assert len(rows) == len(stored), file
        for row, cells in zip(rows, stored, strict=True):
            assert list(row) == list(cells), file
            assert all(value == cells[name] for name, value in row.items() if isinstance(value, str)), file


def test_a_run_takes_its_strategy_along_and_reading_it_runs_no_code(tmp_path):
    project = tmp_path / "private"
    project.mkdir()
    shutil.copy(EXAMPLES / "loudest.py", project)
    (project / "mine.py").write_text(
        "import sys\nfrom loudest import Loudest\nprint('loaded', file=sys.stderr)\n"
        "class Mine(Loudest): ...\n"
    )
    run = ["run", "--no-charts", "--format=json"]
    strategy = f"--strategy={project}/mine.py:Mine"
    first = json.loads(command(tmp_path, *run, strategy, STORED / "request.yaml").stdout)
    command(
        tmp_path, "compare", "--no-charts", f"--with={project}/mine.py:Mine,cbba", STORED / "request.yaml"
    )
    shutil.rmtree(project)

    assert "loaded" not in command(tmp_path, "report", first["output"]).stderr
    for file in filter(Path.is_file, (tmp_path / "output").rglob("*")):
        assert b"/private" not in file.read_bytes(), file
        assert "private" not in str(file.relative_to(tmp_path))
    again = json.loads(command(tmp_path, *run, Path(first["output"]) / "scenario.yaml").stdout)
    assert (again["stitching"], again["messages"]) == (first["stitching"], first["messages"])


def test_a_repeated_run_keeps_the_files_of_the_user_and_draws_its_own_charts(tmp_path):
    scenario = huddle.Scenario.load(STORED / "request.yaml")
    first = scenario.run(output=tmp_path)
    folder = first.folder
    assert "stitching" in first.charts
    assert first.page()
    (folder / "mine.svg").write_text("mine")
    second = scenario.run(output=tmp_path)
    assert (folder / "mine.svg").read_text() == "mine"
    assert not (folder / "stitching.svg").exists()
    assert not (folder / "report.html").exists()
    assert "stitching" in second.charts


def test_names_with_separators_are_read_back_from_each_format(tmp_path):
    cells = {1: "=1;'=2", 2: "'=1;'=2", 3: "'=1;''=2"}
    for version, cell in cells.items():
        (tmp_path / "summary.json").write_text(json.dumps({"format_version": version}))
        (tmp_path / "nodes.csv").write_text(f"node,{cell}\n{cell},1\n,2\n")
        table = read_table(tmp_path, "nodes")
        assert table.to_pydict() == {"node": ["=1;'=2", None], "=1;'=2": [1, 2]}, version
