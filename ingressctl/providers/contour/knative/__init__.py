"""Serve KIngresses with HTTPProxies, in place of net-contour."""
