"""Build the KIngress of a Route from its resolved targets."""

import json
from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.knative import ingresses, keys, serving_config
from ingressctl.api.kserve import inferenceservices, route_labels
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.controllers import remedies
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.common import child_ingress, private_rules, resolution
from ingressctl.sources.knative.common.child_ingress import NO_TLS, Tls
from ingressctl.sources.knative.common.private_rules import TAG_HEADER
from ingressctl.sources.knative.common.reconciliation import read_config_map
from ingressctl.sources.knative.common.resolution import TrafficTarget
from ingressctl.sources.knative.route import hosts, rollout
from ingressctl.sources.knative.route.hosts import Hosts
from ingressctl.sources.knative.route.rollout import Rollout, Share

_HTTP1_PORT, _H2C_PORT, _TLS_PORT = 80, 81, 443


class Traffic(Record):
    """The targets and hosts of each tag, sorted by tag. The empty tag is the Route itself."""

    targets: Mapping[str, tuple[TrafficTarget, ...]]
    hosts: Mapping[str, Hosts]
    rollout: Rollout


def plan_traffic(route: Raw, targets: Iterable[TrafficTarget], reader: Reader) -> Traffic:
    """Return the traffic after all rollouts have ended. Raises InvalidNameError or ConfigError."""
    by_tag = resolution.group_by_tag(targets)
    tag_hosts = {tag: hosts.resolve(route, tag, reader) for tag in by_tag}
    return Traffic(by_tag, tag_hosts, rollout.build_goal(by_tag))


def build_spec(route: Raw, traffic: Traffic, reader: Reader, tls: Tls = NO_TLS) -> Raw:
    """Return the spec: a cluster-local rule per tag, each followed by its public rule if any.

    Raises HttpOptionError.
    """
    builder = _PathBuilder(route, traffic, reader)
    challenges = child_ingress.group_challenge_paths(tls)
    rules = []
    for tag, names in traffic.hosts.items():
        paths = builder.build_paths(tag, is_public=False)
        rules.append(ingresses.build_rule(names.local, ingresses.CLUSTER_LOCAL, paths))
        if names.public:
            paths = [*challenges.get(names.public, ()), *builder.build_paths(tag, is_public=True)]
            rules.append(ingresses.build_rule([names.public], ingresses.EXTERNAL, paths))
    return child_ingress.build_spec(route, rules, tls, reader)


def build_labels(route: Raw) -> dict[str, str]:
    """Return the labels of the KIngress."""
    ref = ref_of(route)
    return {**labels_of(route), keys.ROUTE: ref.name, keys.ROUTE_NAMESPACE: ref.namespace}


def build_annotations(traffic: Traffic) -> dict[str, str]:
    """Return the annotations that the KIngress has in addition to the Route's."""
    annotations = {rollout.ANNOTATION: traffic.rollout.dump()}
    tag_hosts = {
        tag: [host for host in (names.local[0], names.public) if host]
        for tag, names in traffic.hosts.items()
        if tag
    }
    if tag_hosts:
        annotations[ingresses.TAG_HOSTS_ANNOTATION] = json.dumps(tag_hosts, separators=(",", ":"))
    return annotations


def find_exposed_tags(route: Raw, traffic: Traffic, reader: Reader) -> Iterator[Finding]:
    """Report the cluster-local tags that a request header selects on the public host."""
    host, switch = traffic.hosts[""].public, Switch.HIDE_PRIVATE_TAGS
    if host and not reader.is_enabled(switch) and _has_tag_header_routing(reader):
        for tag, names in traffic.hosts.items():
            if not names.public:
                remedy = remedies.offer(
                    reader.settings.controller,
                    remedies.TURN_ON_SWITCH.fill(name="hide-private-tags"),
                    "disable tag-header-based-routing",
                )
                yield Finding.of(
                    codes.LOCAL_TAG_EXPOSED,
                    ref_of(route),
                    difference=switch,
                    tag=tag,
                    host=host,
                    remedy=remedy,
                )


