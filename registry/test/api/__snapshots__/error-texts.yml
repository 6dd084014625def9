"an answer about something that is not there GET /v1/peerings: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. This endpoint is part of Consul's service mesh, which Rollcall does not support."
"an answer about something that is not there GET /v1/agent/connect/ca/leaf/web: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. This endpoint is part of Consul's service mesh, which Rollcall does not support."
"an answer about something that is not there GET /v1/operator/license: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. This endpoint is part of Consul Enterprise, which Rollcall does not support."
"an answer about something that is not there PUT /v1/namespace/a: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. This endpoint is part of Consul Enterprise, which Rollcall does not support."
"an answer about something that is not there GET /debug/pprof/heap: 404 with the reason":
  - "404 Profiling is not supported: /debug/pprof/ is part of the Go runtime, and Rollcall runs on Node.js"
