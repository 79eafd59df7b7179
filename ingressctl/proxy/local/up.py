"""`ingressctl up`: serve the routes of manifest files through a local Envoy.

The files are reconciled as in `preview`, published to Envoy and then watched. A change that cannot
be served in full is rejected with its reasons, and the previous routes stay active.
"""

import asyncio
import contextlib
import shlex
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.model_host import INNER_HOST_SUFFIX
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref, controller_ref
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, ignored_settings
from ingressctl.plan.describe import tag_routes
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.routing import proxy_routes, served_revisions
from ingressctl.plan.routing.proxy_routes import ServedRoutes
from ingressctl.providers.envoy import host_bindings, names, snapshot
from ingressctl.providers.envoy.security.certificate_selection import LoadResult
from ingressctl.proxy.local import (
    backends,
    bootstrap,
    envoy,
    file_watcher,
    https,
    messages,
    metrics,
    model_host,
    request_log,
    unknown_hosts,
)
from ingressctl.proxy.local.backend_manager import BackendManager, LoadedInput
from ingressctl.proxy.local.backends import Backend, LocalFacts
from ingressctl.proxy.local.command_backends import CommandBackends
from ingressctl.proxy.local.gateway import LocalGateway
from ingressctl.proxy.local.request_log import RequestLog
from ingressctl.proxy.local.weights import WeightLog
from ingressctl.proxy.xds.resource_store import Nack

MAX_LISTED = 20
"""The number of hosts and provider losses listed at startup; the rest are counted."""


class InputProblem(Record):
    """A problem with the input, its suggested fix and its location."""

    text: str
    remedy: str = ""
    location: str = ""

    def __str__(self) -> str:
        return f"{self.location}: {self.text}" if self.location else self.text


class InvalidInputError(Exception):
    """The input cannot be served, for all the given reasons."""

    def __init__(self, reasons: tuple[InputProblem, ...]) -> None:
        self.reasons = reasons
        super().__init__("; ".join(map(str, reasons)))


class UpOptions(Record):
    """Options of `ingressctl up`.

    `paths` are watched for changes. `load` rereads them and may raise InvalidInputError.
    `load_earlier` returns the version of the files whose revisions exist at the start.
    """

    load: Callable[[], LoadedInput]
    paths: tuple[str, ...] = ()
    recursive: bool = False
    port: int = 8080
    address: str = "127.0.0.1"
    backends: tuple[Backend, ...] = ()
    stub: bool = False
    https_port: int | None = None
    commands: CommandBackends | None = None
    metrics_port: int = 0
    load_earlier: Callable[[], LoadedInput] | None = None
    logs_requests: bool = False


