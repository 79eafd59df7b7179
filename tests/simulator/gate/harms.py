"""Decide from responses alone whether an edit did harm."""

from collections import Counter
from dataclasses import replace
from typing import NamedTuple

from tests.simulator.gate.repository import Repository
from tests.simulator.manifests import COMPONENTS, NAMES, Call
from tests.simulator.network import TAG_HEADER


class Response(NamedTuple):
    """The share of a request that is answered, who answers it, and the first error."""

    share: float
    models: frozenset[str]
    versions: Counter
    error: str
    callers: frozenset[str]
    """The components that call the model: "transformer", "explainer", or "" for a router."""


class Responses(NamedTuple):
    authorized: Response
    anonymous: Response


class Harm(NamedTuple):
    """What a request shows, and the key of `EXCEPTIONS` that allows it, if any."""

    text: str
    exception: str = ""


class State(NamedTuple):
    repository: Repository
    responses: dict
    earlier_domains: frozenset[str] = frozenset()
    earlier_versions: tuple = ()
    """What `identify_version` has returned for the main service before."""
    meanwhile: tuple[Counter, ...] = ()
    """The `versions` that answered the earlier `main_call` on the way to this state."""
    address: Call | None = None
    """The request for the in-cluster address that the main service publishes."""

    @property
    def main_call(self):
        """The request with which clients reach the main service."""
        main = self.repository.main
        return self.address if main.is_private and self.address else main.list_own_calls()[0]

    @property
    def open_models(self):
        """The models that anonymous clients reach, other than through an exposed graph."""
        main = self.repository.main
        intended = {main.format_host("g")} if main.is_graph_exposed else set()
        calls = (call for call in self.responses if _is_public(call) and call.host not in intended)
        return {name for call in calls for name in self.responses[call].anonymous.models}

    @property
    def private_models(self):
        models = (self.repository.main, self.repository.other)
        return {item.names.name for item in models if item.is_private}

    @property
    def open_components(self):
        """The requests, mappings and graphs that lead clients outside to a private component."""
        main = self.repository.main
        answered = [call for call, item in self.responses.items() if item.anonymous.share]
        rules = {call: rule for call in answered if (rule := _find_rule(call, self.repository))}
        components = COMPONENTS if main.is_private else (main.private_component,)
        found = {call for call in rules if rules[call].service.removeprefix("m-") in components}
        is_mapped = any(components) and Call(NAMES.mapping.name) in answered
        is_called = main.is_graph_closed and Call(main.format_host("g")) in answered
        others = {NAMES.mapping: is_mapped, NAMES.graph: is_called}
        return found | {ref for ref, is_open in others.items() if is_open}

    @property
    def restricted_models(self):
        """The models whose owner asks for credentials or privacy."""
        models = (self.repository.main, self.repository.other)
        return {item.names.name for item in models if item.has_keys or item.is_private}

    @property
    def is_return(self):
        """Whether the main service has a version again that it had before."""
        return identify_version(self.repository.main) in self.earlier_versions


def identify_version(desired):
    """Return a service's models, components and shares, without its labels and other settings."""
    spec = replace(desired, private_component="").spec
    return spec, desired.has_plan, desired.is_stopped


def find(before, after):
    """Yield each harm, including those that an exception allows."""
    for call in before.responses:
        name = next((name for name, test in EXCEPTIONS.items() if test(call, before, after)), "")
        yield from (Harm(text, name) for text in _compare(call, before, after))
    for find_new in (_find_wrong_models, _find_new_failures):
        yield from map(Harm, find_new(before, after))
    yield from _find_temporary_harms(before, after)


def _find_wrong_models(before, after):
    # If a plan that nothing runs already kept the canary idle, no new address is to blame.
    main = before.repository.main
    was_idle = not (_runs_plans(before.repository) or main.percent) and any(
        _skips_canary(call, before) for call in before.responses
    )
    for call in () if was_idle else before.responses:
        is_new = not (_was_broken(call, before) or _skips_canary(call, before))
        is_only_url = call.host == NAMES.format_local_host("g") and after.repository.is_kserve_alone
        if is_new and (_is_public(call) or is_only_url) and _skips_canary(call, after):
            yield f"{call} never reaches the canary"
    if _hides_canary(after) and not _has_hidden_canary(before, after):
        yield "the only address of a private service never reaches the canary"
    if _escapes_plan(before, after):
        yield "the canary gets traffic that its plan has not allowed"
    if _skips_transformer(after) and not _skips_transformer(before):
        yield "the graph skips the transformer"


