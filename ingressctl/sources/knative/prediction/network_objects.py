"""Predict what Knative creates for the routes of a Service, Route or DomainMapping.

The Route or DomainMapping reconciler builds the KIngress, and the adapter of its class translates
it. Configurations, Revisions and autoscalers only decide when a revision is ready, so ready
stand-ins replace them. That makes a prediction much cheaper than simulating all of Serving.
"""

from collections.abc import Iterable, Iterator, Sequence
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import ingress_validation, ingresses, keys
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL
from ingressctl.api.records import Record
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    kind_of,
    labels_of,
    owner_of,
    ref_of,
    uid_of,
)
from ingressctl.core import naming
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import CONFIG_MAP, Resource
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.extensions.kingress.adapter import Adapter, Translation, TranslationError
from ingressctl.extensions.serving import resources
from ingressctl.extensions.serving.resources import KINGRESS, REVISION, ROUTE, SERVICE
from ingressctl.sources.knative.common import private_rules, running_release
from ingressctl.sources.knative.common.resolution import TrafficTarget
from ingressctl.sources.knative.domain_mapping import claims, reference
from ingressctl.sources.knative.prediction import traffic

if TYPE_CHECKING:
    from ingressctl.extensions.graph_privacy import publication
    from ingressctl.sources.knative.common import child_ingress
    from ingressctl.sources.knative.domain_mapping import reconcile as mapping_reconciler
    from ingressctl.sources.knative.route import reconcile as route_reconciler
else:
    route_reconciler = DeferredModule("ingressctl.sources.knative.route.reconcile")
    mapping_reconciler = DeferredModule("ingressctl.sources.knative.domain_mapping.reconcile")
    publication = DeferredModule("ingressctl.extensions.graph_privacy.publication")
    child_ingress = DeferredModule("ingressctl.sources.knative.common.child_ingress")

_ANY_TIME = datetime.fromtimestamp(0, UTC)
"""Only rollouts depend on the time, and a prediction shows their end."""
_READY = {"conditions": [{"type": "Ready", "status": "True"}]}


class Prediction(Record):
    """The objects that Knative would have for one Service or DomainMapping."""

    ingress: Raw | None = None
    routing: tuple[Raw, ...] = ()
    """The adapter's objects. They replace those that a stored KIngress owns."""
    related: tuple[Raw, ...] = ()
    """The Route and the Services, which are needed only if the snapshot lacks them."""
    failure: str = ""
    """Why Knative would serve nothing."""
    unknown: str = ""
    """Why the routes cannot be predicted."""
    findings: tuple[Finding, ...] = ()


def list_sources(reader: Reader) -> list[Raw]:
    """Return the Routes that users wrote, the Knative Services and the DomainMappings.

    The Routes come first, so that a revision's own Service replaces their stand-in for it.
    """
    routes = (
        obj
        for obj in reader.list(ROUTE.identity)
        if not controller_of(obj)
        and not reader.exists(Ref(*resources.KSERVICE.identity, *ref_of(obj)[2:]))
    )
    kinds = (resources.KSERVICE.identity, resources.DOMAIN_MAPPING.identity)
    return [*routes, *(obj for kind in kinds for obj in reader.list(kind))]


def find_provider(source: Raw, reader: Reader) -> str:
    """Return the provider whose adapter would serve an object, or "" if there is none."""
    stored = reader.get(get_ingress_ref(source)) or {}
    try:
        configured = classes.find_configured(source, reader)
    except configmaps.ConfigError:
        configured = ""
    name = configured or classes.select_default(ingresses.get_class(stored), None)
    return adapter_registry.find_class_translator(name, reader)


def is_served(source: Raw, reader: Reader) -> bool:
    """Return whether a known ingressctl controller serves an object's ingress class."""
    if not reader.settings.ingress_classes:
        return False
    return find_provider(source, reader) in adapter_registry.list_enabled_adapters(reader)


def is_direct_mapping(source: Raw, reader: Reader) -> bool:
    """Return whether an object is a DomainMapping whose routes change with those of its target."""
    is_mapping = kind_of(source) == resources.DOMAIN_MAPPING.identity
    return is_mapping and reference.is_direct(source, reader)


def get_ingress_ref(source: Raw) -> Ref:
    """Return the KIngress of a Service or DomainMapping."""
    return Ref(*KINGRESS.identity, ref_of(source).namespace, child_ingress.get_name(source))


