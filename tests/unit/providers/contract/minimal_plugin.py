"""The plugin of the manual of 0.8.0, which claims no capability and must keep working."""

from ingressctl.api.refs import ref_of
from ingressctl.core.lowering import Limits, lower
from ingressctl.core.model import Match, PathMatch, Service, WeightedBackend
from ingressctl.core.provider import ProviderOutput, Readiness, Traits, concat_outputs, empty_output
from ingressctl.core.table import Table, TableMatch, TableRule, VirtualHost


class MyGateway:
    name = "my_gateway"
    kinds = (("gateway.example.org", "Mapping"),)
    capabilities = frozenset()
    traits = Traits(forwards_to_hop=True)

    def emit(self, routes, *, reads):
        if not routes:
            return empty_output()
        supported, findings = lower(routes, Limits(self.name, self.capabilities, backends=1))
        mappings = tuple(map(build_mapping, supported))
        return ProviderOutput(routes[0].owner, mappings, findings=findings)

    def merge(self, emissions):
        return concat_outputs(emissions)

    def read(self, objects, *, reads):
        mappings = (obj for obj in objects if ref_of(obj).group_kind in self.kinds)
        return Table(self.name, tuple(host for obj in mappings for host in read_mapping(obj)))

    def readiness(self, route, *, reads):
        return Readiness(True)  # a Mapping has no status


def build_mapping(route):
    hosts = {}
    for group in route.groups:
        paths = [build_path(rule, match) for rule in group.rules for match in rule.matches]
        hosts |= {host.name: paths for host in group.hosts}
    metadata = {
        "name": route.ref.name,
        "namespace": route.ref.namespace,
        "ownerReferences": [route.owner.reference()],
    }
    return {
        "apiVersion": "gateway.example.org/v1",
        "kind": "Mapping",
        "metadata": metadata,
        "spec": {"hosts": hosts},
    }


def build_path(rule, match):
    [backend] = rule.splits
    return {
        "prefix": match.path.value if match.path else "/",
        "namespace": backend.target.namespace,
        "service": backend.target.name,
        "port": backend.port,
    }


def read_mapping(obj):
    for host, paths in obj["spec"]["hosts"].items():
        rules = tuple(read_path(obj, path) for path in paths)
        yield VirtualHost(entries=("my-gateway",), hosts=(host,), rules=rules)


def read_path(obj, path):
    match = TableMatch(Match(PathMatch("prefix", path["prefix"])))
    backend = WeightedBackend(Service(path["namespace"], path["service"]), path["port"])
    return TableRule(ref_of(obj), path["prefix"], (match,), (backend,))


provider = MyGateway()
