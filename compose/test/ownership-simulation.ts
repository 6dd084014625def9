/**
 * Two hosts, or three for a unit, or two with a witness, with `OwnershipMachine`, a kernel with a fence, and a registry with check-and-set, in simulated time. Messages and writes can be
 * lost or delayed, and each process has its own clock. The simulation fails as soon as two exclusive copies can use the network.
 */
import assert from 'node:assert/strict'
import { type Ownership, withSwappedHosts } from 'registry/ownership'
import { type Facts, OwnershipMachine, type SavedRole, timing } from 'rollcall-core/model/failover/ownership-machine'
import { Random } from '../../registry/src/io/random.ts'

export type Kind = 'plain' | 'exclusive' | 'data' | 'unit' | 'witness'
type Name = 'a' | 'b' | 'c'

const tick = 250
const takeoverDelays = { plain: 0, exclusive: 0, data: timing.waitWithData, unit: 20_000, witness: 20_000 }

interface Process {
  machine: OwnershipMachine
  /** Its clock minus the true time. */
  offset: number
  /** What the process knows of the kernel's fence, by its own clock. */
  fencedAt: number
  stalledUntil: number
  isWriting: boolean
  isWorking: boolean
  failure: string
}

class Host {
  container: Facts['container'] = 'missing'
  isOn = true
  hasPermit = true
  /** By the true time. */
  fencedAt = Infinity
  failsToStart = false
  /** While the program that sets the fence hangs. */
  fenceStuckUntil = 0
  process: Process | undefined
  saved: SavedRole = { epoch: 1, isActive: false, longPromise: 0, hasLongPromise: false }
}

export class OwnershipSimulation {
  readonly hosts = { a: new Host(), b: new Host(), c: new Host() }
  readonly #names: Name[]
  /** Each change of the active hosts. */
  readonly history = ['a']
  ownership: Ownership
  #index = 1
  #now = 0
  #delayMax = 0
  #witnessLostUntil = 0
  #events: { at: number; run(): void }[] = []
  readonly #cutUntil = new Map<string, number>()
  readonly #snapshots: Ownership[] = []
  readonly #kind: Kind
  readonly #seed: number
  readonly #random: Random
  readonly #Machine: typeof OwnershipMachine

  constructor(kind: Kind, seed = 1, Machine = OwnershipMachine) {
    this.#kind = kind
    this.#names = kind === 'unit' ? ['a', 'b', 'c'] : ['a', 'b']
    this.#seed = seed
    this.#random = new Random(seed)
    this.#Machine = Machine
    this.ownership = {
      ...{ serial: 1, plan: 'plan', epoch: 1, owner: 'a', standby: 'b', isExclusive: kind !== 'plain' },
      ...{
        isArmed: false,
        isSuspended: false,
        isStarting: false,
        isLossless: false,
        isReturn: false,
        reason: '',
        changedAt: 0,
        takeovers: [],
      },
    }
    this.#snapshots.push(this.ownership)
    this.hosts.a.container = 'running'
    this.hosts.a.saved.isActive = true
    for (const name of this.#names) this.#startProcess(name)
  }

  /** The hosts whose containers can use the network. */
  get active(): Name[] {
    return this.#names.filter((name) => {
      const { isOn, container, hasPermit, fencedAt } = this.hosts[name]
      return isOn && container === 'running' && (this.#kind === 'plain' || (hasPermit && fencedAt > this.#now))
    })
  }

