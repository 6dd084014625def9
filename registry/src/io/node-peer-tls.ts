/**
 * TLS between agents: on the port of servers, which take both kinds of connections until `verify_incoming` refuses plain ones.
 * Gossip is not covered, over UDP or TCP: its key seals both (decision 25).
 */
import { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import { checkServerIdentity, connect, type TLSSocket } from 'node:tls'
import type { Address, Millis } from '../model.ts'
import type { PeerProof } from './io.ts'
import type { TlsCredentials } from './node-tls-credentials.ts'
import type { RpcTlsSettings } from './tls-settings.ts'

export interface PeerTls {
  /** The current credentials; undefined: no TLS. */
  credentials(): TlsCredentials<RpcTlsSettings> | undefined
  datacenter: string
  /** The DNS domain, without a final dot. */
  domain: string
}

/**
 * Speaks TLS on a connection to a server, if that is wanted. Nothing is sent before the server's certificate is verified.
 * @returns undefined: the connection stays plain
 */
export function secureConnection(raw: Socket, to: Address, peers: PeerTls): TLSSocket | undefined {
  const { settings, context } = peers.credentials() ?? {}
  if (settings?.verifyOutgoing !== true) return undefined
  const name = serverName(to.datacenter ?? peers.datacenter, peers.domain)
  const socket = connect({
    socket: raw,
    ...(context === undefined ? {} : { secureContext: context }),
    servername: name,
    checkServerIdentity: (_, certificate) =>
      settings.verifyServerHostname ? checkServerIdentity(name, certificate) : undefined,
  })
  socket.cork()
  socket.once('secureConnect', () => socket.uncork())
  return socket
}

const serverName = (datacenter: string, domain: string) => `server.${datacenter}.${domain}`

/** The identity that the peer's certificate proves. */
export function proofOf(socket: TLSSocket, { datacenter, domain }: PeerTls): PeerProof | undefined {
  const certificate = socket.authorized ? socket.getPeerX509Certificate() : undefined
  if (certificate === undefined) return undefined
  if (certificate.checkHost(serverName(datacenter, domain)) !== undefined) return { role: 'server', datacenter }
  const named = namedServer(certificate, domain)
  if (named !== undefined) return { role: 'server', datacenter: named }
  const node = namedClient(certificate, { datacenter, domain })
  return { role: 'client', ...(node !== undefined && { node }) }
}

/** For this long after expiry, the certificate of a non-server host still proves which host that is. */
const successorPeriod: Millis = 90 * 86_400_000

/** The identity of a client that OpenSSL refused, if the only fault of its certificate is a recent expiry. */
export function endedProofOf(socket: TLSSocket, peers: PeerTls): PeerProof | undefined {
  const certificate = socket.getPeerX509Certificate()
  const node = certificate && namedClient(certificate, peers)
  if (certificate === undefined || node === undefined) return undefined
  const age = Date.now() - Date.parse(certificate.validTo)
  if (!(age >= 0 && age <= successorPeriod)) return undefined
  // OpenSSL names the last fault that it finds, so "expired" does not say that the signature is right.
  return isIssuedBy(certificate, peers.credentials()) ? { role: 'client', node, hasEnded: true } : undefined
}

/** Whether the peer's certificate is from an authority that the credentials `before` trust, and the credentials `now` do not. */
export function hasLostTrust(
  certificate: X509Certificate | undefined,
  before: TlsCredentials | undefined,
  now: TlsCredentials | undefined,
): boolean {
  if (certificate === undefined || before?.options.ca?.toString() === now?.options.ca?.toString()) return false
  return isIssuedBy(certificate, before) && !isIssuedBy(certificate, now)
}

function isIssuedBy(certificate: X509Certificate, credentials: TlsCredentials | undefined): boolean {
  const authorities = [credentials?.options.ca ?? []].flat().map((pem) => new X509Certificate(pem))
  return authorities.some((each) => certificate.checkIssued(each) && certificate.verify(each.publicKey))
}

/** The node in `<node>.client.<datacenter>.<domain>`. */
function namedClient(
  certificate: X509Certificate,
  { datacenter, domain }: Pick<PeerTls, 'datacenter' | 'domain'>,
): string | undefined {
  const suffix = `.client.${datacenter}.${domain}`.toLowerCase()
  return dnsNames(certificate)
    .find((name) => name.toLowerCase().endsWith(suffix))
    ?.slice(0, -suffix.length)
}

/** The datacenter in `server.<datacenter>.<domain>`. */
function namedServer(certificate: X509Certificate, domain: string): string | undefined {
  const datacenters = (role: 'server' | 'client') =>
    dnsNames(certificate).flatMap((name) => {
      const [first, datacenter = '', ...inside] = name.toLowerCase().split('.')
      return first === role && inside.join('.') === domain.toLowerCase() ? [datacenter] : []
    })
  // Every host has the name `<node>.node.<domain>`, and may be called "server" or "client".
  return datacenters('server').find((name) => name !== 'node' || datacenters('client').length === 0)
}

const dnsNames = ({ subjectAltName = '' }: X509Certificate): string[] =>
  [...subjectAltName.matchAll(/(?:^|, )DNS:([^,]+)/g)].map(([, name = '']) => name)
