/**
 * Plants bugs in the plugin, one at a time, and runs histories on the doubles, simulated months, host commands or scheduled jobs, until one fails. That seed must pass without the bug.
 * Exits with status 1 if a bug is not found.
 *
 *   node test/soak/history-bugs.ts [SEEDS [PART OF A BUG'S NAME]]      default: 1-100, and all bugs
 */
import { registerHooks } from 'node:module'
import { plantedBugs, sourceWith, urlOf } from '../../compose/test/histories/planted-bugs.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] ?? '1-100')
const plugin = new URL('../../compose/', import.meta.url).href
const bugs = Object.entries(plantedBugs).filter(([name]) => name.includes(process.argv[3] ?? ''))

// Each bug gets its own copy of the modules, whose URLs end in `?NUMBER`.
registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context)
    const mark = /\?\d+$/.exec(context.parentURL ?? '')?.[0] ?? ''
    return resolved.url.startsWith(plugin) ? { ...resolved, url: resolved.url + mark } : resolved
  },
  load(url, context, next) {
    const [, bug] = bugs.find(([, each], number) => url === `${urlOf(each)}?${number}`) ?? []
    return bug ? { format: 'module-typescript', source: sourceWith(bug), shortCircuit: true } : next(url, context)
  },
})

type Finder = (typeof plantedBugs)[string]['foundBy']

async function run(seed: number, mark: string, finder: Finder): Promise<unknown> {
  const load = (path: string) => import(`${plugin}test/${path}.ts${mark}`)
  if (finder === 'months') return (await load('backup-months/simulation')).simulateMonths(seed)
  if (finder === 'hosts') return (await load('hosts/sequence')).runSequence(seed)
  if (finder === 'jobs') return (await load('jobs/bench-driver')).runOnDoubles(seed)
  const { BenchDriver } = await load('histories/bench-driver')
  const { FailoverDriver } = await load('histories/failover-driver')
  const { SettingsDriver } = await load('histories/settings-driver')
  const { runHistory, runCloneHistory, runFailoverHistory, runSettingsHistory } = await load('histories/history')
  if (finder === 'clones') return runCloneHistory(new BenchDriver(false), seed)
  if (finder === 'settings') return runSettingsHistory(new SettingsDriver(false), seed)
  return finder ? runFailoverHistory(new FailoverDriver(false), seed) : runHistory(new BenchDriver(false), seed)
}

/** @returns the first line of the failure, or '' */
const failureOf = (seed: number, mark: string, finder: Finder): Promise<string> =>
  run(seed, mark, finder).then(
    () => '',
    (error: Error) => error.message.split('\n')[0] as string,
  )

async function hunt(mark: string, finder: Finder): Promise<string | undefined> {
  for (const seed of seeds) {
    const failure = await failureOf(seed, mark, finder)
    if (failure === '') continue
    const control = await failureOf(seed, '', finder)
    if (control === '') return failure
    console.log(`Also fails without the bug: ${control}`)
  }
  return undefined
}

let missed = 0
for (const [number, [name, { foundBy }]] of bugs.entries()) {
  const failure = await hunt(`?${number}`, foundBy)
  if (failure === undefined) missed++
  console.log(`${name}: ${failure ? `found by ${failure}` : 'NOT FOUND'}`)
}
process.stdout.write(`${bugs.length - missed} found, ${missed} missed\n`, () => process.exit(Number(missed > 0)))
