/**
 * Runs random histories of up to 20 projects on the doubles. Exits with status 1 if a seed fails.
 *
 *   node test/soak/balance.ts [SEEDS]      default: 1-200
 */
import { runBalanceHistory } from '../../compose/test/balance/balance-history.ts'
import { runSeeds } from './sequence-seeds.ts'

await runSeeds((seed) => runBalanceHistory(seed, { projectsMax: 20, events: 4 }))
