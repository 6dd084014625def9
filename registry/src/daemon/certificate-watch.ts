/**
 * Polls the certificates of this agent: loads new ones when their files change, and warns long before one expires. An
 * operator who renews them need not think of a reload.
 */
import { statSync } from 'node:fs'
import type { Log } from '../io/io.ts'
import type { Millis } from '../model.ts'
import type { AgentTls } from './agent-tls.ts'

const lookEvery: Millis = 10_000
const day: Millis = 86_400_000
const warnEvery = day
/** Warn this long before expiry; a short-lived certificate gets a third of its lifetime instead. */
const warnBefore = 28 * day

export class CertificateWatch {
  readonly #tls: AgentTls
  readonly #log: Log
  readonly #wall: () => Millis
  readonly #timer: NodeJS.Timeout
  /** The times and sizes of the files that were last read, or could not be used. */
  #known: string
  #seen: string
  /** The time of the last warning, by fingerprint. */
  readonly #warned = new Map<string, Millis>()

  constructor(tls: AgentTls, log: Log, wall: () => Millis = Date.now) {
    this.#tls = tls
    this.#log = log
    this.#wall = wall
    this.#known = this.#state()
    this.#seen = this.#known
    this.#timer = setInterval(() => this.look(), lookEvery).unref()
  }

  close(): void {
    clearInterval(this.#timer)
  }

  look(): void {
    this.#readChanges()
    this.#warnOfEnds()
  }

  /** Reads changed files once two polls find them the same: certificate and key are seldom replaced together. */
  #readChanges(): void {
    const now = this.#state()
    const settled = now === this.#seen
    this.#seen = now
    if (!settled || now === this.#known) return
    this.#known = now
    const { https, rpc } = this.#tls
    try {
      this.#tls.prepareReload()()
      // A reload may have read the files already.
      if (this.#tls.https === https && this.#tls.rpc === rpc) return
      this.#log('info', 'agent', 'reloaded the changed certificate files; new connections use the new certificates')
    } catch (error) {
      const reason = (error as Error).message
      this.#log(
        'error',
        'agent',
        `could not load the changed certificate files, so the previous certificates remain in use: ${reason}`,
      )
    }
  }

  #warnOfEnds(): void {
    const now = this.#wall()
    for (const { file, facts } of this.#tls.certificates()) {
      const { notBefore, notAfter, fingerprint, subject } = facts
      const isNear = notAfter - now < Math.min(warnBefore, (notAfter - notBefore) / 3)
      if (!isNear || now - (this.#warned.get(fingerprint) ?? Number.NEGATIVE_INFINITY) < warnEvery) continue
      this.#warned.set(fingerprint, now)
      const days = Math.floor((notAfter - now) / day)
      const when =
        days < 0
          ? 'has expired'
          : days === 0
            ? 'expires within a day'
            : days === 1
              ? 'expires in 1 day'
              : `expires in ${days} days`
      const remedy =
        file === undefined
          ? 'the cluster should have renewed it automatically'
          : 'replace the certificate files, and the agent reloads them automatically'
      this.#log('warn', 'agent', `this agent's certificate ${when}; ${remedy}`, {
        subject,
        end: new Date(notAfter).toISOString(),
        ...(file === undefined ? {} : { file }),
      })
    }
  }

  /** Times and sizes of the files. */
  #state(): string {
    return this.#tls.files().map(stateOf).join()
  }
}

function stateOf(path: string): string {
  try {
    const { ino, mtimeMs, size } = statSync(path)
    return `${ino} ${mtimeMs} ${size}`
  } catch {
    return 'none'
  }
}
