/** The steps that make, replace, test and delete clones. Half of their commands are interrupted. */
import assert from 'node:assert/strict'
import { checkServices, checkStamps, filledTimes } from './clone-rules.ts'
import type { CloneUser } from './clone-user.ts'
import type { Fault } from './cluster-probe.ts'
import type { Container } from './driver.ts'
import { interrupt, ownerOf, untilProtected } from './failover-actions.ts'
import type { FailoverDriver } from './failover-driver.ts'
import { runOrdinaryStep } from './failover-steps.ts'
import { named } from './model.ts'
import { plannedTimes } from './restore-rules.ts'
import { backedUp, backUp, type Step } from './steps.ts'

const clonesMax = 2
/** About the number of requests that `Fault.position` counts in each command. */
const requestCounts = { clone: 50, replacement: 30, test: 70, deletion: 20 }

const hasRoom = ({ clones }: CloneUser): boolean => clones.size < clonesMax
const hasClone = ({ intactClones }: CloneUser): boolean => intactClones.length > 0

export const cloneSteps: Record<string, Step<CloneUser>> = {
  // The steps of production prove little without a clone.
  'first clone': { weight: 40, isPossible: ({ clones }) => clones.size === 0, run: clonePresent },
  clone: { weight: 5, isPossible: hasRoom, run: clonePresent },
  'clone an earlier backup': { weight: 12, isPossible: hasRoom, run: clonePast },
  'clone what a restore has set aside': { weight: 7, isPossible: hasRoom, run: cloneSetAside },
  'replace the data of a clone': { weight: 10, isPossible: hasClone, run: (user) => replace(user, false) },
  'replace the data after down': { weight: 4, isPossible: hasClone, run: (user) => replace(user, true) },
  'abort a clone': { weight: 4, run: abort },
  'test the backup': { weight: 7, run: testBackup },
  'delete a clone': {
    weight: 7,
    isPossible: ({ clones }) => clones.size > 0,
    run: (user) => user.deleteClone(user.pick([...user.clones.keys()]), perhapsFault(user, requestCounts.deletion)),
  },
}

export const failoverCloneSteps: Record<string, Step<CloneUser<FailoverDriver>>> = {
  ...Object.fromEntries(
    Object.entries(cloneSteps).map(([name, step]) => [
      name,
      { ...step, run: (user: CloneUser<FailoverDriver>) => runOrdinaryStep<typeof user>(user, step) },
    ]),
  ),
  'clone what a takeover has set aside': { weight: 10, isPossible: hasRoom, run: cloneLostWrites },
}

const randomFault = (user: CloneUser, requestCount: number): Fault => ({
  kind: user.pick(['killed', 'killed', 'refused', 'lost'] as const),
  position: user.random.between(1, requestCount),
})

const perhapsFault = (user: CloneUser, requestCount: number): Fault | undefined =>
  user.random.chance(0.5) ? randomFault(user, requestCount) : undefined

const hasAllOf =
  (originals: Container[]) =>
  (clone: Container[]): void => {
    checkServices(originals, clone)
    checkStamps(originals, clone)
  }

async function clonePresent(user: CloneUser): Promise<void> {
  const originals = user.random.chance(0.25) ? [user.pick(backedUp(user))] : backedUp(user)
  const services = originals.length < backedUp(user).length ? originals.map(({ service }) => service) : []
  const host = user.random.chance(0.5) ? ['--host', user.pick([...user.hosts, originals[0]!.host])] : []
  const fault = perhapsFault(user, requestCounts.clone)
  await user.makeClone(user.newName('copy'), [...services, ...host], hasAllOf(originals), fault)
}

async function clonePast(user: CloneUser): Promise<void> {
  const backup = user.random.pick(await user.backups())
  const original = backup && named(backup.moments[0]!.containers, backup.service)
  if (original === undefined || backup === undefined) return
  const fault = perhapsFault(user, requestCounts.clone)
  const check = hasAllOf([{ ...original, isRunning: false }])
  const { output } = await user.makeClone(user.newName('copy'), ['--at', backup.time], check, fault)
  for (const [source, time] of filledTimes(output))
    assert.ok(time <= backup.time, `${source} gets the backup of ${time}, which is later than ${backup.time}`)
}

async function cloneSetAside(user: CloneUser): Promise<void> {
  await backUp(user)
  user.write()
  const { service, host } = user.pick(backedUp(user))
  const before = named(user.containers, service)!
  const { status, output } = await user.type(`restore --yes shop ${service}`)
  if (status !== 0) return
  const replaced = { ...before, mounts: before.mounts.filter(({ source }) => plannedTimes(output).has(source)) }
  const check = (clone: Container[]): void => {
    checkServices([before], clone)
    checkStamps([replaced], clone)
  }
  const fault = perhapsFault(user, requestCounts.clone)
  await user.makeClone(user.newName('copy'), ['--set-aside', '--host', host], check, fault)
  user.count('clones of old data')
}

async function cloneLostWrites(user: CloneUser<FailoverDriver>): Promise<void> {
  await untilProtected(user)
  user.write()
  const host = ownerOf(user)
  const before = user.containers
  await interrupt(user, host)
  await untilProtected(user)
  await user.makeClone(user.newName('copy'), ['--set-aside'], hasAllOf(before), perhapsFault(user, requestCounts.clone))
  user.count('clones of lost writes')
}

async function replace(user: CloneUser, isDown: boolean): Promise<void> {
  const name = user.pick(user.intactClones)
  const { containers } = user.clones.get(name)!
  const originals = backedUp(user)
  // Renames and rollbacks can leave the two projects without common data.
  if (!originals.some(({ service }) => named(containers, service))) return
  if (isDown) assert.equal((await user.typeFor(name, `compose -p ${name} down`)).status, 0, `cannot take ${name} down`)
  const check = isDown ? hasAllOf(originals) : (clone: Container[]) => checkStamps(originals, clone)
  await user.replaceData(name, [], check, perhapsFault(user, requestCounts.replacement))
}

/** The user does not finish an interrupted clone, but deletes it. */
async function abort(user: CloneUser): Promise<void> {
  const name = user.newName('copy')
  await user.typeFor(name, `clone shop ${name}`, randomFault(user, requestCounts.clone))
  await user.deleteClone(name, perhapsFault(user, requestCounts.deletion))
}

async function testBackup(user: CloneUser): Promise<void> {
  const stopped = backedUp(user).filter(({ isRunning }) => !isRunning)
  // A test rightly fails if no service runs.
  if (stopped.length === backedUp(user).length) return
  await backUp(user)
  const originals = backedUp(user)
  user.write()
  await user.testBackup(hasAllOf(originals), perhapsFault(user, requestCounts.test))
}
