"""Report an edit of a host setting that the services' deployment mode does not read.

KServe builds the hosts of Standard-mode services, and Knative those of Knative-mode services, each
from its own ConfigMaps. Editing the wrong one is valid and changes nothing.
"""

from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import Record
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate.engine import Simulation


class _Setting(Record):
    """A setting that applies to one mode. `value` holds its domains or its template."""

    mode: str
    ref: Ref
    path: str
    name: str
    value: tuple[str, ...]


class _Service(Record):
    ref: Ref
    mode: str
    host: str


def find(overlaid: Overlay, simulation: Simulation, settings: Settings) -> Iterator[Finding]:
    """Yield a finding for each edited setting that leaves out the services of the other mode.

    It is a warning only if an existing setting is edited and no service at all reads it.
    """
    if not any(item.ref[:2] == CONFIG_MAP for item in overlaid.inputs):
        return
    try:
        old, new = (_read_pairs(state, settings) for state in (overlaid.base, overlaid.snapshot))
    except configmaps.ConfigError:  # another finding reports it
        return
    services = list(_iter_services(simulation))
    for before, after in zip(old, new, strict=True):
        # Only a pair in which one setting is edited and the other is not can miss services.
        edited = [setting for setting in after if setting not in before]
        unedited = [setting for setting in after if setting in before]
        if len(edited) != 1:
            continue
        setting, other = edited[0], unedited[0]
        if missed := _list_missed(services, setting, other.mode):
            is_new = overlaid.base.get(setting.ref) is None
            is_read = _is_read(setting, services, overlaid.snapshot)
            yield _report(setting, other, missed).lower_if(is_read or is_new)


def _list_missed(services: list[_Service], setting: _Setting, mode: str) -> list[Ref]:
    """Return the services of a mode that are not already under one of the edited domains."""
    suffixes = tuple(f".{domain}" for domain in setting.value)
    return [
        service.ref
        for service in services
        if service.mode == mode and not f".{service.host}".endswith(suffixes)
    ]


def _is_read(setting: _Setting, services: list[_Service], snapshot: Snapshot) -> bool:
    if setting.mode == "Knative" and snapshot.has_any(KNATIVE_SERVICE):
        return True
    return any(service.mode == setting.mode for service in services)


def _report(setting: _Setting, other: _Setting, missed: list[Ref]) -> Finding:
    first, *rest = missed
    return Finding.of(
        codes.SETTING_FOR_OTHER_MODE,
        setting.ref,
        path=setting.path,
        setting=setting.name,
        mode=other.mode,
        services=f"{first} and {len(rest)} more use" if rest else f"{first} uses",
        alternative=f"{other.name} in {other.ref}",
    )


def _read_pairs(snapshot: Snapshot, settings: Settings) -> list[tuple[_Setting, _Setting]]:
    """Return the domain and the template, each for both modes. Raises ConfigError."""
    kserve = Ref(*CONFIG_MAP, settings.config_namespace, "inferenceservice-config")
    domain = Ref(*CONFIG_MAP, settings.knative_namespace, "config-domain")
    network = Ref(*CONFIG_MAP, settings.knative_namespace, "config-network")

    def read(ref: Ref) -> dict[str, str]:
        data = (snapshot.get(ref) or {}).get("data")
        return {str(key): str(data[key]) for key in data} if isinstance(data, dict) else {}

    ingress = configmaps.parse_ingress(read(kserve).get("ingress"), gateway_optional=True)
    domains = tuple(sorted(read(domain).keys() - {"_example"}))
    template = read(network).get("domain-template", "")
    return [
        (
            _Setting("Standard", kserve, "data.ingress", "ingressDomain", (ingress.ingressDomain,)),
            _Setting("Knative", domain, "data", "the domain", domains),
        ),
        (
            _Setting(
                "Standard", kserve, "data.ingress", "domainTemplate", (ingress.domainTemplate,)
            ),
            _Setting("Knative", network, "data.domain-template", "domain-template", (template,)),
        ),
    ]


def _iter_services(simulation: Simulation) -> Iterator[_Service]:
    """Yield the reconciled objects that have a mode."""
    for step in simulation.steps:
        status = step.outcome.status or {}
        if mode := modes.read_recorded(status):
            yield _Service(step.ref, mode, urlsplit(str(status.get("url") or "")).netloc)
