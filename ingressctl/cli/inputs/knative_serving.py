"""Decide whether a command simulates Knative Serving, and read the objects that this needs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ingressctl.api.refs import Raw, controller_of, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP, SECRET
from ingressctl.core.serving import resources
from ingressctl.core.settings import Settings
from ingressctl.core.source import permissions
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import overlay
from ingressctl.reconcile.resources import kind_names, kinds

_TEMPLATES = (resources.KSERVICE.identity, resources.CONFIGURATION.identity)
_COMPANIONS = frozenset(
    (
        *_TEMPLATES,
        resources.ROUTE.identity,
        resources.DOMAIN_MAPPING.identity,
        resources.DOMAIN_CLAIM.identity,
        CONFIG_MAP,
        SECRET,
        ("", "Namespace"),
    )
)
"""The kinds that the manifests of a plain Knative application consist of."""


def enable(settings: Settings) -> Settings:
    """Return settings under which Serving's kinds are reconciled."""
    return replace(settings, write=settings.write | {"serving"})


def detect_in_files(objects: Iterable[Raw], settings: Settings, printer: Printer) -> Settings:
    """Simulate Serving if the manifests are a complete Knative application and nothing else."""
    known = [obj for obj in objects if kinds.is_known(ref_of(obj)[:2])]
    if not any(map(_is_new_workload, known)):
        return settings
    if obstacle := next(_find_obstacles(known), ""):
        printer.info(
            f"notice: not simulating Knative Serving, because {obstacle}; "
            "use --knative-serving to see Revisions, Deployments and KIngresses"
        )
        return settings
    printer.info("notice: simulating Knative Serving; use --no-knative-serving to disable")
    return enable(settings)


def _is_new_workload(obj: Raw) -> bool:
    """Return whether an object is a user's manifest from which Serving would create a revision."""
    if ref_of(obj)[:2] not in _TEMPLATES or _describe_foreign(obj):
        return False
    return bool(get_spec(obj).get("template"))


def _find_obstacles(objects: list[Raw]) -> Iterator[str]:
    """Yield why the objects are not a complete Knative application. Read only the first."""
    yield from (f"{ref_of(obj)} {text}" for obj in objects if (text := _describe_foreign(obj)))
    present = {(obj["kind"], ref_of(obj).name) for obj in objects}
    for obj in objects:
        if ref_of(obj)[:2] in _TEMPLATES:
            if not (template := get_spec(obj).get("template")):
                yield f"{ref_of(obj)} has no spec.template"
            present.add(("Revision", ref_of(template or {}).name))
    for obj in objects:
        for kind, name in _iter_references(obj):
            if (kind, name) not in present:
                yield f"{ref_of(obj)} needs {kind} {name}, which is not in the input"


def _describe_foreign(obj: Raw) -> str:
    """Return why an object is not a manifest of a plain Knative application, or ""."""
    if ref_of(obj)[:2] not in _COMPANIONS:
        return "is not part of a plain Knative application"
    if shapes.find_type_error(obj):
        return "has a field of the wrong type"
    if overlay.is_live(obj) or controller_of(obj):
        return "was exported from a cluster"
    return ""


def _iter_references(obj: Raw) -> Iterator[tuple[str, str]]:
    """Yield the kind and name of each object that a manifest needs."""
    spec, kind = get_spec(obj), ref_of(obj)[:2]
    if kind == resources.DOMAIN_MAPPING.identity:
        target = spec["ref"] if isinstance(spec.get("ref"), dict) else {}
        yield str(target.get("kind")), str(target.get("name"))
        yield resources.DOMAIN_CLAIM.kind, ref_of(obj).name
    elif kind in (resources.KSERVICE.identity, resources.ROUTE.identity):
        for target in spec.get("traffic") or ():
            for needed in ("Revision", "Configuration"):
                if name := target.get(f"{needed.lower()}Name"):
                    yield needed, str(name)


def detect_in_cluster(
    baseline: BaseSnapshot,
    settings: Settings,
    base: options.BaselineFlags,
    printer: Printer,
    namespace: str,
) -> tuple[BaseSnapshot, Settings]:
    """Simulate Serving if an installed controller runs it. Raises CommandError."""
    found = [one for one in controllers.find(baseline.world) if permissions.SERVING in one.features]
    if not found:
        return baseline, settings
    serving = enable(settings)
    # A new revision of an InferenceService starts with an update of its Knative Service.
    if permissions.WORKLOADS in found[0].features and not settings.beside_kserve:
        serving = replace(serving, write=serving.write | {"workloads"})
    queries = set(cluster_reader.build_queries(serving)) - set(
        cluster_reader.build_queries(settings)
    )
    result = cluster_reader.list_objects(sorted(queries, key=str), base, namespace)
    if denied := [item.resource for item in result.refused if not item.fallback_namespace]:
        names = ", ".join(map(kind_names.format_plural, denied))
        printer.info(f"notice: not simulating Knative Serving: no permission to list {names}")
        return baseline, settings
    printer.info("notice: simulating Knative Serving, which the installed controller runs")
    return cluster_reader.extend(baseline, result, printer), serving
