"""Let an author accept the findings of one reviewed change, with a token that only it matches.

The token is a hash of the findings and of both versions of whatever they can depend on. It does not
cover file names, commits or unrelated objects, so it survives a rebase.
"""

import hashlib
import os.path
import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import options, unchecked
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import git_base, git_repository
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.inputs.git_repository import Commit
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.coverage import field_rules, leaves, screening, unrendered

TRAILER = "Ingressctl-Accept"
LENGTH = 12

_TOKEN = re.compile(rf"[0-9a-f]{{{LENGTH}}}")
_TRAILER_LINE = re.compile(rf"^[ \t]*{TRAILER}:[ \t]*({_TOKEN.pattern})\s*$", re.I | re.M)


def describe_change(context: CommandContext, findings: Sequence[Finding]) -> Iterator[str]:
    """Yield the facts about one environment that its findings stand for."""
    base_files = context.base_files or LoadedManifests()
    yield from (repr((context.environment, item.code, item.refs, item.path)) for item in findings)
    # The objects that differ, if a finding names them or the checks read them.
    named = {ref for finding in findings for ref in finding.refs}
    before, after = (
        _describe_objects(files, context.namespace, named) for files in (base_files, context.files)
    )
    for ref in before.keys() | after.keys():
        if before.get(ref) != after.get(ref):
            yield repr((context.environment, ref, before.get(ref), after.get(ref)))
    # The charts and templates that a finding names.
    changes = unrendered.find_changes(base_files.unrendered, context.files.unrendered, prunes=True)
    for versions in changes:
        if unrendered.get_ref(versions[0]) in named:
            contents = ({name: part.data for name, part in item.parts.items()} for item in versions)
            yield repr([sorted(parts.items()) for parts in contents])


def compute_token(facts: Iterable[str]) -> str:
    """Return the token for the facts of all environments."""
    text = "\n".join(sorted(facts))
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:LENGTH]


def parse_tokens(texts: Iterable[str]) -> set[str]:
    """Return the tokens of --accept. Raises CommandError."""
    tokens = {text.strip().lower() for text in texts} - {""}
    for token in sorted(tokens):
        if not _TOKEN.fullmatch(token):
            remedy = f"pass the {LENGTH} characters that a failing check prints"
            raise CommandError.of(f"--accept: {token!r} is not a token", remedy)
    return tokens


def read_trailers(flags: options.InputFlags, against: str) -> set[str]:
    """Return the tokens in the commits since the baseline. Raises CommandError."""
    if not against.startswith(git_base.PREFIX):
        return set()
    path = Path(os.path.realpath(next(iter(flags.filename), flags.kustomize)))
    directory = next(filter(os.path.isdir, (path, *path.parents)))
    if not git_repository.has_commits(directory):
        return set()
    messages = Commit.resolve(against.removeprefix(git_base.PREFIX), directory).read_messages()
    return {token.lower() for token in _TRAILER_LINE.findall(messages)}


def _describe_objects(
    files: LoadedManifests, namespace: str, named: set[Ref]
) -> dict[Ref, list[object]]:
    # Charts often generate certificates and passwords, which differ in every run.
    generated = {
        item.origin
        for chart in files.units.charts.values()
        for item in chart.documents
        if ref_of(item.obj).kind == "Secret"
    }
    return {
        ref: [item.origin in generated or _list_facts(item.obj) for item in documents]
        for ref, documents in unchecked.group_definitions(files, namespace).items()
        if ref in named or screening.is_evaluated(documents[-1].obj)
    }


def _list_facts(obj: Raw) -> list[tuple[object, ...]]:
    """Return an object's fields, except the checksums and images that cannot affect a request."""
    rules = field_rules.RULES.get(ref_of(obj).group_kind, field_rules.FieldRules())
    found = (
        leaf
        for leaf in leaves.list_leaves(obj)
        if "labels" in leaf.path or field_rules.classify(leaf, rules) != "inert"
    )
    return sorted((leaf.path, leaf.value, leaf.indexes) for leaf in found)