def _was_broken(call, state):
    """Return whether a request fails although its rule or owner exists. Any answer repairs it."""
    main = state.repository.main
    own = () if main.is_deleted else (*main.list_own_calls(), *main.list_graph_calls())
    names = {NAMES.parse_host(item.host) for item in own}
    is_mapped = main.has_mapping and call.host == NAMES.mapping.name
    exists = is_mapped or NAMES.parse_host(call.host) in names or _find_rule(call, state.repository)
    return bool(exists) and not state.responses[call].authorized.share


def _find_new_failures(before, after):
    for model in after.open_models & after.restricted_models - before.restricted_models:
        yield f"{model} is restricted, but stays open"
    gains_keys = after.repository.main.has_keys and not before.repository.main.has_keys
    if gains_keys and "m" in after.open_models & before.restricted_models:
        yield "m gets keys, but stays open"
    for way in after.open_components - before.open_components:
        yield f"{way} leads to a private component"
    if _ignores_new_tags(before, after):
        yield "the hosts of the tags never answer"
    for rule in set(after.repository.rules) - set(before.repository.rules):
        own = (call for call in after.responses if _find_rule(call, after.repository) == rule)
        own = (call for call in own if not _has_failed_at(rule, call, before))
        responses = [after.responses[call].authorized for call in own]
        if responses and not any(item.share for item in responses):
            yield f"{rule} never answers: {responses[0].error}"
    domains = (after.repository.main.domain, before.repository.main.domain)
    broken = {call for call in _list_wanted(before) if not before.responses[call].authorized.share}
    for call in _list_wanted(after) - _list_wanted(before):
        if call._replace(host=call.host.replace(*domains)) in broken:  # it has only moved
            continue
        if not (response := after.responses[call].authorized).share:
            yield f"{call} never answers: {response.error}"


def _has_failed_at(rule, call, state):
    """Return whether a request already failed at a rule with the same match and backend."""
    twin = rule._replace(rewrites_host=not rule.rewrites_host)
    return _find_rule(call, state.repository) == twin and _was_broken(call, state)


def _compare(call, before, after):
    old, new = before.responses[call], after.responses[call]
    if new.authorized.share < old.authorized.share:
        yield f"{call} is lost: {new.authorized.error}"
    elif new.anonymous.share < old.anonymous.share:
        yield f"{call} is lost for anonymous clients: {new.anonymous.error}"
    elif _reaches_other_model(call, before, after):
        yield f"{call} moves from {set(old.authorized.models)} to {set(new.authorized.models)}"
    if not _is_public(call):
        return
    if new.authorized.share and _is_removed_component(call, before, after):
        yield f"{call} outlives its component, and no label will close it"
    if new.anonymous.share and old.authorized.share and not old.anonymous.share:
        yield f"{call} no longer needs credentials"
    elif gained := (new.anonymous.models - old.anonymous.models) & _list_guarded(before, after):
        yield f"{call} exposes {set(gained)}"
    elif gained := (new.authorized.models - old.authorized.models) & before.private_models:
        yield f"{call} exposes {set(gained)} to clients with a key"
    elif new.authorized.share and not old.authorized.share and _unlabels(call, before, after):
        yield f"{call} exposes a private component"


def _unlabels(call, before, after):
    """Return whether the component behind one of the service's hosts loses its private label."""
    old, new = before.repository.main, after.repository.main
    is_own = any(call.host == own.host for own in old.list_own_calls())
    is_unlabeled = old.private_component and not new.private_component
    return is_own and is_unlabeled and old.is_host_private(call.host)


def _is_removed_component(call, before, after):
    old, new = vars(before.repository.main), vars(after.repository.main)
    removed = (f"m-{name}" for name in COMPONENTS[1:] if old[name] and not new[name])
    return NAMES.parse_host(call.host) in removed


def _is_public(call):
    return not call.host.endswith(".svc.cluster.local")


def _list_wanted(state):
    """Return the requests for the main hosts that no label makes private."""
    main = state.repository.main
    own = main.list_own_calls()[:1] if main.is_running else []
    public = (call for call in own if not main.is_host_private(call.host))
    graphs = main.list_graph_calls()
    if main.graph_mode == "Standard" and state.repository.is_kserve_alone:  # it gets no route
        graphs = [call._replace(host=NAMES.format_local_host("g")) for call in graphs]
    return {*public, *graphs}


