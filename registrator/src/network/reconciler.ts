/** Configures this host for a given set of hosts: observes the kernel and Docker, calls `plan`, and applies the result. */
import { isDeepStrictEqual } from 'node:util'
import { slotsFileOf } from './containers/tunnel-addresses.ts'
import type { NetworkContext } from './context.ts'
import { listenerPorts } from './firewall/project-rules.ts'
import type { HostEntry, Hosts } from './host-entries.ts'
import { type HostPlan, initialState, type Observation, plan } from './host-plan.ts'
import { type KernelState, settingsOf } from './kernel-state.ts'
import type { Command } from './network-plan.ts'

/** The kernel's state, valid until this process changes the kernel. */
export interface KernelSnapshot {
  kernel: KernelState
  revision: number
}

/** A command with more lines of input is logged without them: projects may have thousands of rules. */
const loggedLinesMax = 40

export class Reconciler {
  readonly #context: NetworkContext
  #state = initialState
  /** Counts the changes that this process has made to the kernel. */
  #revision = 0
  #queue: Promise<unknown> = Promise.resolve()
  #projectError: string | undefined

  constructor(context: NetworkContext) {
    this.#context = context
  }

  /** The projects and their containers, as Meta of this host's entry. */
  get meta(): HostEntry['meta'] {
    return this.#state.projects?.meta
  }

  get projectWarnings(): string[] {
    const error = this.#projectError ?? this.#context.projectRefusal
    if (error !== undefined) return [error]
    return [...(this.#context.projects?.listener.warnings ?? []), ...(this.#state.projects?.warnings ?? [])]
  }

  snapshot(): Promise<KernelSnapshot> {
    return this.#enqueue(async () => ({ revision: this.#revision, kernel: await this.#context.tools.state() }))
  }

  /** The kernel's current state; undefined if the kernel's settings or Docker have changed since the snapshot. */
  async kernelIfUnchanged(snapshot: KernelSnapshot): Promise<KernelState | undefined> {
    const { docker, tools, projects } = this.#context
    if (snapshot.revision !== this.#revision || projects?.observer.isCurrent === false) return undefined
    if (!isDeepStrictEqual(await docker.guests(), this.#state.guests)) return undefined
    const kernel = await tools.recentState()
    return isDeepStrictEqual(settingsOf(kernel), settingsOf(snapshot.kernel)) ? kernel : undefined
  }

  /** Does nothing if this host has no entry. A valid snapshot saves reading the kernel. @returns the kernel's state before the commands */
  async reconcile({ own, others }: Hosts, dns?: string, snapshot?: KernelSnapshot): Promise<KernelState | undefined> {
    if (own === undefined) return undefined
    const { tools, log, projects } = this.#context
    return this.#enqueue(async () => {
      const found = snapshot?.revision === this.#revision ? snapshot.kernel : await tools.state()
      if (found.tunnel === undefined) this.#revision++
      const kernel = { ...found, tunnel: found.tunnel ?? (await tools.makeTunnel()) }
      const observed = await this.#observe({ own, others, dns, kernel })
      try {
        await this.#apply(plan({ ...observed, projects: await this.#prepareProjects(kernel) }, this.#state))
        this.#projectError = undefined
      } catch (error) {
        if (projects === undefined) throw error
        const message = `multi-host Compose projects are disabled on this host: ${(error as Error).message}`
        if (message !== this.#projectError) log('error', message)
        this.#projectError = message
        // The network works without projects. Some of the commands may have run.
        const { tunnel = kernel.tunnel, ...rest } = await tools.state()
        await this.#apply(plan({ ...observed, kernel: { ...rest, tunnel } }, this.#state))
      }
      return kernel
    })
  }

  async execute(commands: readonly Command[]): Promise<void> {
    for (const command of commands) {
      this.#revision++
      const { program, args, input = [] } = command
      const shown = input.length > loggedLinesMax ? [`${input.length} lines`] : input
      this.#context.log('info', [`${program} ${args.join(' ')}`, ...shown].join('\n  '))
      await this.#context.tools.execute(command)
    }
  }

  async #observe(known: Pick<Observation, 'own' | 'others' | 'dns' | 'kernel'>): Promise<Observation> {
    const { docker, tools, port, mtu, privateKeyFile, now } = this.#context
    const reads = [docker.guests(), docker.needsMasquerade(), tools.publicKey(privateKeyFile)] as const
    const [guests, needsMasquerade, publicKey] = await Promise.all(reads)
    return { ...known, port, mtu, privateKeyFile, publicKey, guests, needsMasquerade, now: now() / 1000 }
  }

  /** Observes the projects, and opens the DNS listener, whose ports the rules need. */
  async #prepareProjects({ rules }: KernelState): Promise<Observation['projects']> {
    const { projects } = this.#context
    if (projects === undefined) return undefined
    const observed = await projects.observer.observe()
    const listening = projects.listener.listen(observed.dnsAddress, listenerPorts(rules.nat))
    return { ...observed, ports: await listening.catch((error: Error) => error) }
  }

  async #apply({ commands, slotsToSave, names, state, error }: HostPlan): Promise<void> {
    const { tools, projects, privateKeyFile } = this.#context
    // On a full disk, containers get other addresses after the next start of this program.
    if (slotsToSave) await tools.write(slotsFileOf(privateKeyFile), JSON.stringify(slotsToSave)).catch(() => {})
    // Addresses stay assigned and announced even if a command fails.
    this.#state = { ...this.#state, projects: state.projects }
    if (error !== undefined) throw error
    await this.execute(commands)
    this.#state = state
    if (names === undefined) return
    projects?.names.serve(names)
    projects?.listener.holdLease()
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work)
    this.#queue = done.catch(() => {})
    return done
  }
}
