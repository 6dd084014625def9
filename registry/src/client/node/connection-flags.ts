/** The flags that select an agent and its credentials, and their conversion to `ConnectOptions`. */

import type { ParsedFlags } from '../../formats/flags.ts'
import { booleanFlag, type FlagValues, readFlags, stringFlag } from '../../formats/typed-flags.ts'
import type { ConnectOptions } from './connect-options.ts'

export const connectionFlags = [
  stringFlag(
    'http-addr',
    'address',
    'Address and port of the agent, also https://… or unix:///path. Also CONSUL_HTTP_ADDR. Default: http://127.0.0.1:8500.',
  ),
  stringFlag(
    'rpc-addr',
    'address',
    'Address and port of the agent, where it is the command line port, 8400, as in former Consuls. Also CONSUL_RPC_ADDR.',
  ),
  stringFlag(
    'token',
    'value',
    'Token that is sent with every request. Also CONSUL_HTTP_TOKEN, which other users of this host cannot read.',
  ),
  stringFlag(
    'token-file',
    'path',
    'A file with the token, or with all that "acl token create" prints; # begins a comment. It counts before -token. Also CONSUL_HTTP_TOKEN_FILE, and this before -token, too.',
  ),
  stringFlag(
    'ca-file',
    'path',
    'For https: the authority of the cluster. Default: the authorities that this machine trusts. Also CONSUL_CACERT.',
  ),
  stringFlag(
    'ca-path',
    'path',
    'For https: a folder with the certificates of authorities, in place of -ca-file. Also CONSUL_CAPATH.',
  ),
  stringFlag(
    'client-cert',
    'path',
    'For https, where the agent verifies its clients: a certificate of its authority. Also CONSUL_CLIENT_CERT.',
  ),
  stringFlag('client-key', 'path', 'The private key of -client-cert. Also CONSUL_CLIENT_KEY.'),
  stringFlag(
    'tls-server-name',
    'name',
    'For https: the name that the certificate of the agent must have. Default: the host of the address. Also CONSUL_TLS_SERVER_NAME.',
  ),
]

/** A flag of commands that can query another datacenter, or read from any server; `connect` applies it. */
export const datacenterFlag = stringFlag('datacenter', 'name', "Datacenter to ask. Default: the agent's.")
export const staleFlag = booleanFlag(
  'stale',
  'Any server may answer, from what it knows: quicker, and perhaps not the latest.',
)

/** Consul accepts `-stale` for commands that read nothing, too, and scripts pass it to all commands. */
export const idleStaleFlag = { ...staleFlag, help: 'Accepted, and without effect: this reads nothing.' }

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
