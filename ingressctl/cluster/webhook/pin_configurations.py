"""Find the webhook configurations that keep Routes pinned, which outlive their Helm release."""

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.cluster.client.rest import RestClient, get_if_exists
from ingressctl.reconcile.resources import rbac

PATH = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
_VALIDATING_PATH = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


class PinConfiguration(Record):
    """One such configuration, with the services of its release and that release's state."""

    name: str
    namespaces: tuple[str, ...]
    """Empty means all."""
    selector: selectors.Selector
    runs_rollouts: bool

    def covers(self, service: Raw) -> bool:
        """Return whether an InferenceService belongs to the release."""
        is_watched = not self.namespaces or ref_of(service).namespace in self.namespaces
        return is_watched and self.selector.selects(labels_of(service))


def runs_rollouts(configuration: Raw) -> bool:
    """Return whether a release's main configuration has the webhook for rollouts."""
    webhooks = list_items(configuration, "webhooks")
    return any(webhook.get("name") == "rollouts.ingressctl.dev" for webhook in webhooks)


async def list_all(client: RestClient) -> list[PinConfiguration]:
    """Return those of every release. Raises ApiStatusError or TransportError."""
    stored = {obj["metadata"]["name"]: obj for obj in list_items(await client.get(PATH), "items")}
    return [
        _parse(obj, webhook, stored.get(name.removesuffix(rbac.ROUTE_PINS_SUFFIX), {}))
        for name, obj in stored.items()
        for webhook in list_items(obj, "webhooks")
        if webhook.get("name") == "route-pins.ingressctl.dev"
    ]


async def delete_main(client: RestClient, name: str) -> list[str]:
    """Delete the main configurations of one release with rollouts, or of all, and name them."""
    stored = list_items(await client.get(PATH), "items")
    names = [ref_of(obj).name for obj in stored if runs_rollouts(obj)]
    names = [found for found in names if name in ("", found)]
    for found in names:  # the mutating one goes last, since a second run looks for it
        for path in (f"{_VALIDATING_PATH}/{found}", f"{PATH}/{found}"):
            if await get_if_exists(client, path):
                await client.send("DELETE", path)
    return names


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
    return PinConfiguration(name, tuple(namespaces), selector, runs_rollouts(main))
