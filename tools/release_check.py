"""Run the parts of the release check side by side, and print the table of their results.

Each result is stored with the commit that it was obtained on. A later run starts only the parts
that have not passed on the current files, so an interrupted check resumes where it stopped.
"""

import argparse
import json
import re
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path

FOLDER = Path("build/release-check")
_TALLY = re.compile(r"(?m)^(?:=+ )?(\d+ (?:passed|failed|errors?|skipped)\b.*?) in [\d.]+s")


@dataclass(frozen=True, slots=True)
class Result:
    """The last run of a part. Its `commit` ends with ``-dirty`` if files were not committed."""

    commit: str
    has_passed: bool
    minutes: float
    tests: str


def describe_commit() -> str:
    """Return the commit of the working tree."""
    command = ("git", "describe", "--always", "--dirty", "--exclude=*")
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def is_current(result: Result) -> bool:
    """Return whether the working tree still has the files that a result was obtained on."""
    command = ("git", "diff", "--quiet", result.commit, "--")
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def load_results(parts: Sequence[str]) -> dict[str, Result]:
    """Return the stored results of those parts that have one."""
    paths = {part: FOLDER / f"{part}.json" for part in parts}
    stored = {part: path.read_text("utf-8") for part, path in paths.items() if path.exists()}
    return {part: Result(**json.loads(text)) for part, text in stored.items()}


def list_due(parts: Sequence[str], results: Mapping[str, Result]) -> list[str]:
    """Return the parts that have not passed on the current files, those that never have first."""
    passed = {part for part, result in results.items() if result.has_passed}
    due = (part for part in parts if not (part in passed and is_current(results[part])))
    return sorted(due, key=passed.__contains__)


def run_part(part: str) -> None:
    """Run a make target, and store its log and its result. An interrupted one stores no result."""
    commit, start, log = describe_commit(), time.monotonic(), FOLDER / f"{part}.log"
    print(f"{part}: started, see {log}", flush=True)
    with log.open("wb") as output:
        code = subprocess.call(
            ("make", part), stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT
        )
    if code < 0:
        return
    tallies = _TALLY.findall(log.read_text("utf-8", errors="replace"))
    result = Result(commit, code == 0, (time.monotonic() - start) / 60, "; ".join(tallies))
    (FOLDER / f"{part}.json").write_text(json.dumps(asdict(result)), "utf-8")
    print(f"{part}: {'passed' if result.has_passed else 'FAILED'}", flush=True)


def format_table(parts: Sequence[str], results: Mapping[str, Result]) -> str:
    """Return a Markdown table with a row for every part, including those that have not run."""
    rows = [("Part", "Result", "Commit", "Minutes", "Tests"), ("---",) * 5]
    for part in parts:
        if (result := results.get(part)) is None:
            rows.append((part, "not run", "", "", ""))
            continue
        verdict = "passed" if result.has_passed else "FAILED"
        verdict += "" if is_current(result) else " on other files"
        rows.append((part, verdict, result.commit, f"{result.minutes:.0f}", result.tests))
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join(f"| {' | '.join(map(str.ljust, row, widths, strict=True))} |" for row in rows)


def main(arguments: Sequence[str]) -> int:
    """Run the parts that are due. Return 1 unless all selected ones have passed."""
    parser = argparse.ArgumentParser(prog="python -m tools.release_check", description=__doc__)
    parser.add_argument("parts", nargs="+", help="the make targets of the whole check")
    parser.add_argument("--only", nargs="*", default=[], help="run these, even if they have passed")
    parser.add_argument("--jobs", type=int, default=2, help="the parts that run at once")
    args = parser.parse_args(arguments)
    if unknown := [part for part in args.only if part not in args.parts]:
        parser.error(f"{unknown[0]} is no part of the check; choose from {', '.join(args.parts)}")
    FOLDER.mkdir(parents=True, exist_ok=True)
    due = args.only or list_due(args.parts, load_results(args.parts))
    try:
        with ThreadPoolExecutor(args.jobs) as pool:
            list(pool.map(run_part, due))
    except KeyboardInterrupt:
        return 130
    finally:
        results = load_results(args.parts)
        print(format_table(args.parts, results))
    return int(not all(part in results and results[part].has_passed for part in due))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