def _has_tag_header_routing(reader: Reader) -> bool:
    """Return whether a request header can select a tag on the Route's own hosts."""
    features = serving_config.Features(read_config_map(serving_config.FEATURES, reader))
    return features.is_enabled("tag-header-based-routing")


class _PathBuilder:
    """Builds the paths of one KIngress."""

    def __init__(self, route: Raw, traffic: Traffic, reader: Reader) -> None:
        self._route, self._namespace = route, ref_of(route).namespace
        self._traffic, self._reads = traffic, reader
        self._routes_by_header = _has_tag_header_routing(reader)
        self._uses_tls = knative_hosts.load_network_config(reader).internal_tls

    def build_paths(self, tag: str, *, is_public: bool) -> list[Raw]:
        base = self._build_path(tag)
        if not self._routes_by_header:
            return [base] if tag else [*self._iter_model_paths(), base]
        if tag:
            return [{**base, "appendHeaders": {TAG_HEADER: tag}}]
        default = {**base, "appendHeaders": {"Knative-Serving-Default-Route": "true"}}
        return [*self._iter_header_paths(is_public=is_public), default]

    def _iter_model_paths(self) -> Iterator[Raw]:
        """Yield a path for each public tag, if this is the predictor of a service with tags."""
        route, reader = self._route, self._reads
        owner = route_labels.find_owner(route)
        is_predictor = labels_of(route).get("component") == "predictor"
        is_enabled = reader.settings.replaces_serving and reader.is_enabled(Switch.TAG_ROUTING)
        if not (owner and is_predictor and is_enabled):
            return
        annotations = annotations_of(reader.get_manifest(owner) or {})
        if not inferenceservices.is_tag_routing_requested(annotations):
            return
        header = read_tag_header(annotations)
        for tag, names in self._traffic.hosts.items():
            if tag and not private_rules.is_placeholder_private(route, names.service, reader):
                yield {"headers": {header: {"exact": tag}}, **self._build_path(tag)}

    def _iter_header_paths(self, *, is_public: bool) -> Iterator[Raw]:
        hidden = self._list_hidden_tags(is_public=is_public)
        for tag in self._traffic.hosts:
            if tag and tag not in hidden:
                yield {"headers": {TAG_HEADER: {"exact": tag}}, **self._build_path(tag)}

    def _list_hidden_tags(self, *, is_public: bool) -> set[str]:
        """Return the private tags, if a public client's header can arrive at the rule."""
        route, reader, tag_hosts = self._route, self._reads, self._traffic.hosts
        if not reader.is_enabled(Switch.HIDE_PRIVATE_TAGS):
            return set()
        private = {
            tag
            for tag, names in tag_hosts.items()
            if tag and private_rules.is_placeholder_private(route, names.service, reader)
        }
        if is_public or not private:
            return private
        is_forwarded = private_rules.is_header_forwarded(
            route, tag_hosts[""].local, private, reader
        )
        return private if is_forwarded else set()

    def _build_path(self, tag: str) -> Raw:
        splits = [
            self._build_split(target, share)
            for target in self._traffic.targets[tag]
            if target.percent
            for share in self._traffic.rollout.list_shares(tag, target)
        ]
        return {"splits": splits}

    def _build_split(self, target: TrafficTarget, share: Share) -> Raw:
        namespace, name = self._namespace, share.revision_name
        split = ingresses.build_split(namespace, name, self._get_port(target, name), share.percent)
        headers = {"Knative-Serving-Namespace": namespace, "Knative-Serving-Revision": name}
        return {**split, "appendHeaders": headers}

    def _get_port(self, target: TrafficTarget, revision: str) -> int:
        """Return the port of a revision's Service, by its protocol.

        An earlier revision in a rollout may use another protocol than the latest one.
        """
        if self._uses_tls:
            return _TLS_PORT
        ref = Ref(*resolution.REVISION, self._namespace, revision)
        earlier = self._reads.get(ref) if revision != target.revision else None
        is_h2c = resolution.is_h2c(earlier) if earlier else target.is_h2c
        return _H2C_PORT if is_h2c else _HTTP1_PORT
