/** What the agent and the plugin say about a guarded port without consent. Pure. */
import { publicPortKinds } from '../notices.ts'
import type { GuardedPort } from './guarded-ports.ts'
import { publicLabel, publishLabel } from './port-lists.ts'

type DescribedPort = Omit<GuardedPort, 'address'>

/** The ID of the problem in the cluster's status. */
export const publicPortId = (host: string, container: string, { kind, hostPort }: DescribedPort): string =>
  `${publicPortKinds[kind]}/hosts/${encodeURIComponent(host)}/${container}:${hostPort}`

/** Such as "the database port 5432 on a public address". */
export function exposureText({ kind, hostPort, containerPort }: DescribedPort): string {
  if (kind === 'relay') return `the ${hostPort === '53' ? 'DNS' : 'mail'} port ${hostPort} on every host`
  return `the ${kind === 'site' ? "site's" : 'database'} port ${hostPort || containerPort} on a public address`
}

/** A sentence without a full stop. */
export const publicPortTitle = (container: string, host: string, port: DescribedPort): string =>
  `${container} on ${host} ${port.usesHostNetwork ? 'opens' : 'publishes'} ${exposureText(port)}`

export function dangerText({ kind, usesHostNetwork }: DescribedPort): string {
  if (kind === 'relay')
    return 'Clients that connect through another host or over IPv6 appear with a private address, so a server that trusts private networks serves everybody.'
  if (usesHostNetwork) return 'Unless a firewall blocks the port, anyone on the internet can connect.'
  const danger = kind === 'site' ? "bypass Traefik's HTTPS and passwords" : 'connect'
  return `Unless your provider's firewall blocks the port, anyone on the internet can ${danger}: Docker's published ports bypass ufw.`
}

/** The consequence and the remedy, in parts. @param code marks the text that the user has to type */
export function publicPortAdvice<Code>(port: DescribedPort, code: (text: string) => Code): (string | Code)[] {
  const { kind, hostPort, containerPort, protocol, usesHostNetwork, isOnEveryHost } = port
  const danger = `${dangerText(port)} `
  const suffix = protocol === 'tcp' ? '' : `/${protocol}`
  const consent = code(`${publicLabel}: '${hostPort === '53' ? '53/tcp, 53/udp' : hostPort + suffix}'`)
  if (kind === 'relay')
    return [
      danger,
      'Remove the port from the label ',
      code(publishLabel),
      '. If the server does not trust that range, add the label ',
      consent,
      ' instead.',
    ]
  if (usesHostNetwork)
    return [
      danger,
      'Remove ',
      code('network_mode: host'),
      ' from the service. To keep the port, add the label ',
      consent,
      '.',
    ]
  const mapping = `${hostPort}:${containerPort}${suffix}`
  return [
    danger,
    `${kind === 'site' ? 'Traefik needs' : "The project's services need"} no published port. To close the port, write `,
    code(`127.0.0.1:${mapping}`),
    ' in ',
    code('ports'),
    ...(isOnEveryHost ? [', and remove the port from the label ', code(publishLabel)] : []),
    '. To keep the port public, write ',
    code(`0.0.0.0:${mapping}`),
    ". In an override file, list all of the service's ports after ",
    code('ports: !override'),
    '.',
  ]
}
