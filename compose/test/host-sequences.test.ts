/** Random sequences of `init` and `host` commands. `scripts/soak.sh host-sequences` runs more seeds, and `history-bugs` plants bugs. */
import { byEffort } from '../../test/effort.ts'
import { firstRotationSeed, firstWitnessSeed, runSequence } from './hosts/sequence.ts'

describe('a random sequence of host commands', () => {
  for (let seed = 1; seed <= byEffort(15, 60); seed++)
    it(`costs neither the quorum nor data with seed ${seed}`, () => runSequence(seed))

  for (let seed = firstWitnessSeed; seed < firstWitnessSeed + byEffort(5, 40); seed++)
    it(`puts nothing on a witness with seed ${seed}`, () => runSequence(seed))

  for (let seed = firstRotationSeed; seed < firstRotationSeed + byEffort(5, 40); seed++)
    it(`replaces the secrets with seed ${seed}`, () => runSequence(seed))

  it('refuses a removal that would cost the quorum', () => runSequence(19))
  it('gets advice instead of a crash if the connection is lost while the networks are read', () => runSequence(67))
  it('keeps two copies of a revision while the host of its container is unreachable', () => runSequence(107))
})
