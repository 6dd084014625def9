/** The logins of one command: one for each URL. */
import { Engine } from 'rollcall-core/engine/engine'
import { accessTo, type HostAccess } from './host-access.ts'
import { SshConnections } from './ssh-connections.ts'

export class Logins {
  readonly #accesses = new Map<string, HostAccess>()
  /** The logins that have not had their turn to prompt. */
  readonly #firstAttempts: Promise<HostAccess>[] = []
  readonly #connections: SshConnections
  readonly #open: typeof accessTo

  /** @param keptIn the directory that lists the logins that stay open between commands */
  constructor(mayPrompt: boolean, open = accessTo, keptIn?: string) {
    this.#open = open
    this.#connections = new SshConnections(mayPrompt, keptIn)
  }

  /** Starts the login in the background. */
  to(url: string): HostAccess {
    const known = this.#accesses.get(url)
    if (known) return known
    const access = this.#open(url, this.#connections)
    this.#accesses.set(url, access)
    const done = () => access
    this.#firstAttempts.push(access.login().then(done, done))
    return access
  }

  engine(name: string, url: string): Engine {
    return new Engine(name, this.to(url).docker)
  }

  /** On a terminal, lets the refused logins prompt, one after the other. */
  async prompt(): Promise<void> {
    if (!this.#connections.mayPrompt) return
    for (const attempt of this.#firstAttempts.splice(0)) await (await attempt).prompt().catch(() => {})
  }

  close(): void {
    for (const access of this.#accesses.values()) access.close()
  }
}
