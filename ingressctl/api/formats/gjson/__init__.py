"""gjson paths, the condition language of InferenceGraphs.

`parse` compiles a `Condition`, which matches if its path exists in a JSON document. Wrap the bytes
in a `Document` to share the parsing between conditions.

Graph conditions must match as in KServe's router. `pygjson` lacks `@keys`, `@values` and literals,
and compares differently, so this package has a complete evaluator. Common conditions still use
`pygjson`, which decodes nothing (`fast_path`). Without it, three conditions on 100 KB of floats
take five times the CPU, and the benchmark's Switch takes 13% more for 1 KB of strings, though 20%
less for 100 KB (alternating runs).
"""

from ingressctl.api.formats.gjson.conditions import Condition, InvalidConditionError, parse
from ingressctl.api.formats.gjson.documents import InvalidJsonError, NestingTooDeepError
from ingressctl.api.formats.gjson.fast_path import Document, is_json, to_valid_utf8

__all__ = [
    "Condition",
    "Document",
    "InvalidConditionError",
    "InvalidJsonError",
    "NestingTooDeepError",
    "is_json",
    "parse",
    "to_valid_utf8",
]
