"""Account for every change between a baseline and the input, so that silence can mean approval.

A change is evaluated, irrelevant or not checked. It is irrelevant if `ties` finds nothing that
connects the object to a model's pods, Services, routes or gateways, or if `field_rules` lists the
field as one that cannot affect a request. It is evaluated if `field_rules` says that the checks or
the traffic report read the field. Everything else is a gap: `objects` finds those of objects,
`unrendered` those of files that yield no objects, and `gaps` turns them into one finding per cause.
A new kind or field is therefore reported until it is added to the rules. `screening` recognizes
many irrelevant changes before anything is simulated.
"""