def _runs_plans(repository):
    """Return whether a plan has an effect. Here, nothing steers KServe's Knative mode."""
    return repository.main.mode == "Standard" or not repository.has_kserve


def _escapes_plan(before, after):
    """Return whether a plan is removed, and its unfinished canary gets more or stays with a share.

    The files of a healthy canary are the same as those of one that was rolled back, so both count.
    """
    old, new = before.repository.main, after.repository.main
    is_run = _runs_plans(before.repository)
    is_promotion = old.mode == "Standard" and not new.canary  # the predictor takes its model
    if not (old.has_plan and old.canary and is_run) or new.has_plan or is_promotion:
        return False
    call, version = before.main_call, old.canary.version
    shares = [state.responses[call].authorized.versions[version] for state in (before, after)]
    is_kept = new.canary == old.canary and new.percent
    return not after.is_return and bool(is_kept or round(shares[1] - shares[0], 6) > 0)


def _find_temporary_harms(before, after):
    """Yield each error or version that briefly has a larger share than in both states."""
    old, new = before.repository.main, after.repository.main
    first, last = (state.responses[before.main_call].authorized for state in (before, after))
    allowed = first.versions | last.versions
    shares = (item for versions in after.meanwhile for item in versions.items())
    grown = {name for name, share in shares if round(share - allowed[name], 6) > 0}
    is_removal = old.canary and (not new.canary or new.canary.name != old.canary.name)
    for name in sorted(grown) if first.share and last.share else ():
        if name == old.stable.version:
            exception = STABLE_TAKES_OVER
        elif is_removal and f"m-{old.canary.name}-predictor" in name:
            exception = "the errors of a canary that KServe deletes before its route"
        elif after.is_return and old.stable.port != new.stable.port and "closed port" in name:
            exception = "the errors of a return to the earlier port, which must not be blocked"
        else:
            exception = ""
        yield Harm(f"until the edit settles, more requests end with: {name}", exception)


def _skips_canary(call, state):
    main, response = state.repository.main, state.responses[call].authorized
    is_split = call.is_split and main.canary and main.max_percent and "m" in response.models
    is_explained = ":explain" in call.path or "explainer" in response.callers  # needs one model
    return is_split and not is_explained and not response.versions[main.canary.version]


def _hides_canary(state):
    """Return whether a private service's canary gets nothing from its published address."""
    is_private = state.repository.main.is_private
    return is_private and state.address in state.responses and _skips_canary(state.address, state)


def _has_hidden_canary(before, after):
    """Return whether the address skipped the canary before, or the edit only closes or starts."""
    old, new = before.repository.main, after.repository.main
    is_same = replace(old, is_private=True, label=new.label, is_stopped=False) == new
    return is_same or _hides_canary(before)


def _skips_transformer(state):
    """Return whether a step that names the service sends its raw input to the predictor."""
    main = state.repository.main
    response = state.responses.get(Call(NAMES.format_local_host("g")))
    is_expected = main.transformer and not main.graph_target
    is_answered = response and response.authorized.share
    return bool(is_expected and is_answered and "" in response.authorized.callers)


def _ignores_new_tags(before, after):
    """Return whether tag routing is turned on, and nothing routes the hosts that it promises."""
    old, new = before.repository.main, after.repository.main
    if old.has_tags or not (new.has_tags and new.is_running and new.mode == "Standard"):
        return False
    response = after.responses[Call(new.format_host("stable-m-predictor"), is_split=False)]
    return after.repository.is_kserve_alone and not response.authorized.share


def _list_guarded(before, after):
    """Return the models that anonymous clients must not reach, before or after the edit."""
    repository = after.repository
    has_login = repository.main.format_host("m") in repository.logins
    return before.restricted_models | after.restricted_models | ({"m"} if has_login else set())


def _reaches_other_model(call, before, after):
    """Return whether another model takes a request from a rule that its owner left as it was."""
    old, new = (state.responses[call].authorized.models for state in (before, after))
    if not (old and new) or old == new:
        return False
    rule, taker = (_find_rule(call, state.repository) for state in (before, after))
    if rule is None or taker is None:
        return True
    is_narrower = len(taker.match[1]) > len(rule.match[1])  # it singles these requests out
    return rule in after.repository.rules and not is_narrower


