/** Fetches the keys of issuers of JSON web tokens, and verifies signatures. `jose` is loaded at the first login. */
import { createPublicKey } from 'node:crypto'
import { once } from 'node:events'
import { get, type IncomingMessage, type RequestOptions } from 'node:http'
import type { LookupFunction } from 'node:net'
import { certificatesIn } from '../certificates/pem.ts'
import type { Millis } from '../model.ts'
import type { Issuers } from './io.ts'
import { certificateAuthorities, isCertificate, secureContextOf } from './node-certificate-authorities.ts'
import { dialError } from './node-dialer.ts'

/** The timeout of one fetch. Two (discovery and keys) must take less than an agent waits for the leader. */
const timeoutDefault: Millis = 3_000
const documentBytesMax = 1024 * 1024

export function nodeIssuers(lookup?: LookupFunction, timeout: Millis = timeoutDefault): Issuers {
  return {
    async document(url, authorities) {
      const signal = AbortSignal.timeout(timeout)
      try {
        return await fetched(new URL(url), authorities, { agent: false, signal, ...(lookup && { lookup }) })
      } catch (cause) {
        const reason = signal.aborted ? `no complete response within ${timeout} ms` : dialError(cause, url)
        throw new Error(`Get ${JSON.stringify(url)}: ${reason}`, { cause })
      }
    },
    hasCertificates: (pem) => certificatesIn(Buffer.from(pem)).some(isCertificate),
    publicKey(pem) {
      // Node would derive a public key from a private one, which any token with `acl:read` could then read.
      if (pem.includes('PRIVATE KEY')) return undefined
      try {
        return { ...createPublicKey(pem).export({ format: 'jwk' }) }
      } catch {
        return undefined
      }
    },
    async isSigned(jwt, key, algorithms) {
      const { compactVerify } = await import('jose/jws/compact/verify')
      return compactVerify(jwt, key, { algorithms }).then(
        // RFC 7797, 7: the payload of a JWT is always encoded.
        ({ protectedHeader }) => protectedHeader.b64 !== false,
        () => false,
      )
    },
  }
}

async function fetched(url: URL, authorities: string, options: RequestOptions): Promise<string> {
  const secured = () => ({
    ...options,
    secureContext: secureContextOf({ ca: authorities || certificateAuthorities() }),
  })
  const request =
    url.protocol === 'http:' ? get(url, options) : process.getBuiltinModule('node:https').get(url, secured())
  // Errors after the head of the response end its body, too.
  request.on('error', () => {})
  try {
    const [response] = (await once(request, 'response', { signal: options.signal })) as [IncomingMessage]
    if (response.statusCode !== 200) throw new Error(`expected status 200, received ${response.statusCode}`)
    const pieces: Buffer[] = []
    let length = 0
    for await (const piece of response) {
      length += piece.length
      if (length > documentBytesMax) throw new Error(`the response is larger than ${documentBytesMax} bytes`)
      pieces.push(piece)
    }
    return Buffer.concat(pieces).toString()
  } finally {
    request.destroy()
  }
}
