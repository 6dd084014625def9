/** Bugs that the histories and the simulated months must find. `scripts/soak.sh history-bugs` plants each bug while it loads the product. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

interface PlantedBug {
  /** Below `compose`. */
  file: string
  find: string
  replace: string
  /** Default: the histories without failover. `clones` is the histories with clones, `settings` is the histories that change `x-rollcall`, `months` is the simulation in `test/backup-months`, `hosts` is `test/hosts/sequence.ts`, and `jobs` is `test/jobs/job-sequence.ts`. */
  foundBy?: 'failover' | 'clones' | 'settings' | 'months' | 'hosts' | 'jobs'
}

export const plantedBugs: Record<string, PlantedBug> = {
  'the clock orders the backups': {
    file: 'core/src/model/backups/snapshots.ts',
    find: '(other.counter ?? 0) - (one.counter ?? 0)',
    replace: '0',
  },
  'each volume returns to its own moment': {
    file: 'deploy/src/model/backups/backup-choice.ts',
    find: 'momentOf(backup) === common',
    replace: 'false',
  },
  'the backup of a replacement is the default': {
    file: 'deploy/src/model/backups/backup-choice.ts',
    find: 'choices.length > 1',
    replace: 'false',
  },
  'a rollback uses a backup of the migration': {
    file: 'core/src/model/backups/backup-records.ts',
    find: '<= position.counter',
    replace: '<= position.counter + 1',
  },
  'a restore starts a stopped service': {
    file: 'deploy/src/operations/restores/restored-containers.ts',
    find: '!services[service]?.isStopped',
    replace: 'true',
  },
  'settings: an absent key ends the failover': {
    file: 'deploy/src/model/protection/absent-settings.ts',
    find: "return givesSetting(project, 'failover')",
    replace: 'return true',
    foundBy: 'settings',
  },
  'settings: "failover: false" ends the backups': {
    file: 'deploy/src/operations/backups/project-backups.ts',
    find: 'withContinuedBackups(model, state.record)',
    replace: 'model',
    foundBy: 'settings',
  },
  'settings: a rollback ends the backups': {
    file: 'deploy/src/model/protection/kept-protection.ts',
    find: 'keep(backupLabel)',
    replace: 'return',
    foundBy: 'settings',
  },
  "clones: a clone keeps production's volume": {
    file: 'deploy/src/model/clones/isolation.ts',
    find: "if (type === 'volume') redirect(",
    replace: 'if (false) redirect(',
    foundBy: 'clones',
  },
  'clones: a clone makes no backup first': {
    file: 'deploy/src/cli/clones/clone.ts',
    find: 'await source.backUp()',
    replace: 'await undefined',
    foundBy: 'clones',
  },
  'clones: a deletion keeps the data that was set aside': {
    file: 'recovery/src/helper/clone-operations.ts',
    find: 'of await oldDataOf(clone))',
    replace: 'of [])',
    foundBy: 'clones',
  },
  'a takeover mixes two moments': {
    file: 'recovery/src/mirror/standby-backups.ts',
    find: 'each.at === at && each.counter === counter && each.host === host',
    replace: 'true',
    foundBy: 'failover',
  },
  'a takeover starts a stopped member': {
    file: 'recovery/src/failover/unit-containers.ts',
    find: '!this.#state.stopped?.includes(nameOf(each))',
    replace: 'true',
    foundBy: 'failover',
  },
  'mirror: a round of the former plan arms the standby': {
    file: 'recovery/src/failover/standby-copies.ts',
    find: 'moment?.plan === this.#plan.id && moment.epoch === epoch ? moment.at : undefined',
    replace: 'moment?.at',
    foundBy: 'failover',
  },
  'mirror: a handover skips its last round': {
    file: 'recovery/src/failover/handover.ts',
    find: "this.#enter('stopped')",
    replace:
      "this.#enter('stopped')\n    const early = hasMirror && (await sendRound?.())\n    if (early) sendRound = async () => early",
    foundBy: 'failover',
  },
  'mirror: a round has no journal': {
    file: 'recovery/src/mirror/incoming-round.ts',
    find: 'if (this.hasJournal)',
    replace: 'if (false)',
    foundBy: 'failover',
  },
  'mirror: a takeover from a backup ignores the limit': {
    file: 'recovery/src/mirror/standby-backups.ts',
    find: 'at < notBefore',
    replace: 'false',
    foundBy: 'failover',
  },
  'kept: the counter returns with the disk': {
    file: 'recovery/src/backups/backup-counter.ts',
    find: 'if (highest > value) this.#save(highest)',
    replace: '',
  },
  'kept: prune deletes the backups of another cluster': {
    file: 'core/src/model/backups/removed-backups.ts',
    find: 'cluster && cluster !== ownCluster',
    replace: 'false',
  },
  'kept: a history waits for a day': {
    file: 'recovery/src/histories/held-histories.ts',
    find: 'passDelay: Millis = 3_600_000',
    replace: 'passDelay: Millis = 86_400_000',
  },
  'kept: a copied history lacks its oldest backup': {
    file: 'recovery/src/histories/history-offer.ts',
    find: 'retentionOf(own, facts).expired',
    replace: 'own.toSorted((one, other) => one.at - other.at).slice(0, 1)',
  },
  'kept: a new owner reports no history': {
    file: 'recovery/src/upkeep/upkeep.ts',
    find: "...this.held.map((set) => verificationOf(onThisHost(set), 'history')),",
    replace: '',
    foundBy: 'failover',
  },
  'kept: a full receiver deletes the newest backups': {
    file: 'core/src/model/backups/retention.ts',
    find: 'newestCount = 3',
    replace: 'newestCount = 1',
  },
  'months: the dates of the sender decide': {
    file: 'core/src/model/backups/retention.ts',
    find: 'arrivedAt ?? at',
    replace: 'at',
    foundBy: 'months',
  },
  'months: a period keeps its last backup': {
    file: 'core/src/model/backups/retention.ts',
    find: 'groups.values()].flatMap((group) => group.slice(0, 1))',
    replace: 'groups.values()].flatMap((group) => group.slice(-1))',
    foundBy: 'months',
  },
  'months: the monthly backups are missing': {
    file: 'core/src/model/backups/retention.ts',
    find: 'keepFor > defaultKeepFor ?',
    replace: 'false ?',
    foundBy: 'months',
  },
  'months: the daily backups never expire': {
    file: 'core/src/model/backups/retention.ts',
    find: 'Math.min(keepFor, week), days',
    replace: 'Infinity, days',
    foundBy: 'months',
  },
  'months: former data loses its last backup': {
    file: 'core/src/model/backups/retention.ts',
    find: '...lastOfFormerData(ranked, arrived, facts),',
    replace: '',
    foundBy: 'months',
  },
  'months: daily backups make room': {
    file: 'core/src/model/backups/retention.ts',
    find: 'hourly.has(each) && !lasting.has(each)',
    replace: 'hourly.has(each)',
    foundBy: 'months',
  },
  'months: a jump of the clock ages the backups': {
    file: 'recovery/src/model/unseen-time.ts',
    find: 'Math.abs(now - expected) < jumpMin',
    replace: 'true',
    foundBy: 'months',
  },
  'months: the last verified backup is not kept': {
    file: 'recovery/src/upkeep/thinning.ts',
    find: 'verifiedId: repository.state.verifiedId,',
    replace: '',
    foundBy: 'months',
  },
  'months: an early deletion is not reported': {
    file: 'recovery/src/upkeep/thinning.ts',
    find: 'ids.length > expired.length',
    replace: 'false',
    foundBy: 'months',
  },
  'months: one project stops the others': {
    file: 'recovery/src/upkeep/room.ts',
    find: 'set.project === project && state.refusal !== undefined',
    replace: 'state.refusal !== undefined',
    foundBy: 'months',
  },
  'months: a refusal never ends': {
    file: 'recovery/src/upkeep/room.ts',
    find: '      refusal = undefined\n',
    replace: '',
    foundBy: 'months',
  },
  'months: a history loses its times of arrival': {
    file: 'recovery/src/histories/history-import.ts',
    find: 'arrivalAtReceiver(copy, offer, receivedAt)',
    replace: 'receivedAt',
    foundBy: 'months',
  },
  'hosts: a reboot checks the quorum only first': {
    file: 'deploy/src/cli/installation/host-reboot.ts',
    find: '() => turn.take()',
    replace: 'async () => undefined',
    foundBy: 'hosts',
  },
  'hosts: a reboot takes no lock': {
    file: 'deploy/src/cli/installation/reboot-turn.ts',
    find: "if (turn.state === 'blocked') return turn.obstacle\n    if (turn.state === 'needs-no-lock') return undefined\n    if (!(await this.#lock.acquire()))",
    replace: "if (turn.state === 'needs-no-lock') return undefined\n    if (false)",
    foundBy: 'hosts',
  },
  'hosts: a removal ignores the quorum': {
    file: 'deploy/src/cli/installation/removal.ts',
    find: 'if (!quorum?.ok) fail(',
    replace: 'if (false) fail(',
    foundBy: 'hosts',
  },
  'hosts: a host leaves with its data': {
    file: 'deploy/src/cli/installation/evacuation.ts',
    find: "(await drainHost(cluster, name)) === 'empty'",
    replace: 'await drainHost(cluster, name)',
    foundBy: 'hosts',
  },
  'hosts: a host leaves with the backups': {
    file: 'deploy/src/cli/installation/evacuation.ts',
    find: 'evacuateBackups(cluster, host, receivers)',
    replace: 'Promise.resolve()',
    foundBy: 'hosts',
  },
  'hosts: a lost host is abandoned without a restore': {
    file: 'deploy/src/cli/installation/departure.ts',
    find: 'restores: true',
    replace: 'restores: false',
    foundBy: 'hosts',
  },
  'hosts: the plan hides that data has no backup': {
    file: 'deploy/src/cli/installation/departure.ts',
    find: 'isLost && !hasBackup',
    replace: 'false',
    foundBy: 'hosts',
  },
  'jobs: a missing container ends the schedule': {
    file: 'deploy/src/operations/jobs/job-containers.ts',
    find: 'if (this.isRemoved(service) || record.containers.some((each) => serviceOf(each) === service)) continue',
    replace: 'if (!record.containers.some((each) => serviceOf(each) === service)) this.#removed.add(service)\ncontinue',
    foundBy: 'jobs',
  },
  'jobs: no placeholder keeps the image and the network': {
    file: 'recovery/src/jobs/run-requirements.ts',
    find: 'await engine.containers.start(Id)',
    replace: '',
    foundBy: 'jobs',
  },
  'jobs: a pruned tag stays lost': {
    file: 'recovery/src/jobs/run-requirements.ts',
    find: 'Object.entries(imageIds)',
    replace: '[]',
    foundBy: 'jobs',
  },
  'jobs: `up` overlooks a changed secret': {
    file: 'deploy/src/operations/jobs/outdated-jobs.ts',
    find: 'ids.push(each.container.Id)',
    replace: 'continue',
    foundBy: 'jobs',
  },
  'jobs: `up` does not name a job in a profile': {
    file: 'deploy/src/operations/jobs/outdated-jobs.ts',
    find: 'changes.length > 0',
    replace: 'false',
    foundBy: 'jobs',
  },
  'jobs: `create` leaves the schedule active': {
    file: 'deploy/src/operations/jobs/job-containers.ts',
    find: '!this.expectsStarts',
    replace: 'false',
    foundBy: 'jobs',
  },
  'jobs: `kill` does not see a job': {
    file: 'deploy/src/proxy/job-view.ts',
    find: "{ ...each, State: 'running' }",
    replace: 'each',
    foundBy: 'jobs',
  },
}

export const urlOf = ({ file }: PlantedBug): URL => new URL(`../../${file}`, import.meta.url)

export function sourceWith(bug: PlantedBug): string {
  const parts = readFileSync(urlOf(bug), 'utf8').split(bug.find)
  assert.equal(
    parts.length,
    2,
    `${bug.file} has "${bug.find}" ${parts.length - 1} times; expected once. Adapt planted-bugs.ts`,
  )
  return parts.join(bug.replace)
}
