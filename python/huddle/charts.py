"""The charts of runs and studies."""

from __future__ import annotations

from pathlib import Path


class Chart:
    """A chart as SVG and as PNG. In a notebook, it shows itself."""

    def __init__(self, file: Path):
        #: Its name, such as `convergence`.
        self.name = file.stem
        #: The SVG document.
        self.svg = file.read_text(encoding="utf-8")
        #: The bytes of the PNG file.
        self.png = file.with_suffix(".png").read_bytes()

    def save(self, file: str | Path) -> Path:
        """Writes the chart. Raises `ValueError` unless the name ends in `.svg` or `.png`."""
        file = Path(file)
        formats = {".svg": self.svg.encode(), ".png": self.png}
        if file.suffix not in formats:
            raise ValueError(f"a chart is saved as .svg or .png, not as {file.name}")
        file.write_bytes(formats[file.suffix])
        return file

    def _repr_svg_(self) -> str:
        return self.svg

    def __repr__(self) -> str:
        return f"<Chart {self.name}>"


def read_charts(folder: Path) -> dict[str, Chart]:
    """The charts in the folder of a run or a study, by name."""
    files = sorted(file for file in folder.glob("*.svg") if file.with_suffix(".png").is_file())
    return {file.stem: Chart(file) for file in files}
