"""Released names that have no replacement. Only `_deprecated/moved.toml` refers to them."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from ingressctl.cli.inputs import borrowed_inputs
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate import directory_base


def add_base_routes(
    overlaid: Overlay,
    settings: Settings,
    now: datetime,
    providers: Mapping[str, Provider],
    *,
    whole: bool,
) -> Overlay:
    """Add generated routes to a directory base. Programs for the first releases call this."""
    borrowed = borrowed_inputs.select(overlaid, settings, (), compares=False, is_copy=False)
    return directory_base.deploy_base(
        overlaid, settings, now=now, providers=providers, whole=whole, borrowed=borrowed
    )
