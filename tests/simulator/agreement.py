"""Check that the commands describe one state, and that it is what requests meet."""

import json
import re
from typing import NamedTuple

from ingressctl.core.status import conditions
from tests.cli import cli_runner
from tests.simulator.invariants import ViolationError
from tests.simulator.network import PREDICT

RULE = "agreement"


class Reports(NamedTuple):
    """What each command prints for one service, as JSON or, for `get routes`, as table rows."""

    check: list
    describe: dict
    explain: dict
    routes: list
    canary: dict
    headlines: set
    """The first lines of `describe` and `canary status`."""


def ask(service, host, *flags):
    """Run the five commands with these flags for the input and the set-up."""

    def run(*words):
        wide = {"COLUMNS": "1000"}
        return cli_runner.run(*words, *flags, "-n", service.namespace, variables=wide).out

    def read(*words):
        return json.loads(run(*words, "-o", "json") or "{}")

    describe, status = ("describe", f"isvc/{service.name}"), ("canary", service.name, "status")
    checked = read("check")
    heading, *lines = run("get", "routes").splitlines() or [""]
    return Reports(
        [item for key in ("findings", "introduced", "unchanged") for item in checked.get(key, ())],
        read(*describe),
        read("explain", f"http://{host}{PREDICT}"),
        [dict(zip(heading.split(), re.split(r" {2,}", line), strict=False)) for line in lines],
        read(*status),
        {_read_headline(run(*words)) for words in (describe, status)} - {""},
    )


def _read_headline(output):
    """Join the indented lines that continue the first one, up to its help."""
    first = re.split(r"\n(?! )|\n +help:", output, maxsplit=1)[0]
    return " ".join(first.split())


def check(reports, service, served):
    """Raise ViolationError unless the reports agree. `served` is the share that gets an answer."""
    for problem in (*_compare_verdicts(reports, service), *_compare_backends(reports)):
        raise ViolationError(RULE, problem)
    leaves = [
        leaf for attempt in reports.explain.get("attempts", ())[:1] for leaf in _walk(attempt)
    ]
    delivered = sum(share for _, share, status in leaves if not status)
    if round(delivered - served, 2):
        raise ViolationError(RULE, f"explain delivers {delivered:.0%}, but {served:.0%} succeed")
    if served < 1 and f"{service} is ready" in reports.headlines:
        raise ViolationError(RULE, f"it is called ready, but {served:.0%} succeed")


def _compare_verdicts(reports, service):
    if conditions.get_status(reports.describe, "Stopped") == "True":
        return
    if len(reports.headlines) != 1:
        yield f"describe and canary status differ: {reports.headlines}"
    is_healthy = f"{service} is ready" in reports.headlines
    codes = {
        item["code"]
        for item in reports.check
        if item["level"] == "error" or item["code"] in ("IC2508", "IC5741")
        if any(ref["name"].startswith(service.name) for ref in item["objects"])
    }
    if is_healthy == bool(codes):
        verdict = "healthy" if is_healthy else "unhealthy"
        yield f"describe calls it {verdict}, but check reports {sorted(codes)}"


def _compare_backends(reports):
    """A backend that one command reports as failing fails in all that list it."""
    shares = [share for split in reports.describe["splits"] for share in split["shares"]]
    leaves = (leaf for attempt in reports.explain.get("attempts", ()) for leaf in _walk(attempt))
    failing = {
        "describe": _map_failures(shares),
        "canary status": _map_failures(reports.canary.get("variants", ())),
        "get routes": {
            row["BACKEND"].partition(":")[0]: row["READY"] == "False" for row in reports.routes
        },
        "explain": {name: bool(status) for name, share, status in leaves if share},
    }
    for backend in failing["describe"]:
        verdicts = {
            command: found[backend] for command, found in failing.items() if backend in found
        }
        if len(set(verdicts.values())) > 1:
            yield f"the commands differ on whether {backend} fails: {verdicts}"


def _map_failures(shares):
    """A missed deadline does not say whether the pods of the previous template still answer."""
    known = (item for item in shares if not item["reason"].startswith("ProgressDeadlineExceeded"))
    return {share["backend"]: share["ready"] == "False" for share in known}


def _walk(attempt, share=1.0):
    """Yield the name, share and error status of each final backend."""
    for backend in attempt.get("backends") or ():
        if backend["then"]:
            yield from _walk(backend["then"], share * backend["share"])
        else:
            yield backend["backend"].partition(".")[0], share * backend["share"], backend["status"]
