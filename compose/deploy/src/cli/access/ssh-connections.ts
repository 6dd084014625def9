/**
 * Keeps one ssh login for each destination, and renews the login when it ends. All hosts behind a jump host share the jump host's login,
 * because servers ban clients that connect or fail too often.
 */
import { hostTimeout } from '../../engine/host-timeout.ts'
import { hasOpenConnection, hasSecurityKey, sshConfiguration } from './ssh-configuration.ts'
import { isSilence, SshLogin, type SshTarget } from './ssh-login.ts'

/** How long a failed login counts, so that the steps of one command wait only once for a dead host. */
const failureLifetime = 3000
/** In seconds. Every command waits this long for a host that is down. */
const defaultConnectTimeout = 7
/** A ProxyJump without tokens such as %h: the earlier hosts of a chain, and the last host. */
const jumpChain = /^(?:([\w.@:[\],-]+),)?([\w.@:[\]-]+)$/

export class SshConnections {
  readonly mayPrompt: boolean
  readonly #connections = new Map<string, SshConnection>()
  isClosed = false

  constructor(mayPrompt: boolean) {
    this.mayPrompt = mayPrompt
  }

  /** @param jump empty, a destination, or a chain as in ProxyJump */
  to(destination: string, jump: string): SshConnection {
    const key = `${destination} ${jump}`
    const connection = this.#connections.get(key) ?? new SshConnection({ destination, jump }, this)
    this.#connections.set(key, connection)
    return connection
  }

  close(): void {
    this.isClosed = true
    for (const connection of this.#connections.values()) connection.close()
  }
}

/** A login that may succeed with a passphrase, a password, a touch or a confirmed host key. */
export class PromptRequired extends Error {}

class SshConnection {
  readonly #target: SshTarget
  readonly #all: SshConnections
  #attempt: Promise<SshLogin> | undefined
  #login: SshLogin | undefined
  #jumpHost: SshConnection | undefined
  #hasPrompted = false

  constructor(target: SshTarget, all: SshConnections) {
    this.#target = target
    this.#all = all
  }

  /** Returns the same promise until the login ends. */
  login(): Promise<SshLogin> {
    return this.#attempt ?? this.#start(false)
  }

  /** Repeats a login that requires a prompt. */
  async prompt(): Promise<void> {
    if (!((await this.#attempt?.catch((error) => error)) instanceof PromptRequired)) return
    await this.#jumpHost?.prompt().catch(() => {})
    this.#hasPrompted = true
    await this.#start(true)
  }

  close(): void {
    this.#login?.close()
  }

  #start(mayPrompt: boolean): Promise<SshLogin> {
    const forget = (): void => {
      this.#attempt = undefined
    }
    const onEnded = (message: string): void => {
      if (!isSilence(message)) return void forget()
      this.#attempt = Promise.reject(new Error(message))
      this.#attempt.catch(() => setTimeout(forget, failureLifetime).unref())
    }
    this.#attempt = this.#logIn(mayPrompt).then(
      (login) => {
        login.ended.then(onEnded)
        return login
      },
      (error) => {
        if (error instanceof PromptRequired) throw error
        // A refused login is not repeated.
        const isRefused = /Permission denied|Host key verification|authentication failures/.test(error.message)
        if (!isRefused) setTimeout(forget, failureLifetime).unref()
        throw isRefused && !mayPrompt ? new PromptRequired(error.message) : error
      },
    )
    return this.#attempt
  }

  async #logIn(mayPrompt: boolean): Promise<SshLogin> {
    const { destination } = this.#target
    const configuration = await sshConfiguration(destination)
    const { proxyjump = '', proxycommand, connecttimeout } = configuration
    const [, earlierJumps = '', last = ''] =
      jumpChain.exec((this.#target.jump || proxyjump).replaceAll('ssh://', '')) ?? []
    // ssh takes a port only in a URL, and an IPv6 address without brackets only outside a URL.
    const jump = /^[^:]*:\d+$|\]:\d+$/.test(last) ? `ssh://${last}` : last.replace(/[[\]]/g, '')
    this.#jumpHost = jump && !(await hasOpenConnection(jump)) ? this.#all.to(jump, earlierJumps) : undefined
    const jumpLogin = await this.#jumpHost?.login()
    // Without prompts, ssh does not ask for the touch that it waits for. A device also serves only one login at a time.
    if (this.#all.mayPrompt && !this.#hasPrompted && (await hasSecurityKey(configuration)))
      throw new PromptRequired('the security key requires a touch.')
    if (this.#all.isClosed) throw new Error('the connection is closed')
    // The timeout includes the authentication of the user's own proxy.
    const hasOwnProxy = !jump && (proxyjump || proxycommand)
    const connectTimeout = Number(connecttimeout) || (hasOwnProxy ? hostTimeout() / 1000 : defaultConnectTimeout)
    this.#login = new SshLogin({ destination, jump, jumpLogin, connectTimeout }, mayPrompt)
    await this.#login.ready
    return this.#login
  }
}
