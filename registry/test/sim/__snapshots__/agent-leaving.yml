the tokens of a host stay while it is away, and end when an operator has it forgotten:
  - 200 s3 is not marked as failed yet, so its tokens were not revoked; try again once it is marked as failed
