/** Makes the settings for a cluster from one of its hosts: finds out which member that host is, and obtains a token. */
import { readToken } from 'rollcall-core/engine/agent-container'
import { PluginError } from 'rollcall-core/model/errors'
import { newLaptopName } from './deploy-token.ts'
import { confirmedHost, guessUrl, identify, isMember, localUrl, publicAddressOf } from './discovery.ts'
import type { Logins } from './logins.ts'
import { readMembers } from './members.ts'
import { registryThrough } from './registry-client.ts'
import { type KnownHost, type Settings, writeSettings } from './settings.ts'
import { TokenSearch } from './token-search.ts'

/** Saves the settings. @param given the user's choices, and the former token */
export async function enroll(environment: NodeJS.ProcessEnv, logins: Logins, given: Settings): Promise<Settings> {
  const { entry } = given
  const named = given.hosts.find(({ url }) => url === entry)
  const label = named?.name ?? (entry.startsWith('unix:') ? 'this host' : entry.slice('ssh://'.length))
  const engine = logins.engine(label, entry)
  await logins.prompt()
  const identity = await identify(engine)
  const clientWith = (variables: NodeJS.ProcessEnv) =>
    registryThrough([{ name: label, access: logins.to(entry) }], variables)
  const clientOf = (token: string | undefined) => clientWith({ CONSUL_HTTP_TOKEN: token })

  // Every host of a secured cluster has a token that reads the catalog.
  const hostToken = await readToken(engine, 'security/tokens/distributed_client')
  const hasOwnToken = environment.CONSUL_HTTP_TOKEN || environment.CONSUL_HTTP_TOKEN_FILE
  const members = await readMembers(hasOwnToken ? clientWith(environment) : clientOf(hostToken ?? given.token))
  const self = members.find((member) => (named ? member.name === named.name : isMember(identity, member)))
  const stranger = given.hosts.find((host) => !members.some(({ name }) => name === host.name))
  if (!self || stranger) {
    const advice = stranger ? '' : `. Name the member: docker rollcall connect NAME=${entry}`
    const names = members.map(({ name }) => name).join(', ')
    throw new PluginError(404, `${(stranger ?? identity).name} is not among the cluster's members (${names})${advice}`)
  }
  const others = given.hosts.filter(({ name }) => name !== self.name)
  const { token: formerToken, laptop = newLaptopName(), awaitsToken: _awaitsToken, ...choices } = given
  const settings: Settings = { ...choices, laptop, hosts: [{ name: self.name, url: entry }, ...others] }
  for (const host of settings.hosts) {
    const publicAddress = await publicAddressOf(host.url)
    if (publicAddress) host.publicAddress = publicAddress
  }

  /** The other members, as far as they can be reached. */
  async function* otherHosts(): AsyncIterable<KnownHost> {
    for (const member of members.filter((each) => each !== self)) {
      try {
        const chosen = others.find(({ name }) => name === member.name)?.url
        if (chosen === 'none') continue
        const url = chosen ?? (await guessUrl(member, settings, localUrl(environment)))
        const other = logins.engine(member.name, url)
        await logins.prompt()
        if (!chosen) await confirmedHost(member, url, other)
        yield { name: member.name, url }
      } catch {
        // The check of all hosts reports this host.
      }
    }
  }

  const search = new TokenSearch({ environment, logins, laptop, entry: { name: self.name, url: entry } })
  const found = await search.find({ formerToken, isSecured: hostToken !== undefined, otherHosts: otherHosts() })
  Object.assign(settings, found)
  await writeSettings(environment, settings)
  return settings
}
