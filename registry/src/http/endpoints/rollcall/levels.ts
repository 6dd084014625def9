/** `/v1/rollcall/levels`: which formats the cluster uses, which builds its agents run, and what keeps it from the next level. */

import type { FormatStatus } from '../../../agent/agent-api.ts'
import type { LevelsShape } from '../../../api/shapes.ts'
import type { Endpoints } from '../../endpoint.ts'
import { whileAclEnabled } from '../../permissions.ts'
import { json } from '../../response.ts'
import { operatorRead, operatorWrite } from '../operator.ts'

export const levelEndpoints: Endpoints = {
  'GET /v1/rollcall/levels': {
    summary: "Returns the cluster's data format level, and the agents that prevent raising it.",
    ...operatorRead,
    answer: async (call) => json(call, levelShape(await call.api.levels.status(call.query.has('stale')))),
  },
  'PUT /v1/rollcall/levels/raise': {
    summary: 'Raises the data format level to the highest level that all agents support.',
    ...operatorWrite,
    needsServer: whileAclEnabled,
    answer: async (call) => json(call, { Level: await call.api.levels.raise() }),
  },
}

function levelShape({ level, newest, agents, obstacles }: FormatStatus): LevelsShape {
  return {
    Level: level,
    NewestLevel: newest,
    Obstacles: obstacles,
    Agents: agents.map(({ name, status, server, build, level: known }) => ({
      Name: name,
      Status: status === 'suspect' ? 'alive' : status,
      Server: server,
      Build: build,
      Level: known,
      // The installer of release 0.9.0 adds a witness only if every server has this field.
      ...(server && { KnowsWitnesses: true as const }),
    })),
  }
}
