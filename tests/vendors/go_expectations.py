"""Extract the literal request expectations from the Gateway API conformance tests' Go source."""

import json
import re
from collections import deque

_STRING = r'"(?:[^"\\\n]|\\.)*"|`[^`]*`'
_TOKEN = re.compile(rf'{_STRING}|[{{}}:,]|[^\s{{}}:,"`]+')
_START = re.compile(r"\{\s*(?:\w+:.*,\s*)*Request:\s+http\.Request\{")


def strip_comments(source):
    return re.sub(rf"({_STRING})|//.*", lambda match: match[1] or "", source)


def iter_expectations(source):
    """Yield the offset and the fields of each ExpectedResponse."""
    for match in _START.finditer(source):
        if not source.endswith("ExpectedRequest", 0, match.start()):
            yield match.start(), _parse(deque(_TOKEN.findall(source, match.start())))


def _parse(tokens):
    """Parse a composite literal into a dict or list. Other expressions stay source text."""
    text = ""
    while tokens[0] not in ("{", "}", ":", ","):
        text += tokens.popleft()
    if text == "nil":
        return {}
    if tokens[0] != "{":
        return json.loads(text) if re.fullmatch(r'"[^"]*"|\d+', text) else text
    tokens.popleft()
    fields, items = {}, []
    while tokens[0] != "}":
        value = _parse(tokens)
        if tokens[0] == ":":
            tokens.popleft()
            fields[value] = _parse(tokens)
        else:
            items.append(value)
        if tokens[0] == ",":
            tokens.popleft()
    tokens.popleft()
    return items or fields


def find_gateway(source, offset):
    """Return the name of the Gateway that the expectation at `offset` is sent to."""
    address = re.search(r"gwAddr\d+", source[offset:])
    end = source.index(f"{address[0]} :=") if address else offset
    pattern = r'(?:gw|gateway)\w* +:?= types.NamespacedName\{[^}]*?Name:\s+"([^"]+)"'
    return (re.findall(pattern, source[:end]) or re.findall(pattern, source))[-1]
