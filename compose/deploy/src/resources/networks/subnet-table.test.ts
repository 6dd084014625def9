import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { fixedAddress } from './addresses.ts'
import { type Allocation, allocate, parsePool, rangeOf, type SubnetTable, withEntry } from './subnet-table.ts'

/** The pool has four subnets. */
const wanted = (name: string, more: Partial<Allocation> = {}): Allocation => ({
  ...{ name, isInternal: false, newId: `new-${name}`, existing: undefined, hosts: ['host1'], members: ['host1'] },
  ...{ pool: rangeOf('10.216.0.0/19'), occupied: [], ...more },
})
const tableOf = (...names: string[]) =>
  names.reduce<SubnetTable>((table, name) => withEntry(table, allocate(table, wanted(name, { newId: name }))), [])
const without = (table: SubnetTable, ...names: string[]) =>
  names.reduce((rest, name) => withEntry(rest, { ...rest.find((each) => each.name === name)!, isRemoved: true }), table)

describe('the allocation of subnets', () => {
  it('reuses a subnet last, beginning with the subnet that has been free for longest', () => {
    assert.equal(allocate(without(tableOf('a', 'b'), 'a'), wanted('new')).subnet, '10.216.16.0/21')
    assert.equal(allocate(without(tableOf('a', 'b', 'c', 'd'), 'c', 'b'), wanted('new')).subnet, '10.216.16.0/21')
  })

  it('gives a recreated network its former subnet, with a new ID', () => {
    const { id, subnet } = allocate(without(tableOf('a', 'b'), 'b'), wanted('b'))
    assert.deepEqual([id, subnet], ['new-b', '10.216.8.0/21'])
  })

  it('keeps the ID and the slices of a network that was not removed', () => {
    const { id, hosts } = allocate(tableOf('a'), wanted('a', { hosts: ['host2', 'host1'] }))
    assert.deepEqual([id, hosts], ['a', ['host1', 'host2']])
  })

  it('skips ranges that a host uses, and those of the private network', () => {
    const occupied = [{ range: rangeOf('10.216.3.0/24') }, { range: rangeOf('10.216.8.0/21'), network: 'other' }]
    assert.equal(allocate(without(tableOf('a'), 'a'), wanted('a', { occupied })).subnet, '10.216.16.0/21')
    assert.throws(() => allocate([], wanted('a', { pool: rangeOf('10.212.0.0/14') })), matchSnapshot)
  })

  it('takes over the parts of a network that the table lacks, unless their subnet has passed to another network', () => {
    const existing = { name: 'a', id: 'old', subnet: '10.216.0.0/21', isInternal: false, hosts: ['', 'host2'] }
    assert.deepEqual(allocate([], wanted('a', { existing })), { ...existing, hosts: ['host1', 'host2'] })
    const { id, subnet } = allocate(tableOf('other'), wanted('a', { existing }))
    assert.deepEqual([id, subnet], ['new-a', '10.216.8.0/21'])
  })

  it('gives a seventeenth host only the slice of a host that has left', () => {
    const members = Array.from({ length: 16 }, (_, at) => `host${at}`)
    const table = [allocate([], wanted('a', { hosts: members }))]
    assert.throws(() => allocate(table, wanted('a', { hosts: ['late'], members })), matchSnapshot)
    const { hosts } = allocate(table, wanted('a', { hosts: ['late'], members: members.toSpliced(5, 1) }))
    assert.equal(hosts.indexOf('late'), 5)
  })

  it('rejects a pool that holds no subnet', () => {
    assert.throws(() => parsePool('10.0.0.0/24'), matchSnapshot)
  })
})

describe('the fixed address of a container', () => {
  const slice = rangeOf('10.216.0.128/25')

  it("is the predecessor's address only if that is in the host's slice", () => {
    assert.equal(fixedAddress(slice, 'web', ['10.216.0.131'], new Set(['10.216.0.131'])), '10.216.0.131')
    assert.equal(fixedAddress(slice, 'web', ['10.216.0.3'], new Set()), fixedAddress(slice, 'web', [], new Set()))
  })

  it('is never taken, the gateway or in the range of Docker', () => {
    const taken = new Set<string>()
    const next = () => fixedAddress(slice, 'web', [], taken)
    for (let address = next(); address !== undefined; address = next()) taken.add(address)
    const bytes = [...taken].map((address) => Number(address.split('.')[3]))
    assert.deepEqual([taken.size, Math.min(...bytes), Math.max(...bytes)], [94, 130, 223])
  })
})
