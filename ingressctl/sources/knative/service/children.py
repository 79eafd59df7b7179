"""Declare the Configuration and the Route of a Knative Service."""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.knative import keys
from ingressctl.api.knative.admission import defaulting, normalization
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import Resource
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.extensions.graph_privacy import publication
from ingressctl.extensions.serving.resources import CONFIGURATION, ROUTE
from ingressctl.sources.knative.common import labeler, private_rules
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.configuration import templates


def sync_configuration(state: Reconciliation) -> Raw | None:
    """Return the Configuration if its status is current. Raises NotOwnedError or TemplateError."""
    stored = state.get_child(CONFIGURATION, state.name)
    template = templates.get_template(state.obj)
    if stored and templates.is_equivalent(state, template, templates.get_template(stored)):
        spec = stored.get("spec") or {}
    else:
        spec = {"template": templates.apply_defaults(state, template)}
    labels = {**labels_of(state.obj), keys.SERVICE: state.name}
    if state.owner.uid:
        labels[keys.SERVICE_UID] = state.owner.uid
    annotations = omit_keys(annotations_of(state.obj), keys.LAST_APPLIED, *keys.ROLLOUT_DURATION)
    routes = labeler.get_routes(stored or {}) | {state.name}
    annotations[keys.ROUTES] = labeler.format_routes(routes)
    return _sync(state, CONFIGURATION, labels, annotations, spec)


def sync_route(state: Reconciliation) -> Raw | None:
    """Return the Route once its status is current. Raises NotOwnedError."""
    stored = state.get_child(ROUTE, state.name)
    metadata = {
        "labels": {**labels_of(state.obj), keys.SERVICE: state.name},
        "annotations": omit_keys(annotations_of(state.obj), keys.LAST_APPLIED),
    }
    route = route_pins.keep(
        {"metadata": metadata, "spec": {"traffic": build_traffic(state)}}, stored
    )
    spec = route["spec"]
    if stored and spec == normalization.normalize(stored.get("spec") or {}):
        spec = stored["spec"]
    return _sync(state, ROUTE, labels_of(route), annotations_of(route), spec)


def find_visibility(service: Raw, reader: Reader) -> Visibility:
    """Return which of a Knative Service's children and routes are private.

    A private Service has a private Route, or private routes if Envoy serves it directly.
    """
    is_labeled = private_rules.has_own_privacy(service, reader)
    if not (is_labeled or publication.has_private_parent(service, reader)):
        return PUBLIC
    if not reader.settings.replaces_serving:
        return Visibility(is_private=True, public_hosts=frozenset())
    ref = ref_of(service)
    return Visibility(private_children=frozenset({Ref(*ROUTE.identity, ref.namespace, ref.name)}))


def build_traffic(state: Reconciliation) -> list[dict[str, Any]]:
    """Return the defaulted traffic targets of the Service's Route."""
    targets = map(normalization.normalize, defaulting.default_service_traffic(state.spec))
    return [
        target if "revisionName" in target else {**target, "configurationName": state.name}
        for target in targets
    ]


def _sync(
    state: Reconciliation,
    resource: Resource,
    labels: Mapping[str, str],
    annotations: Mapping[str, str],
    spec: Raw,
) -> Raw | None:
    """Declare a child, and return the stored one if it is up to date and observed.

    The write is pinned to the stored version, because it may copy that version's spec and `routes`.
    """
    stored = state.get(resource, state.name)
    state.add_child(resource, state.name, labels, annotations, is_pinned=True, spec=spec)
    if stored is None:
        state.announce("Created", f'Created {resource.kind} "{state.name}"')
        return None
    return stored if spec == stored.get("spec") and is_observed(stored) else None
