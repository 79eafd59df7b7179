reason: There is nothing that the condition could look at (IG-D11).
refused: the first step of a Sequence has no previous response
