JSON that people write has its mistakes named with their line:
  - 'line 2: “ is a typographic quotation mark; write " instead'
  - "line 2: strings must be in double quotes; write \" instead of '"
  - "line 3: JSON does not allow comments; remove this comment"
  - 'line 3: remove the comma before "}"'
  - 'line 2: expected a value, received ","'
  - 'line 3: remove the comma before "}"'
  - 'line 2: expected JSON, received "True"'
  - 'line 2: expected a string that ends on the same line and uses "\\" for a backslash, received "\"C:\\data\""'
"JSON that people write may end within a long text, as a file that was cut off: that is found at once":
  - 'line 1: expected a string that ends on the same line and uses "\\" for a backslash, received "\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"'
  - 'line 1: expected a string that ends on the same line and uses "\\" for a backslash, received "\"\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\n\\"'
  - 'line 1: expected a string that ends on the same line and uses "\\" for a backslash, received "\"<NEL>"'
