"""Check that each pool has an endpoint picker of its own, which the gateway can reach."""

from collections.abc import Iterable, Iterator

from ingressctl.api.inference_pools import Pool
from ingressctl.api.refs import Ref, is_alias
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import service_checks
from ingressctl.plan.explain.checks.pools import uses
from ingressctl.plan.routing import pod_templates


def check(pool: Pool, reader: Reader) -> Iterator[Finding]:
    """Check the picker's Service, its port and its pods."""
    if (picker := pool.picker) is None:
        return
    service, port = reader.get(picker), pool.picker_port
    if service is None:
        is_missing = presence.is_missing(picker, reader, port=port) or _has_workload(pool, reader)
        problem = "does not exist" if is_missing else "is not in the input"
        remedy = f"create that Service, or correct {pool.picker_path}.name"
        yield _report(pool, problem, remedy, reader).lower_if(not is_missing)
    elif is_alias(service):
        remedy = "use a Service that selects the picker's pods"
        yield _report(pool, "is an ExternalName, which gateways refuse", remedy, reader)
    elif service_checks.get_target_port(service, port) is None:
        ports = ", ".join(str(port.get("port")) for port in get_spec(service).get("ports") or ())
        remedy = f"name the picker's gRPC port in {pool.picker_path}; the Service has {ports or 0}"
        yield _report(pool, f"has no port {port}", remedy, reader)
    else:
        yield from service_checks.check(service, port, reader)


def check_sharing(pools: Iterable[Pool], reader: Reader) -> Iterator[Finding]:
    """Report pools that share an endpoint picker, which can watch only one.

    A pool and its copy in the older API group count as one.
    """
    first: dict[tuple[Ref, int], Pool] = {}
    for pool in pools:
        other = first.setdefault((pool.picker, pool.picker_port), pool) if pool.picker else pool
        if other.ref.name != pool.ref.name:
            yield Finding.of(
                codes.PICKER_SHARED,
                *uses.with_owners(reader, pool.ref, other.ref),
                path=pool.picker_path,
                text=f"{pool.ref} and {other.ref} both name {pool.picker}, but a picker knows the "
                "pods of only one pool",
                remedy="run a picker for each pool",
            )


def _has_workload(pool: Pool, reader: Reader) -> bool:
    """Return whether the input has the pods of a pool's picker.

    If it does, it should have the picker's Service too.
    """
    return any(
        (pool.picker and template.ref.name == pool.picker.name)
        or pod_templates.get_flag(template, "pool-name") == pool.ref.name
        for template in pod_templates.list_templates(reader, pool.ref.namespace)
    )


def _report(pool: Pool, problem: str, remedy: str, reader: Reader) -> Finding:
    return Finding.of(
        codes.PICKER_UNREACHABLE,
        *uses.with_owners(reader, pool.ref),
        path=pool.picker_path,
        pool=str(pool.ref),
        picker=str(pool.picker),
        problem=problem,
        remedy=remedy,
    )
