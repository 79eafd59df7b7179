"""Find the chart's controller Deployments and read their flags."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import get_args

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import kserve_controller
from ingressctl.api.records import replace
from ingressctl.api.refs import MAPPINGS, Raw, annotations_of, kind_of, labels_of, ref_of, uid_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import InstalledController
from ingressctl.core.source.permissions import OBJECTS, Feature
from ingressctl.reconcile.resources import rbac

SECRET_NAMESPACES = "ingressctl.dev/secret-namespaces"
"""The annotation of a controller's Deployment that repeats the chart's list of such namespaces."""

_OPERATIONAL_FLAGS = re.compile(
    r"log-|health-|metrics-|leader-|lease-|mass-change-|prometheus-|resync-|watch-|webhook-|workers"
    r"|xds-|gateway-access-log|gateway-response-metrics|gateway-max-replicas|mesh-proxy-"
    r"|knative-config-maps"
)
"""The flags that cannot change where a request goes."""


def build_labels(component: str) -> dict[str, str]:
    """Return the labels that the chart puts on the objects of a component."""
    return {"app.kubernetes.io/name": "ingressctl", "app.kubernetes.io/component": component}


class _Flags:
    """Command-line flags of any version of `run`, so unknown ones are not an error."""

    def __init__(self, args: Iterable[str]) -> None:
        self._values: dict[str, list[str]] = {}
        name = ""
        for arg in args:
            if arg.startswith("--"):
                name, _, arg = arg[2:].partition("=")  # noqa: PLW2901
                self._values.setdefault(name, [])
            if name and arg:
                self._values[name].append(arg)
                name = ""

    def list_differences(self, other: _Flags) -> list[str]:
        """Return the names of the flags that the other command line sets differently."""
        names = sorted({*self._values, *other._values})
        return [name for name in names if self._values.get(name) != other._values.get(name)]

    def has(self, name: str) -> bool:
        return name in self._values

    def get(self, name: str, default: str = "") -> str:
        return (self._values.get(name) or [default])[-1]

    def split(self, name: str, default: str = "") -> tuple[str, ...]:
        """Return the items of a repeated or comma-separated flag."""
        text = ",".join(self._values.get(name) or [default])
        return tuple(filter(None, map(str.strip, text.split(","))))


def is_controller(obj: Raw) -> bool:
    """Return whether an object is a controller's Deployment."""
    has_labels = build_labels("controller").items() <= labels_of(obj).items()
    return has_labels and kind_of(obj) == DEPLOYMENT


def is_down(deployment: Raw) -> bool:
    """Return whether a stored Deployment is down. One from a file has no UID and no status."""
    available = get_mapping(deployment, "status").get("availableReplicas")
    return bool(uid_of(deployment)) and not available


def find(snapshot: Snapshot) -> tuple[InstalledController, ...]:
    """Return the controllers that the chart installed."""
    deployments = snapshot.list(DEPLOYMENT, None, build_labels("controller"))
    return tuple(parse(obj) for obj in deployments)


def select(
    found: Sequence[InstalledController], namespaces: Collection[str]
) -> Sequence[InstalledController]:
    """Return the controllers that are the likeliest to write the routes of these namespaces."""
    writers = [item for item in found if OBJECTS in item.features] or found
    named = [item for item in writers if not {*namespaces}.isdisjoint(item.namespaces)]
    return named or [item for item in writers if not item.namespaces] or writers


def adopt_run_flags(settings: Settings, controller: InstalledController) -> Settings:
    """Return settings with what only `run` has flags for: its own gateway and its guard."""
    return replace(
        settings,
        has_guard=controller.has_guard,
        has_second_hop=rbac.SECOND_HOP in controller.features,
        has_gateway_sidecar=controller.has_gateway_sidecar,
        gateway_service=controller.gateway_service or settings.gateway_service,
        gateway_internal_service=controller.gateway_internal_service
        or settings.gateway_internal_service,
    )


def adopt_activator(settings: Settings, found: Iterable[InstalledController]) -> Settings:
    """Return settings with the activator of the controller that runs Knative Serving."""
    service = next((item.activator_service for item in found if item.activator_service), "")
    return replace(settings, activator_service=service) if service else settings


