/** Security for agents that cannot make certificates, as in simulations: the cluster stays as open as configured. */
import { Refused } from '../../errors.ts'
import type { SecurityApi } from '../agent-api.ts'
import { rotationStatus } from './rotation-steps.ts'

export function unprotected(): SecurityApi {
  const refuse = async () => {
    throw new Refused('this agent cannot secure the cluster')
  }
  return {
    status: async () => ({ stage: 0, target: 0, obstacles: [], authority: '', tokenless: [] }),
    onRequestWithoutToken: () => {},
    rotation: { status: async () => rotationStatus(undefined, []), begin: refuse, retire: refuse },
    protect: refuse,
    addJoinToken: refuse,
    admit: refuse,
  }
}
