"""Confirm that each response came from the version that its request selected.

A tag header is confirmed by the variant header of the response. A tag's own host leads to one
version, provided that the gateway routes by host at all. Neither shows which revision has the tag:
a cluster's status does, and so does a header that only `ingressctl up` adds.
"""

from __future__ import annotations

import re

from ingressctl.api.records import replace
from ingressctl.cli.canary.compare.differences import Response
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.exit_status import CommandError
from ingressctl.core.model import VARIANT_HEADER

_UPSTREAM = re.compile(r"[^/ ]+/(?P<backend>[a-z0-9-]+)\S* (?P<address>\S+)")
"""The value of `UPSTREAM_HEADER`: an Envoy cluster and an address."""

CHECK_GATEWAY = "check that the address is that of the gateway, and that both versions are ready"


class IdentityCheck:
    """Checks each successful response. An error needs no check, because it never agrees."""

    def __init__(self, sides: tuple[Side, Side], *, on_cluster: bool) -> None:
        self.sides, self._on_cluster = sides, on_cluster
        self._backends: dict[str, str] = {}
        self._tags_by_address: dict[str, str] = {}

    def check(self, side: Side, response: Response) -> None:
        """Raise CommandError unless the side's own version responded."""
        if not response.is_success:
            return
        if response.variant and response.variant != side.tag:
            raise build_error(side, "another variant responded to its tag", CHECK_GATEWAY)
        if side.route.header and not response.variant:
            raise build_error(side, f"the response has no header {VARIANT_HEADER}", CHECK_GATEWAY)
        if upstream := _UPSTREAM.fullmatch(response.upstream):
            self._check_upstream(side, upstream["backend"], upstream["address"])
        elif side.is_revision and not self._on_cluster:
            raise build_error(
                side,
                "the gateway is not ingressctl up, and files do not show which revision has a tag",
                "omit -f and --against, so that the command reads the cluster",
            )

    def _check_upstream(self, side: Side, backend: str, address: str) -> None:
        if self._backends.setdefault(side.tag, backend) != backend:
            raise build_error(side, "its tag moved to another backend", "run the command again")
        if self._tags_by_address.setdefault(address, side.tag) != side.tag:
            raise build_error(
                side,
                f"both tags lead to the server at {address}",
                "give each version its own --backend; in Knative mode, up needs two revisions",
            )

    def list_observed(self) -> list[Side]:
        """Return the sides with the revisions of `up`, whose history the files do not show."""
        sides = []
        for side in self.sides:
            backend = self._backends.get(side.tag, side.backend)
            is_model_known = backend == side.backend or side.tag == "latest"
            sides.append(replace(side, backend=backend, model=side.model if is_model_known else ""))
        return sides


def build_error(side: Side, reason: str, remedy: str) -> CommandError:
    """Return the error for a side whose version is in doubt."""
    return CommandError.of(f"cannot confirm that {side.tag} responded: {reason}", remedy)
