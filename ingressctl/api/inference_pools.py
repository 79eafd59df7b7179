"""Read an InferencePool of either API group. The object must have passed its shape check."""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kinds import LEGACY_INFERENCE_POOL, SERVICE
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of

PICKER_PORT = 9002
"""The gRPC port of the stock endpoint pickers, and the default of the older API."""


class Pool(Record):
    """Pods among which an endpoint picker chooses. `picker` is None unless it is a Service."""

    ref: Ref
    selector: Mapping[str, str]
    ports: tuple[int, ...]
    picker: Ref | None
    picker_port: int
    fails_open: bool
    """Whether the gateway chooses a pod itself if the picker is unavailable."""

    @property
    def picker_path(self) -> str:
        """The field that names the picker."""
        is_legacy = self.ref.group_kind == LEGACY_INFERENCE_POOL
        return "spec.extensionRef" if is_legacy else "spec.endpointPickerRef"


def parse(obj: Raw) -> Pool:
    """Return the pool, with the defaults of its CRD."""
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    if ref.group_kind == LEGACY_INFERENCE_POOL:
        selector, picker = get_mapping(spec, "selector"), get_mapping(spec, "extensionRef")
        ports, port = [spec.get("targetPortNumber")], picker.get("portNumber")
    else:
        selector = get_mapping(spec.get("selector"), "matchLabels")
        picker = get_mapping(spec, "endpointPickerRef")
        ports = [item.get("number") for item in spec.get("targetPorts") or ()]
        port = get_mapping(picker, "port").get("number")
    is_service = (picker.get("group") or "", picker.get("kind") or SERVICE[1]) == SERVICE
    return Pool(
        ref,
        selector,
        tuple(filter(None, ports)),
        Ref(*SERVICE, ref.namespace, picker["name"]) if is_service and picker.get("name") else None,
        port or PICKER_PORT,
        picker.get("failureMode") == "FailOpen",
    )
