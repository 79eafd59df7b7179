"""Flags that several commands share.

A flag group is a frozen dataclass. A command takes it as one argument, and the `command` decorator
expands it for typer. Every flag has an environment variable: ``--config-namespace`` is
INGRESSCTL_CONFIG_NAMESPACE. A group with a `TITLE` gets its own section in the help.
"""

import dataclasses
import inspect
from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import dataclass, field
from typing import (
    TYPE_CHECKING,
    Annotated,
    Any,
    ClassVar,
    Literal,
    TypeGuard,
    get_args,
    get_type_hints,
)

import typer
from typer.models import OptionInfo

from ingressctl.cli.exit_status import CommandError

if TYPE_CHECKING:
    from ingressctl.core.compat.differences import Compat

Threshold = Literal["info", "warning", "harm", "error"]
PREFIX = "INGRESSCTL_"
_GIVEN = "given"

_FAIL_ON = typer.Option(
    "--fail-on",
    help="Exit with 1 on findings at or above this level. harm means errors, and the warnings "
    "of a leak, an outage or a wrong model.",
)
OUTPUT_FORMAT = typer.Option("-o", "--output", help="Output format.")
LogFormat = Annotated[Literal["json", "text"], typer.Option("--log-format", help="Log format.")]
LogLevel = Annotated[
    Literal["debug", "info", "warning", "error"],
    typer.Option("--log-level", help="Minimum log level."),
]
WatchedNamespaces = Annotated[
    list[str],
    typer.Option(
        "-n", "--namespace", metavar="NAMESPACE", help="Watch only this namespace (repeatable)."
    ),
]


def port_option(flag: str, text: str, *, minimum: int = 0) -> Any:
    """Return the option for a TCP port, with `text` as its help."""
    return typer.Option(flag, metavar="PORT", min=minimum, max=65535, help=text)


def seconds_option(flag: str, text: str, *, minimum: float = 0.0) -> Any:
    """Return the option for a number of seconds, with `text` as its help."""
    return typer.Option(flag, metavar="SECONDS", min=minimum, help=text)


def compat_option(example: str) -> Any:
    """Return the option --compat, whose help shows how to turn off the switch `example`."""
    return typer.Option(
        "--compat",
        metavar="COMPAT",
        autocompletion=complete_from("better", "kserve"),
        help="Compatibility mode, better or kserve, optionally with switches turned on or off, "
        f"as in better,-{example}. See version --differences.",
    )


def parse_compat(text: str) -> Compat:
    """Parse the value of --compat. Raises CommandError."""
    from ingressctl.core.compat.differences import Compat, UnknownSwitchError

    try:
        return Compat.parse(text)
    except UnknownSwitchError as error:
        raise CommandError.of(
            f"--compat: {error}", "see ingressctl version --differences"
        ) from None


def complete_provider(incomplete: str) -> list[str]:
    """Complete a provider name."""
    from ingressctl.cli import plugins

    return [name for name in plugins.load_providers() if name.startswith(incomplete)]


def complete_provider_pair(incomplete: str) -> list[str]:
    """Complete a pair of provider names, ``A,B``."""
    first, comma, prefix = incomplete.partition(",")
    if not comma:
        return [f"{name}," for name in complete_provider(first)]
    return [f"{first},{name}" for name in complete_provider(prefix) if name != first]


def complete_from(*names: str) -> Callable[[str], list[str]]:
    """Return a completion function that offers these values."""

    def complete(incomplete: str) -> list[str]:
        return [name for name in names if name.startswith(incomplete)]

    return complete