def parse(deployment: Raw) -> InstalledController:
    """Read a controller's settings from its Deployment."""
    ref = ref_of(deployment)
    pod = get_mapping(deployment, "spec", "template", "spec")
    flags = _Flags(map(str, _find_container(deployment).get("args", ())))
    providers = flags.split("providers", flags.get("provider"))
    listed = annotations_of(deployment).get(SECRET_NAMESPACES, "").split()
    secret_namespaces = (*flags.split("gateway-tls-namespace"), *listed)
    features = set(_list_features(flags, providers))
    if secret_namespaces:
        features.add(rbac.GATEWAY_TLS)
    return InstalledController(
        ref,
        service_account=pod.get("serviceAccountName") or "default",
        features=frozenset(features),
        providers=providers,
        provider=flags.get("provider"),
        config_namespace=flags.get("config-namespace", ref.namespace),
        namespaces=flags.split("namespace"),
        knative_config_maps=tuple(flags.split("knative-config-maps")),
        tls_namespaces=secret_namespaces,
        reads_cluster_scoped=not (flags.has("namespace") and flags.has("no-cluster-scoped")),
        beside_kserve=bool(flags.get("beside")),
        kserve_release=flags.get("kserve-release"),
        controllers=tuple(map(str.lower, flags.split("controllers"))),
        compat=flags.get("compat", "better"),
        cluster_domain=flags.get("cluster-domain"),
        ingress_classes=frozenset(
            map(ingresses.expand_class, flags.split("knative-ingress-class"))
        ),
        gateway_service=flags.get("gateway-service"),
        gateway_internal_service=flags.get("gateway-internal-service"),
        has_gateway_sidecar=flags.has("gateway-sidecar"),
        has_guard=not flags.has("no-mass-change-guard"),
        activator_service=flags.get("activator-service"),
        self_signed_secret=flags.get("self-signed-secret"),
        has_prometheus=bool(flags.get("prometheus-url"))
        or _may_set_variable(_find_container(deployment), "INGRESSCTL_PROMETHEUS_URL"),
    )


def _may_set_variable(container: Raw, name: str) -> bool:
    names = (item.get("name") for item in get_list(container, "env") if isinstance(item, MAPPINGS))
    return name in names or bool(container.get("envFrom"))


def _find_container(deployment: Raw) -> Raw:
    containers = get_list(get_mapping(deployment, "spec", "template", "spec"), "containers")
    return next((item for item in containers if "run" in get_list(item, "args")), {})


def list_routing_changes(before: Raw, after: Raw) -> list[str]:
    """Name what differs between two versions of a controller and may change its routes."""
    if kserve_controller.may_change_release(before, after):
        return ["release"]
    if not is_controller(after):
        return []
    old, new = map(_find_container, (before, after))
    flags = [_Flags(map(str, container.get("args", ()))) for container in (old, new)]
    names = flags[0].list_differences(flags[1])
    # A prediction assumes that every provider is enabled, and classes have no order.
    if set(flags[0].split("providers")) <= set(flags[1].split("providers")):
        names = [name for name in names if name != "providers"]
    if len({frozenset(side.split("knative-ingress-class")) for side in flags}) == 1:
        names = [name for name in names if name != "knative-ingress-class"]
    image = ["image"] if old.get("image") != new.get("image") else []
    listed = {annotations_of(obj).get(SECRET_NAMESPACES, "") for obj in (before, after)}
    secrets = ["gateway.secretNamespaces"] if len(listed) > 1 else []
    return [
        *image,
        *secrets,
        *(f"--{name}" for name in names if not _OPERATIONAL_FLAGS.match(name)),
    ]


def _list_features(flags: _Flags, providers: Iterable[str]) -> Iterator[Feature]:
    parts = (
        *flags.split("write", "routes"),
        *(["serving"] if flags.has("knative-serving") else []),
    )
    write = frozenset(part for part in get_args(Part) if part in parts)
    yield from rbac.select_features(
        providers=providers,
        write=write,
        knative=not flags.has("no-knative"),
        dry_run=flags.has("dry-run"),
        leader=not flags.has("no-leader-elect"),
        pods=flags.get("webhook-port", "0") != "0" and "workloads" in write,
        ingress_classes=flags.split("knative-ingress-class"),
        llm_services=flags.has("llm-services"),
        second_hop=flags.has("second-hop"),
    )
    if flags.has("webhook-configuration"):
        yield rbac.ISSUES_WEBHOOK_CERTIFICATES
