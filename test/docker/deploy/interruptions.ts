/**
 * Kills the plugin or cuts off a host during `up`. A seed chooses the host, and the line of output at which the fault happens.
 * ROLLCALL_TEST_SEEDS has other seeds, separated by commas.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { Random } from '../../../registry/src/io/random.ts'
import { names } from '../hosts.ts'
import type { DeployCluster, RunningCommand } from './cluster.ts'
import { Ledger } from './ledger.ts'

const seeds = process.env.ROLLCALL_TEST_SEEDS?.split(',').map(Number) ?? [1]

const childrenOf = (pid: number): number[] =>
  readdirSync(`/proc/${pid}/task`).flatMap(
    (task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [],
  )

export function interruptionTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const progressOf = (output: string) => output.match(/^ *(Container|Network|Volume) .*/gm) ?? []
  /** The number of progress lines of an undisturbed first `up`, and of an `up` that replaces all containers. */
  const lineCounts: number[] = []

  function newLedger(name: string): Ledger {
    const ledger = new Ledger(cluster, name).define({ replicas: 3 })
    ledger.place({ db: 'host2' })
    return ledger
  }

  before(async () => {
    const ledger = newLedger('undisturbed')
    for (const version of [0, 1])
      lineCounts.push(progressOf(await ledger.compose('up -d 2>&1', `VERSION=${version}`)).length)
    await ledger.compose('down --volumes')
  })

  /** @returns a description of the point at which the fault happened */
  async function interrupt(
    ledger: Ledger,
    version: number,
    line: number,
    fault: (command: RunningCommand) => Promise<void>,
  ): Promise<string> {
    const command = cluster.start(ledger.command('up -d', `VERSION=${version}`))
    const { child, output, result } = command
    const point = new Promise<string>((resolve) => {
      const check = () => {
        const reached = progressOf(output())[line - 1]
        if (reached !== undefined) resolve(reached)
      }
      for (const stream of [child.stdout, child.stderr]) stream.on('data', check)
    })
    const reached = await Promise.race([
      point,
      result.then(({ output }) => assert.fail(`up ended before line ${line}:\n${output}`)),
    ])
    await fault(command)
    return `version ${version}, line ${line}:${reached}`
  }

  async function killPlugin({ child, result }: RunningCommand): Promise<void> {
    // nsenter has started docker, which has started the plugin.
    process.kill(childrenOf(child.pid as number).flatMap(childrenOf)[0] as number, 'SIGKILL')
    assert.notEqual((await result).code, 0)
  }

  /** `up` must end without the host. It succeeds if it no longer needed the host. */
  async function cutOff(host: string, { result }: RunningCommand): Promise<void> {
    hosts.must(['scripts/hosts.sh', 'cut', host])
    await result
    hosts.hosts('heal', host)
    await cluster.untilRecovered()
  }

  async function assertConverges(ledger: Ledger, version: number): Promise<void> {
    await ledger.compose('up -d --wait', `VERSION=${version}`)
    const containers = ledger.containers()
    assert.deepEqual(ledger.layout(), { db: 'host2', web: names.join(' ') })
    assert.equal(containers.length, 4)
    for (const { host, id } of containers)
      assert.equal(hosts.type(host, `docker exec ${id} printenv VERSION`), `${version}`)
    assert.deepEqual(ledger.resources('volume'), [`host2 ${ledger.name}_rows`])
    ledger.addRow()
    ledger.assertRows()
  }

  for (const seed of seeds)
    for (const kind of ['kill', 'cut'] as const)
      it(`loses no row and converges after ${kind === 'kill' ? 'the plugin is killed' : 'a host is cut off'}, seed ${seed}`, async () => {
        const random = new Random(2 * seed + Number(kind === 'cut'))
        const ledger = newLedger(`${kind}-${seed}`)
        for (const version of [0, 1, 2]) {
          const host = random.pick(names) as string
          // After the last lines, `up` may end before the fault.
          const line = random.between(1, (lineCounts[Math.min(version, 1)] as number) - 3)
          const point = await interrupt(ledger, version, line, kind === 'kill' ? killPlugin : (up) => cutOff(host, up))
          await assertConverges(ledger, version).catch((cause) => {
            throw new Error(`after the fault at ${point}${kind === 'cut' ? ` on ${host}` : ''}\n${cause.message}`, {
              cause,
            })
          })
        }
        await ledger.compose('down --volumes')
        assert.deepEqual([ledger.containers(), ledger.resources('network')], [[], []])
      })
}