@dataclass(slots=True)
class UpRunner:
    """One run of `ingressctl up`.

    `info` and `warn` print a line for the user; --quiet suppresses only `info`.
    """

    options: UpOptions
    info: Callable[[str], None]
    warn: Callable[[str], None]
    format_finding: Callable[[Finding], Iterable[str]]
    backend_manager: BackendManager = field(init=False)
    resource_cache: snapshot.SnapshotBuilder | None = None
    _gateway: LocalGateway | None = None
    _input: LoadedInput | None = None
    _https: https.LocalHttps | None = None
    _https_announced: bool = False
    _port: int = 0
    _metrics_port: int = 0
    _reported: tuple[tuple[str, ...], ...] = ()
    _input_rejected: bool = False
    _tag_lines: frozenset[str] = frozenset()
    _previous: Snapshot | None = None
    _request_log: RequestLog = field(init=False)
    _weights: WeightLog = field(default_factory=WeightLog)

    def __post_init__(self) -> None:
        commands = self.options.commands
        self._request_log = RequestLog(self.info, commands.report_output if commands else None)
        self.backend_manager = BackendManager(
            self.options.backends,
            stub=self.options.stub,
            warn=self.warn,
            commands=commands,
        )

    def load_routes(self) -> ServedRoutes:
        """Read the files and compute their routes. Raises InvalidInputError.

        An owner that fails to reconcile is skipped and reported. It rejects the whole input only if
        it is already being served or no other routes remain.
        """
        loaded = self._input = self.options.load()
        if self._previous is None and self.options.load_earlier:
            self._previous = self._compute_routes(self.options.load_earlier()).snapshot
        served = self._compute_routes(loaded)
        if served.rejections:
            raise InvalidInputError(tuple(map(_describe_rejection, served.rejections)))
        known = self.resource_cache.owners if self.resource_cache else frozenset()
        if served.errors and (not served.routes or any(ref in known for ref, _ in served.errors)):
            raise InvalidInputError(
                tuple(_describe_reconcile_failure(served, *failed) for failed in served.errors)
            )
        return replace(served, findings=_add_setting_findings(served, loaded))

    def _compute_routes(self, loaded: LoadedInput) -> ServedRoutes:
        return served_revisions.compute_routes(
            loaded.manifests,
            loaded.settings,
            self._previous,
            now=datetime.now(UTC),
            providers=loaded.providers,
        )

    def build_resources(self, served: ServedRoutes) -> snapshot.Resources:
        """Return the xDS resources without serving them."""
        assert self._input is not None
        self._port = self.options.port
        self._https = https.LocalHttps(self.options.address, self._input.settings)
        self._https.port = self.options.https_port or 0
        return self._create_resources(served, self.backend_manager.build_facts(served))

    def _create_resources(self, served: ServedRoutes, facts: LocalFacts) -> snapshot.Resources:
        self.resource_cache = snapshot.SnapshotBuilder(facts, self._port, self.options.address)
        self.resource_cache.certificates.on_load = self._report_certificate
        self._update_resources(served, facts)
        return self.resource_cache.resources

    def _update_resources(self, served: ServedRoutes, facts: LocalFacts) -> snapshot.Changes:
        assert self.resource_cache is not None
        assert self._https is not None
        self._previous = served.snapshot
        options = self._https.load_options(served.snapshot, self._port)
        options = self.backend_manager.add_internal_listener(options)
        options = replace(options, names_upstream=self._gateway is not None)  # not with --dump
        if self.options.logs_requests:
            headers = request_log.list_logged_headers(self._request_log.tags)
            options = replace(options, access_log=True, logged_headers=headers, marks_requests=True)
        changes = self.resource_cache.configure(options, served.snapshot)
        return {**changes, **self.resource_cache.replace(served.routes, facts)}

    def describe_losses(self, served: ServedRoutes) -> tuple[str, ...]:
        """Return lines on the served features that the configured providers cannot express."""
        assert self._input is not None
        loaded, lines = self._input, []
        if loaded.uses_defaults:  # the cluster's provider is unknown
            return ()
        by_provider = proxy_routes.find_unsupported_features(
            served, loaded.settings, now=datetime.now(UTC), providers=loaded.providers
        )
        for name, losses in by_provider.items():
            lines.append(messages.format_losses_heading(name))
            lines += [
                line for finding in losses[:MAX_LISTED] for line in self.format_finding(finding)
            ]
            lines += [f"and {len(losses) - MAX_LISTED} more"] if len(losses) > MAX_LISTED else []
        return tuple(lines)

    async def run(self, stop: asyncio.Event) -> None:
        """Serve until `stop` is set.

        Raises InvalidInputError if the initial input is invalid, and EnvoyError if Envoy fails.
        """
        seen = file_watcher.compute_signature(self.options.paths, recursive=self.options.recursive)
        served = self.load_routes()
        self._claim_ports()
        self._request_log.tags = await asyncio.to_thread(self._find_tags, served)
        log = self._request_log.add if self.options.logs_requests else None
        gateway = self._gateway = LocalGateway(self._report_nack, on_output=log)
        try:
            facts = await self._start_backends(served)
            resources = self._create_resources(served, facts)
            admin_socket = bootstrap.get_admin_socket(gateway.envoy.directory)
            statistics = metrics.build_resources(admin_socket, self._metrics_port)
            await gateway.start({**resources, **statistics, **self._build_local_resources()})
            for line in await asyncio.to_thread(self.describe_losses, served):
                self.warn(line)
            self._announce(served)
            self._announce_weights(served)
            self._announce_tags(served)
            await self._serve(gateway, stop, seen)
        finally:
            # Stop the echo servers first, as they may hold all available file descriptors.
            await self.backend_manager.stop()
            await gateway.stop()

    def _claim_ports(self) -> None:
        assert self._input is not None
        self._port = envoy.claim_port(self.options.port, self.options.address)
        self._https = https.LocalHttps(self.options.address, self._input.settings)
        if self.options.https_port is not None:
            self._https.claim_port(self.options.https_port)
        self._metrics_port = envoy.claim_port(
            self.options.metrics_port, metrics.ADDRESS, flag="--metrics-port"
        )

    def _build_local_resources(self) -> snapshot.Changes:
        """Return the resources that a gateway in a cluster would not have."""
        assert self.resource_cache is not None
        alias = model_host.build_alias(self.resource_cache, self._netloc)
        reply = unknown_hosts.build_reply(self.resource_cache, self._list_public_hosts())
        return {**self.backend_manager.resources, **alias, **reply}

    async def _serve(
        self, gateway: LocalGateway, stop: asyncio.Event, seen: file_watcher.Signature
    ) -> None:
        """Watch the files until `stop` is set or Envoy exits."""
        watching = asyncio.create_task(self._watch_files(seen))
        exited = asyncio.create_task(gateway.envoy.wait())
        stopped = asyncio.create_task(stop.wait())
        tasks = (watching, exited, stopped)
        try:
            await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            if exited.done():
                log_tail = gateway.envoy.tail_log() or "no log output"
                raise envoy.EnvoyError(
                    f"Envoy exited with code {exited.result()}: {log_tail}", "run the command again"
                )
            if watching.done():
                watching.result()
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)

    async def _watch_files(self, seen: file_watcher.Signature) -> None:
        changes = file_watcher.watch(
            self.options.paths, recursive=self.options.recursive, seen=seen
        )
        async with contextlib.aclosing(changes):
            async for changed in changes:
                await self._reload(changed)

    async def _reload(self, changed_files: set[str]) -> None:
        """Serve the current files, or report why they were rejected."""
        try:
            # Use a thread: thousands of services take seconds, and echo servers share this loop.
            served = await asyncio.to_thread(self.load_routes)
            facts = await self._start_backends(served)
        except InvalidInputError as error:
            for reason in error.reasons:
                self.warn(f"rejected: {reason}")
            self.warn("still serving the last valid routes")
            self._input_rejected = True
            return
        assert self.resource_cache is not None
        assert self._gateway is not None
        self._request_log.tags = await asyncio.to_thread(self._find_tags, served)
        before = self._list_public_hosts()
        for revision in served_revisions.list_created(self._previous, served.snapshot):
            self.info(f"created revision {revision}")
        changes = self._update_resources(served, facts)
        self._gateway.server.publish({**changes, **self._build_local_resources()})
        self.backend_manager.retire_unused()
        self.report_findings(served)
        if self._input_rejected:
            self.warn("the files are valid again")
            self._input_rejected = False
        if changes:
            self.info(messages.format_change(before, self._list_public_hosts()))
        elif self._has_manifest(changed_files):
            self.info("read the files again; the routes are unchanged")
        self._announce_https()
        self._announce_weights(served)
        self._announce_tags(served)
        if before:
            self._warn_without_hosts(served)

    def _has_manifest(self, files: set[str]) -> bool:
        """Return whether any of the files is a manifest.

        Other files must not cause output: a log of `up` in a watched folder would grow forever.
        """
        named = {Path(path) for path in self.options.paths}
        return any(
            path.suffix in folder_filter.SUFFIXES or path in named for path in map(Path, files)
        )

    async def _start_backends(self, served: ServedRoutes) -> LocalFacts:
        """Start the local backends. Raises InvalidInputError or EnvoyError."""
        assert self._input is not None
        try:
            return await self.backend_manager.start_backends(served, self._input, self._port)
        except OSError as error:
            raise InvalidInputError((_describe_echo_failure(error),)) from None
        except ConfigError as error:
            problem = InputProblem(str(error), "correct this autoscaling setting or remove it")
            raise InvalidInputError((problem,)) from None

    def _report_nack(self, nack: Nack) -> None:
        resources = ", ".join(nack.names[:3]) or nack.type.rpartition(".")[2]
        self.warn(f"Envoy rejected {resources}: {nack.message}")
        self.warn("still serving the last valid configuration")

    def _report_certificate(self, result: LoadResult) -> None:
        if result.error:
            self.warn(https.describe_error(result))

    @property
    def _netloc(self) -> str:
        return urls.join_host_port(self.options.address, self._port)

    def _announce_https(self) -> None:
        """Print the HTTPS address once there is a certificate to serve."""
        assert self.resource_cache is not None
        if not self._https_announced and https.is_serving(self.resource_cache.resources):
            self._https_announced = True
            report = self.info if self.options.https_port else self.warn
            netloc = urls.join_host_port(
                self.options.address, self.resource_cache.options.https_port
            )
            report(f"serving HTTPS at https://{netloc}")

    def _announce_weights(self, served: ServedRoutes) -> None:
        lines = list(self._weights.update(served.routes))
        for line in lines[:MAX_LISTED]:
            self.info(line)
        if len(lines) > MAX_LISTED:
            self.info(f"and the weights of {len(lines) - MAX_LISTED} more services")

    def _find_tags(self, served: ServedRoutes) -> tuple[tag_routes.TagRoute, ...]:
        assert self._input is not None
        settings = self._input.settings
        fresh = settings.fresh | self._input.manifests.fresh
        settings = replace(settings, provider="envoy", fresh=fresh)
        reader = Reader(served.snapshot, settings, providers=self._input.providers)
        owners = [
            ref for ref in served.routes if not controller_ref(served.snapshot.get(ref) or {})
        ]
        return tag_routes.find_in_snapshot(owners, reader, now=datetime.now(UTC))

    def _announce_tags(self, served: ServedRoutes) -> None:
        """Print a request for each public tag that is new since the previous reload."""
        hosts = set(self._list_public_hosts())
        unsplit = dict(served_revisions.list_canaries_without_stable(served.snapshot))
        lines = {
            messages.format_tag(tag, self._netloc): tag.service
            for tag in self._request_log.tags
            if tag.host in hosts and not (tag.tag == PREVIOUS_TAG and tag.service in unsplit)
        }
        added = [line for line in lines if line not in self._tag_lines]
        self._tag_lines = frozenset(lines)
        for line in added[:MAX_LISTED]:
            self.info(line)
        if len(added) > MAX_LISTED:
            command = tag_routes.format_list_command(lines[added[MAX_LISTED]])
            self.info(f"more tags exist; for example, run {command} with the same input")

    def _announce(self, served: ServedRoutes) -> None:
        self.report_findings(served)
        hosts = self._list_public_hosts()
        netloc = self._netloc
        # With --port 0 the user needs to learn the port, so print it even under --quiet.
        report = self.info if self.options.port else self.warn
        report(f"serving {messages.format_host_count(hosts)} at http://{netloc}")
        for host in hosts[:MAX_LISTED]:
            self.info(f"  {host}")
        if len(hosts) > MAX_LISTED:
            self.info(f"  and {len(hosts) - MAX_LISTED} more")
        assert self.resource_cache is not None
        if models := model_host.find_models(self.resource_cache):
            self.info(messages.format_model_host(*models, self._port, netloc))
        elif sample := messages.find_sample_target(served, hosts):
            body = f" -d '{messages.SAMPLE_BODY}'" if self.backend_manager.has_graphs else ""
            url = shlex.quote(f"http://{netloc}{sample.path}")
            self.info(f"try: curl -H 'Host: {sample.host}'{body} {url}")
        self._announce_https()
        self.info(f"metrics: http://{metrics.ADDRESS}:{self._metrics_port}{metrics.PATH}")
        routes = (route for owned in served.routes.values() for route in owned)
        if not self._https_announced and any(route.https_redirect for route in routes):
            self.warn(https.REDIRECT_WARNING)
        self._warn_without_hosts(served)
        upstreams, facts = self.resource_cache.upstreams, self.resource_cache.facts
        assert isinstance(facts, LocalFacts)
        for backend in backends.list_unused(upstreams, facts):
            self.warn(f"warning: --backend {backend}: no route targets this Service")
        if commands := self.options.commands:
            for target in commands.list_unused():
                similar = commands.suggest_name(target)
                hint = f"; did you mean {similar}?" if similar else ", or --backend has it"
                self.warn(f"warning: --run {target}: no route targets this Service{hint}")
        for target in backends.list_unserved(upstreams, facts):
            service = target.partition(":")[0]
            self.info(f"no backend for {target}: use --backend {service}=HOST:PORT or --stub")

    def _warn_without_hosts(self, served: ServedRoutes) -> None:
        if not self._list_public_hosts():
            for text in messages.explain_no_hosts(served):
                self.warn(text)

    def _list_public_hosts(self) -> list[str]:
        assert self.resource_cache is not None
        return sorted(
            key.host
            for key in self.resource_cache.bindings
            if key.listener == names.PUBLIC and not key.host.endswith(INNER_HOST_SUFFIX)
        )

    def report_findings(self, served: ServedRoutes) -> None:
        """Print the failures and findings that are new since the previous reload."""
        failed = [
            ((f"not served: {_describe_reconcile_failure(served, *item)}",), True)
            for item in served.errors
        ]
        failed += [
            ((messages.format_missing_revision(*item),), True)
            for item in served_revisions.list_canaries_without_stable(served.snapshot)
        ]
        failed += [((line,), True) for line in messages.list_plan_warnings(served)]
        bindings = self.resource_cache.bindings if self.resource_cache else {}
        conflicts = host_bindings.find_conflicts(bindings)
        formatted = [
            (tuple(self.format_finding(finding)), findings.is_warning_or_error(finding))
            for finding in (*served.findings, *conflicts)
            # No runtime's image runs here, and a canary without a stable revision is listed above.
            if finding.code
            not in (codes.DEFAULT_RUNTIME_ASSUMED, codes.CANARY_BEFORE_FIRST_ROLLOUT)
        ]
        for lines, is_warning in (*failed, *formatted):
            for line in () if lines in self._reported else lines:
                (self.warn if is_warning else self.info)(line)
        self._reported = tuple(lines for lines, _ in (*failed, *formatted))


