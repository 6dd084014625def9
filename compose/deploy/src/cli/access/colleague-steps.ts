/** Tells how a colleague without SSH access reaches the web UI. The token only ever travels over TLS, or inside WireGuard. */
import { isIP } from 'node:net'
import { isPublicAddress } from 'registry/ip'
import { findAgent } from 'rollcall-core/engine/agent-container'
import type { Logins } from './logins.ts'
import { readMembers } from './members.ts'
import type { TokenIssuer } from './token-issuer.ts'

interface ColleagueRoute {
  /** The address that the agent advertises, and that its certificate therefore names. */
  address: string
  port: string
  isInTunnel: boolean
  /** The certificate of the cluster's CA. Empty if the user has configured TLS by hand. */
  authority: string
}

export async function colleagueRoute({ host, registry }: TokenIssuer, logins: Logins): Promise<ColleagueRoute> {
  const engine = logins.engine(host.name, host.url)
  const agent = await findAgent(engine)
  const container = agent && (await engine.containers.find(agent.id))
  const member = (await readMembers(registry)).find(({ name }) => name === host.name)
  return {
    address: member?.address ?? host.name,
    port: container?.HostConfig.PortBindings?.['8501/tcp']?.[0]?.HostPort ?? '8501',
    isInTunnel: member?.tunnel !== undefined,
    authority: (await registry.security.status()).Authority.trim(),
  }
}

export function colleagueText(name: string, token: string, route: ColleagueRoute): string {
  const { address, port, authority } = route
  const url = `https://${isIP(address) === 6 ? `[${address}]` : address}:${port}`
  const paragraphs = [
    `${name} can now see the status and the web UI. The token is not shown again.`,
    `Token: ${token}`,
    authority && `Certificate of the cluster's CA:\n${authority}`,
    reachText(route),
    `Send the token and the certificate over a private channel. The colleague then:
  1. Saves the certificate as ca.pem, and lets the browser trust that CA.
  2. Opens ${url}/ui/, and signs in with the token.
  3. For the status in a terminal, installs Rollcall's npm package, sets CONSUL_HTTP_TOKEN to the token, and runs:
     registry status -http-addr=${url} -ca-file=ca.pem`,
  ]
  return paragraphs.filter(Boolean).join('\n\n')
}

function reachText({ address, isInTunnel }: ColleagueRoute): string {
  const device = 'run "registry network add-device NAME" on a host'
  const warning = 'Such a device also reaches your containers in the private network.'
  if (isInTunnel)
    return `${address} is inside the private network. To add the colleague's machine as a device,\n${device}.\n${warning}`
  const first = isPublicAddress(address)
    ? `The hosts refuse public addresses that you have not allowed. Run "docker rollcall init" again with
--allow-from CIDR, and list the colleague's address together with the addresses that you allow already.`
    : `${address} is a private address, so the colleague must be in that network, such as through your VPN.`
  return `${first}
Alternatively, ${device}, which prints another address for the web UI.
${warning}`
}
