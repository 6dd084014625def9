the value of test-backups is refused with advice otherwise:
  - - x-rollcall.test-backups is "1m"; "m" could mean minutes or months. Write "1 month".
    - x-rollcall.test-backups is 7; expected a duration from 1d to 10y, such as 1w or 1 month, or off.
    - x-rollcall.test-backups is "12h"; expected a duration from 1d to 10y, such as 1w or 1 month, or off.
    - x-rollcall.test-backups is "weekly"; expected a duration from 1d to 10y, such as 1w or 1 month, or off.
    - x-rollcall.test-backups is true; expected a duration from 1d to 10y, such as 1w or 1 month, or off.
    - x-rollcall.test-backups is null; expected a duration from 1d to 10y, such as 1w or 1 month, or off.
the tests of backups cause a warning of plan and up in a project without backups:
  - - 'x-rollcall.test-backups has no effect, because project shop has no backups. Add "backup: 1h" to x-rollcall.'
