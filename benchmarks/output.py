"""Print a benchmark's figures in the form that ``python -m benchmarks`` reads."""

import json
import sys
from collections.abc import Callable, Mapping
from contextlib import redirect_stdout

from e2e.bed.prerequisites import UnavailableError


def print_figures(measure: Callable[[], Mapping[str, float]]) -> None:
    """Print the figures as one JSON object, which is empty if a component is unavailable."""
    try:
        with redirect_stdout(sys.stderr):  # a first run reports the images that it builds
            figures = measure()
    except UnavailableError as error:
        print(f"skipped: {error}", file=sys.stderr)
        figures = {}
    print(json.dumps(figures))
