/** The flags that select an agent and its credentials, and their conversion to `ConnectOptions`. */

import type { ParsedFlags } from '../../formats/flags.ts'
import { booleanFlag, type FlagValues, readFlags, stringFlag } from '../../formats/typed-flags.ts'
import type { ConnectOptions } from './connect-options.ts'

export const connectionFlags = [
  stringFlag(
    'http-addr',
    'address',
    'Address of the agent: host:port, https://… or unix:///path. Can also be set with CONSUL_HTTP_ADDR. Default: http://127.0.0.1:8500.',
  ),
  stringFlag(
    'rpc-addr',
    'address',
    "Address of the agent's command line port (8400), as used by older Consul versions. Can also be set with CONSUL_RPC_ADDR.",
  ),
  stringFlag(
    'token',
    'value',
    'ACL token to send with every request. Can also be set with CONSUL_HTTP_TOKEN, which keeps the token hidden from other users on this host.',
  ),
  stringFlag(
    'token-file',
    'path',
    'File that contains the ACL token, or the full output of "acl token create". Lines that start with # are comments. Can also be set with CONSUL_HTTP_TOKEN_FILE. Either overrides -token.',
  ),
  stringFlag(
    'ca-file',
    'path',
    'CA certificate for verifying the agent over HTTPS. Can also be set with CONSUL_CACERT. Default: the CAs that this host trusts.',
  ),
  stringFlag(
    'ca-path',
    'path',
    'Directory of CA certificates, as an alternative to -ca-file. Can also be set with CONSUL_CAPATH.',
  ),
  stringFlag(
    'client-cert',
    'path',
    "Client certificate for HTTPS, required if the agent verifies clients. It must be signed by the agent's CA. Can also be set with CONSUL_CLIENT_CERT.",
  ),
  stringFlag('client-key', 'path', 'Private key for -client-cert. Can also be set with CONSUL_CLIENT_KEY.'),
  stringFlag(
    'tls-server-name',
    'name',
    "Name to expect in the agent's TLS certificate. Can also be set with CONSUL_TLS_SERVER_NAME. Default: the host in the agent's address.",
  ),
]

/** A flag of commands that can query another datacenter, or read from any server; `connect` applies it. */
export const datacenterFlag = stringFlag('datacenter', 'name', "Datacenter to query. Default: the agent's datacenter.")
export const staleFlag = booleanFlag(
  'stale',
  "Read the agent's own copy of the data. This works without a leader, but the data may be out of date.",
)

/** Consul accepts `-stale` for commands that read nothing, too, and scripts pass it to all commands. */
export const idleStaleFlag = { ...staleFlag, help: 'Accepted for compatibility. Has no effect on this command.' }

type ConnectionFlags = FlagValues<typeof connectionFlags> &
  Partial<FlagValues<[typeof datacenterFlag, typeof staleFlag]>>

export const connectOptions = (flags: ConnectionFlags): ConnectOptions => ({
  address: flags['http-addr'] || flags['rpc-addr'],
  token: flags.token,
  tokenFile: flags['token-file'],
  caFile: flags['ca-file'],
  caPath: flags['ca-path'],
  clientCert: flags['client-cert'],
  clientKey: flags['client-key'],
  tlsServerName: flags['tls-server-name'],
  datacenter: flags.datacenter,
  stale: flags.stale,
})

/** Reads the options from the parsed flags of any command. */
export const readConnectOptions = (values: ParsedFlags['values']): ConnectOptions =>
  connectOptions(readFlags([...connectionFlags, datacenterFlag, staleFlag], values).flags)
