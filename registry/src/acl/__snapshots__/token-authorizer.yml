what a token may do stored rules that cannot be read refuse everything, and are named:
  - "Refused: the rules of policy broken cannot be parsed and must be corrected: Failed to parse ACL rules: At 1:11: object expected closing RBRACE got: EOF"
