"""The shapes of Envoy Gateway's policies."""

from ingressctl.api.schemas.shapes.kubernetes import JsonObject, ObjectShape, Shape, Text


class TargetRef(Shape):
    kind: Text = None
    name: Text = None
    sectionName: Text = None


class TargetSelector(Shape):
    kind: Text = None
    namespaces: JsonObject | None = None


class HttpTimeouts(Shape):
    requestTimeout: Text = None


class Timeouts(Shape):
    http: HttpTimeouts | None = None


class PathSettings(Shape):
    escapedSlashesAction: Text = None
    disableMergeSlashes: bool | None = None


class HeaderSettings(Shape):
    withUnderscoresAction: Text = None


class PolicySpec(Shape):
    targetRef: TargetRef | None = None
    targetRefs: list[TargetRef] | None = None
    targetSelectors: list[TargetSelector] | None = None
    timeout: Timeouts | None = None
    path: PathSettings | None = None
    headers: HeaderSettings | None = None


class Policy(ObjectShape):
    spec: PolicySpec | None = None
