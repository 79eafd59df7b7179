"""Complete the commands that hints name, so that they read what the printing command read.

Findings and errors are worded without knowing the command line. Typed as worded, their commands
would read the default cluster instead of the user's files or context.
"""

import re
import shlex

from ingressctl.api.formats.messages import masking
from ingressctl.api.records import Record
from ingressctl.cli import options

_WORD = r"[^\s`]*[^\s`,;.:)]"
"""An argument, without the punctuation of the sentence around it."""
_FLAGS = rf"(?: (?:-n|-o|--for) {_WORD}| --trace| --send| --watch| -A)*"
_QUERY = rf"check|preview|(?:describe|get) {_WORD}|explain https?://{_WORD}|canary {_WORD} tags"
_ON_CLUSTER = rf"probe|wait {_WORD}|canary {_WORD} (?:status|promote|abort)"
_PROGRAM = r"(?<![\w/.=-])(?<!-n )(?<!--namespace )ingressctl"
"""The program's name. The usual namespace has it too, as in ``kubectl -n ingressctl get pods``."""
_COMMAND = re.compile(rf"{_PROGRAM} (?:(?P<query>{_QUERY})|{_ON_CLUSTER})(?![\w-]){_FLAGS}")
_CLAUSE = re.compile(r"""(?:[^;'"]|'[^']*'|"[^"]*")*; """)
_HINT = re.compile(r" *(?:help|notice): ")
_CONTROLLER_FLAGS = (
    "setup",
    "beside",
    "write",
    "compat",
    "kserve_release",
    "config_namespace",
    "cluster_domain",
    "assume",
)


class HintFlags(Record):
    """The flags that a command in a hint inherits."""

    inputs: tuple[str, ...] = ()
    """The files, the baseline and the controller, for a command that asks about the same state."""
    connection: tuple[str, ...] = ()
    """The cluster and the user. A command that waits or edits gets only these."""
    namespace: str = ""
    prunes: bool = False

    def complete(self, line: str) -> str:
        """Return a line of output with the flags added to its commands, if it is a hint."""
        return _COMMAND.sub(self._add_flags, line) if _HINT.match(line) else line

    def _add_flags(self, command: re.Match[str]) -> str:
        words = list(self.inputs) if command["query"] else []
        if self.prunes and command["query"] in ("check", "preview"):
            words.append("--prune")
        if self.namespace and " -n " not in command[0]:
            words += ("-n", self.namespace)
        # A URL or a setting may contain a credential.
        masked = map(masking.mask_text, (*words, *self.connection))
        return " ".join((command[0], *map(shlex.quote, masked)))


def has_command(line: str) -> bool:
    """Return whether a line is a hint with a command to copy."""
    return bool(_HINT.match(line) and _COMMAND.search(line))


def split_advice(line: str) -> tuple[str, str]:
    """Split a hint after the clause that has its last command. Quoted text is not split."""
    *_, command = _COMMAND.finditer(line)
    clause = _CLAUSE.match(line, command.end())
    return (line[: clause.end()].rstrip(), line[clause.end() :]) if clause else (line, "")


def collect(
    inputs: options.InputFlags,
    simulation: options.SimulationFlags,
    provider: options.ProviderFlags,
    base: options.BaselineFlags,
) -> HintFlags:
    """Return the flags of a command that select its input, its controller and its cluster."""
    words = _join(
        *(("-f", name) for name in inputs.filename),
        ("-k", inputs.kustomize),
        ("-R", inputs.recursive),
        ("--enable-helm", inputs.enable_helm),
        *(("--root", root) for root in inputs.root),
        ("--environment", inputs.environment),
        ("--against", base.against),
        *(
            (f"--{name.replace('_', '-')}", getattr(simulation, name))
            for name in _CONTROLLER_FLAGS
            if name in simulation.given
        ),
        ("--knative-serving", simulation.knative_serving is True),
        ("--no-knative-serving", simulation.knative_serving is False),
        *(("--set", setting) for setting in simulation.set),
        ("--provider", provider.provider),
        ("--templates", provider.templates),
    )
    connection = _join(
        ("--kubeconfig", base.kubeconfig),
        ("--context", base.context),
        ("--cluster", base.cluster),
        ("--user", base.user),
        ("--as", base.as_user),
        *(("--as-group", group) for group in base.as_group),
    )
    return HintFlags(words, connection, inputs.namespace)


def _join(*flags: tuple[str, str | bool]) -> tuple[str, ...]:
    """Return the words of the flags that are set. True stands for a flag without a value."""
    words: list[str] = []
    for flag, value in flags:
        if value:
            words += (flag,) if isinstance(value, bool) else (flag, value)
    return tuple(words)
