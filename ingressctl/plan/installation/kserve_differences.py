"""Name what manifests ask for that KServe alone treats differently from ingressctl.

Only the manifests are read. Simulating both controllers would double the time of a command, and
would always find details such as retries, which `preview --compat` can attribute.
"""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.annotations import keys, registry
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps, known_settings
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    GATEWAYS_ANNOTATION,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    OPTIONAL_COMPONENTS,
    TLS_ANNOTATION,
)
from ingressctl.api.refs import Raw, annotations_of, kind_of, labels_of, ref_of
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import effective_mode

_EXTENSIONS = frozenset((*registry.BY_KEY, GATEWAYS_ANNOTATION, TLS_ANNOTATION)) - {keys.IGNORE}


def list_names(reader: Reader, base: Snapshot) -> list[str]:
    """Return the fields, labels and settings whose effect differs. `base` is the former state."""
    names: list[str] = []
    with suppress(configmaps.ConfigError):  # has its own finding
        for kind in registry.KSERVE:
            for obj in reader.snapshot.list(kind):
                names += _iter_names(obj, base.get(ref_of(obj)), reader)
        text = reader.kserve_config("ingress")
        config = configmaps.parse_ingress(text, gateway_optional=True) if text else None
        written = config.model_dump(exclude_defaults=True).keys() if config else set()
        names += (f"ingress.{key}" for key in known_settings.list_ingress_extensions(written))
    return list(dict.fromkeys(names))


def _iter_names(obj: Raw, before: Raw | None, reader: Reader) -> Iterator[str]:
    spec, annotations = get_mapping(obj, "spec"), annotations_of(obj)
    has_standard_mode = effective_mode.resolve(obj, reader) == "Standard"
    # KServe reads one visibility label in each mode, and deletes no Standard-mode route for it.
    own_label = KSERVE_VISIBILITY if has_standard_mode else KNATIVE_VISIBILITY
    local = [key for key in (KSERVE_VISIBILITY, KNATIVE_VISIBILITY) if _is_local(obj, key)]
    was_public = before is not None and not _is_local(before, own_label)
    if local and (own_label not in local or (has_standard_mode and was_public)):
        yield f"the label {local[0]}"
    if has_standard_mode and spec.get("canary"):
        yield "spec.canary"
    if inferenceservices.is_tag_routing_requested(annotations):
        yield "tag routing" if has_standard_mode else "the tag header"
    yield from sorted(annotations.keys() & _EXTENSIONS)
    if has_standard_mode and kind_of(obj) == inferencegraphs.KIND and not local:
        yield "the URL of a graph"
    for component in OPTIONAL_COMPONENTS:
        if get_mapping(before, "spec", component) and not spec.get(component):
            yield f"a removed {component}"
    if _has_canary(get_mapping(before, "spec")) and not _has_canary(spec):
        yield "the end of a canary"


def _has_canary(spec: Raw) -> bool:
    components = (get_mapping(spec, name) for name in ("predictor", *OPTIONAL_COMPONENTS))
    return bool(spec.get("canary")) or any("canaryTrafficPercent" in item for item in components)


def _is_local(obj: Raw, label: str) -> bool:
    return labels_of(obj).get(label) == CLUSTER_LOCAL
