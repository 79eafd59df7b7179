"""Compare the CPU time of large inputs with that of small ones, without the time to start."""

import json
import tempfile
from pathlib import Path

from benchmarks.commands import measure_fastest
from tests import large_inputs

SIZES = {"paths": 200, "headers": 200, "wildcards": 100, "models": 60, "tags": 12, "lines": 2000}
"""The small size of each shape."""
FACTOR, ROUNDS = 10, 3
ENVIRONMENTS, MODELS = 8, 100


def main() -> None:
    """Print one JSON mapping."""
    figures = {}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)

        def compare(idle: list[str], first: list[str], second: list[str]) -> float:
            cases = {"idle": idle, "first": first, "second": second}
            cpu = measure_fastest({key: (Path.cwd(), case) for key, case in cases.items()}, ROUNDS)
            return (cpu["second"] - cpu["idle"]) / max(cpu["first"] - cpu["idle"], 0.01)

        for shape, size in SIZES.items():
            sizes = (1, size, FACTOR * size)
            commands = [large_inputs.write_change(folder, shape, item) for item in sizes]
            figures[shape] = compare(*commands) / FACTOR
        figures["environments"] = compare(
            large_inputs.write_change(folder, "paths", 1),
            large_inputs.write_environments(folder, ENVIRONMENTS, ENVIRONMENTS, MODELS),
            large_inputs.write_environments(folder, ENVIRONMENTS, 1, MODELS),
        )
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
