/**
 * Services and checks registered at this agent. They are on this node's disk (`definition-files.ts`), so a restart keeps them.
 * Runs the checks when they are due. Does not write the catalog; `anti-entropy.ts` does so when `revision` has grown.
 */
import { signInKey } from '../../acl/secret-hash.ts'
import { type CheckKind, isCheckKind, runsProgram, typeName } from '../../api/check-types.ts'
import { BadRequest, NotFound } from '../../errors.ts'
import { formatDuration } from '../../formats/duration.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import { type CheckState, Checks, type OutputLimits } from '../../health/checks.ts'
import type { Io, ProbeOutcome, ProbeRequest } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import { isRecord } from '../../lib/values.ts'
import type { CheckId, CheckResult, CheckStatus, Millis, NodeName, ServiceDefinition, ServiceId } from '../../model.ts'
import { serfHealthId } from '../../model.ts'
import type { LocalApi, LocalCheck, LocalService } from '../agent-api.ts'
import { AliasChecks, type AliasSources } from './alias-checks.ts'
import { DefinitionFiles } from './definition-files.ts'
import { type Definitions, noDefinitions, noScripts, type ScriptRules } from './definitions.ts'
import { type Registered, RegistrationNotes } from './registration-notes.ts'
import { SyncedTags } from './synced-tags.ts'
import { isCheckStatus, TtlStatuses } from './ttl-statuses.ts'

export interface LocalStateOptions {
  /** On a server: the id of the `consul` service, which the leader registers. */
  reserved?: ServiceId | undefined
  /** Services and checks that the configuration defines. */
  definitions?: Definitions
  scripts?: ScriptRules
  outputs?: OutputLimits
  /** The name of this node, for alias checks. */
  node?: NodeName
  catalog?: AliasSources['node']
  /** The data directory is new. */
  isFresh?: boolean
}

/** The most characters of a check's output in the log; the catalog has all of it. */
const loggedOutputMax = 300
/** Time between two searches for services whose check has been critical for too long (Consul's reaper: 30 s). */
const expiryInterval: Millis = 30_000
/** Ticks further apart than this mean that the process was paused. */
const stallMin: Millis = 1_000

export class LocalState implements LocalApi {
  readonly #io: Io
  readonly #reserved: ServiceId | undefined
  readonly #scripts: ScriptRules
  readonly #services: DefinitionFiles<ServiceDefinition>
  readonly #checkDefinitions: DefinitionFiles<CheckDefinition>
  /** A cache: anti-entropy lists all checks at every change of one. */
  readonly #times = new WeakMap<CheckKind, CheckTimes>()
  readonly #checks: Checks
  readonly #aliases: AliasChecks
  readonly #ttlStatuses: TtlStatuses
  readonly syncedTags: SyncedTags
  /** Why each service or check was registered, changed or removed. */
  readonly causes = new RegistrationNotes()
  /** The keys of the tokens that removed services and checks. */
  readonly #removers = new RegistrationNotes()
  readonly #logThrottle: LogThrottle
  /** Grows with every change that the catalog may not have. */
  revision = 0
  /** Called after a change of the definitions, a probe or a report of a TTL check: `revision` and `dueAt` may be new. */
  onActivity = () => {}
  /** Services or checks were added or removed since alias checks were updated. */
  #definitionsChanged = true
  /** The registrations from before this start have been read. `#isResumed`: their statuses in the catalog, too. */
  #isOpen = false
  #isResumed = false
  #nextExpiry: Millis
  #tickedAt: Millis
  /** Changes of the same definitions are made one after the other, so that disk and memory agree. */
  #lastChange: Promise<unknown> = Promise.resolve()
  /** Changes of single services that are under way, each with the services and checks that it concerns. */
  readonly #serviceChanges = new Map<Promise<void>, ReadonlySet<string>>()

