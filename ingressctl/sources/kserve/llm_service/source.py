"""The source declaration for LLMInferenceServices."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.model_host import lists_models
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.core.access import policy
from ingressctl.core.access.protection import Protection
from ingressctl.core.deferred import defer
from ingressctl.core.kinds import GATEWAY, LLM_CONFIG, LLM_INFERENCE_SERVICE, Resource
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.route_format import Backend
from ingressctl.core.snapshot import Claim, Claimant, Reader
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.checks import SimulationView
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Source
from ingressctl.core.source.permissions import PolicyRule
from ingressctl.sources.kserve.llm_service import model_host, names, prediction, simulation, spec

RESOURCE = Resource(*LLM_INFERENCE_SERVICE, "llminferenceservices", ("v1alpha2", "v1alpha1"))


def _reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    if not names.has_own_annotations(obj):
        return Outcome()
    route = reader.get(names.get_route(ref_of(obj)))
    is_managed = route and controller_ref(route) == ref_of(obj)
    return model_host.publish(obj, route if is_managed else None, reader)


def _list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    if not lists_models(obj):
        return ()
    return model_host.list_claims(obj, reader)


def _find_protection(obj: Raw, _: Iterable[Backend], __: Reader) -> Protection:
    return Protection(policy.read_declared(obj))


def _get_sample_request(obj: Raw, _: SimulationView) -> tuple[str, str]:
    """The URL of a route with the user's own rules may be anything, so nothing is added to it."""
    try:
        path = urlsplit(str(get_mapping(obj, "status").get("url") or "")).path
    except ValueError:
        return "", ""
    return "/v1/chat/completions" if path == names.get_own_path(ref_of(obj)) else path, ""


LLM_SERVICE = Source(
    resource=RESOURCE,
    reconcile=_reconcile,
    simulate=defer(lambda: simulation.simulate),
    write_policy=write_policy.FOREIGN,
    feature=permissions.LLM_SERVICES,
    permissions=(
        permissions.allow_read(RESOURCE, permissions.LLM_SERVICES),
        *(
            PolicyRule(GATEWAY[0], plural, permissions.READ, (permissions.LLM_SERVICES,))
            for plural in ("httproutes", "gateways")
        ),
    ),
    claimant=Claimant(LLM_INFERENCE_SERVICE, _list_claims),
    join_model_host=defer(lambda: model_host.join),
    find_protection=_find_protection,
    short_names=("llmisvc",),
    simulated_admission=dict.fromkeys(
        (LLM_INFERENCE_SERVICE, LLM_CONFIG), defer(lambda: spec.admit)
    ),
    list_foreign_workloads=defer(lambda: prediction.list_workloads),
    columns=(Column("URL", build_status_cell("url")), "READY", "REASON"),
    get_sample_request=_get_sample_request,
)
