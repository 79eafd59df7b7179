"""Suggest corrections for misspelled command, flag and provider names."""

import difflib
from collections.abc import Collection, Iterable, Mapping

from ingressctl.cli.exit_status import CommandError

TARGET = "KIND/NAME"
"""The metavar of an object argument."""

ALIASES: Mapping[str, str] = {
    # Commands, by their names in kubectl, Terraform, Helm, istioctl and Argo Rollouts
    "diff": "preview",
    "plan": "preview",
    "analyze": "check",
    "lint": "check",
    "validate": "check",
    "trace": "explain",
    "status": "describe",
    "list": "get",
    "routes": "get",
    "abort": "canary",
    "promote": "canary",
    "rollout": "canary",
    "template": "render",
    "serve": "up",
    "controller": "run",
    # Providers, by their controller or the kind that they write
    "nginx": "ingress",
    "haproxy": "ingress",
    "virtualservice": "istio",
    "httproute": "gateway_api",
    "gateway": "gateway_api",
    "httpproxy": "contour",
    "xds": "envoy",
}
"""Names that users try in place of ingressctl's."""


def find_similar(word: str, names: Iterable[str]) -> tuple[str, ...]:
    """Return the names that `word` is a misspelling or alias of."""
    known = {_normalize(name): name for name in names}
    plain = _normalize(word)
    if plain in known:
        return (known[plain],)
    if ALIASES.get(plain) in known.values():
        return (ALIASES[plain],)
    return tuple(known[found] for found in difflib.get_close_matches(plain, known, cutoff=0.7))


def _normalize(name: str) -> str:
    return name.lower().lstrip("-").replace("-", "_").replace(" ", "_")


def format_choices(word: str, names: Iterable[str]) -> str:
    """List the valid choices, starting with "did you mean" if one is similar."""
    names = tuple(names)
    found = find_similar(word, names)
    choices = f"choose one of {', '.join(names)}"
    return f"did you mean {' or '.join(found)}? {choices}" if found else choices


def require_choice(word: str, names: Collection[str], cause: str) -> None:
    """Raise a CommandError that lists the choices, unless `word` is one of them."""
    if word not in names:
        raise CommandError.of(cause, format_choices(word, names))
