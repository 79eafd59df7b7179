"""Report what a change does to traffic, by comparing route tables.

The report can miss unusual overlaps of regular expressions, and requests that satisfy the headers
of more than three rules. All gateways count as public except the mesh and KServe's and Knative's
local gateways. A route that its provider cannot read is left out, and draws IC3503 if it changes.
"""
