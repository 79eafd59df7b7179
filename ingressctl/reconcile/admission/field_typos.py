"""Find the misspelled and misplaced fields that a request adds to an object of KServe's kinds.

ingressctl's CRDs keep unknown fields, so that none of a later release is lost. The API server
therefore cannot report a typo.
"""

import re
from collections.abc import Iterator
from itertools import islice

from ingressctl.api import limits
from ingressctl.api.kserve.inferenceservices import KIND
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.schemas import kserve_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.source import field_findings
from ingressctl.finding_codes import codes
from ingressctl.reconcile.admission import admission_review

_INDEX = re.compile(r"\[\d+\]")


def find_new(obj: Raw, old: Raw | None, settings: Settings) -> tuple[Finding, ...]:
    """Return the typos that `old` lacks. Beside KServe, its own CRDs decide."""
    if settings.controller.shares_admission or ref_of(obj).group != KIND[0]:
        return ()
    stored = {_INDEX.sub("", typo.path) for typo in _iter_typos(old)} if old else set()
    added = (typo for typo in _iter_typos(obj) if _INDEX.sub("", typo.path) not in stored)
    return tuple(islice(added, limits.MAX_FINDINGS))


def _iter_typos(obj: Raw) -> Iterator[Finding]:
    tree = kserve_fields.get_tree(ref_of(obj).kind)
    if tree is not None and not admission_review.check_limits(obj):
        found = field_findings.report(obj, tree)
        yield from (finding for finding in found if finding.code == codes.UNKNOWN_FIELD)
