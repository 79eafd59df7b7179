"""Mask the credentials in values that are printed, such as the old and new ones of a preview.

A preview ends up in CI logs and pull requests, and its baseline may be a cluster that their readers
cannot access. The mask covers the values of environment variables, the login and the query of a
URI, and every value whose field or flag is named like a credential.
"""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

MASK = "***"
MODEL_VARIABLE = "STORAGE_URI"
"""The variable in which a custom container names its model. It is masked like any other URI."""
_SHOWN_VARIABLES = (MODEL_VARIABLE, "PROPAGATE_HEADERS")
"""Their values decide where a request goes, and are no credentials."""

_WHOLE_MANIFEST = "/last-applied-configuration"
"""The end of the annotation in which kubectl stores a manifest, with all of its variables."""
_WORDS = (
    r"pass(?:word|wd|phrase)|token|secret|credentials?|authorization|signature|sas"
    r"|(?:api|access|account|private|secret|signing)[-_]?key(?:[-_]?id)?"
)
_CREDENTIAL_NAME = re.compile(rf"(?:{_WORDS})$", re.IGNORECASE)
"""Matches ``HF_TOKEN`` and ``--api-key``, but not ``secretName`` or ``maxTokens``."""
_ASSIGNMENT = re.compile(
    # The name is a whole word outside a path, so that the image org/token:1.2 is left alone.
    rf"""(?<![\w./-])(?P<name>[\w.-]{{0,60}}(?:{_WORDS})["']?[ ]?[=:][ ]?"""
    rf"""|--[\w-]{{0,60}}(?:{_WORDS})[ ]|Bearer[ ])"""
    r"""(?:(?P<quote>["'])(?P<quoted>[^"'\n]+)|(?P<plain>(?:Bearer |Basic )?[^\s"';,{\[]+))""",
    re.IGNORECASE,
)
"""Matches ``password=abc``, ``"token": "abc"``, ``--api-key abc`` and ``Bearer abc``."""
_URI = re.compile(r"""(?<=://)[^\s"\\]+""")
"""Matches the text after the scheme, as in ``user:password@host/model?signature=abc``."""
_PLAIN_AUTHORITY = re.compile(r"(?:[^/:@?]*|\[[^/@]*\])(?::\d+)?/")
"""A host without a login, as in ``registry:5000/``. A later @ starts a digest or a revision."""
_QUERY_START = re.compile(r"[?#](?=[\w%&])")
"""Matches in ``model?sig=abc``, but not in the regular expression ``(www)?$``."""
_VARIABLES_KEYS = frozenset(("env", "envs", "envVars", "extraEnv", "extraEnvs", "extraEnvVars"))

_Secrets = dict[str, set[str]]
"""The masked values of an object, by the name of their field or variable."""


def mask_text(text: str) -> str:
    """Mask the credentials within a URI or a command line."""
    return _Masker().mask_text(text, "")


def mask_pair(before: Any, after: Any) -> tuple[Any, Any]:
    """Mask two versions of an object. A masked value that changes is marked with its side."""
    # The first pass finds the values. It suffices unless one of them changes.
    old, new = _Masker(), _Masker()
    masked = (old.mask(before), new.mask(after))
    if before is None or after is None or old.found == new.found:
        return masked
    return _Masker(new.found, "before").mask(before), _Masker(old.found, "after").mask(after)


@lru_cache(maxsize=1024)
def _is_credential_field(key: str) -> bool:
    return key.endswith(_WHOLE_MANIFEST) or bool(_CREDENTIAL_NAME.search(key))


@lru_cache(maxsize=1024)
def _may_hold_secret(text: str) -> bool:
    """Return False if `mask_text` cannot change a text. The objects of a service repeat most."""
    has_separator = "=" in text or ":" in text or " " in text
    return has_separator and ("://" in text or bool(_ASSIGNMENT.search(text)))


