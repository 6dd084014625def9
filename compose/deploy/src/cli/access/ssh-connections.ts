/**
 * Keeps one ssh login for each destination, and renews the login when it ends. All hosts behind a jump host share the jump host's login,
 * because servers ban clients that connect or fail too often.
 */

import { printError } from 'registrator/print'
import { display, lendTerminal } from 'rollcall-core/engine/activities'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import { messageOf } from 'rollcall-core/model/errors'
import { isKeyRefusal, keyAttempts, withKeyAdvice } from 'rollcall-installer/remote/ssh-keys'
import { keepLogin, linkOf, takeLogin } from './kept-logins.ts'
import { keyFilesOf } from './key-files.ts'
import { hasOpenConnection, hasSecurityKey, loginConfiguration } from './ssh-configuration.ts'
import { SshLogin, type SshTarget } from './ssh-login.ts'
import { isSilence } from './ssh-process.ts'

/** How long a failed login counts, so that the steps of one command wait only once for a dead host. */
const failureLifetime = 3000
const noticeDelay = 1500
/** In seconds. Every command waits this long for a host that is down. */
const defaultConnectTimeout = 7
/** A ProxyJump without tokens such as %h: the earlier hosts of a chain, and the last host. */
const jumpChain = /^(?:([\w.@:[\],-]+),)?([\w.@:[\]-]+)$/

export class SshConnections {
  readonly mayPrompt: boolean
  /** The directory that lists the logins that stay open between commands. */
  readonly keptIn: string | undefined
  readonly #connections = new Map<string, SshConnection>()
  isClosed = false

  constructor(mayPrompt: boolean, keptIn?: string) {
    this.keptIn = keptIn
    this.mayPrompt = mayPrompt
  }

  /** @param jump empty, a destination, or a chain as in ProxyJump */
  to(destination: string, jump: string): SshConnection {
    const key = `${destination} ${jump}`
    return this.#connections.getOrInsertComputed(key, () => new SshConnection({ destination, jump }, this))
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
  #isAnnounced = false
  #hasPrompted = false
  /** Set while the login works. Returns whether the login stays open. */
  #keep: (() => boolean) | undefined

  constructor(target: SshTarget, all: SshConnections) {
    this.#target = target
    this.#all = all
  }

  get mayStayOpen(): boolean {
    return this.#keep !== undefined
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
    const login = this.#login
    this.#login = undefined
    if (this.#keep?.()) login?.detach()
    else login?.close()
    this.#keep = undefined
  }

  #start(mayPrompt: boolean): Promise<SshLogin> {
    const forget = (): void => {
      this.#attempt = undefined
    }
    const onEnded = (message: string): void => {
      this.#keep = undefined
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
    const [configuration, persistence] = await loginConfiguration(destination)
    const { proxyjump = '', proxycommand, connecttimeout } = configuration
    const [, earlierJumps = '', last = ''] =
      jumpChain.exec((this.#target.jump || proxyjump).replaceAll('ssh://', '')) ?? []
    // ssh takes a port only in a URL, and an IPv6 address without brackets only outside a URL.
    const jump = /^[^:]*:\d+$|\]:\d+$/.test(last) ? `ssh://${last}` : last.replace(/[[\]]/g, '')
    this.#jumpHost = jump && !(await hasOpenConnection(jump)) ? this.#all.to(jump, earlierJumps) : undefined
    const jumpLogin = await this.#jumpHost?.login()
    // The timeout includes the authentication of the user's own proxy.
    const hasOwnProxy = !jump && (proxyjump || proxycommand)
    const connectTimeout = Number(connecttimeout) || (hasOwnProxy ? hostTimeout() / 1000 : defaultConnectTimeout)
    const route = { destination, jump, jumpLogin, connectTimeout }
    const { keptIn } = this.#all
    const identity = [configuration, jump, jumpLogin?.directory, hostTimeout(), process.env.SSH_AUTH_SOCK]
    const linkFor = (keyOptions: string[]): string | undefined =>
      keptIn && persistence > 0 ? linkOf(keptIn, [...identity, ...keyOptions]) : undefined
    const use = async (keyOptions: string[], keptDirectory?: string): Promise<SshLogin> => {
      const login = new SshLogin({ ...route, keyOptions }, mayPrompt && !keptDirectory, keptDirectory)
      this.#login = login
      await login.ready
      const link = linkFor(keyOptions)
      if (link) this.#keep = () => !login.hasFailedToReachDocker && keepLogin(link, login.directory, persistence)
      return login
    }
    const keyFiles = keyFilesOf(process.env)
    const attempts = keyAttempts(keyFiles.usable)
    for (const keyOptions of attempts) {
      const link = linkFor(keyOptions)
      const directory = link && !this.#all.isClosed && takeLogin(link)
      const kept = directory && (await use(keyOptions, directory).catch(() => this.close()))
      if (kept) return kept
    }
    // Without prompts, ssh does not ask for the touch that it waits for. A device also serves only one login at a time.
    if (this.#all.mayPrompt && !this.#hasPrompted && (await hasSecurityKey(configuration, keyFiles.usable)))
      throw new PromptRequired('the security key requires a touch.')
    if (this.#all.isClosed) throw new Error('the connection is closed')
    // A proxy command or an agent can prompt in any login, so an ordinary line replaces the status line.
    const notice =
      display.onEnd && !mayPrompt && !this.#isAnnounced
        ? setTimeout(() => printError(`Connecting to ${destination}`), noticeDelay)
        : undefined
    const tryKeys = async (): Promise<SshLogin> => {
      let reason = ''
      for (const keyOptions of attempts) {
        try {
          return await use(keyOptions)
        } catch (error) {
          reason = messageOf(error)
          if (!isKeyRefusal(reason) || this.#all.isClosed) throw error
        }
      }
      throw new Error(withKeyAdvice(reason, keyFiles))
    }
    const logIn = (): Promise<SshLogin> => tryKeys().finally(() => clearTimeout(notice))
    // A host that is down is tried again and again.
    const mayUseTerminal = mayPrompt || !this.#isAnnounced
    this.#isAnnounced = true
    return mayUseTerminal ? lendTerminal('exclusive', logIn) : logIn()
  }
}