@dataclass(frozen=True, slots=True)
class InputFlags:
    """Flags that select the input manifests."""

    TITLE: ClassVar[str] = "Inputs"

    filename: Annotated[
        list[str],
        typer.Option(
            "-f",
            "--filename",
            metavar="FILE",
            help="File, directory, URL, or - for standard input (repeatable).",
        ),
    ] = field(default_factory=list)
    recursive: Annotated[
        bool,
        typer.Option(
            "-R",
            "--recursive",
            help="Read -f directories recursively, and render their kustomizations and charts.",
        ),
    ] = False
    kustomize: Annotated[
        str,
        typer.Option(
            "-k",
            "--kustomize",
            metavar="DIR",
            help="Build a kustomization; needs kustomize or kubectl on the PATH.",
        ),
    ] = ""
    namespace: Annotated[
        str,
        typer.Option(
            "-n",
            "--namespace",
            metavar="NAMESPACE",
            help="Namespace for objects that do not set one [default: from the kubeconfig, "
            "else default].",
        ),
    ] = ""
    enable_helm: Annotated[
        bool,
        typer.Option("--enable-helm", help="Download remote Helm charts and dependencies."),
    ] = False
    root: Annotated[
        list[str],
        typer.Option(
            "--root",
            metavar="PATH",
            help="With -R, a file or directory from which deployment starts (repeatable) "
            "[default: Flux's bootstrap and the deployers that no other deploys].",
        ),
    ] = field(default_factory=list, kw_only=True)
    environment: Annotated[
        str,
        typer.Option(
            "--environment",
            metavar="NAME",
            help="With -R, the overlay to use if several define the same service, such as prod.",
        ),
    ] = ""

    @property
    def has_files(self) -> bool:
        """Whether -f or -k is set."""
        return bool(self.filename or self.kustomize)


@dataclass(frozen=True, slots=True)
class ReconcileFlags:
    """Flags that control how objects are reconciled."""

    TITLE: ClassVar[str] = "Reconciliation"

    compat: Annotated[str, compat_option("prune-stale-routes")] = "better"
    write: Annotated[
        str,
        typer.Option(
            "--write",
            metavar="PARTS",
            autocompletion=complete_from(
                "routes", "routes,workloads", "routes,rollouts", "rollouts"
            ),
            help="What ingressctl manages: routes, workloads, and beside KServe rollouts.",
        ),
    ] = "routes"
    beside: Annotated[
        str,
        typer.Option(
            "--beside",
            metavar="kserve",
            autocompletion=complete_from("kserve"),
            help="Run alongside KServe, which keeps managing the workloads. Only routes are "
            "written, and the settings that disable KServe's own routing are ignored.",
        ),
    ] = ""
    config_namespace: Annotated[
        str,
        typer.Option(
            "--config-namespace",
            metavar="NAMESPACE",
            help="Namespace of inferenceservice-config, which must exist if this is set [default: "
            "$POD_NAMESPACE, else kserve].",
        ),
    ] = ""
    cluster_domain: Annotated[
        str,
        typer.Option(
            "--cluster-domain",
            metavar="DOMAIN",
            help="DNS domain of the cluster [default: detected, else cluster.local].",
        ),
    ] = field(default="", kw_only=True)
    kserve_release: Annotated[
        str,
        typer.Option(
            "--kserve-release",
            metavar="VERSION",
            help="Release of KServe's controller, such as 0.15.2, or master [default: detected].",
        ),
    ] = field(default="", kw_only=True)


@dataclass(frozen=True, slots=True)
class SimulationFlags(ReconcileFlags):
    """The reconcile flags, plus overrides that only apply to simulations."""

    TITLE: ClassVar[str] = "Overrides"

    given: frozenset[str] = field(default=frozenset(), kw_only=True)
    """Not a flag: the fields of any group that the command line or the environment sets."""
    setup: Annotated[
        str,
        typer.Option(
            "--setup",
            metavar="SETUP",
            autocompletion=complete_from("kserve", "rollouts", "beside", "ingressctl", "routes"),
            help="Who runs the cluster: kserve (alone), rollouts (KServe and ingressctl's plans), "
            "beside (KServe and ingressctl's routes), ingressctl (alone) or routes (only its "
            "routes) [default: from .ingressctl.yaml, the cluster or the files, else routes].",
        ),
    ] = field(default="", kw_only=True)
    assume: Annotated[
        str,
        typer.Option(
            "--assume",
            metavar="ready|observed",
            autocompletion=complete_from("ready", "observed"),
            help="Assume that objects are ready, or use only their observed status [default: "
            "ready for objects that exist only in files and have no status].",
        ),
    ] = ""
    set: Annotated[
        list[str],
        typer.Option(
            "--set",
            metavar="SETTING",
            help="Override a ConfigMap key with CONFIGMAP.data.KEY=VALUE, or a JSON field with "
            "CONFIGMAP.KEY.FIELD=VALUE (repeatable).",
        ),
    ] = field(default_factory=list)
    knative_serving: Annotated[
        bool | None,
        typer.Option(
            "--knative-serving/--no-knative-serving",
            show_default=False,
            help="Also reconcile Knative Serving's resources, as run --knative-serving does "
            "[default: if the installed controller does, or the files hold only such resources].",
        ),
    ] = None


