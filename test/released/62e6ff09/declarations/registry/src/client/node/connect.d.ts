import { Client, type Fetch } from '../client.js'
import { tokenSource } from './agent-credentials.js'
import type { ConnectOptions, Environment } from './connect-options.js'

export { tokenSource }
export declare function hostWithoutPort(options: ConnectOptions, environment: Environment): string | undefined
export declare function agentAddress(
  options: ConnectOptions,
  environment: Environment,
): {
  base: string
  socketPath?: string
}
export declare const asProgram: (name: string) => (fetch: Fetch) => Fetch
export declare function connect(
  options: ConnectOptions,
  environment: Environment,
  around?: (fetch: Fetch) => Fetch,
): Client