  private constructor(io: Io, options: LocalStateOptions, files: StateFiles) {
    this.#io = io
    this.#reserved = options.reserved
    this.#scripts = options.scripts ?? noScripts
    this.#services = files.services
    this.#checkDefinitions = files.checks
    this.#ttlStatuses = files.ttlStatuses
    this.syncedTags = files.syncedTags
    this.#logThrottle = new LogThrottle(io.log)
    this.#checks = new Checks(io.random, options.outputs)
    this.#aliases = new AliasChecks(this.#checks, options.node ?? '', {
      hasService: (id) => this.#services.has(id),
      node: options.catalog ?? (() => undefined),
    })
    this.#tickedAt = io.clock.now()
    this.#nextExpiry = this.#tickedAt + expiryInterval
  }

  /**
   * Reads what was registered before the restart. Definitions of the configuration replace registrations with the same id.
   * @throws Corrupt; TooNew; BadRequest for invalid definitions
   */
  static async open(io: Io, options: LocalStateOptions = {}): Promise<LocalState> {
    const { definitions = noDefinitions } = options
    const local = new LocalState(io, options, {
      ttlStatuses: await TtlStatuses.open(io),
      syncedTags: await SyncedTags.open(io),
      services: await DefinitionFiles.load(io.disk, 'services', isServiceDefinition),
      checks: await DefinitionFiles.load(io.disk, 'checks', isCheckDefinition),
    })
    const definedServices = new Set(definitions.services.map(({ service }) => service.id))
    const definedChecks = new Set(
      [...definitions.services.flatMap(({ checks }) => checks), ...definitions.checks].map(({ id }) => id),
    )
    for (const check of local.#checkDefinitions.list()) {
      const { id, serviceId } = check
      if (serviceId !== '' && !local.#services.has(serviceId) && !definedServices.has(serviceId)) {
        // The process ended between removing the service and removing its checks.
        await local.#checkDefinitions.remove(id)
      } else if (!definedChecks.has(id)) local.#startCheck(check)
    }
    await local.applyDefinitions(definitions)
    local.#isOpen = true
    // Without a record of the synced tags, the tags in the catalog may have been changed there, so they stay.
    if (local.syncedTags.isNewFile && options.isFresh !== true) {
      for (const service of local.#services.list()) local.syncedTags.record(service)
    }
    return local
  }

  /**
   * Replaces everything that the configuration defined before by these definitions. Registrations over HTTP stay, unless a
   * definition has their id. With an invalid definition nothing changes.
   * @throws BadRequest
   */
  applyDefinitions({ services, checks, tokens }: Definitions): Promise<void> {
    const keyOf = (secret = '') => (secret === '' ? '' : signInKey(this.#io.cipher.sha256, secret))
    return this.#change(async () => {
      // Among definitions with the same id the last one counts, as in Consul.
      const newServices = new Map(services.map(({ service }) => [service.id, service]))
      const newChecks = new Map([...services.flatMap((each) => each.checks), ...checks].map((each) => [each.id, each]))
      for (const id of newServices.keys()) this.#expectNotReserved(id)
      for (const { id, serviceId } of newChecks.values()) {
        expectFree(id)
        const isRegistered = this.#services.has(serviceId) && !this.#services.isConfigured(serviceId)
        if (serviceId !== '' && !newServices.has(serviceId) && !isRegistered) {
          throw new BadRequest(`Failed to register check "${id}": ServiceID "${serviceId}" does not exist`)
        }
      }
      for (const { id } of this.#services.list()) {
        if (!this.#services.isConfigured(id) || newServices.has(id)) continue
        this.causes.set({ service: id }, "removed from its agent's configuration")
        await this.#services.remove(id)
        this.syncedTags.forget(id)
        for (const check of this.#checksOf(id)) if (!newChecks.has(check.id)) await this.#removeCheck(check.id)
      }
      for (const { id } of this.#checkDefinitions.list()) {
        if (this.#checkDefinitions.isConfigured(id) && !newChecks.has(id)) await this.#removeCheck(id)
      }
      for (const service of newServices.values()) {
        this.causes.set({ service: service.id }, "defined in its agent's configuration")
        await this.#services.configure(service, keyOf(tokens?.services.get(service.id)))
      }
      for (const check of newChecks.values()) {
        await this.#checkDefinitions.configure(check, keyOf(tokens?.checks.get(check.id)))
        this.#startCheck(check)
      }
    })
  }

  tokenKeyOf(registered: Registered): string {
    const [files, id] = this.#filesOf(registered)
    if (!files.has(id)) return this.#removers.get(registered) ?? ''
    const own = files.tokenKeyOf(id)
    if (own !== '' || 'service' in registered) return own
    // A check without a token of its own is written with that of its service.
    const { serviceId = '' } = this.#checkDefinitions.get(id) ?? {}
    return this.#services.tokenKeyOf(serviceId)
  }

  isConfigured(registered: Registered): boolean {
    const [files, id] = this.#filesOf(registered)
    return files.isConfigured(id)
  }

  services(): LocalService[] {
    return this.#services.list().map((definition) => ({ definition }))
  }

  service(id: ServiceId): ServiceDefinition | undefined {
    return this.#services.get(id)
  }

  check(id: CheckId): CheckState | undefined {
    return this.#checks.get(id)
  }

  /** Makes these TTL checks critical at once. Missing ones are added, and last until the agent stops: no file is written. */
  failChecks(checks: readonly CheckDefinition[], output: string): void {
    for (const check of checks) {
      if (!this.#checkDefinitions.has(check.id)) {
        this.#checkDefinitions.add(check)
        this.#startCheck(check)
      }
      if (this.#checks.reportTtl(check.id, 'critical', output, this.#io.clock.now()) !== 'ok') continue
      this.#ttlStatuses.record(check.id, 'critical', output)
    }
    // They are no failures of the services, and so no warnings in the log.
    this.#checks.takeFailures()
    this.#report()
  }

  healthChecks(service: ServiceId): LocalCheck[] {
    return this.checks().filter(({ result: { serviceId } }) => serviceId === '' || serviceId === service)
  }

  checks(): LocalCheck[] {
    return this.#checks.list().map(({ definition, status, output }) => ({
      definition,
      result: {
        id: definition.id,
        name: definition.name,
        status,
        notes: definition.notes,
        output,
        serviceId: definition.serviceId,
        type: typeName(definition.how),
        definition: {},
        ...this.#timesOf(definition.how),
      } satisfies CheckResult,
    }))
  }

  /**
   * As `LocalApi.registerService`.
   * @param onListed called when a new service is listed here and not yet on disk
   */
  registerService(
    service: ServiceDefinition,
    checks: CheckDefinition[],
    replaceChecks: boolean,
    cause?: string,
    tokenKey?: string,
    onListed: () => void = () => {},
  ): Promise<void> {
    const checkIds = checks.map(({ id }) => id)
    return this.#changeService(service.id, checkIds, async () => {
      this.#expectNotReserved(service.id)
      for (const { id } of checks) expectFree(id)
      for (const check of checks) {
        const owner = this.#checkDefinitions.get(check.id)?.serviceId ?? check.serviceId
        if (owner !== check.serviceId) throw takenCheck(check.id, owner)
      }
      this.causes.set({ service: service.id }, cause)
      const oldChecks = this.#checksOf(service.id)
      if (!this.#services.has(service.id) && oldChecks.length === 0) {
        await this.#addService(service, checks, tokenKey, onListed)
        return
      }
      await this.#services.save(service, tokenKey)
      // Even if the tags are the same as before: a client that registers a service wants its tags in the catalog.
      this.syncedTags.forget(service.id)
      if (replaceChecks) {
        const newIds = new Set(checks.map(({ id }) => id))
        for (const { id } of oldChecks) if (!newIds.has(id)) await this.#removeCheck(id)
      }
      for (const check of checks) await this.#saveCheck(check, tokenKey)
    })
  }

  deregisterService(id: ServiceId, cause?: string, tokenKey = ''): Promise<void> {
    return this.#changeService(id, [], async () => {
      const isKnown = this.#services.has(id)
      this.causes.set({ service: id }, cause)
      this.#removers.set({ service: id }, tokenKey || this.#services.tokenKeyOf(id))
      // Before its checks: after a crash in between, a service without checks would count as healthy. Also if it is unknown:
      // a registration that failed may have left a file.
      await this.#services.remove(id)
      if (!isKnown) throw new NotFound(`Unknown service "${id}"`)
      this.syncedTags.forget(id)
      for (const check of this.#checksOf(id)) await this.#removeCheck(check.id)
    })
  }

  registerCheck(check: CheckDefinition, tokenKey?: string): Promise<void> {
    return this.#change(async () => {
      expectFree(check.id)
      if (check.serviceId !== '' && !this.#services.has(check.serviceId)) {
        // 404: Consul up to 1.10 answers 500, which clients treat as retryable.
        throw new NotFound(`ServiceID ${JSON.stringify(check.serviceId)} does not exist`)
      }
      await this.#saveCheck(check, tokenKey)
    })
  }

  deregisterCheck(id: CheckId, cause?: string, tokenKey = ''): Promise<void> {
    return this.#change(async () => {
      const isKnown = this.#checkDefinitions.has(id)
      this.causes.set({ check: id }, cause)
      this.#removers.set({ check: id }, tokenKey || this.#checkDefinitions.tokenKeyOf(id))
      await this.#removeCheck(id)
      if (!isKnown) throw new NotFound(`Unknown check "${id}"`)
    })
  }

  async updateTtl(id: CheckId, status: CheckStatus, output: string, cause?: string): Promise<void> {
    const now = this.#io.clock.now()
    this.#noticeStall(now)
    const done = this.#checks.reportTtl(id, status, output, now)
    if (done === 'unknown') throw new NotFound(`CheckID "${id}" does not have associated TTL`)
    if (done === 'notTtl') throw new BadRequest(`CheckID "${id}" does not have associated TTL`)
    if (cause !== undefined) this.causes.set({ check: id }, cause)
    // `Checks` truncates long outputs.
    this.#ttlStatuses.record(id, status, this.#checks.get(id)?.output ?? output)
    this.#report()
  }

  /** After a start, checks without a result go on with the status that they have in the catalog. Does nothing later. */
  resumeChecks(rows: readonly CheckResult[]): void {
    if (this.#isResumed) return
    this.#isResumed = true
    for (const { id, serviceId, status, output } of rows) {
      if (isCheckStatus(status)) this.#checks.resume({ id, serviceId, status, output })
    }
    // Alias checks follow at once.
    this.#report()
  }

  /** When the next probe begins or the next TTL ends. */
  get dueAt(): Millis {
    return this.#checks.dueAt
  }

  tick(now: Millis): void {
    this.#noticeStall(now)
    this.#checks.tick(now)
    this.#ttlStatuses.tick(now)
    this.#logThrottle.tick(now)
    this.syncedTags.tick(now)
    for (const { id, request, run } of this.#checks.startDueProbes(now)) {
      void this.#probe(id, request).then((outcome) => {
        const finished = this.#io.clock.now()
        this.#noticeStall(finished)
        this.#checks.reportProbe(id, run, outcome, finished)
        this.#report()
      })
    }
    if (now >= this.#nextExpiry) {
      this.#nextExpiry = now + expiryInterval
      for (const id of this.#checks.servicesToDeregister(now)) this.#expire(id)
    }
    this.#report()
  }

  /** Resolves when the operating system has all TTL statuses and synced tags. */
  async flush(): Promise<void> {
    await Promise.all([this.#ttlStatuses.flush(), this.syncedTags.flush()])
  }

  /** The times of a check as they were given; a default timeout is absent, as in Consul. */
  #timesOf(how: CheckKind): CheckTimes | undefined {
    if (!('interval' in how)) return undefined
    if (!this.#times.has(how)) {
      const timeout = how.timeout > 0 && { timeout: formatDuration(how.timeout) }
      this.#times.set(how, { interval: formatDuration(how.interval), ...timeout })
    }
    return this.#times.get(how)
  }

  #storedStatus({ id, how }: CheckDefinition): { status: CheckStatus; output: string } | undefined {
    return how.type === 'ttl' ? this.#ttlStatuses.get(id, how.ttl) : undefined
  }

  /** Does not run a program that was registered when scripts were still enabled. */
  async #probe(id: CheckId, request: ProbeRequest): Promise<ProbeOutcome> {
    const check = this.#checkDefinitions.get(id)
    if (check === undefined || !runsProgram(check.how)) return this.#io.probe(request)
    const [allowed, keys] = this.#checkDefinitions.isConfigured(id)
      ? [this.#scripts.files, "'enable_script_checks' or 'enable_local_script_checks'"]
      : [this.#scripts.remote, "'enable_script_checks'"]
    if (allowed) return this.#io.probe(request)
    return { status: 'critical', output: `Scripts are disabled on this agent; to enable, configure ${keys} to true` }
  }

  #expectNotReserved(id: ServiceId): void {
    if (this.#reserved !== id) return
    throw new BadRequest(`service ID "${id}" is reserved for the server itself; choose a different ID`)
  }

  /**
   * While the process was paused, clients could not report TTL checks: their timeouts are extended by the pause. Called
   * first by everything that looks at the clock, or a report right after the pause would be extended, too.
   */
  #noticeStall(now: Millis): void {
    const gap = now - this.#tickedAt
    if (gap > stallMin) this.#checks.stall(gap)
    this.#tickedAt = now
  }

  #expire(id: ServiceId): void {
    this.#io.log(
      'info',
      'agent',
      `deregistering service '${id}': one of its health checks has been critical for too long`,
    )
    this.deregisterService(id, 'a health check was critical for too long').catch((error: Error) => {
      this.#io.log('warn', 'agent', `could not deregister service '${id}': ${error.message}`)
    })
  }

  #report(): void {
    const changed = this.#checks.takeChanges().length > 0 || this.#definitionsChanged
    this.#definitionsChanged = false
    this.#aliases.update(this.#io.clock.now(), changed)
    const aliased = this.#checks.takeChanges().length > 0
    for (const { definition, output } of this.#checks.takeFailures()) {
      const fields = { check: definition.id, output: output.slice(0, loggedOutputMax) }
      this.#logThrottle.warn(`check ${definition.id}`, this.#io.clock.now(), 'agent', 'Check is now critical', fields)
    }
    if (changed || aliased) this.revision++
    this.onActivity()
  }

  /** Runs a change of the definitions after all earlier ones, and before all later ones. */
  #change(act: () => Promise<void>): Promise<void> {
    return this.#inTurn(async () => {
      await Promise.allSettled(this.#serviceChanges.keys())
      await act()
      return {}
    })
  }

  /**
   * Runs a change of one service beside those of others: each waits for the disk, and many containers may start at once. A change that
   * concerns the same service or checks as another runs after it.
   */
  #changeService(id: ServiceId, checks: readonly CheckId[], act: () => Promise<void>): Promise<void> {
    const concerned = () => {
      const all = [...checks, ...this.#checksOf(id).map((check) => check.id)]
      return new Set([`service ${id}`, ...all.map((check) => `check ${check}`)])
    }
    return this.#inTurn(async () => {
      const ids = concerned()
      const overlaps = [...this.#serviceChanges.values()].some((others) => [...ids].some((each) => others.has(each)))
      if (overlaps) await Promise.allSettled(this.#serviceChanges.keys())
      const change = act()
      this.#serviceChanges.set(change, overlaps ? concerned() : ids)
      const forget = () => this.#serviceChanges.delete(change)
      change.then(forget, forget)
      return { change }
    })
  }

  /** @param begin called when it is this change's turn; the next one does not wait for the `change` that it resolves to */
  async #inTurn(begin: () => Promise<{ change?: Promise<void> }>): Promise<void> {
    const turn = this.#lastChange.then(begin)
    this.#lastChange = turn.catch(() => undefined)
    try {
      await (await turn).change
    } finally {
      this.#definitionsChanged = true
      this.revision++
      this.onActivity()
    }
  }

  /**
   * Lists a new service with its checks, then writes the files; `onListed` starts the catalog write meanwhile. All of it is
   * registered or nothing: after a failure, anti-entropy removes the service from the catalog. A service that replaces
   * another is written first instead (`registerService`), because undoing that would take more than removing files.
   */
  async #addService(
    service: ServiceDefinition,
    checks: CheckDefinition[],
    tokenKey: string | undefined,
    onListed: () => void,
  ): Promise<void> {
    const writes = checks.map((check) => this.#checkDefinitions.add(check, tokenKey))
    // The service last: after a crash in between, a service without checks would count as healthy.
    writes.push(this.#services.add(service, tokenKey))
    for (const check of checks) this.#startCheck(check)
    onListed()
    try {
      for (const write of writes) await write()
    } catch (error) {
      this.#services.rollBack(service.id)
      for (const { id } of checks) {
        this.#checkDefinitions.rollBack(id)
        this.#checks.remove(id)
      }
      // Files that were written, or may have been. If this fails, too, they are removed with the next change of that id.
      await this.#services.remove(service.id).catch(() => {})
      for (const { id } of checks) await this.#checkDefinitions.remove(id).catch(() => {})
      throw error
    }
  }

  #filesOf(registered: Registered): [DefinitionFiles<{ id: string }>, string] {
    if ('service' in registered) return [this.#services as DefinitionFiles<{ id: string }>, registered.service]
    return [this.#checkDefinitions as DefinitionFiles<{ id: string }>, registered.check]
  }

  #checksOf(serviceId: ServiceId): CheckDefinition[] {
    return this.#checkDefinitions.list().filter((check) => check.serviceId === serviceId)
  }

  async #saveCheck(check: CheckDefinition, tokenKey: string | undefined): Promise<void> {
    await this.#checkDefinitions.save(check, tokenKey)
    this.#startCheck(check)
  }

  /** A check that was there before keeps its status, as in Consul: a new interval must not make the service critical. */
  #startCheck(check: CheckDefinition): void {
    const known = this.#checks.get(check.id)
    const now = this.#io.clock.now()
    this.#noticeStall(now)
    this.#checks.set(check, now, known ?? this.#storedStatus(check), !this.#isOpen)
  }

  async #removeCheck(id: CheckId): Promise<void> {
    await this.#checkDefinitions.remove(id)
    this.#checks.remove(id)
    this.#ttlStatuses.forget(id)
  }
}

