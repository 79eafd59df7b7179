"""Check the services that list models for short stream limits and ineffective rewrites."""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api import model_host as api
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import serving_config
from ingressctl.api.refs import Raw, Ref, format_annotation_path, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Check each InferenceService and Knative Service that lists models."""
    for service in (service for service in context.services if api.lists_models(service.raw)):
        names = [service.object_name(component) for component, _ in service.components]
        if context.get_mode(service) == "Knative":
            refs = (Ref(*KNATIVE_SERVICE, service.namespace, name) for name in names)
            for child in filter(None, map(context.snapshot.get, refs)):
                remedy = "the next revision gets the maximum; any change to the pod creates one"
                yield from _check_limit(context, service.ref, child, remedy)
            yield from _check_revisions(service.raw, service.object_name(service.entry))
        else:
            names += map(service.canary_name, service.canaries)
            unknown = (name for name in _list_backends(service.raw) if name not in names)
            yield from (_report_backend(service.ref, name, " or ".join(names)) for name in unknown)
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        if api.lists_models(obj):
            remedy = "raise timeoutSeconds and responseStartTimeoutSeconds in spec.template.spec"
            yield from _check_limit(context, ref, obj, remedy)
            yield from _check_revisions(obj, ref.name)


def _check_limit(context: KServeContext, owner: Ref, obj: Raw, remedy: str) -> Iterator[Finding]:
    """Report the shortest limit of a Knative Service's template and its revisions with traffic."""
    config = context.get_knative_setting
    maximum = serving_config.read_max_timeout(
        config(serving_config.DEFAULTS, serving_config.MAX_TIMEOUT)
    )
    default = serving_config.read_timeout(config(serving_config.DEFAULTS, serving_config.TIMEOUT))
    ref = ref_of(obj)
    templates = {f"Knative Service {ref.name}": get_mapping(get_spec(obj), "template")}
    for target in get_mapping(obj, "status").get("traffic") or ():
        name = str(target.get("revisionName"))
        revision = context.snapshot.get(Ref(*REVISION.identity, ref.namespace, name))
        if revision and target.get("percent"):
            templates[f"revision {name}"] = revision
    limits = {
        name: get_spec(template).get("timeoutSeconds") or default
        for name, template in templates.items()
    }
    name, limit = min(limits.items(), key=lambda item: item[1])
    if limit < maximum:
        yield Finding.of(
            codes.STREAMS_END_EARLY, owner, what=name, limit=limit, most=maximum, remedy=remedy
        )


def _check_revisions(obj: Raw, knative_service: str) -> Iterator[Finding]:
    """Report a rewrite's backend that cannot be a revision of the service.

    A revision may not exist yet, so only the start of its name is checked.
    """
    for name in _list_backends(obj):
        if not name.startswith(f"{knative_service}-"):
            yield _report_backend(ref_of(obj), name, f"a revision such as {knative_service}-00001")


def _list_backends(obj: Raw) -> tuple[str, ...]:
    with suppress(api.MembershipError):
        if membership := api.parse(api.get_annotations(obj)):
            return tuple(
                dict.fromkeys(rewrite.backend for rewrite in membership.rewrites if rewrite.backend)
            )
    return ()


def _report_backend(owner: Ref, backend: str, known: str) -> Finding:
    path = format_annotation_path(api.REWRITE)
    return Finding.of(codes.UNKNOWN_REWRITE_BACKEND, owner, path=path, backend=backend, known=known)
