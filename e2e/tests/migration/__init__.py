"""Taking over the objects of KServe and net-istio."""
