files of the user get a warning if every user can read them:
  - - 'Warning: <folder>/file contains secrets, and every user can read it; restrict it with "chmod o-r"'
files of the user cannot be a directory:
  - - <folder> is a directory; specify a file name
    - <folder>/missing/ is a directory; specify a file name
