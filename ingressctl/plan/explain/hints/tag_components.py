"""Explain a request that reaches one component, while its tag or the canary belongs to another."""

from collections.abc import Container, Iterator, Sequence
from contextlib import suppress

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.core.snapshot import Reader
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.explain.hints import addressees
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.plan.explain.hints.tag_selectors import TagSelector
from ingressctl.plan.explain.model import Leaf
from ingressctl.sources.kserve.inferenceservice.tags import transformers
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass


def list_tagged(service: InferenceService, tag: str, routes: Sequence[TagRoute]) -> list[str]:
    """Return the components of a Knative-mode service that have a revision with the tag.

    Header routes are no evidence. They come from a further reconcile, which gives a first revision
    the tag `prev` although the traced routes lack it.
    """
    tagged = []
    for component, _ in service.components:
        traffic = list_items(get_mapping(service.status, "components", component), "traffic")
        is_in_status = any(target.get("tag") == tag for target in traffic)
        if is_in_status or find_host_route(service, component, tag, routes):
            tagged.append(component)
    return tagged


def find_host_route(
    service: InferenceService, component: str, tag: str, routes: Sequence[TagRoute]
) -> TagRoute | None:
    """Return the route of the tag's host in a component's Knative Service."""
    by_host = [route for route in routes if route.tag == tag and not route.header]
    name = service.object_name(component)
    return next((route for route in by_host if route.source.name == name), None)


def find_bypass_route(tag: str, routes: Sequence[TagRoute]) -> TagRoute | None:
    """Return the route of the tag's host that leads straight to the predictor."""
    by_host = (route for route in routes if route.tag == tag and not route.header)
    return next((route for route in by_host if route.call is None), None)


def format_redirect(service: InferenceService, component: str, route: TagRoute) -> str:
    """Return the advice to call a component's tag host, with a warning if that skips a step."""
    if component == "predictor" and service.spec.transformer is not None:
        return f"send the predictor's input to {route.url}, which bypasses the transformer"
    return f"send the request to {route.url}"


def explain_revisions(
    service: InferenceService, selector: TagSelector, tagged: str, routes: Sequence[TagRoute]
) -> Hint | None:
    """Explain that in Knative mode, the component `tagged` has the tag and the receiver has not."""
    route = find_host_route(service, tagged, selector.tag, routes)
    if route is None:
        return None
    subject = "it" if selector.header else "the host"
    cause = (
        f"{subject} selects a revision of the {selector.component} of {service.ref}, which has no "
        f"tag {selector.tag!r}; the {tagged} has that tag"
    )
    return Hint(cause, format_redirect(service, tagged, route))


def explain_caller(
    service: InferenceService, selector: TagSelector, routes: Sequence[TagRoute], reader: Reader
) -> Hint | None:
    """Explain a header that in Standard mode reaches the transformer or the explainer."""
    component = selector.component
    by_host = find_bypass_route(selector.tag, routes)
    fixes = [format_redirect(service, "predictor", by_host)] if by_host else []
    receiver = f"the request goes to the {component} of {service.ref}"
    if component == "transformer" and service.canaries:
        remedy = find_forwarding_remedy(service, reader)
        cause = f"{receiver}, which is not known to forward it to a route that reads it"
        return Hint(cause, "; or ".join((*fixes, remedy))) if remedy else None
    cause = f"{receiver}, and tags select only a predictor"
    return Hint(cause, f"omit the header; it does not select another {component}")


def find_forwarding_remedy(service: InferenceService, reader: Reader) -> str:
    """Return what a tag needs to pass the service's transformer, or ""."""
    with suppress(ConfigError):  # has its own finding
        return transformers.describe_remedy(service, service.recorded_mode, reader)
    return ""


def explain_bypass(
    service: InferenceService, leaf: Leaf, backends: Container[str], reader: Reader
) -> Iterator[Hint]:
    """Explain why a request without a tag never reaches a canary in Standard mode.

    `backends` has the Services of all the request's branches, of which `leaf` is one.
    """
    if not (service.canaries and addressees.is_standard(service.raw)):
        return
    component = addressees.find_component(leaf, service.ref, reader.snapshot)
    cause = (
        f"the {component} of {service.ref} calls the stable predictor, so this request never "
        "reaches a canary"
    )
    if any(service.canary_name(canary) in backends for canary in service.canaries):
        cause = (
            f"the canary's share skips the {component} of {service.ref}, which calls only the "
            "stable predictor"
        )
    if component == "explainer":
        yield Hint(cause, "promote the canary to have its predictions explained")
    elif component == "transformer" and (remedy := _find_bypass_remedy(service, reader)):
        yield Hint(cause, remedy)


def _find_bypass_remedy(service: InferenceService, reader: Reader) -> str:
    """Return how to split the transformer's calls, or "" if they are not known to be unsplit."""
    with suppress(ConfigError):  # has its own finding
        for bypass in split_bypass.find_bypasses(service, reader.for_aliases()):
            if bypass.caller == split_bypass.TRANSFORMER:
                return bypass.help
    return ""
