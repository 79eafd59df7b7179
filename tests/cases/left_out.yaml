# Cases that are not run because they contradict a deliberate behaviour. Format: SUITE/NAME: reason.
field/visibility label under a key that nobody reads: >-
  it expects errors for the other deployment mode's label, which ingressctl honors (IC1112)
graph-render/config-map-missing: >-
  the controller, not the reconciler, waits for inferenceservice-config; commands use its defaults
