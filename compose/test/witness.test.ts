/** Two servers and a witness on the doubles of the host commands. */
import assert from 'node:assert/strict'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { drainHost } from '../deploy/src/cli/commands/drain.ts'
import { HostBench } from './hosts/host-bench.ts'

describe('a witness', () => {
  let bench: HostBench
  beforeEach(() => {
    bench = new HostBench()
  })
  afterEach(() => bench.close())

  const init = 'init --yes --witness root@host3 root@host1 root@host2'
  const witnesses = () =>
    [...bench.membership.members.values()].flatMap(({ name, isWitness }) => (isWitness ? name : []))
  const errorOf = async (line: string) => (await bench.expectHosts(line, 1)).split('Error: ').at(-1)

  it('is in the plan of init with what it holds, and gets no Traefik', async () => {
    matchSnapshot(await bench.expectHosts(`${init} --dry-run --load-balancer`))
    await bench.expectHosts(`${init} --load-balancer`)
    assert.deepEqual(
      ['host1', 'host2', 'host3'].map((name) => bench.server(name).settings.TRAEFIK),
      ['yes', 'yes', undefined],
    )
    assert.deepEqual(bench.contentsOfWitness('host3'), [])
    await bench.expectHosts('init --yes --load-balancer root@host3 root@host1 root@host2')
    assert.deepEqual(witnesses(), ['host3'])
    assert.equal(bench.server('host3').settings.TRAEFIK, undefined)
  })

  it('arms the standby of two servers when it joins, and lets a lost server return as the standby', async () => {
    await bench.expectHosts('init --yes root@host1 root@host2')
    bench.settings = { failover: true, 'takeover-after': '20s' }
    await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'] } })
    await bench.expectHosts('host add --yes --witness root@host3')
    const { owner, standby, isArmed } = await bench.ownership(dataUnit)
    assert.equal(isArmed, true)
    bench.cutPower(owner)
    await bench.pass(90)
    assert.equal(bench.find('db')?.host, standby)
    await bench.boot(owner)
    await bench.untilArmed()
    assert.equal((await bench.ownership(dataUnit)).standby, owner)
    assert.deepEqual(bench.contentsOfWitness('host3'), [])
  })

  it('is refused without two servers, and beside another witness', async () => {
    const messages = [await errorOf('init --yes --witness root@host3 root@host1')]
    await bench.expectHosts('init --yes root@host1 root@host2')
    messages.push(await errorOf('host add --yes --witness root@host2'))
    messages.push(await errorOf('host add --yes --witness root@host3 --witness root@host4'))
    messages.push(await errorOf('host add --yes --with traefik --witness root@host3'))
    await bench.expectHosts('host add --yes --witness root@host3')
    messages.push(await errorOf('host add --yes --witness root@host4'))
    matchSnapshot(messages)
  })

  it('never becomes the last host, and is no host for the commands that move containers', async () => {
    await bench.expectHosts(init)
    await assert.rejects(
      bench.during(bench.newLaptop().withCluster((cluster) => drainHost(cluster, 'host3'))),
      /host3 is a witness/,
    )
    await bench.expectHosts('host remove --yes host2')
    assertMentions(await errorOf('host remove --yes host1'), 'only the witness would remain')
  })

  it('passes its role to its successor, also if the command is repeated after the lost witness has been removed', async () => {
    await bench.expectHosts(init)
    bench.cutPower('host3')
    const laptop = bench.newLaptop()
    bench.onLine = (line) => {
      if (/^\[.*Install Docker/.test(line)) laptop.isCut = true
    }
    assert.equal((await bench.operate('host replace --yes host3 root@host4', laptop)).status, 1)
    assert.deepEqual(witnesses(), [])
    await bench.expectHosts('host replace --yes host3 root@host4')
    assert.deepEqual(witnesses(), ['host4'])
  })

  it('can return as an ordinary server after its removal', async () => {
    await bench.expectHosts(init)
    await bench.expectHosts('host remove --yes host3')
    await bench.expectHosts('host add --yes root@host3')
    assert.deepEqual(witnesses(), [])
    const names = await bench.newLaptop().withCluster(async ({ hosts }) => hosts.all.map(({ name }) => name))
    assert.deepEqual(names, ['host1', 'host2', 'host3'])
  })
})
