/** The steps of a history that drops and changes the keys of `x-rollcall`, and the rule that only an explicit value lowers protection. */
import assert from 'node:assert/strict'
import { advisedSettings } from '../advice.ts'
import type { ObservedProtection, SettingsDriver } from './settings-driver.ts'
import { backedUp, begin, changeImage, type Step, steps } from './steps.ts'
import { User, up } from './user.ts'

const keptDays: Record<string, number> = { '7d': 7, '30d': 30, '90d': 90, '1y': 366 }
const backupLabel = 'rollcall.backup'

/** Pastes the lines that a refusal prints, and checks the protection after each command. */
export class SettingsUser extends User<SettingsDriver> {
  /** After the last command that has left containers. */
  #protection: ObservedProtection = { backedUp: [], hasStandby: false, keptDays: undefined }

  override async type(line: string, duringMigration?: () => Promise<void>): ReturnType<User['type']> {
    const before = this.driver.observe()
    const outcome = await super.type(line, duringMigration)
    const intention = this.pick(['To keep', 'To give'] as const)
    const advice = advisedSettings(outcome.output, intention)
    this.#checkProtection(line.startsWith('compose up') && advice === undefined)
    if (advice === undefined) return outcome
    assert.equal(outcome.status, 1)
    assert.deepEqual(this.driver.observe(), before, 'a refused command has changed a container')
    this.count(`pasted advice: ${intention}`)
    Object.assign(this.driver.settings, advice['x-rollcall'])
    for (const [name, { labels }] of Object.entries(advice.services ?? {}))
      this.file[name]!.backup = labels[backupLabel]!
    this.log.push(`x-rollcall is now ${JSON.stringify(this.driver.settings)}`)
    const repeated = await super.type(line, duringMigration)
    assert.equal(advisedSettings(repeated.output, intention), undefined, 'the pasted lines are refused')
    this.#checkProtection(true)
    return repeated
  }

  /** @param hasReadFile whether the command has deployed the Compose file. No other command may lower anything */
  #checkProtection(hasReadFile: boolean): void {
    if (this.containers.length === 0) return
    const before = this.#protection
    const after = this.driver.protection()
    const settings = hasReadFile ? this.driver.settings : {}
    const requireValue = (isExplicit: boolean, loss: string): void => {
      assert.ok(isExplicit, `${loss} without an explicit value. x-rollcall is ${JSON.stringify(this.driver.settings)}`)
      this.count('explicit losses')
    }
    for (const { service, mounts } of this.containers) {
      if (!mounts.some(({ source }) => before.backedUp.includes(source) && !after.backedUp.includes(source))) continue
      const label = hasReadFile ? this.file[service]?.backup : undefined
      requireValue((label || settings.backup) === 'off', `the backups of ${service} have ended`)
    }
    if (before.hasStandby && !after.hasStandby) requireValue(settings.failover === false, 'the failover has ended')
    if ((after.keptDays ?? Infinity) < (before.keptDays ?? 0))
      requireValue(keptDays[`${settings['keep-backups']}`] === after.keptDays, 'the history has become shorter')
    this.#protection = { ...after, keptDays: after.keptDays ?? before.keptDays }
  }
}

const keysOf = ({ driver }: SettingsUser): string[] => Object.keys(driver.settings)
const labelled = ({ file }: SettingsUser): string[] => Object.keys(file).filter((name) => file[name]!.backup)
const stepsWithBackups = ['back up', 'rollback with data', 'restore the project', 'restore a service', 'down']
const otherSteps = ['update', 'rename a service', 'unchanged up', 'run']
const hasAllBackups = (user: User): boolean => backedUp(user).length === user.containers.length

export const settingsSteps: Record<string, Step<SettingsUser>> = {
  ...Object.fromEntries(otherSteps.map((name) => [name, steps[name]!])),
  ...Object.fromEntries(
    stepsWithBackups.map((name) => {
      const { isPossible = () => true, run } = steps[name]!
      const step: Step = {
        weight: 2,
        isPossible: (user) => hasAllBackups(user) && isPossible(user),
        run,
      }
      return [name, step]
    }),
  ),
  rollback: { ...steps.rollback!, weight: 10 },
  'drop a key': {
    weight: 5,
    isPossible: (user) => keysOf(user).length,
    run: (user) => edit(user, () => delete user.driver.settings[user.pick(keysOf(user))]),
  },
  'forget the override file': { weight: 4, run: (user) => edit(user, () => forgetSettings(user)) },
  'change a key': { weight: 8, run: (user) => edit(user, () => changeKey(user)) },
  'change a label': { weight: 3, run: (user) => edit(user, () => changeLabel(user)) },
  'drop a label': {
    weight: 3,
    isPossible: (user) => labelled(user).length,
    run: (user) => edit(user, () => delete user.file[user.pick(labelled(user))]!.backup),
  },
  'drop the keys between down and up': {
    weight: 2,
    async run(user) {
      const { containers } = user.model.present
      await user.achieve('compose down --remove-orphans')
      user.model.missing = containers
      await edit(user, () => forgetSettings(user), false)
      user.model.lastUp = undefined
    },
  },
}

export function beginWithSettings(user: SettingsUser): Promise<void> {
  Object.assign(
    user.driver.settings,
    user.pick([{ failover: true }, { backup: '1d' }, { failover: true, backup: '1d' }]),
  )
  if (user.random.chance(0.5)) user.driver.settings['keep-backups'] = '1y'
  return begin(user)
}

/** With another image, the edit gets a revision to which a rollback can return. */
async function edit(user: SettingsUser, change: () => unknown, isUpdate = user.random.chance(0.5)): Promise<void> {
  change()
  if (isUpdate) changeImage(user)
  user.log.push(`x-rollcall is now ${JSON.stringify(user.driver.settings)}`)
  const hadBackups = hasAllBackups(user)
  await user.achieve(up)
  // No backup precedes this update.
  if (!hadBackups) user.model.lastUp = undefined
}

function forgetSettings(user: SettingsUser): void {
  for (const key of keysOf(user)) delete user.driver.settings[key]
  for (const name of labelled(user)) delete user.file[name]!.backup
}

/** Failover needs backups. */
function changeKey(user: SettingsUser): void {
  const { settings } = user.driver
  const change = user.pick<Record<string, unknown>>([
    { failover: true },
    { failover: true },
    { failover: false },
    { backup: '1d' },
    { backup: 'off', failover: false },
    ...Object.keys(keptDays).map((value) => ({ 'keep-backups': value })),
  ])
  Object.assign(settings, change)
  if (change.failover !== true) return
  if (settings.backup === 'off') delete settings.backup
  for (const entry of Object.values(user.file)) if (entry.backup === 'off') delete entry.backup
}

function changeLabel(user: SettingsUser): void {
  const entry = user.pick(Object.values(user.file))
  entry.backup = user.pick(user.driver.settings.failover ? ['1d'] : ['1d', 'off'])
}
