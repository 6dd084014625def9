/** `docker rollcall connect`: saves the settings for a cluster, checks every host, and creates the context. `disconnect` undoes that. */

import { lookup } from 'node:dns/promises'
import { existsSync, rmSync } from 'node:fs'
import { hostname as ownName } from 'node:os'
import { print, printError } from 'registrator/print'
import { during } from 'rollcall-core/engine/activities'
import { findAgent } from 'rollcall-core/engine/agent-container'
import { messageOf } from 'rollcall-core/model/errors'
import { hostsAndWitnesses, isWitnessName } from '../../engine/cluster.ts'
import { UsageError } from '../command-line.ts'
import { createContext, linkPlugin, removeContext } from './context.ts'
import { isOwnAddress, localUrl } from './discovery.ts'
import { enroll } from './enrollment.ts'
import { parseSshUrl } from './host-access.ts'
import { endKeptLogins } from './kept-logins.ts'
import { type KeyChoice, takeKeyFiles, useKeyFiles, withKeyFiles } from './key-files.ts'
import type { Logins } from './logins.ts'
import { openCluster } from './open-cluster.ts'
import { engineUrl, parseHosts, pluginDirectory, readSettings, type Settings } from './settings.ts'
import { sshConfiguration } from './ssh-configuration.ts'
import { findIssuer } from './token-issuer.ts'

interface ConnectRequest {
  /** The URL of any host of the cluster. Default: the saved cluster, the cluster of this host, or the first of `hosts`. */
  destination: string | undefined
  /** The members whose URLs the user has chosen. */
  hosts: Settings['hosts']
  keyFiles: KeyChoice
  createsContext: boolean
}

export const connect = async (variables: NodeJS.ProcessEnv, logins: Logins, args: string[]): Promise<number> =>
  connectCluster(variables, logins, parseConnectArguments(args, variables))

/** Closes the logins. @returns the exit status, which is 1 if a host is unreachable */
export async function connectCluster(
  variables: NodeJS.ProcessEnv,
  logins: Logins,
  request: ConnectRequest,
): Promise<number> {
  const environment = { ...variables, ROLLCALL_ENGINES: '' }
  useKeyFiles(request.keyFiles)
  try {
    await enroll(environment, logins, withKeyFiles(environment, await choicesOf(environment, logins, request)))
    // The check uses the saved token, as later commands do.
    const cluster = await openCluster({ ...environment, CONSUL_HTTP_TOKEN: '' }, logins)
    const groups = hostsAndWitnesses(cluster)
    const reachable = (await Promise.all(groups.map((hosts) => hosts.reachable()))).flat()
    const all = groups.flatMap((hosts) => hosts.all)
    const saved = readSettings(environment)?.hosts
    const width = Math.max(...all.map(({ name }) => name.length))
    for (const hosts of groups)
      for (const host of hosts.all) {
        const url = saved?.find(({ name }) => name === host.name)?.url
        const role = isWitnessName(cluster, host.name) ? '  (witness)' : ''
        print(hosts.failureOf(host)?.message ?? `${host.name.padEnd(width)}  ${url}${role}`)
      }
    cluster.close()
    print(`Connected to ${reachable.length} of ${all.length} hosts.`)
    await linkPlugin(environment)
    print('To deploy a project, run: docker rollcall compose up -d')
    if (request.createsContext) print(await createContext(environment))
    if (variables.ROLLCALL_ENGINES) printError('Warning: ROLLCALL_ENGINES is set, and overrides these settings.')
    return reachable.length === all.length ? 0 : 1
  } finally {
    logins.close()
  }
}

export async function disconnect(environment: NodeJS.ProcessEnv, logins: Logins): Promise<number> {
  if (!existsSync(pluginDirectory(environment))) return 0
  await revokeOwnToken(environment, logins)
  await removeContext(environment)
  endKeptLogins(pluginDirectory(environment))
  rmSync(pluginDirectory(environment), { recursive: true })
  print('Removed the settings and the context of "docker rollcall".')
  return 0
}

