"""What `check` and `explain` report for some inputs, and which requests reach a backend."""

import json
import tempfile
from pathlib import Path
from typing import NamedTuple
from unittest import mock

from ingressctl.api.refs import Ref
from ingressctl.cli.output import console
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.checks import exposed_services, url_traces
from ingressctl.reconcile import registry
from tests.cli import cli_runner

PREDICT = "/v1/models/m:predict"


class Advice(NamedTuple):
    """A finding with its help."""

    code: str
    level: str
    refs: tuple
    path: str
    message: str
    help: str

    @classmethod
    def parse(cls, item):
        refs = tuple(Ref(**ref) for ref in item["objects"])
        return cls(item["code"], item["level"], refs, item["path"], item["message"], item["help"])


class Reached(NamedTuple):
    """The service that answers a request, and whether anyone outside the cluster can send it."""

    service: Ref
    is_open: bool


class Observation(NamedTuple):
    """`answers` maps a host and a path to what they reach. `snapshot` is the predicted state."""

    advice: tuple
    answers: dict
    restricted: frozenset
    snapshot: Snapshot


def observe(inputs, earlier=None):
    """Return None if `check` refuses the inputs. `earlier` has the answers before an edit."""
    with (
        tempfile.TemporaryDirectory() as folder,
        mock.patch.object(url_traces, "find_failures", wraps=url_traces.find_failures) as spy,
    ):
        against = _write(Path(folder, "stored.json"), inputs.stored) if inputs.stored else "none"
        files = ["-f", _write(Path(folder, "new.json"), inputs.written)] if inputs.written else []
        result = cli_runner.run("check", *files, "--against", against, *inputs.flags, "-o", "json")
    assert "error: unexpected" not in result.err, result.err
    if result.code == 2:
        return None
    report = json.loads(result.out)
    items = [
        item for key in ("findings", "introduced", "unchanged") for item in report.get(key, ())
    ]
    simulation, settings, _ = spy.call_args_list[0].args  # the baseline and other set-ups follow
    reader = Reader(simulation.snapshot, settings, providers=registry.load_providers())
    answers, traced = _send_requests(simulation, reader, earlier or {})
    advice = tuple(dict.fromkeys(map(Advice.parse, (*items, *traced))))
    services = {reached.service for reached in answers.values()}
    restricted = frozenset(ref for ref in services if exposed_services.is_restricted(ref, reader))
    return Observation(advice, answers, restricted, simulation.snapshot)


def _write(path, objects):
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    return path


def _send_requests(simulation, reader, earlier):
    """An earlier address that no route names counts if a wildcard leads to the same service."""
    carried = proxy_routes.build_tables(simulation, reader.settings, reader.providers)
    tables = HostTables(reader, carried)
    anonymous = Tracer(tables, simulation.now)
    authenticated = Tracer(tables, simulation.now, has_credentials=True)
    answers, findings = {}, []
    named = _list_addresses(tables)
    for host, path in sorted({*named, *earlier}):
        request = Request("POST", host, path, {}, "")
        explanation = authenticated.trace(request)
        if (host, path) in named:
            findings += map(console.finding_to_json, explanation.findings)
        leaves = [leaf for leaf in explanation.leaves if leaf.share]
        if backend := next((leaf.service for leaf in leaves if not leaf.status), None):
            is_open = not (explanation.private or anonymous.trace(request).is_denied)
            service = _find_service(backend.ref, tables.reader)
            if (host, path) in named or service == earlier[host, path].service:
                answers[host, path] = Reached(service, is_open)
    return answers, findings


def _find_service(backend, reader):
    return backend_owners.find_root(backend, reader)


def _list_addresses(tables):
    return {
        (host, path.value if path and path.kind != "regex" and path.value != "/" else PREDICT)
        for table in tables.build_all()
        for virtual_host in table.hosts
        for host in virtual_host.hosts
        if "*" not in host and "." in host
        for rule in virtual_host.rules
        for path in [match.match.path for match in rule.matches] or [None]
    }
