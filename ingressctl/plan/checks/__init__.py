"""The checks that read objects, and the code that runs, suppresses and groups all findings.

A check lives in the `checks` package beside what it reads:

- `plan.checks` reads objects. Each check maps a `CheckContext` to findings, and `runner` lists it.
- `plan.explain.checks` reads the path of one traced request.
- `plan.traffic.checks` reads every published URL, or the states before and after a change.
"""
