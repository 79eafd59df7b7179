"""Compare `check` with a real API server, on randomly mutated routing objects."""

import http.client
import json
import os
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

from e2e.bed import http_checks
from e2e.bed.bed import Bed
from tests.acceptance import mutations

MUTANTS = int(os.environ.get("INGRESSCTL_MUTANTS", "600"))

Judge = Callable[[dict[str, Any]], str]
"""Returns why an object is rejected, or ""."""

_PLURALS = {"Ingress": "ingresses", "AuthorizationPolicy": "authorizationpolicies"}
_REJECTIONS = (http.client.BAD_REQUEST, http.client.UNPROCESSABLE_ENTITY)


def dry_run(bed: Bed, obj: dict[str, Any]) -> str:
    """Return why the cluster would not create an object, or ""."""
    plural = _PLURALS.get(obj["kind"], f"{obj['kind'].lower()}s")
    path = f"/apis/{obj['apiVersion']}/namespaces/{mutations.NAMESPACE}/{plural}"
    context = http_checks.create_admin_context(bed.keys)
    connection = http.client.HTTPSConnection(urlsplit(bed.url).netloc, context=context, timeout=30)
    try:
        headers = {"Content-Type": "application/json"}
        query = "dryRun=All&fieldValidation=Strict"
        connection.request("POST", f"{path}?{query}", json.dumps(obj), headers)
        response = connection.getresponse()
        body = json.load(response)
    finally:
        connection.close()
    if response.status == http.client.CREATED:
        return ""
    assert response.status in _REJECTIONS, body
    return str(body["message"])


def assert_same_verdicts(samples: str, judge: Judge) -> None:
    """Fail if `check` and the judge disagree on a mutant, in either direction."""
    assert not list(filter(None, map(judge, mutations.load_samples(samples))))
    disagreements, rejected = [], 0
    for seed in range(MUTANTS):
        obj, changes = mutations.mutate(samples, seed)
        theirs, ours = judge(obj), mutations.list_rejections(obj)
        rejected += bool(theirs)
        if bool(theirs) != bool(ours):
            disagreements.append(f"{changes}\n  cluster: {theirs:.400}\n  check: {ours!s:.400}")
    print(f"the cluster rejected {rejected} of {MUTANTS} mutants")
    assert not disagreements, "\n".join(disagreements)
    assert MUTANTS / 5 < rejected < MUTANTS * 4 / 5, "both directions need enough cases"
