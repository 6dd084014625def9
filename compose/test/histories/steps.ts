/** The steps of a history. Each begins and ends with a deployed project, and chooses its details from the present state. */
import assert from 'node:assert/strict'
import { offeredTimes } from '../advice.ts'
import type { ServiceEntry } from '../project-file.ts'
import type { Container } from './driver.ts'
import { mountsOf, named } from './model.ts'
import { type User, up } from './user.ts'

export interface Step<U = User> {
  weight: number
  isPossible?(user: U): unknown
  run(user: U): Promise<unknown>
}

export const imageVersions = 6
const day = 86_400_000

const servicesOf = ({ file }: User): string[] => Object.keys(file).filter((name) => file[name]!.volumes)
const mountsIn = ({ file }: User): string[] =>
  Object.values(file).flatMap(({ volumes = [] }) => volumes.filter((each) => !each.endsWith(':ro')))
const volumesIn = (user: User): string[] => mountsIn(user).filter((each) => each.startsWith('v'))
const directoriesIn = (user: User): string[] => mountsIn(user).filter((each) => /^\.\/\w+:/.test(each))
const newMount = (user: User, prefix = user.pick(['v', 'v', './d'])): string =>
  `${user.newName(prefix)}:${user.newName('/m')}`
const hasRoom = (user: User): boolean => servicesOf(user).length < 4
export const backedUp = (user: User): Container[] => user.containers.filter(({ interval }) => interval)
/** After a rollback, the containers differ from the file. */
const deployed = (user: User): string[] => servicesOf(user).filter((name) => named(user.containers, name))

export const steps: Record<string, Step> = {
  'back up': { weight: 4, run: (user) => backUp(user) },
  'back up one service': { weight: 4, run: (user) => backUp(user, user.pick(backedUp(user)).service) },
  'scheduled backups': { weight: 2, run: runSchedules },
  'pruning of backups': {
    weight: 1,
    isPossible: ({ driver }) => driver.simulation,
    async run(user) {
      user.driver.simulation?.skip(2 * day)
      await runSchedules(user)
    },
  },
  'rename a service': { weight: 2, run: (user) => rename(user, user.pick(servicesOf(user)), 's') },
  'rename a volume': {
    weight: 2,
    isPossible: (user) => volumesIn(user).length,
    run: (user) => rename(user, user.pick(volumesIn(user)).split(':')[0]!, 'v'),
  },
  'add a mount': {
    weight: 2,
    async run(user) {
      user.file[user.pick(servicesOf(user))]!.volumes!.push(newMount(user))
      await user.achieve(up)
    },
  },
  'share a mount': {
    weight: 2,
    isPossible: hasRoom,
    async run(user) {
      addService(user, [user.pick(mountsIn(user)), ...(user.random.chance(0.5) ? [newMount(user)] : [])])
      await user.achieve(up)
    },
  },
  'nest a mount': {
    weight: 3,
    isPossible: (user) => hasRoom(user) && directoriesIn(user).length,
    async run(user) {
      addService(user, [newMount(user, `${user.pick(directoriesIn(user)).split(':')[0]}/d`)])
      await user.achieve(up)
    },
  },
  'unchanged up': { weight: 1, run: (user) => user.achieve(up) },
  update: { weight: 2, run: update },
  'failing up': { weight: 2, run: (user) => migrate(user, 1, user.random.chance(0.3)) },
  'backup during a migration': { weight: 2, run: (user) => migrate(user, 0, true) },
  restart: {
    weight: 1,
    isPossible: (user) => deployed(user).length,
    run: (user) => user.achieve(`compose restart ${user.pick(deployed(user))}`),
  },
  stop: {
    weight: 2,
    isPossible: (user) => deployed(user).length,
    async run(user) {
      const service = user.pick(deployed(user))
      await user.achieve(`compose stop ${service}`)
      user.model.stoppedServices.add(service)
    },
  },
  run: { weight: 1, run: (user) => user.achieve(`compose run --rm --no-deps ${user.pick(servicesOf(user))} true`) },
  rollback: { weight: 2, isPossible: ({ model }) => model.lastUp, run: (user) => rollBack(user, '') },
  'rollback with data': {
    weight: 4,
    isPossible: ({ model }) => model.lastUp,
    run: (user) => rollBack(user, ' --with-data'),
  },
  down: { weight: 2, run: down },
  prune: { weight: 1, run: prune },
  move: { weight: 2, run: move },
  drain: {
    weight: 1,
    async run(user) {
      const host = user.pick(user.hosts)
      assert.notEqual((await user.type(`drain ${host}`)).status, 1)
      await user.achieve(`undrain ${host}`)
    },
  },
  'wrong clock': {
    weight: 2,
    isPossible: ({ driver }) => driver.simulation,
    async run(user) {
      const { host } = user.pick(backedUp(user))
      const error = user.pick([-100, 100]) * day
      setClockError(user, host, error)
      await backUp(user)
      if (user.random.chance(0.8)) setClockError(user, host, 0)
      user.write()
      if (error > 0) await backUp(user)
      if (user.random.chance(0.5)) await restore(user)
    },
  },
  'hanging target': {
    weight: 2,
    isPossible: ({ hasTarget }) => hasTarget,
    async run(user) {
      await user.driver.setTargetHanging(true)
      changeImage(user)
      await user.achieve(up)
      user.write()
      changeImage(user)
      await (user.random.chance(0.5) ? move(user) : user.achieve(up))
      await user.driver.setTargetHanging(false)
    },
  },
  'second cluster': {
    weight: 4,
    isPossible: ({ hasTarget, driver, counts }) => hasTarget && driver.simulation && !counts['second cluster'],
    run: drill,
  },
  'lost host': { weight: 3, isPossible: ({ hosts }) => hosts.length === 3, run: (user) => loseHost(user) },
  'restore the project': { weight: 4, run: (user) => restore(user) },
  'restore a service': { weight: 3, run: (user) => restore(user, user.pick(backedUp(user)).service) },
  'restore on another host': {
    weight: 2,
    run: (user) => restore(user, user.pick(backedUp(user)).service, '--host', user.pick(user.hosts)),
  },
  'restore an earlier backup': {
    weight: 2,
    async run(user) {
      const backup = user.random.pick((await user.backups()).filter(({ service }) => named(user.containers, service)))
      if (backup) await restore(user, backup.service, '--at', backup.time)
    },
  },
}

