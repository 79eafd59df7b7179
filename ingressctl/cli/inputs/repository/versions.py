"""Make the baseline and the input comparable, although each was read on its own."""

from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository.layout import UnitKey

_HISTORY_REMEDY = "use --against git:REF with enough history to reach a commit that builds"


def align(base: LoadedManifests, current: LoadedManifests) -> None:
    """Build each unit that has changed or is built in the other version.

    Only its objects show whether a change matters. A unit that is built in one version alone would
    appear to be created or deleted.
    """
    for loaded, other in ((base, current), (current, base)):
        for key in sorted(loaded.units.unbuilt):
            if key in other.units.built or _is_changed(key, loaded, other):
                loaded.extend(loaded.units.unbuilt.pop(key)())
    _align_charts(base, current)
    # The baseline cannot be corrected, and the change that repairs it must be able to pass.
    base.documents += current.repaired
    reported = {item for key in current.units.broken for item in base.units.broken.get(key, ())}
    current.notices += (
        Diagnostic(f"{item.cause}; left out of the baseline", _HISTORY_REMEDY, Origin(item.where))
        for item in base.problems
        if item not in reported
    )


def _align_charts(base: LoadedManifests, current: LoadedManifests) -> None:
    """Treat a chart that only one version can render as unknown in both."""
    for key in sorted(base.units.charts.keys() & current.units.charts.keys()):
        for loaded, other in ((base, current), (current, base)):
            chart = loaded.units.charts[key]
            if other.units.charts[key].has_failed and not chart.has_failed:
                dropped = set(map(id, chart.documents))
                loaded.documents = [item for item in loaded.documents if id(item) not in dropped]
                loaded.unrendered.append(chart.describe())


def _is_changed(key: UnitKey, loaded: LoadedManifests, other: LoadedManifests) -> bool:
    if key in other.units.digests:
        return other.units.digests[key] != loaded.units.digests[key]
    return loaded.is_version_of(other) or other.is_version_of(loaded)
