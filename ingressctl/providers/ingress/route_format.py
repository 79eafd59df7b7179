"""Read and edit a stored Ingress."""

from collections.abc import Iterator, Set

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.access import controller_annotations
from ingressctl.core.kinds import SERVICE
from ingressctl.core.route_format import Backend, RouteFormat, omit_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import host_matches


class IngressFormat(RouteFormat):
    """The format of the Kubernetes Ingress."""

    def list_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return the hosts of the rules."""
        rules = list_items(obj.get("spec"), "rules")
        return tuple(str(rule["host"]) for rule in rules if rule.get("host"))

    def list_backends(self, obj: Raw) -> Iterator[Backend]:
        """Yield the default backend and those of all paths."""
        spec, hosts = get_mapping(obj, "spec"), self.list_hosts(obj)
        paths = (
            path
            for rule in list_items(spec, "rules")
            for path in list_items(rule.get("http"), "paths")
        )
        for backend in (spec.get("defaultBackend"), *(path.get("backend") for path in paths)):
            if name := get_mapping(backend, "service").get("name"):
                yield Backend(Ref(*SERVICE, ref_of(obj).namespace, str(name)), hosts=hosts)

    def serves_https(self, obj: Raw, host: str, reader: Reader) -> bool:
        """Return whether `spec.tls` covers the host, or an annotation names a certificate."""
        entries = list_items(obj.get("spec"), "tls")
        patterns = (pattern for entry in entries for pattern in entry.get("hosts") or ("*",))
        is_covered = any(host_matches(str(pattern), host) for pattern in patterns)
        return is_covered or controller_annotations.has_certificate(annotations_of(obj))

    def remove_backends(self, obj: Raw, names: Set[str], hosts: Set[str]) -> Raw | None:
        """Remove the paths that lead there, and the hosts that lose all their paths."""
        spec = get_mapping(obj, "spec")
        rules: list[Raw] = []
        for rule in list_items(spec, "rules"):
            paths = list_items(rule.get("http"), "paths")
            kept = [
                path for path in paths if get_text(path, "backend", "service", "name") not in names
            ]
            if kept == paths:
                rules.append(rule)
            elif kept:
                rules.append({**rule, "http": {"paths": kept}})
        return {**spec, "rules": rules} if rules else None

    def remove_hosts(self, spec: Raw, removed: Set[str], remaining: str) -> Raw:
        """Remove the hosts' rules, and the hosts from the TLS entries."""
        edited = {key: value for key, value in spec.items() if key != "tls"}
        edited["rules"] = [
            rule for rule in list_items(spec, "rules") if rule.get("host") not in removed
        ]
        entries = (omit_hosts(entry, "hosts", removed) for entry in list_items(spec, "tls"))
        tls = [entry for entry in entries if entry["hosts"]]
        return {**edited, "tls": tls} if tls else edited
