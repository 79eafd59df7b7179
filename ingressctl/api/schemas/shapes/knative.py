"""The shapes of Knative's kinds."""

from ingressctl.api.schemas.shapes.kubernetes import (
    Address,
    Condition,
    ContainerPort,
    JsonObject,
    Metadata,
    Number,
    ObjectShape,
    Resources,
    Shape,
    Text,
)


class TrafficTarget(Shape):
    tag: Text = None
    revisionName: Text = None
    configurationName: Text = None
    latestRevision: bool | None = None
    percent: Number = None
    url: Text = None


class RevisionContainer(Shape):
    ports: list[ContainerPort] | None = None


class RevisionSpec(Shape):
    containers: list[RevisionContainer] | None = None
    timeoutSeconds: Number = None


class RevisionTemplate(Shape):
    metadata: Metadata | None = None
    spec: RevisionSpec | None = None


class ProbeHandler(Shape):
    httpHeaders: list[JsonObject] | None = None


class Probe(Shape):
    httpGet: ProbeHandler | None = None
    tcpSocket: ProbeHandler | None = None
    grpc: ProbeHandler | None = None


class DeployedContainer(RevisionContainer):
    name: Text = None
    image: Text = None
    env: list[JsonObject] | None = None
    resources: Resources | None = None
    volumeMounts: list[JsonObject] | None = None
    startupProbe: Probe | None = None
    livenessProbe: Probe | None = None
    readinessProbe: Probe | None = None


class NamedItem(Shape):
    name: Text = None


class DeployedRevisionSpec(Shape):
    """Stricter than a template, whose containers are only copied."""

    containers: list[DeployedContainer] | None = None
    initContainers: list[DeployedContainer] | None = None
    imagePullSecrets: list[NamedItem] | None = None
    volumes: list[JsonObject] | None = None
    serviceAccountName: Text = None
    timeoutSeconds: Number = None


class PinnedImage(NamedItem):
    imageDigest: Text = None


class RevisionStatus(Shape):
    containerStatuses: list[PinnedImage] | None = None
    initContainerStatuses: list[PinnedImage] | None = None


class Revision(ObjectShape):
    spec: DeployedRevisionSpec | None = None
    status: RevisionStatus | None = None


class KServiceSpec(Shape):
    template: RevisionTemplate | None = None
    traffic: list[TrafficTarget] | None = None


class KServiceStatus(Shape):
    conditions: list[Condition] | None = None
    latestReadyRevisionName: Text = None
    latestCreatedRevisionName: Text = None
    traffic: list[TrafficTarget] | None = None
    url: Text = None
    address: Address | None = None
    observedGeneration: Number = None


class KService(ObjectShape):
    spec: KServiceSpec | None = None
    status: KServiceStatus | None = None


class KnativeStatus(Shape):
    conditions: list[Condition] | None = None


class LoadBalancer(Shape):
    ingress: list[JsonObject] | None = None


class KIngressStatus(KnativeStatus):
    privateLoadBalancer: LoadBalancer | None = None
    publicLoadBalancer: LoadBalancer | None = None


class KIngress(ObjectShape):
    """The reconciler checks the spec, so that it can report errors in the status."""

    status: KIngressStatus | None = None


class ObjectReference(NamedItem):
    apiVersion: Text = None
    kind: Text = None
    namespace: Text = None


class SecretReference(Shape):
    secretName: Text = None


class DomainMappingSpec(Shape):
    ref: ObjectReference | None = None
    tls: SecretReference | None = None


class DomainMapping(ObjectShape):
    spec: DomainMappingSpec | None = None


class DomainClaim(ObjectShape):
    spec: JsonObject | None = None


class CertificateSpec(SecretReference):
    dnsNames: list[str] | None = None


class Challenge(Shape):
    url: Text = None


class CertificateStatus(KnativeStatus):
    http01Challenges: list[Challenge] | None = None


class Certificate(ObjectShape):
    spec: CertificateSpec | None = None
    status: CertificateStatus | None = None


class PodAutoscalerSpec(Shape):
    scaleTargetRef: ObjectReference | None = None
    containerConcurrency: Number = None
    protocolType: Text = None


class PodAutoscalerStatus(KnativeStatus):
    actualScale: Number = None
    desiredScale: Number = None


class PodAutoscaler(ObjectShape):
    spec: PodAutoscalerSpec | None = None
    status: PodAutoscalerStatus | None = None


class KnativeMetric(ObjectShape):
    spec: JsonObject | None = None
    status: KnativeStatus | None = None


class ServerlessServiceSpec(Shape):
    objectRef: ObjectReference | None = None
    numActivators: Number = None
    protocolType: Text = None


class ServerlessService(ObjectShape):
    spec: ServerlessServiceSpec | None = None
    status: KnativeStatus | None = None
