"""Find the URL that a change of `pathTemplate` takes from a service, although its host stays."""

from urllib.parse import urlsplit

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import naming
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.guard import hosts
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.sources.kserve.common import configuration


def find_change(before: Replay, after: Replay) -> tuple[str, str] | None:
    """Return the accepted and the new template, if they differ and both settings are valid."""
    try:
        old, new = _read_template(before), _read_template(after)
    except ConfigError:  # the routes stay as they are
        return None
    return (old, new) if old != new else None


def find_lost_hosts(obj: Raw, old: str, new: str) -> frozenset[str]:
    """Return the host of the reported URL, if only the template `old` gives it its path."""
    path = urlsplit(hosts.read_reported_url(obj)).path.rstrip("/")
    try:
        is_lost = bool(path) and _render(obj, old) == path != _render(obj, new)
    except naming.InvalidNameError:  # the routes stay as they are
        return frozenset()
    return hosts.read_reported_host(obj) if is_lost and not is_paused(obj) else frozenset()


def _read_template(view: Replay) -> str:
    try:
        return configuration.load_ingress(Reader(view, view.settings, providers={})).pathTemplate
    finally:
        view.forget_derived_values()


def _render(obj: Raw, template: str) -> str:
    ref = ref_of(obj)
    path = template and naming.render_path(template, name=ref.name, namespace=ref.namespace)
    return path and naming.normalize_path(path).rstrip("/")
