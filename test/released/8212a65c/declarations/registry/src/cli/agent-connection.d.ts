import { Client, type Fetch } from '../client/client.js'
import type { Millis } from '../model.js'
import { type Environment } from './agent-credentials.js'
import type { Flag } from './flags.js'

export type { Environment }
export declare const connectionFlags: readonly Flag[]
export declare const datacenterFlag: Flag
export declare const staleFlag: Flag
export declare const idleStaleFlag: Flag
export declare function hostWithoutPort(
  given: ReadonlyMap<string, string>,
  environment: Environment,
): string | undefined
export declare function agentAddress(
  given: ReadonlyMap<string, string>,
  environment: Environment,
): {
  base: string
  socketPath?: string
}
export declare const asProgram: (name: string) => (fetch: Fetch) => Fetch
export declare function connect(
  given: ReadonlyMap<string, string>,
  environment: Environment,
  timeout?: Millis,
  around?: (fetch: Fetch) => Fetch,
): Client
