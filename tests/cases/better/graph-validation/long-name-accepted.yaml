reason: |
  IG-R12: with isvc. before it the name would be too long for the label app.
error:
  match: the name has 64 characters; the limit is 58
