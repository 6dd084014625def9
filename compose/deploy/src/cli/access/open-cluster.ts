/** Connects to the cluster that the user's settings or variables name. The list of hosts always comes from the registry. */
import { printError } from 'registrator/print'
import { tokenSource } from 'registry/connect'
import { findAgent } from 'rollcall-core/engine/agent-container'
import { Engine } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, messageOf, PluginError } from 'rollcall-core/model/errors'
import type { Cluster } from '../../engine/cluster.ts'
import { systemNetwork } from '../sites/system-network.ts'
import { newLaptopName, requestDeployToken } from './deploy-token.ts'
import { confirmedHost, guessUrl, localUrl, tunnelUrl } from './discovery.ts'
import { enroll } from './enrollment.ts'
import { Logins } from './logins.ts'
import { currentMembers, type Member, splitByRole } from './members.ts'
import {
  type AgentAccess,
  type AgentHost,
  registryAt,
  registryThrough,
  sendThrough,
  sendTo,
} from './registry-client.ts'
import { type KnownHost, parseEngines, readSettings, type Settings, writeSettings } from './settings.ts'
import { findIssuer } from './token-issuer.ts'

export interface OpenedCluster extends Cluster {
  /** Whether hosts have joined, left or been abandoned since the cluster was opened. */
  isOutdated(): Promise<boolean>
  /** The agent behind `registry`, for requests outside its API. */
  agent(): AgentAccess
}

/** Abandoned hosts count as having left, unless `keepsAbandoned` is set. */
export async function openCluster(
  environment: NodeJS.ProcessEnv,
  logins = new Logins(false),
  keepsAbandoned = false,
): Promise<OpenedCluster> {
  try {
    const { ROLLCALL_ENGINES: engines } = environment
    if (engines) return await assemble(environment, logins, parseEngines(engines), undefined, keepsAbandoned)
    const settings = readSettings(environment) ?? (await enrollLocally(environment, logins))
    return await assemble(environment, logins, settings.hosts, settings, keepsAbandoned)
  } catch (error) {
    logins.close()
    throw error
  }
}

async function enrollLocally(environment: NodeJS.ProcessEnv, logins: Logins): Promise<Settings> {
  const url = localUrl(environment)
  if (!(await findAgent(logins.engine('this host', url)).catch(() => undefined)))
    throw new PluginError(
      400,
      'not connected to a cluster. Run "docker rollcall connect USER@HOST" with any of its hosts',
    )
  return enroll(environment, logins, { entry: url, hosts: [] })
}