/** The cluster may be gone, so a failure is only a warning. */
async function revokeOwnToken(environment: NodeJS.ProcessEnv, logins: Logins): Promise<void> {
  const { token, laptop, hosts = [] } = intactSettings(environment) ?? {}
  if (!token || !laptop) return
  try {
    const { registry, people } = await during('Revoking the token', () => findIssuer(environment, logins, hosts))
    if (!people.some(({ Name }) => Name === laptop)) return
    await registry.people.revoke(laptop)
    print(`Revoked the token of ${laptop}.`)
  } catch (error) {
    printError(
      `Warning: the token of this machine stays valid: ${messageOf(error)}. If the cluster still exists, run "docker rollcall access revoke ${laptop}" on a connected machine.`,
    )
  } finally {
    logins.close()
  }
}

/** Undefined for a damaged file, which the command replaces or deletes. */
function intactSettings(environment: NodeJS.ProcessEnv): Settings | undefined {
  try {
    return readSettings(environment)
  } catch {
    return undefined
  }
}

/** The settings for this request. The saved token is sent only to a host in the saved settings. */
export async function choicesOf(
  environment: NodeJS.ProcessEnv,
  logins: Logins,
  { destination, hosts }: ConnectRequest,
): Promise<Settings> {
  const former = intactSettings(environment)
  const withToken = async ({ token: _token, ...given }: Settings): Promise<Settings> => {
    const choices = { ...given, ...(former?.laptop && { laptop: former.laptop }) }
    if (!former?.token) return choices
    const known = await Promise.all(former.hosts.map(({ url }) => endpointOf(url)))
    return known.includes(await endpointOf(choices.entry)) ? { ...choices, token: former.token } : choices
  }
  const local = localUrl(environment)
  const hasLocalAgent = () => findAgent(logins.engine('', local)).catch(() => undefined)
  let entry = destination
  if (entry && (await isThisMachine(entry)) && (await hasLocalAgent())) {
    return withToken({ entry: local, template: entry, hosts })
  }
  if (!entry && former) {
    const [first] = former.hosts
    const kept = former.hosts.filter((host) => !host.memberAddress && !hosts.some(({ name }) => name === host.name))
    const replaced = hosts.find(({ name, url }) => name === first?.name && url !== 'none')
    return withToken({ ...former, entry: replaced?.url ?? former.entry, hosts: [...kept, ...hosts] })
  }
  if (!entry && !(await hasLocalAgent())) entry = hosts.find(({ url }) => url !== 'none')?.url
  return withToken({ entry: entry ?? local, hosts })
}

/** Equal for URLs that differ only in the user or in an alias. Member names prove nothing, because two clusters can have the same names. */
async function endpointOf(url: string): Promise<string> {
  if (!url.startsWith('ssh://')) return url
  const { destination, jump } = parseSshUrl(url)
  const { hostname = destination, port, hostkeyalias, proxyjump, proxycommand } = await sshConfiguration(destination)
  return JSON.stringify([hostname, port, hostkeyalias, jump || proxyjump || proxycommand])
}

export function parseConnectArguments(args: readonly string[], environment: NodeJS.ProcessEnv): ConnectRequest {
  const { choice: keyFiles, rest } = takeKeyFiles(args, environment)
  const words = rest.filter((word) => word !== '--no-context')
  const option = words.find((word) => word.startsWith('-'))
  if (option) throw new UsageError(`unknown option "${option}"`)
  const [first, second] = words.filter((word) => !word.includes('='))
  if (second || first === 'none') throw new UsageError('connect takes one host, and learns the other hosts from it')
  try {
    const hosts = parseHosts(words.filter((word) => word.includes('=')))
    return { destination: first && engineUrl(first), hosts, keyFiles, createsContext: !rest.includes('--no-context') }
  } catch (error) {
    throw new UsageError(messageOf(error))
  }
}

/** Another port of this machine usually leads to a virtual machine. */
async function isThisMachine(url: string): Promise<boolean> {
  if (!url.startsWith('ssh://')) return false
  const { hostname, port, proxyjump, proxycommand } = await sshConfiguration(parseSshUrl(url).destination)
  if (!hostname || port !== '22' || proxyjump || proxycommand) return false
  if (hostname === ownName().toLowerCase()) return true
  const { address } = await lookup(hostname).catch(() => ({ address: '' }))
  return address.startsWith('127.') || isOwnAddress(address)
}
