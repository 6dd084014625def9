/** Moves PostgreSQL between host2 and host3 while a client writes, and interrupts the move at each step. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import type { CommandResult, HostName } from '../hosts.ts'
import { followLifeEvents, type LifeEvent } from '../life-events.ts'
import type { DeployCluster } from './cluster.ts'
import { Database } from './database.ts'

const childrenOf = (pid: number): number[] =>
  readdirSync(`/proc/${pid}/task`).flatMap(
    (task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [],
  )

export function moveFaultTests(cluster: DeployCluster, name = 'shop'): void {
  const { hosts } = cluster
  const database = new Database(cluster, name)
  const disk = `/var/local/${name}-disk`
  let [source, target]: [HostName, HostName] = ['host2', 'host3']
  let lifeEvents: () => LifeEvent[]
  const command = () => `docker rollcall move ${name} db ${target}`

  before(async () => {
    hosts.type('host2', `mkdir -p ${disk}/uploads; head -c 4M /dev/urandom >${disk}/uploads/picture`)
    await database.start([`${disk}/uploads:/uploads`])
  })
  beforeEach(() => {
    lifeEvents = followLifeEvents(hosts, [source, target], name)
  })
  after(() => database.compose('down --volumes --timeout 0'))

  /** Holds the plugin when it prints the line, so that the fault hits that step. Without `fault`, sends the signal instead. */
  async function interrupt(line: string, fault: NodeJS.Signals | (() => unknown)): Promise<CommandResult> {
    hosts.untilVotingAndSaved()
    const { child, output, result } = cluster.start(`exec ${command()} --yes`)
    const reached = new Promise((resolve) =>
      child.stderr.on('data', () => output().includes(`\n${line}`) && resolve(0)),
    )
    await Promise.race([reached, result.then(({ output }) => assert.fail(`no line "${line}" in:\n${output}`))])
    // nsenter has started docker, which has started the plugin.
    const [plugin = 0] = childrenOf(child.pid as number).flatMap(childrenOf)
    assert.notEqual(plugin, 0)
    process.kill(plugin, typeof fault === 'string' ? fault : 'SIGSTOP')
    if (typeof fault === 'string') return result
    fault()
    process.kill(plugin, 'SIGCONT')
    return result
  }

  function assertNeverTwoDatabases(): void {
    const events = lifeEvents()
    const running = new Set([source])
    for (const { action, host } of events) {
      running[action === 'start' ? 'add' : 'delete'](host)
      assert.ok(running.size <= 1, JSON.stringify(events))
    }
  }

  async function assertOnlyOn(host: HostName): Promise<void> {
    const containers = database.containers().filter(({ service }) => service === 'db')
    assert.deepEqual(
      containers.map((each) => `${each.host} ${each.state}`),
      [`${host} running`],
    )
    assert.deepEqual(database.resources('volume'), [`${host} ${name}_data`])
    const policy = `docker inspect -f {{.HostConfig.RestartPolicy.Name}} ${name}-db-1; stat -c %s ${disk}/uploads/picture`
    assert.equal(hosts.type(host, policy), `always\n${4 * 2 ** 20}`)
    for (const each of [source, target]) {
      const leftovers = `find ${disk} ${hosts.disk(each)}/data/volumes -maxdepth 2 -name '.rollcall-move-*' -o -name uploads`
      assert.equal(hosts.try(each, leftovers).stdout.trim(), each === host ? `${disk}/uploads` : '')
    }
    await database.assertNoRowLost()
    if (host === target) [source, target] = [target, source]
  }

  /** Without `--yes`, the command undoes or finishes the move, and begins no other move. */
  const repeat = async () => (await cluster.start(command()).result).output

  it('moves the database with every acknowledged row, and the next up changes nothing', async () => {
    assertMentions(await cluster.refused(command()), `${name}_data`, `${disk}/uploads`, '--yes')
    const output = await cluster.type(`${command()} --yes`)
    assertMentions(output, `docker volume rm ${name}_data.rollcall-moved-`, `rm -r ${disk}/uploads.rollcall-moved-`)
    assertNeverTwoDatabases()
    const containers = database.containers()
    await database.compose('up -d')
    assert.deepEqual(database.containers(), containers)
    await assertOnlyOn(target)
  })

  for (const [line, isCommitted] of [
    ['Preparing', false],
    ['Stopping', false],
    ['Copying the path', false],
    ['Switching', true],
    ['Setting the old copy', true],
    ['Starting', true],
  ] as const)
    it(`${isCommitted ? 'finishes' : 'undoes'} a move whose plugin was killed at "${line}"`, async () => {
      await interrupt(line, 'SIGKILL')
      assertMentions(await database.refused('up -d'), command())
      const output = await repeat()
      assertMentions(output, isCommitted ? `Moved db to ${target}` : 'undone')
      assertNeverTwoDatabases()
      await assertOnlyOn(isCommitted ? target : source)
    })

  it('undoes the move at once after Ctrl-C', async () => {
    assert.notEqual((await interrupt('Stopping', 'SIGINT')).code, 0)
    assertNeverTwoDatabases()
    await assertOnlyOn(source)
  })

  it('refuses a target without space, and undoes the move if the disk fills during the copy', async () => {
    const full = target
    hosts.type(full, `mkdir -p ${disk}; mount -t tmpfs -o size=2m none ${disk}`)
    assertMentions(await cluster.refused(`${command()} --yes`), disk, '2 MB free')
    hosts.type(full, `mount -o remount,size=8m ${disk}`)
    const { code, output } = await interrupt('Stopping', () => hosts.type(full, `head -c 6M /dev/zero >${disk}/filler`))
    assert.notEqual(code, 0)
    assertMentions(output, full, 'picture', 'undone')
    assertNeverTwoDatabases()
    await assertOnlyOn(source)
    hosts.type(full, `umount ${disk}`)
  })

  for (const [role, line, runsMeanwhile] of [
    ['target', 'Stopping', 'source'],
    ['source', 'Copying', undefined],
    ['target', 'Switching', undefined],
    ['source', 'Switching', 'target'],
  ] as const)
    it(`survives that the ${role} is cut off at "${line}" and then reboots`, async () => {
      const roles = { source, target }
      const { code, output } = await interrupt(line, () => hosts.must(['scripts/hosts.sh', 'cut', roles[role]]))
      assert.notEqual(code, 0)
      assertMentions(output, command())
      assertNeverTwoDatabases()
      hosts.must(['scripts/hosts.sh', 'kill', roles[role]])
      cluster.boot(roles[role])
      await cluster.untilRecovered()
      assert.deepEqual(database.hosts, runsMeanwhile ? [roles[runsMeanwhile]] : [])
      assertMentions(await repeat(), line === 'Switching' ? `Moved db to ${target}` : 'undone')
      await assertOnlyOn(line === 'Switching' ? target : source)
    })
}
