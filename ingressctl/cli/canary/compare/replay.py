"""Send each request to both sides, with bounded concurrency and time."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Sequence
from itertools import islice

import aiohttp

from ingressctl.cli.canary.compare import client, identity
from ingressctl.cli.canary.compare.client import Endpoint
from ingressctl.cli.canary.compare.differences import Comparator, Response
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.identity import IdentityCheck
from ingressctl.cli.canary.compare.request_file import Body, RequestFile
from ingressctl.cli.canary.compare.summary import Summary
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.output.console import Printer

PROGRESS_SECONDS = 5.0
MAX_UNANSWERED = 20
"""The run stops after this many consecutive requests to which a side did not respond."""


class Replay:
    """Adds the responses of two endpoints to a summary, in the order of the requests."""

    def __init__(
        self,
        endpoints: Sequence[Endpoint],
        identities: IdentityCheck,
        summary: Summary,
        flags: CompareFlags,
    ) -> None:
        self._endpoints, self._identities = endpoints, identities
        self._summary, self._flags = summary, flags
        self._comparator = Comparator(flags.ignore_field, is_status_only=flags.status_only)
        self._unanswered = 0
        self._is_host_routing_checked = False

    async def run(self, requests: RequestFile, seconds: float, printer: Printer) -> str:
        """Return why the run stopped early, or "". Raises CommandError."""
        progress = asyncio.create_task(self._report_progress(requests.count, printer))
        try:
            async with asyncio.timeout(seconds), client.open_session(self._flags) as session:
                return await self._send_all(session, requests)
        except TimeoutError:
            return f"--timeout {seconds:g}s has passed"
        finally:
            progress.cancel()

    async def _send_all(self, session: aiohttp.ClientSession, requests: RequestFile) -> str:
        bodies = iter(requests)
        pending: deque[tuple[Body, asyncio.Future[list[Response]]]] = deque()
        try:
            while self._unanswered < MAX_UNANSWERED:
                for body in islice(bodies, self._flags.concurrency - len(pending)):
                    calls = (client.send(session, endpoint, body) for endpoint in self._endpoints)
                    pending.append((body, asyncio.gather(*calls)))
                if not pending:
                    return ""
                body, future = pending.popleft()
                responses = await future
                await self._confirm(session, body, responses)
                self._record(body, responses)
            return f"{MAX_UNANSWERED} requests in a row got no response"
        finally:
            for _, future in pending:
                future.cancel()
            await asyncio.gather(*(future for _, future in pending), return_exceptions=True)

    async def _confirm(
        self, session: aiohttp.ClientSession, body: Body, responses: Sequence[Response]
    ) -> None:
        """Raise CommandError if a response may have come from another version."""
        sides = zip(self._identities.sides, self._endpoints, responses, strict=True)
        for side, endpoint, response in sides:
            self._identities.check(side, response)
            is_named = bool(response.variant or response.upstream)
            if is_named or self._is_host_routing_checked or not response.is_success:
                continue
            # A port-forward to a pod would respond to both tags' hosts, and to any other.
            control = await client.send(session, endpoint, body, host="unknown-tag.invalid")
            if control.is_success or not control.status:
                reason = "the address does not reject an unknown host, so it may ignore the tag"
                raise identity.build_error(side, reason, identity.CHECK_GATEWAY)
            self._is_host_routing_checked = True

    def _record(self, body: Body, responses: Sequence[Response]) -> None:
        stable, canary = responses
        if not (self._summary.compared or stable.status or canary.status):
            raise CommandError.of(
                f"neither version responds at {self._endpoints[0].origin}: {stable.body}",
                "pass the gateway's URL with --gateway and its CA with --cacert, "
                "or raise --response-timeout",
            )
        self._unanswered = 0 if stable.status and canary.status else self._unanswered + 1
        self._summary.add(body.line, responses, self._comparator.compare(stable, canary))

    async def _report_progress(self, total: int, printer: Printer) -> None:
        summary = self._summary
        while True:
            await asyncio.sleep(PROGRESS_SECONDS)
            printer.info(f"compared {summary.compared} of {total}; {summary.agreeing} agree")
