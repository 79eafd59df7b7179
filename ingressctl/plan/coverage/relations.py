"""Find the objects that are related to a model's pods, Services, routes or gateways.

The search starts at the models and follows references by name, so it also works for kinds that
ingressctl does not know. It goes from a backend to the routes that name it, from those to their
gateways, classes and filters, and from all of these to the policies that target or select them. It
never goes from a gateway to its other routes, or from a route to its other backends, which keeps
other applications out.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, combinations

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.plan.coverage import references
from ingressctl.plan.coverage.references import Reference
from ingressctl.plan.manifests import folder_filter

_SERVING_GROUP = re.compile(
    r"serving\.(?:kserve\.io|knative\.dev)|(?:operator|networking\.internal)\.knative\.dev"
    r"|inference\.networking\.(?:x-)?k8s\.io"
)
_MODEL_KINDS = frozenset(
    ("InferenceGraph", "InferencePool", "InferenceService", "LLMInferenceService", "Service")
)
_INERT_GROUP = re.compile(
    r"(?:apiextensions|autoscaling|coordination|node|rbac\.authorization|scheduling|storage)"
    r"\.k8s\.io|autoscaling|batch|policy|keda\.sh|opentelemetry\.io|telemetry\.istio\.io"
    r"|.*(?:monitoring|grafana|victoriametrics|datadoghq).*|.*(?:tekton|eventing\.knative)\.dev"
    r"|(?:sources|messaging|flows)\.knative\.dev|argoproj\.io|velero\.io"
    r"|(?:helm|image|kustomize|notification)\.toolkit\.fluxcd\.io|helm\.cattle\.io"
)
"""Groups that route nothing. `unrendered` covers what the deployers among them install."""
_INERT_KIND = re.compile(
    r"LocalModel.*|KnativeEventing|Event|LimitRange|PersistentVolume.*|Pod|ReplicaSet"
    r"|ResourceQuota|ServiceAccount"
)
_NETWORK_GROUP = re.compile(
    r".*(?:istio\.io|cilium\.io|projectcalico\.org|linkerd\.io|kuma\.io)"
    r"|(?:policy\.)?networking\.k8s\.io"
)
"""Groups whose policies apply to a whole namespace or cluster if they select nothing."""
_ROUTE_KIND = re.compile(r".*(?:Route|Gateway|Class|Entry)|Ingress|VirtualService|DestinationRule")
_WORKLOAD_KINDS = ("DaemonSet", "Deployment", "StatefulSet")
_INSTALLER_KIND = re.compile(r"(?:Git|OCI)Repository|CatalogSource|Subscription|Istio(?:Operator)?")
_PLATFORM_KIND = re.compile(r"DataScienceCluster|DSCInitialization|ServiceMesh.*")
_GENERATED_NAME = re.compile(
    r".+-(?:predictor|transformer|explainer|kserve-[a-z-]+|inference-pool|epp-service)"
    r"(?:-default|-\d{5})?(?:-private)?|(?:knative|cluster)-local-gateway|kourier-internal"
)
"""A Service of KServe or Knative, such as ``iris-predictor-00002-private``."""
_REVISION_SUFFIX = re.compile(r"(?:-\d{5})?(?:-private)?$")
"""The suffix of a revision's Service, as in ``iris-00002-private``."""
_COMPONENT_SUFFIX = re.compile(r"-(?:predictor|transformer|explainer|kserve-workload-svc)$")
_SERVICE_WILDCARD = re.compile(
    r"\*(?:(?:\.cluster)?\.local|(?:[^.]*\.(?P<namespace>[^.]+))?\.svc\..+)?"
)
"""A wildcard over Services, such as ``*``, ``*.local`` or ``*.lab.svc.cluster.local``."""
_MODEL_LABEL = re.compile(r"kserve|knative|llminferenceservice|^component$|^isvc\.")
"""A key or value on a model's pods, such as ``serving.knative.dev/service`` or ``isvc.iris``."""
_GATEWAY_NAME_LABEL = re.compile(r"gateway-name$")
_INGRESS_PODS = re.compile(r"ingress-?gateway|istio-ingress|ingress-nginx|kourier|^activator$")
_PRODUCTS = {
    "agentgateway": r"agentgateway",
    "apisix": r"apisix",
    "cilium": r"cilium",
    "contour": r"contour",
    "envoy": r"envoy-?(?:gateway|proxy)|gateway-helm",
    "haproxy": r"haproxy-?ingress|haproxytech",
    "istio": r"istio",
    "kgateway": r"kgateway",
    "kong": r"\bkong\b",
    "kourier": r"kourier",
    "nginx": r"ingress-nginx|nginx-ingress|nginx-gateway",
    "traefik": r"traefik",
}
"""A pattern for each gateway product, matched against chart, repository and ConfigMap names."""
SERVING_PRODUCT = (
    r"kserve|knative|ingressctl|llm-?d\b|inference-?pool|rhods|rhoai|openshift-ai|opendatahub"
)
ANY_PRODUCT = "|".join((SERVING_PRODUCT, *_PRODUCTS.values()))
_GATEWAY_CONFIG_NAME = re.compile(r"(?:[a-z]+-)*(?:controller|config)|[a-z]+")
"""The form of a gateway's own ConfigMap, such as ``ingress-nginx-controller`` or ``istio``."""
_NAMESPACED_NAME = re.compile(r"(?<![\w./-])([a-z][a-z0-9-]*)/([a-z][a-z0-9-]*)")
"""Captures the parts of ``kserve/kserve-ingress-gateway``, but not those of a URL's path."""
_MESH_NAMESPACE = "istio-system"