  run(seconds: number): this {
    for (const end = this.#now + seconds * 1000; this.#now < end;) {
      this.#now += tick
      const due = this.#events.filter(({ at }) => at <= this.#now)
      if (due.length > 0) this.#events = this.#events.filter(({ at }) => at > this.#now)
      for (const { run } of due) run()
      for (const name of this.#names) this.#step(name)
      const active = this.active.join('')
      if (active !== this.history.at(-1)) this.history.push(active)
      if (active.length > 1 && this.#kind !== 'plain')
        assert.fail(`both hosts are active at ${this.#now} ms of seed ${this.#seed}`)
    }
    return this
  }

  runWithFaults(): void {
    const faults: ((name: Name, seconds: number) => unknown)[] = [
      (name, seconds) => {
        this.cutPower(name)
        this.#after(seconds * 1000, () => this.boot(name))
      },
      (name, seconds) => this.restart(name, seconds),
      (name, seconds) => this.restart(name, seconds, { isClean: true }),
      (name) => this.restart(name, 1),
      (name) => this.restart(name, 1, { isClean: true }),
      (name, seconds) => Object.assign(this.hosts[name].process ?? {}, { stalledUntil: this.#now + seconds * 1000 }),
      (name, seconds) => Object.assign(this.hosts[name], { fenceStuckUntil: this.#now + seconds * 1000 }),
      (name, seconds) => this.cut([`${name}>${this.#peerOf(name)}`], seconds),
      (name, seconds) => this.cut([`${name}>registry`], seconds),
      (name, seconds) =>
        this.cut(
          [`${name}>registry`, ...this.#names.flatMap((each) => [`${name}>${each}`, `${each}>${name}`])],
          seconds,
        ),
      (_name, seconds) =>
        this.cut(
          this.#names.map((each) => `${each}>registry`),
          seconds,
        ),
      () => this.handOver(),
      () => {
        this.#delayMax = this.#pick([0, 2000, 20_000])
      },
      (name) => Object.assign(this.hosts[name], { failsToStart: !this.hosts[name].failsToStart }),
    ]
    // Long enough for the owner to disarm its standby.
    if (this.#kind === 'witness') faults.push((_name, seconds) => this.loseWitness(3 * seconds))
    for (let count = 0; count < 40; count++) {
      this.run(this.#pick([0.25, 1, 2, 5, 10, 20]))
      this.#pick(faults)(
        this.#pick(this.#names),
        this.#pick([2, 5, 10, 20, 40, { plain: 8, exclusive: 8, data: 200, unit: 70, witness: 70 }[this.#kind]]),
      )
    }
    this.#delayMax = 0
    for (const host of Object.values(this.hosts)) host.failsToStart = false
    this.run(560).assertSettled()
  }

  assertSettled(expected = this.ownership.owner): void {
    const { owner, isArmed } = this.ownership
    assert.deepEqual(
      {
        owner,
        isArmed,
        active: this.active,
        withContainer: this.#names.filter((name) => this.hosts[name].container !== 'missing'),
      },
      { owner: expected, isArmed: true, active: [expected], withContainer: [expected] },
      `seed ${this.#seed} ends with ${JSON.stringify(this.ownership)}`,
    )
  }

  cutPower(name: Name): void {
    Object.assign(this.hosts[name], { isOn: false, process: undefined, hasPermit: false, fencedAt: Infinity })
  }

  loseWitness(seconds: number): void {
    this.#witnessLostUntil = this.#now + seconds * 1000
  }

  boot(name: Name): void {
    this.hosts[name].isOn = true
    this.#startProcess(name)
  }

  /** A clean stop first asks for a long promise. */
  restart(name: Name, seconds: number, { isClean = false } = {}): void {
    const host = this.hosts[name]
    const { process } = host
    if (process === undefined) return
    process.machine.isStopping = isClean
    this.#after(isClean ? 2000 : 0, () => {
      if (host.process === process) host.process = undefined
      this.#after(seconds * 1000, () => this.#startProcess(name))
    })
  }

  /** @param links such as `a>b` and `a>registry` */
  cut(links: string[], seconds: number): void {
    for (const link of links) this.#cutUntil.set(link, this.#now + seconds * 1000)
  }

  /** Like `docker rollcall failover`. */
  handOver(): void {
    if (this.ownership.isArmed) this.#store(withSwappedHosts(this.ownership))
  }

  /** @param number counts the writes */
  restoreSnapshot(number: number): void {
    this.ownership = this.#snapshots[number]!
    this.#index = number + 1
  }

  #store(ownership: Ownership): void {
    this.ownership = { ...ownership, serial: ownership.serial + 1 }
    this.#index = this.#snapshots.push(this.ownership)
  }

  #startProcess(name: Name): void {
    const host = this.hosts[name]
    if (!host.isOn || host.process !== undefined) return
    const kind = this.#kind
    const pairing = {
      plan: 'plan',
      host: name,
      peer: name === 'a' ? 'b' : 'a',
      isExclusive: kind !== 'plain',
      takeoverAfter: takeoverDelays[kind],
    }
    const offset = this.#pick([0, 1e6, 5e7]) - this.#now
    const machine = new this.#Machine(pairing, host.saved, this.#now + offset)
    host.process = {
      machine,
      offset,
      fencedAt: Infinity,
      stalledUntil: 0,
      isWriting: false,
      isWorking: false,
      failure: '',
    }
  }

  #step(name: Name): void {
    const host = this.hosts[name]
    const { process } = host
    if (process === undefined || process.stalledUntil > this.#now) return
    const { machine, offset } = process
    const now = this.#now + offset
    const { openUntil, action, write, wantsRead } = machine.decide(now, this.#factsOf(name, process))
    host.saved = { ...machine.saved }
    if (openUntil !== undefined && host.fenceStuckUntil <= this.#now) {
      process.fencedAt = openUntil
      host.fencedAt = openUntil - offset
      host.hasPermit ||= openUntil > now
    }
    if (write) this.#write(name, process, write.ownership, write.index)
    if (wantsRead || machine.index !== this.#index) this.#read(name, process)
    if (action === 'retire') host.container = 'missing'
    if (action === 'start' && !process.isWorking && (this.#kind === 'plain' || process.fencedAt > now))
      this.#start(name, process)
    const heartbeat = this.#now % 1000 === 0 && machine.heartbeat(now, this.#factsOf(name, process))
    if (!heartbeat) return
    const peerName = machine.peer as Name
    this.#send(`${name}>${peerName}`, () => {
      const peer = this.hosts[peerName].process
      if (peer === undefined) return
      this.#inProcess(peerName, peer, (at) => {
        const reply = peer.machine.answer(heartbeat, at, this.#factsOf(peerName, peer))
        this.hosts[peerName].saved = { ...peer.machine.saved }
        this.#send(`${peerName}>${name}`, () =>
          this.#inProcess(name, process, (at) => machine.receive(reply, heartbeat.epoch, at, peerName)),
        )
      })
    })
  }

  #start(name: Name, process: Process): void {
    const host = this.hosts[name]
    const { current, index } = process.machine
    process.isWorking = true
    this.#after(500, () =>
      this.#inProcess(name, process, () => {
        process.isWorking = false
        if (process.machine.current?.epoch !== current?.epoch) return
        process.failure = host.failsToStart && host.container === 'missing' ? 'The port is taken' : ''
        if (process.failure !== '') return
        host.container = 'running'
        this.#write(name, process, { ...current!, isStarting: false, reason: '' }, index)
      }),
    )
  }

