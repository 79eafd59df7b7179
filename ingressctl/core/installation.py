"""Moved to `core.source.installation`."""

from ingressctl.core.source.installation import Installation

__all__ = ["Installation"]
