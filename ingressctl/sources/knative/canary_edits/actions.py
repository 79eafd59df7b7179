"""Set, promote or abort the canaries in a Knative Service's `spec.traffic`."""

from collections.abc import Collection, Mapping

from ingressctl.api.refs import Raw, controller_ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import canary_weights
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.knative.canary_edits.revisions import Revisions
from ingressctl.sources.knative.canary_edits.variants import LATEST, PREVIOUS, Variants


def apply(obj: Raw, request: Request, *, stored: Raw, reader: Reader) -> Edit:
    """Return an edited copy of a Knative Service. Raises CanaryError."""
    _require_no_owner(stored)
    if request.component:
        raise CanaryError("a Knative Service has no components", "omit --component")
    variants = Variants(
        stored, Revisions(stored, request.deployed, reader), request.command, request.words
    )
    existing = variants.weights
    weights = _ACTIONS[request.action](variants, request)
    problems = _find_problems(variants, weights)
    if request.action == "abort":
        # Knative keeps the old split while any target is broken, even one without traffic.
        dropped = [name for name in problems if not weights[name]]
    else:
        _refuse_broken(problems, existing, weights)
        dropped = []
    warnings = tuple(
        f"removing the target {name}: {problem}"
        if name in dropped
        else f"traffic does not move while {name} is a target: {problem}"
        for name, problem in problems.items()
    )
    kept = {name: weight for name, weight in weights.items() if name not in dropped}
    summary = ", ".join(f"{name} {weight}%" for name, weight in kept.items())
    return Edit(obj if kept == existing else _with_weights(obj, variants, kept), summary, warnings)


def _require_no_owner(service: Raw) -> None:
    if (owner := controller_ref(service)) is None:
        return
    remedy = f"edit {owner} instead"
    if owner.kind == "InferenceService":
        remedy = f"use ingressctl canary isvc/{owner.name} -n {owner.namespace}"
    raise CanaryError(f"it is managed by {owner}, which would revert the change", remedy)


def _set(variants: Variants, request: Request) -> dict[str, int]:
    words = [_resolve_word(word, variants) for word in canary_weights.split_words(request.words)]
    named = {word.partition("=")[0] for word in words} - {canary_weights.REST}
    if named == {variants.stable} and not variants.get_pinned(variants.stable):
        if words == [f"{variants.stable}={FULL_PERCENT}"]:
            return dict.fromkeys(variants.targets, 0) | {variants.stable: FULL_PERCENT}
        variants.stable = variants.resolve(PREVIOUS)
    if not variants.canaries:
        variants.resolve(LATEST)
    changed = canary_weights.resolve(words, variants.canaries, variants.stable, request.command)
    return _give_rest_to_stable(variants, changed)


def _resolve_word(word: str, variants: Variants) -> str:
    """Rewrite a weight so that it has the name of a target."""
    name, equals, value = word.rpartition("=")
    if not equals and value in (canary_weights.REST, f"@{PREVIOUS}"):
        return canary_weights.REST
    target = variants.resolve(name) if name else variants.find_canary() or variants.resolve(LATEST)
    return f"{target}={value}"


def _promote(variants: Variants, request: Request) -> dict[str, int]:
    """Send all traffic to one target. The others remain only if they have a tag."""
    promoted = variants.resolve(request.words[0]) if request.words else variants.find_canary()
    if not promoted:
        raise CanaryError("there is no canary", "name the tag or revision to promote")
    if not variants.get_pinned(promoted):
        _require_newest_ready(variants.revisions, request.command)
    return {
        name: FULL_PERCENT if name == promoted else 0
        for name in variants.targets
        if name == promoted or variants.is_tagged(name)
    }


def _require_newest_ready(revisions: Revisions, set_command: str) -> None:
    """Refuse to promote "latest" while it stands for an earlier revision than the user deployed."""
    if lag := revisions.explain_lag():
        command = f"{set_command.removesuffix(' set')} promote"
        raise CanaryError(
            f"cannot promote the latest revision: {lag}",
            f"wait for it or fix it, or name a revision: {command} "
            f"{revisions.latest_ready or 'REVISION'}",
        )


def _abort(variants: Variants, request: Request) -> dict[str, int]:
    if not variants.list_active_canaries():
        raise CanaryError(
            f"there is no canary: {variants.stable} has all the traffic",
            f"to return to an earlier revision, run: {request.command} REVISION=100",
        )
    names: Collection[str] = list(map(variants.resolve, request.words)) or variants.canaries
    if variants.stable in names:
        raise CanaryError(
            f"{variants.stable} is the stable target, not a canary",
            "promote the target that should replace it",
        )
    return _give_rest_to_stable(variants, dict.fromkeys(names, 0))


_ACTIONS = {"set": _set, "promote": _promote, "abort": _abort}


def _give_rest_to_stable(variants: Variants, changed: Mapping[str, int]) -> dict[str, int]:
    canaries = {**variants.canaries, **changed}
    return {**variants.weights, **canaries, variants.stable: FULL_PERCENT - sum(canaries.values())}


def _find_problems(variants: Variants, names: Collection[str]) -> dict[str, str]:
    revisions = variants.revisions
    return {
        name: problem
        for name in names
        if (problem := revisions.find_problem(variants.get_pinned(name) or revisions.latest_ready))
    }


def _refuse_broken(
    problems: Mapping[str, str], before: Mapping[str, int], after: Mapping[str, int]
) -> None:
    for name, problem in problems.items():
        if after[name] > before.get(name, 0):
            raise CanaryError(f"{name} cannot get traffic: {problem}", "choose a ready revision")


def _with_weights(obj: Raw, variants: Variants, weights: Mapping[str, int]) -> Raw:
    current = variants.weights
    traffic = [
        target if weights[name] == current[name] else {**target, "percent": weights[name]}
        for name, target in variants.targets.items()
        if name in weights
    ]
    return {**obj, "spec": {**(obj.get("spec") or {}), "traffic": traffic}}
