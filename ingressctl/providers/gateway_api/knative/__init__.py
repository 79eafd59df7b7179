"""Serve KIngresses with HTTPRoutes, in place of net-gateway-api."""