class RelatedObjects:
    """The objects of several versions of a cluster that are related to any of its models."""

    def __init__(self, objects: Iterable[Raw]) -> None:
        self.objects = [obj for obj in objects if can_route(ref_of(obj))]
        self._related: dict[str, set[Ref]] = defaultdict(set)
        """The related objects by name."""
        self._dependencies: dict[str, set[Reference]] = defaultdict(set)
        """The dependencies of those objects by name, whether or not they exist."""
        self._namespaces: set[str] = set()
        self._pod_labels: set[tuple[str, str]] = set()
        self._pod_selectors: list[Mapping[str, str]] = []
        self._products: set[str] = set()
        self._models: dict[str, set[str]] = defaultdict(set)
        """The namespaces of the models by name."""
        self._search()

    @property
    def has_models(self) -> bool:
        """Whether any version has a model."""
        return bool(self._models)

    def has(self, ref: Ref) -> bool:
        """Return whether an object is related to a model."""
        return ref in self._related.get(ref.name, ())

    def is_backend(self, reference: Reference) -> bool:
        """Return whether a reference may mean a model, or a Service or route that leads to one."""
        if self.is_generated(reference):
            return True
        return any(
            reference.matches(ref) and ref.kind not in (*_WORKLOAD_KINDS, "Gateway", "Namespace")
            for ref in self._related.get(reference.name, ())
        )

    def is_generated(self, reference: Reference) -> bool:
        """Return whether a name has the form of a Service that KServe or Knative creates."""
        if _GENERATED_NAME.fullmatch(reference.name):
            return True
        # A model and its revisions also have a Service of their own name.
        namespaces = self._models.get(_REVISION_SUFFIX.sub("", reference.name), ())
        return any(
            not namespace or reference.namespace in ("", namespace) for namespace in namespaces
        )

    def find_model(self, name: str, namespace: str) -> Ref | None:
        """Return the model that has a Service of this name in a namespace."""
        stem = _COMPONENT_SUFFIX.sub("", _REVISION_SUFFIX.sub("", name))
        found = (ref for key in (name, stem) for ref in sorted(self._related.get(key, ())))
        return next((ref for ref in found if is_model(ref) and ref.namespace == namespace), None)

    def list_names(self, *kinds: str) -> set[str]:
        """Return the names of the related objects of these kinds, including absent ones."""
        named = (item for found in self._dependencies.values() for item in found)
        related = (ref for found in self._related.values() for ref in found)
        items: Iterable[Ref | Reference] = chain(named, related)
        return {item.name for item in items if item.kind in kinds}

    def names_product(self, text: str) -> bool:
        """Return whether a text names KServe, Knative or a gateway that the models use."""
        patterns = (SERVING_PRODUCT, *(_PRODUCTS[name] for name in sorted(self._products)))
        return bool(re.search("|".join(patterns), text.lower()))

    def _search(self) -> None:
        """Add objects until a pass over the remaining ones finds no more."""
        pending = [(obj, references.list_references(obj)) for obj in self.objects]
        while True:
            rest = []
            for obj, found in pending:
                if self._is_related(obj, found):
                    self._add(obj, found)
                else:
                    rest.append((obj, found))
            if len(rest) == len(pending):
                return
            pending = rest

    def _is_related(self, obj: Raw, found: list[Reference]) -> bool:
        """Return whether an object with these references is related to those found so far."""
        ref = ref_of(obj)
        if _SERVING_GROUP.fullmatch(ref.group) or self.has(ref):
            return True
        # A related object relies on it, as a route does on its Gateway.
        if any(item.matches(ref) for item in self._dependencies.get(ref.name, ())):
            return True
        # It runs the pods that a related Gateway or InferencePool selects.
        if ref.kind in _WORKLOAD_KINDS:
            labels = get_mapping(obj, "spec", "template", "metadata", "labels")
            return any(selector.items() <= labels.items() for selector in self._pod_selectors)
        # Apart from Services, core kinds have no references to follow.
        if not ref.group and ref.kind != "Service":
            return self._is_related_by_name(ref)
        if is_platform(ref):
            return self._is_platform_in_use(obj)
        # It sends requests to a related object, or applies to one.
        return (
            any(map(self._leads_to_model, found))
            or self._selects_pods(obj, found)
            or self._covers_services(obj)
        )

    def _is_platform_in_use(self, obj: Raw) -> bool:
        """Return whether an installer or platform setting concerns a product that models use."""
        ref = ref_of(obj)
        text = f"{ref.kind} {ref.name} {get_text(obj, 'spec', 'url')}"
        # The models of a platform are often kept in other repositories.
        if ref.kind == "Subscription" and re.search(SERVING_PRODUCT, text.lower()):
            return True
        if not self._models:
            return False
        return bool(_PLATFORM_KIND.fullmatch(ref.kind)) or self.names_product(text)

    def _covers_services(self, obj: Raw) -> bool:
        """Return whether a wildcard host, as in a DestinationRule, includes a model's Services."""
        host = _SERVICE_WILDCARD.fullmatch(get_text(obj, "spec", "host"))
        if not (host and self._models):
            return False
        is_near = ref_of(obj).namespace in ("", _MESH_NAMESPACE, *self._namespaces)
        return is_near and host["namespace"] in (None, *self._namespaces)

    def _is_related_by_name(self, ref: Ref) -> bool:
        """Return whether a Namespace, ConfigMap or Endpoints object is related."""
        if ref.kind == "Namespace":
            return ref.name in self._namespaces
        if ref.kind == "ConfigMap":
            return folder_filter.is_routing_config(ref.name) or self._is_gateway_config(ref.name)
        if ref.kind == "Endpoints":
            return self.is_backend(Reference("backend", ref.kind, ref.namespace, ref.name))
        return False

    def _is_gateway_config(self, name: str) -> bool:
        """Return whether a ConfigMap is named like that of a gateway that the models use."""
        if not _GATEWAY_CONFIG_NAME.fullmatch(name):
            return False
        return any(re.search(_PRODUCTS[product], name) for product in self._products)

    def _leads_to_model(self, reference: Reference) -> bool:
        """Return whether a backend or a policy's target is related."""
        if reference.role == "backend":
            return self.is_backend(reference)
        if reference.role == "dependency":
            return False
        # A policy's target may also be a dependency that is absent from the input.
        dependencies = self._dependencies.get(reference.name, ())
        named = (Ref("", item.kind, item.namespace, item.name) for item in dependencies)
        related = (*self._related.get(reference.name, ()), *named)
        return self.is_generated(reference) or any(map(reference.matches, related))

    def _selects_pods(self, obj: Raw, found: list[Reference]) -> bool:
        """Return whether an object may select the pods or routes of a model, or its gateway."""
        ref, selector = ref_of(obj), references.get_selector(obj)
        if _ROUTE_KIND.fullmatch(ref.kind) or any(item.role == "target" for item in found):
            return False
        is_near = not ref.namespace or ref.namespace in self._namespaces
        if get_mapping(obj, "spec").get("targetSelectors"):
            return is_near
        is_mesh_wide = ref.namespace == _MESH_NAMESPACE and "istio" in self._products
        # A gateway's pods may be in any namespace, unlike those of the models.
        if selector and all(map(self._is_gateway_label, selector.items())):
            return True
        if not (is_near or is_mesh_wide):
            return False
        if selector:
            return all(map(self._is_model_label, selector.items()))
        return bool(self._models and _NETWORK_GROUP.fullmatch(ref.group))

    def _is_model_label(self, label: tuple[str, str]) -> bool:
        """Return whether a model's pods may have a label. An empty value stands for any."""
        key, value = label
        if key == "component":
            return value in ("", *COMPONENTS)
        return (
            not value
            or label in self._pod_labels
            or any(map(_MODEL_LABEL.search, label))
            or (key == "app" and self.is_generated(Reference("backend", "", "", value)))
        )

    def _is_gateway_label(self, label: tuple[str, str]) -> bool:
        """Return whether the pods of a related gateway may have a label."""
        key, value = label
        if _GATEWAY_NAME_LABEL.search(key):
            return value in self.list_names("Gateway")
        is_selected = any(label in selector.items() for selector in self._pod_selectors)
        return is_selected or bool(self._models and _INGRESS_PODS.search(value))

    def _add(self, obj: Raw, found: list[Reference]) -> None:
        """Record a related object, and whatever relates further objects to it."""
        ref = ref_of(obj)
        self._related[ref.name].add(ref)
        # Record the namespaces and pods that policies may select.
        if is_model(ref):
            self._models[ref.name].add(ref.namespace)
            self._pod_labels.update(_iter_pod_labels(obj))
        if is_model(ref) or ref.kind.endswith(("Gateway", "Route")):
            self._namespaces.add(ref.namespace)
        if ref.kind in ("Gateway", "InferencePool") and (selector := references.get_selector(obj)):
            self._pod_selectors.append(selector)
        if ref.kind in _WORKLOAD_KINDS:
            return
        # Record what the object relies on.
        if ref.kind == "ConfigMap":
            found = list(_iter_configured_gateways(obj))
        # The Secrets and ConfigMaps of a model's containers do not route.
        needed = [
            item
            for item in found
            if item.role == "dependency" and not (is_model(ref) and _is_container_input(item, obj))
        ]
        for item in needed:
            self._dependencies[item.name].add(item)
            if item.kind == "Gateway":
                self._namespaces.add(item.namespace)
        # Record the gateway products that its group, controller or classes name.
        classes = (item.name for item in needed if item.kind.endswith("Class"))
        spec = get_mapping(obj, "spec")
        text = f"{ref.group} {spec.get('controllerName')} {spec.get('controller')} {[*classes]}"
        text = text.replace("cilium.io", "")  # its policies do not make Cilium the gateway
        self._products.update(name for name in _PRODUCTS if name in text)


