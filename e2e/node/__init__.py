"""A real single-node Kubernetes cluster that runs the image built from the Containerfile.

The kubelet, containerd, runc, kube-proxy, the scheduler and CoreDNS run in private namespaces with
no link to the outside. Pods pull their images from a registry on that network. Starting the node
needs root, but changes no cgroup or kernel setting of the machine: see `sandbox`.
"""
