"""Checks that read every published URL, or the states before and after a change.

`url_traces` traces the URLs and runs the checks that need all of them. `harms` and
`unknown_changes` turn a comparison of two states into findings.
"""
