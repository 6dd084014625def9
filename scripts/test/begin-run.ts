/**
 * Prepares the results of a run, for `scripts/test.sh`:
 *
 *   begin-run.ts SELECTION [--cold]
 *
 * Prints the state of the working tree, which `record-results.ts` needs, or nothing if the tree has uncommitted changes.
 * Refuses a release check that could not allow a release, before it has cost any time.
 */
import { releaseObstacles } from './release-obstacles.ts'
import { cleanCommit, treeState } from './repository.ts'
import { forgetPasses } from './results.ts'

const [selection, ...options] = process.argv.slice(2)
const obstacles = selection === 'release' ? releaseObstacles() : []
const commit = cleanCommit()

if (obstacles.length > 0) {
  for (const obstacle of obstacles) console.error(`scripts/test.sh: ${obstacle}`)
  process.exitCode = 2
} else if (commit !== undefined) {
  if (options.includes('--cold')) forgetPasses(commit)
  console.log(treeState(commit))
}