  #factsOf(name: Name, { fencedAt, failure }: Process): Facts {
    const running = this.#names.filter((each) => this.hosts[each].isOn && !this.#isCut(`${each}>registry`))
    const peer = this.#peerOf(name)
    const spare = running.find((each) => each !== name && each !== peer)
    return {
      container: this.hosts[name].container,
      fencedAt,
      obstacle: '',
      failure,
      hasPeerFailed: !running.includes(peer),
      spare,
      hasFewHosts: this.#kind === 'witness' && this.#runningVoters < 3,
    }
  }

  get #runningVoters(): number {
    return this.#names.filter((name) => this.hosts[name].isOn).length + Number(this.#witnessLostUntil <= this.#now)
  }

  #peerOf(name: Name): Name {
    return (this.hosts[name].saved.peer as Name) ?? (name === 'a' ? 'b' : 'a')
  }

  /** The write may take effect long after the process has given up. */
  #write(name: Name, process: Process, ownership: Ownership, index: number): void {
    if (process.isWriting) return
    process.isWriting = true
    this.#after(1000, () => Object.assign(process, { isWriting: false }))
    this.#send(`${name}>registry`, () => index === this.#index && this.#store(ownership))
  }

  #read(name: Name, process: Process): void {
    if (this.#isCut(`${name}>registry`)) return
    const [ownership, index, requestedAt] = [this.ownership, this.#index, this.#now + process.offset]
    this.#send(`${name}>registry`, () =>
      this.#inProcess(name, process, (at) => process.machine.observe(ownership, index, requestedAt, at)),
    )
  }

  #inProcess(name: Name, process: Process, work: (now: number) => void): void {
    if (this.hosts[name].process !== process) return
    if (process.stalledUntil <= this.#now) work(this.#now + process.offset)
    else this.#after(process.stalledUntil - this.#now, () => this.#inProcess(name, process, work))
  }

  #send(link: string, run: () => void): void {
    if (this.#isCut(link)) return
    if (this.#delayMax === 0 || this.#pick([true, false])) run()
    else this.#after(this.#random.fraction() * this.#delayMax, run)
  }

  #isCut(link: string): boolean {
    if (this.#kind === 'witness' && link.endsWith('>registry') && this.#runningVoters < 2) return true
    return (this.#cutUntil.get(link) ?? 0) > this.#now
  }

  #after(delay: number, run: () => void): void {
    this.#events.push({ at: this.#now + delay, run })
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.fraction() * choices.length)]!
  }
}

export function simulateSeeds(
  count: number,
  Machine = OwnershipMachine,
  kinds: Kind[] = ['exclusive', 'data', 'exclusive', 'plain'],
): void {
  for (let seed = 1; seed <= count; seed++)
    new OwnershipSimulation(kinds[seed % kinds.length]!, seed, Machine).runWithFaults()
}
