/**
 * One reconciliation: reads the engine's containers and the agent's services, and changes the agent's services to match. Touches
 * only services that carry this registrator's mark (`owner.ts`). Losing the engine removes nothing. Caches containers (so that one
 * event costs one inspect), but not its own registrations: those are read from the agent each time.
 *
 * `run` must not overlap with itself. `registrator.ts` calls it repeatedly; `explain` and `-once` call it once, without events.
 */

import { type AgentServiceShape, type CheckShape, type Client, UnexpectedAnswer } from 'registry/client'
import { containerPhase, dockerCheckId, type NamingScheme } from 'registry/container-marks'
import type { Container } from '../docker/container.ts'
import { ContainerWatch } from '../docker/container-watch.ts'
import type { Engine } from '../docker/engine.ts'
import { withSwarmServices } from '../docker/swarm.ts'
import type { Log } from '../log.ts'
import type { Metrics } from '../metrics.ts'
import { ContainerNotices, type Refusal } from '../notices/container-notices.ts'
import type { Clocks } from '../notices/crashes.ts'
import {
  type Desired,
  type DesiredService,
  desiredServices,
  heartbeatId,
  nothingDesired,
  type ServiceRules,
} from '../services/desired-services.ts'
import { containerIdOf, foreignOwnerText, type Owner } from '../services/owner.ts'
import { type FetchPage, PageCache } from '../services/page-cache.ts'
import { hasTemplates } from '../services/tags.ts'
import { executeSteps, stepDescription, stepLogFields, stepServiceId } from './execute-steps.ts'
import { NameLookup } from './name-lookup.ts'
import { isMarked, plan, type Step, withdrawal } from './plan.ts'
import { StepCauses } from './step-causes.ts'

/** The part that the command line sets; the rest comes from the engine and the agent. */
export type GivenRules = Omit<
  ServiceRules,
  | 'owner'
  | 'hostname'
  | 'hostAddress'
  | 'bridgeAddress'
  | 'pageOf'
  | 'naming'
  | 'claims'
  | 'hasDefaultChecks'
  | 'hasEntryPoint'
> & {
  /** The naming scheme; undefined: the cluster's. */
  naming: NamingScheme | undefined
}

export interface SyncOptions extends Clocks {
  engine: Engine
  client: Client
  rules: GivenRules
  /** Fetches pages for `httpGet` in templates of tags. */
  fetchPage: FetchPage
  /** The host name in service ids; undefined: the engine's host name. */
  hostname: string | undefined
  /** Engine and agent are both reached through local addresses, so the agent's address is the host's, whatever the node's name. */
  isAgentLocal: boolean
  /** The registrator's id in the mark of its registrations; see `Owner`. */
  id: string
  adopt: boolean
  log: Log
  /** Log the steps instead of executing them. */
  dryRun: boolean
}

/** Limit of rounds of page fetches: a template may compute the address of a page from another page, and so on. */
const pageRoundsMax = 3
/** Limit of rounds of name lookups: a container that is set apart gets another name, which needs another lookup. */
const claimRoundsMax = 2

interface Identity {
  owner: Owner
  hostname: string
}

/** The agent's services and checks, by id. */
export interface Registered {
  services: Record<string, AgentServiceShape>
  checks: Record<string, CheckShape>
}

/** The findings of the last reconciliation. */
export interface SyncResult {
  containers: Container[]
  desired: Desired
  /** The agent's state before anything was changed; undefined if the agent did not answer. */
  registered: Registered | undefined
  /** Ids of the services that the agent did not have as desired. */
  unregistered: string[]
}

/** The registry is reachable and rejected at least one change. */
export class RegistryRefusal extends Error {
  override name = 'RegistryRefusal'
}

