/**
 * A random sequence of `init` and `host` commands on a cluster with a database. Each command may lose its connection in any phase, and meet
 * the failure or the upgrade of another host. The user then repeats the command, or follows its advice.
 */
import assert from 'node:assert/strict'
import { rollcallVersion } from 'registry/versions'
import { Random } from '../../../registry/src/io/random.ts'
import { readSettings } from '../../deploy/src/cli/access/settings.ts'
import { advisedCommands } from '../advice.ts'
import { DataModel, type Protection } from './data-model.ts'
import { HostBench, type Outcome } from './host-bench.ts'
import type { LaptopDouble } from './laptop-double.ts'
import type { Provider } from './providers.ts'

/** What the user wants. */
interface Intent {
  line: string
  joining: string[]
  leaving?: string
  /** The joining host that is to be a witness. */
  witness?: string | undefined
  /** Checks the result, apart from the members. */
  check?(): void
}

/** The sequences from this seed on have witnesses. */
export const firstWitnessSeed = 1001

/** The sequences from this seed on also replace the secrets. */
export const firstRotationSeed = 2001

const attemptsMax = 6
const formerRelease = '0.9.0'
const someProviders: Provider[] = ['a public /32', "a private network behind the provider's firewall", "Oracle's rules"]

/** @returns how often each command and each disturbance has occurred @throws Error with the seed and the commands' output */
export async function runSequence(seed: number, length = 5): Promise<Record<string, number>> {
  const sequence = new Sequence(seed)
  try {
    await sequence.run(length)
    return sequence.counts
  } catch (error) {
    throw new Error(`seed ${seed}: ${(error as Error).message}\n\n${sequence.transcript.join('\n')}`, { cause: error })
  } finally {
    await sequence.close()
  }
}

class Sequence {
  readonly transcript: string[] = []
  readonly counts: Record<string, number> = {}
  readonly #random: Random
  readonly #bench: HostBench
  readonly #data: DataModel
  /** The hosts that the user takes for the members. */
  #members: string[] = []
  readonly #usesWitnesses: boolean
  readonly #rotates: boolean
  #witness: string | undefined
  /** The hosts that have failed during the present command, and will return. */
  readonly #failed = new Set<string>()
  /** The cluster refuses a new host with such a name. */
  readonly #lostNames = new Set<string>()
  /** A second user's upgrade. */
  #otherUpgrade: Promise<unknown> | undefined

  constructor(seed: number) {
    this.#random = new Random(seed)
    this.#rotates = seed >= firstRotationSeed
    this.#usesWitnesses = this.#rotates ? seed % 3 === 0 : seed >= firstWitnessSeed
    this.#bench = new HostBench(this.#pick(someProviders))
    this.#data = new DataModel(this.#bench, this.#pick<Protection>(['none', 'backups', 'failover', 'failover']))
  }

  async run(length: number): Promise<void> {
    const first = this.#spares.slice(0, Math.max(this.#data.hostsMin, this.#pick([1, 2, 3, 3, 3, 4])))
    const witness = this.#usesWitnesses && first.length > 2 ? this.#pick(first) : undefined
    if (witness) this.#note('init with a witness')
    const servers = logins(first.filter((name) => name !== witness))
    const line = `init --yes ${witness ? `--witness root@${witness} ` : ''}${servers}`
    await this.#achieve({ line, joining: first, witness })
    await this.#data.deploy()
    for (let step = 0; step < length; step++) {
      await this.#data.write()
      await this.#achieve(this.#rotates && step % 2 === 1 ? this.#rotation() : this.#nextIntent())
      await this.#data.check()
      this.#checkWitness()
    }
  }

  async close(): Promise<void> {
    await this.#bench.pass(1).finally(() => this.#bench.close())
  }

