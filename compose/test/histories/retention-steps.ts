/** The steps that endanger the earlier backups. `KeptBackups` checks after each step that those backups remain. */
import assert from 'node:assert/strict'
import { named } from './model.ts'
import { backedUp, backUp, loseHost, restore, type Step } from './steps.ts'
import { type User, up } from './user.ts'

const hour = 3_600_000
const isSimulated = ({ driver }: User): unknown => driver.simulation

export const retentionSteps: Record<string, Step> = {
  'earlier disk': {
    weight: 3,
    isPossible: isSimulated,
    async run(user) {
      await returnToEarlierDisk(user, user.pick(backedUp(user)).host)
      await restore(user)
    },
  },
  'full receiver': { weight: 3, isPossible: isSimulated, run: fillReceiver },
  'move to the receiver': { weight: 3, isPossible: isSimulated, run: moveToReceiver },
  'rollcall prune': { weight: 3, run: prune },
  'rollcall prune after down': {
    weight: 2,
    async run(user) {
      const { model } = user
      const { containers } = model.present
      await user.achieve('compose down --remove-orphans')
      model.missing = containers
      model.stoppedServices.clear()
      await prune(user)
      await user.kept.check()
      if (user.random.chance(0.5)) await restore(user)
      await user.achieve(up)
      model.lastUp = undefined
    },
  },
  'rollcall prune in a second cluster': { weight: 2, isPossible: isSimulated, run: pruneInSecondCluster },
}

/** The host's later backups have other data than the backups that the snapshot of its disk has never seen. */
export async function returnToEarlierDisk(user: User, host: string): Promise<void> {
  const { driver, model } = user
  await backUp(user)
  const earlierData = [...model.data].filter(([, each]) => each.host === host)
  const reboot = driver.simulation!.saveDisk(host)
  for (let count = user.random.between(2, 4); count > 0; count--) {
    user.write()
    await backUp(user)
  }
  await user.kept.check()
  user.log.push(`${host} returns to the snapshot of its disk`)
  await reboot()
  user.kept.excuseHost(host)
  model.promisedBackups.clear()
  model.lastUp = undefined
  for (const [source, each] of earlierData) model.data.set(source, each)
  user.observe(driver.now())
  model.lastRestore = model.present.index
  user.write()
  await backUp(user)
}

/** The receiver may delete recent backups, but not the newest three. */
async function fillReceiver(user: User): Promise<void> {
  const { driver, kept } = user
  const simulation = driver.simulation!
  for (let count = user.random.between(1, 5); count > 0; count--) {
    user.write()
    await backUp(user)
  }
  const { service, host } = user.pick(backedUp(user))
  const listed = await kept.check()
  const receiver = listed.find((each) => each.service === service)?.places.find((place) => /^host/.test(place))
  if (receiver === undefined || receiver === host) return
  kept.excuseDense(receiver)
  user.log.push(`The disk of ${receiver} is full`)
  simulation.setDiskFull(receiver, true)
  await driver.runSchedules([])
  user.write()
  const { status } = await user.type(`backup now ${driver.project} ${service}`)
  assert.equal(status, 1, `${receiver} has no room, and accepts a backup`)
  const row = async () => (await simulation.status()).Backups.find(({ Service }) => Service === `shop-${service}`)
  assert.equal((await row())?.Status, 'critical', `${receiver} refuses the backups, and status does not say so`)
  await kept.checkAll()
  user.count('refused backups')
  user.log.push(`${receiver} has room again`)
  simulation.setDiskFull(receiver, false)
  await driver.runSchedules([])
  await backUp(user)
  assert.notEqual((await row())?.Status, 'critical', `${receiver} has room, and status says "${(await row())?.Text}"`)
}

async function moveToReceiver(user: User): Promise<void> {
  await backUp(user)
  const { service, host } = user.pick(backedUp(user))
  const listed = await user.kept.check()
  const receiver = listed.find((each) => each.service === service)?.places.find((place) => /^host/.test(place))
  if (receiver === undefined || receiver === host) return
  await user.achieve(`move --yes ${user.driver.project} ${service} ${receiver}`, true)
  if (named(user.containers, service)?.host !== receiver) return
  await perhapsPassHistoryOn(user)
  if (user.hosts.length === 3 && receiver !== 'host1') await loseHost(user, receiver)
}

/** Call when the data has passed to the host that has its backups. */
export async function perhapsPassHistoryOn(user: User): Promise<void> {
  const { driver, kept } = user
  const way = user.pick(['not yet', 'protect', 'waiting'])
  await kept.check()
  if (kept.exposed.length > 0) user.count(`histories passed on: ${way}`)
  if (way === 'not yet') return
  if (way === 'protect') await user.achieve(`protect ${driver.project}`)
  else {
    user.log.push('An hour passes')
    for (const duration of [0, hour]) {
      driver.simulation!.skip(duration)
      await driver.runSchedules([])
    }
  }
  await kept.check()
  assert.deepEqual(
    kept.exposed.map(({ service, time }) => `${service} ${time}`),
    [],
    'only the host with the data has these backups',
  )
}

/** Without `--allow-data-loss`, the old data with lost writes must stay. */
async function prune(user: User): Promise<void> {
  const keepsOnlyCopies = user.random.chance(0.5)
  await user.achieve(`prune --yes${keepsOnlyCopies ? '' : ' --allow-data-loss'}`)
  if (!keepsOnlyCopies) user.model.oldData = []
}

/** The hosts have kept their repositories, and join a new cluster, which may try the project and remove it again. */
async function pruneInSecondCluster(user: User): Promise<void> {
  const { driver } = user
  await backUp(user)
  const expected = (await user.kept.check()).filter(({ places }) => places.some((place) => /^host/.test(place)))
  // No backup of the second cluster matches a moment of this cluster.
  user.observe(driver.now(), [])
  const spare = driver.simulation!.secondCluster(true)
  const type = async (line: string): Promise<string> => {
    const { status, output } = await spare.type(line)
    user.log.push(`spare$ ${line}`, output.replace(/^/gm, '    '))
    assert.equal(status, 0, `"${line}" fails in the second cluster`)
    return output
  }
  try {
    spare.define({ trial: { image: 'app:1', volumes: ['trial:/trial'], backup: '1d' } }, '')
    if (user.random.chance(0.5))
      for (const line of [up, `backup now ${driver.project}`, 'compose down --volumes']) await type(line)
    await type('prune --yes --allow-data-loss')
    await type(up)
    const listed = await type(`backup ls ${driver.project}`)
    for (const { service, time } of expected)
      assert.match(listed, new RegExp(`^${service} +${time}`, 'm'), `prune has deleted a backup of ${service}`)
  } finally {
    await spare.close()
  }
  user.observe(driver.now())
}