def predict(source: Raw, reader: Reader) -> Prediction:
    """Return the objects of a Service or DomainMapping once its revisions are ready."""
    if kind_of(source) == resources.DOMAIN_MAPPING.identity:
        return _predict_mapping(source, reader)
    # Which revisions are ready depends on the settings, so the targets are part of the key.
    targets = traffic.resolve_targets(source, reader=reader)
    if not targets:
        return Prediction()
    key = ("knative prediction", ref_of(source), targets)
    return reader.derived(key, lambda inner: _predict_service(source, targets, inner))


def _predict_service(service: Raw, targets: Sequence[TrafficTarget], reader: Reader) -> Prediction:
    """Run the Route reconciler on ready stand-ins for the revisions, and translate its result."""
    route = _build_route(service, targets, reader)
    revisions = [_build_revision(service, target) for target in targets]
    inputs = (*revisions, *_list_private_placeholders(route, reader))
    outcome = route_reconciler.reconcile(route, reader=_isolate(inputs, reader), now=_ANY_TIME)
    backends = [_build_revision_service(service, target) for target in targets]
    return _translate(service, outcome, (route, *backends), reader)


def _predict_mapping(mapping: Raw, reader: Reader) -> Prediction:
    """Predict a DomainMapping's objects.

    A claim or a target that the input lacks is assumed to exist, because other checks report it.
    """
    ref, target = ref_of(mapping), reference.get_target(mapping)
    if not target.name or claims.find_holder(ref.name, reader) not in (None, "", ref.namespace):
        return Prediction()
    claim = {
        **_build_object(resources.DOMAIN_CLAIM, "", ref.name),
        "spec": {"namespace": ref.namespace},
    }
    host = naming.internal_host(target.name, target.namespace, reader.settings.cluster_domain)
    address = get_mapping((reader.get(target) or {}).get("status"), "address")
    addressable = {
        "apiVersion": f"{target.group}/v1".removeprefix("/"),
        "kind": target.kind,
        "metadata": {"name": target.name, "namespace": target.namespace},
        "status": {"address": {"url": address.get("url") or f"http://{host}"}},
    }
    controller = reader.get(running_release.get_controller_ref(reader.settings))
    inputs: list[Raw] = [claim, addressable, *filter(None, [controller])]
    copied = Prediction()
    if reference.is_direct(mapping, reader):
        source = reader.get(target._replace(kind=resources.KSERVICE.kind)) or reader.get(target)
        copied = predict(source, reader) if source else copied
        ingress = copied.ingress or reader.get(get_ingress_ref(addressable))
        if ingress is None:
            return Prediction(unknown=f"it copies the routes of {target}, which are not known")
        inputs += (ingress, *_list_private_placeholders(addressable, reader))
    outcome = mapping_reconciler.reconcile(mapping, reader=_isolate(inputs, reader), now=_ANY_TIME)
    return _translate(mapping, outcome, copied.related, reader)


def _translate(source: Raw, outcome: Outcome, related: Sequence[Raw], reader: Reader) -> Prediction:
    """Give the KIngress among a reconciler's children to the adapter of its class."""
    children = [child.body for child in outcome.children]
    ingress = next((obj for obj in children if kind_of(obj) == KINGRESS.identity), None)
    if outcome.errors or ingress is None:
        failure = "; ".join(error.message for error in outcome.errors)
        return Prediction(failure=failure, findings=outcome.findings)
    ingress = _continue_stored(ingress, source, reader)
    name = ingresses.get_class(ingress)
    provider = adapter_registry.find_class_translator(name, reader)
    adapter = adapter_registry.list_adapters(reader.providers).get(provider)
    if adapter is None:
        return Prediction(unknown=f"ingress class {name} is not evaluated")
    missing = [obj for obj in related if not reader.exists(ref_of(obj))]
    try:
        translation = _run_adapter(adapter, ingress, missing, reader)
    except (TranslationError, configmaps.ConfigError, ingresses.IngressTypeError) as error:
        return Prediction(failure=str(error))
    placeholders = (obj for obj in children if kind_of(obj) == SERVICE.identity)
    shared = translation.shared
    return Prediction(
        ingress,
        (*translation.objects, *shared.edits, *(item.body for item in shared.objects)),
        (*missing, *(_point_at_gateway(obj, translation) for obj in placeholders)),
        failure=str(translation.error or ""),
        findings=outcome.findings,
    )


def _run_adapter(adapter: Adapter, obj: Raw, missing: Sequence[Raw], reader: Reader) -> Translation:
    """Translate a KIngress as if every probe had passed. Raises what the adapter raises."""
    ingress = ingresses.parse(obj)
    if first_problem := next(iter(ingress_validation.validate(ingress)), None):
        path, problem = first_problem
        raise TranslationError("InvalidSpec", f"{path}: {problem}")
    ready = reader.assuming_ready()
    try:
        return adapter.translate(ingress, reader=ready, has_passed=lambda *_: True)
    except TranslationError:
        # Few adapters read the backends, and a reader with more objects caches no configuration.
        return adapter.translate(ingress, reader=ready.over(missing), has_passed=lambda *_: True)


