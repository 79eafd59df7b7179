"""The entry point and command tree. Commands are imported lazily to keep --help fast."""

import atexit
import functools
import gc
import importlib
import os
import sys
import traceback
from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Annotated, Any

import typer
from typer.core import TyperCommand, TyperGroup
from typer.main import get_command

from ingressctl import __version__
from ingressctl.api.formats.messages import pydantic_errors, terminal_text
from ingressctl.cli import process_setup, suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.parsing import help_format, typer_completion

COMMANDS: Mapping[str, str] = MappingProxyType(
    {
        "example": "Write an example with a canary into an empty folder.",
        "preview": "Show what applying files would change.",
        "check": "Find problems in files, directories or a cluster.",
        "explain": "Show where a request would go and why, or what a finding means.",
        "probe": "Send a harmless request to each URL, and check the response.",
        "describe": "Show why an object is not ready.",
        "get": "List routes or the objects of a kind.",
        "wait": "Wait until an object is ready.",
        "canary": "Show or change the traffic split of a model or Knative Service.",
        "graph": "Draw an InferenceGraph, or an object and its dependents.",
        "render": "Print the generated routing objects.",
        "up": "Serve the routes in files with a local Envoy.",
        "run": "Run the controller against a cluster.",
        "router": "Route requests through an InferenceGraph.",
        "activator": "Hold requests for Knative revisions that lack capacity.",
        "release-rollouts": "Hand services with a rollout plan back to KServe.",
        "options": "List the flags that commands share.",
        "version": "Print the version, or the differences from KServe.",
        "completion": "Print a shell completion script.",
    }
)
"""Each command's summary, in help order. Its module is `commands/NAME.py`."""

SERVER_COMMANDS = ("run", "router", "activator", "release-rollouts")
"""The commands that run in pods. The help lists them apart."""

HELP = """Traffic routing for model serving on Kubernetes.

\b
Examples:
  ingressctl example iris
  ingressctl preview -f model.yaml
  ingressctl check -f folder/ -R
  ingressctl explain http://model-default.example.com/v1/models/model:predict -f model.yaml
  ingressctl canary model set 20 -f model.yaml
  ingressctl up -f model.yaml --stub

Every flag has an environment variable: --config-namespace is INGRESSCTL_CONFIG_NAMESPACE.

\b
Exit codes: 0 no changes or findings; 1 changes or findings; 2 a usage,
input or cluster error, or an object that is rejected or fails to reconcile
(check reports that as a finding); 3 wait ended before the object was ready.
"""

_OBJECT_COMMANDS = ("canary", "describe", "graph", "probe", "wait")
"""The commands whose first argument names one object."""
_UNQUOTED_HEADER = "Got unexpected extra arguments. Quote each header, as in -H 'NAME: VALUE'"
"""Does not repeat the arguments, which may include an API key."""
_REPEATED_BASELINE = (
    "warning: --against is given more than once, and only the last one is used\n"
    "  help: to compare with several files, put them in one directory\n"
)


class Commands(TyperGroup):
    """A command group that imports each command on first use."""

    def list_commands(self, ctx: Any) -> list[str]:
        """Return the command names."""
        return list(COMMANDS)

    def get_command(self, ctx: Any, cmd_name: str) -> Any:
        """Load a command by name, or return None."""
        return load(cmd_name) if cmd_name in COMMANDS else None

    def resolve_command(self, ctx: Any, args: list[str]) -> Any:
        """Resolve the command, suggesting similar names if it is unknown."""
        name = args[0] if args and not ctx.resilient_parsing else "-"
        if not name.startswith("-") and name not in COMMANDS:
            found = suggestions.find_similar(name, COMMANDS)
            suggestion = f" Did you mean {' or '.join(found)}?" if found else ""
            ctx.fail(f"No such command {name!r}.{suggestion}")
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: Any, formatter: Any) -> None:
        """List the commands in the help without importing them."""
        everyday = [name for name in COMMANDS if name not in SERVER_COMMANDS]
        sections = {"Commands": everyday, "Server commands (run in a cluster)": SERVER_COMMANDS}
        for title, names in sections.items():
            with formatter.section(title):
                formatter.write_dl([(name, COMMANDS[name]) for name in names])

    def shell_complete(self, ctx: Any, incomplete: str) -> list[Any]:
        """Complete command names without importing the commands."""
        item = typer_completion.load().item
        return [
            item(name, help=text) for name, text in COMMANDS.items() if name.startswith(incomplete)
        ]


