"""A provider into which tests plant mistakes."""

from ingressctl.api.records import replace
from ingressctl.providers import istio


class Plugin(type(istio.provider)):
    """Istio's provider, with functions that change its input or edit each VirtualService."""

    def __init__(self, *, routes=tuple, group=None, rule=None, obj=None, lacks=()):
        self._routes, self._edit = routes, obj or (lambda _: None)
        self._group, self._rule = group or (lambda same: same), rule or (lambda same: same)
        self.capabilities = istio.provider.capabilities.difference(lacks)

    def emit(self, routes, *, reads):
        changed = tuple(map(self._change_route, self._routes(routes)))
        output = super().emit(changed, reads=reads)
        for obj in output.objects:
            if obj["kind"] == "VirtualService":
                self._edit(obj)
        return output

    def _change_route(self, route):
        groups = map(self._group, route.groups)
        return route.with_groups(
            tuple(replace(group, rules=tuple(map(self._rule, group.rules))) for group in groups)
        )


def change_splits(change):
    return lambda rule: replace(rule, splits=tuple(change(rule.splits)))
