the entry hook for Hetzner Cloud does not show a wrong or malformed token:
  - - "hetzner: GET /floating_ips?per_page=50&page=1 failed with status 401: invalid Bearer [redacted]; set HCLOUD_TOKEN to a token with the permission Read & Write"
    - "hetzner: HCLOUD_TOKEN: expected an API token without quotes or spaces; set the token in the file of --hook-settings"
the entry hook for Hetzner Cloud changes nothing for a wrong floating IP or an ambiguous server:
  - - 'hetzner: FLOATING_IP: expected an IPv4 address such as 203.0.113.50, received "2001:db8::/64"; correct the file of --hook-settings'
    - "hetzner: the token's project has no floating IP 203.0.113.51; correct FLOATING_IP, or use a token of the project that has the address"
    - "hetzner: expected one server with the address 10.0.0.3 in the token's project, found 2; rename this host's server to host2"
the entry hook for Cloudflare does not show a wrong or malformed token:
  - - "cloudflare: GET dns_records?type=A&name=example.com failed with status 401: invalid Bearer [redacted]; set CLOUDFLARE_API_TOKEN to a token that may edit the DNS of the zone 0123456789abcdef0123456789abcdef"
    - "cloudflare: CLOUDFLARE_API_TOKEN: expected an API token without quotes or spaces; correct the file of --hook-settings"
the entry hook for Cloudflare changes the other names if a name has no record, or several:
  - - "cloudflare: expected one A record for none.example.com, found 0; correct the zone's records, or CLOUDFLARE_NAMES"
    - "cloudflare: expected one A record for two.example.com, found 2; correct the zone's records, or CLOUDFLARE_NAMES"
    - pointed example.com to 203.0.113.2
the entry hook for Cloudflare changes nothing for a private address or a wrong setting:
  - - "cloudflare: CLOUDFLARE_ADDRESSES: expected host2=PUBLIC_ADDRESS, because this host's address 10.0.0.2 is not a public IPv4 address; correct the file of --hook-settings"
    - "cloudflare: CLOUDFLARE_ADDRESSES: expected host2=PUBLIC_ADDRESS, because this host's address host2 is not a public IPv4 address; correct the file of --hook-settings"
    - 'cloudflare: CLOUDFLARE_ADDRESSES: expected pairs such as host1=203.0.113.1, received "198.51.100.2"; correct the file of --hook-settings'
    - "cloudflare: CLOUDFLARE_ZONE_ID: expected the 32 hexadecimal digits on the zone's overview page, received 12 characters; correct the file of --hook-settings"
    - 'cloudflare: CLOUDFLARE_NAMES: expected full names such as example.com,blog.example.com, received ""; correct the file of --hook-settings'
    - 'cloudflare: CLOUDFLARE_NAMES: expected full names such as example.com,blog.example.com, received "example.com,https://blog.example.com"; correct the file of --hook-settings'