def _find_rule(call, repository):
    """Return the hand-written rule that takes a request: Istio's first, or the most specific."""
    rules = [rule for rule in repository.rules if rule.accepts(call)]
    if repository.installation.provider != "istio":
        rules.sort(key=lambda rule: (rule.match[0] != "exact", -len(rule.match[1])))
    return next(iter(rules), None)


def _is_ended_tag(call, before, after):
    """The request names a version that the manifest no longer has."""
    old, new = before.repository.main, after.repository.main
    if call.is_split or not (old.canary and new.has_tags and new.is_running):
        return False
    tag = dict(call.headers).get(TAG_HEADER) or call.host.partition("-")[0]
    if old.mode == "Knative":
        return tag == "prev" and (not new.canary or new.percent == 100)
    return tag == old.canary.name and tag != (new.canary and new.canary.name)


def _is_idle_tag(call, before, after):
    """The tag header selected no version before, or only the one that got all traffic anyway."""
    old, new = before.repository.main, after.repository.main
    tag = dict(call.headers).get(TAG_HEADER)
    is_version = old.canary and (old.mode == "Knative" or tag in ("stable", old.canary.name))
    untagged = before.responses.get(Call(call.host))
    if untagged and untagged.authorized.versions == before.responses[call].authorized.versions:
        is_version = False
    return bool(tag and new.has_tags and not (old.has_tags and is_version))


def _asks_for_keys(call, before, after):
    """The owner adds API keys, and clients that have one are still answered."""
    old, new = before.responses[call].authorized, after.responses[call].authorized
    has_new_keys = after.repository.main.has_keys and not before.repository.main.has_keys
    return has_new_keys and new.share >= old.share > 0 and not after.responses[call].anonymous.share


def _asks_for_privacy(call, before, after):
    """The owner labels the service or the component to which a public host leads as private."""
    old, new = before.repository.main, after.repository.main
    if call.host == old.format_host("n"):
        return after.repository.other.is_private and not before.repository.other.is_private
    is_own = any(call.host == own.host for own in old.list_own_calls())
    return is_own and new.is_host_private(call.host) and not old.is_host_private(call.host)


def _ends_leak(call, before, after):
    """A rule or a mapping that led to something private, or past its keys, no longer answers."""
    way = NAMES.mapping if call.host == NAMES.mapping.name else call
    if after.responses[call].authorized.share:
        return False
    leaked = before.responses[call].anonymous.models & before.restricted_models
    is_way = way == NAMES.mapping or _find_rule(call, before.repository)
    return bool(is_way and (leaked or way in before.open_components))


def _publishes_graph(call, before, after):
    """The owner labels the graph as exposed, so that anyone may call its models through it."""
    new = after.repository.main
    is_opened = after.responses[call].anonymous.share > before.responses[call].anonymous.share
    return new.is_graph_exposed and call.host == new.format_host("g") and is_opened


def _undoes_domain(call, before, after):
    """The owner reverts a change of domain. The guard, which is off here, would hold either."""
    old, new = before.repository.main.domain, after.repository.main.domain
    return old != new and new in after.earlier_domains and call.host.endswith(f".{old}")


def _undoes_component(call, before, after):
    """The owner returns to an earlier spec, which lacks the component of a host."""
    return after.is_return and _is_removed_component(call, before, after)


STABLE_TAKES_OVER = "a share that the earlier stable model has until the edit settles"
"""That model was serving anyway, so this is safe unless its owner wants to be rid of it.

Responses do not show that intention, which the gate infers from the edit. This is therefore the
one exception for which the gate may pass or fail. It must pass an edit that has only the others.
"""

EXCEPTIONS = {
    "the revert of a domain, which the guard holds": _undoes_domain,
    "the host of a component that a revert removes": _undoes_component,
    "the tag of a finished canary": _is_ended_tag,
    "a tag that selected no version": _is_idle_tag,
    "new API keys": _asks_for_keys,
    "a visibility label": _asks_for_privacy,
    "a graph that is labeled exposed": _publishes_graph,
    "the end of a way that exposed a restricted model": _ends_leak,
}
"""The changes in responses that are the purpose of an edit. The gate should pass them."""
