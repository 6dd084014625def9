/**
 * Warns of a site whose requests may go to the wrong port. The registrator offers Traefik the ports that a container exposes
 * or publishes. Without a label for the port, Traefik gets the lowest of these ports. Pure.
 */
import { typedTruth } from 'registry/typed-values'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { exposedPortsOf, likelyHttpPort, publishedTargetsOf } from './http-ports.ts'
import { portLabelOf, type SiteTarget, siteTargetsOf } from './site-labels.ts'

/** @param imagePorts the TCP ports that the service's image exposes */
export function sitePortWarnings(name: string, service: ComposeService, imagePorts: readonly number[]): string[] {
  const settings = { ...service.environment, ...service.labels }
  const ports = union(imagePorts, exposedPortsOf(service), publishedTargetsOf(service))
    .filter((port) => !typedTruth(settings[`SERVICE_${port}_IGNORE`] ?? '').value)
    .sort((a, b) => a - b)
  const [lowest] = ports

  const warningOf = ({ name: target, port }: SiteTarget): string | undefined => {
    const label = portLabelOf(target)
    if (port !== undefined) {
      const isInRange = service.expose?.some((text) => text.includes('-'))
      if (lowest === undefined || ports.includes(Number(port)) || isInRange) return undefined
      return `Traefik cannot reach port ${port} of ${name}, which exposes only ${listOf(ports.map(String))}. Correct the label ${label}, or add the port to expose.`
    }
    if (lowest === undefined)
      return `Traefik cannot serve ${name}, which exposes no port. Name the application's port in expose, or in the label ${label}.`
    const isChosen = `${exposedPortsOf(service)}` === `${lowest}`
    if (ports.length === 1 || isChosen) return undefined
    return `${name} exposes the ports ${listOf(ports.map(String))}, and Traefik sends the requests to the lowest port, ${lowest}. Name the site's port in a label of ${name}, such as ${label}: "${likelyHttpPort(service, imagePorts) ?? lowest}".`
  }
  return siteTargetsOf(service.labels).flatMap((target) => warningOf(target) ?? [])
}
