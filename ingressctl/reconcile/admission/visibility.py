"""Report visibility settings without effect, in the webhook and for stored objects."""

from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import findings
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources import registry


def find_mistakes(obj: Raw, reader: Reader) -> tuple[Finding, ...]:
    """Return the findings of `check` about an object's visibility settings."""
    source = registry.find_source(obj)
    if source is None or source.admission.check_visibility is None:
        return ()
    return tuple(source.admission.check_visibility(obj, reader))


def is_denied(mistake: Finding, reader: Reader) -> bool:
    """Return whether the webhook denies a request for a mistake, instead of warning about it."""
    is_error = findings.get_level(mistake) == "error"
    return is_error and reader.is_enabled(Switch.REJECT_IGNORED_VISIBILITY)


def build_events(obj: Raw, snapshot: Snapshot, settings: Settings) -> tuple[Event, ...]:
    """Return a Warning for the first mistake in a stored object."""
    for mistake in find_mistakes(obj, Reader(snapshot, settings, providers={})):
        if findings.get_level(mistake) == "error":
            message = findings.format_with_help(mistake)
            return (Event("Warning", "VisibilityIgnored", f"{mistake.path}: {message}"),)
    return ()
