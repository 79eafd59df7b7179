"""The base of all shapes, and the shapes of Kubernetes' own kinds."""

from typing import Any

import msgspec

JsonObject = dict[str, Any]
Number = int | None
Text = str | None


class Shape(msgspec.Struct, gc=False):
    """The base of all shapes. Undeclared fields are not checked."""


class OwnerReference(Shape):
    apiVersion: Text = None
    kind: Text = None
    name: Text = None
    uid: Text = None
    controller: bool | None = None


class Metadata(Shape):
    name: Text = None
    namespace: Text = None
    uid: Text = None
    generation: Number = None
    creationTimestamp: Text = None
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None
    ownerReferences: list[OwnerReference] | None = None
    finalizers: list[str] | None = None


class Condition(Shape):
    type: str
    status: Text = None
    reason: Text = None
    message: Text = None
    observedGeneration: Number = None
    lastTransitionTime: Text = None


class ObjectShape(Shape):
    metadata: Metadata


class ConfigMap(ObjectShape):
    data: dict[str, str] | None = None


class ServicePort(Shape):
    name: Text = None
    port: Number = None
    targetPort: int | str | None = None
    protocol: Text = None
    appProtocol: Text = None


class ServiceSpec(Shape):
    type: Text = None
    clusterIP: Text = None
    externalName: Text = None
    selector: dict[str, str] | None = None
    ports: list[ServicePort] | None = None


class Service(ObjectShape):
    spec: ServiceSpec | None = None


class ContainerPort(Shape):
    containerPort: int
    name: Text = None
    protocol: Text = None


class EnvVar(Shape):
    name: Text = None
    value: Text = None
    valueFrom: JsonObject | None = None


class Container(Shape):
    name: Text = None
    image: Text = None
    command: list[str] | None = None
    args: list[str] | None = None
    env: list[EnvVar] | None = None
    ports: list[ContainerPort] | None = None
    resources: Resources | None = None
    volumeMounts: list[JsonObject] | None = None
    securityContext: JsonObject | None = None
    startupProbe: JsonObject | None = None
    livenessProbe: JsonObject | None = None
    readinessProbe: JsonObject | None = None


class Resources(Shape):
    limits: JsonObject | None = None
    requests: JsonObject | None = None


class DeploymentStrategy(Shape):
    rollingUpdate: JsonObject | None = None


class Address(Shape):
    url: Text = None


class Deployment(ObjectShape):
    spec: DeploymentSpec | None = None
    status: DeploymentStatus | None = None


class DeploymentSpec(Shape):
    replicas: Number = None
    selector: JsonObject | None = None
    template: PodTemplate | None = None


class PodTemplate(Shape):
    metadata: Metadata | None = None
    spec: PodSpec | None = None


class PodSpec(Shape):
    containers: list[PodContainer] | None = None
    initContainers: list[PodContainer] | None = None


class PodContainer(Shape):
    """Looser than `Container`, because a manifest may have placeholders in place of numbers."""

    name: Text = None
    image: Text = None
    args: list[Any] | None = None
    env: list[JsonObject] | None = None
    ports: list[JsonObject] | None = None


class DeploymentStatus(Shape):
    observedGeneration: Number = None
    conditions: list[Condition] | None = None
    availableReplicas: Number = None
    readyReplicas: Number = None
    updatedReplicas: Number = None
    replicas: Number = None


class Autoscaler(ObjectShape):
    spec: JsonObject | None = None


class SelectorExpression(Shape):
    key: str
    operator: str
    values: list[str] | None = None


class Selector(Shape):
    matchLabels: dict[str, str] | None = None
    matchExpressions: list[SelectorExpression] | None = None


class IngressPort(Shape):
    number: Number = None
    name: Text = None


class IngressService(Shape):
    name: Text = None
    port: IngressPort | None = None


class IngressBackend(Shape):
    service: IngressService | None = None
    resource: JsonObject | None = None


class IngressPath(Shape):
    path: Text = None
    pathType: Text = None
    backend: IngressBackend | None = None


class IngressHTTP(Shape):
    paths: list[IngressPath] | None = None


class IngressRule(Shape):
    host: Text = None
    http: IngressHTTP | None = None


class IngressTLS(Shape):
    hosts: list[str] | None = None
    secretName: Text = None


class IngressSpec(Shape):
    ingressClassName: Text = None
    rules: list[IngressRule] | None = None
    tls: list[IngressTLS] | None = None
    defaultBackend: IngressBackend | None = None


class Ingress(ObjectShape):
    spec: IngressSpec | None = None


class Endpoint(Shape):
    addresses: list[str] | None = None
    conditions: dict[str, bool | None] | None = None


class EndpointSlice(ObjectShape):
    endpoints: list[Endpoint] | None = None
    ports: list[ServicePort] | None = None


class EndpointAddress(Shape):
    ip: str


class EndpointSubset(Shape):
    addresses: list[EndpointAddress] | None = None
    ports: list[ServicePort] | None = None


class Endpoints(ObjectShape):
    subsets: list[EndpointSubset] | None = None
