"""For random edits of a running cluster, preview predicts the routes that the controller serves.

The prediction is the traffic report's final state. The truth is a trace through the objects and
records that the controller has stored, in which nothing is simulated.
"""

import copy
import json
import os
import random
from collections import Counter
from datetime import UTC, datetime

import pytest

from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import iter_leaves
from ingressctl.plan.manifests import last_applied, overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.preview import builder
from ingressctl.plan.routing import effective_state
from ingressctl.plan.traffic import report
from ingressctl.plan.traffic.routing_state import format_backend
from ingressctl.reconcile import registry
from tests import tiers
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.controller.steps import wait_until_ready
from tests.controller.xds_cluster import component
from tests.properties import live_cluster
from tests.properties.models import build_model

EDITS = int(os.environ.get("INGRESSCTL_EDITS", "12"))
TAGS, PRIVATE = "serving.kserve.io/enable-tag-routing", "networking.kserve.io/visibility"
PROVIDERS = registry.load_providers()


def toggle(mapping, key, value):
    if mapping.pop(key, None) is None:
        mapping[key] = value


def edit_service(obj, mode, rng):
    """Apply one or two random edits."""
    spec, meta = obj["spec"], obj["metadata"]
    for _ in range(rng.choice((1, 1, 2))):
        new = build_model(rng.getrandbits(32))
        match rng.choice(("split", "split", "split", "model", "name", "part", "tags", "private")):
            case "split" if mode == "Standard":
                names = rng.sample(("blue", "green", "red"), rng.randrange(3))
                spec["canary"] = [
                    {"predictor": {"name": name, **new}, "trafficPercent": rng.choice((0, 20, 50))}
                    for name in names
                ]
            case "split":
                spec["predictor"]["canaryTrafficPercent"] = rng.choice((0, 20, 50, 100))
                if rng.random() < 0.6:
                    spec["predictor"] |= new
            case "name" if mode == "Standard":
                promoted = (spec.pop("canary", None) or [{"predictor": new}])[0]
                spec["predictor"] = promoted["predictor"]
            case "model" | "name":
                spec["predictor"] |= new
            case "part":
                toggle(spec, rng.choice(("transformer", "explainer")), component())
            case "tags":
                toggle(meta["annotations"], TAGS, "true")
            case "private":
                toggle(meta["labels"], PRIVATE, "cluster-local")


def apply(server, manifest):
    """Record the manifest as kubectl does. Without the record, an apply removes no field."""
    obj = copy.deepcopy(manifest)
    obj["metadata"]["annotations"][last_applied.ANNOTATION] = json.dumps(manifest)
    server.put(obj)


def predict(snapshot, manifest, write):
    settings = Settings(write=frozenset(write), completes_rollouts=True)
    documents = [Document(copy.deepcopy(manifest), Origin("edit"))]
    overlaid = overlay.build(snapshot, documents, namespace="default")
    options = {"now": datetime.now(UTC), "providers": PROVIDERS}
    preview = builder.build_preview(overlaid, settings, switches="never", **options)
    return None if preview.rejections else report.build_report(preview, settings, **options)


def list_predicted(state, requests):
    found = {}
    for request in requests:
        for host in state.find_virtual_hosts(request.host):
            for gateway in filter(state.is_public, host.entries):
                if end := state.resolve(Request("POST", request.host, request.path, {}, gateway)):
                    found[request.host, request.path] = dict(end.backends)
    return found


def list_served(snapshot, requests):
    overlaid = overlay.merge(snapshot, ())
    state = effective_state.compute(
        overlaid,
        Settings(),
        now=datetime.now(UTC),
        providers=PROVIDERS,
        after_rollout=False,
    )
    found = {}
    for request in requests:
        trace = tracer.explain(request, snapshot, Settings(), carried=state.extra_tables)
        for attempt in () if trace.private else trace.attempts:
            shares = Counter()
            for leaf in iter_leaves(attempt):
                if leaf.share and not leaf.status:
                    shares[format_backend(leaf.branch.split)] += round(100 * leaf.share, 4)
            if shares:
                found[request.host, request.path] = dict(shares)
    return found


def list_requests(states):
    hosts = {host for state in states for host in state.hosts if ".example." in host}
    paths = ("/v1/models/m:predict", "/v1/models/m:explain")
    return [Request("POST", host, path) for host in sorted(hosts) for path in paths]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("provider", "mode"),
    tiers.sample(
        [
            ("envoy", "Standard"),
            ("gateway_api", "Standard"),
            ("istio", "Standard"),
            ("istio", "Knative"),
        ]
    ),
)
async def test_the_predicted_routes_are_served_once_the_pods_are_ready(provider, mode, tmp_path):
    rng = random.Random(f"{provider} {mode}")
    manifest = builders.service("m", labels={}, annotations={}) | {
        "spec": {"predictor": build_model(0)}
    }
    # The flags need not match the controller's: KServe and Knative may run the workloads.
    extras = [set(), {"serving"}] if mode == "Knative" else [set()]
    async with live_cluster.start(provider, mode, tmp_path) as cluster:

        def read():
            return Snapshot.of(copy.deepcopy(cluster.server.objects.everything()))

        apply(cluster.server, manifest)
        await wait_until_ready(cluster.server, "m")
        await cluster.settle()
        states, moved = [], 0
        for _ in range(EDITS):
            before, old = read(), copy.deepcopy(manifest)
            edit_service(manifest, mode, rng)
            writes = [parts | rng.choice(extras) for parts in ({"routes"}, live_cluster.WRITE)]
            reports = [predict(before, manifest, write) for write in writes]
            if None in reports:
                manifest = old
                continue
            states += [item.after for item in reports]
            requests = list_requests(states)
            expected = [list_predicted(item.after, requests) for item in reports]
            apply(cluster.server, manifest)

            def is_served(requests=requests, routes=expected[-1]):
                return list_served(read(), requests) == routes

            await cluster.settle()
            try:
                await eventually("the predicted routes are served", is_served)
            finally:
                await cluster.settle()
                served = list_served(read(), requests)
                for write, routes in zip(writes, expected, strict=True):
                    assert routes == served, f"--write {write}, from {old} to {manifest}"
            if served != list_served(before, requests):
                moved += 1
                assert all(
                    any(change.kind != "restart" for change in item.changes) for item in reports
                )
        assert moved >= EDITS // 4
