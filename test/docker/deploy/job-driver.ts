/** Runs the sequences of `compose/test/jobs` on Docker hosts. All services run on host2 and host3, and share a network that spans hosts. */
import assert from 'node:assert/strict'
import type { JobRun, JobState } from 'registry/scheduled-jobs'
import { type JobName, jobNames, type Versions } from '../../../compose/test/jobs/job-model.ts'
import type { JobDriver, JobFile, PruneKind } from '../../../compose/test/jobs/job-sequence.ts'
import { cutPower, ownershipOf, untilOwnership } from '../failover/worker.ts'
import { type HostName, names, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

const minute = 60_000
/** A host looks for due runs every two seconds. */
const startDelayMax = 12_000
const unit = 'shop/_data'

export class DockerJobDriver implements JobDriver {
  readonly shop: Project
  readonly #cluster: DeployCluster
  #reachable: readonly HostName[] = names

  constructor(cluster: DeployCluster) {
    this.#cluster = cluster
    this.shop = new Project(cluster, 'shop')
  }

  /** No registry has these images, so running containers keep them on host1. `prune --all` prefers the tag `vN` to the tag of a revision. */
  buildImages(): void {
    for (const number of [1, 2, 3])
      this.#cluster.hosts.type(
        'host1',
        `docker run --name build --user root --network none rollcall/redis sh -c 'echo ${number} >/version' &&
        docker commit build report:v${number} && docker rm -v build &&
        docker run -d --network none report:v${number} sleep 1d`,
      )
  }

  write({ image, variable, secret, declaresReport, fails }: JobFile): void {
    const labels = { 'rollcall.host': 'host2,host3' }
    const common = { image: 'report:v1', user: 'root', init: true, labels }
    const job = {
      ...common,
      image: `report:v${image}`,
      command: ['sh', '-ec', 'echo $$(cat /version) $$VARIABLE $$(cat /run/secrets/token)'],
      environment: { VARIABLE: variable },
      secrets: ['token'],
      labels: { ...labels, 'rollcall.schedule': '* * * * *' },
      depends_on: fails ? { migrate: { condition: 'service_completed_successfully' } } : {},
    }
    const volumes = ['rows:/rows']
    this.shop.write('.env', `TOKEN=${secret}\n`)
    this.shop.write('compose.yml', {
      'x-rollcall': { failover: true, 'takeover-after': '20s' },
      services: {
        db: { ...common, volumes, restart: 'unless-stopped', command: 'redis-server --dir /rows' },
        ...(fails && { migrate: { ...common, command: ['false'] } }),
        dump: { ...job, volumes },
        ...(declaresReport && { report: job }),
        extra: { ...job, profiles: ['jobs'] },
      },
      secrets: { token: { environment: 'TOKEN' } },
      volumes: { rows: {} },
    })
  }

  async compose(line: string, caller: 'file' | 'name', status = 0): Promise<string> {
    const words = caller === 'file' ? this.shop.command(line) : `docker rollcall compose -p shop ${line}`
    const { code, output } = await this.#cluster.start(words).result
    assert.equal(code, status, `${words}\n${output}`)
    return output
  }

  plugin(line: string): Promise<string> {
    return this.#cluster.type(`docker rollcall ${line}`)
  }

  async prune(kind: PruneKind): Promise<void> {
    const all = ['container', 'network'].includes(kind) ? '' : '--all'
    for (const host of names) this.#cluster.hosts.type(host, `docker ${kind} prune --force ${all}`)
  }

  async duringTakeover(work: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster
    await untilOwnership(cluster, unit, { isArmed: true })
    const { owner, standby } = ownershipOf(cluster, unit)
    await cutPower(cluster, owner as HostName)
    this.#reachable = names.filter((host) => host !== owner)
    await untilOwnership(cluster, unit, { owner: standby, isStarting: false })
    cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=5'
    await work()
    cluster.variables = ''
    cluster.boot(owner as HostName)
    await cluster.untilRecovered()
    this.#reachable = names
    await untilOwnership(cluster, unit, { isArmed: true })
  }

  async observe(): ReturnType<JobDriver['observe']> {
    const database = this.shop.containers(this.#reachable).find(({ service }) => service === 'db')
    const { revisions = [] } = this.#read<{ revisions: { number: number }[] }>('revisions/shop') ?? {}
    return {
      isDatabaseRunning: database?.state === 'running',
      hasDatabase: database !== undefined,
      hasVolume: this.shop.resources('volume', this.#reachable).some((line) => line.endsWith(' shop_rows')),
      revisions: revisions.map(({ number }) => number),
    }
  }

  async nextMinute(expected: readonly JobName[]): Promise<Versions> {
    const since = Date.now()
    const time = Math.ceil(since / minute) * minute
    const runsOf = (name: JobName): JobRun[] => this.#read<JobState>(`jobs/shop/${name}`)?.runs ?? []
    const nextRunOf = (name: JobName): JobRun | undefined =>
      runsOf(name).findLast(({ scheduledAt }) => scheduledAt >= time)
    await until('the next minute has begun', () => Date.now() > time + startDelayMax)
    for (const name of expected) await until(`${name} has run`, () => nextRunOf(name)?.endedAt)
    const versions: Versions = {}
    for (const name of jobNames) {
      const times = runsOf(name).map(({ scheduledAt }) => scheduledAt)
      assert.equal(new Set(times).size, times.length, `${name} has run twice`)
      const run = expected.includes(name)
        ? nextRunOf(name)
        : runsOf(name).find(({ startedAt, result }) => startedAt > since && result !== 'failed')
      if (run === undefined) continue
      const output = await this.plugin(`jobs logs shop ${name} ${run.id}`)
      assert.equal(run.result, 'succeeded', output)
      const [image = '', variable = '', secret = ''] = output.replace(/.*\n/, '').split(' ')
      versions[name] = { image, variable, secret }
    }
    return versions
  }

  #read<T>(key: string): T | undefined {
    const { code, stdout } = this.#cluster.network.registry('host1', `kv get rollcall/deploy/${key}`)
    return code === 0 ? JSON.parse(stdout) : undefined
  }
}
