"""Find the URLs that private services would have, by reconciling public copies of them."""

from collections.abc import Collection, Iterable
from datetime import datetime

from ingressctl.api.access import settings as access
from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import (
    COMPONENTS,
    KSERVE_VISIBILITY,
    OPENSHIFT_AUTH_ANNOTATION,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import visibility_mistakes
from ingressctl.plan.probe import urls
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate import engine
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.routing_state import RoutingState

_AUTHENTICATION = (*access.ANNOTATIONS, OPENSHIFT_AUTH_ANNOTATION)


def find_urls(selected: Iterable[Ref], reader: Reader, now: datetime) -> dict[Ref, list[urls.Url]]:
    """Return the URLs that each service with a private part would have if it were public."""
    services = filter(None, map(reader.get, sorted(selected)))
    copies = [_publish(obj) for obj in services if urls.list_private_parts(obj, reader)]
    if not copies:
        return {}
    # The copies are new objects, because what was generated for the originals is private too.
    refs, providers = frozenset(map(ref_of, copies)), reader.providers
    owned = (ref_of(obj) for obj in reader.snapshot if controller_of(obj))
    generated = [ref for ref in owned if backend_owners.find_root(ref, reader) in refs]
    snapshot = reader.snapshot.overlay(copies, without=generated)
    settings = replace(reader.settings, assume="ready", fresh=reader.settings.fresh | refs)
    simulation = engine.run(snapshot, settings, now=now, providers=providers, only=refs)
    proxy_tables = proxy_routes.build_tables(simulation, settings, providers)
    tables = HostTables(Reader(simulation.snapshot, settings, providers=providers), proxy_tables)
    finder = urls.UrlFinder(RoutingState(tables.build_all(), tables.reader))
    return {ref: finder.find(obj) for ref in refs if (obj := tables.reader.get(ref))}


def _publish(obj: Raw) -> Raw:
    """Return a copy of an object without its visibility and authentication settings.

    A provider that cannot enforce authentication would publish nothing.
    """
    metadata = _omit_visibility(omit_keys(obj["metadata"], "uid"))
    labels = {**get_mapping(metadata, "labels"), KSERVE_VISIBILITY: visibility_mistakes.EXPOSED}
    spec = get_mapping(obj, "spec")
    components = {name: _omit_visibility(spec[name]) for name in COMPONENTS if name in spec}
    return {
        **obj,
        "metadata": _omit({**metadata, "labels": labels}, "annotations", _AUTHENTICATION),
        "spec": {**spec, **components},
        "status": _keep_history(get_mapping(obj, "status")),
    }


def _keep_history(status: Raw) -> Raw:
    """Keep the deployment mode, and the revisions from which the tag `prev` follows."""
    kept = {key: status[key] for key in (modes.STATUS_FIELD,) if key in status}
    for name in get_mapping(status, "components"):
        component = get_mapping(status, "components", name)
        kept.setdefault("components", {})[name] = omit_keys(component, "url", "traffic")
    return kept


def _omit_visibility(holder: Raw) -> Raw:
    for field in ("labels", "annotations"):
        keys = list(filter(visibility_mistakes.has_visibility_name, get_mapping(holder, field)))
        holder = _omit(holder, field, keys)
    return holder


def _omit(holder: Raw, field: str, keys: Collection[str]) -> Raw:
    entries = get_mapping(holder, field)
    return {**holder, field: omit_keys(entries, *keys)} if entries else holder
