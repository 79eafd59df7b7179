"""Follow each remedy of a situation, and list the harm that it does."""

import re
from functools import cache
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.network.urls import get_host
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.refs import controller_of, ref_of, uid_of
from tests.advice import edits, observation, settings

NOT_FOLLOWED = {
    r"^delete and recreate it, which takes it offline": "it names the outage",
    r"^approve it with": "it accepts the loss of hosts on purpose",
    r"^(use the equivalents|protect (it|the service))": "it starts with a gateway's own policy",
    r"^if the callers are in a service mesh": "the inputs have no mesh",
    r"^to change the mode, create a second service": "it is a procedure with waits",
    r"^delete one of the definitions": "it edits files, not objects",
    r"^pass --model-host to up": "it is a flag of another command",
    r"^set ingress.localGateway and .* to a gateway": "the user has to create that gateway",
    r"^delete the rule that it replaces": "it gives up one rule of a user's route on purpose",
    r"^set reference-grants for": "it edits one entry of a YAML list in a ConfigMap",
    r"in Istio's meshConfig$": "it edits istiod's settings, as retry-advice-never-clears does",
}
"""The edits that the simulation cannot make, each with the reason."""

CLOSING = {
    "IC1110",
    "IC1111",
    "IC1112",
    "IC3602",
    "IC3630",
    "IC6010",
    "IC6011",
    "IC6012",
    "IC7409",
    "IC8005",
    "IC8006",
    "IC8007",
    "IC8053",
}
"""The findings whose remedy is meant to close public hosts. In-cluster ones must stay."""
WITHDRAWING = {"IC7450"}
"""The findings about a service that its owner wants to stop."""
REVERTING = {"IC7459"}
"""The findings about a predicted move to other hosts, which the remedy prevents."""
MOVING = {"IC1310", "IC2071"}
"""The findings whose remedy renames hosts, and says so or completes the user's own renaming."""
PREVIEWING = {"IC7407"}
"""The findings whose flag only shows another set-up, with its own errors and hosts."""
LOCKING = {"IC7452", "IC7453", "IC7457"}
"""The findings about a service whose every update is rejected."""
REWRITTEN = {"IC7430"}
"""The findings whose edit only makes the controller rewrite an object."""


class Trial(NamedTuple):
    """One alternative of a finding's help, and what following it did wrong."""

    code: str
    text: str
    harms: tuple


@cache
def run(situation):
    inputs = situation.load()
    before = inputs and observation.observe(inputs)
    trials = []
    for advice in before.advice if before else ():
        for text in edits.split(advice.help):
            if is_excused(text):
                continue
            planned = edits.parse(text, advice, before.snapshot)
            changes = settings.parse(text, advice.message, inputs)
            if planned or changes:
                for change in changes or [settings.Change()]:
                    harms = _follow(planned, advice, text, change.apply(inputs), before)
                    label = " ".join((text, *change.flags))
                    trials.append(Trial(advice.code, label, tuple(harms)))
            elif edits.EDITING.search(text) or settings.CONFIGURING.search(text):
                harm = "it cannot be read: add a phrase for it, or a reason to NOT_FOLLOWED"
                trials.append(Trial(advice.code, text, (harm,)))
    return trials


def is_excused(text):
    return any(re.search(pattern, text) for pattern in NOT_FOLLOWED)


def _follow(planned, advice, text, inputs, before):
    for edit in planned:
        if edit.path[:1] == ("status",) and not uid_of(before.snapshot.get(edit.ref)):
            return  # only a cluster has a status to patch
        is_undone = edit.path and edits.is_generated(edit.ref, before.snapshot)
        if is_undone and advice.code not in REWRITTEN:
            yield f"a controller would rewrite {edit.ref}"
        inputs = edits.apply(edit, inputs, before.snapshot)
    if not (inputs.stored or inputs.written):
        return
    after = observation.observe(inputs, before.answers)
    if after is None:
        yield "the result is refused"
        return
    if advice.code in PREVIEWING:
        yield from ["the finding stays"] if advice in after.advice else ()
        return
    yield from _check_findings(planned, advice, before, after)
    # The hosts of a service that is not deployed yet may follow its mode.
    is_new = advice.refs[0] not in map(ref_of, inputs.stored) and MODE_ANNOTATION in text
    if not (advice.code in WITHDRAWING | REVERTING | MOVING or is_new):
        yield from _check_lost(advice, text, before, after)
    for address, reached in after.answers.items():
        was_open = address in before.answers and before.answers[address].is_open
        is_restricted = reached.service in before.restricted | after.restricted
        if reached.is_open and is_restricted and not was_open:
            yield f"it opens {address[0]}"


def _check_findings(planned, advice, before, after):
    known = {item.code for item in before.advice}
    # Such a service accepts no edit before that finding is fixed.
    is_locked = advice.code not in LOCKING and bool(LOCKING & known)
    for item in after.advice:
        if item == advice:
            yield from () if is_locked else ["the finding stays"]
        elif item.level == "error" and item.code not in known and advice.level != "error":
            yield f"it causes {item.code}: {item.message}"
        elif any(_is_opposite(*pair) for pair in _pair_edits(planned, item, after.snapshot)):
            yield f"it leads to the opposite advice: {item.code}: {item.help}"


def _pair_edits(planned, advice, snapshot):
    """Only the first alternative counts. Another may offer to undo a deliberate choice."""
    later = edits.parse(edits.split(advice.help)[0], advice, snapshot) if advice.refs else ()
    return ((first, second) for first in planned for second in later)


def _is_opposite(first, second):
    return (first.ref, first.path) == (second.ref, second.path) and first.value != second.value


def _check_lost(advice, text, before, after):
    """A remedy may ask to wait until a host is unused, but a service's own hosts never are."""
    published = _list_published(before.snapshot)
    for (host, _), reached in before.answers.items():
        is_closed = advice.code in CLOSING and reached.is_open
        is_closed |= advice.code == "IC5007" and _is_refused(after)  # no controller served it
        is_retired = re.search(r"\bonce\b", text) and host not in published
        if not (is_closed or is_retired or any(host == other for other, _ in after.answers)):
            yield f"it loses {host}"


def _is_refused(after):
    """Return whether the new provider keeps a host closed that asks for a private address."""
    return any(item.code == "IC8013" for item in after.advice)


def _list_published(snapshot):
    """Return the hosts in the statuses of the objects that users wrote, and of their components."""
    hosts = set()
    for obj in (obj for obj in snapshot if not controller_of(obj)):
        components = get_mapping(obj, "status", "components")
        current = (components.get(name) for name in get_mapping(obj, "spec"))
        for status in (get_mapping(obj, "status"), *current):
            hosts |= {get_text(status, "url"), get_text(status, "address", "url")}
    return set(map(get_host, filter(None, hosts)))
