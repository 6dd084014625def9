/** The table of network peers, as part of the replicated state. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import {
  addDevice,
  networkCommand,
  networkEntry,
  setHost,
  tunnelHost,
  wireGuardKey,
} from '../../../test/store/network-samples.ts'
import { aclUuid, bytesOf, Log, node } from '../../../test/store/samples.ts'
import { BadRequest, TooNew } from '../../errors.ts'
import { type Command, decodeCommand, encodeCommand, type Result } from '../command.ts'
import { networkPeersFormat } from '../migrations/log-levels.ts'
import { Store } from '../store.ts'

function openLog(level = networkPeersFormat) {
  const log = new Log()
  log.apply({ type: 'level.set', level })
  const peers = () => log.store.networkPeers().value
  return {
    log,
    peers,
    subnets: () => peers().Hosts.map(({ Name, Subnet }) => `${Name} ${Subnet}`),
    devices: () => peers().Devices.map(({ Name, Address, Host }) => `${Name} ${Address} ${Host}`),
  }
}

const errorOf = (result: Result): string => ('error' in result ? result.error : assert.fail('the command was accepted'))

describe('a tunnel host', () => {
  it('gets the first subnet that no row, no catalog entry and none of its routes has', () => {
    const { log, subnets } = openLog()
    log.register(node('outside'), networkEntry('10.210.2.0', 9))
    log.apply(setHost('vps', 1))
    log.apply(setHost('Nas', 2, { Avoid: ['10.210.3.77', '10.210.4.0/22', '192.168.0.0/16'] }))
    log.apply(setHost('mini', 3))
    log.apply(setHost('pi', 4, { Avoid: ['10.210.0.0/16'] }))
    assert.deepEqual(subnets(), ['mini 10.210.3.0/24', 'Nas 10.210.8.0/24', 'pi 10.211.0.0/24', 'vps 10.210.1.0/24'])
  })

  it('keeps the subnet of its row or of its catalog entry, unless an older entry claims that subnet', () => {
    const { log, subnets } = openLog()
    log.register(node('winner'), networkEntry('10.210.7.0', 1))
    log.register(node('loser'), networkEntry('10.210.7.0', 2))
    log.apply(setHost('loser', 2))
    log.apply(setHost('winner', 1, { Avoid: ['10.210.7.0/24'] }))
    log.deregister('winner')
    log.apply(setHost('WINNER', 3, { Avoid: ['10.0.0.0/8'] }))
    assert.deepEqual(subnets(), ['loser 10.210.1.0/24', 'WINNER 10.210.7.0/24'])
  })

  it('can update its row although a later catalog entry claims its key and subnet', () => {
    const { log } = openLog()
    log.apply(setHost('vps', 1))
    log.register(node('other'), networkEntry('10.210.1.0', 1))
    assert.deepEqual(log.apply(setHost('vps', 1, { Subnet: '10.210.1.0/24', Port: 4500 })), { value: true })
  })

  it('takes its devices along when it is deleted, also if it is outside the tunnel', () => {
    const { log, subnets, devices } = openLog()
    log.register(node('outside'), networkEntry('10.210.5.0', 9))
    for (const command of [setHost('vps', 1), addDevice('a', 2, 'VPS'), addDevice('b', 3, 'outside')])
      log.apply(command)
    log.deregister('outside')
    assert.deepEqual(devices(), ['a 10.210.0.2 vps', 'b 10.210.0.3 outside'])
    const results = ['Outside', 'outside'].map((name) => log.apply({ type: 'network.host.delete', name }))
    assert.deepEqual([results, devices()], [[{ value: true }, { value: false }], ['a 10.210.0.2 vps']])
    log.apply({ type: 'network.host.delete', name: 'vps' })
    assert.deepEqual([subnets(), devices()], [[], []])
  })

  it('is admitted together with the use of a join token, or not at all', () => {
    const { log, subnets, peers } = openLog()
    const id = aclUuid(1)
    const admit = (name: string, key: number) =>
      log.apply({ type: 'network.host.admit', name, host: tunnelHost(key), joinToken: id })
    log.apply({ type: 'security.addJoinToken', joinToken: { id, hash: '', role: 'server', expires: 1, uses: 1 } })
    log.apply(setHost('vps', 1))
    log.apply({ type: 'network.host.leave', name: 'vps', isLeaving: true })
    assertMentions(errorOf(admit('nas', 1)), 'vps')
    assert.deepEqual([admit('vps', 2), admit('pi', 3)], [{ value: true }, { value: false }])
    assert.deepEqual([subnets(), peers().Leaving], [['vps 10.210.1.0/24'], []])
  })

  it('keeps its row if it is admitted again just before the leader completes its departure', () => {
    const { log, subnets } = openLog()
    const id = aclUuid(1)
    log.apply({ type: 'security.addJoinToken', joinToken: { id, hash: '', role: 'server', expires: 1, uses: 1 } })
    for (const [key, name] of ['nas', 'pi'].entries()) {
      log.apply(setHost(name, key))
      log.apply({ type: 'network.host.leave', name, isLeaving: true })
    }
    log.apply({ type: 'network.host.admit', name: 'NAS', host: tunnelHost(3), joinToken: id })
    for (const name of ['nas', 'pi']) log.apply({ type: 'network.host.delete', name, onlyIfLeaving: true })
    assert.deepEqual(subnets(), ['NAS 10.210.1.0/24'])
  })
})

describe('the table of network peers', () => {
  it('refuses what is taken or missing, says what to do, and stays as it is', () => {
    const { log } = openLog()
    log.register(node('outside'), networkEntry('10.210.2.0', 9))
    log.apply(setHost('vps', 1))
    log.apply(addDevice('laptop', 2, 'vps'))
    const before = log.store.networkPeers()
    const refused = [
      ...[1, 2, 9].flatMap((key) => [setHost('nas', key), addDevice('phone', key, 'vps')]),
      ...['10.210.1.0/24', '10.210.2.0/24'].map((Subnet) => setHost('nas', 3, { Subnet })),
      setHost('nas', 3, { Avoid: ['0.0.0.0/0'] }),
      addDevice('Laptop', 3, 'vps'),
      addDevice('laptop', 2, 'outside'),
      addDevice('phone', 3, 'nas'),
    ]
    matchSnapshot(refused.map((command) => errorOf(log.apply(command))))
    for (const repeated of [setHost('vps', 1), addDevice('laptop', 2, 'vps')])
      assert.deepEqual(log.apply(repeated), { value: true })
    assert.deepEqual(log.store.networkPeers(), before)
  })

  it('has room for 511 hosts and 253 devices, and reuses the address of a removed device', () => {
    const { log, peers } = openLog()
    for (let at = 0; at < 511; at++) log.apply(setHost(`host${at}`, at))
    for (let at = 0; at < 253; at++) log.apply(addDevice(`device${at}`, 1000 + at, 'host0'))
    assert.deepEqual([peers().Hosts.length, peers().Devices.length], [511, 253])
    assertMentions(errorOf(log.apply(setHost('last', 2000))), '10.210.0.0/15')
    matchSnapshot(errorOf(log.apply(addDevice('last', 2000, 'host0'))))
    log.apply({ type: 'network.device.delete', name: 'device252' })
    log.apply(addDevice('last', 2000, 'host0'))
    assert.equal(peers().Devices.at(-1)?.Address, '10.210.0.254')
  })

  it('never has a name, key, subnet or address twice, nor a device without its host', async () => {
    await fc.assert(
      fc.property(fc.array(networkCommand, { maxLength: 60, size: 'max' }), (commands) => {
        const { log, peers } = openLog()
        for (const command of commands) {
          log.apply(command)
          const { Hosts, Devices } = peers()
          const values = [
            ...Hosts.flatMap(({ Name, PublicKey, Subnet }) => [Name.toLowerCase(), PublicKey, Subnet]),
            ...Devices.flatMap(({ Name, PublicKey, Address }) => [Name.toLowerCase(), PublicKey, Address]),
          ]
          assert.deepEqual([...new Set(values)], values)
          assert.ok(Devices.every(({ Host }) => values.includes(Host.toLowerCase())))
        }
      }),
    )
  })

  it('rejects invalid fields before they reach the log, and names the value', () => {
    const invalid: [value: string | number, Command][] = [
      ...['a b', '-a', 'x'.repeat(129)].map((name): [string, Command] => [name.slice(0, 80), setHost(name, 1)]),
      ['x'.repeat(64), addDevice('x'.repeat(64), 1, 'vps')],
      ['host', addDevice('laptop', 1, '')],
      // The second spelling of a valid key.
      ...['key', `${'A'.repeat(42)}B=`].map((PublicKey): [string, Command] => [
        PublicKey,
        setHost('a', 1, { PublicKey }),
      ]),
      ...[0, 65536, 1.5].map((Port): [number, Command] => [Port, setHost('a', 1, { Port })]),
      ...[
        '203.0.113.1',
        '203.0.113.1:0',
        '203.0.113.1:65536',
        '300.0.0.1:1',
        'example.com:1',
        '2001:db8::1:1',
        '0.0.0.0:1',
        '10.211.0.1:1',
      ].map((Endpoint): [string, Command] => [Endpoint, setHost('a', 1, { Endpoint })]),
      ...['10.210.0.0/24', '10.212.0.0/24', '10.210.2.0/23', '10.210.2.1/24', '10.210.2.0'].map(
        (Subnet): [string, Command] => [Subnet, setHost('a', 1, { Subnet })],
      ),
      ['fd00::/8', setHost('a', 1, { Avoid: ['fd00::/8'] })],
      [1000, setHost('a', 1, { Avoid: Array(1001).fill('10.0.0.0/24') })],
    ]
    for (const [value, command] of invalid) {
      assert.throws(
        () => decodeCommand(encodeCommand(command)),
        (error) => error instanceof BadRequest && error.message.includes(String(value)),
        String(value),
      )
    }
    for (const Endpoint of ['203.0.113.1:65535', '[2001:db8::1]:1'])
      decodeCommand(encodeCommand(setHost('a', 1, { Endpoint })))
  })

  it('records each change as an event, without merging the events of devices', () => {
    const { log } = openLog()
    log.apply(setHost('vps', 1))
    log.apply(setHost('vps', 2, { Endpoint: '203.0.113.10:51820' }))
    for (const key of [3, 4]) {
      log.apply({ type: 'network.device.delete', name: 'laptop' })
      log.apply(addDevice('laptop', key, 'vps'))
    }
    log.apply(setHost('nas', 5))
    log.apply(addDevice('phone', 6, 'nas'))
    log.apply({ type: 'network.host.delete', name: 'nas', cause: 'removed with force-leave' })
    matchSnapshot(
      [...log.store.clusterEvents().value].reverse().map(({ kind, node, cause }) => `${kind} ${node}: ${cause}`),
    )
  })

  it('stays as it is when an archive is restored', () => {
    const { log } = openLog()
    log.apply(setHost('vps', 1))
    const before = log.store.networkPeers()
    log.apply({ type: 'replacement.add', id: 'restore', part: 0, rows: [], pairs: [] })
    assert.deepEqual(log.apply({ type: 'replacement.take', id: 'restore', parts: 1 }), { value: true })
    assert.deepEqual(log.store.networkPeers(), before)
  })
})

describe('data format 9', () => {
  // The last build of format 8 wrote the file: the host `vps` has a catalog entry for 10.210.1.0/24, and a container report.
  it('opens a snapshot of format 8, and keeps its level in the next snapshot until the level rises', () => {
    const bytes = readFileSync(new URL('../../../test/data/snapshots/level-8.bin', import.meta.url))
    const log = new Log()
    log.store.restore([bytes])
    log.next = log.store.index + 1
    log.store.restore([bytesOf(log.store.snapshot())])
    assert.deepEqual([log.store.level, log.store.containerReports().value.length], [8, 1])
    log.apply({ type: 'level.set', level: networkPeersFormat })
    log.apply(setHost('nas', 2))
    log.apply(addDevice('laptop', 3, 'vps'))
    const copy = new Store()
    copy.restore(log.store.snapshot())
    assert.deepEqual(copy.networkPeers().value, {
      Hosts: [{ Name: 'nas', Subnet: '10.210.2.0/24', ...tunnelHost(2) }],
      Devices: [{ Name: 'laptop', PublicKey: wireGuardKey(3), Address: '10.210.0.2', Host: 'vps' }],
      Leaving: [],
    })
    assert.throws(() => new Store(8).restore(log.store.snapshot()), TooNew)
  })
})