@lru_cache(maxsize=8192)
def _is_harmless(key: object, text: str) -> bool:
    return not (_is_credential_field(str(key)) or _may_hold_secret(text))


class _Masker:
    """Masks one version of an object. `other` holds what was found in the other version."""

    def __init__(self, other: _Secrets | None = None, side: str = "") -> None:
        self.found: _Secrets = {}
        self._other = other or {}
        self._side = side

    def mask(self, value: Any, key: str = "") -> Any:
        """Return a copy of a value without credentials. `key` is the field that has the value."""
        if isinstance(value, str) and _is_harmless(key, value):
            return value
        if isinstance(value, (dict, Mapping)):
            return self._mask_mapping(value, key)
        if isinstance(value, list):
            return self._mask_list(value, key)
        if value in (None, "") or isinstance(value, bool):
            return value
        if _is_credential_field(key):
            return self._hide(str(value), key)
        return self.mask_text(value, key) if isinstance(value, str) else value

    def _mask_mapping(self, mapping: Mapping[str, Any], key: str) -> dict[str, Any]:
        masked = dict(mapping)
        for field, item in mapping.items():
            if type(item) is dict:
                masked[field] = self._mask_mapping(item, str(field))
            elif type(item) is not str or not _is_harmless(field, item):
                masked[field] = self.mask(item, str(field))
        is_variable = key in _VARIABLES_KEYS
        if "name" in mapping:
            # A variable or a header: {name: HF_TOKEN, value: abc}
            name, value = str(mapping["name"]), mapping.get("value")
            is_secret = is_variable or name.lower() == "cookie" or _CREDENTIAL_NAME.search(name)
            if is_secret and name not in _SHOWN_VARIABLES and value not in (None, ""):
                masked["value"] = self._hide(str(value), name)
        elif is_variable:
            # A chart's values: env: {HF_TOKEN: abc}
            masked = {name: self._hide(str(value), name) for name, value in mapping.items()}
        return masked

    def _mask_list(self, items: list[Any], key: str) -> list[Any]:
        masked = []
        previous = ""
        for item in items:
            # A flag and its value may be two arguments: ["--api-key", "abc"]
            is_after_flag = previous.startswith("-") and "=" not in previous
            is_value = isinstance(item, str | int) and not str(item).startswith("--")
            masked.append(self.mask(item, previous if is_after_flag and is_value else key))
            previous = item if isinstance(item, str) else ""
        return masked

    def mask_text(self, text: str, key: str) -> str:
        """Mask the parts of a string that are credentials."""
        if "://" in text:
            text = _URI.sub(lambda match: self._mask_uri(match[0], key), text)
        if "=" in text or ":" in text or " " in text:
            text = _ASSIGNMENT.sub(self._mask_assignment, text)
        return text

    def _mask_uri(self, rest: str, key: str) -> str:
        """Mask the login and the query in what follows a URI's scheme."""
        login = query = ""
        # A password may contain any character, so the login ends at the last @.
        if "@" in rest and not _PLAIN_AUTHORITY.match(rest):
            secret, _, rest = rest.rpartition("@")
            if "?" in secret:  # the @ may be part of the query instead
                return self._hide(f"{secret}@{rest}", key)
            login = self._hide(secret, f"login of {key}") + "@"
        if start := _QUERY_START.search(rest):
            query = start[0] + self._hide(rest[start.end() :], f"query of {key}")
            rest = rest[: start.start()]
        return login + rest + query

    def _mask_assignment(self, match: re.Match[str]) -> str:
        secret = match["quoted"] or match["plain"]
        return match["name"] + (match["quote"] or "") + self._hide(secret, match["name"])

    def _hide(self, secret: str, name: str) -> str:
        """Record a value, and return its mask."""
        if secret.startswith(MASK):
            return secret
        self.found.setdefault(name, set()).add(secret)
        is_changed = name in self._other and secret not in self._other[name]
        return f"{MASK} ({self._side})" if is_changed else MASK
