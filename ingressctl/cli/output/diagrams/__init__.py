"""Diagrams of ownership trees and InferenceGraphs.

`graphs` and `objects` build a `model.Diagram`. `tree`, `dot`, `mermaid` and `svg` render it.
"""