  get #spares(): string[] {
    return [...this.#bench.servers.keys()].filter((name) => !this.#members.includes(name) && !this.#lostNames.has(name))
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.fraction() * items.length)]!
  }

  #note(event: string, detail = ''): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1
    this.transcript.push(`# ${event} ${detail}`)
  }

  #nextIntent(): Intent {
    const bench = this.#bench
    const members = this.#members
    const [spare] = this.#spares
    const holder = this.#data.host
    const other = (): string => (this.#witness && this.#random.chance(0.5) ? this.#witness : this.#pick(members))
    const host = holder && this.#random.chance(0.5) ? holder : other()
    const canLose = this.#canSpare(host)
    const isWitness = host === this.#witness
    const serverCount = this.#bench.membership.servers.length
    const canReplace = !isWitness || serverCount > 1
    const choices: Record<string, false | undefined | '' | (() => Intent)> = {
      init: () => ({ line: `init --yes ${logins(members)}`, joining: [] }),
      add: spare && (() => ({ line: `host add --yes root@${spare}`, joining: [spare] })),
      'add a witness':
        this.#usesWitnesses &&
        !this.#witness &&
        serverCount > 1 &&
        spare &&
        (() => ({ line: `host add --yes --witness root@${spare}`, joining: [spare], witness: spare })),
      remove: canLose && (() => ({ line: `host remove --yes ${host}`, joining: [], leaving: host })),
      replace:
        canReplace &&
        spare &&
        (() => ({
          line: `host replace --yes ${host} root@${spare}`,
          joining: [spare],
          leaving: host,
          witness: isWitness ? spare : undefined,
        })),
      'remove a lost host':
        canLose &&
        (() => {
          this.#lose(host)
          return { line: `host remove --yes ${host}`, joining: [], leaving: host }
        }),
      'replace a wiped host':
        canLose &&
        canReplace &&
        (() => {
          this.#lose(host)
          bench.wipe(host)
          return {
            line: `host replace --yes ${host} root@${host}`,
            joining: [host],
            leaving: host,
            witness: isWitness ? host : undefined,
          }
        }),
      reboot: () => {
        const chosen = this.#random.chance(0.5) ? members : [host]
        const before = chosen.map((name) => bench.server(name).bootCount)
        const check = () =>
          assert.deepEqual(
            chosen.filter((name, at) => bench.server(name).bootCount === before[at]),
            [],
            'not rebooted',
          )
        return { line: `host reboot --yes ${chosen === members ? '--all' : host}`, joining: [], check }
      },
      upgrade: () => {
        for (const name of members)
          Object.assign(bench.server(name), { files: formerRelease, images: formerRelease, agent: formerRelease })
        const check = () =>
          assert.deepEqual(
            members.filter((name) => bench.server(name).agent !== rollcallVersion),
            [],
            'not upgraded',
          )
        return { line: 'host upgrade --yes', joining: [], check }
      },
    }
    const [name, create] = this.#pick(Object.entries(choices).filter(([, each]) => each))
    this.#note(name)
    if (isWitness && /^(remove|replace)/.test(name)) this.#note('the witness leaves')
    return (create as () => Intent)()
  }

  /** A host may be down when the rotation begins, and then returns after the first attempt. */
  #rotation(): Intent {
    const bench = this.#bench
    const { secrets } = bench.membership
    secrets.laptopToken('teammate')
    const former = { number: secrets.number, secrets: secrets.tokens.map(({ SecretID }) => SecretID) }
    const host = this.#pick(this.#members)
    this.#note('rotate')
    if (this.#members.length >= 3 && this.#random.chance(0.3)) {
      this.#note('a host is down during a rotation', host)
      this.#failed.add(host)
      bench.cutPower(host)
    }
    const check = () => {
      assert.equal(secrets.phase, 'idle')
      assert.ok(secrets.number > former.number)
      assert.deepEqual(
        former.secrets.filter((each) => secrets.isValid(each)),
        [],
        'former tokens',
      )
      assert.deepEqual(secrets.managementTokens, [process.env.CONSUL_HTTP_TOKEN], "the user's management token")
      assert.ok(secrets.isValid(readSettings(process.env)?.token ?? ''), "the laptop's token")
      assert.deepEqual(secrets.lockedOut, [], 'programs with retired tokens')
    }
    return { line: 'access rotate --yes', joining: [], check }
  }

  /** The host never returns with its data. */
  #lose(name: string): void {
    this.#lostNames.add(name)
    this.#data.lose(name)
    this.#bench.cutPower(name)
  }

  async #achieve(intent: Intent): Promise<void> {
    const bench = this.#bench
    let { line } = intent
    for (let attempt = 1; ; attempt++) {
      const { status, output } = await this.#attempt(line, intent, attempt <= 2)
      // With status 3, the host is replaced, but the services would not survive every further loss.
      if (status === 0 || (status === 3 && line.startsWith('host replace'))) break
      if (await this.#startsEmpty(output)) break
      assert.ok(attempt < attemptsMax, `"${line}" keeps failing`)
      line = await this.#follow(line, output.slice(output.lastIndexOf('\nError: ') + 1))
    }
    this.#members = [...this.#members.filter((name) => name !== intent.leaving), ...intent.joining].sort()
    if (intent.leaving && !this.#members.includes(intent.leaving)) bench.wipe(intent.leaving)
    this.#witness = intent.witness ?? (this.#witness === intent.leaving ? undefined : this.#witness)
    intent.check?.()
    this.#checkWitness()
    assert.deepEqual(bench.membership.voters.map(({ name }) => name).sort(), this.#members, 'the voters')
    assert.deepEqual(
      readSettings(process.env)
        ?.hosts.map(({ name }) => name)
        .sort(),
      this.#members,
      'the saved hosts',
    )
    bench.assertConnected()
  }

  #checkWitness(): void {
    const bench = this.#bench
    const witnesses = [...bench.membership.members.values()].flatMap(({ name, isWitness }) => (isWitness ? name : []))
    assert.deepEqual(witnesses, this.#witness ? [this.#witness] : [], 'the witnesses')
    for (const name of witnesses) assert.deepEqual(bench.contentsOfWitness(name), [], `the contents of ${name}`)
  }

  /** A cluster needs a host for the data. */
  #canSpare(name: string): boolean {
    return this.#members.some((other) => other !== name && other !== this.#witness)
  }

  /** Follows the advice for a lost host whose data had no backup. */
  async #startsEmpty(output: string): Promise<boolean> {
    if (!output.includes('start these services with empty data') || !this.#data.hasConsent) return false
    this.#note('the data is given up')
    await this.#bench.during(this.#bench.expect('compose up -d'))
    return true
  }

  /** @returns the next command */
  async #follow(line: string, error: string): Promise<string> {
    if (error.includes('then add --recover')) return line.replace('--yes', '--yes --recover')
    if (error.includes("Allow these ports between the hosts in your provider's firewall")) {
      this.#note("the provider's firewall is opened")
      for (const server of this.#bench.servers.values()) server.provided.filtered = []
    }
    const advised = advisedCommands(error)
    const rest = advised.find((each) => each.startsWith('host reboot'))
    if (rest) return rest.replace('reboot', 'reboot --yes')
    // All hosts have been rebooted.
    if (line.startsWith('host reboot') && advised.includes('status')) return 'host reboot --dry-run --all'
    for (const each of advised.filter((other) => /^(move|restore|failover) /.test(other))) {
      this.transcript.push(`$ ${each}`)
      await this.#bench.during(this.#bench.type(each))
      this.transcript.push(...this.#bench.log)
    }
    return line
  }

  async #attempt(line: string, intent: Intent, isDisturbed: boolean): Promise<Outcome> {
    const bench = this.#bench
    const laptop = bench.newLaptop()
    const warnings: string[] = []
    const disturbance = isDisturbed && this.#random.chance(0.75) ? this.#disturbance(laptop, intent) : undefined
    const moment = { phase: this.#random.fraction(), request: Math.floor(2 ** this.#random.between(0, 7)) }
    let requestsLeft = Infinity
    let shownToken: string | undefined
    const strike = () => {
      requestsLeft = Infinity
      disturbance?.()
    }
    this.transcript.push(`$ ${line}`)
    bench.onLine = (text) => {
      this.transcript.push(text)
      if (text.startsWith('Plan:')) warnings.push(text)
      shownToken = /^ {2}Management token: (\S+)$/m.exec(text)?.[1] ?? shownToken
      const [, number, count] = /^\[(\d+)\/(\d+)\]/.exec(text) ?? []
      // The phase had fewer requests.
      if (number && requestsLeft !== Infinity) requestsLeft = 1
      if (Number(number) === 1 + Math.floor(moment.phase * Number(count))) requestsLeft = moment.request
    }
    laptop.beforeRequest = () => {
      if (--requestsLeft === 0) strike()
    }
    const outcome = await bench.operate(line, laptop)
    if (shownToken) process.env.CONSUL_HTTP_TOKEN = shownToken
    const [, failedStep] = /Step (\d+) of 5 did not finish/.exec(outcome.output) ?? []
    if (failedStep && line.startsWith('access')) this.#note(`a rotation stops in step ${failedStep}`)
    if (outcome.status === 1) this.transcript.push(outcome.output.slice(outcome.output.lastIndexOf('\nError: ') + 1))
    this.#data.notePlan(warnings.join())
    const losses = bench.quorumLosses.splice(0)
    if (!warnings.join().includes('no quorum')) assert.deepEqual(losses, [], 'the cluster has lost its quorum')
    await this.#recover()
    return outcome
  }

  #disturbance(laptop: LaptopDouble, { leaving }: Intent): () => void {
    const bench = this.#bench
    const kind = this.#pick(['cut', 'cut', 'failure', 'failure', 'upgrade', 'loss'])
    const fraction = this.#random.fraction()
    const otherMember = (): string | undefined => {
      const others = this.#members.filter((name) => name !== leaving && bench.isAlive(name))
      return others[Math.floor(fraction * others.length)]
    }
    return () => {
      const other = otherMember()
      if (kind === 'failure' && other && !bench.isAboutToStop) {
        this.#note('another host fails', other)
        this.#failed.add(other)
        bench.cutPower(other)
      } else if (kind === 'upgrade' && other && bench.membership.voters.length >= 3) {
        this.#note('another user upgrades a host', other)
        this.#otherUpgrade = bench.upgrade(bench.server(other), { readsWarning: true }).catch(() => {})
      } else if (kind === 'loss' && leaving && bench.server(leaving).agent && this.#canLose(leaving)) {
        this.#note('the leaving host is lost', leaving)
        this.#lose(leaving)
      } else {
        this.#note('the connection is lost')
        laptop.isCut = true
      }
    }
  }

  /** A wiped host that has joined again is the new host. */
  #canLose(name: string): boolean {
    return !this.#data.hasLost(name) && this.#canSpare(name)
  }

  /** The failed hosts return, and the hosts get a moment before the next command. */
  async #recover(): Promise<void> {
    const bench = this.#bench
    for (const name of this.#failed) if (!bench.server(name).isUp) await bench.boot(name)
    this.#failed.clear()
    if (this.#otherUpgrade) await bench.during(this.#otherUpgrade)
    this.#otherUpgrade = undefined
    await bench.pass(6)
    assert.deepEqual(bench.quorumLosses, [], 'an upgrade has cost the quorum')
  }
}

const logins = (names: readonly string[]): string => names.map((name) => `root@${name}`).join(' ')
