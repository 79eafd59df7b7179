"""The autoscaler: settings, load measurement and the scaling decision, without I/O.

Every two seconds, and at once when a request arrives for a revision at zero, the autoscaler decides
on its size. It takes the load from up to 16 of the revision's pods, and from the activators:

1. The size is the average load over the stable window, divided by the target and rounded up.
2. If the average load over the shorter panic window needs twice as many pods as are ready, panic
   mode begins. The size then follows the higher of the two averages and never decreases. Panic mode
   ends after a stable window below the threshold.
3. The result is limited by the scale-up and scale-down rates, `scale-down-delay`, `min-scale` and
   `max-scale`.

A revision is idle after a stable window without requests. Its last pod is removed once the
activators receive its traffic, and both the grace period and the retention period have passed.

Requests pass through the activator while the *spare capacity* is negative. That is the ready pods
times the capacity of a pod, minus `target-burst-capacity`, minus the load in the panic window.
Otherwise the revision is in *Serve mode*.
"""