class Command(TyperCommand):
    """A command with a short help, and with clearer usage errors than typer's defaults."""

    actions: Mapping[str, help_format.Action] = MappingProxyType({})
    """The `ACTIONS` of the command's module, if it has any."""
    listed_shared_flags: tuple[str, ...] = ()
    """The module's `LISTED_SHARED_FLAGS`, which its help shows before its own."""

    def format_help(self, ctx: Any, formatter: Any) -> None:
        """Write the help of the action on the command line, or else that of the command."""
        if action := ctx.meta.get("action"):
            help_format.write_action(self, action, ctx, formatter)
        else:
            # A server's flags are read where it is deployed, so its help has all of them.
            is_server = self.name in SERVER_COMMANDS
            help_format.write_command(self, ctx, formatter, lists_shared=is_server)

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Parse arguments and improve the error messages.

        typer counts dashes when it suggests flags, so it would offer --color for --foo.
        """
        if self.name in _OBJECT_COMMANDS:
            from ingressctl.cli.parsing import object_arguments

            args = object_arguments.normalize(args, self.params, self.actions)
            words = object_arguments.list_arguments(args, self.params)[:2]
            # The action follows the name, which may be missing if the help is requested.
            ctx.meta["action"] = next(filter(None, map(self.actions.get, reversed(words))), None)
        # A script may append a flag to override its own default, so this is not an error.
        baselines = [word for word in args if word.partition("=")[0] == "--against"]
        if len(baselines) > 1 and not ctx.resilient_parsing:
            sys.stderr.write(_REPEATED_BASELINE)
        has_header = any(word.startswith(("-H", "--header")) for word in args)
        try:
            return super().parse_args(ctx, args)
        except Exception as exc:
            if getattr(exc, "possibilities", None):
                flags = [flag for param in self.params for flag in param.opts]
                exc.possibilities = suggestions.find_similar(exc.option_name, flags)  # type: ignore[attr-defined]
            if isinstance(exc, typer.BadParameter):
                exc.message = pydantic_errors.strip_prefix(exc.message)
            elif "unexpected extra argument" in str(getattr(exc, "message", "")):
                text = _UNQUOTED_HEADER if has_header else exc.message + self._suggest_syntax()  # type: ignore[attr-defined]
                exc.message = text  # type: ignore[attr-defined]
            raise

    def _suggest_syntax(self) -> str:
        """Return a hint for an unexpected extra argument."""
        if any(param.metavar == suggestions.TARGET for param in self.params):
            return f". Specify an object as {suggestions.TARGET}, such as isvc/model"
        if any("--filename" in param.opts for param in self.params):
            return ". Pass files with -f"
        return ""


@functools.cache
def load(name: str) -> Any:
    """Import a command's module and return its click command."""
    module = importlib.import_module(f"ingressctl.cli.commands.{name.replace('-', '_')}")
    wrapper = typer.Typer(add_completion=False, rich_markup_mode=None)
    wrapper.command(name=name, cls=Command)(module.command)
    command: Any = get_command(wrapper)
    command.actions = getattr(module, "ACTIONS", command.actions)
    command.listed_shared_flags = getattr(module, "LISTED_SHARED_FLAGS", ())
    for param in command.params:
        param.split_envvar_value = str.splitlines  # headers and paths can contain spaces
    return command


app = typer.Typer(
    name="ingressctl",
    cls=Commands,
    help=HELP,
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
    pretty_exceptions_enable=False,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)


