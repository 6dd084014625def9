a notice is refused with a reason where it is malformed, and cut where it is long:
  - expected a JSON list of notices, each with the strings Kind, Subject, Service and Reason, the time Since, and the string map Facts; received "{}"
  - expected a JSON list of notices, each with the strings Kind, Subject, Service and Reason, the time Since, and the string map Facts; received "[null]"
  - expected a JSON list of notices, each with the strings Kind, Subject, Service and Reason, the time Since, and the string map Facts; received "[{\"Kind\":\"x\"}]"
  - expected a JSON list of notices, each with the strings Kind, Subject, Service and Reason, the time Since, and the string map Facts; received "[{\"Kind\":1,\"Since\":\"2026-01-01T00:00:00Z\"}]"
