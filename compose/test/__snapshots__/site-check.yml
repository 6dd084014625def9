the check of a new site names the record, the port, the certificate and the answer in one run:
  - |-
    https://blog.example.com does not work from this machine yet:
      - blog.example.com has no DNS record. Create an A record that points to 203.0.113.1 (host1).
      - Port 80 of 203.0.113.1 refused the connection. Allow TCP port 80 in your provider's firewall and on the host, and check Traefik with "docker rollcall status".
      - The certificate is missing. It arrives by itself within five minutes after the name and port 80 lead to the entry point.
      - Traefik cannot reach web (status 502). If web has finished starting, check that it listens on 0.0.0.0, and on the port in its Traefik labels or in "expose".
the check of a new site judges a missing certificate:
  - |-
    https://blog.example.com does not work from this machine yet:
      - The certificate has not arrived yet. If it is still missing in five minutes, run "docker rollcall status".
the check of a new site judges an expired certificate:
  - |-
    https://blog.example.com does not work from this machine yet:
      - The certificate has expired. To see why, run "docker rollcall status".
the check of a new site judges a private authority:
  - https://blog.example.com works. Its certificate is from a private or staging authority, which browsers must be told to trust.
the check of a new site judges a missing route:
  - |-
    https://blog.example.com does not work from this machine yet:
      - The answer is "404 page not found", which Traefik sends if it has no route. Check the Traefik labels of web, and run "docker rollcall status". If web has no page at /, set SERVICE_SITE_CHECK=/PATH.
the check of a new site judges the application's own 404:
  - https://blog.example.com works. It responds with status 404.
the check of a new site judges a password:
  - https://blog.example.com works. It responds with status 401.
the check of a new site judges status 400:
  - |-
    https://blog.example.com does not work from this machine yet:
      - web responds with status 400. Check that the application allows the host name blog.example.com, and see "docker rollcall compose logs web".
the check of a new site judges status 500:
  - |-
    https://blog.example.com does not work from this machine yet:
      - web responds with status 500. See "docker rollcall compose logs web".
the check of a new site judges status 503:
  - |-
    https://blog.example.com does not work from this machine yet:
      - web has no ready container (status 503), and may still be starting. See "docker rollcall compose logs web".
the check of a new site judges an application that redirects to HTTP:
  - |-
    https://blog.example.com does not work from this machine yet:
      - web redirects in a loop. Traefik passes requests on with plain HTTP, so let the application trust the header X-Forwarded-Proto.
the check of a new site judges a redirect to another site:
  - https://blog.example.com works.
the check of a new site judges a redirect that sets a cookie:
  - https://blog.example.com works.
the check of a new site judges a page without an end:
  - https://blog.example.com works.
the check of a new site judges a connection that breaks:
  - |-
    https://blog.example.com does not work from this machine yet:
      - The request failed with ECONNRESET. Run "docker rollcall status".
the check of a new site gives up on ports that do not respond:
  - |-
    https://blog.example.com does not work from this machine yet:
      - Ports 80 and 443 of 203.0.113.1 did not respond. Allow TCP ports 80 and 443 in your provider's firewall and on the host.
the check of a new site still tries the entry point if no DNS server answers:
  - |-
    https://blog.example.com does not work from this machine yet:
      - The DNS servers of this machine gave no answer for blog.example.com. The name must point to 203.0.113.1 (host1).
      - web responds with status 500. See "docker rollcall compose logs web".
the check of a new site blames no port on a machine that needs an HTTP proxy:
  - |-
    https://blog.example.com does not work from this machine yet:
      - This machine uses an HTTP proxy, and cannot connect directly. Point blog.example.com to 203.0.113.1 (host1), and open the site in a browser.
the check of a new site ends with success at Ctrl-C:
  - Skipped the check of blog.example.com. The project is deployed.
the check of a new site with a name that leads elsewhere accepts a proxy, even if only the proxy reaches the entry point:
  - https://blog.example.com works. The name leads to 198.51.100.7. Unless that is your proxy or another address of the entry point, point the name to 203.0.113.1 (host1).
the check of a new site with a name that leads elsewhere names the right address:
  - |-
    https://blog.example.com does not work from this machine yet:
      - blog.example.com leads to 198.51.100.7, which has no valid certificate for the name. Point the name to 203.0.113.1 (host1). If you have just done that, wait until the old record expires.
      - The certificate is missing. It arrives by itself within five minutes after the name and port 80 lead to the entry point.
the check of a new site with a name that leads elsewhere recognizes Cloudflare's Flexible mode:
  - |-
    https://blog.example.com does not work from this machine yet:
      - blog.example.com leads to 198.51.100.7, which redirects in a loop. A proxy must connect to the entry point with HTTPS: in Cloudflare, change the SSL/TLS mode from Flexible to Full.
the check of a new site with an AAAA record names a stale record:
  - |-
    https://blog.example.com does not work from this machine yet:
      - blog.example.com also has the AAAA record 2001:db8::7, which has no valid certificate for the name. Correct or remove that record.
the check of a new site with an AAAA record says that a machine without IPv6 cannot test the record:
  - https://blog.example.com works. This machine cannot test the AAAA record 2001:db8::7. Let's Encrypt and many visitors prefer that record, so remove it unless it leads to the entry point.
the address for the DNS record of a new site is the host's own address if the name of the login has no address:
  - Create an A record that points to 172.31.1.7 (host1), or to a public address that is forwarded there.
the address for the DNS record of a new site is a load balancer:
  - Create an A record that points to your load balancer for 203.0.113.1 (host1) and 203.0.113.2 (host2).
the address for the DNS record of a new site is the choice of the entry hook:
  - Create an A record that points to the active entry host among 203.0.113.1 (host1) and 203.0.113.2 (host2). If your entry hook changes DNS records, add the name to its settings, such as CLOUDFLARE_NAMES.
the check of a new site without HTTPS explains a redirect to HTTPS:
  - |-
    http://blog.example.com does not work from this machine yet:
      - web redirects to HTTPS, which Traefik does not serve. To add HTTPS, run "docker rollcall init --https EMAIL" with your hosts.
this machine's network stays unused without Traefik:
  - No host runs Rollcall's Traefik. Unless your own proxy serves blog.example.com, run "docker rollcall init --https EMAIL" with your hosts.
this machine's network tries the ports of the entry hosts and of their shared address for init:
  - - "Warning: Port 443 of 203.0.113.1 refused the connection. Allow TCP port 443 in your provider's firewall and on the host, and check Traefik with \"docker rollcall status\"."
  - - This machine reaches port 80 of 203.0.113.50 and 203.0.113.1.
