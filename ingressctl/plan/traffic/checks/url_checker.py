"""Trace one URL as its clients would call it, and report why the request fails.

A URL is either published in the status of an object, or a sample request for a user-written rule.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import chain, islice, product

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core import findings
from ingressctl.core.kinds import INFERENCE_SERVICE
from ingressctl.core.model import Service, Target
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.probes import Scheme
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Hop, Request, VirtualHost
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.plan.describe import owner_chain, ready_state
from ingressctl.plan.explain import mistaken_backends, pool_members
from ingressctl.plan.explain.checks import policy_rules, unreachable_backends
from ingressctl.plan.explain.model import Attempt, Explanation, Leaf, iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.traffic.checks.request_failures import Failure, FailureFinder
from ingressctl.plan.traffic.checks.traced_urls import TracedUrl
from ingressctl.plan.traffic.checks.written_routes import WrittenRoutes
from ingressctl.sources import registry

FAILURE_CODES = frozenset(
    {
        codes.ROUTING_LOOP,
        codes.POLICY_BLOCKS_KNATIVE_PROBES,
        codes.POLICY_DENIES_REQUEST,
        codes.POLICY_DENIES_ALL_REQUESTS,
        codes.REQUEST_FAILS,
        codes.LOCAL_GATEWAY_IS_PUBLIC,
        codes.GATEWAY_SELECTS_NO_PODS,
        codes.SERVICE_SELECTS_NO_PODS,
        codes.SUBSET_SELECTS_NO_PODS,
        codes.PORT_NOT_SERVED,
        codes.SERVERS_CONFLICT,
        codes.CALLER_TIMEOUT_TOO_SHORT,
        codes.NETWORK_POLICY_BLOCKS,
        codes.NETWORK_POLICY_MAY_BLOCK,
    }
)
"""The findings of a trace that `check` reports, besides all errors."""

_MAX_OPERATIONS = 16
_CREDENTIALS = {"authorization": "Bearer TOKEN"}


class UrlChecker:
    """Checks the URLs of one simulation. `written` collects the user-written rules among them."""

    def __init__(self, tracer: Tracer, context: CheckContext) -> None:
        self._tracer = tracer
        self._context = context
        self._snapshot = context.snapshot
        self._failures = FailureFinder(tracer, context)
        self._subjects: dict[int, set[Ref] | None] = {}
        self.written = WrittenRoutes(tracer, context, self._find_root_model)

    def check(self, url: TracedUrl) -> Iterator[Finding]:
        """Yield the findings for a published URL or a user-written rule."""
        # Trace the request to the models that get a share of it.
        request, explanation = self._trace(url)
        attempts = self._select_attempts(url, explanation.attempts)
        leaves = [leaf for attempt in attempts for leaf in iter_leaves(attempt) if leaf.share]
        is_for_model = url.is_published or any(self._find_model(leaf) for leaf in leaves)
        if not url.is_published:
            self.written.add(url, leaves)

        # Keep the trace's own findings about failures. A denial matters only in front of a model.
        for finding in explanation.findings:
            if finding.code == codes.POLICY_DENIES_REQUEST:
                if is_for_model:
                    yield self._describe_denial(finding, url, request)
            elif _is_failure(finding, url) and not self._is_unrelated(finding, url, leaves):
                # A new address that runs into an old problem can never answer, which is new harm.
                address = findings.is_harmful(finding) and self._get_requested_address(url)
                yield replace(finding, failed_urls=frozenset({address})) if address else finding
        if not url.is_published:
            yield from self._report_mistakes(url, leaves)

        # Check where the request ends.
        if not url.is_published or self._should_be_serving(url.subject):
            yield from self._report_first_failure(url, request, leaves)

    def _get_requested_address(self, url: TracedUrl) -> str:
        """Return a user-written rule's URL or a main public host. The others only follow those."""
        if not url.is_published:
            return url.url
        host, domain = url.request.bare_host, self._context.settings.cluster_domain
        main = get_text(self._snapshot.get(url.subject), "status", "url")
        is_public = not service_hosts.is_qualified(host, domain)
        return host if is_public and host == urls.get_host(main) else ""

    def _describe_denial(self, finding: Finding, url: TracedUrl, request: Request) -> Finding:
        """Name the denied host, unless the policy is a login: that is one finding for all hosts."""
        if self._is_allowed_with_credentials(url, request):
            return finding.lower_if(True)
        return finding.with_args(request=f"a request to {url.request.bare_host}")

    def _report_mistakes(self, url: TracedUrl, leaves: Sequence[Leaf]) -> Iterator[Finding]:
        """Report a user-written rule that leads to a Service which its model does not have."""
        reader = self._tracer.topology.reader  # it has Knative's predicted Services
        for split in (leaf.branch.split for leaf in leaves if leaf.branch):
            if mistaken_backends.judge(split, reader):
                for finding in unreachable_backends.check_presence(split, url.subject, reader):
                    yield replace(finding, failed_urls=frozenset({url.url}))

    def _is_unrelated(self, finding: Finding, url: TracedUrl, leaves: Sequence[Leaf]) -> bool:
        """Return whether a finding is about another owner's route that only shares the host."""
        hops = [hop for leaf in leaves for hop in leaf.hops]
        skipped = {loss.source for hop in hops for loss in hop.losers}
        # An invalid regular expression can make the gateway refuse the whole host.
        if finding.code == codes.INVALID_REGEX or skipped.isdisjoint(finding.refs[:1]):
            return False
        involved = {url.subject, *(hop.rule.source for hop in hops)}
        return involved.isdisjoint((*finding.refs, *map(self._context.get_owner, finding.refs)))

    def _report_first_failure(
        self, url: TracedUrl, request: Request, leaves: Sequence[Leaf]
    ) -> Iterator[Finding]:
        for leaf in leaves:
            failure = self._failures.find(url, request, leaf) or self._find_takeover(url, leaf)
            if failure is None:
                continue
            routes = (hop.rule.source for hop in leaf.hops)
            # A failure of the whole host stays the same finding if the model's path changes.
            is_whole_host = url.is_published and not leaf.attempts[-1].answer.virtual_host
            failed = url.url.removesuffix(url.request.path) if is_whole_host else url.url
            finding = Finding.of(
                codes.REQUEST_FAILS,
                *dict.fromkeys((url.subject, *routes)),
                url=failed,
                problem=failure.problem,
                remedy=failure.remedy,
            )
            yield replace(finding, failed_urls=frozenset({failed}))
            return

    def _find_takeover(self, url: TracedUrl, leaf: Leaf) -> Failure | None:
        """Return the failure if a user-written rule sends a service's own URL to another one."""
        if not url.is_published or url.subject.group_kind != INFERENCE_SERVICE:
            return None
        written = [hop.rule for hop in leaf.hops if hop.rule.source not in self._context.owners]
        model = self._find_root_model(leaf) if written else None
        if not model or ref_of(model) == url.subject:
            return None
        problem = f"{written[0].source} {written[0].name} sends it to {ref_of(model)}"
        return Failure(problem, "give that rule another host or path")

    def _select_attempts(self, url: TracedUrl, attempts: Sequence[Attempt]) -> Sequence[Attempt]:
        """Return the attempts at the gateways that a URL's clients reach."""
        # For an in-cluster URL, explain also shows why the public gateways do not serve it.
        topology, host = self._tracer.topology, url.request.bare_host
        private = [item for item in attempts if topology.is_called_inside(item.entry, host)]
        if private:
            return private
        # A model's host resolves to a Service or to a gateway that names it, not to a catch-all.
        is_named = any(attempt.answer.virtual_host == host for attempt in attempts)
        is_in_cluster = service_hosts.is_qualified(
            host, self._context.reader.settings.cluster_domain
        )
        if url.is_published and (is_named or is_in_cluster):
            return [attempt for attempt in attempts if attempt.answer.virtual_host != "*"]
        return attempts

    def _trace(self, url: TracedUrl) -> tuple[Request, Explanation]:
        """Return the request that reaches the gateway, and its trace.

        A load balancer may map a published URL's port to another, and terminate its TLS.
        """
        request = url.request
        if not url.is_published:
            return request, self._tracer.trace(request, request.entry)
        is_related = partial(self._leads_to, url.subject)
        explanation = self._tracer.trace(request, request.entry, is_related)
        if not explanation.missed:
            return request, explanation
        # Try the listener that a load balancer would forward to, preferring HTTPS.
        may_terminate_tls = request.scheme == "https"
        for scheme, port in sorted(self._iter_listeners(url), reverse=True):
            if scheme == request.scheme or may_terminate_tls:
                request = replace(request, scheme=scheme, port=port)
                return request, self._tracer.trace(request, is_related=is_related)
        return request, explanation

    def _iter_listeners(self, url: TracedUrl) -> Iterator[tuple[Scheme, int]]:
        """Yield the scheme and port of each public listener that serves a URL's host."""
        request, private = url.request, self._tracer.topology.private
        for table in self._tracer.tables.get_for_host(request.bare_host):
            public_entries = [entry for entry in table.entries if entry not in private]
            for entry in public_entries:
                for _, host in table.candidates(replace(request, entry=entry, port=0)):
                    if request.bare_host in host.hosts or self._leads_to(url.subject, host):
                        yield from ((host.scheme or request.scheme, port) for port in host.ports)

    def _leads_to(self, subject: Ref, host: VirtualHost) -> bool:
        """Return whether a virtual host may route to the subject, directly or through a gateway.

        A wildcard host that serves only other applications or models is unrelated to its URL.
        """
        if id(host) not in self._subjects:  # the tracer's tables keep the host alive
            self._subjects[id(host)] = self._collect_subjects(host)
        subjects = self._subjects[id(host)]
        return subjects is None or subject in subjects

    def _collect_subjects(self, host: VirtualHost) -> set[Ref] | None:
        """Return the owners of a host's routes and backends, or None if it leads to a gateway."""
        targets = {split.target for rule in host.rules for split, _ in rule.shares()}
        if any(map(self._tracer.topology.find_gateway, targets)):
            return None
        routes = map(self._snapshot.get, {rule.source for rule in host.rules})
        models = map(self._find_backend_model, targets)
        owners = (
            owner_chain.find_root(obj, self._snapshot) for obj in chain(routes, models) if obj
        )
        return set(map(ref_of, owners))

    def _should_be_serving(self, subject: Ref) -> bool:
        """Return False for a stopped, unready or invalid object, which other checks report."""
        result = self._context.steps.get(subject)
        if result and result.errors:
            return False
        ready = ready_state.get_condition(self._snapshot.get(subject) or {}, "Ready")
        return not ready.is_unready

    def _is_allowed_with_credentials(self, url: TracedUrl, request: Request) -> bool:
        """Return whether the policies admit a client with credentials, on some path of the URL."""
        request = replace(request, headers={**request.headers, **_CREDENTIALS})
        for candidate in (request, *self._iter_allowed_operations(url, request)):
            result = self._tracer.trace(candidate, candidate.entry)
            is_routed = any(isinstance(attempt.answer, Hop) for attempt in result.attempts)
            is_denied = any(item.code == codes.POLICY_DENIES_REQUEST for item in result.findings)
            if is_routed and not is_denied:
                return True
        return False

    def _iter_allowed_operations(self, url: TracedUrl, request: Request) -> Iterator[Request]:
        """Yield a request for each operation that a policy names, if the real one is unknown."""
        spec = (self._snapshot.get(url.subject) or {}).get("spec") or {}
        has_runtime = "predictor" in spec and "containers" not in spec["predictor"]
        if url.is_published and has_runtime:
            return  # the traced request already has the runtime's inference path
        # A policy on the model sees the path after a user-written rule has removed its prefix.
        prefixes = [""]
        rule_prefix = request.path.rstrip("/")
        if rule_prefix and not url.is_published:
            prefixes.append(rule_prefix)
        operations = islice(policy_rules.list_operations(self._context.reader), _MAX_OPERATIONS)
        for (method, path), prefix in product(operations, prefixes):
            full_path = prefix + path if path else request.path
            yield replace(request, method=method or request.method, path=full_path)

    def _find_model(self, leaf: Leaf) -> Raw | None:
        """Return the Knative Service, or else the owner of the Service, that a request ends at."""
        return self._find_backend_model(leaf.branch.split.target) if leaf.branch else None

    def _find_root_model(self, leaf: Leaf) -> Raw | None:
        model = self._find_model(leaf)
        return model and owner_chain.find_root(model, self._snapshot)

    def _find_backend_model(self, target: Target) -> Raw | None:
        """Return the model behind an InferencePool, a Knative revision or a plain Service."""
        if pool := pool_members.find(target, self._context.reader):
            return self._find_source_owner(pool.ref)
        if not isinstance(target, Service):
            return None
        knative_service = knative_services.find_revision_owner(target.ref, self._snapshot)
        return knative_service or self._find_source_owner(target.ref)

    def _find_source_owner(self, ref: Ref) -> Raw | None:
        """Return an object's top-level owner, if ingressctl reconciles its kind."""
        obj = self._snapshot.get(ref)
        if not obj:
            return None
        owner = owner_chain.find_root(obj, self._snapshot)
        return owner if kind_of(owner) in registry.BY_KIND else None


def _is_failure(finding: Finding, url: TracedUrl) -> bool:
    if finding.code == codes.BACKEND_NOT_IN_INPUT:  # other checks read only some kinds of routes
        return not url.is_published and finding.refs[0] == url.subject
    return finding.code in FAILURE_CODES or findings.get_level(finding) == "error"
