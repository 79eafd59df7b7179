"""Find the webhook configurations that keep Routes pinned, which outlive their Helm release."""

from __future__ import annotations

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.cluster.client.rest import RestClient
from ingressctl.reconcile.resources import rbac

PATH = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
_PINS_ROUTES = "ingressctl.dev/pins-routes"


class PinConfiguration(Record):
    """One such configuration, with the services of its release and that release's state."""

    name: str
    namespaces: tuple[str, ...]
    """Empty means all."""
    selector: selectors.Selector
    runs_rollouts: bool
    pins_routes: bool
    """Unlike `runs_rollouts`, this is false after a rollback to 0.8.0."""
    sizes_revisions: bool = False
    """This is false after a rollback to 0.9.0 too."""

    def covers(self, service: Raw) -> bool:
        """Return whether an InferenceService belongs to the release."""
        is_watched = not self.namespaces or ref_of(service).namespace in self.namespaces
        return is_watched and self.selector.selects(labels_of(service))


def runs_rollouts(configuration: Raw) -> bool:
    """Return whether a release's main configuration has the webhook for rollouts."""
    webhooks = list_items(configuration, "webhooks")
    return any(webhook.get("name") == "rollouts.ingressctl.dev" for webhook in webhooks)


def pins_routes(obj: Raw) -> bool:
    """Return whether a main configuration or a Deployment belongs to a controller that has pins."""
    return _PINS_ROUTES in annotations_of(obj)


def sizes_revisions(obj: Raw) -> bool:
    """Return whether that controller also restores the revisions that a rollout has scaled."""
    return annotations_of(obj).get(_PINS_ROUTES, "true") != "true"


async def list_all(client: RestClient) -> list[PinConfiguration]:
    """Return those of every release. Raises ApiStatusError or TransportError."""
    stored = {obj["metadata"]["name"]: obj for obj in list_items(await client.get(PATH), "items")}
    return [
        _parse(obj, webhook, stored.get(name.removesuffix(rbac.ROUTE_PINS_SUFFIX), {}))
        for name, obj in stored.items()
        for webhook in list_items(obj, "webhooks")
        if webhook.get("name") == "route-pins.ingressctl.dev"
    ]


def _parse(obj: Raw, webhook: Raw, main: Raw) -> PinConfiguration:
    namespaces = (
        namespace
        for item in list_items(webhook.get("namespaceSelector"), "matchExpressions")
        if (item["key"], item["operator"]) == ("kubernetes.io/metadata.name", "In")
        for namespace in item["values"]
    )
    try:
        selector = selectors.parse(annotations_of(obj).get("ingressctl.dev/selector", ""))
    except selectors.InvalidSelectorError:
        selector = selectors.parse("")  # then any pin keeps the configuration
    name = obj["metadata"]["name"]
    return PinConfiguration(
        name,
        tuple(namespaces),
        selector,
        runs_rollouts(main),
        pins_routes(main),
        sizes_revisions(main),
    )
