"""Find or create the Revision for a Configuration's current generation."""

from collections.abc import Sequence

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import keys, names
from ingressctl.api.refs import Raw, annotations_of, labels_of, uid_of
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.configuration import templates


def choose_name(state: Reconciliation, revisions: Sequence[Raw]) -> str:
    """Return the name of the current generation's Revision, which may not exist yet.

    Old versions of Knative generated random names, so the label takes precedence.
    """
    generation = generations.get_current(state.obj)
    existing = (
        str(revision["metadata"]["name"])
        for revision in revisions
        if generations.get_revision_number(revision) == generation
    )
    generated = names.build_revision_name(state.name, generation)
    return templates.get_revision_name(state.obj) or next(existing, generated)


def is_reusable(state: Reconciliation, configuration: Raw, revision: Raw) -> bool:
    """Return whether one of a Configuration's Revisions matches it. Raises TemplateError."""
    if generations.get_revision_number(revision) == generations.get_current(configuration):
        return True
    spec = templates.get_template(configuration).get("spec")
    return templates.is_equivalent(state, {"spec": spec}, {"spec": revision.get("spec")})


def create(state: Reconciliation, name: str) -> Raw:
    """Declare and return a new Revision. Raises TemplateError."""
    template = templates.apply_defaults(state, templates.get_template(state.obj))
    templates.check_field_types(template)
    return state.add_child(
        REVISION,
        name,
        {**labels_of(template), **_build_labels(state.obj)},
        {**annotations_of(template), **_build_annotations(state)},
        spec=template["spec"],
    )


def _build_labels(configuration: Raw) -> dict[str, str]:
    """Build the labels of a new Revision.

    A Revision of a routed Configuration starts as active, so that it is scaled up at once.
    """
    is_routed = bool(labeler.get_routes(configuration))
    labels = {
        keys.CONFIGURATION: configuration["metadata"]["name"],
        keys.CONFIGURATION_GENERATION: str(generations.get_current(configuration)),
        keys.CONFIGURATION_UID: uid_of(configuration),
        keys.SERVICE: labels_of(configuration).get(keys.SERVICE),
        keys.SERVICE_UID: labels_of(configuration).get(keys.SERVICE_UID),
        keys.ROUTING_STATE: labeler.ACTIVE if is_routed else labeler.PENDING,
    }
    return {key: value for key, value in labels.items() if value}


def _build_annotations(state: Reconciliation) -> dict[str, str]:
    annotations = {
        keys.CREATOR: annotations_of(state.obj).get(keys.LAST_MODIFIER),
        keys.ROUTES: annotations_of(state.obj).get(keys.ROUTES),
        keys.ROUTING_STATE_MODIFIED: format_timestamp(state.now),
    }
    return {key: value for key, value in annotations.items() if value}
