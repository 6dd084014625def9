# The routes that Rollcall adds to the Traefik of scripts/join.sh (docs/reference/entry-point.md). Traefik reads this file as a Go template.
# The priorities outrank the redirection to HTTPS, which scripts/installer/join/traefik.ts sets to 2000000000.
http:
  middlewares:
    # Traefik repeats a request only if the container has not received it. Without a pause, the next attempt goes to the next container.
    rollcall-retry:
      retry: { attempts: 6 }
  routers:
    rollcall-ping:
      entryPoints: [web]
      rule: Host(`proxy.rollcall.invalid`)
      priority: 2000000003
      service: noop@internal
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
  services:
    rollcall-relay:
      loadBalancer:
        servers: [{ url: "http://rollcall-entry:8080" }]
# {{ end }}
