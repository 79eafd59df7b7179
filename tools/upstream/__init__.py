"""Generate the data of a KServe or Knative release (``make upstream``), and find drift.

The data has only facts: names, types and default values. It has none of upstream's code, comments
or descriptions.
"""