/** Deploys two services, and makes the first backup. The user works on host1, so the data begins on the hosts that can be lost. */
export async function begin(user: User): Promise<void> {
  user.hasTarget = user.random.chance(0.5)
  if (user.hasTarget) await user.achieve(`backup target ${user.driver.targetUrl}`)
  addService(user, [newMount(user, 'v'), './settings:/settings:ro'], '1m')
  addService(user, [newMount(user, user.pick(['v', './d', './d']))])
  await user.type('drain host1')
  await user.achieve(up)
  await user.achieve('undrain host1')
  user.model.lastUp = undefined
  if (user.random.chance(0.25)) await move(user)
  await backUp(user)
}

function addService(user: User, volumes: string[], backup = user.pick(['1m', '1m', '1m', '1d', '1d', ''])): void {
  const entry: ServiceEntry = { image: 'app:1', volumes, backup: user.driver.hasFailover ? '' : backup }
  user.file = { [user.newName('s')]: entry, ...user.file }
}

function rename(user: User, name: string, prefix: string): Promise<void> {
  user.file = JSON.parse(JSON.stringify(user.file).replace(new RegExp(`\\b${name}\\b`, 'g'), user.newName(prefix)))
  user.model.promisedBackups.delete(name)
  return user.achieve(up)
}

export async function backUp(user: User, service = ''): Promise<void> {
  user.model.promiseBackups((each) => service === '' || each.service === service)
  await user.achieve(`backup now ${user.driver.project} ${service}`.trim())
}

async function runSchedules(user: User, scheduled = user.containers): Promise<void> {
  const due = user.containers.filter(({ service }) => named(scheduled, service)?.interval === '1m')
  user.model.promiseBackups((each) => due.includes(each))
  await user.driver.runSchedules(due.map(({ service }) => service))
}

export const restore = (user: User, ...words: string[]): Promise<void> =>
  user.achieve(['restore --yes', user.driver.project, ...words].join(' '))

async function rollBack(user: User, option: string): Promise<void> {
  await user.achieve(`rollback --yes${option} ${user.driver.project}`, true)
}

export function changeImage(user: User): void {
  const service = user.pick(servicesOf(user))
  const { image = '' } = named(user.containers, service) ?? user.file[service]!
  user.file[service]!.image = `app:${(Number(image.at(-1)) % imageVersions) + 1}`
}

async function update(user: User): Promise<void> {
  const before = user.model.present
  changeImage(user)
  await user.achieve(up)
  user.model.promiseBackups(() => true, before)
}

