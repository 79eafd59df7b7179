"""The finding codes, one module per range. Numbers are never reused.

A code is a call of `define`, followed by a string with its cause, an example and the fix. Python
drops that string when it compiles the module, so only `documentation` pays for it.
"""
