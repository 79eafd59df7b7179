"""Check that a DomainMapping has a claim on its domain, and that its target exists."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref, group_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving.resources import DOMAIN_MAPPING
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.domain_mapping import claims

KIND = DOMAIN_MAPPING.identity


def check_claim(ref: Ref, reader: Reader) -> Finding | None:
    """Report a DomainMapping whose namespace is not known to hold its domain."""
    holder = claims.find_holder(ref.name, reader)
    is_automatic = knative_hosts.load_network_config(reader).creates_claims
    if holder == ref.namespace or (not holder and is_automatic):
        return None
    why = f"it belongs to namespace {holder}" if holder else "none was found"
    return Finding.of(
        codes.DOMAIN_NOT_CLAIMED, ref, host=ref.name, namespace=ref.namespace, why=why
    )


def check_target(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report a DomainMapping whose Knative Service is known to be missing."""
    ref, fields = ref_of(obj), get_spec(obj).get("ref")
    if not isinstance(fields, dict) or not fields.get("name"):
        return
    kind = group_of(str(fields.get("apiVersion") or "")), str(fields.get("kind"))
    target = Ref(*kind, ref.namespace, str(fields["name"]))
    if kind == KNATIVE_SERVICE and presence.is_missing(target, reader):
        backend = f"{target} is not in the input"
        yield Finding.of(
            codes.BACKEND_NOT_IN_INPUT, ref, path="spec.ref", backend=backend, status=404
        ).with_args(service=Ref(*SERVICE, target.namespace, target.name))
