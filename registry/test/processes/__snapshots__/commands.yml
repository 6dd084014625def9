commands the catalog is listed by service, metadata, filter and nearness:
  - |
    Error listing nodes: -node-meta: expected key=value, received "rack"
commands a service may have a socket; a file is registered without its mesh, and not at all with a proxy:
  - |
    <folder>/proxy.hcl: service ("p") is ignored: its kind is "connect-proxy", and Rollcall has no service mesh
    Error: nothing was changed. Remove the proxy and gateway definitions from the files.
commands debug leaves one archive with what the agent says and logs:
  - |
    Error recording: <folder>/record already exists; choose another path with -output
