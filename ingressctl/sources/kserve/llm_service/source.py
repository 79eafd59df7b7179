"""The source declaration for LLMInferenceServices."""

from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.access import protection
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import GATEWAY, LLM_CONFIG, LLM_INFERENCE_SERVICE, Resource
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.checks import SimulationView
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import (
    Commands,
    Hosts,
    Prediction,
    Restrictions,
    Source,
    Writes,
)
from ingressctl.core.source.permissions import PolicyRule
from ingressctl.sources.kserve.llm_service import names

if TYPE_CHECKING:
    from ingressctl.sources.kserve.llm_service import (
        model_host,
        pod_inputs,
        prediction,
        simulation,
        spec,
    )
else:
    model_host = DeferredModule("ingressctl.sources.kserve.llm_service.model_host")
    pod_inputs = DeferredModule("ingressctl.sources.kserve.llm_service.pod_inputs")
    prediction = DeferredModule("ingressctl.sources.kserve.llm_service.prediction")
    simulation = DeferredModule("ingressctl.sources.kserve.llm_service.simulation")
    spec = DeferredModule("ingressctl.sources.kserve.llm_service.spec")

RESOURCE = Resource(*LLM_INFERENCE_SERVICE, "llminferenceservices", ("v1alpha2", "v1alpha1"))


def _get_sample_request(obj: Raw, _: SimulationView) -> tuple[str, str]:
    """Return the path and body of an example request.

    A route with the user's own rules may have any URL, so nothing is appended to that.
    """
    try:
        path = urlsplit(str(get_mapping(obj, "status").get("url") or "")).path
    except ValueError:
        return "", ""
    return "/v1/chat/completions" if path == names.get_own_path(ref_of(obj)) else path, ""


LLM_SERVICE = Source(
    resource=RESOURCE,
    reconcile=model_host.reconcile,
    feature=permissions.LLM_SERVICES,
    permissions=(
        permissions.allow_read(RESOURCE, permissions.LLM_SERVICES),
        *(
            PolicyRule(GATEWAY[0], plural, permissions.READ, (permissions.LLM_SERVICES,))
            for plural in ("httproutes", "gateways")
        ),
    ),
    writes=Writes(policy=write_policy.FOREIGN),
    hosts=Hosts(
        list_claims=model_host.list_claims,
        join_model_host=model_host.join,
    ),
    restrictions=Restrictions(find_protection=protection.find_declared),
    prediction=Prediction(
        simulate=simulation.simulate,
        admission_rules=dict.fromkeys(
            (LLM_INFERENCE_SERVICE, LLM_CONFIG),
            spec.admit,
        ),
        list_workloads=prediction.list_workloads,
        describe_pods=pod_inputs.describe,
    ),
    commands=Commands(
        short_names=("llmisvc",),
        columns=(Column("URL", build_status_cell("url")), "READY", "REASON"),
        get_sample_request=_get_sample_request,
    ),
)
