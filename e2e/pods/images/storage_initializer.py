"""The storage-initializer image: KServe's own downloader, run in the kserve environment."""

from __future__ import annotations

import sys

from kserve_storage import Storage

if __name__ == "__main__":
    for uri, directory in zip(sys.argv[1::2], sys.argv[2::2], strict=True):
        Storage.download(uri, directory)
