"""A preview from the previous dump agrees with what KServe's real controller did."""

import re
from datetime import UTC, datetime

import pytest

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.preview import builder
from ingressctl.plan.traffic import report, snapshots
from ingressctl.reconcile import registry
from tests.cli.traffic_reports import DOMAIN
from tests.predictions import recordings

NOW = datetime(2027, 1, 1, tzinfo=UTC)

REFUSED = {"bk4/03-keys-without-hop", "bk4/05-keys", "bs4/02-keys-without-hop"}
"""The edits that ingressctl's webhook refused, so that KServe never saw them."""

OTHER_MOMENT = {
    "bk2/13-revert-slow": "recorded before the new revision was ready",
    "bk2/14-abort-during-revert": "a preview does not assume that an earlier edit's pods start",
    "bs3/02-plan": "recorded after the rollout's last step, while a preview shows its first",
    "bs3/11-rename-predictor": "recorded before the webhook refused this edit",
    "bs5/08-rename": "recorded before the webhook refused this edit",
}


def list_cases():
    for step in recordings.list_steps():
        reason = OTHER_MOMENT.get(step.name)
        marks = [pytest.mark.xfail(reason=reason, strict=True)] if reason else []
        is_edit = step.read_manifests() or step.list_deleted()
        if is_edit and step.name not in REFUSED:
            yield pytest.param(step, id=step.name, marks=marks)


def predict(step):
    base = Snapshot.of((*step.build_configuration(), DOMAIN, *step.read_before()))
    documents = [Document(obj, Origin("input.yaml")) for obj in step.read_manifests()]
    overlaid = overlay.build(base, documents, namespace=step.history)
    overlaid = overlay.delete(overlaid, step.list_deleted())
    settings = Settings(
        fresh=overlaid.fresh,
        completes_rollouts=True,
        ingress_classes=frozenset(),
        has_second_hop=step.history in ("bk4", "bk5", "bs4"),
    ).with_setup(step.setup)
    context = {"now": NOW, "providers": registry.load_providers()}
    preview = builder.build_preview(overlaid, settings, switches="never", **context)
    return report.build_report(preview, settings, with_all_routes=True, **context)


def resolve_public_hosts(state):
    found = {}
    for host, items in state.hosts.items():
        for gateway in (name for item in items for name in item.entries):
            if state.is_public(gateway) and host.endswith(".example.com"):
                request = Request("POST", host, "/v1/models/m:predict", {}, gateway)
                found[host] = found.get(host) or state.resolve(request, state.hosts)
    return {host: destination for host, destination in found.items() if destination}


def read_recorded_hosts(objects, step, traffic):
    snapshot = Snapshot.of((*step.build_configuration(), DOMAIN, *objects))
    reader = traffic.after.reader
    settings = replace(reader.settings, fresh=frozenset(), has_second_hop=False)
    state = snapshots.read_state(Reader(snapshot, settings, providers=reader.providers), ())
    return resolve_public_hosts(state)


def has_stale_router(step):
    """The recorded release of ingressctl did not yet make routers follow their services."""
    return step.setup == "beside" and "graph" not in step.name


def iter_promoted_tags(step):
    """In the recorded release of ingressctl, a canary lost its tag when it was promoted by name."""
    for obj in step.read_after():
        if obj["kind"] == "InferenceService" and (name := obj["spec"]["predictor"].get("name")):
            yield f"{name}-m-predictor"


def check_hosts(step, traffic):
    """The report names the hosts that close and open, and each host has the recorded shares."""
    old = read_recorded_hosts(step.read_before(), step, traffic)
    new = read_recorded_hosts(step.read_after(), step, traffic)
    kept_tags = [f"{name}-{step.history}.example.com" for name in iter_promoted_tags(step)]
    old, new, predicted = (
        omit_keys(hosts, *kept_tags) for hosts in (old, new, resolve_public_hosts(traffic.after))
    )
    assert predicted.keys() == new.keys()
    # A host stays open if only a tag is refused there.
    public = [
        change
        for change in traffic.changes
        if change.is_public and not (change.request and change.request.headers)
        if change.host not in kept_tags
    ]
    assert {item.host for item in public if item.after is None} == old.keys() - new.keys()
    assert {item.host for item in public if item.before is None} == new.keys() - old.keys()
    for host, destination in predicted.items():
        if host.startswith("g.") and has_stale_router(step):
            continue
        if not destination.rule.access:  # the dumps lack the routes of the second hop
            assert destination.backends == new[host].backends, host


def check_responses(step, traffic):
    """Each recorded response comes from a model that the host is predicted to reach."""
    predicted = {
        re.sub(rf"[-.]{step.history}\.example\.com", "", host): destination
        for host, destination in resolve_public_hosts(traffic.after).items()
    }
    for name, response in step.read_log("outside").items():
        if name == "g":  # a router passes on the response of its step, even a 404
            continue
        if name in iter_promoted_tags(step):
            continue
        assert (name not in predicted) == (response == "404"), name
        if response == "401":
            assert predicted[name].rule.access.requires_credentials
        elif response.startswith("T+") or response == "500":
            assert any("transformer" in backend for backend, _ in predicted[name].backends)
        elif response != "404":
            models = {traffic.models.find(backend) for _, backend in predicted[name].targets}
            # A dump has only the last three Revisions, so an older one's model is unknown.
            is_known = f"gs://b/{response}" in str((step.read_before(), step.read_manifests()))
            assert (f"gs://b/{response}" if is_known else "") in models, name


def check_restarts(step, traffic):
    """The existing workloads that got another pod template are those that the report names."""
    old, new = (
        {ref_of(obj): obj["spec"]["template"] for obj in objects if "template" in obj["spec"]}
        for objects in (step.read_before(), step.read_after())
    )
    recorded = {ref.name for ref in old.keys() & new.keys() if old[ref] != new[ref]}
    restarts = (change for change in traffic.changes if change.kind == "restart")
    predicted = {change.subject.rpartition("/")[2] for change in restarts}
    if has_stale_router(step):
        recorded, predicted = recorded - {"g"}, predicted - {"g"}
    assert predicted == recorded


@pytest.mark.slow
@pytest.mark.parametrize("step", list(list_cases()))
def test_preview_agrees_with_kserve(step):
    traffic = predict(step)
    check_hosts(step, traffic)
    check_responses(step, traffic)
    check_restarts(step, traffic)
