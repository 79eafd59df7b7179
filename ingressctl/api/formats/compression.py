"""Store data in an annotation: compressed with zlib and encoded in Base64."""

import base64
import zlib

MAX_BYTES = 4 << 20


def compress(data: bytes) -> str:
    """Return the text for some data. It depends on the zlib version, so do not compare it."""
    return base64.b64encode(zlib.compress(data)).decode()


def decompress(text: str) -> bytes:
    """Return the first `MAX_BYTES` of the data, or b"" if the text is invalid."""
    try:
        return zlib.decompressobj().decompress(base64.b64decode(text), MAX_BYTES)
    except ValueError, zlib.error:
        return b""
