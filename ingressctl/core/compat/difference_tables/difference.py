"""The type of a switch's description."""

from ingressctl.api.records import Record
from ingressctl.api.switches import Switch


class Difference(Record):
    """Description of one switch.

    `ids` is the switch followed by its aliases. `reference` is upstream's behaviour, which
    applies while the switch is off, and `better` is the behaviour while it is on. `adopted`
    names the release of KServe from which on KServe itself behaves like `better`.
    """

    ids: tuple[str, ...]
    reference: str
    better: str
    why: str
    upstream: str = "KServe"
    adopted: str = ""

    @property
    def id(self) -> str:
        """The stable ID used in JSON output."""
        return str(self.ids[0])

    @property
    def name(self) -> str:
        """The descriptive name, such as ``prune-stale-routes``."""
        return Switch(self.id).label
