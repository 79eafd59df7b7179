reason: One answer would overwrite the other (IG-D30).
refused: has a name equal to the index of an unnamed step
