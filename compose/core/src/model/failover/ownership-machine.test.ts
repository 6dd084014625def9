import assert from 'node:assert/strict'
import { fewHostsReason } from 'registry/ownership'
import { OwnershipSimulation, simulateSeeds } from '../../../../test/ownership-simulation.ts'

describe('the ownership of a service', () => {
  it('never lets exclusive copies overlap, and ends with one running copy and an armed standby', () => {
    simulateSeeds(60)
  })

  for (const [kind, from, to] of [
    ['plain', 3, 6],
    ['exclusive', 14, 17],
    ['data', 179, 183],
  ] as const)
    it(`passes to the standby ${from} to ${to} seconds after a power cut: ${kind}`, () => {
      const simulation = new OwnershipSimulation(kind).run(20)
      simulation.cutPower('a')
      assert.deepEqual([simulation.run(from).active, simulation.run(to - from).active], [[], ['b']])
      simulation.boot('a')
      simulation.run(30).assertSettled('b')
    })

  for (const kind of ['plain', 'exclusive', 'data'] as const) {
    const faults: Record<string, (simulation: OwnershipSimulation) => unknown> = {
      'no quorum': (each) => each.cut(['a>registry', 'b>registry'], 600),
      "the owner's agent is down": (each) => each.cut(['a>registry'], 600),
      'the hosts reach only the registry': (each) => each.cut(['a>b', 'b>a'], 600),
      'the standby is off': (each) => each.cutPower('b'),
      "an upgrade restarts the owner's process": (each) => each.restart('a', 40, { isClean: true }),
      "the owner's process crashes": (each) => each.restart('a', 3),
      'a snapshot is restored': (each) => each.restoreSnapshot(0),
    }
    for (const [title, fault] of Object.entries(faults))
      it(`does not interrupt the service if ${title}: ${kind}`, () => {
        const simulation = new OwnershipSimulation(kind).run(20)
        fault(simulation)
        assert.deepEqual([simulation.run(700).history, simulation.ownership.owner], [['a'], 'a'])
      })

    it(`stays with a service that its user has stopped: ${kind}`, () => {
      const simulation = new OwnershipSimulation(kind).run(20)
      simulation.hosts.a.container = 'stopped'
      simulation.run(2).cutPower('a')
      assert.deepEqual(simulation.run(700).active, [])
    })

    it(`returns to the old host if the new host cannot start the service: ${kind}`, () => {
      const simulation = new OwnershipSimulation(kind).run(20)
      simulation.hosts.b.failsToStart = true
      simulation.handOver()
      assert.deepEqual(simulation.run(30).active, ['a'])
    })
  }

  it('lets a fenced owner continue when all hosts meet again', () => {
    const simulation = new OwnershipSimulation('exclusive').run(20)
    simulation.cut(['a>registry', 'b>registry'], 25)
    simulation.cut(['a>b', 'b>a'], 29)
    assert.deepEqual(simulation.run(60).history, ['a', '', 'a'])
  })

  it('can still disarm its standby after the restore of a snapshot', () => {
    const simulation = new OwnershipSimulation('exclusive').run(20)
    simulation.restoreSnapshot(0)
    simulation.run(5).cutPower('b')
    assert.deepEqual(simulation.run(60).history, ['a'])
  })

  it('stays with the successor when a snapshot of the former owner is restored', () => {
    const simulation = new OwnershipSimulation('exclusive').run(20)
    simulation.handOver()
    simulation.run(30).restoreSnapshot(1)
    simulation.run(30).assertSettled('b')
  })
})

describe('the ownership of a service on two hosts with a witness', () => {
  it('does not interrupt the service if the standby is lost two minutes after the witness', () => {
    const simulation = new OwnershipSimulation('witness').run(20)
    simulation.loseWitness(1000)
    assert.equal(simulation.run(120).ownership.reason, fewHostsReason)
    simulation.cutPower('b')
    assert.deepEqual(simulation.run(600).history, ['a'])
    simulation.boot('b')
    simulation.run(400).assertSettled('a')
  })

  it('keeps the standby armed while the witness reboots', () => {
    const simulation = new OwnershipSimulation('witness').run(20)
    const { serial } = simulation.ownership
    for (let reboots = 0; reboots < 3; reboots++) {
      simulation.loseWitness(50)
      simulation.run(55)
    }
    assert.equal(simulation.ownership.serial, serial)
  })

  it('makes a lost owner the standby when it returns', () => {
    const simulation = new OwnershipSimulation('witness').run(20)
    simulation.cutPower('a')
    assert.deepEqual(simulation.run(300).active, ['b'])
    simulation.boot('a')
    simulation.run(30).assertSettled('b')
  })
})
