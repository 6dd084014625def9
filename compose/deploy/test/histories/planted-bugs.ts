/** Bugs that the histories must find. `scripts/soak.sh history-bugs` plants each bug while it loads the product. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

interface PlantedBug {
  /** Below `compose/deploy/src`. */
  file: string
  find: string
  replace: string
  /** Whether only a history with failover reaches the bug. */
  needsFailover?: true
}

export const plantedBugs: Record<string, PlantedBug> = {
  'the clock orders the backups': {
    file: 'model/backups/snapshots.ts',
    find: '(other.counter ?? 0) - (one.counter ?? 0)',
    replace: '0',
  },
  'each volume returns to its own moment': {
    file: 'model/backups/backup-choice.ts',
    find: 'momentOf(backup) === common',
    replace: 'false',
  },
  'the backup of a replacement is the default': {
    file: 'model/backups/backup-choice.ts',
    find: 'choices.length > 1',
    replace: 'false',
  },
  'a rollback uses a backup of the migration': {
    file: 'model/backups/backup-records.ts',
    find: '<= position.counter',
    replace: '<= position.counter + 1',
  },
  'a restore starts a stopped service': {
    file: 'operations/restores/restored-containers.ts',
    find: '!services[service]?.isStopped',
    replace: 'true',
  },
  'a takeover mixes two moments': {
    file: 'recovery/backups/standby-backups.ts',
    find: 'each.at === at && each.counter === counter && each.host === host',
    replace: 'true',
    needsFailover: true,
  },
  'a takeover starts a stopped member': {
    file: 'recovery/failover/unit-containers.ts',
    find: '!this.#state.stopped?.includes(nameOf(each))',
    replace: 'true',
    needsFailover: true,
  },
  'mirror: a round of the former plan arms the standby': {
    file: 'recovery/failover/unit-standby.ts',
    find: 'moment?.plan === this.#plan.id && moment.epoch === epoch ? moment.at : undefined',
    replace: 'moment?.at',
    needsFailover: true,
  },
  'mirror: the old data of a takeover with a loss is reused': {
    file: 'recovery/failover/unit-standby.ts',
    find: ' && latest.loss === 0',
    replace: '',
    needsFailover: true,
  },
  'mirror: a handover skips its last round': {
    file: 'recovery/failover/handover.ts',
    find: 'await unit.whileStopped(async () => {\n    const lastRound = hasMirror ? await sendRound?.() : undefined',
    replace: 'const lastRound = hasMirror ? await sendRound?.() : undefined\n  await unit.whileStopped(async () => {',
    needsFailover: true,
  },
  'mirror: a round has no journal': {
    file: 'recovery/mirror/mirror-session.ts',
    find: 'if (round.hasJournal) await copy.journal',
    replace: 'if (false) await copy.journal',
    needsFailover: true,
  },
  'mirror: a takeover from a backup ignores the limit': {
    file: 'recovery/backups/standby-backups.ts',
    find: 'at < notBefore',
    replace: 'false',
    needsFailover: true,
  },
}

export const urlOf = ({ file }: PlantedBug): URL => new URL(`../../src/${file}`, import.meta.url)

export function sourceWith(bug: PlantedBug): string {
  const parts = readFileSync(urlOf(bug), 'utf8').split(bug.find)
  assert.equal(
    parts.length,
    2,
    `${bug.file} has "${bug.find}" ${parts.length - 1} times; expected once. Adapt planted-bugs.ts`,
  )
  return parts.join(bug.replace)
}
