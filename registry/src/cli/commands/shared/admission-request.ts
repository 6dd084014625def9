/**
 * Asks a protected cluster to let this host in. The secret of the join token is sent only after the server has shown the authority whose
 * fingerprint is in the token, and a server's certificate of it.
 */
import { X509Certificate } from 'node:crypto'
import { connect, createSecureContext, type DetailedPeerCertificate, type PeerCertificate } from 'node:tls'
import type { Admission } from '../../../agent/agent-api.ts'
import type { TunnelHostRequest } from '../../../api/network-peers.ts'
import { certificateFacts } from '../../../certificates/certificate-facts.ts'
import { transport } from '../../../client/node/transport.ts'
import { parseAddress } from '../../../io/address.ts'
import type { Millis } from '../../../model.ts'

interface AdmissionRequest {
  /** The server's address, with a port or without. */
  address: string
  secret: string
  /** The fingerprints of the cluster's authorities: SHA-256 in hex. */
  fingerprints: readonly string[]
  /** Gets the authority that the server has shown, and can throw to keep the secret from being sent. */
  expectAuthority?: ((certificate: string) => Promise<void>) | undefined
  node: string
  publicKey: string
  tunnel?: TunnelHostRequest | undefined
}

const httpsPort = 8501
const connectTimeout: Millis = 10_000
const answerTimeout: Millis = 30_000

/** @throws Error that says what is wrong, without the secret */
export async function requestAdmission(request: AdmissionRequest): Promise<Admission> {
  const { host, port } = parseAddress(request.address, httpsPort)
  const where = `${host.includes(':') ? `[${host}]` : host}:${port}`
  const authority = await shownAuthority(host, port, where, request.fingerprints)
  await request.expectAuthority?.(authority)
  const secureContext = createSecureContext({ ca: authority })
  const ask = transport({ tls: () => ({ secureContext, checkServerIdentity: expectServer }) })
  const { secret, node, publicKey, tunnel } = request
  const response = await ask(`https://${where}/v1/rollcall/security/${tunnel === undefined ? 'join' : 'join-tunnel'}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ Secret: secret, Node: node, PublicKey: publicKey, Addresses: [], Tunnel: tunnel }),
    signal: AbortSignal.timeout(answerTimeout),
  })
  const text = await response.text()
  if (response.status !== 200) throw new Error(`${where} rejected the join request: ${text.trim()}`)
  const answer = JSON.parse(text)
  return {
    role: answer.Role,
    stage: answer.Stage,
    datacenter: answer.Datacenter,
    domain: answer.Domain,
    authority: answer.Authority,
    certificate: answer.Certificate,
    gossipKeys: answer.GossipKeys,
    tokens: answer.Tokens,
    network: answer.Network,
    rotationStep: answer.RotationStep,
  }
}

/** Nothing is sent on this connection. */
async function shownAuthority(
  host: string,
  port: number,
  where: string,
  fingerprints: readonly string[],
): Promise<string> {
  const chain = await new Promise<string[]>((resolve, reject) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: connectTimeout })
    const fail = (reason: string) => {
      socket.destroy()
      const hint =
        'check that the cluster is secured, and that the server listens for HTTPS on an address that other hosts can reach (-client)'
      reject(new Error(`cannot connect to ${where}: ${reason}; ${hint}`))
    }
    socket.once('secureConnect', () => {
      const certificates = certificatesOf(socket.getPeerCertificate(true))
      socket.destroy()
      resolve(certificates)
    })
    socket.once('timeout', () => fail('the connection timed out'))
    socket.on('error', (error) => fail(error.message))
  })
  const authority = chain.find((certificate) => fingerprints.includes(certificateFacts(certificate).fingerprint))
  if (authority !== undefined) return authority
  const shown = certificateFacts(chain.at(-1) ?? '').fingerprint
  throw new Error(
    `${where} does not belong to the cluster that issued this join token: its CA has the fingerprint ${shown}, but the token expects ${fingerprints.join(' or ')}. The token was not sent. If the cluster's secrets were rotated since, create a new token`,
  )
}

/** The certificate chain in PEM format, the server's own first. */
function certificatesOf(first: DetailedPeerCertificate): string[] {
  const certificates = new Map<string, string>()
  let next: DetailedPeerCertificate | undefined = first
  // The last certificate is self-signed.
  while (next?.raw !== undefined && !certificates.has(next.fingerprint256)) {
    certificates.set(next.fingerprint256, new X509Certificate(next.raw).toString())
    next = next.issuerCertificate
  }
  return [...certificates.values()]
}

/**
 * Every host has a certificate of the authority; only servers may learn a token for servers. The address may be any.
 * The other names of a certificate begin with that of its host, which may be "server".
 */
function expectServer(_: string, { subject }: PeerCertificate): Error | undefined {
  if (String(subject.CN).toLowerCase().startsWith('server.')) return undefined
  return new Error('that host is not a server of the cluster; use a host that "registry members" lists as a server')
}
