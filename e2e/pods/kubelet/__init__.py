"""A kubelet that runs containers as plain processes, starting from `pod_manager`.

It omits what routing tests do not need: image file systems, resource limits, service account
tokens, logs and exec through the API server, and the periodic refresh of mounted ConfigMaps.
"""
