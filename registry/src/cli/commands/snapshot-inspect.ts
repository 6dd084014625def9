/** `snapshot inspect`: verifies a snapshot, and shows its metadata and what takes its space. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { fileArgument, openSnapshot } from './shared/snapshot-file.ts'
import { readRecords } from './shared/snapshot-records.ts'

export const inspectSnapshot = defineCommand({
  usage: 'snapshot inspect [options] FILE',
  help: `Also verifies the integrity of the file.

    $ registry snapshot inspect backup.snap
    $ registry snapshot inspect -kvdetails -kvdepth=1 backup.snap`,
  offline: true,
  errorPrefix: 'Error verifying snapshot',
  flags: [
    booleanFlag('kvdetails', 'Also show how much space the keys use, grouped by prefix.'),
    stringFlag('kvdepth', 'number', 'Number of path segments that -kvdetails groups keys by. Default: 2.', {
      default: '2',
    }),
    stringFlag('kvfilter', 'prefix', 'Limit -kvdetails to keys with this prefix.'),
    { ...formatFlag, help: 'Output format: human-readable text (pretty) or JSON. Default: pretty.' },
  ],
  async run({ flags, isGiven, args, out, outJson, err }) {
    const file = fileArgument(args)
    const { kvdepth: depth, kvfilter: prefix = '' } = flags
    if (!/^\d+$/.test(depth)) throw new WrongUsage(`-kvdepth: expected a number of path segments, received "${depth}"`)
    const hasKeys = isGiven('kvdetails') ? flags.kvdetails : isGiven('kvdepth') || prefix !== ''
    const archive = await openSnapshot(file, err)
    if (archive === undefined) return 1
    const [types, keys] = [new SpaceTable(), new SpaceTable()]
    let headerBytes = 0
    const { meta, fault: problem } = await readRecords(archive, ({ type, data, bytes }) => {
      // As in Consul, the header counts with the first record: the total is then the size of the state.
      if (type !== 'SnapshotHeader') types.add(type, headerBytes + bytes)
      headerBytes = type === 'SnapshotHeader' ? bytes : 0
      if (!hasKeys || type !== 'KVS') return
      const key = String((data as { Key?: unknown } | null)?.Key)
      if (key.startsWith(prefix)) keys.add(key.split('/').slice(0, Number(depth)).join('/'), bytes)
    })
    if (problem !== undefined)
      err(`Warning: the file is intact, but some of its records could not be counted: ${problem}`)
    const { ID, Size, Index, Term, Version } = meta
    const Meta = { ID, Size, Index, Term, Version }
    const StatsKV = hasKeys ? keys.rows() : null
    const whole = { Meta, Stats: types.rows(), StatsKV, TotalSize: types.bytes, TotalSizeKV: keys.bytes }
    if (printedAsJson({ flags, outJson }, whole)) return 0
    for (const [name, value] of Object.entries(Meta)) out(`${name.padEnd(13)}${value}`)
    for (const line of [...types.lines('Type'), ...(hasKeys ? keys.lines('Key Name') : [])]) out(line)
    return 0
  },
})

/** Counts records and their bytes by name. */
class SpaceTable {
  readonly #rows = new Map<string, { Name: string; Sum: number; Count: number }>()
  bytes = 0

  add(Name: string, bytes: number): void {
    const { Sum = 0, Count = 0 } = this.#rows.get(Name) ?? {}
    this.#rows.set(Name, { Name, Sum: Sum + bytes, Count: Count + 1 })
    this.bytes += bytes
  }

  /** The rows, the largest first. */
  rows() {
    return [...this.#rows.values()].sort((one, other) => other.Sum - one.Sum || (one.Name < other.Name ? -1 : 1))
  }

  /** Indented as in Consul, so that a script that looks for `^Index` does not find the type of that name. */
  lines(title: string): string[] {
    const rule = ['----', '----', '----']
    const rows = this.rows().map(({ Name, Count, Sum }) => [Name, String(Count), binarySize(Sum)])
    const table = [[title, 'Count', 'Size'], rule, ...rows, rule, ['Total', '', binarySize(this.bytes)]]
    return ['', ...columns(table, 6).map((line) => ` ${line}`)]
  }
}

/** A size as Consul writes it: `559B`, `3KB`, `1.9KB`, in units of 1024. */
function binarySize(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${Number((bytes / 1024 ** power).toFixed(1))}${['B', 'KB', 'MB', 'GB', 'TB'][power]}`
}
