"""The settings in KServe's `inferenceservice-config` ConfigMap: models, parsers and diagnostics."""
