/** The inputs of a connection to an agent: options and environment variables. */
import type { Millis } from '../../model.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** Absent options come from the environment variables named with them, as for the command line. */
export interface ConnectOptions {
  /** The agent: `127.0.0.1:8500`, `https://…` or `unix:///path`. Default: CONSUL_HTTP_ADDR, else this host's agent. */
  address?: string | undefined
  /** The token that is sent with every request. Default: CONSUL_HTTP_TOKEN. */
  token?: string | undefined
  /** A file with the token, which is read again for every request. Default: CONSUL_HTTP_TOKEN_FILE. */
  tokenFile?: string | undefined
  /** The cluster's certificate authority for https: a file, or a folder of files. CONSUL_CACERT, CONSUL_CAPATH. */
  caFile?: string | undefined
  caPath?: string | undefined
  /** Files with a certificate and its key, for an agent that verifies its clients. CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY. */
  clientCert?: string | undefined
  clientKey?: string | undefined
  /** The name that the agent's certificate must have. Default: CONSUL_TLS_SERVER_NAME, else the host of the address. */
  tlsServerName?: string | undefined
  /** The datacenter of requests that name none. Default: that of the agent. */
  datacenter?: string | undefined
  /** Whether reads may be stale: any server answers from its own copy. */
  stale?: boolean | undefined
  /** How long a request may take; a blocking query may take its `wait` on top. Default: 30 s. */
  timeout?: Millis | undefined
}