export class ServiceSync {
  readonly #options: SyncOptions
  readonly #metrics: Metrics
  readonly #onChange: (() => void) | undefined
  readonly #watch: ContainerWatch
  readonly #pages: PageCache
  readonly #names: NameLookup
  readonly #notices: ContainerNotices
  readonly #causes = new StepCauses()
  #containers: Container[] = []
  #rules: ServiceRules | undefined
  #desired: Desired | undefined
  #registered: Registered | undefined
  #unregistered: string[] = []
  /** The agent has had the services of the containers that the engine showed last. */
  #hasSeen = false
  /** Services that get heartbeats: the desired ones, and the retained ones whose container runs. */
  #heartbeatServiceIds: string[] = []
  #agent: { name: string; address: string } | undefined
  #loggedWarnings: readonly string[] = []
  #hasLoggedLocalSites = false

  /** @param onChange called when another `run` is due; undefined: there is one `run` only, without events, which waits for pages */
  constructor(options: SyncOptions, metrics: Metrics, onChange?: () => void) {
    const { engine, rules, fetchPage, log, clock } = options
    this.#options = options
    this.#metrics = metrics
    this.#onChange = onChange
    // Act at once: with systemd's socket, the next request waits until Docker is back, and its containers with it.
    const onStreamEnd = () => void (this.#hasEngineStopped && this.#withdraw().catch(() => {}))
    const keepInspected = hasTemplates(rules.tags)
    this.#watch = new ContainerWatch({ engine, log, metrics, clock, keepInspected, onChange, onStreamEnd })
    this.#names = new NameLookup(options.client)
    this.#notices = new ContainerNotices(options.client, options)
    this.#pages = new PageCache(fetchPage, (url, error) =>
      log('warn', `cannot fetch ${url} for -tags: ${error.message}`),
    )
  }

  tick(now: number): void {
    this.#watch.tick(now)
  }

  /** The engine has had no events for a while. */
  get isQuiet(): boolean {
    return this.#watch.isQuiet
  }

  /** The next run inspects every container, and fetches again the pages that failed. */
  requestFullScan(): void {
    this.#watch.requestFullScan()
    this.#pages.retry()
  }

  /** Ends the event stream. */
  close(): void {
    this.#watch.close()
  }

  /** The agent has not told how containers are named, so none is registered yet. */
  get awaitsNaming(): boolean {
    return (this.#options.rules.naming ?? this.#names.scheme) === undefined
  }

  /** Undefined before the first run that reached the engine. */
  get lastResult(): SyncResult | undefined {
    return (
      this.#desired && {
        containers: this.#containers,
        desired: this.#desired,
        registered: this.#registered,
        unregistered: this.#unregistered,
      }
    )
  }

