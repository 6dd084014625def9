/** Many seeds of the ownership's simulation, and proof that the simulation finds bugs. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Kind, simulateSeeds } from '../ownership-simulation.ts'

describe('the ownership of a service', function () {
  this.timeout(600_000)

  it('keeps exclusive copies apart and recovers, with 2,000 seeds', () => simulateSeeds(2000))

  it('keeps the copies of a unit on three hosts apart and recovers, with 2,000 seeds', () =>
    simulateSeeds(2000, undefined, ['unit']))

  it('keeps the copies of a unit on two hosts with a witness apart and recovers, with 2,000 seeds', () =>
    simulateSeeds(2000, undefined, ['witness']))

  const bugs: Record<string, [string, string, Kind[]?]> = {
    'a restart forgets the new standby': [
      'this.saved = { ...saved }',
      'this.saved = { ...saved, peer: undefined }',
      ['unit'],
    ],
    'the fence outlasts the promise': ['margin: 3000', 'margin: -3000'],
    'a new owner ignores its own promises': ['!isExclusive || now >= this.#promisedUntil', 'true'],
    'the owner forgets that its write may be delayed': [' && this.#index > this.#armedAtIndex', ''],
    'the owner arms before its fence expires': ['!isExclusive || fencedAt <= this.#leaseUntil', 'true'],
    'a restart forgets a long promise': [
      'now + (saved.hasLongPromise ? this.#longPromise : this.#promise)',
      'now + this.#promise',
    ],
    'any heartbeat ends a long promise': ['releases === saved.longPromise', 'true'],
    'an owner makes promises': [' && epoch >= saved.epoch && !this.isOwner', ''],
    'the standby takes over without being armed': ['!isStandby || !current.isArmed ||', '!isStandby ||'],
  }
  for (const [title, [original, planted, kinds]] of Object.entries(bugs))
    it(`is checked by a simulation that finds this planted bug: ${title}`, async () => {
      const source = readFileSync(
        join(import.meta.dirname, '../../core/src/model/failover/ownership-machine.ts'),
        'utf8',
      )
      assert.ok(source.includes(original))
      const file = join(tmpdir(), `ownership-machine-${process.pid}-${title.replaceAll(/\W/g, '')}.mts`)
      writeFileSync(
        file,
        source.replace(original, planted).replace('registry/ownership', import.meta.resolve('registry/ownership')),
      )
      const mutant = await import(pathToFileURL(file).href).finally(() => rmSync(file))
      assert.throws(
        () => simulateSeeds(2000, mutant.OwnershipMachine, kinds),
        /both hosts are active|seed \d+ ends with/,
      )
    })
})
