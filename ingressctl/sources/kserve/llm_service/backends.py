"""Build the Services and InferencePools of a service, and outline the pods behind them."""

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.mappings import get_mapping, omit_empty
from ingressctl.api.knative.names import build_child_name
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import DEPLOYMENT, LEGACY_INFERENCE_POOL, SERVICE
from ingressctl.sources.kserve.llm_service import names
from ingressctl.sources.kserve.llm_service.merging import MergedService

_PICKER = "router-scheduler"
_PICKER_PORTS = ("grpc", "grpc-health", "metrics", "zmq")


def build_object(ref: Ref, version: str, labels: Raw, spec: Raw) -> Raw:
    """Return a manifest without an owner."""
    return {
        "apiVersion": f"{ref.group}/{version}".lstrip("/"),
        "kind": ref.kind,
        "metadata": omit_empty(name=ref.name, namespace=ref.namespace, labels=labels),
        "spec": spec,
    }


def build_workload_service(service: MergedService) -> Raw:
    """Return the Service that reaches the model servers without the endpoint picker."""
    scheme = "https" if service.ingress.enableLLMInferenceServiceTLS else "http"
    port = {"name": scheme, "protocol": "TCP", "appProtocol": scheme, "port": names.PORT}
    spec = {
        "selector": names.build_workload_selector(service.ref),
        "ports": [port | {"targetPort": names.PORT}],
    }
    return build_object(names.get_workload_service(service.ref), "v1", {}, spec)


def iter_pool_objects(service: MergedService, *, has_legacy_api: bool) -> Iterator[Raw]:
    """Yield the managed InferencePool, its twin in the older API group and its picker's Service."""
    if not service.has_managed_pool:
        return
    ref, labels = names.get_pool(service.ref), names.build_labels(service.ref, _PICKER)
    spec = {"appProtocol": "http", **get_mapping(service.router, "scheduler", "pool", "spec")}
    if not get_mapping(spec, "selector", "matchLabels"):
        spec["selector"] = {"matchLabels": names.build_workload_selector(service.ref)}
    yield build_object(ref, "v1", labels, spec)
    if has_legacy_api:
        legacy = ref._replace(group=LEGACY_INFERENCE_POOL[0])
        yield build_object(legacy, "v1alpha2", labels, _convert_to_legacy(spec))
    name = get_mapping(spec, "endpointPickerRef").get("name")
    picker = Ref(
        *SERVICE, ref.namespace, name or build_child_name(service.ref.name, "-epp-service")
    )
    yield build_object(picker, "v1", {}, {"selector": labels, "ports": _list_picker_ports(service)})


def _convert_to_legacy(spec: Raw) -> Raw:
    picker = dict(get_mapping(spec, "endpointPickerRef"))
    number = picker.pop("port", {}).get("number")
    return omit_empty(
        selector=spec["selector"]["matchLabels"],
        targetPortNumber=next((port["number"] for port in spec.get("targetPorts", ())), 0),
        extensionRef=picker | omit_empty(portNumber=number),
    )


def _list_picker_containers(service: MergedService) -> list[Raw]:
    return list(get_mapping(service.router, "scheduler", "template").get("containers", ()))


def _list_picker_ports(service: MergedService) -> list[Raw]:
    """Return the ports of the endpoint picker's Service.

    They come from the picker's containers, and not from the port that the pool names.
    """
    ports = {
        port["name"]: port
        for container in _list_picker_containers(service)
        for port in container.get("ports", ())
        if port.get("name") in _PICKER_PORTS
    }
    return [
        {"name": name, "protocol": "TCP", "port": port["containerPort"], "targetPort": name}
        for name, port in sorted(ports.items())
    ]


def iter_workloads(service: MergedService, pool_labels: Mapping[str, str]) -> Iterator[Raw]:
    """Yield Deployments with only the pod labels, and the ports and flags of the picker."""
    ref, spec = service.ref, service.spec
    roles = {"decode": spec, "prefill": spec["prefill"]} if "prefill" in spec else {"both": spec}
    for role, workload in roles.items():
        suffix = "-prefill" if role == "prefill" else ""
        component = "workload" + ("-leader" if "worker" in workload else "") + suffix
        labels = {
            **names.build_labels(ref, component),
            **names.build_workload_selector(ref),
            "llm-d.ai/role": role,
            **workload.get("labels", {}),
            **pool_labels,
        }
        yield _build_deployment(ref, f"-kserve{suffix}", labels, [])
    if service.has_managed_pool:
        labels, containers = names.build_labels(ref, _PICKER), _list_picker_containers(service)
        yield _build_deployment(ref, f"-kserve-{_PICKER}", labels, containers)


def _build_deployment(service: Ref, suffix: str, labels: Raw, containers: list[Raw]) -> Raw:
    ref = Ref(*DEPLOYMENT, service.namespace, build_child_name(service.name, suffix))
    template = {"metadata": {"labels": labels}, "spec": {"containers": containers}}
    return build_object(ref, "v1", {}, {"template": template})
