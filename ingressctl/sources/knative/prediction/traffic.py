"""Resolve the traffic of a Knative Service, and route it where Envoy is used without a KIngress.

The Route reconciler's builders run on stand-ins for the Service's children, so that the envoy
provider can reach a revision when ingressctl does not run Serving. An up-to-date status.traffic
takes precedence over spec.traffic, and is the only place where rollouts appear.
"""

from collections.abc import Iterable, Mapping
from functools import partial
from typing import TYPE_CHECKING

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.knative.admission import defaulting
from ingressctl.api.knative.names import predict_latest_revision
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, owner_of, ref_of
from ingressctl.core import model
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import KNATIVE_CONFIGURATION, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.routing import knative_gateways
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.status import conditions
from ingressctl.sources.knative.common import resolution
from ingressctl.sources.knative.common.private_rules import TAG_HEADER
from ingressctl.sources.knative.common.resolution import TrafficTarget

if TYPE_CHECKING:
    from ingressctl.sources.knative.route import kingress
else:
    kingress = DeferredModule("ingressctl.sources.knative.route.kingress")

HTTP1_PORT, H2C_PORT = 80, 81


def build_route(obj: Raw, *, reader: Reader) -> model.Route | None:
    """Return the route of a Knative Service, or None if it has no revision yet.

    Raises InvalidNameError or ConfigError.
    """
    # Pinning the targets keeps the shares of a rollout, which status.traffic lists separately.
    targets = [replace(target, is_latest=False) for target in resolve_targets(obj, reader=reader)]
    if not targets or is_known_to_be_unserved(obj, reader):
        return None
    ref, traffic = ref_of(obj), kingress.plan_traffic(obj, targets, reader)
    tags = {
        host: tag for tag, names in traffic.hosts.items() for host in (*names.local, names.public)
    }
    converter = _RuleConverter(ref, targets, knative_gateways.find(reader))
    rules = kingress.build_spec(drop_annotations(obj), traffic, reader)["rules"]
    groups = tuple(converter.build_group(rule, tags[rule["hosts"][0]]) for rule in rules)
    return model.Route(ref._replace(name=get_route_name(ref)), owner_of(obj), groups)


def is_known_to_be_unserved(obj: Raw, reader: Reader) -> bool:
    """Return whether Serving's own reconcilers have run on an object and created no KIngress."""
    settings = reader.settings
    if not settings.replaces_serving or not obj.get("status") or settings.is_predicted(obj):
        return False
    return not reader.exists(Ref(*ingresses.KIND, *ref_of(obj)[2:]))


def drop_annotations(obj: Raw) -> Raw:
    """Return the object without annotations, so that only Envoy's settings decide on redirects."""
    return {**obj, "metadata": {**obj["metadata"], "annotations": {}}}


def get_route_name(service: Ref) -> str:
    """Return the name that net-istio gives the Service's ingress VirtualService."""
    return f"{service.name}-ingress"


def resolve_targets(obj: Raw, *, reader: Reader) -> tuple[TrafficTarget, ...]:
    """Resolve the targets of a Service or Route to revisions, skipping those that have none."""
    if kind_of(obj) == KNATIVE_ROUTE:
        find = partial(_predict_route_target, ref_of(obj).namespace, reader)
        return resolution.resolve(list_items(get_spec(obj), "traffic"), find).targets
    status, meta = obj.get("status") or {}, obj.get("metadata") or {}
    served = status.get("traffic") or ()
    # Without a generation, nothing shows that the status belongs to this spec.
    is_current = "generation" in meta and is_observed(obj)
    is_refused = conditions.get_status(status, "RoutesReady") == "False"
    desired = defaulting.default_service_traffic(get_spec(route_pins.apply(obj)))
    entries = (
        {**entry, "configurationName": ref_of(obj).name}
        for entry in (served if is_current and (served or is_refused) else desired)
    )
    return resolution.resolve(entries, partial(_predict_child, obj, reader)).targets


