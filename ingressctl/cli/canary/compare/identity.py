"""Confirm that each response came from the version that its request selected.

A tag header is confirmed by the variant header of the response. A tag's own host leads to one
version, provided that the gateway routes by host at all. Neither shows which revision has the tag:
a cluster's status does, and so does a header that only `ingressctl up` adds.
"""

import re

from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.records import replace
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.exit_status import CommandError
from ingressctl.cluster.rollouts.comparison.sender import Sender
from ingressctl.core.model import (
    COMMAND_HEADER,
    REFUSAL_HEADER,
    REFUSAL_STATUS,
    TAG_REFUSAL,
    UPSTREAM_HEADER,
    VARIANT_HEADER,
)
from ingressctl.plan.describe import tag_routes

_UPSTREAM = re.compile(r"[^/ ]+/(?P<backend>[a-z0-9-]+)\S* (?P<address>\S+)")
"""The value of `UPSTREAM_HEADER`: an Envoy cluster and an address."""

_MAX_REFUSAL_BYTES = 4096
_CHECK_GATEWAY = "check that the address is that of the gateway, and that both versions are ready"
_RETURN_VARIANT = (
    "have the transformer copy the tag header to the predictor, and the predictor's "
    f"{VARIANT_HEADER} into its own response"
)


class IdentityCheck:
    """Sends requests, and checks each successful response. An error never agrees anyway."""

    def __init__(self, sender: Sender, sides: tuple[Side, Side], *, on_cluster: bool) -> None:
        self._sender, self._sides, self._on_cluster = sender, sides, on_cluster
        self._backends: dict[str, str] = {}
        self._tags_by_address: dict[str, str] = {}
        self._tags_by_command: dict[str, str] = {}
        self._is_host_routing_checked = False

    async def send(self, index: int, request: Request) -> Response:
        """Return a side's response. Raises CommandError if another version may have sent it."""
        response = await self._sender.send(index, request)
        if not response.has_success_status:
            _check_refusal(self._sides[index], response)
            return response
        variant = response.headers.get(VARIANT_HEADER.lower(), "")
        route = self._sides[index].route
        if route.passes_transformer:  # the other headers describe the transformer
            _check_variant(self._sides[index], variant, _RETURN_VARIANT)
            return response
        upstream = response.headers.get(UPSTREAM_HEADER.lower(), "")
        self._check_headers(self._sides[index], variant, upstream)
        if upstream and (command := response.headers.get(COMMAND_HEADER.lower())):
            self._check_command(self._sides[index], command)
        if not (variant or upstream or route.is_direct or self._is_host_routing_checked):
            self._is_host_routing_checked = True
            await self._check_host_routing(index, request)
        return response

    def _check_headers(self, side: Side, variant: str, upstream: str) -> None:
        _check_variant(side, variant, _CHECK_GATEWAY)
        if found := _UPSTREAM.fullmatch(upstream):
            self._check_upstream(side, found["backend"], found["address"])
        elif side.is_revision and not self._on_cluster:
            raise _build_error(
                side,
                "the gateway is not ingressctl up, and files do not show which revision has a tag",
                "omit -f and --against, so that the command reads the cluster",
            )

    async def _check_host_routing(self, index: int, request: Request) -> None:
        """Raise an error unless the address rejects an unknown host.

        A port-forward to a pod would respond to both tags' hosts, and to any other.
        """
        control = await self._sender.send(index, request, host="unknown-tag.invalid")
        if control.has_success_status or not control.status:
            reason = "the address does not reject an unknown host, so it may ignore the tag"
            raise _build_error(self._sides[index], reason, _CHECK_GATEWAY)

    def _check_upstream(self, side: Side, backend: str, address: str) -> None:
        if self._backends.setdefault(side.tag, backend) != backend:
            raise _build_error(side, "its tag moved to another backend", "run the command again")
        if self._tags_by_address.setdefault(address, side.tag) != side.tag:
            raise _build_error(
                side,
                f"both tags lead to the server at {address}",
                "give each version its own --backend; in Knative mode, up needs two revisions",
            )

    def _check_command(self, side: Side, command: str) -> None:
        """Raise an error if `up` runs the same command for both versions.

        A command gets only its port from `up`, so it loads the same model for every revision.
        """
        if self._tags_by_command.setdefault(command, side.tag) != side.tag:
            first, second = (side.backend for side in self.list_observed())
            raise _build_error(
                side,
                "up runs the same command for both versions",
                f"give each its own: --run {first}=COMMAND --run {second}=COMMAND",
            )

    def list_observed(self) -> list[Side]:
        """Return the sides with the revisions of `up`, whose history the files do not show."""
        sides = []
        for side in self._sides:
            backend = self._backends.get(side.tag, side.backend)
            is_model_known = backend == side.backend or side.tag == "latest"
            sides.append(replace(side, backend=backend, model=side.model if is_model_known else ""))
        return sides


def _check_refusal(side: Side, response: Response) -> None:
    text = response.headers.get(REFUSAL_HEADER.lower(), "")
    if not text and response.status == REFUSAL_STATUS:
        text = response.content[:_MAX_REFUSAL_BYTES].decode("ascii", "replace")
    if side.route.header and TAG_REFUSAL in text:
        remedy = f"see {tag_routes.format_list_command(side.route.service)}"
        raise _build_error(side, "the gateway refuses its tag", remedy)


def _check_variant(side: Side, variant: str, remedy: str) -> None:
    if variant and variant != side.tag:
        raise _build_error(side, "another variant responded to its tag", remedy)
    if side.route.header and not variant:
        raise _build_error(side, f"the response has no header {VARIANT_HEADER}", remedy)


def _build_error(side: Side, reason: str, remedy: str) -> CommandError:
    """Return the error for a side whose version is in doubt."""
    return CommandError.of(f"cannot confirm that {side.tag} responded: {reason}", remedy)