@dataclass(frozen=True, slots=True)
class ProviderFlags:
    """Flags that select the routing provider."""

    TITLE: ClassVar[str] = "Providers"

    provider: Annotated[
        str,
        typer.Option(
            "--provider",
            metavar="NAME",
            autocompletion=complete_provider,
            help="Routing provider for both deployment modes, overriding the configured one.",
        ),
    ] = ""
    templates: Annotated[
        str,
        typer.Option(
            "--templates",
            metavar="DIR",
            help="Directory of a custom template provider, or the parent of several. Each is "
            "named by its provider.yaml.",
        ),
    ] = ""


@dataclass(frozen=True, slots=True)
class ConnectionFlags:
    """The kubectl-style flags for connecting to a cluster."""

    TITLE: ClassVar[str] = "Cluster connection"

    kubeconfig: Annotated[
        str,
        typer.Option(
            "--kubeconfig",
            metavar="FILE",
            help="Path to the kubeconfig [default: same as kubectl].",
        ),
    ] = ""
    context: Annotated[
        str, typer.Option("--context", metavar="NAME", help="Kubeconfig context to use.")
    ] = ""
    cluster: Annotated[
        str, typer.Option("--cluster", metavar="NAME", help="Kubeconfig cluster to use.")
    ] = ""
    user: Annotated[str, typer.Option("--user", metavar="NAME", help="Kubeconfig user to use.")] = (
        ""
    )
    as_user: Annotated[str, typer.Option("--as", metavar="USER", help="User to impersonate.")] = ""
    as_group: Annotated[
        list[str], typer.Option("--as-group", metavar="GROUP", help="Group to impersonate.")
    ] = field(default_factory=list)

    @property
    def names_cluster(self) -> bool:
        """Whether a flag selects a cluster."""
        return bool(self.kubeconfig or self.context or self.cluster)


@dataclass(frozen=True, slots=True)
class BaselineFlags(ConnectionFlags):
    """Flags that select the existing state to compare with. It is never modified."""

    TITLE: ClassVar[str] = "Baseline"

    against: Annotated[
        str,
        typer.Option(
            "--against",
            metavar="cluster|none|PATH|git:REF",
            autocompletion=complete_from("cluster", "none"),
            help="State to compare with [default: cluster if there is a kubeconfig, else none].",
        ),
    ] = ""
    request_timeout: Annotated[
        str,
        typer.Option(
            "--request-timeout",
            metavar="DURATION",
            help="Total timeout for reading the cluster, such as 10s or 1m.",
        ),
    ] = "30s"


@dataclass(frozen=True, slots=True)
class ExitFlags:
    """Flags that control how findings and changes affect the exit status."""

    TITLE: ClassVar[str] = "Exit status"

    fail_on: Annotated[Threshold, _FAIL_ON] = "error"
    ignore: Annotated[
        list[str],
        typer.Option(
            "--ignore",
            metavar="CODE[=KIND/NS/NAME]",
            help="Suppress a finding, for all objects or for one (repeatable).",
        ),
    ] = field(default_factory=list)
    exit_zero: Annotated[bool, typer.Option("--exit-zero", help="Exit with 0 instead of 1.")] = (
        False
    )


@dataclass(frozen=True, slots=True)
class CheckExitFlags(ExitFlags):
    """The exit flags of `check`, whose purpose is to stop a harmful change."""

    fail_on: Annotated[Threshold, _FAIL_ON] = "harm"


@dataclass(frozen=True, slots=True)
class OutputFlags:
    """Flags that control verbosity and color."""

    TITLE: ClassVar[str] = "Output"

    quiet: Annotated[
        bool, typer.Option("-q", "--quiet", help="Hide notices, but not warnings or errors.")
    ] = False
    color: Annotated[
        Literal["auto", "always", "never"],
        typer.Option("--color", help="Colorize output; auto honors NO_COLOR and FORCE_COLOR."),
    ] = "auto"
    debug: Annotated[
        bool, typer.Option("--debug", help="Show the traceback of an internal error.")
    ] = False


