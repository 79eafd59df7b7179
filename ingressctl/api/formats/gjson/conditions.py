"""Compiled conditions: gjson paths that match if they exist in a JSON document.

Common forms are evaluated by `fast_path` with pygjson, which is several times faster. Other forms,
and platforms without pygjson, decode the whole document.
"""

from functools import lru_cache

from ingressctl.api.formats.gjson import fast_path
from ingressctl.api.formats.gjson.documents import MISSING, NestingTooDeepError
from ingressctl.api.formats.gjson.fast_path import Document
from ingressctl.api.formats.gjson.modifiers import Getter
from ingressctl.api.formats.gjson.path_compiler import PathCompiler, PathTooDeepError

MAX_LENGTH = 4000


class InvalidConditionError(ValueError):
    """The condition does not parse or exceeds a limit."""


class Condition:
    """A compiled condition."""

    __slots__ = ("_fast", "_getter", "text")

    def __init__(self, text: str, getter: Getter, fast: fast_path.DocumentPredicate | None) -> None:
        self.text = text
        self._getter = getter
        self._fast = fast

    @property
    def uses_fast_path(self) -> bool:
        """Whether the condition is evaluated without decoding the document."""
        return self._fast is not None

    def exists(self, document: bytes) -> bool:
        """Return whether the path exists in the JSON bytes. Raises InvalidJsonError."""
        return self.matches(Document(document))

    def matches(self, document: Document) -> bool:
        """Return whether the path exists in a shared document. Raises InvalidJsonError."""
        if self._fast is not None:
            return self._fast(document)
        return self.matches_decoded(document)

    def matches_decoded(self, document: Document) -> bool:
        """Evaluate the condition on the decoded document, bypassing the fast path."""
        try:
            return self._getter(document.tree) is not MISSING
        except RecursionError:
            raise NestingTooDeepError("nested too deeply for the condition") from None


def parse(text: str, *, typed: bool = True, lenient: bool = False) -> Condition:
    """Compile a condition. Raises InvalidConditionError.

    With `typed`, a number never equals a non-numeric operand. With `lenient`, a malformed path is
    interpreted as in KServe's router instead of being rejected.
    """
    if len(text) > MAX_LENGTH:
        raise InvalidConditionError(f"the condition is longer than {MAX_LENGTH} characters")
    return _compile(text, typed, lenient)


@lru_cache(maxsize=1024)
def _compile(text: str, typed: bool, lenient: bool) -> Condition:
    compiler = PathCompiler(typed=typed)
    try:
        getter = compiler.compile(text)
    except PathTooDeepError as error:
        raise InvalidConditionError(
            f"the condition {_abbreviate(text)} is too complex: {error}"
        ) from None
    if compiler.errors and not lenient:
        raise InvalidConditionError(
            f"the condition {_abbreviate(text)} does not parse: {compiler.errors[0]}"
        )
    return Condition(text, getter, fast_path.try_compile(text, typed=typed))


def _abbreviate(text: str) -> str:
    return repr(text if len(text) <= 80 else f"{text[:77]}...")
