"""The shapes of the two InferencePool kinds."""

from ingressctl.api.schemas.shapes.kubernetes import Number, ObjectShape, Shape, Text


class Port(Shape):
    number: Number = None


class Picker(Shape):
    group: Text = None
    kind: Text = None
    name: Text = None
    failureMode: Text = None
    port: Port | None = None
    portNumber: Number = None


class PodSelector(Shape):
    matchLabels: dict[str, str] | None = None


class PoolSpec(Shape):
    selector: PodSelector | None = None
    targetPorts: list[Port] | None = None
    endpointPickerRef: Picker | None = None


class Pool(ObjectShape):
    spec: PoolSpec | None = None


class LegacyPoolSpec(Shape):
    selector: dict[str, str] | None = None
    targetPortNumber: Number = None
    extensionRef: Picker | None = None


class LegacyPool(ObjectShape):
    spec: LegacyPoolSpec | None = None