type CheckTimes = Pick<CheckResult, 'interval' | 'timeout'>

interface StateFiles {
  services: DefinitionFiles<ServiceDefinition>
  checks: DefinitionFiles<CheckDefinition>
  ttlStatuses: TtlStatuses
  syncedTags: SyncedTags
}

function expectFree(id: CheckId): void {
  if (id === serfHealthId)
    throw new BadRequest(`check ID "${id}" is reserved for a built-in check; choose a different ID`)
}

function takenCheck(id: CheckId, serviceId: ServiceId): BadRequest {
  const owner = serviceId === '' ? 'the node' : `service "${serviceId}"`
  return new BadRequest(`check ID "${id}" is already used by ${owner}; choose a different CheckID`)
}

/** Checks the fields that this agent uses; the others are only passed on to the catalog. */
function isServiceDefinition(value: unknown): value is ServiceDefinition {
  if (!isRecord(value) || !isRecord(value.weights)) return false
  const texts = [value.id, value.name, value.address, ...(Array.isArray(value.tags) ? value.tags : [undefined])]
  return texts.every((text) => typeof text === 'string') && Number.isSafeInteger(value.port) && value.id !== ''
}

function isCheckDefinition(value: unknown): value is CheckDefinition {
  if (!isRecord(value) || !isRecord(value.how) || value.id === '') return false
  const texts = [value.id, value.name, value.notes, value.serviceId, value.initialStatus, value.initialOutput]
  return texts.every((text) => typeof text === 'string') && isCheckKind(value.how)
}
