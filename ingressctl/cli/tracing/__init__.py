"""The parts of ``ingressctl explain URL``: its request, the trace, graph runs and the report."""
