# The routes that Rollcall adds to the Traefik of scripts/join.sh (docs/reference/entry-point.md). Traefik reads this file as a Go template.
# The high priorities outrank the redirection to HTTPS, which scripts/installer/join/traefik.ts sets to 2000000000.
http:
  middlewares:
    # Traefik repeats a request only if the container has not received it. Without a pause, the next attempt goes to the next container.
    rollcall-retry:
      retry: { attempts: 6 }
    # For the routers of registrator/src/services/blocking-routers.ts.
    rollcall-unavailable:
      headers: { customRequestHeaders: { X-Rollcall-Unavailable: "yes" } }
  routers:
# {{ if env "ENTRY_API_PATH" }}
    # The API answers only below a secret path (registrator/src/entry/rejected-routers.ts).
    rollcall-api:
      entryPoints: [web]
      rule: Host(`proxy.rollcall.invalid`) && Path(`{{ env "ENTRY_API_PATH" }}/api/rawdata`)
      priority: 2000000004
      service: api@internal
# {{ end }}
    rollcall-ping:
      entryPoints: [web]
      rule: Host(`proxy.rollcall.invalid`)
      priority: 2000000003
      service: noop@internal
    # Any router of the user outranks the fallback.
    rollcall-fallback:
      entryPoints: [web]
      rule: PathPrefix(`/`)
      priority: -2000000000
      service: rollcall-fallback
# {{ if env "ENTRY_WEBSECURE" }}
    # Without a Host, this router would take the connections of a TCP router with HostSNI(`*`). The empty `tls` orders no certificate.
    rollcall-secure-fallback:
      entryPoints: [websecure]
      rule: Host(`proxy.rollcall.invalid`) || PathPrefix(`/`)
      priority: -2000000000
      service: rollcall-fallback
      tls: {}
# {{ end }}
# {{ if env "ENTRY_HTTPS" }}
    rollcall-own-challenges:
      entryPoints: [web]
      rule: PathPrefix(`/.well-known/acme-challenge/`) && Header(`X-Rollcall-Relayed`, `yes`)
      priority: 2000000002
      service: acme-http@internal
    rollcall-challenges:
      entryPoints: [web]
      rule: PathPrefix(`/.well-known/acme-challenge/`)
      priority: 2000000001
      service: rollcall-relay
# {{ end }}
  services:
    # The name is absolute. While the container is stopped, a search domain would lead visitors to this port of an entry host.
    rollcall-fallback:
      loadBalancer:
        servers: [{ url: "http://rollcall-entry.rollcall-proxy.:8081" }]
    rollcall-relay:
      loadBalancer:
        servers: [{ url: "http://rollcall-entry:8080" }]
