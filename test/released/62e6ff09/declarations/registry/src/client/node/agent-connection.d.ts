import type { Millis } from '../../model.js'
import type { Client, Fetch } from '../client.js'
import * as core from './connect.js'
import type { Environment } from './connect-options.js'

export { asProgram } from './connect.js'
export { connectionFlags, datacenterFlag, idleStaleFlag, staleFlag } from './connection-flags.js'
export type { Environment }

type FlagMap = ReadonlyMap<string, string>
export declare const hostWithoutPort: (flags: FlagMap, environment: Environment) => string | undefined
export declare const agentAddress: (flags: FlagMap, environment: Environment) => ReturnType<typeof core.agentAddress>
export declare const connect: (
  flags: FlagMap,
  environment: Environment,
  timeout?: Millis,
  around?: (fetch: Fetch) => Fetch,
) => Client
