the tokens of a host stay while it is away, and end when an operator has it forgotten:
  - 200 s3 is not known to have failed yet, so it keeps its tokens; ask again when it is
