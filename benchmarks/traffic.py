"""Measure the CPU time that the traffic report adds to `preview`, and how it grows.

``python -m benchmarks.traffic COUNT [LARGER_COUNT]``. In the three cases all services are new, one
is edited, or all move to another domain. Each preview runs in its own process.
"""

import contextlib
import json
import multiprocessing
import os
import sys
import tempfile
import time
from pathlib import Path

import yaml

from benchmarks import commands
from ingressctl.cli import main as cli
from ingressctl.cli.output import preview_format
from ingressctl.plan.traffic import report
from ingressctl.plan.traffic.checks import harms
from tests import builders


def write_inputs(folder, case, count):
    services = [commands.build_manifest(number) for number in range(count)]
    base = [builders.config("Standard"), builders.runtime(), *(() if case == "new" else services)]
    (folder / "base").mkdir()
    (folder / "base/base.yaml").write_text(yaml.dump_all(base, Dumper=yaml.CSafeDumper))
    if case == "edit":
        services[0]["spec"]["predictor"]["timeout"] = 5
    if case == "domain":
        services.append(builders.config("Standard", ingressDomain="example.org"))
    (folder / "input.yaml").write_text(yaml.dump_all(services, Dumper=yaml.CSafeDumper))


def run_preview(folder):
    """Return the CPU seconds of the report, and of the rest of the process."""
    spent = []

    def timed(function, consume=lambda result: result):
        def call(*args, **kwargs):
            start = time.process_time()
            result = consume(function(*args, **kwargs))
            spent.append(time.process_time() - start)
            return result

        return call

    report.build_report = timed(report.build_report)
    harms.iter_findings = timed(harms.iter_findings, list)
    preview_format.format_human = timed(preview_format.format_human, list)
    with (
        open(os.devnull, "w") as sink,
        contextlib.redirect_stdout(sink),
        contextlib.redirect_stderr(sink),
        contextlib.suppress(SystemExit),
    ):
        cli.main(["preview", "-f", f"{folder}/input.yaml", "--against", f"{folder}/base"])
    assert len(spent) == 3, "the preview failed"
    return sum(spent), time.process_time() - sum(spent)


def measure(case, count):
    with (
        tempfile.TemporaryDirectory() as name,
        multiprocessing.get_context("spawn").Pool(1) as pool,
    ):
        write_inputs(Path(name), case, count)
        return pool.apply(run_preview, (name,))


def main(count, larger_count=0):
    figures = {}
    for case in ("new", "edit", "domain"):
        added, rest = measure(case, count)
        figures |= {f"{case}_cpu": added + rest, f"{case}_added": 100 * added / rest}
        if larger_count:
            figures[f"{case}_growth"] = sum(measure(case, larger_count)) / (added + rest)
    print(json.dumps(figures))


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
