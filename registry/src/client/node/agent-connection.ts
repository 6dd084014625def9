/** The released export `registry/connection`, which takes a map of flags. New code uses `connect.ts`. */
import type { Millis } from '../../model.ts'
import type { Client, Fetch } from '../client.ts'
import * as core from './connect.ts'
import type { ConnectOptions, Environment } from './connect-options.ts'
import { readConnectOptions } from './connection-flags.ts'

export { asProgram } from './connect.ts'
export { connectionFlags, datacenterFlag, idleStaleFlag, staleFlag } from './connection-flags.ts'
export type { Environment }

type FlagMap = ReadonlyMap<string, string>

const optionsOf = (flags: FlagMap): ConnectOptions =>
  readConnectOptions([...flags].map(([name, value]) => ({ name, value })))

export const hostWithoutPort = (flags: FlagMap, environment: Environment): string | undefined =>
  core.hostWithoutPort(optionsOf(flags), environment)

export const agentAddress = (flags: FlagMap, environment: Environment): ReturnType<typeof core.agentAddress> =>
  core.agentAddress(optionsOf(flags), environment)

export const connect = (
  flags: FlagMap,
  environment: Environment,
  timeout?: Millis,
  around?: (fetch: Fetch) => Fetch,
): Client => core.connect({ ...optionsOf(flags), timeout }, environment, around)