  /**
   * @returns the number of steps that were executed, or with `dryRun` only logged
   * @throws RegistryRefusal when the registry rejected a step, Error when the engine or the agent does not answer
   */
  async run(): Promise<number> {
    const answers = Promise.all([
      this.#fetchRegistered(),
      // Read each time: the agent's address may have changed.
      this.#options.rules.ip === undefined ? this.#fetchLocalAgent() : undefined,
      this.#names.refresh(this.#hasSeen && !this.#watch.isDisconnected),
    ])
    // Avoids an unhandled rejection while the engine is asked.
    answers.catch(() => {})
    const engineFailure = await this.#watch.refresh().catch((error: Error) => error)
    if (engineFailure !== undefined) this.#hasSeen = false
    const { containers: own, services } = this.#watch
    const identity = this.#identity
    let steps = 0
    // Without the engine, the last known containers still define what the agent should have.
    if (own !== undefined && identity !== undefined) {
      this.#containers = withSwarmServices(own, services, this.#options.rules.internal)
      const [registered, agent] = await answers.catch(async (error) => {
        // `explain` needs the desired services even then.
        if (this.#onChange === undefined) this.#desired = await this.#findDesired(identity, {})
        throw error
      })
      this.#agent = agent
      this.#desired = await this.#findDesired(identity, registered.services)
      if (engineFailure === undefined) this.#recordCrashes(registered)
      this.#metrics.containers = own.length
      this.#metrics.services = this.#desired.services.length
      try {
        steps = await this.#applyDesired(this.#desired, identity, registered, engineFailure === undefined)
        if (engineFailure === undefined) this.#noteSeen()
      } catch (error) {
        // A refused service stays refused, and must not hold up the host.
        if (engineFailure === undefined && error instanceof RegistryRefusal) this.#noteSeen()
        // The lost engine is the more important failure, and is thrown below.
        if (engineFailure === undefined || !(error instanceof RegistryRefusal)) throw error
      }
    }
    if (engineFailure !== undefined) throw new Error(`Docker: ${engineFailure.message}`, { cause: engineFailure })
    return steps
  }

  /**
   * Call at the end of this process. If Docker stops it, the other containers get their stop signals, too, and their
   * services are marked as unconfirmed. Does not ask the engine: with systemd a new connection would start it again.
   */
  async withdrawIfEngineStops(): Promise<void> {
    const { setUp, isDisconnected, containers = [] } = this.#watch
    const serving = new Set(this.#desired?.services.map(({ Meta }) => containerIdOf(Meta)))
    const stopping = containers.filter(({ id, state }) => serving.has(id) && (state.stopping || !state.running))
    if (!setUp.keepsContainers && (isDisconnected || stopping.length > serving.size / 2)) await this.#withdraw()
  }

  expectShutdown(): void {
    this.#watch.expectShutdown()
  }

  /** Deregisters all services of this registrator and engine. */
  async deregisterAll(): Promise<void> {
    const identity = this.#identity
    if (identity === undefined) return
    const cause = 'the registrator stopped and deregistered its services'
    await this.#applyDesired(nothingDesired(), identity, await this.#fetchRegistered(), true, cause)
  }

  /** Keeps the TTL checks passing. @throws Error when the agent does not answer or lacks one of the checks */
  async sendHeartbeats(): Promise<void> {
    let failure: unknown
    for (const id of this.#heartbeatServiceIds) {
      try {
        await this.#options.client.agent.pass(heartbeatId(id))
      } catch (error) {
        if (!(error instanceof UnexpectedAnswer)) throw error
        // The agent lacks this check, perhaps because it rejected the service. Go on with the other checks.
        failure = error
      }
    }
    if (failure !== undefined) throw failure
  }

  /** May overlap with `run`. @throws Error when the agent does not answer, or refuses */
  async tellNotices(): Promise<void> {
    const identity = this.#identity
    // While Docker is away, containers may have ended with it.
    if (identity === undefined || !this.#hasSeen || this.#watch.isDisconnected) return
    await this.#notices.report(identity.owner)
  }

  #recordCrashes({ services, checks }: Registered): void {
    const rules = this.#rules
    if (rules === undefined || this.awaitsNaming) return
    const isServing = (check: CheckShape | undefined) =>
      !isMarked(check) && containerPhase({ output: check?.Output }) !== 'draining'
    const serving = Object.values(services).filter(({ ID }) => isServing(checks[dockerCheckId(ID)]))
    const ids = new Set(serving.map(({ Meta }) => containerIdOf(Meta)))
    const engine = { containers: this.#containers, unknown: this.#watch.unknown }
    this.#notices.crashes.record(engine, rules, (id) => ids.has(id))
  }

  /** The next run tells the agent, which may be waiting for it. */
  #noteSeen(): void {
    if (this.#hasSeen || this.awaitsNaming || this.#options.dryRun) return
    this.#hasSeen = true
    this.#onChange?.()
  }

  get #hasEngineStopped(): boolean {
    const { isDisconnected, setUp } = this.#watch
    return isDisconnected && setUp.isLocal && !setUp.keepsContainers
  }

  async #withdraw(): Promise<number> {
    const identity = this.#identity
    if (identity === undefined) return 0
    const { services, checks } = await this.#fetchRegistered()
    return this.#execute(withdrawal(services, checks, identity.owner), () => 'Docker has stopped')
  }

  async #findDesired(identity: Identity, services: Registered['services']): Promise<Desired> {
    const compute = () => this.#computeDesired(this.#rulesOf(identity, services))
    let desired = compute()
    const onChange = this.#onChange
    if (onChange !== undefined) void this.#pages.fetchMissing().then((some) => some && onChange())
    for (let round = 0; !onChange && round < pageRoundsMax && (await this.#pages.fetchMissing()); round++)
      desired = compute()
    // A container is new: it must not have a name that another application has, even for a moment.
    for (let round = 0; round < claimRoundsMax && this.#names.isIncomplete; round++) {
      await this.#names.refresh()
      desired = compute()
    }
    return desired
  }

  #rulesOf(identity: Identity, services: Registered['services']): ServiceRules {
    const given = this.#options.rules
    return {
      ...given,
      ...identity,
      hostAddress: given.ip ?? this.#agent?.address ?? '',
      bridgeAddress: this.#watch.setUp.bridgeAddress,
      pageOf: this.#pages.pageOf,
      naming: given.naming ?? this.#names.scheme ?? 'image',
      hasDefaultChecks: this.#names.hasDefaultChecks,
      hasEntryPoint: this.#names.hasEntryPoint,
      claims: this.#names.claims(services, identity.owner),
    }
  }

  #computeDesired(rules: ServiceRules): Desired {
    this.#rules = rules
    const desired = desiredServices(this.#containers, rules, new Set(this.#watch.unknown))
    desired.warnings.push(...this.#watch.warnings, ...this.#addressWarnings(desired))
    if (!this.awaitsNaming) return desired
    const ignored =
      "the cluster's naming scheme is not known yet, because the agent has not joined a cluster or is not responding"
    return {
      ...nothingDesired(),
      retained: new Set([...desired.retained, ...desired.services.map(({ Meta }) => containerIdOf(Meta))]),
      decisions: desired.decisions.map((each) =>
        'service' in each.outcome ? { ...each, outcome: { ignored } } : each,
      ),
    }
  }

  /** Undefined until the engine has returned its id. */
  get #identity(): Identity | undefined {
    const engine = this.#watch.identity
    if (engine === undefined) return undefined
    const hostname = this.#options.hostname ?? engine.name
    return { hostname, owner: { id: this.#options.id, engine: engine.id } }
  }

  /** The agent runs on the same host, so its address is the host's. */
  async #fetchLocalAgent(): Promise<{ name: string; address: string }> {
    const { Name, Addr } = (await this.#options.client.agent.self()).value.Member
    return { name: Name, address: Addr }
  }

  /** Warns about an agent on another host. Compares host names, because a container does not know its host's addresses. */
  #addressWarnings({ services }: Desired): string[] {
    const { rules, isAgentLocal, hostname } = this.#options
    const [agent, engine] = [this.#agent, this.#watch.identity]
    if (rules.ip !== undefined || isAgentLocal || agent === undefined || engine === undefined) return []
    // An agent in a container of this engine has the container's host name.
    const names = [engine.name, hostname ?? engine.name, ...this.#containers.map((container) => container.hostname)]
    const isHere = names.some((name) => isSameHost(name, agent.name))
    if (isHere || !services.some(({ Address }) => Address === agent.address)) return []
    return [
      `the ports of the Docker daemon on ${engine.name} are registered at ${agent.address}, which is the address of the agent ${agent.name}; if ` +
        "that agent runs on another host, use this host's agent, or pass this host's address with -ip",
    ]
  }

  /** Services and checks that the agent has now. */
  async #fetchRegistered(): Promise<Registered> {
    const { agent } = this.#options.client
    const [services, checks] = await Promise.all([agent.services(), agent.checks()])
    return { services: services.value, checks: checks.value }
  }

  /**
   * Executes all steps, whichever of them fail.
   * @param isCurrent the engine has just shown these containers
   * @param cause the cause of all steps; undefined: each step is caused by its container
   * @throws one error that names all failures
   */
  async #applyDesired(
    desired: Desired,
    identity: Identity,
    registered: Registered,
    isCurrent: boolean,
    cause?: string,
  ): Promise<number> {
    const { adopt } = this.#options
    const { services, checks } = registered
    this.#registered = registered
    const ended = new Set(this.#containers.flatMap(({ id, state }) => (state.running ? [] : [id])))
    const stays = (container: string) => desired.retained.has(container) && !ended.has(container)
    const retained = Object.values(services).filter(({ Meta }) => stays(containerIdOf(Meta)))
    this.#heartbeatServiceIds = [...desired.services, ...retained].map(({ ID }) => ID)
    const options = { owner: identity.owner, adopt: adopt ? { hostname: identity.hostname } : undefined }
    const { steps, conflicts } = plan(desired, services, checks, options)
    this.#unregistered = steps.filter(({ kind }) => kind === 'register').map(stepServiceId)
    for (const service of conflicts) {
      desired.warnings.push(
        `container ${this.#containerNameOf(service)}: its service ID ${service.ID} is ` +
          foreignOwnerText(services[service.ID]?.Meta, identity.owner),
      )
    }
    this.#logNewWarnings(desired.warnings)
    this.#logLocalSites(desired.localSites.length)
    if (cause === undefined && this.#hasEngineStopped) return this.#withdraw()
    // Only a look at the container confirms a service.
    const due = isCurrent ? steps : steps.filter((step) => !isMarked(checks[dockerCheckId(stepServiceId(step))]))
    this.#causes.begin(this.#containers)
    const count = await this.#execute(due, (step) => cause ?? this.#causes.of(step, services))
    this.#causes.end()
    return count
  }

  async #execute(steps: readonly Step[], causeOf: (step: Step) => string | undefined): Promise<number> {
    const { client, dryRun, log } = this.#options
    if (dryRun) {
      for (const step of steps) log('info', `would ${stepDescription(step)}`, { step })
      return steps.length
    }
    const failures: string[] = []
    const refusals: Refusal[] = []
    let answered = true
    await executeSteps(steps, client, causeOf, (step, error) => {
      this.#metrics.countWrite(step.kind, error === undefined ? 'done' : 'failed')
      if (error === undefined) return log('info', stepDescription(step), stepLogFields(step))
      const whose = step.kind === 'register' ? ` of container ${this.#containerNameOf(step.service)}` : ''
      failures.push(`${step.kind} ${stepServiceId(step)}${whose}: ${error.message}`)
      answered &&= error instanceof UnexpectedAnswer
      // The agent itself reports a refused token.
      if (step.kind !== 'register' || !(error instanceof UnexpectedAnswer) || [403, 429].includes(error.status)) return
      const container = this.#containerNameOf(step.service) ?? ''
      refusals.push({ container, service: step.service.Name, reason: error.text.trim() })
    })
    this.#notices.setRefusals(refusals)
    if (failures.length > 0) throw new (answered ? RegistryRefusal : Error)(failures.sort().join('; '))
    return steps.length
  }

  #containerNameOf({ Meta }: DesiredService): string | undefined {
    return this.#containers.find(({ id }) => id === containerIdOf(Meta))?.name
  }

  /** Logs a warning once, and again only after it had gone. */
  #logNewWarnings(warnings: readonly string[]): void {
    for (const warning of warnings) {
      if (!this.#loggedWarnings.includes(warning)) this.#options.log('warn', warning)
    }
    this.#loggedWarnings = warnings
  }

  /** Logged only once, since the number changes with each deployment. */
  #logLocalSites(count: number): void {
    if (count === 0 || this.#hasLoggedLocalSites) return
    this.#hasLoggedLocalSites = true
    this.#options.log(
      'info',
      `${count === 1 ? '1 container has' : `${count} containers have`} Traefik labels but no port that other hosts can reach, so ` +
        'only a Traefik on this host can serve these sites. Run "registrator explain CONTAINER" for details',
    )
  }
}

/** Ignores case and domain. */
function isSameHost(one: string, other: string): boolean {
  const [first, second] = [one, other].map((name) => name.toLowerCase().split('.')[0])
  return first === second
}