def _continue_stored(ingress: Raw, source: Raw, reader: Reader) -> Raw:
    """Give the KIngress the UID of the stored one, and its class unless another is configured."""
    stored = reader.get(ref_of(ingress))
    if stored is None:
        return ingress
    name = child_ingress.select_class(source, stored, reader)
    annotations = {**annotations_of(ingress), ingresses.CLASS_ANNOTATION: name}
    metadata = {**ingress["metadata"], "annotations": annotations, "uid": uid_of(stored)}
    return {**ingress, "metadata": metadata}


def _isolate(inputs: Iterable[Raw], reader: Reader) -> Reader:
    """Return a reader of the configuration and `inputs`, which hides the stored children."""
    settings = reader.settings
    kserve = reader.get(Ref(*CONFIG_MAP, settings.config_namespace, configmaps.NAME))
    config = (*reader.list(CONFIG_MAP, settings.knative_namespace), *filter(None, [kserve]))
    snapshot = Snapshot.of((*config, *inputs))
    return Reader(snapshot, reader.assuming_ready().settings, providers=reader.providers)


def _build_route(service: Raw, targets: Iterable[TrafficTarget], reader: Reader) -> Raw:
    """Return a Service's Route, or a user's own Route, pinned to the resolved revisions."""
    entries = [
        {"revisionName": target.revision, "percent": target.percent, "tag": target.tag}
        for target in targets
    ]
    ref = ref_of(service)
    if ref.group_kind == ROUTE.identity:
        return {**service, "spec": {"traffic": entries}, "status": {}}
    route = _build_object(ROUTE, ref.namespace, ref.name)
    stored_ingress = reader.get(get_ingress_ref(service)) or {}
    stored_route = controller_of(stored_ingress) or {}
    labels = {**labels_of(service), keys.SERVICE: ref.name}
    # As the network layer, ingressctl also reads the labels that KServe does not pass on.
    if is_served(service, reader) and (
        private_rules.has_own_privacy(service, reader)
        or publication.has_private_parent(service, reader)
    ):
        labels[keys.VISIBILITY] = CLUSTER_LOCAL
    route["metadata"] |= {
        # Certificates and their Secrets are named after the UID.
        "uid": stored_route.get("uid", ""),
        "labels": labels,
        "annotations": annotations_of(service),
        "ownerReferences": [owner_of(service).reference()],
    }
    return {**route, "spec": {"traffic": entries}}


def _build_revision(service: Raw, target: TrafficTarget) -> Raw:
    ref = ref_of(service)
    revision = _build_object(REVISION, ref.namespace, target.revision)
    revision["metadata"]["labels"] = {keys.SERVICE: ref.name}
    ports = [{"name": "h2c"}] if target.is_h2c else []
    return {**revision, "spec": {"containers": [{"ports": ports}]}, "status": _READY}


def _build_revision_service(service: Raw, target: TrafficTarget) -> Raw:
    backend = _build_object(SERVICE, ref_of(service).namespace, target.revision)
    backend["metadata"]["ownerReferences"] = [owner_of(service).reference()]
    plain = {"name": "http", "port": traffic.HTTP1_PORT}
    if target.is_h2c:
        plain = {"name": "http2", "port": traffic.H2C_PORT, "appProtocol": "kubernetes.io/h2c"}
    return {**backend, "spec": {"ports": [plain, {"name": "https", "port": 443}]}}


def _list_private_placeholders(route: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the placeholder Services that a user has labeled to make a tag cluster-local."""
    ref, owners = ref_of(route), [owner_of(route).reference()]
    for obj in reader.list(SERVICE.identity, ref.namespace, {keys.ROUTE: ref.name}):
        if labels_of(obj).get(keys.VISIBILITY):
            yield {**obj, "metadata": {**obj["metadata"], "ownerReferences": owners}}


def _point_at_gateway(placeholder: Raw, translation: Translation) -> Raw:
    """Return a placeholder as it is once the KIngress has reported its gateway."""
    host = translation.private.domain_internal or translation.public.domain_internal
    return {**placeholder, "spec": {**placeholder["spec"], "externalName": host}}


def _build_object(resource: Resource, namespace: str, name: str) -> dict[str, Any]:
    return {
        "apiVersion": resource.api_version(resource.versions[0]),
        "kind": resource.kind,
        "metadata": {"name": name, "namespace": namespace},
    }
