JSON in a label that a user has damaged is reported with the name of the label:
  - 'Refusal: the container label rollcall.deploy.mounts is not valid JSON (line 1: remove the comma before "]"). Only docker rollcall may set this label. Remove the container, and deploy it without the label.'
