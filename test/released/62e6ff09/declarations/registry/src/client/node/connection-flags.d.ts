import type { ParsedFlags } from '../../formats/flags.js'
import { type FlagValues } from '../../formats/typed-flags.js'
import type { ConnectOptions } from './connect-options.js'
export declare const connectionFlags: (
  | import('../../formats/typed-flags.js').TypedFlag<'ca-file', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'ca-path', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'client-cert', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'client-key', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'http-addr', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'rpc-addr', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'tls-server-name', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'token', string | undefined>
  | import('../../formats/typed-flags.js').TypedFlag<'token-file', string | undefined>
)[]
export declare const datacenterFlag: import('../../formats/typed-flags.js').TypedFlag<'datacenter', string | undefined>
export declare const staleFlag: import('../../formats/typed-flags.js').TypedFlag<'stale', boolean>
export declare const idleStaleFlag: {
  takes: 'nothing' | 'value'
  value?: string
  oneOf?: readonly string[]
  name: 'stale'
  read: (texts: readonly string[]) => boolean
  help: string
}
type ConnectionFlags = FlagValues<typeof connectionFlags> &
  Partial<FlagValues<[typeof datacenterFlag, typeof staleFlag]>>
export declare const connectOptions: (flags: ConnectionFlags) => ConnectOptions
export declare const readConnectOptions: (values: ParsedFlags['values']) => ConnectOptions
