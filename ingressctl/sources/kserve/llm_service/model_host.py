"""Publish an LLMInferenceService at the model host.

Envoy authenticates a request and then sends it to KServe's Gateway, not to the pods, so that the
endpoint picker stays in the path. Everything follows from the objects that KServe has stored. No
status is written, so there is no record of what was served either.

The service's status belongs to KServe, so nothing is recorded there. An invalid annotation
therefore removes the models, and the mass-change guard does not hold them. There is no scale to
zero. In the token metrics, the label `backend` names the Gateway's Service.
"""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime

from ingressctl.api import model_host as api
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.kserve import llm_services
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, controller_ref, is_terminating, owner_of, ref_of
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import (
    NO_TIMEOUT,
    Host,
    HostGroup,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    Service,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.source.model_host import Joined, Routes
from ingressctl.extensions.model_host import membership, model_names
from ingressctl.extensions.second_hop import envoy_hop, hop_routes
from ingressctl.sources.kserve.common import configuration, deployment_modes
from ingressctl.sources.kserve.llm_service import bypasses, groups, names, serving_gateway
from ingressctl.sources.kserve.llm_service.serving_gateway import NoGatewayError, ServingGateway


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Publish a service that has any of ingressctl's annotations."""
    if not names.has_own_annotations(obj):
        return Outcome()
    route = reader.get(names.get_route(ref_of(obj)))
    is_managed = route and controller_ref(route) == ref_of(obj)
    return publish(obj, route if is_managed else None, reader)


def publish(obj: Raw, managed: Raw | None, reader: Reader) -> Outcome:
    """Return the xDS route of a service. `managed` is the HTTPRoute that KServe writes for it."""
    if groups.is_stopped(obj) or is_terminating(obj):
        return Outcome()
    own, others = _list_routes(obj, managed, reader)
    if refusal := bypasses.find_public_route(obj, own, others, reader):
        return Outcome(findings=(refusal,))
    provider = _select_provider(reader) if api.lists_models(obj) else ""
    if not (provider and envoy_hop.reaches_model_host(provider, reader)):
        return Outcome(provider=provider)
    try:
        found = serving_gateway.find(ref_of(obj), own, reader)
    except NoGatewayError as error:
        finding = membership.report_unpublished(obj, str(error), error.remedy)
        return Outcome(provider=provider, findings=(finding.lower_if(not error.is_certain),))
    if refusal := bypasses.find_protected_peer(obj, found.prefix, (*own, *others), reader):
        return Outcome(findings=(refusal,))
    return Outcome(provider=provider, routes=tuple(_iter_routes(obj, found, provider, reader)))


def check_input(obj: Raw, managed: Raw | None, reader: Reader) -> Iterator[Finding]:
    """Report the paths around the service's keys that only a simulation can see."""
    if not (groups.is_stopped(obj) or is_terminating(obj)):
        yield from bypasses.check_input(obj, *_list_routes(obj, managed, reader), reader)


def join(obj: Raw, routes: Routes, reader: Reader) -> Joined:
    """Dispatch the service's models to its route, which nothing else may reach."""
    joined = membership.join(_add_adapters(obj), routes, reader, is_main=lambda *_: True)
    return joined if joined.names else Joined((), findings=joined.findings)


def list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Claim the names of the service's models."""
    if not api.lists_models(obj):
        return ()
    is_able = envoy_hop.reaches_model_host(_select_provider(reader), reader)
    is_eligible = is_able and not groups.is_stopped(obj)
    return model_names.list_claims(_add_adapters(obj), reader, is_eligible=is_eligible)


def _list_routes(obj: Raw, managed: Raw | None, reader: Reader) -> tuple[list[Raw], list[Raw]]:
    """Return the service's routes, and the others of its namespace."""
    ref, http = ref_of(obj), get_mapping(obj, "spec", "router", "route", "http")
    named = [Ref(*HTTP_ROUTE, ref.namespace, name) for name in _list_names(http, "refs")]
    stored = {ref_of(route): route for route in reader.list(HTTP_ROUTE, ref.namespace)}
    stored.pop(names.get_route(ref), None)
    own = [route for route in (managed, *(stored.pop(name, None) for name in named)) if route]
    return own, list(stored.values())


def _list_names(parent: Raw, field: str) -> list[str]:
    found = (item.get("name") for item in list_items(parent, field))
    return [name for name in found if isinstance(name, str)]


def _select_provider(reader: Reader) -> str:
    """Return the provider in front of the model host, which is that of the InferenceServices."""
    try:
        ingress = configuration.load_ingress(reader)
    except configmaps.ConfigError:
        return ""
    found = [
        deployment_modes.select_provider(mode, ingress, reader) for mode in ("Standard", "Knative")
    ]
    return next(
        (provider for provider in found if envoy_hop.reaches_model_host(provider, reader)), found[0]
    )


def _iter_routes(obj: Raw, found: ServingGateway, provider: str, reader: Reader) -> Iterator[Route]:
    """Yield the route that forwards from the model host to KServe's Gateway.

    The model header is removed, because it could select another service at the Gateway.
    """
    ref, settings = ref_of(obj), membership.load_settings(reader)
    if settings is None:
        return
    configured = configuration.load_ingress(reader).modelBasedRoutingHeaderName
    header = (configured or llm_services.DEFAULT_MODEL_HEADER).lower()
    rule = Rule(
        "kserve-route",
        (
            WeightedBackend(
                Service(*found.service[2:]), found.port, role="gateway", protocol="http"
            ),
        ),
        filters=(
            RewriteHost(found.host),
            RewritePath("regex", f"{found.prefix}/", "^/"),
            SetHeaders((), (header,)),
        ),
        timeout=NO_TIMEOUT,
        start_timeout=f"{api.START_TIMEOUT_SECONDS}s",
        reason="KServe's Gateway, which calls the endpoint picker",
    )
    host = Host(f"{ref.name}.{ref.namespace}{api.INNER_HOST_SUFFIX}")
    route = Route(
        ref, owner_of(obj), (HostGroup((host,), settings.gateways, (rule,)),), cors=settings.cors
    )
    if hop := envoy_hop.find(provider, reader):
        route = hop_routes.attach(route, hop)
    yield route


def _add_adapters(obj: Raw) -> Raw:
    """Return the service with its adapters among the models, and only the settings that apply."""
    annotations = omit_keys(api.get_annotations(obj), api.AFFINITY, api.PATH_PREFIX)
    if api.lists_models(obj):
        listed = [str(annotations[api.MODELS])]
        for adapter in _list_adapters(obj):
            with suppress(api.MembershipError):
                listed += [adapter] if api.parse_names(adapter) == (adapter,) else []
        annotations[api.MODELS] = ",".join(listed)
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def _list_adapters(obj: Raw) -> list[str]:
    """Return the names of a service's LoRA adapters, from its spec or else its status.

    The status also has the adapters that come from a config, after the model's own name.
    """
    if own := _list_names(get_mapping(obj, "spec", "model", "lora"), "adapters"):
        return own
    prefix = names.qualify_model(ref_of(obj).namespace, "")
    for address in list_items(obj.get("status"), "addresses"):
        models = _list_names(address, "models")
        if qualified := [
            model.removeprefix(prefix) for model in models if model.startswith(prefix)
        ]:
            return qualified[1:]
    return []
