/** Takes moments of a shop under load, from the standby's mirror and from backups, and checks the photos of each moment. */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import type { MirrorMoment } from '../../../compose/recovery/src/host/mirror-records.ts'
import { mirrorOn } from '../../docker/failover/mirror.ts'
import { patience } from '../../docker/hosts.ts'
import { print, printFigure, standby, workerOn } from './hosts.ts'
import { PhotoLibrary, type Verdict } from './photo-library.ts'
import type { Shop } from './shop.ts'

const scratch = '/var/local/moment'
const pollInterval = 100

export async function checkMirrorMoments(shop: Shop, count: number): Promise<void> {
  const verdicts: Verdict[] = []
  while (verdicts.length < count) {
    const verdict = await checkNextRound(shop, `Mirror ${verdicts.length + 1}`)
    if (verdict) verdicts.push(verdict)
  }
  printVerdicts('rounds', verdicts)
}

export async function checkBackupMoments(shop: Shop, count: number): Promise<void> {
  const verdicts: Verdict[] = []
  while (verdicts.length < count) verdicts.push(await checkNewBackup(shop, `Backup ${verdicts.length + 1}`))
  printVerdicts('backups', verdicts)
}

/** Stops the standby's worker during the check, so that the mirror stays at one moment. @returns undefined if another round came first */
async function checkNextRound(shop: Shop, title: string): Promise<Verdict | undefined> {
  const { hosts } = shop.cluster
  // The last check has delayed this round.
  const previous = await nextMoment(shop)
  const moment = await nextMoment(shop)
  const roundLength = Date.now() - previous.at
  const copies = Object.entries(mirrorOn(shop, standby).copies)
  const treeOf = (source: string): string => {
    const [, copy] = copies.find(([path]) => shop.isPathOf(source, path)) ?? assert.fail(`${source} has no mirror`)
    return `${copy.directory}/tree`
  }
  const journals = copies.map(([, { directory }]) => `${directory}/journal-${moment.id}`)
  const untilApplied = `for journal in ${journals.join(' ')}; do while [ -e $journal ]; do sleep 0.1; done; done`
  hosts.type(standby, `timeout ${patience} sh -c '${untilApplied}'`)
  const worker = workerOn(shop.cluster, standby)
  hosts.type(standby, `kill -STOP ${worker}`)
  try {
    if (mirrorOn(shop, standby).moment?.id !== moment.id) return undefined
    hosts.type(standby, `cp -a ${treeOf('data')} ${scratch}`)
    return new PhotoLibrary(shop).checkCopy(
      title,
      standby,
      { database: scratch, photos: treeOf('photos') },
      roundLength,
    )
  } finally {
    hosts.type(standby, `kill -CONT ${worker}; rm -rf ${scratch}`)
  }
}

async function nextMoment(shop: Shop): Promise<MirrorMoment> {
  const deadline = Date.now() + patience * 1000
  const current = mirrorOn(shop, standby).moment
  for (;;) {
    await setTimeout(pollInterval)
    const { moment } = mirrorOn(shop, standby)
    if (moment && moment.id !== current?.id) return moment
    assert.ok(Date.now() < deadline, `${standby} has confirmed no round within ${patience} s`)
  }
}

async function checkNewBackup(shop: Shop, title: string): Promise<Verdict> {
  const { cluster, name } = shop
  const start = Date.now()
  await cluster.type(`docker rollcall backup now ${name}`)
  const end = Date.now()
  // A scheduled backup may follow between the two restores. The option ignores the fraction of a second.
  const at = new Date(end + 1000).toISOString()
  for (const service of ['db', 'library'])
    await cluster.type(`docker rollcall restore --at ${at} --to ${scratch}/${service} ${name} ${service}`)
  const seconds = (milliseconds: number): string => (milliseconds / 1000).toFixed(1)
  print(`  The backup took ${seconds(end - start)} s, and the restore ${seconds(Date.now() - end)} s.`)
  const data = { database: `${scratch}/db/tmp/_data`, photos: `${scratch}/library/photos/_data` }
  cluster.hosts.type('host1', `chown -R nobody ${data.database}`)
  const verdict = new PhotoLibrary(shop).checkCopy(title, 'host1', data, end - start)
  cluster.hosts.type('host1', `rm -r ${scratch}`)
  return verdict
}

function printVerdicts(source: string, verdicts: readonly Verdict[]): void {
  if (verdicts.length === 0) return
  const total = (key: keyof Verdict): number => verdicts.reduce((sum, verdict) => sum + verdict[key], 0)
  printFigure(`Without their whole file, in ${verdicts.length} ${source}`, total('broken'), 'rows', 0)
  printFigure(`Stored and deleted within one round, in ${verdicts.length} ${source}`, total('shortLived'), 'rows')
}