def _print_version(requested: bool) -> None:
    if requested:
        sys.stdout.write(f"ingressctl {__version__}\n")
        raise typer.Exit


@app.callback()
def root(
    *,
    version: Annotated[
        bool,
        typer.Option(
            "--version", is_eager=True, callback=_print_version, help="Print the version."
        ),
    ] = False,
) -> None:
    """Declare the global options."""


def main(arguments: Sequence[str] | None = None) -> None:
    """Run ``ingressctl`` or ``kubectl-ingressctl``, then exit the process.

    Short-lived commands create almost no cyclic garbage, so the collector is disabled for speed.
    Long-running commands enable it again.
    """
    gc.disable()
    atexit.register(gc.freeze)  # skip the final collection at exit
    process_setup.prepare()
    try:
        _run(arguments)
    finally:
        if arguments is None:  # the process ends; enabling would first scan all that it allocated
            gc.freeze()
        gc.enable()


def _run(arguments: Sequence[str] | None) -> None:
    words = list(sys.argv[1:] if arguments is None else arguments)
    if get_completion_variable() in os.environ:
        try:
            typer_completion.load().start()
        except CommandError as exc:
            sys.exit(f"error: {exc}")
    try:
        _invoke(words)
    except KeyboardInterrupt:
        sys.exit(130)
    except BrokenPipeError:
        for stream in (sys.stdout, sys.stderr):  # Python flushes both when it exits
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())
        sys.exit(141)
    except OSError as error:  # for example, stdout is on a full disk
        sys.exit(_report_os_error(error, debug="--debug" in words))
    except Exception as error:  # print a message instead of a traceback
        sys.exit(_report_internal_error(error, debug="--debug" in words))


def _invoke(words: list[str]) -> None:
    """Run a command. A signal unwinds it, so that it removes its files and ends its programs."""
    is_server = bool(words) and words[0] in SERVER_COMMANDS  # a server handles signals itself
    signals = () if is_server else process_setup.TERMINATION_SIGNALS
    try:
        with process_setup.handle_signals(signals, lambda number: sys.exit(128 + number)):
            app(words, prog_name=_get_program_name())
    except SystemExit as exit_request:
        # typer exits with 1 for a closed pipe, which would mean that there are findings.
        if isinstance(exit_request.__context__, BrokenPipeError):
            raise exit_request.__context__ from None
        sys.stdout.flush()
        raise


def build_tree() -> Any:
    """Return the root click command."""
    return get_command(app)


def get_completion_variable() -> str:
    """Return the environment variable that a shell sets to request completions."""
    return "_INGRESSCTL_COMPLETE"


def _get_program_name() -> str:
    """Return the name for usage messages, which differs when run as a kubectl plugin."""
    name = os.path.basename(sys.argv[0])
    return "kubectl ingressctl" if name.startswith("kubectl") else "ingressctl"


def _report_os_error(error: OSError, *, debug: bool) -> int:
    if debug:
        traceback.print_exception(error)
    where = terminal_text.escape_line(f" ({error.filename})") if error.filename else ""
    sys.stderr.write(f"error: system call failed: {error.strerror or error}{where}\n")
    sys.stderr.write("  help: fix the problem and run the command again\n")
    return 2


def _report_internal_error(error: Exception, *, debug: bool) -> int:
    from ingressctl.core.provider_support import installed

    if debug:
        traceback.print_exception(error)
    text = terminal_text.escape_line(str(error).partition("\n")[0])
    if plugin := installed.find_failed_plugin(error):
        name = terminal_text.escape_line(f"{plugin.name} ({plugin.value})")
        sys.stderr.write(f"error: provider plugin {name} failed: {type(error).__name__}: {text}\n")
        sys.stderr.write("  help: fix or uninstall the plugin; --debug shows the traceback\n")
        return 2
    sys.stderr.write(f"error: unexpected {type(error).__name__}: {text}\n")
    sys.stderr.write("  help: run again with --debug and include the output in a bug report\n")
    return 2
