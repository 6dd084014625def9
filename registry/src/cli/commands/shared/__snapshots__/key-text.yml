keys as plain text have each mistake named by its line:
  - - 'line 2: expected KEY = VALUE, received "just words"'
    - "line 3: a is already defined on line 1"
    - 'line 4: expected KEY = VALUE, received "\"b = 3"'
    - 'line 5: expected the quoted value to be a valid JSON string, received "x" y'
    - "line 6: illegal base64 data at input byte 0"
    - "line 7: Invalid key. Key must not begin with a '/': /e"
    - "line 8: expected <<END, received << x; if the value itself starts with <<, put it in double quotes"
    - "line 9: expected flags from 0 to 2^64-1, received 18446744073709551616"
    - 'line 10: "<<END" has no closing "END" line'
