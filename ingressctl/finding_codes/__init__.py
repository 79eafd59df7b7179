"""The finding codes, one module per range. Numbers are never reused.

A code is a call of `define`, followed by a string with its cause, an example and the fix. Python
drops that string when it compiles the module, so only `documentation` pays for it.

To add a finding:

1. Choose the module for its subject, whose docstring names its range of numbers. Take the next
   number after a related code.
2. Define the code. One `define` call has its number, level, title, message and `help` line. The
   string below it has three paragraphs that start with `Cause:`, `Example:` and `Fix:`, in that
   order. ``ingressctl explain CODE`` prints them.
3. Yield `Finding.of(codes.NAME, ref, ...)` from a check (see `plan.checks`). `path=` names the
   field, which also gives the line. The other keywords fill the placeholders of the message and the
   `help` line. If the help names a setting that some set-up or release ignores, declare it in
   `core.controllers.remedies`, and pass `remedy=remedies.offer(controller, ...)`.
4. Write the example as a YAML block, or as a diff if the finding is about a change.
   `tests/docs/test_finding_reference.py` runs it and expects the code. If it needs a cluster,
   describe it in words and test it beside the check.
5. Run ``make docs``.
"""
