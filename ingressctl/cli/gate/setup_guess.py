"""Keep a check from passing only because it has guessed the set-up.

A provider, in the flags or in the ConfigMap, rules out KServe alone.
"""

from collections.abc import Callable, Iterable, Iterator

from ingressctl.api.refs import Ref
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.installation import kserve_differences, setup_detection

_Problem = tuple[str, tuple[Ref, ...]]
"""A finding's code and its main object. Its message can differ between set-ups."""


def iter_findings(
    context: CommandContext,
    introduced: Iterable[Finding],
    check: Callable[[CommandContext], Iterable[Finding]],
) -> Iterator[Finding]:
    """Yield a finding for each harm that only another possible set-up would have.

    `introduced` has the findings in the guessed set-up, and `check` returns those in another.
    """
    snapshots = (context.overlay.base, context.overlay.snapshot)
    if not any(item.has_any(kind) for item in snapshots for kind in setup_detection.KSERVE_KINDS):
        return
    known = set(map(_identify, filter(table.is_harmful, introduced)))
    found: dict[_Problem, dict[str, Finding]] = {}
    for setup, build_context in context.other_setups.items():
        if setup == "kserve" and _selects_provider(context):
            continue
        for finding in filter(table.is_harmful, check(build_context())):
            # An object that only KServe can serve shows that KServe's controller for it runs.
            if _identify(finding) not in known and finding.code != codes.OBJECT_NEEDS_KSERVE:
                found.setdefault(_identify(finding), {}).setdefault(setup, finding)
    for (code, refs), by_setup in found.items():
        first = next(iter(by_setup.values()))
        yield Finding.of(
            codes.VERDICT_DEPENDS_ON_SETUP,
            *refs,
            path=first.path,
            setups=" or ".join(by_setup),
            other=code,
            problem=table.format_message(first),
        )


def _selects_provider(context: CommandContext) -> bool:
    """Return whether the configuration sets `ingress.provider`.

    Only ingressctl reads that setting, so it rules out KServe alone, as --provider does.
    """
    reader = context.read(context.overlay.snapshot)
    return "ingress.provider" in kserve_differences.list_names(reader, context.overlay.base)


def _identify(finding: Finding) -> _Problem:
    return finding.code, finding.refs[:1]
