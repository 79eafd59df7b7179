"""The admission rules that the webhook applies when ingressctl replaces Knative Serving."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from ingressctl.api.refs import Raw
from ingressctl.core.kinds import Resource
from ingressctl.core.outcome import Finding
from ingressctl.core.source.interface import Admit
from ingressctl.core.world import Reads


@dataclass(frozen=True, slots=True, kw_only=True)
class ServingWebhook:
    """Pure functions that take the place of Knative's webhook."""

    admission: Mapping[Resource, Admit]
    record_user: Callable[[Raw, Raw | None, str, Reads], Raw]
    """Given the defaulted object and the old one, adds the requesting user's name."""
    check_config_map: Callable[[Raw], Iterable[Finding]]
    """Checks a ConfigMap in Knative's namespace."""
    warning_code: str
    """The finding code for `Admitted.warnings`."""