async function migrate(user: User, exitStatus: number, hasBackup: boolean): Promise<void> {
  const before = user.model.present
  changeImage(user)
  const job = { exitStatus, dependencies: servicesOf(user) }
  Object.assign(user.file, { migrate: job, front: { dependencies: ['migrate'] } })
  let hasMigrated = false
  const { status } = await user.type(up, async () => {
    hasMigrated = true
    user.model.promiseBackups(() => true, before)
    user.write()
    // A new service gets its schedule only when `up` ends.
    if (hasBackup) await runSchedules(user, before.containers)
  })
  job.exitStatus = 0
  if (!hasMigrated) return user.achieve(up)
  assert.equal(status, exitStatus)
  user.write()
  if (user.model.lastUp && user.random.chance(0.5)) await rollBack(user, ' --with-data')
}

async function down(user: User): Promise<void> {
  const { model } = user
  const { containers } = model.present
  const loss = user.pick(['none', 'volumes', 'prune'])
  await user.achieve(`compose down --remove-orphans${loss === 'volumes' ? ' --volumes' : ''}`)
  model.missing = containers
  model.stoppedServices.clear()
  if (loss === 'volumes') model.destroy((source) => volumesIn(user).some((each) => each.startsWith(`${source}:`)))
  if (loss === 'prune') await prune(user)
  if (user.random.chance(0.5)) await restore(user)
  await user.achieve(up)
  model.lastUp = undefined
}

async function prune(user: User): Promise<void> {
  const used = mountsOf(user.containers).map(({ source }) => source)
  user.log.push('$ docker volume prune --all')
  user.driver.prune()
  user.model.destroy((source) => source.startsWith('v') && !used.includes(source))
  user.model.oldData = user.model.oldData.filter(({ source }) => !source.startsWith('v'))
}

function move(user: User): Promise<void> {
  const { service, host } = user.pick(user.containers)
  return user.achieve(
    `move --yes ${user.driver.project} ${service} ${user.pick(user.hosts.filter((each) => each !== host))}`,
    true,
  )
}

function setClockError(user: User, host: string, error: number): void {
  user.log.push(`The clock of ${host} is ${error / day} days ahead`)
  user.model.clockErrors[host] = error
  user.driver.simulation?.setClockError(host, error)
  user.observe(user.driver.now())
}

/** Another cluster restores the project from the target, and backs up its own writes. */
async function drill(user: User): Promise<void> {
  const { driver } = user
  await backUp(user)
  const expected = backedUp(user)
  // No backup of the drill matches a moment of this cluster.
  user.observe(driver.now(), [])
  const spare = driver.simulation!.secondCluster()
  const type = async (line: string): Promise<void> => {
    const { status, output } = await spare.type(line)
    user.log.push(`spare$ ${line}`, output.replace(/^/gm, '    '))
    const ageOf = (time: string): number => -user.model.momentsAt(time)[0]!.index
    const [newest] = offeredTimes(output).sort((one, other) => ageOf(one) - ageOf(other))
    if (newest && !line.includes('--at')) return type(`${line} --at ${newest}`)
    assert.equal(status, 0, `"${line}" fails in the second cluster`)
  }
  const factsOf = (containers: Container[]): unknown =>
    containers.flatMap(({ service, image, interval, mounts, lacksSettings }) =>
      interval ? { service, image, mounts, lacksSettings } : [],
    )
  try {
    await type(`backup target ${user.pick(['', '', '--read-only '])}${driver.targetUrl}`)
    await type(`restore --yes ${driver.project}`)
    assert.deepEqual(factsOf(spare.observe()), factsOf(expected))
    for (const { service, mounts } of expected)
      for (const mount of mounts) spare.write(service, { ...mount, stamp: 'drill' })
    await type(`backup now ${driver.project}`)
  } finally {
    await spare.close()
  }
  user.observe(driver.now())
}

const hostToLose = (user: User): string =>
  user.pick([...user.containers.map((each) => each.host), ...user.hosts].filter((each) => each !== 'host1'))

export async function loseHost(user: User, host = hostToLose(user)): Promise<void> {
  const { driver, model } = user
  await user.kept.check()
  const began = driver.now()
  user.log.push(`${host} loses its power`)
  await driver.cutPower(host)
  user.hosts = user.hosts.filter((each) => each !== host)
  model.missing = model.present.containers.filter((each) => each.host === host)
  model.destroy((_source, each) => each === host)
  model.promisedBackups.clear()
  user.observe(began)
  user.kept.excuseHost(host)
  await user.kept.check()
  const way = user.pick(['abandon --restore', 'abandon --restore', 'restore first', 'abandon first', 'start empty'])
  if (way === 'restore first') await restore(user)
  await user.achieve(`abandon --yes ${way === 'abandon --restore' ? '--restore ' : ''}${host}`)
  if (way === 'abandon first') await restore(user)
  await user.achieve(up)
  model.lastUp = undefined
}
