/** Chooses the token that `connect` saves. docs/reference/docker-rollcall.md lists the cases in the same order. */
import type { Client } from 'registry/client'
import type { PersonGrant } from 'registry/people'
import { readToken } from 'rollcall-core/engine/agent-container'
import { PluginError } from 'rollcall-core/model/errors'
import { isLimited, mayDeploy, ownerOfToken, requestDeployToken, sharedTokenFile } from './deploy-token.ts'
import type { Logins } from './logins.ts'
import { registryThrough } from './registry-client.ts'
import type { KnownHost, Settings } from './settings.ts'
import { clientAsHost, refusalReason } from './token-issuer.ts'

interface TokenSearchOptions {
  environment: NodeJS.ProcessEnv
  logins: Logins
  /** The name of this machine's token. */
  laptop: string
  /** The host that the user connects to. */
  entry: KnownHost
}

interface TokenSources {
  formerToken: string | undefined
  /** Whether the hosts have tokens of their own. */
  isSecured: boolean
  /** Logs in to each host only when it is needed. */
  otherHosts: AsyncIterable<KnownHost>
}

/** Empty if the cluster needs no token, or if CONSUL_HTTP_TOKEN_FILE has the token. */
type SavedToken = Pick<Settings, 'token' | 'awaitsToken'>

export class TokenSearch {
  readonly #options: TokenSearchOptions
  /** Why each host has issued no token. */
  readonly #refusals = new Map<string, string>()

  constructor(options: TokenSearchOptions) {
    this.#options = options
  }

  /** @throws PluginError */
  async find({ formerToken, isSecured, otherHosts }: TokenSources): Promise<SavedToken> {
    const { environment, entry } = this.#options
    const { CONSUL_HTTP_TOKEN: token, CONSUL_HTTP_TOKEN_FILE: tokenFile } = environment
    const former = await this.#ifValid(formerToken)
    let grant: PersonGrant | undefined
    if (token || tokenFile) {
      const user = this.#clientWith(environment)
      grant = await this.#request(entry, async () => user)
      if (!grant && (await isLimited(user)) && (await mayDeploy(user))) return token ? { token } : {}
    } else if (former && (await this.#isMadeByUser(former))) return former
    if (isSecured) grant ??= await this.#requestAsHost(entry)
    if (grant && !grant.IsBorrowed) return savedToken(grant)
    if (former) return former
    if (grant) return savedToken(grant)
    const found = isSecured ? await this.#searchHosts(otherHosts) : undefined
    if (found) return found
    if (await mayDeploy(this.#clientWith({}))) return {}
    const reasons = [...this.#refusals].map(([name, reason]) => `${name}: ${reason}`).join('; ')
    const advice = 'Set CONSUL_HTTP_TOKEN to the management token, and run "docker rollcall connect" again'
    throw new PluginError(
      403,
      `the cluster is secured, and no host has given this machine a token${reasons ? ` (${reasons})` : `. ${advice}`}`,
    )
  }

  /** While the leader has the previous release, no host can issue a token. */
  async #searchHosts(otherHosts: AsyncIterable<KnownHost>): Promise<SavedToken | undefined> {
    const shared = await this.#sharedTokenOn(this.#options.entry)
    if (shared) return shared
    for await (const host of otherHosts) {
      const grant = await this.#requestAsHost(host)
      const found = grant ? savedToken(grant) : await this.#sharedTokenOn(host)
      if (found) return found
    }
    return undefined
  }

  async #sharedTokenOn({ name, url }: KnownHost): Promise<SavedToken | undefined> {
    const engine = this.#options.logins.engine(name, url)
    return this.#ifValid(await readToken(engine, sharedTokenFile).catch(() => undefined))
  }

  #requestAsHost(host: KnownHost): Promise<PersonGrant | undefined> {
    return this.#request(host, () => clientAsHost({}, this.#options.logins, host))
  }

  async #request({ name }: KnownHost, issuer: () => Promise<Client>): Promise<PersonGrant | undefined> {
    const { laptop, environment } = this.#options
    try {
      return await requestDeployToken(await issuer(), laptop, environment)
    } catch (error) {
      this.#refusals.set(name, refusalReason(error))
      return undefined
    }
  }

  async #ifValid(token: string | undefined): Promise<SavedToken | undefined> {
    return token && (await mayDeploy(this.#clientWith({ CONSUL_HTTP_TOKEN: token }))) ? { token } : undefined
  }

  #isMadeByUser({ token }: SavedToken): Promise<boolean> {
    return ownerOfToken(this.#clientWith({ CONSUL_HTTP_TOKEN: token })).then(
      (owner) => owner === undefined,
      () => false,
    )
  }

  #clientWith(variables: NodeJS.ProcessEnv): Client {
    const { logins, entry } = this.#options
    return registryThrough([{ name: entry.name, access: logins.to(entry.url) }], variables)
  }
}

const savedToken = ({ SecretID, IsBorrowed }: PersonGrant): SavedToken =>
  IsBorrowed ? { awaitsToken: true } : { token: SecretID }
