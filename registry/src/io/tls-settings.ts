/** How an agent speaks TLS: the checked settings of one interface. `node-tls-credentials.ts` reads the files. */
import type { Millis } from '../model.ts'

export type TlsVersion = 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3'

/** The certificate, key and trusted authorities of an agent, in PEM format; '' for none. */
export interface TlsIdentity {
  authorities: string
  /** The agent's certificate, followed by those of intermediate authorities, if any. */
  certificate: string
  /** The private key: a secret. */
  key: string
}

export interface TlsFiles {
  /** Certificates of the authorities that are trusted: a file, or a folder of files if there is none. '': none. */
  caFile: string
  caPath: string
  /** The path of the agent's certificate; '': it has none. */
  certFile: string
  keyFile: string
}

export interface TlsSettings {
  minVersion: TlsVersion
  /** The cipher suites by OpenSSL's names, separated by colons; '': its default. */
  ciphers: string
  /** Only clients with a certificate of these authorities are let in. */
  verifyIncoming: boolean
  /** Connections that have not finished their handshake within this time are closed. */
  handshakeTimeout: Millis
}

/** The TLS settings of connections between agents. */
export interface RpcTlsSettings extends TlsSettings {
  /** Speak TLS to servers. */
  verifyOutgoing: boolean
  /** The certificate of a server must name `server.<datacenter>.<domain>`. */
  verifyServerHostname: boolean
}
