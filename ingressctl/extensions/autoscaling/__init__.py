"""The autoscaler: settings, load measurement and the scaling decision, without I/O."""
