"""Apply `spec.tracing`: OpenTelemetry's variables, and the settings of some model servers.

`spec.tracing`, even as `{}`, gives the predictor, its canaries, the transformer and the explainer
OpenTelemetry's `OTEL_*` variables. vLLM, Triton and MLServer also get their own settings. A
container's own variable or flag wins. In Knative mode, the node and the pod are left out of a
trace's attributes, because Knative rejects the downward API by default.
"""

from ingressctl.api.containers import has_argument
from ingressctl.api.formats.mappings import get_list, get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.inferenceservice.podspec.pods import COLLOCATED, MAIN, ComponentPod
from ingressctl.sources.kserve.pods import editing, strategic_merge

_ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT"
_SETTINGS = (
    # The variable, the field of spec.tracing, and its default.
    (_ENDPOINT, "exporterEndpoint", "http://otel-collector:4317"),
    ("OTEL_TRACES_EXPORTER", "exporter", "otlp"),
    ("OTEL_TRACES_SAMPLER", "sampler", "parentbased_traceidratio"),
    ("OTEL_TRACES_SAMPLER_ARG", "samplerArg", "0.05"),
)
_ATTRIBUTES = "OTEL_RESOURCE_ATTRIBUTES"
_POD_ATTRIBUTES = (
    # The attribute, and the variable and field of the downward API that supply it.
    ("k8s.node.name", f"{_ATTRIBUTES}_NODE_NAME", "spec.nodeName"),
    ("k8s.pod.name", f"{_ATTRIBUTES}_POD_NAME", "metadata.name"),
)
_MLSERVER_VARIABLE = "MLSERVER_TRACING_SERVER"
_VLLM_ENDPOINT, _VLLM_DETAILS = "--otlp-traces-endpoint", "--collect-detailed-traces"
_TRITON_FLAG = "--trace-config"


def add(
    pod: ComponentPod, service: InferenceService, component: str, variant: str, *, names_pod: bool
) -> ComponentPod:
    """Return a component's pod with tracing, if the service asks for it. Own settings win.

    `variant` is the name of a predictor or canary. `names_pod` adds the node and the pod to each
    trace, which needs the downward API.
    """
    if service.raw["spec"].get("tracing") is None:
        return pod
    tracing = get_mapping(service.raw, "spec", "tracing")
    settings = {
        name: default if tracing.get(field) is None else str(tracing[field])
        for name, field, default in _SETTINGS
    }
    roles = {MAIN: component, **({COLLOCATED: "transformer"} if component == "predictor" else {})}
    containers = [dict(container) for container in pod.containers]
    for container in containers:
        role = roles.get(container.get("name", ""))
        if role is None:
            continue
        variables = {"OTEL_SERVICE_NAME": f"{service.name}-{role}", **settings}
        for name, value in variables.items():
            editing.add_named(container, "env", editing.build_env(name, value))
        _add_attributes(container, service, role, variant, names_pod)
        if role == "predictor":
            _configure_server(container, pod.server_type, settings[_ENDPOINT], service.name)
    return replace(pod, containers=tuple(containers))


def remove(container: Raw) -> Raw:
    """Return a container without the variables and arguments that configure tracing."""
    env = [
        variable
        for variable in list_items(container, "env")
        if not str(variable.get("name")).startswith(("OTEL_", _MLSERVER_VARIABLE))
    ]
    flags = {_VLLM_ENDPOINT, _VLLM_DETAILS, _TRITON_FLAG}
    args = strategic_merge.drop_flags(get_list(container, "args"), flags)
    return {**container, "env": env, "args": args}


def _add_attributes(
    container: editing.Container,
    service: InferenceService,
    role: str,
    variant: str,
    names_pod: bool,
) -> None:
    attributes = {"k8s.namespace.name": service.namespace}
    for attribute, name, field in _POD_ATTRIBUTES if names_pod else ():
        source = {"fieldRef": {"apiVersion": "v1", "fieldPath": field}}
        editing.add_named(container, "env", {"name": name, "valueFrom": source})
        attributes[attribute] = f"$({name})"
    attributes |= {"isvc.name": service.name, "isvc.component": role}
    if variant:
        attributes["isvc.predictor.variant"] = variant
    text = ",".join(f"{key}={value}" for key, value in attributes.items())
    editing.add_named(container, "env", editing.build_env(_ATTRIBUTES, text))


def _configure_server(
    container: editing.Container, server_type: str, endpoint: str, service: str
) -> None:
    """Configure the servers that do not read OpenTelemetry's variables."""
    flags: dict[str, list[str]] = {}
    if server_type == "mlserver":
        editing.add_named(container, "env", editing.build_env(_MLSERVER_VARIABLE, endpoint))
    elif server_type == "vllmserver":
        flags = {_VLLM_ENDPOINT: [endpoint], _VLLM_DETAILS: ["all"]}
    elif server_type == "tritonserver":
        flags[_TRITON_FLAG] = [
            "mode=opentelemetry",
            f"opentelemetry,url={endpoint}",
            f"opentelemetry,resource=service.name={service}-predictor",
            "level=TIMESTAMPS",
        ]
    for flag, values in flags.items():
        args = get_list(container, "args")
        if not has_argument(args, flag):
            container["args"] = [*args, *(word for value in values for word in (flag, value))]
