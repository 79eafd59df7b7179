"""Build the pods of transformers and explainers.

They use no serving runtime and get KServe's default arguments, including the predictor's host.
"""

from collections.abc import Mapping

from ingressctl.api.containers import has_argument
from ingressctl.api.kserve.inferenceservices import Component, InferenceService
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.podspec import art_explainer, pods
from ingressctl.sources.kserve.inferenceservice.podspec.pods import ISVC_NAME, MAIN, ComponentPod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def build_pod(
    component: str, raw: Raw, typed: Component, scope: ServiceScope, canary: str = ""
) -> ComponentPod:
    """Return the pod of a transformer or explainer. Raises ConfigError.

    `canary` is the Service that an explainer calls in place of the predictor's.
    """
    service, reader = scope.service, scope.reader
    containers = tuple(raw.get("containers") or ()) or ({},)
    predictor = canary or scope.draft.former or service.object_name("predictor")
    if scope.is_standard and not scope.draft.alias_wait.holds_callers:
        predictor = in_cluster.resolve_service_name(service, component, predictor, reader)
    default_args = _build_default_args(typed, service, predictor)
    if raw.get("art"):
        first = art_explainer.build_container(raw["art"], default_args, reader=reader)
    else:
        always = component == "explainer" and not reader.is_enabled(Switch.KEEP_EXPLAINER_PORT)
        first = _add_missing_args(containers[0], default_args, port_always=always)
    first["name"] = MAIN
    if component == "transformer":
        first = dict(pods.set_env_var(first, ISVC_NAME, service.name))
    return ComponentPod((first, *containers[1:]), pods.extract_pod_fields(raw))


def _add_missing_args(
    container: Raw, default_args: Mapping[str, str], *, port_always: bool
) -> dict[str, object]:
    args = list(container.get("args") or ())
    for name, value in default_args.items():
        if (port_always and name == "--http_port") or not has_argument(args, name):
            args += [name, value]
    return {**container, "args": args}


def _build_default_args(
    typed: Component, service: InferenceService, predictor: str
) -> Mapping[str, str]:
    default_args = {
        "--model_name": service.name,
        "--predictor_host": f"{predictor}.{service.namespace}",
        "--http_port": "8080",
    }
    if typed.containerConcurrency:
        default_args["--workers"] = str(typed.containerConcurrency)
    return default_args
