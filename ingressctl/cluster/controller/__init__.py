"""The controller behind `ingressctl run`: manager, reconcile loop and leader election."""
