a notice is refused with a reason where it is malformed, and cut where it is long:
  - 'expected a JSON list of notices: texts Kind, Subject, Service, Reason, a time Since, and Facts of texts; received "{}"'
  - 'expected a JSON list of notices: texts Kind, Subject, Service, Reason, a time Since, and Facts of texts; received "[null]"'
  - 'expected a JSON list of notices: texts Kind, Subject, Service, Reason, a time Since, and Facts of texts; received "[{\"Kind\":\"x\"}]"'
  - 'expected a JSON list of notices: texts Kind, Subject, Service, Reason, a time Since, and Facts of texts; received "[{\"Kind\":1,\"Since\":\"2026-01-01T00:00:00Z\"}]"'
