"""Account for every change between a baseline and the input, so that silence can mean approval.

Each change is one of:

- Irrelevant: `relations` finds nothing that connects the object to a model's pods, Services, routes
  or gateways, or `field_rules` lists the field as one that cannot affect a request.
- Evaluated: `field_rules` lists the field as one that the checks or the traffic report read.
- Not checked: everything else, so a new kind or field is reported until it is added to the rules.

A change that is not checked is a gap. `objects` finds the gaps of objects, `unrendered` those of
files that yield no objects, and `gaps` turns them into one finding per cause. `screening`
recognizes many irrelevant changes before anything is simulated.
"""
