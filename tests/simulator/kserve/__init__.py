"""The simulator with ingressctl beside KServe."""
