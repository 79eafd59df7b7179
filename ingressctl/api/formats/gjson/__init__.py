"""gjson paths, the condition language of InferenceGraphs.

`parse` compiles a `Condition`, which matches if its path exists in a JSON document. Wrap the bytes
in a `Document` to share the parsing between conditions.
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
