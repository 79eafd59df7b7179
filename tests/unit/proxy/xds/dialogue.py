"""Play Envoy's side of an xDS session."""

from envoy.service.discovery.v3 import discovery_pb2

from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.resource_store import Nack, ResourceStore, VersionedResource
from ingressctl.proxy.xds.session import DeltaSession

Response = discovery_pb2.DeltaDiscoveryResponse


class Dialogue:
    """A session and the Envoy at its other end."""

    def __init__(self, **resources: str) -> None:
        self.store = ResourceStore()
        self.refused: list[Nack] = []
        self.session = DeltaSession(self.store, self.refused.append)
        for name, kind in resources.items():
            self.store.apply((kind, name), b"1")

    def change(self, *keys: tuple[str, str], body: bytes | None = b"2") -> None:
        for key in keys:
            self.store.apply(key, body)
            self.session.mark_changed(*key)

    def ask(self, kind: str, *wanted: str, have: dict[str, str] | None = None) -> None:
        self.session.handle_request(
            discovery_pb2.DeltaDiscoveryRequest(
                type_url=kind, resource_names_subscribe=wanted, initial_resource_versions=have or {}
            )
        )

    def answers(self) -> list[Response]:
        return list(self.session.build_responses())

    def accept(self, response: Response, error: str = "") -> None:
        request = discovery_pb2.DeltaDiscoveryRequest(
            type_url=response.type_url, response_nonce=response.nonce
        )
        if error:
            request.error_detail.message = error
        self.session.handle_request(request)

    def sent(self) -> list[tuple[str, list[str], list[str]]]:
        responses = []
        for response in self.answers():
            present = [item.name for item in response.resources]
            responses.append((response.type_url, present, list(response.removed_resources)))
            self.accept(response)
        return responses

    def lacks(self, state: VersionedResource) -> bool:
        return state in self.session.filter_unacked([state])

    def settle(self) -> list[tuple[str, list[str], list[str]]]:
        responses: list[tuple[str, list[str], list[str]]] = []
        while now := self.sent():
            responses += now
        return responses


def started() -> Dialogue:
    """An Envoy that has one cluster with endpoints, a scope and its table."""
    dialogue = Dialogue()
    for kind in (names.CLUSTER, names.ENDPOINTS, names.SCOPE, names.ROUTES):
        dialogue.store.apply((kind, "a"), b"1")
    dialogue.ask(names.CLUSTER)
    dialogue.sent()
    dialogue.ask(names.ENDPOINTS, "a")
    dialogue.ask(names.SCOPE)
    dialogue.ask(names.ROUTES, "a")
    dialogue.settle()
    assert dialogue.session.idle
    return dialogue