/** @param settings undefined with ROLLCALL_ENGINES, which has to name every host */
async function assemble(
  environment: NodeJS.ProcessEnv,
  logins: Logins,
  known: readonly KnownHost[],
  settings: Settings | undefined,
  keepsAbandoned: boolean,
): Promise<OpenedCluster> {
  const agents: AgentHost[] = known.flatMap(({ name, url }) => (url === 'none' ? [] : { name, access: logins.to(url) }))
  await logins.prompt()
  const hasAddress = !settings && environment.CONSUL_HTTP_ADDR
  const savedToken = settings?.awaitsToken ? await awaitedToken(environment, logins, settings) : settings?.token
  const credentials = { ...environment, CONSUL_HTTP_TOKEN: environment.CONSUL_HTTP_TOKEN || savedToken }
  const send = sendThrough(agents)
  const registry = hasAddress ? registryAt(environment) : registryThrough(agents, credentials, send)
  const members = await currentMembers(registry, keepsAbandoned).catch((error) => {
    const usesSavedToken = savedToken && !environment.CONSUL_HTTP_TOKEN && !environment.CONSUL_HTTP_TOKEN_FILE
    if (!usesSavedToken || error.status !== 403) throw error
    throw new PluginError(
      403,
      'the cluster refuses the token of this machine, which was revoked, has expired, or has ended with a rotation. To get a new token, run "docker rollcall connect"',
    )
  })

  const entryOf = ({ name, address }: Member) =>
    known.find((host) => host.name === name && (host.memberAddress ?? address) === address)
  // Placement prefers earlier hosts. The settings list the discovered hosts in the order in which they happened to respond.
  const chosen = known.filter(({ memberAddress }, index) => index === 0 || !memberAddress)
  const rank = ({ name }: Member) => chosen.findIndex((host) => host.name === name) + 1 || chosen.length + 1
  const ordered = members.toSorted((a, b) => rank(a) - rank(b))

  /** Saves run one at a time, because each reads the settings first. */
  let lastSave: Promise<void> = Promise.resolve()

  /** A member that joined after `connect`. The settings remember its URL when the URL has led to that member. */
  async function newHost(member: Member, saved: Settings): Promise<Host> {
    const { name, release } = member
    const address = shownAddress(member)
    const [, jump] = member.tunnel ? (await tunnelUrl(member, saved)).split('?') : []
    const example = jump ? `${name}='USER@${member.address}?${jump}'` : `${name}=USER@HOST`
    const explained = (error: unknown) =>
      new Error(
        `${messageOf(error instanceof HostUnreachable ? error.cause : error)}. To reach it another way, run "docker rollcall connect ${example}"; if it has no Docker, use ${name}=none`,
      )
    const url = await guessUrl(member, saved, localUrl(environment)).catch(explained)
    if (typeof url !== 'string') return { name, release, address, engine: new Engine(name, () => Promise.reject(url)) }
    const access = logins.to(url)
    let confirmation: Promise<void> | undefined
    const confirm = async () => {
      const entry = await confirmedHost(member, url, logins.engine(name, url))
      host.address = entry.publicAddress ?? address
      agents.push({ name, access })
      lastSave = lastSave.then(() => remember(environment, saved, entry, members))
      await lastSave
    }
    const dial = async () => {
      confirmation ??= confirm().catch((error) => {
        confirmation = undefined
        throw explained(error)
      })
      await confirmation
      return access.docker()
    }
    const host = { name, release, address, engine: new Engine(name, dial) }
    return host
  }

  const all = ordered.map((member): Host | Promise<Host> | [] => {
    const { name, release } = member
    const address = shownAddress(member)
    const entry = entryOf(member)
    if (entry?.url === 'none') return []
    if (entry) return { name, release, address: entry.publicAddress ?? address, engine: logins.engine(name, entry.url) }
    if (settings) return newHost(member, settings)
    const message = `ROLLCALL_ENGINES does not list it. Add ${name}=ssh://USER@${address}${member.tunnel && !member.tunnel.publicAddress ? '?jump=USER@HOST' : ''}, or ${name}=none if it has no Docker`
    return { name, release, address, engine: new Engine(name, () => Promise.reject(new Error(message))) }
  })
  const { hosts, witnesses } = splitByRole((await Promise.all(all)).flat(), members)
  await logins.prompt()
  return {
    hosts,
    witnesses,
    registry,
    agent: () => ({ send: hasAddress ? sendTo(environment) : send, token: tokenSource({}, credentials)() }),
    visitorNetwork: systemNetwork(environment),
    log: printError,
    isOutdated: async () => JSON.stringify(await currentMembers(registry, keepsAbandoned)) !== JSON.stringify(members),
    close: () => {
      hosts.close()
      witnesses.close()
      logins.close()
    },
  }
}

/** Saves the token as soon as the cluster has a leader again. */
async function awaitedToken(environment: NodeJS.ProcessEnv, logins: Logins, settings: Settings): Promise<string> {
  const { awaitsToken: _awaitsToken, laptop = newLaptopName(), ...rest } = settings
  const { registry } = await findIssuer(environment, logins, settings.hosts)
  const { SecretID: token, IsBorrowed } = await requestDeployToken(registry, laptop, environment)
  if (!IsBorrowed) await writeSettings(environment, { ...rest, laptop, token })
  return token
}

const shownAddress = ({ address, tunnel }: Member): string => tunnel?.publicAddress ?? address

async function remember(
  environment: NodeJS.ProcessEnv,
  opened: Settings,
  entry: KnownHost,
  members: readonly Member[],
): Promise<void> {
  try {
    const settings = readSettings(environment)
    // The user may have connected to another cluster in the meantime.
    if (settings?.entry !== opened.entry) return
    const index = settings.hosts.findIndex(({ name }) => name === entry.name)
    settings.hosts[index < 0 ? settings.hosts.length : index] = entry
    settings.hosts = settings.hosts.filter(
      (host) => !host.memberAddress || members.some(({ name }) => name === host.name),
    )
    await writeSettings(environment, settings)
  } catch {
    // With a read-only directory, the next command finds the host again.
  }
}
