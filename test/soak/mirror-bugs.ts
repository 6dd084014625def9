/**
 * Plants bugs in the mirror, one at a time, and runs histories until one fails. That seed must pass without the bug. Needs root.
 * Exits with status 1 if a bug is not found.
 *
 *   node test/soak/mirror-bugs.ts [SEEDS [PART OF A BUG'S NAME]]      default: 1-40, and all bugs
 *
 * The name `modes` selects the bugs of write-once, disposable and shared data.
 */
import { mirrorBugs, type PlantedBug } from '../../compose/test/mirrors/planted-bugs.ts'
import { plantBugs, plugin } from './planted-modules.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] || '1-40')
const wanted = process.argv[3] ?? ''
const bugs = Object.entries(mirrorBugs).filter(([name, { data }]) => name.includes(wanted) || data === wanted)

plantBugs(bugs.map(([, bug]) => bug))

/** @returns the first line of the failure, or '' */
async function failureOf(seed: number, mark: string, { fileSystem, data }: PlantedBug): Promise<string> {
  const { mirrorHistories } = await import(`${plugin}test/mirrors/history-kinds.ts${mark}`)
  return mirrorHistories[data ?? 'ordinary'](seed, { rounds: 15, fileSystem }).then(
    () => '',
    (error: Error) => error.message.split('\n')[0],
  )
}

/** Many bugs share a seed, so each history runs only once without a bug. */
const controls = new Map<string, string>()

async function hunt(mark: string, bug: PlantedBug): Promise<string | undefined> {
  for (const seed of seeds) {
    const failure = await failureOf(seed, mark, bug)
    if (failure === '') continue
    if (bug.symptom?.test(failure) === false) {
      console.log(`Fails for another reason: ${failure}`)
      continue
    }
    const history = `${seed} ${bug.fileSystem} ${bug.data}`
    const control = controls.get(history) ?? (await failureOf(seed, '', bug))
    controls.set(history, control)
    if (control === '') return failure
    console.log(`Also fails without the bug: ${control}`)
  }
  return undefined
}

let missed = 0
for (const [number, [name, bug]] of bugs.entries()) {
  const failure = await hunt(`?${number}`, bug)
  if (failure === undefined) missed++
  console.log(`${name}: ${failure ? `found by ${failure}` : 'NOT FOUND'}`)
}
console.log(`${bugs.length - missed} found, ${missed} missed`)
process.exitCode = Number(missed > 0)
