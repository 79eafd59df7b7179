"""Load the property tests' random configurations ("worlds") into one real cluster.

Each world gets its own namespaces and domains, so hosts and paths never collide. KServe's ConfigMap
is a singleton that only ingressctl reads, so each world keeps its copy in memory. Objects keep the
UIDs and timestamps that the API server assigns.
"""
