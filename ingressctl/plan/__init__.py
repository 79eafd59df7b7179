"""Compute previews, checks and request traces for the CLI, without a controller or I/O.

`repository` and `manifests` turn files into objects and overlay them on a snapshot. `simulate` runs
admission and the controller's own `reconcile` pipeline on it until nothing changes. `preview`
compares the objects before and after. `routing` reads the result into route tables, on which
`explain` traces one request and `traffic` compares all of them. `checks` reports findings, and
`coverage` names the changes that nothing evaluated.
"""
