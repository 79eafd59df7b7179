"""Build the node's images and push them to its registry.

The controller image is built from the real Containerfile. The images of other projects are
stand-ins under their published names: each Containerfile here says what it has in common with the
original. An image is rebuilt only when one of its inputs changes.
"""