def _add_setting_findings(served: ServedRoutes, loaded: LoadedInput) -> tuple[Finding, ...]:
    """Add the broken and ignored settings that every command reports, unless they are ignored."""
    manifests = loaded.manifests
    found = ignored_settings.find(served.simulation, manifests, loaded.settings)
    kept = finding_report.apply_suppressions(
        dict.fromkeys((*served.findings, *found)),
        list(finding_report.read_suppressions(manifests.snapshot)),
        report_unused=False,
    )
    return tuple(finding_report.add_origins(kept, manifests.origins))


def _describe_rejection(finding: Finding) -> InputProblem:
    """Convert an admission finding into an input problem."""
    prefix = f"{finding.refs[0]}: " if finding.refs else ""
    location = str(finding.origin) if finding.origin else ""
    return InputProblem(
        prefix + findings.format_message(finding), findings.format_help(finding), location
    )


def _describe_echo_failure(error: OSError) -> InputProblem:
    return InputProblem(
        f"cannot start an echo server: {error.strerror or error}",
        "raise the open file limit (ulimit -n), or serve fewer files at a time",
    )


def _describe_reconcile_failure(
    served: ServedRoutes, ref: Ref, error: ReconcileFailure
) -> InputProblem:
    """Convert a reconcile error into a problem, with the matching finding's remedy."""
    path = f"{error.path}: " if error.path else ""
    remedies = (
        findings.format_help(finding)
        for finding in served.findings
        if finding.refs[:1] == (ref,) and findings.format_message(finding) in error.message
    )
    remedy = next(remedies, "fix this error in the manifest")
    return InputProblem(f"{ref}: {path}{error.message}", remedy)
