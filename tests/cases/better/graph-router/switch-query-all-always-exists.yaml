reason: The condition keeps its meaning; whoever starts the router with it is warned (IG-R21).
warned: it always matches, because the list of all matches exists
