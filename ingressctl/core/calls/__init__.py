"""Whose Service, host or tag an address is, and who calls it.

No other code takes a Service's name or a flag apart. `tests/properties/test_renaming.py` checks
that no verdict depends on a name.

- `api.calls.list_calls`: what does this manifest or pod call, and with which headers?
- `backends.identify` and `backends.identify_host`: whose Service, host or tag is this?
- `callers.list_callers`: who calls this Service?
"""
