/**
 * Runs random commands, edits, prunes and takeovers for a project with scheduled jobs on the doubles. Exits with status 1 if a seed fails.
 *
 *   node test/soak/job-sequences.ts [SEEDS]      default: 1-200
 */
import { runOnDoubles } from '../../compose/test/jobs/bench-driver.ts'
import { runSeeds } from './sequence-seeds.ts'

await runSeeds(runOnDoubles)
