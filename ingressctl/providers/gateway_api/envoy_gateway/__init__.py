"""Envoy Gateway's extensions of the Gateway API: its defaults, policies and proxies.

Envoy Gateway ends a request after 15 s if its rule has no timeout (IC4701), so ingressctl always
writes one. In Knative mode and with `disableHTTPRouteTimeout`, it writes `0s`, as it does on
kgateway. Without the setting `gatewayImplementation`, the controller recognizes Envoy Gateway from
a route's status, and writes the same timeouts.
"""
