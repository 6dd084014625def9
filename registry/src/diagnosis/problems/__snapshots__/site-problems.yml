a site is down without its only proxy, in the headline and in notifications:
  - - blog.example.com is down. Traefik runs only on host2, which is unreachable. Start host2 again, or run docker rollcall init --https EMAIL USER@HOST for another host and point the domain to that host. $ ping 10.0.0.9
    - "No other host runs Traefik, so no site is reachable. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. my_shop: my_shop-web is still running on golden."
a site is down if Traefik has stopped, or if no host holds the floating address:
  - - blog.example.com is down. Traefik does not respond on host2. See docker logs rollcall-traefik there, then start Traefik again. host2$ docker restart rollcall-traefik
    - blog.example.com is down. No host holds the floating address 10.0.0.50. Another host usually takes the address within five seconds. golden$ docker logs --tail 20 rollcall-floating-ip
a site is not down when another host holds the address, or a proxy remains:
  - "host2 is unreachable (for 0 seconds). Traefik still runs on golden. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. my_shop: my_shop-web is still running on golden. $ ping 10.0.0.9"
  - "host2 is unreachable (for 0 seconds). Sites are down for the visitors whom DNS sends to host2. Traefik still runs on golden. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. my_shop: my_shop-web is still running on golden. $ ping 10.0.0.9"
a site names the database's host as the cause, and the commands that restore the site:
  - "host3 is unreachable (for 0 seconds). The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure. blog.example.com is down. Start host3 again. If it has failed permanently, run docker rollcall abandon host3, which offers to restore its backups, and then run docker rollcall compose up -d in each project's directory (docs/guides/replace-host.md). my_shop: my_shop-db is down. $ ping 10.0.0.9"
a site names the proxy through which it fails, or which lacks its certificate or has a failing hook:
  - blog.example.com fails through the proxy on host2. The site responds with status 504. It works through golden. host2$ docker logs --tail 20 rollcall-traefik
  - blog.example.com has no certificate on host2. Traefik cannot obtain or renew the certificate, which browsers require. Check that the domain leads to a proxy, and that port 80 of every proxy is reachable from the other hosts. docker logs rollcall-traefik on host2 has the reason. Traefik orders the certificate again when it restarts. host2$ docker restart rollcall-traefik
  - The entry hook fails on host2. The hook exited with status 1, so the address of the sites may lead to a failed host. Correct the hook, then run docker rollcall init --entry-hook FILE USER@HOST... with all entry hosts. host2$ docker logs --tail 20 rollcall-entry
a site needs no command for a certificate that the entry host will order again:
  - blog.example.com has no certificate on host2. Browsers require the certificate. Point the domain to an entry host, and open port 80 of every entry host. The certificate then arrives within five minutes. If it does not, Traefik's log has the reason, and docker restart rollcall-entry on host2 orders the certificate again at once. host2$ docker logs --tail 20 rollcall-traefik
a site is at risk while two hosts hold the floating address:
  - golden and host2 hold the floating address 10.0.0.50 at the same time. Visitors' connections may break. Allow VRRP (IP protocol 112) between these hosts in the firewall of each host. golden$ ufw allow proto vrrp from 10.0.0.2
a site comes first in what-if:
  - - "critical: No host would run Traefik, so blog.example.com would be down."
    - "warning: Traefik would keep running on golden, but Rollcall would not move the visitors of host2 there. Use a load balancer, --floating-ip or --entry-hook."
    - "passing: Visitors would reach Traefik on golden."
    - "critical: No container would serve blog.example.com."
a database on two hosts is moving while the command runs:
  - my_shop-db is moving. The service is stopped while "docker rollcall move" copies its data between host2 and host3. $ registry projects my_shop
