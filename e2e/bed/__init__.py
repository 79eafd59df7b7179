"""The test bed: a real Kubernetes control plane that starts and stops in seconds.

The API server, controller manager, etcd, istiod, kubectl and helm are built from their Go modules
once per machine; Envoy comes from its wheel. `bed.Bed` starts the components that a test needs in a
temporary directory. There are no nodes or containers: `e2e.pods` runs pods.
"""
