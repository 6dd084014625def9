the value of keep-backups is refused with advice if it is ambiguous or out of range:
  - - x-rollcall.keep-backups is "6m"; "m" could mean minutes or months. Write "6 months".
    - x-rollcall.keep-backups is "1M"; "m" could mean minutes or months. Write "1 month".
    - x-rollcall.keep-backups is 30; expected a duration with a unit, such as 30d, and not a number of backups.
    - x-rollcall.keep-backups is "12h"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "11y"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "0d"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "-1d"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "1y6m"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "1,5y"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is "forever"; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is true; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is null; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is ""; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
    - x-rollcall.keep-backups is ["30d"]; expected a duration from 1d to 10y, such as 90d, 12w, 6 months or 1y.
x-rollcall.keep-backups gets shorter with one warning, which plan has too:
  - - 'Warning: x-rollcall.keep-backups gets shorter, from 1y to 30d, so the hosts will delete the older backups of project shop. To keep those backups, deploy with "keep-backups: 1y".'
x-rollcall.keep-backups warns in a project without backups:
  - - 'Warning: x-rollcall.keep-backups has no effect, because project shop has no backups. Add "backup: 1h" to x-rollcall.'
