"""Serve KIngresses with the objects that net-istio would create, under the same names."""
