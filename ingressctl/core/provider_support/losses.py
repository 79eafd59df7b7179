"""Classify and merge the findings for features that a provider cannot express."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import filterfalse

from ingressctl.core import finding_facts, findings
from ingressctl.core.finding_facts import LossEffect
from ingressctl.core.provider_support import installed
from ingressctl.core.results.outcome import Finding


def has_lost_split(finding: Finding) -> bool:
    """Return whether a finding reports a canary that the provider sends no traffic to."""
    return "split" in _get_effects(finding)


def has_lost_rule(finding: Finding) -> bool:
    """Return whether a finding reports requests that the provider leaves without a route."""
    return "rule" in _get_effects(finding)


def drop_defaults(found: Iterable[Finding]) -> Iterator[Finding]:
    """Leave out the losses of features that the user did not ask for."""
    return filterfalse(finding_facts.IS_DEFAULT_FEATURE.read, found)


def merge(losses: Sequence[Finding]) -> Finding:
    """Return one finding for several losses. It suggests the providers that would avoid all."""
    remedies, suggestions = [], []
    for loss in losses:
        capable = finding_facts.CAPABLE_PROVIDERS.read(loss)
        if capable is not None:
            suggestions.append(set(capable))
        else:
            remedies.append(findings.format_help(loss))
    common = tuple(sorted(set.intersection(*suggestions))) if suggestions else None
    selection = installed.format_suggestion(common) if common is not None else ""
    return losses[0].with_args(
        what=_join(map(finding_facts.LOST_FEATURE.read, losses)),
        effects=tuple(sorted({effect for loss in losses for effect in _get_effects(loss)})),
        remedy=_join((selection, *remedies)),
        capable=None if any(remedies) else common,
        is_default=all(map(finding_facts.IS_DEFAULT_FEATURE.read, losses)),
    )


def _get_effects(finding: Finding) -> tuple[LossEffect, ...]:
    return finding_facts.LOSS_EFFECTS.read(finding) or ()


def _join(texts: Iterable[str | None]) -> str:
    return "; ".join(dict.fromkeys(filter(None, texts)))
