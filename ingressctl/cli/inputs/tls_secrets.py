"""Read the Secrets that gateways, routes and access policies refer to, and no other Secrets."""

from collections.abc import Iterable, Iterator

from ingressctl.api import dns
from ingressctl.api.formats.network import certificates
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.cli.output.console import Printer
from ingressctl.core.access import policy
from ingressctl.core.kinds import KNATIVE_INGRESS, SECRET
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.checks.infrastructure import tls_listeners
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry

MAX_NAMED_READS = 50
"""Above this number of references, one list of all TLS Secrets replaces the single reads."""


def add_to_baseline(
    baseline: BaseSnapshot,
    inputs: Iterable[Raw],
    flags: options.BaselineFlags,
    settings: Settings,
    printer: Printer,
) -> BaseSnapshot:
    """Return a cluster's snapshot with the Secrets that it or the inputs refer to.

    Secrets count as listed if none of them was forbidden. Raises CommandError.
    """
    from ingressctl.cluster.client.lister import ListRequest

    snapshot = baseline.snapshot.overlay(inputs)
    states = (baseline.snapshot, snapshot)  # an apply keeps the annotations that a file omits
    referenced: list[Ref] = []
    for state in states:
        referenced += tls_listeners.list_referenced_secrets(state, settings)
        referenced += _list_key_secrets(state)
    missing = set(filter(_is_valid, referenced))
    if not missing:
        return baseline
    resource = kinds.BY_IDENTITY[SECRET]
    secrets: list[Raw] = []
    # A KIngress's Secret may also have copies beside its gateways.
    if len(missing) > MAX_NAMED_READS or any(
        get_spec(obj).get("tls") for obj in snapshot.list(KNATIVE_INGRESS)
    ):
        request = ListRequest(resource, field_selector=f"type={certificates.SECRET_TYPE}")
        secrets += cluster_reader.list_objects([request], flags).objects
        missing -= set(map(ref_of, secrets))
    requests = [
        ListRequest(resource, (ref.namespace,), f"metadata.name={ref.name}")
        for ref in sorted(missing)
    ]
    result = cluster_reader.list_objects(requests, flags)
    if result.refused:
        namespaces = ", ".join(sorted({denial.namespace for denial in result.refused}))
        printer.print_denial(f"no permission to read the TLS Secrets in {namespaces}")
    return replace(
        baseline,
        snapshot=baseline.snapshot.overlay((*secrets, *result.objects)),
        listed=baseline.listed if result.refused else baseline.listed | {SECRET},
    )


def _list_key_secrets(snapshot: Snapshot) -> Iterator[Ref]:
    for kind, source in registry.BY_KIND.items():
        for obj in snapshot.list(kind) if source.restrictions.find_protection else ():
            if access := policy.read_declared(obj):
                yield from policy.list_secrets(access)


def _is_valid(ref: Ref) -> bool:
    return not (dns.label_fault(ref.namespace) or dns.subdomain_fault(ref.name))