def is_model(ref: Ref) -> bool:
    """Return whether an object is a served model, a graph or a pool."""
    return bool(_SERVING_GROUP.fullmatch(ref.group)) and ref.kind in _MODEL_KINDS


def is_platform(ref: Ref) -> bool:
    """Return whether an object may install or configure KServe, Knative or a gateway."""
    return bool(_INSTALLER_KIND.fullmatch(ref.kind) or _PLATFORM_KIND.fullmatch(ref.kind))


def can_route(ref: Ref) -> bool:
    """Return False for a kind that cannot affect a request, whatever it refers to."""
    return not (_INERT_GROUP.fullmatch(ref.group) or _INERT_KIND.fullmatch(ref.kind))


def list_words(text: str) -> set[str]:
    """Return the names in a text, whole and in parts, because a template may add a prefix."""
    split = (word.split("-") for word in set(re.findall(r"[a-z0-9][a-z0-9-]{0,62}", text)))
    return {
        "-".join(parts[start:end])
        for parts in split
        for start, end in combinations(range(len(parts) + 1), 2)
    }


def _is_container_input(reference: Reference, model: Raw) -> bool:
    """Return whether a model's dependency is only an input of its containers."""
    is_annotated = reference.name in get_mapping(model, "metadata", "annotations").values()
    return not is_annotated and ref_of(model).kind not in ("InferencePool", "LLMInferenceService")


def _iter_pod_labels(model: Raw) -> Iterator[tuple[str, str]]:
    """Yield the labels of a model and of its components, which its pods inherit."""
    spec = get_mapping(model, "spec")
    holders = (spec, *spec.values(), get_mapping(spec, "template", "metadata"))
    for labels in (labels_of(model), *(get_mapping(item, "labels") for item in holders)):
        yield from ((str(key), str(value)) for key, value in labels.items())


def _iter_configured_gateways(config_map: Raw) -> Iterator[Reference]:
    """Yield what looks like ``NAMESPACE/NAME`` in KServe's and Knative's ConfigMaps."""
    data = get_mapping(config_map, "data")
    text = " ".join(f"{key} {value}" for key, value in data.items() if key != "_example")
    for namespace, name in _NAMESPACED_NAME.findall(text):
        yield Reference("dependency", "Gateway", namespace, name)
