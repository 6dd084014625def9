/** Containers as Compose makes them, and the services that they become. */
import type { Container, ExposedPort, Protocol } from '../src/docker/container.ts'
import { desiredServices, type ServiceRules } from '../src/services/desired-services.ts'
import { imageRules } from './rules.ts'

export const projectRules: ServiceRules = {
  ...imageRules,
  naming: 'project',
  labels: new Set(['traefik', 'prometheus']),
}

/** `80`, `53/udp` or `8000-8100`. */
function portsOf(texts: string): ExposedPort[] {
  return texts.split(' ').flatMap((text) => {
    const [, from, to = from, protocol = 'tcp'] = /^(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(text) ?? []
    const length = from === undefined ? 0 : Number(to) - Number(from) + 1
    return Array.from({ length }, (_, at) => ({ containerPort: Number(from) + at, protocol: protocol as Protocol }))
  })
}

/**
 * @param place `project/service`, or the name of a container without Compose
 * @param ports published at the same numbers; with `isPrivate`, exposed in the private network
 */
export function container(
  place: string,
  image: string,
  ports: string,
  { isPrivate = false, ...more }: Partial<Container> & { isPrivate?: boolean } = {},
): Container {
  const [project, service] = place.split('/') as [string, string?]
  const name = more.name ?? (service === undefined ? place : `${project}-${service}-1`)
  const exposed = portsOf(ports)
  const compose = { project, service, oneoff: 'False', version: '2.26.1', 'project.config_files': `/srv/${name}.yml` }
  const labels =
    service === undefined ? [] : Object.entries(compose).map(([key, value]) => [`com.docker.compose.${key}`, value])
  return {
    ...{ id: name, name, hostname: name, image, env: [], exposed, health: undefined, networkMode: 'bridge' },
    state: { running: true, paused: false, exitCode: 0 },
    startedAt: '2026-01-01T00:00:00Z',
    stop: { signal: 15, timeout: 10_000 },
    published: isPrivate
      ? []
      : exposed.map((each) => ({ ...each, bindings: [{ address: '', hostPort: each.containerPort }] })),
    networks: [
      isPrivate
        ? { name: 'rollcall', id: '', address: '10.210.1.2', address6: '' }
        : { name: 'bridge', id: '', address: '172.17.0.2', address6: '' },
    ],
    ...more,
    labels: { ...Object.fromEntries(labels), ...more.labels },
  }
}

/** `NAME:PORT` of each service. */
export function namesOf(containers: Container[], rules: Partial<ServiceRules> = {}): string[] {
  return desiredServices(containers, { ...projectRules, ...rules }).services.map(({ Name, Port }) => `${Name}:${Port}`)
}
