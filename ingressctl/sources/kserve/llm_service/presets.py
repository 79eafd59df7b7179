"""Select the presets that a service needs, and supply those that the input lacks."""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import upstream
from ingressctl.api.kserve.releases import Release
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.llm_service.errors import PredictionError

PREFIX = "kserve-"
ROUTE, SCHEDULER = "config-llm-router-route", "config-llm-scheduler"
OMNI_RUNTIME = "kserve-llm-omni"

_SINGLE_NODE = "config-llm-template"
_BY_RUNTIME = {
    OMNI_RUNTIME: (_SINGLE_NODE, "config-llm-omni-template"),
    "kserve-llm-sglang": ("config-sglang-template",),
}


def select(spec: Raw) -> list[str]:
    """Return the presets that a service with its baseRefs needs, without their `PREFIX`."""
    router, selected = get_mapping(spec, "router"), []
    if "scheduler" in router and "ref" not in get_mapping(router, "scheduler", "pool"):
        selected.append(SCHEDULER)
    if "route" in router and not get_mapping(router, "route", "http").get("refs"):
        selected.append(ROUTE)
    return [*selected, *_select_workloads(spec)]


def _select_workloads(spec: Raw) -> tuple[str, ...]:
    if "prefill" not in spec and "worker" not in spec:
        return _BY_RUNTIME.get(str(spec.get("runtime")), (_SINGLE_NODE,))
    role = "decode-" if "prefill" in spec else ""
    parallelism = "pipeline" if get_mapping(spec, "parallelism").get("pipeline") else "data"
    workload = f"worker-{parallelism}-parallel" if "worker" in spec else "template"
    return (f"config-llm-{role}{workload}",)


def load_default(preset: str, release: Release) -> Raw:
    """Return the routing fields of a preset that a release installs. Raises PredictionError.

    A workload's preset that only the user can supply is assumed to route like the usual one.
    """
    installed = upstream.load_presets(release)
    if not installed:
        raise PredictionError(
            f"KServe {release.name} has no LLMInferenceServices",
            "name the release that reconciles them with --kserve-release",
        )
    return installed.get(PREFIX + preset, installed[PREFIX + _SINGLE_NODE])