SHARED_SECTIONS = (
    InputFlags.TITLE,
    BaselineFlags.TITLE,
    ProviderFlags.TITLE,
    ExitFlags.TITLE,
    ReconcileFlags.TITLE,
    SimulationFlags.TITLE,
    ConnectionFlags.TITLE,
    OutputFlags.TITLE,
)
"""The titles of the flags that commands share, in help order."""


def get_section(param: Any) -> str:
    """Return the title under which a click parameter is listed, or "" if it has none."""
    return str(getattr(param, "rich_help_panel", None) or "")


def command(function: Callable[..., Any]) -> Callable[..., Any]:
    """Adapt a function for typer by expanding flag groups and adding environment variables.

    The "Examples:" section of its docstring keeps its line breaks in the help.
    """
    hints = get_type_hints(function, include_extras=True)
    hints.pop("return", None)
    groups = {name: hint for name, hint in hints.items() if is_group(hint)}
    defaults = inspect.signature(function).parameters

    def run(invocation: typer.Context, **values: Any) -> Any:
        given = frozenset(name for name in values if _is_given(name, invocation))
        for name, group in groups.items():
            values[name] = _collect_group(group, values, given)
        return function(**values)

    parameters = [
        parameter
        for name, hint in hints.items()
        for parameter in (
            _expand_group(hint)
            if name in groups
            else (_build_parameter(name, hint, defaults[name].default),)
        )
    ]
    parameters.append(_build_parameter("invocation", typer.Context, None))
    run.__name__ = function.__name__
    run.__doc__ = inspect.cleandoc(function.__doc__ or "").replace("Examples:", "\b\nExamples:")
    run.__signature__ = inspect.Signature(parameters)  # type: ignore[attr-defined]
    run.__annotations__ = {parameter.name: parameter.annotation for parameter in parameters}
    return run


def _is_given(name: str, invocation: typer.Context) -> bool:
    """Return whether a flag is on the command line or in the environment."""
    source = invocation.get_parameter_source(name)
    return source is not None and source.name != "DEFAULT"


def is_group(hint: Any) -> TypeGuard[type]:
    """Return whether a type annotation is a flag group."""
    return isinstance(hint, type) and dataclasses.is_dataclass(hint)


def _expand_group(group: type) -> Iterator[inspect.Parameter]:
    hints = get_type_hints(group, include_extras=True)
    for item in dataclasses.fields(group):
        if item.name == _GIVEN:
            continue
        factory = item.default_factory
        default = item.default if factory is dataclasses.MISSING else factory()
        yield _build_parameter(item.name, hints[item.name], default, _find_title(group, item.name))


def _find_title(group: type, name: str) -> str:
    """Return the title of the class that declares a flag, which may be a base of the group."""
    owner = next(base for base in group.__mro__ if name in inspect.get_annotations(base))
    return str(getattr(owner, "TITLE", ""))


def _build_parameter(name: str, hint: Any, default: Any, section: str = "") -> inspect.Parameter:
    if hint is typer.Context:
        return inspect.Parameter(name, inspect.Parameter.KEYWORD_ONLY, annotation=hint)
    kind, *extras = get_args(hint)
    completed = [_complete_option(extra, section) for extra in extras]
    return inspect.Parameter(
        name,
        inspect.Parameter.KEYWORD_ONLY,
        default=default,
        annotation=Annotated[(kind, *completed)],
    )


def _complete_option(option: Any, section: str) -> Any:
    """Return a copy of an option with its help section and its environment variable."""
    if not isinstance(option, OptionInfo):
        return option
    completed = copy(option)
    completed.rich_help_panel = section or None
    # Until typer processes the annotation, `default` holds the first flag name.
    names = (option.default, *(option.param_decls or ()))
    long_name = next((name for name in names if str(name).startswith("--")), "")
    if long_name and not option.envvar:
        completed.envvar = to_envvar(long_name)
        completed.show_envvar = False
    return completed


def to_envvar(flag: str) -> str:
    """Convert ``--config-namespace`` to ``INGRESSCTL_CONFIG_NAMESPACE``."""
    return PREFIX + flag.split("/", maxsplit=1)[0].lstrip("-").upper().replace("-", "_")


def _collect_group[G](group: type[G], values: dict[str, Any], given: frozenset[str]) -> G:
    names = [item.name for item in dataclasses.fields(group)]  # type: ignore[arg-type]
    return group(**{name: given if name == _GIVEN else values.pop(name) for name in names})
