"""Generate the table of KServe's features by release."""

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import Feature
from ingressctl.plan.doc_tables import format_table


def format_range() -> str:
    """Return the sentences that name the oldest, the newest and the stable release."""
    return (
        f"It knows {releases.OLDEST.name} to {releases.NEWEST.name}, the latter as of the tag "
        f"`{releases.NEWEST.tag}`. The newest stable release is {releases.STABLE.name}.\n"
    )


def format_features() -> str:
    """Return the table, with the newest features first."""
    rows = [
        _format_row(feature)
        for release in reversed(releases.RELEASES)
        for feature in Feature
        if feature.since == release.name
    ]
    return format_table(("Feature", "Since", "Without it", "Supplied beside KServe"), rows)


def _format_row(feature: Feature) -> tuple[str, ...]:
    return (
        feature.title[0].upper() + feature.title[1:],
        f"{feature.since}, dropped in {feature.dropped_in}"
        if feature.dropped_in
        else feature.since,
        feature.fallback,
        "Yes" if feature.part == "routes" else "No",
    )
