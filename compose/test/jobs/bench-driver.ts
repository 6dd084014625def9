/** Runs a sequence of `job-sequence.ts` on the doubles. Their networks do not span hosts, so only `extra` has a network. */
import assert from 'node:assert/strict'
import { dataUnit } from 'registry/ownership'
import type { HostName } from '../backup-bench.ts'
import type { ServiceEntry } from '../project-file.ts'
import { JobBench } from './job-bench.ts'
import type { Versions } from './job-model.ts'
import { type JobDriver, type JobFile, type PruneKind, runJobSequence } from './job-sequence.ts'

export async function runOnDoubles(seed: number): Promise<Record<string, number>> {
  const bench = new JobBench()
  try {
    return await runJobSequence(new BenchDriver(bench), seed)
  } finally {
    bench.close()
  }
}

class BenchDriver implements JobDriver {
  readonly #bench: JobBench

  constructor(bench: JobBench) {
    this.#bench = bench
    bench.settings = { failover: true, 'takeover-after': '20s' }
  }

  write({ image, variable, secret, declaresReport, fails }: JobFile): void {
    const job = (more: ServiceEntry): ServiceEntry => ({
      image: `report:${image}`,
      labels: { 'rollcall.schedule': '* * * * *' },
      secrets: ['token'],
      dependencies: fails ? ['migrate'] : [],
      ...more,
      keys: { environment: { EXIT_AFTER: '0', EXIT_STATUS: '0', OUTPUT: variable }, ...more.keys },
    })
    const data = { volumes: ['rows:/rows'], host: 'host1,host2' }
    this.#bench.token = secret
    this.#bench.file = {
      db: { image: 'db:1', ...data },
      ...(fails && { migrate: { exitStatus: 1 } }),
      dump: job(data),
      ...(declaresReport && { report: job({}) }),
      extra: job({ host: 'host3', network: 'back', keys: { profiles: ['jobs'] } }),
    }
  }

  compose(line: string, caller: 'file' | 'name', status = 0): Promise<string> {
    return /^(up|create)/.test(line) ? this.#bench.deployFile(line, status) : this.#bench.verb(line, caller)
  }

  plugin(line: string): Promise<unknown> {
    return this.#bench.expect(line)
  }

  async prune(kind: PruneKind): Promise<void> {
    // A unit's standby starts its placeholders a moment after a deployment.
    await this.#bench.pass(1.25)
    this.#bench.dockerPrune(kind)
  }

  async duringTakeover(work: () => Promise<void>): Promise<void> {
    const bench = this.#bench
    const { owner, standby } = await bench.ownership(dataUnit)
    await bench.advance(60_000)
    await bench.untilRoles(`${owner} ${standby} armed`)
    await bench.untilRound(standby)
    bench.cutPower(owner as HostName)
    await bench.untilRoles(`${standby} ${owner} unarmed`)
    await work()
    await bench.boot(owner as HostName)
    await bench.advance(60_000)
    await bench.untilRoles(`${standby} ${owner} armed`)
  }

  async observe(): ReturnType<JobDriver['observe']> {
    const { agent, engines } = this.#bench
    const database = this.#bench.find('db')?.container
    const { revisions = [] } = JSON.parse((await agent.client.kv.text('rollcall/deploy/revisions/shop')) ?? '{}')
    return {
      isDatabaseRunning: database?.isRunning === true,
      hasDatabase: database !== undefined,
      hasVolume: engines.some(({ volumes }) => volumes.has('shop_rows')),
      revisions: revisions.map(({ number }: { number: number }) => number),
    }
  }

  async nextMinute(): Promise<Versions> {
    const runs = await this.#bench.nextMinute()
    const entries = runs.map(({ service, image, variable, secret }) => [
      service,
      { image: image.split(':')[1], variable, secret },
    ])
    const versions = Object.fromEntries(entries)
    assert.equal(Object.keys(versions).length, runs.length, `a job has run twice\n${JSON.stringify(runs)}`)
    return versions
  }
}
