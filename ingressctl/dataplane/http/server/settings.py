"""Server size limits, timeouts and KServe compatibility settings."""

import msgspec

from ingressctl.api.records import Record
from ingressctl.dataplane.http.server.request_parser import RequestLimits


class ServerBehavior(Record):
    """The compatibility switches that affect the server. False selects KServe's behavior."""

    rejects_truncated_bodies: bool = True
    responds_on_timeout: bool = True
    cancels_on_disconnect: bool = True
    only_post: bool = True
    keeps_double_slashes: bool = True
    drops_hop_headers: bool = True


class Timeouts(Record):
    """Timeouts in seconds. None disables a timeout.

    `read` covers receiving a request and `response` covers handling it. `write` limits how long a
    client may stop reading, and `idle` limits the time between requests.
    """

    read: float | None = 60.0
    response: float | None = 60.0
    write: float | None = 60.0
    idle: float | None = 180.0


class ServerSettings(Record):
    """The configuration of an HttpServer."""

    limits: RequestLimits = msgspec.field(default_factory=RequestLimits)
    timeouts: Timeouts = msgspec.field(default_factory=Timeouts)
    behavior: ServerBehavior = msgspec.field(default_factory=ServerBehavior)
