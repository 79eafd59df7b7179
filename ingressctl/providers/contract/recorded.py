"""The routes that ingressctl builds for real manifests, in which features occur together.

`python -m tools.contract` writes `recorded.jsonl`, since providers may not import sources.
"""

from importlib import resources

import msgspec

from ingressctl.core.model import Route


def _load() -> dict[str, tuple[Route, ...]]:
    routes: dict[str, tuple[Route, ...]] = {}
    for line in resources.files(__package__).joinpath("recorded.jsonl").read_bytes().splitlines():
        name, route = msgspec.json.decode(line, type=tuple[str, Route])
        routes[name] = (*routes.get(name, ()), route)
    return routes


ROUTES = _load()
"""All routes of one service, by the name of the case."""
