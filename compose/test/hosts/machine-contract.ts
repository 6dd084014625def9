/** What the host commands expect of a `HostMachine`. `host-contract.test.ts` runs these tests on the double, and `long/laptop-growth` over SSH. */
import assert from 'node:assert/strict'
import { Failure } from 'rollcall-installer/lib/errors'
import { TurnLock } from 'rollcall-installer/lib/turn-lock'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { memberAddress } from '../../deploy/src/cli/installation/address-choices.ts'
import type { Server } from '../../deploy/src/cli/installation/host-machine.ts'
import type { Laptop } from '../../deploy/src/cli/installation/laptop.ts'

/** A cluster that `init` has made of host1, host2 and host3, without projects. */
export interface ContractCluster {
  laptop: Laptop
  managementToken: string
  cutPower(name: 'host3'): void
  boot(name: 'host3'): unknown
}

const wrongToken = '00000000-0000-0000-0000-000000000001'

/** Each test leaves the three hosts in the cluster. */
export function machineContract(currentCluster: () => ContractCluster): void {
  let cluster: ContractCluster
  let one: Server
  let two: Server
  let three: Server

  before(async () => {
    cluster = currentCluster()
    const addresses = ['host1', 'host2', 'host3'].map((name) => ({ url: `ssh://root@${name}`, chosenName: '' }))
    ;[one, two, three] = (await cluster.laptop.examineServers(addresses)) as [Server, Server, Server]
  })

  const states = async () =>
    (await one.machine.ask('members', {}))
      ?.filter(({ status }) => status !== 'left')
      .map(({ name, status, isVoter }) => `${name} ${status}${isVoter ? ' voter' : ''}`)
      .sort()
  const untilSpare = () =>
    until('host1 can be spared', async () => (await one.machine.ask('can-spare', { host: 'host1' }))?.ok)

  it('describes a member', async () => {
    assert.equal(two.name, 'host2')
    assert.equal(two.machine.label, 'root@host2')
    assert.equal(two.machine.isLocal, false)
    assert.equal(two.isAgentRunning, true)
    assert.equal(two.installation, '/opt/rollcall')
    assert.notEqual(two.cluster, '')
    assert.equal(two.cluster, one.cluster)
    assert.ok(two.addresses.some(({ address }) => address === memberAddress(two)))
    assert.ok((await two.machine.installedImages()).names.includes('registry'))
    assert.deepEqual(await two.machine.backups.repositories(), [])
    assert.deepEqual(await states(), ['host1 alive voter', 'host2 alive voter', 'host3 alive voter'])
  })

  it('keeps no management token that init has shown, and refuses another token', async () => {
    const request = { method: 'PUT', path: '/v1/rollcall/security/join-token', isStrict: true } as const
    assert.equal(await one.machine.unshownToken(), '')
    assert.equal(await one.machine.ask('may', request, cluster.managementToken), true)
    assert.equal(await one.machine.ask('may', request, wrongToken), false)
    await assert.rejects(one.machine.createJoinToken({ managementToken: wrongToken, uses: 1 }), Failure)
  })

  it('keeps an added setting through a further run of join.sh', async () => {
    await two.machine.addSettings({ CONTRACT: 'replaced' })
    await two.machine.addSettings({ CONTRACT: "it's $5" })
    await two.machine.join({ kind: 'complete', isSecure: true })
    assert.equal((await two.machine.examine()).settings.CONTRACT, "it's $5")
  })

  it('finds that a container can signal its own processes', () => assert.doesNotReject(two.machine.checkContainers()))

  it('reaches the ports that listen, and no others', async () => {
    const address = memberAddress(two)
    const targets = ['8301/tcp', '9401/udp', '9402/tcp'].map((port) => ({ address, port }))
    await two.machine.ports.listen({ address, published: [], host: ['9401/udp'] })
    const closed = await one.machine.ports.closedPorts(targets).finally(() => two.machine.ports.stopListening())
    assert.deepEqual(closed, [{ address, port: '9402/tcp' }])
  })

  it('gives the lock to one host at a time', async () => {
    const lockOf = ({ name, machine }: Server) =>
      new TurnLock((question, args) => machine.ask(question, args), { host: name, purpose: 'reboot', seconds: 120 })
    const turnOf = ({ name, machine }: Server) => machine.ask('await-turn', { host: name, purpose: 'reboot' })
    await untilSpare()
    assert.equal(await lockOf(one).acquire(), true)
    assert.deepEqual(await turnOf(two), { state: 'blocked', obstacle: 'host1 is being rebooted' })
    assert.equal(await lockOf(two).acquire(), false)
    // The first lock is what an interrupted command leaves.
    assert.deepEqual(await turnOf(one), { state: 'needs-lock' })
    const lock = lockOf(two)
    assert.equal(await lock.acquire(), true)
    await lock.release()
    assert.deepEqual(await turnOf(one), { state: 'needs-lock' })
  })

  it('fails for a host that is down, and spares no other host meanwhile', async () => {
    const mark = await three.machine.bootMark()
    assert.equal(await three.machine.bootMark(), mark)
    cluster.cutPower('host3')
    await until('host3 has failed', async () => (await states())?.includes('host3 failed voter'))
    await assert.rejects(three.machine.reconnect(), Failure)
    await assert.rejects(three.machine.bootMark(), Failure)
    assert.equal(await three.machine.ask('has-leader', {}), undefined)
    const turn = await until('the leader misses host3', async () => {
      const answer = await one.machine.ask('await-turn', { host: 'host1', purpose: 'reboot' })
      return answer?.state === 'blocked' && answer.obstacle.includes('unhealthy') ? answer : undefined
    })
    assertMentions(turn.obstacle, 'host3')
    assert.equal((await one.machine.ask('can-spare', { host: 'host1' }))?.ok, false)
    assert.equal((await one.machine.ask('removal-risk', { host: 'host1' }))?.ok, false)
    assert.equal((await one.machine.ask('find-host', { host: 'host3' }, cluster.managementToken))?.state, 'dead')
    await cluster.boot('host3')
    await three.machine.reconnect()
    assert.notEqual(await three.machine.bootMark(), mark)
    await untilSpare()
  })

  it('removes no host that runs', async () => {
    await assert.rejects(
      one.machine.removeLostHost({ name: 'host3', managementToken: cluster.managementToken }),
      Failure,
    )
  })

  it('lets a host leave, and enter again with a join token', async () => {
    const { managementToken } = cluster
    const address = memberAddress(three)
    await three.machine.leave({ deletesData: true })
    const { agent, cluster: formerCluster } = await three.machine.examine()
    assert.deepEqual({ agent, formerCluster }, { agent: '', formerCluster: '' })
    await until('host3 has left', async () => (await states())?.length === 2)
    assert.deepEqual(await one.machine.ask('await-turn', { host: 'host1', purpose: 'reboot' }), {
      state: 'needs-no-lock',
      reason: 'too-few',
    })
    await cluster.laptop.copyFiles(one, [three])
    const names = ['network', 'registry', 'registrator']
    await cluster.laptop.shareImages({ members: [one], hosts: [{ ...three, cluster: '' }], names, archive: undefined })
    await three.machine.join({
      kind: 'enter',
      name: 'host3',
      contact: { way: 'direct', address, memberAddress: memberAddress(one), isSecure: true, hasNetwork: true },
      joinToken: await one.machine.createJoinToken({ managementToken, uses: 1 }),
      role: {},
    })
    assert.deepEqual(await one.machine.ask('await-votes', { hosts: ['host3'], seconds: 120 }), { ok: true, voters: 3 })
    assert.equal((await three.machine.examine()).cluster, one.cluster)
  })
}
