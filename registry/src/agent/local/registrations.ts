/**
 * Registrations as the HTTP API sees them: saved on this node's disk, then written to the catalog, then answered. So a
 * client that registers a service and then reads the catalog finds it, as with Consul. Without a leader, or when the log
 * is slow, the answer does not wait for the catalog: anti-entropy retries until the catalog has what the disk has.
 */
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { CheckId, CheckStatus, ServiceDefinition, ServiceId } from '../../model.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { LocalApi, LocalCheck, LocalService } from '../agent-api.ts'
import type { AntiEntropy } from './anti-entropy.ts'
import type { LocalState } from './local-state.ts'

export class Registrations implements LocalApi {
  readonly #state: LocalState
  readonly #antiEntropy: AntiEntropy
  readonly #acl: Pick<AccessControl, 'ownKey'>
  /** The pending catalog writes of reported check statuses, by check. */
  readonly #statusSyncs = new Map<CheckId, Promise<void>>()

  constructor(state: LocalState, antiEntropy: AntiEntropy, acl: Pick<AccessControl, 'ownKey'>) {
    this.#state = state
    this.#antiEntropy = antiEntropy
    this.#acl = acl
  }

  async registerService(
    service: ServiceDefinition,
    checks: CheckDefinition[],
    replaceChecks: boolean,
    cause?: string,
    tokenKey?: string,
  ): Promise<void> {
    // The catalog write of a new service does not wait for the disk: both are under way at the same time.
    const start = () => this.#antiEntropy.start()
    await this.#state.registerService(service, checks, replaceChecks, cause, this.#kept(tokenKey), start)
    await this.#antiEntropy.sync()
  }

  async deregisterService(id: ServiceId, cause?: string, tokenKey?: string): Promise<void> {
    await this.#state.deregisterService(id, cause, this.#kept(tokenKey))
    await this.#antiEntropy.sync()
  }

  async registerCheck(check: CheckDefinition, tokenKey?: string): Promise<void> {
    await this.#state.registerCheck(check, this.#kept(tokenKey))
    await this.#antiEntropy.sync()
  }

  async deregisterCheck(id: CheckId, cause?: string, tokenKey?: string): Promise<void> {
    await this.#state.deregisterCheck(id, cause, this.#kept(tokenKey))
    await this.#antiEntropy.sync()
  }

  /** Clients report every few seconds. A report that repeats the status starts no comparison with the catalog. */
  async updateTtl(id: CheckId, status: CheckStatus, output: string, cause?: string): Promise<void> {
    const before = this.#state.check(id)?.status
    await this.#state.updateTtl(id, status, output, cause)
    if (status === before) return this.#statusSyncs.get(id)
    const sync = this.#antiEntropy.sync()
    this.#statusSyncs.set(id, sync)
    await sync
    if (this.#statusSyncs.get(id) === sync) this.#statusSyncs.delete(id)
  }

  services(): LocalService[] {
    return this.#state.services()
  }

  checks(): LocalCheck[] {
    return this.#state.checks()
  }

  healthChecks(service: ServiceId): LocalCheck[] {
    return this.#state.healthChecks(service)
  }

  /** The token key to store: '' for the default token, which may change before the catalog is written. */
  #kept(tokenKey = ''): string {
    return tokenKey === this.#acl.ownKey('default') ? '' : tokenKey
  }
}
