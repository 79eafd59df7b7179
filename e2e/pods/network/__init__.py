"""Pod networking: network namespaces, Services through nftables, and cluster DNS.

Everything is attached to one node namespace. The host only gets one interface and routes to the pod
and Service ranges, which connect the API server, Envoy and the tests to the pods.
"""