def _predict_route_target(namespace: str, reader: Reader, kind: Kind, name: str) -> Raw:
    """Predict the target of a user's own Route. One that the input lacks may still exist."""
    parent = name if kind == KNATIVE_CONFIGURATION else name.rpartition("-")[0]
    refs = (Ref(*item, namespace, parent) for item in (KNATIVE_SERVICE, KNATIVE_CONFIGURATION))
    unknown = {"metadata": {"name": parent, "namespace": namespace}}
    owner = next(filter(None, map(reader.get, refs)), unknown)
    return _predict_child(owner, reader.assuming_ready(), kind, name)


def _predict_child(service: Raw, reader: Reader, kind: Kind, name: str) -> Raw:
    """Predict a Service's Configuration or Revision, which snapshots rarely include."""
    if kind == KNATIVE_CONFIGURATION:
        return {
            "status": {"latestReadyRevisionName": get_latest_ready_revision(service, reader=reader)}
        }
    stored = reader.get(Ref(*kind, ref_of(service).namespace, name)) or {}
    template = get_spec(service).get("template") or {}
    return {
        "spec": stored.get("spec") or template.get("spec"),
        "status": {"conditions": [{"type": "Ready", "status": "True"}]},
    }


def get_latest_ready_revision(obj: Raw, *, reader: Reader) -> str:
    """Return the latest ready revision from status, or a predicted one if assumed ready."""
    name = str((obj.get("status") or {}).get("latestReadyRevisionName") or "")
    assumed = filter(None, (ref_of(obj), controller_ref(obj)))
    if name or not any(map(reader.assumes_ready, assumed)):
        return name
    return predict_latest_revision(obj)


class _RuleConverter:
    """Converts the rules of a Service's KIngress to the route model, keeping their tags."""

    def __init__(
        self,
        service: Ref,
        targets: Iterable[TrafficTarget],
        known: knative_gateways.KnativeGateways,
    ) -> None:
        self._reason = f"traffic of {service}"
        # The envoy provider speaks plain HTTP to revisions, even with system-internal-tls.
        self._ports = {
            target.revision: H2C_PORT if target.is_h2c else HTTP1_PORT for target in targets
        }
        self._public = tuple(model.GatewayRef("gateway", name) for name, _ in known.public)
        local = (model.GatewayRef("gateway", name, reach="local") for name, _ in known.local)
        self._local = (*local, model.MESH)

    def build_group(self, rule: Raw, tag: str) -> model.HostGroup:
        rules = tuple(self._build_rule(path, tag) for path in rule["http"]["paths"])
        full, *short = sorted(rule["hosts"], key=len, reverse=True)
        if rule["visibility"] != ingresses.CLUSTER_LOCAL:
            host = model.Host(full, origin="tag" if tag else "template")
            return model.HostGroup((host,), self._public, rules)
        hosts = (
            model.Host(full, "exact", "local", "internal"),
            *(model.Host(name, "short", "local", "internal") for name in short),
        )
        return model.HostGroup(hosts, self._local, rules)

    def _build_rule(self, path: Raw, host_tag: str) -> model.Rule:
        header_tag = (path.get("headers") or {}).get(TAG_HEADER, {}).get("exact", "")
        match = model.HeaderMatch(TAG_HEADER, "exact", header_tag)
        added: Mapping[str, str] = path.get("appendHeaders") or {}
        tag = header_tag or host_tag
        return model.Rule(
            name=f"tag-{header_tag}" if header_tag else "traffic",
            matches=(model.Match(headers=(match,)),) if header_tag else model.ANY,
            splits=tuple(self._build_split(split, tag) for split in path["splits"]),
            filters=(model.SetHeaders(tuple(added.items())),) if added else (),
            retries=model.Retries(0),
            reason=self._reason,
            tag=tag,
        )

    def _build_split(self, split: Raw, tag: str) -> model.WeightedBackend:
        return model.WeightedBackend(
            model.Service(split["serviceNamespace"], split["serviceName"]),
            self._ports[split["serviceName"]],
            split["percent"],
            tuple(sorted(split["appendHeaders"].items(), reverse=True)),
            "tag" if tag else "revision",
        )
