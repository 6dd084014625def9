tables grown in slices are as tables built at once, and take no slice that does not come after what is there:
  - 'Error: expected a key after "09998", received "09998"'
  - 'Error: expected a key after "09998", received "09998"'
  - 'Error: expected a key after "09998", received "09998"'
  - 'Error: expected a key after "09998", received "09998"'
