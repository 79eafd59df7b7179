"""Report built-in rollout gates that would count a failed gRPC call as a success."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import servers
from ingressctl.sources.kserve.inferenceservice import inference_paths
from ingressctl.sources.kserve.inferenceservice.service_ports import is_grpc
from ingressctl.sources.kserve.rollouts import gate_metrics, scopes


def check(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Yield a finding if the model under a plan with an error gate serves gRPC.

    A plan with a query is taken to have its own gate for those errors.
    """
    plan = rollouts.read_plan(service.raw)
    gates = [gate for gate in plan.gates if gate.metric == "error-rate"] if plan else []
    scope = scopes.build(service.raw, context.reader) if gates else None
    if plan is None or scope is None or any(gate.query for gate in plan.gates):
        return
    component = "predictor" if scope.is_standard else plan.component
    if _has_grpc(service, component, context) and gate_metrics.hides_grpc_errors(scope, plan):
        yield Finding.of(
            codes.GATE_MISSES_GRPC_ERRORS, service.ref, path=rollouts.PLAN_PATH, gate=gates[0].title
        )


def _has_grpc(service: InferenceService, component: str, context: KServeContext) -> bool:
    spec = service.get_component_specs().get(f"spec.{component}")
    containers = servers.list_containers(service.raw, spec, context.snapshot) if spec else ()
    if any(is_grpc(port) for container in containers for port in list_items(container, "ports")):
        return True
    _, method = inference_paths.get_path_and_method(service.raw, context.simulation)
    return component == "predictor" and bool(method)
