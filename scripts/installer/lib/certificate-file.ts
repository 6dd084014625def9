/** Where Traefik stores the certificates of an ACME server. With one file for all servers, Traefik would keep those of a staging server. */

/** @param url empty for Let's Encrypt */
export function certificateFile(url: string): string {
  const server = URL.parse(url)?.hostname
  return !server || server === 'acme-v02.api.letsencrypt.org' ? '/acme/acme.json' : `/acme/acme-${server}.json`
}
