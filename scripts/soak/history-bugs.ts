/**
 * Plants bugs in the plugin, one at a time, and runs histories on the doubles until one fails. That seed must pass without the bug.
 * Exits with status 1 if a bug is not found.
 *
 *   node scripts/soak/history-bugs.ts [SEEDS [PART OF A BUG'S NAME]]      default: 1-100, and all bugs
 */
import { registerHooks } from 'node:module'
import { plantedBugs, sourceWith, urlOf } from '../../compose/deploy/test/histories/planted-bugs.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] ?? '1-100')
const plugin = new URL('../../compose/deploy/', import.meta.url).href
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

/** @returns the first line of the failure, or '' */
async function failureOf(seed: number, mark: string, hasFailover: boolean): Promise<string> {
  const { BenchDriver } = await import(`${plugin}test/histories/bench-driver.ts${mark}`)
  const { FailoverDriver } = await import(`${plugin}test/histories/failover-driver.ts${mark}`)
  const { runHistory, runFailoverHistory } = await import(`${plugin}test/histories/history.ts${mark}`)
  const history = hasFailover
    ? runFailoverHistory(new FailoverDriver(false), seed)
    : runHistory(new BenchDriver(false), seed)
  return history.then(
    () => '',
    (error: Error) => error.message.split('\n')[0],
  )
}

async function hunt(mark: string, hasFailover: boolean): Promise<string | undefined> {
  for (const seed of seeds) {
    const failure = await failureOf(seed, mark, hasFailover)
    if (failure === '') continue
    const control = await failureOf(seed, '', hasFailover)
    if (control === '') return failure
    console.log(`Also fails without the bug: ${control}`)
  }
  return undefined
}

let missed = 0
for (const [number, [name, { needsFailover = false }]] of bugs.entries()) {
  const failure = await hunt(`?${number}`, needsFailover)
  if (failure === undefined) missed++
  console.log(`${name}: ${failure ? `found by ${failure}` : 'NOT FOUND'}`)
}
process.stdout.write(`${bugs.length - missed} found, ${missed} missed\n`, () => process.exit(Number(missed > 0)))
