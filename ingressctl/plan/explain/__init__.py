"""Trace a request through gateways and routes to its backends."""

from ingressctl.plan.explain.formats import as_json, render_text
from ingressctl.plan.explain.gateway_selection import UnknownEntry
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.explain.tracer import explain, relevant

__all__ = ["Explanation", "UnknownEntry", "as_json", "explain", "relevant", "render_text"]
