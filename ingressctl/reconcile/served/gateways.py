"""Keep an owner's public hosts at the gateways that its annotation or tenant policy selects.

Sources attach the desired routes to those gateways. This moves the retained ones too, takes the
public hosts from Knative, which knows nothing of the choice, and enforces an invalid choice.

Under a tenant's `allowedGateways`, a service without the annotation gets the default gateways that
are allowed. If no default is allowed, it gets all the allowed ones. The limit applies to
InferenceServices and graphs, not to Knative Services or routes that tenants write themselves.
`Ready` does not wait for Istio to load a route at an added gateway.
"""

from collections.abc import Iterator

from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.model import Route
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.source.gateway_choice import GatewayChoice
from ingressctl.extensions.kingress import classes
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api.knative import config as gateway_api_config
from ingressctl.providers.istio.knative import config as istio_config
from ingressctl.reconcile.served import access, domains, visibility
from ingressctl.reconcile.served.state import Served


def restrict(served: Served, reader: Reader) -> Served:
    """Remove the owner from every public gateway that is not chosen."""
    find_allowed = served.source and served.source.restrictions.find_allowed_gateways
    if not find_allowed or cluster_local.is_marked_private(served.obj):
        return served
    choice = find_allowed(served.obj, reader)
    if choice is None:
        return served
    served = _restrict_knative(replace(served, choice=choice), choice, reader)
    if "routes" not in reader.settings.write:
        return served
    if choice.obstacle is None:
        return _move_stored_routes(served, choice, reader)
    served = served.map_routes(Route.drop_public_groups)
    outcome = access.add_findings(served.outcome, [choice.obstacle], has_url=False)
    return replace(served, outcome=outcome, is_withdrawn=True)


def _move_stored_routes(served: Served, choice: GatewayChoice, reader: Reader) -> Served:
    """Edit the retained route objects in place, because the desired backends may not exist yet."""
    edited, misplaced, deleted = dict(served.edited), set(), []
    for stored in served.list_objects(reader):
        ref, route_format = ref_of(stored), get_format(stored, reader.providers)
        if not route_format.is_exposed(stored, reader.settings.cluster_domain):
            continue
        current = edited.get(ref, stored)
        spec = route_format.move_to_gateways(current, choice.names, choice.local)
        if spec == current.get("spec"):
            continue
        misplaced.add(ref)
        if spec is None:  # it belongs to a previous provider, such as an Ingress
            deleted.append(ref)
        elif served.outcome.keep.retains(ref):
            edited[ref] = domains.build_apply_body(stored, spec)
    served = served.exclude(deleted) if deleted else served
    return replace(served, edited=edited, misplaced=served.misplaced | misplaced)


def _restrict_knative(served: Served, choice: GatewayChoice, reader: Reader) -> Served:
    """Make the owner's Knative Services cluster-local, or report where they stay public."""
    obj, outcome = served.obj, served.outcome
    if "workloads" not in reader.settings.write:
        services = access.list_public_knative_services(obj, outcome, reader)
        found = (
            item for service in services for item in _check(service, ref_of(obj), choice, reader)
        )
        return served.with_outcome(findings=(*outcome.findings, *found))
    return replace(served, outcome=visibility.make_private(obj, outcome, reader))


def _check(service: Raw, owner: Ref, choice: GatewayChoice, reader: Reader) -> Iterator[Finding]:
    try:
        used = _list_knative_gateways(service, reader)
    except ConfigError:  # Knative writes no route then, and another finding reports it
        return
    if others := [gateway for gateway in used if gateway not in choice.names]:
        yield Finding.of(
            codes.KNATIVE_IGNORES_GATEWAY_CHOICE,
            owner,
            name=ref_of(service).name,
            gateway=others[0],
        )


def _list_knative_gateways(service: Raw, reader: Reader) -> list[str]:
    """Return the public gateways that Knative's adapter uses. Raises ConfigError."""
    name = classes.find_configured(service, reader) or classes.select_default("", None)
    if name == ingresses.expand_class("istio"):
        selected = istio_config.load(reader).select(labels_of(service))
        return [gateway.name for gateway in selected.external]
    if name == ingresses.expand_class("gateway-api"):
        return [gateway_api_config.load(reader).public.entry.name]
    return [f"the gateway of ingress class {name}"]
