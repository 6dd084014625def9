/** A system that issues JSON web tokens, on the loopback. It signs with Node alone, so the library that verifies has no part in it. */
import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'

export const encoded = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')

export const certificateFile = (name: string) =>
  readFileSync(join(import.meta.dirname, '../certificates', name), 'utf8')

export class SigningKey {
  readonly #pair: { publicKey: KeyObject; privateKey: KeyObject }
  readonly #header: { alg: string; kid: string }

  constructor(kid: string, alg: 'ES256' | 'RS256' = 'ES256') {
    this.#header = { alg, kid }
    this.#pair =
      alg === 'ES256'
        ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
        : generateKeyPairSync('rsa', { modulusLength: 2048 })
  }

  get pem(): string {
    return String(this.#pair.publicKey.export({ type: 'spki', format: 'pem' }))
  }

  get jwk(): object {
    return { ...this.#pair.publicKey.export({ format: 'jwk' }), ...this.#header, use: 'sig' }
  }

  jwt(claims: object): string {
    const signed = `${encoded(this.#header)}.${encoded(claims)}`
    const key = { key: this.#pair.privateKey, dsaEncoding: 'ieee-p1363' } as const
    return `${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`
  }
}

export class JwtIssuer {
  keys: SigningKey[] = [new SigningKey('first')]
  url = ''
  /** The number of fetches of the keys. */
  fetches = 0
  /** Replaces the usual answers. */
  answer: ((request: IncomingMessage, response: ServerResponse) => void) | undefined
  #server: Server | undefined

  async open(scheme: 'http' | 'https' = 'http'): Promise<this> {
    const listener = (request: IncomingMessage, response: ServerResponse) => {
      if (request.url === '/keys') this.fetches++
      if (this.answer === undefined) this.answerAsUsual(request, response)
      else this.answer(request, response)
    }
    const tls = { cert: certificateFile('server.pem'), key: certificateFile('server-key.pem') }
    this.#server = scheme === 'http' ? createServer(listener) : createSecureServer(tls, listener)
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    this.url = `${scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
    return this
  }

  answerAsUsual({ url }: IncomingMessage, response: ServerResponse): void {
    const discovery = { issuer: this.url, jwks_uri: `${this.url}/keys` }
    response.end(JSON.stringify(url === '/keys' ? { keys: this.keys.map(({ jwk }) => jwk) } : discovery))
  }

  close(): void {
    this.#server?.close().closeAllConnections()
  }
}
