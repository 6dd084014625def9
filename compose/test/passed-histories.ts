/** Reads the repositories of a bench's hosts, for the tests of histories that pass from one host to another. */
import fs from 'node:fs'
import type { BackupBench } from './backup-bench.ts'

export const repositoryOn = (bench: BackupBench, host: string, name = 'shop.db'): string =>
  `${bench.contextOf(host).files.repositories}/${name}`

export const hostsWithRepository = (bench: BackupBench, name = 'shop.db'): string[] =>
  bench.engines.flatMap((engine) => (fs.existsSync(repositoryOn(bench, engine.name, name)) ? engine.name : []))

/** The time of arrival of each snapshot, by the ID under which it was uploaded. */
export function arrivalsOn(bench: BackupBench, host: string, name = 'shop.db'): Record<string, number> {
  const entries = fs.globSync(`${repositoryOn(bench, host, name)}/snapshots/*`).map((file) => {
    const { id, original = id } = JSON.parse(fs.readFileSync(file, 'utf8'))
    return [original, Math.round(fs.statSync(file).mtimeMs)]
  })
  return Object.fromEntries(entries)
}

/** The texts that `status` gets. */
export const strandedNoticesOf = (bench: BackupBench, host: string): string[] =>
  (bench.processes.get(host)?.worker.reports() ?? [])
    .flatMap(({ kind, notices = [] }) => (kind === 'history' ? notices : []))
    .flatMap(({ kind, text }) => (kind === 'stranded' ? text : []))
