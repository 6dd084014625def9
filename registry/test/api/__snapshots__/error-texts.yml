"an answer about something that is not there GET /v1/peerings: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. It belongs to Consul's service mesh, which Rollcall does not have."
"an answer about something that is not there GET /v1/agent/connect/ca/leaf/web: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. It belongs to Consul's service mesh, which Rollcall does not have."
"an answer about something that is not there GET /v1/operator/license: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. It belongs to Consul Enterprise, whose features Rollcall does not have."
"an answer about something that is not there PUT /v1/namespace/a: 404 with the missing feature":
  - "404 Invalid URL path: not a recognized HTTP API endpoint. It belongs to Consul Enterprise, whose features Rollcall does not have."
"an answer about something that is not there GET /debug/pprof/heap: 404 with the reason":
  - "404 There are no profiles here: /debug/pprof/ belongs to the runtime of Go, and Rollcall runs on Node.js"
