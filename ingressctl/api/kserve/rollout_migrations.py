"""Convert the rollout state that earlier releases stored to today's format, when it is read.

`migrate_progress` and `migrate_record` edit decoded JSON of any shape, and leave what they do not
recognize to the validation that follows. No other stored format has needed a conversion, because
each has only gained fields with defaults. `tests/stored/` has the state that each release wrote.
"""

from collections.abc import Iterable, Sequence
from itertools import chain, repeat
from typing import Any

import msgspec

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.rollout_waits import STABLE_DOWN, Reason

_Json = dict[str, Any]
_ENDINGS = ("suffixes", "digests")


def migrate_progress(text: str) -> bytes:
    """Return the JSON of a progress. Raises ValueError if the text is no JSON object."""
    progress = msgspec.json.decode(text, type=_Json)
    _join_model(progress)
    _drop_transformer_clock(progress)
    _add_wait(progress)
    _drop_outage(progress)
    _drop_endless_handover(progress)
    return msgspec.json.encode(progress)


def _join_model(progress: _Json) -> None:
    """Join the model's identity into one field. 0.8.0 to 0.12.0 stored it in up to three."""
    parts = [progress.pop(key, "") for key in ("modelSuffix", "modelDigest")]
    if any(parts):
        progress["model"] = get_text(progress, "model") + "".join(map(str, parts))


def _drop_transformer_clock(progress: _Json) -> None:
    """Remove the start time that 0.7.0 stored for the wait for a transformer.

    That wait must not time out.
    """
    if get_text(progress, "message").endswith("(IC7213)"):
        progress.pop("waitingSince", None)


def _add_wait(progress: _Json) -> None:
    """Derive the `wait` field from the message.

    Beside KServe, 0.8.0 stored the reason for a wait only as a sentence.
    """
    message, observed = get_text(progress, "message"), progress.get("kserve")
    if observed is None or get_text(observed, "edit") or not message.startswith("waiting for "):
        return
    named = (reason for reason in (Reason.KSERVE, Reason.KNATIVE) if f" for {reason} " in message)
    progress.setdefault("wait", next(named, Reason.STARTING).value)


def _drop_outage(progress: _Json) -> None:
    """Remove the outage that earlier releases appended to the message.

    `Progress.summary` now adds it.
    """
    message, outage, _ = get_text(progress, "message").partition(STABLE_DOWN)
    if outage and progress.get("isStableDown"):
        progress["message"] = message.removesuffix("; ")


def _drop_endless_handover(progress: _Json) -> None:
    """Remove a pod handover that 0.11.0 stored without an end time, so that it restarts.

    The replica cap of that handover would otherwise have no end.
    """
    handover = get_mapping(progress, "size", "handover")
    if handover.get("pods") and not (handover.get("freedAt") or handover.get("cappedUntil")):
        del progress["size"]["handover"]


def migrate_record(text: str) -> bytes:
    """Return the JSON of a record of models. Raises ValueError or TypeError if it is malformed.

    0.8.0 to 0.12.0 stored the suffixes and the digests of the identities in lists of their own,
    first those of the accepted models, and then those of the rejected ones.
    """
    record = msgspec.json.decode(text, type=_Json)
    suffixes, digests = (chain(_pop_list(record, key), repeat("")) for key in _ENDINGS)
    endings = map(str.__add__, suffixes, digests, strict=False)
    record["accepted"] = [model + next(endings) for model in _pop_list(record, "accepted")]
    record["rejected"] = _pop_list(record, "rejected")
    for entry in record["rejected"]:
        entry["model"] = get_text(entry, "model") + next(endings)
    return msgspec.json.encode(record)


def _pop_list(record: _Json, key: str) -> list[Any]:
    return msgspec.convert(record.pop(key, []), list[Any])


def complete_identities(
    accepted: Sequence[str], rejected: Sequence[str], stable: str, canaries: Iterable[str]
) -> tuple[Sequence[str], Sequence[str]]:
    """Give the entries that 0.7.0 stored, which lack a suffix, the identities in the manifest.

    Such an entry stands for the first matching model, and for no later one. If it is in both
    lists, it stood for two models, of which only the stable one can be the accepted one.
    """
    if all("." in model for model in (*accepted, *rejected)):
        return accepted, rejected
    accepted = _complete(accepted, stable)
    for canary in canaries:
        prefix = canary.partition(".")[0]
        if prefix in rejected:
            accepted = [model for model in accepted if model != prefix]
        accepted, rejected = _complete(accepted, canary), _complete(rejected, canary)
    return accepted, rejected


def _complete(models: Iterable[str], identity: str) -> list[str]:
    return [identity if model == identity.partition(".")[0] else model for model in models]
