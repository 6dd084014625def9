/** The Compose file of a generated project. Deployments differ only in the labels that place the services. */
import { readFileSync } from 'node:fs'
import { transformSync } from 'esbuild'
import type { Ports, ServerSettings } from './program.ts'
import { networksOf, type Project, type Service } from './project.ts'

const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8')

/** @param hosts where the plugin places the services */
export function composeFile(project: Project, hosts?: readonly [string, string]): string {
  const program = transformSync(read('program.ts'), { loader: 'ts', format: 'cjs' }).code
  // start.sh connects to the wildcard port.
  const ports: Ports = { '*': 7000, ...Object.fromEntries(project.networks.map(({ name }, at) => [name, 7001 + at])) }
  const definition = (service: Service, index: number) => {
    const { name, container, hostname, memberships } = service
    const settings: ServerSettings = { service: name, networks: networksOf(service).map((each) => each.name), ports }
    const earlier = project.services.slice(0, index).map((each) => each.name)
    return {
      image: 'node:26-bookworm-slim',
      command: ['bash', '-c', read('start.sh'), 'start.sh', ...earlier],
      environment: { PROGRAM: program, SETTINGS: JSON.stringify(settings) },
      // The kernel otherwise limits the rate at which it reports closed UDP ports.
      sysctls: { 'net.ipv4.icmp_ratemask': 0 },
      stop_signal: 'SIGKILL',
      container_name: container === `${project.name}-${name}-1` ? undefined : container,
      hostname,
      labels: hosts && { 'rollcall.host': hosts[service.host] },
      networks: Object.fromEntries(memberships.map(({ network, aliases }) => [network.key, { aliases }])),
    }
  }
  const services = project.services.map((service, index) => [service.name, definition(service, index)])
  const networks = project.networks.map(({ key, name, isExternal }) => [
    key,
    isExternal ? { external: true } : name === `${project.name}_${key}` ? {} : { name },
  ])
  const file = { name: project.name, services: Object.fromEntries(services), networks: Object.fromEntries(networks) }
  // Compose would substitute variables.
  return JSON.stringify(file).replaceAll('$', () => '$$')
}
