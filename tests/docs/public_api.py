"""The names of the Python API that the compatibility page declares public."""

import pkgutil

PUBLIC_MODULES = {
    "api": "admission dns refs",
    "cli": "plugins",
    "core": (
        "backend_metrics emitting kinds lowering model naming passes provider results.outcome "
        "route_format settings snapshot table values"
    ),
    "plan": "explain",
    "providers": "contract envoy gateway_api ingress istio",
}


def iter_names():
    """Yield each public class, function or exported name as (module, name)."""
    for package, names in PUBLIC_MODULES.items():
        for short in names.split():
            module = pkgutil.resolve_name(f"ingressctl.{package}.{short}")
            exported = getattr(module, "__all__", None) or [
                name
                for name, value in vars(module).items()
                if getattr(value, "__module__", None) == module.__name__
            ]
            yield from ((module.__name__, name) for name in exported if not name.startswith("_"))
