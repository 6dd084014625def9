/** The ports of a container to which Traefik's labels send HTTP requests. Pure. */
import { typedTruth } from '../../formats/typed-values.ts'
import { programNameOf } from './database-ports.ts'

/** @param tcpPorts the container's ports. Without a label for the port, Traefik uses the lowest port */
export function sitePortsOf(
  image: string,
  labels: Readonly<Record<string, string>>,
  tcpPorts: readonly number[],
): number[] {
  const settings = new Map(Object.entries(labels).map(([key, value]) => [key.toLowerCase(), value]))
  if (typedTruth(settings.get('traefik.enable') ?? '').value !== true) return []
  const elementsOf = (pattern: RegExp): string[] => [...settings.keys()].flatMap((key) => pattern.exec(key)?.[0] ?? [])
  // The labels of a project's own Traefik define redirects and the dashboard, and its lowest port is meant for visitors.
  const lowest = tcpPorts.length === 0 || programNameOf(image) === 'traefik' ? [] : [Math.min(...tcpPorts)]
  const services = elementsOf(/^traefik\.http\.services\.[^.]+\./)
  if (services.length > 0)
    return services.flatMap((service) => Number(settings.get(`${service}loadbalancer.server.port`)) || lowest)
  const routers = elementsOf(/^traefik\.http\.routers\.[^.]+\./)
  if (routers.length > 0) return routers.some((router) => !settings.get(`${router}service`)) ? lowest : []
  return elementsOf(/^traefik\.(tcp|udp)\./).length > 0 ? [] : lowest
}
