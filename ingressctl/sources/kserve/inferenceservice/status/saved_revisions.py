"""Bring back the stable revision of a Knative-mode component after a stop.

Stopping deletes the Knative Service with its revisions. During a canary, the manifest names only
the canary's model, which would return as the first revision and get all traffic. So:

1. A stop saves the stable revision's template in the status, which is written before any deletion.
2. If the resumed manifest asks for a split, the new Knative Service starts with that template.
3. Once the service is routed, the manifest's template follows as an ordinary canary.
"""

from collections.abc import Mapping
from typing import Any

import msgspec

from ingressctl.api import backups
from ingressctl.api.formats import compression
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.drift import spec_comparison
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.status import conditions, route_status
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions, workload_status

ANNOTATION = "ingressctl.dev/stable-revisions"

_KNATIVE_LABELS = "serving.knative.dev/"
_KNATIVE_ANNOTATIONS = (keys.CREATOR, keys.ROUTES, keys.ROUTING_STATE_MODIFIED)
"""Knative adds these to a Revision, and rejects them in a template."""


class _Metadata(msgspec.Struct, frozen=True):
    labels: dict[str, str]
    annotations: dict[str, str]


class _Template(msgspec.Struct, frozen=True):
    metadata: _Metadata
    spec: dict[str, Any]


def read(status: Raw) -> dict[str, Raw]:
    """Return the saved templates by component. An invalid record has none."""
    text = get_mapping(status, "annotations").get(ANNOTATION)
    if not isinstance(text, str):
        return {}
    try:
        templates = msgspec.json.decode(compression.decompress(text), type=dict[str, _Template])
    except ValueError, RecursionError:
        return {}
    return {name: msgspec.to_builtins(template) for name, template in templates.items()}


def write(scope: ServiceScope, templates: Mapping[str, Raw]) -> None:
    """Replace the saved templates in the status draft."""
    draft = scope.draft
    if read(draft.fields) != templates:
        text = compression.compress(msgspec.json.encode(templates)) if templates else ""
        draft.fields = route_status.annotate(draft.fields, ANNOTATION, text)


def is_enabled(scope: ServiceScope) -> bool:
    """Return whether ingressctl decides which of the service's revisions get traffic."""
    is_managed = scope.mode == "Knative" and "workloads" in scope.reader.settings.write
    return is_managed and scope.reader.is_enabled(Switch.SKIP_ROLLED_BACK_REVISION)


def save(scope: ServiceScope, component: str) -> None:
    """Replace the name of a stopped component's stable revision with that revision's template."""
    if not is_enabled(scope):
        return
    service, reader = scope.service, scope.reader
    stored = reader.get(scope.build_ref(KNATIVE_SERVICE, service.object_name(component)))
    if stored is not None and not service.owner.controls(stored):
        return
    workload_status.track_rollout(scope, component, stored)
    stable = restored_revisions.get_stable(scope, component)
    if not stable:
        return
    if revision := reader.get(scope.build_ref(REVISION.identity, stable)):
        write(scope, {**read(scope.draft.fields), component: _build_template(revision)})
    # The next Knative Service counts its revisions from 1, so the name could be the canary's.
    restored_revisions.set_stable(scope, component, "")


def find_pending(scope: ServiceScope, component: str, stored: Raw | None) -> Raw | None:
    """Return the template that must serve before a canary may start. Discard it once it does."""
    templates = read(scope.draft.fields)
    template = templates.pop(component, None)
    if template is None or not is_enabled(scope):
        return None
    if stored is None:
        restored_revisions.set_stable(scope, component, "")
        return template
    if not restored_revisions.get_stable(scope, component):
        return template
    if _is_routed(scope, component):
        write(scope, templates)
        return None
    # A canary that never starts would keep the service from getting its routes, so it waits for
    # them. After a very short stop, the canary and its split were never deleted.
    is_restored = spec_comparison.is_same_template({"template": template}, stored.get("spec") or {})
    return template if is_restored else None


def _is_routed(scope: ServiceScope, component: str) -> bool:
    status = scope.service.status
    is_ready = conditions.get_status(status, readiness.READY[component]) == "True"
    return is_ready and "address" in status


def _build_template(revision: Raw) -> Raw:
    labels = {
        key: text
        for key, text in backups.keep_labels(labels_of(revision), None).items()
        if not key.startswith(_KNATIVE_LABELS)
    }
    annotations = omit_keys(
        annotations_of(revision_overrides.restore(revision)), *_KNATIVE_ANNOTATIONS
    )
    spec = {**get_mapping(revision, "spec"), "containers": _pin_images(revision)}
    return {"metadata": {"labels": labels, "annotations": annotations}, "spec": spec}


def _pin_images(revision: Raw) -> list[Raw]:
    """Return the containers with the digests that they ran. A tag may now be the canary's image."""
    statuses = list_items(revision.get("status"), "containerStatuses")
    digests = {status.get("name"): status.get("imageDigest") for status in statuses}
    return [
        {**container, "image": digests.get(container.get("name")) or container.get("image")}
        for container in list_items(revision.get("spec"), "containers")
    ]
