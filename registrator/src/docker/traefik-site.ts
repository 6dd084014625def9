/** Which containers ask for Traefik's requests. The registrator and the private network must agree on this. */
import { nameserversLabel } from 'registry/spanning-networks'
import type { Container } from './container.ts'

export const isTraefikSite = (labels: Container['labels']): boolean =>
  Object.keys(labels).some((key) => /^traefik\.(enable$|http\.|tcp\.|udp\.)/i.test(key)) &&
  !/^(false|0)$/i.test(labels['traefik.enable'] ?? '')

/** Whether the container is a site that `docker rollcall` has created. */
export const isDeployedSite = (labels: Container['labels']): boolean =>
  nameserversLabel in labels && isTraefikSite(labels)
