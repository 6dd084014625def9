an object with an odd name is rejected if no URL can express the name:
  - - 400 the name "a\ud83d" is not valid Unicode; remove the unpaired surrogate
