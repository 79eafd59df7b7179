"""Read the API server's audit log, which shows every request that a client made."""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import apiserver

WRITES = frozenset({"create", "update", "patch", "delete", "deletecollection"})


@dataclass(frozen=True, slots=True)
class AuditEntry:
    """One completed request."""

    user: str
    verb: str
    group: str
    resource: str
    subresource: str
    namespace: str
    name: str

    @property
    def writes(self) -> bool:
        """Whether the request modifies an object or its status. Events do not count."""
        return self.verb in WRITES and self.resource != "events"


class AuditLog:
    """The audit log of one API server, limited to the given users."""

    def __init__(self, folder: Path, users: Iterable[str]) -> None:
        self._log = folder / "audit.log"
        self._policy = folder / "policy.yaml"
        self._policy.write_text(
            yaml.safe_dump(
                {
                    "apiVersion": "audit.k8s.io/v1",
                    "kind": "Policy",
                    "omitStages": ["RequestReceived", "ResponseStarted"],
                    "rules": [{"level": "Metadata", "users": [*users]}, {"level": "None"}],
                }
            )
        )

    @property
    def settings(self) -> apiserver.Settings:
        """The API server settings that enable this log."""
        return apiserver.Settings(
            extra=(f"--audit-policy-file={self._policy}", f"--audit-log-path={self._log}")
        )

    @property
    def mark(self) -> int:
        """The current position in the log, for use with `since`."""
        return self._log.stat().st_size if self._log.exists() else 0

    def since(self, mark: int, user: str) -> list[AuditEntry]:
        """Return a user's resource requests after `mark`, in order."""
        with self._log.open("rb") as log:
            log.seek(mark)
            lines = [json.loads(line) for line in log if line.endswith(b"\n")]
        return [
            _parse_entry(line)
            for line in lines
            if _get_username(line) == user and line.get("objectRef")
        ]


def format_username(namespace: str, name: str) -> str:
    """Return the username of a ServiceAccount."""
    return f"system:serviceaccount:{namespace}:{name}"


def _get_username(line: dict[str, Any]) -> str:
    return str(line["user"]["username"])


def _parse_entry(line: dict[str, Any]) -> AuditEntry:
    ref = line["objectRef"]
    return AuditEntry(
        user=_get_username(line),
        verb=line["verb"],
        group=ref.get("apiGroup", ""),
        resource=ref.get("resource", ""),
        subresource=ref.get("subresource", ""),
        namespace=ref.get("namespace", ""),
        name=ref.get("name", ""),
    )
