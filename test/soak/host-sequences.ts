/**
 * Runs random sequences of `init` and `host` commands on the doubles. Exits with status 1 if a seed fails.
 *
 *   node test/soak/host-sequences.ts [SEEDS]      default: 1-200. The seeds from 1001 on have witnesses
 */
import { runSequence } from '../../compose/test/hosts/sequence.ts'
import { runSeeds } from './sequence-seeds.ts'

await runSeeds(runSequence)
