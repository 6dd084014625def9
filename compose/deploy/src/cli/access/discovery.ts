/** Finds out how to reach a member for which the user has given no URL. Any host can choose its name and address, so neither is trusted. */
import { lookup } from 'node:dns/promises'
import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { networkInterfaces, userInfo } from 'node:os'
import { findAgent } from 'rollcall-core/engine/agent-container'
import type { Engine } from 'rollcall-core/engine/engine'
import { defaultSocket, parseSshUrl } from './host-access.ts'
import { isTunnelAddress, type Member } from './members.ts'
import { type KnownHost, pluginDirectory, type Settings } from './settings.ts'
import { sshConfiguration } from './ssh-configuration.ts'

/** This machine's engine. */
export function localUrl(environment: NodeJS.ProcessEnv): string {
  const { DOCKER_HOST: url = '' } = environment
  return url.startsWith('unix:///') && !url.includes(pluginDirectory(environment)) ? url : `unix://${defaultSocket}`
}

export const isOwnAddress = (address: string): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some((each) => each.address === address))

/** The address that ssh connects to directly. */
export async function publicAddressOf(url: string): Promise<string | undefined> {
  if (!url.startsWith('ssh://') || parseSshUrl(url).jump) return undefined
  const { hostname, proxyjump, proxycommand } = await sshConfiguration(parseSshUrl(url).destination)
  return proxyjump || proxycommand ? undefined : hostname
}

const isSshName = (name: string): boolean => /^[a-z\d][\w.-]*$/i.test(name)

/** Prefers this machine's socket, then an alias in the user's ssh configuration, then what resembles the URL that the user connected to. */
export async function guessUrl(member: Member, settings: Settings, local: string): Promise<string> {
  const { name, address } = member
  if (isOwnAddress(address) && existsSync(local.slice('unix://'.length))) return local
  const entry = parseSshUrl(settings.template ?? settings.entry)
  const isName = isSshName(name)
  const { hostname = name } = isName ? await sshConfiguration(name) : {}
  const isAlias = hostname.toLowerCase() !== name.toLowerCase()
  if (member.tunnel && !isAlias) return tunnelUrl(member, settings)
  const first = settings.hosts[0]?.name
  // After `connect host1.example.com`, host2 is host2.example.com.
  const sibling = isName && `${entry.host}.`.startsWith(`${first}.`) && name + entry.host.slice(first?.length)
  let host = isIP(address) === 6 ? `[${address}]` : address
  if (isAlias) host = name
  else if (sibling && (await lookup(sibling).catch(() => false))) host = sibling
  else if (!isIP(address) || address.includes('%')) throw new Error(`${JSON.stringify(address)} is not an IP address`)
  const userOf = async (destination: string) => (await sshConfiguration(destination)).user
  const hasOwnUser = (await userOf(parseSshUrl(`ssh://${host}`).destination)) !== userInfo().username
  const user = hasOwnUser || !entry.host ? '' : await userOf(entry.destination)
  return `ssh://${user ? `${user}@` : ''}${host}${entry.port && !isAlias ? `:${entry.port}` : ''}`
}

/** Reaches a member at its address in the private network. The connected host is the jump host, unless ssh has another way there. */
export async function tunnelUrl({ name, address }: Member, settings: Settings): Promise<string> {
  const entry = parseSshUrl(settings.template ?? settings.entry)
  const [ofAddress, ofName, ofEntry] = await Promise.all([
    sshConfiguration(address),
    isSshName(name) ? sshConfiguration(name) : undefined,
    entry.host ? sshConfiguration(entry.destination) : undefined,
  ])
  const { username } = userInfo()
  const user = [ofAddress, ofName, ofEntry].map((each) => each?.user).find((each) => each && each !== username)
  const url = `ssh://${user ? `${user}@` : ''}${address}`
  const proxyOf = (configuration: typeof ofEntry) => configuration?.proxyjump ?? configuration?.proxycommand
  // A proxy that the connected host shares, as under `Host *`, leads only to that host.
  const hasOwnProxy = proxyOf(ofAddress) !== undefined && proxyOf(ofAddress) !== proxyOf(ofEntry)
  const isInNetwork = !settings.entry.startsWith('ssh://') || (!entry.jump && isTunnelAddress(entry.host))
  if (hasOwnProxy || isInNetwork) return url
  // Unlike ssh's argument, the URL keeps the brackets around an IPv6 address.
  const [entryUrl = '', entryJump] = (settings.template ?? settings.entry).split('?jump=')
  return `${url}?jump=${entryJump ?? entryUrl.split('/')[2]}`
}

/** The node name of an engine's host. Without the agent's container, the host name is the best guess. */
export async function identify(engine: Engine): Promise<{ name: string; address?: string }> {
  return (await findAgent(engine)) ?? { name: (await engine.info()).Name }
}

export const isMember = (identity: { name: string; address?: string }, { name, address }: Member): boolean =>
  [identity.name, identity.name.split('.')[0]].includes(name) &&
  // IPv6 addresses have several spellings.
  (isIP(identity.address ?? '') !== 4 || identity.address === address)

/** An alias or a private address can lead to another machine, which must not receive the member's containers. */
export async function confirmedHost(member: Member, url: string, engine: Engine): Promise<KnownHost> {
  const [identity, publicAddress] = await Promise.all([identify(engine), publicAddressOf(url)])
  if (!isMember(identity, member))
    throw new Error(`${url} is another machine (${`${identity.name} ${identity.address ?? ''}`.trim()})`)
  return { name: member.name, url, memberAddress: member.address, ...(publicAddress && { publicAddress }) }
}
