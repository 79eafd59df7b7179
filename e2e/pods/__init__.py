"""Run pods without a container engine, as processes in their own network namespaces.

`network` provides addresses, Services and DNS, `kubelet` runs Pod objects, and `images` maps image
names to local programs. `python -m e2e.pods` runs them together.
"""
