/**
 * Sends a message to a URL of the user, which may be a secret as a whole: no result or error contains any part of it.
 * Redirects are not followed. Trusts the certificate authorities of this machine.
 */
import { type ClientRequest, request as plainRequest, type RequestOptions } from 'node:http'
import type { SecureContext } from 'node:tls'
import { withoutEchoes } from '../api/secrets.ts'
import { oneLine } from '../lib/one-line.ts'
import { urlDecoded } from '../lib/values.ts'
import type { Millis } from '../model.ts'
import { certificateAuthorities, secureContextOf } from './node-certificate-authorities.ts'

export interface WebhookTarget {
  url: URL
  /** Names and values; a value may be a secret. */
  headers: Readonly<Record<string, string>>
}

export interface WebhookAnswer {
  status: number
  /** The first line of the response, for people. */
  text: string
  /** The delay that the receiver asks for before a retry. */
  retryAfter?: Millis
}

const timeoutDefault: Millis = 10_000
const answerBytesMax = 4_096
const answerLengthMax = 200

interface Payload {
  /** Default: POST. */
  method?: 'GET'
  headers: Readonly<Record<string, string>>
  body: string
}

export class WebhookSender {
  /** The cached context with this machine's CAs: reading them for each message would block the process noticeably. */
  #secureContext: SecureContext | undefined

  /** Resolves with any status. @throws Error with the reason, if no answer comes */
  async send(target: WebhookTarget, payload: Payload, timeout = timeoutDefault): Promise<WebhookAnswer> {
    try {
      const { body, ...rest } = await this.#post(target, payload, timeout)
      const first = body.split('\n').find((line) => line.trim() !== '') ?? ''
      return { ...rest, text: oneLine(withoutSecrets(first.trim(), target)).slice(0, answerLengthMax) }
    } catch (error) {
      // An authority may have been added since.
      this.#secureContext = undefined
      // The system's messages would reveal host and port.
      throw new Error(reasonOf(error as NodeJS.ErrnoException))
    }
  }

  #post(
    { url, headers }: WebhookTarget,
    payload: Payload,
    timeout: Millis,
  ): Promise<Omit<WebhookAnswer, 'text'> & { body: string }> {
    const options: RequestOptions = {
      method: payload.method ?? 'POST',
      headers: {
        'User-Agent': 'rollcall',
        ...payload.headers,
        ...headers,
        'Content-Length': Buffer.byteLength(payload.body),
      },
      // Messages are rare: a kept connection would be closed by then.
      agent: false,
    }
    return new Promise((resolve, reject) => {
      const request = this.#start(url, options)
      const timer = setTimeout(() => request.destroy(new TimedOut()), timeout)
      let isAnswered = false
      request.on('error', reject)
      request.on('close', () => {
        clearTimeout(timer)
        // No error comes when the receiver wants to speak another protocol.
        if (!isAnswered) reject(new Unanswered())
      })
      request.on('response', async (response) => {
        isAnswered = true
        let body = ''
        try {
          for await (const piece of response.setEncoding('utf8')) {
            body += piece
            if (body.length >= answerBytesMax) break
          }
        } catch {
          // The status has arrived, and that is enough.
        }
        const seconds = Number(response.headers['retry-after'])
        resolve({ status: response.statusCode ?? 0, body, ...(seconds > 0 && { retryAfter: seconds * 1000 }) })
      })
      request.end(payload.body)
    })
  }

  #start(url: URL, options: RequestOptions): ClientRequest {
    if (url.protocol === 'http:') return plainRequest(url, options)
    this.#secureContext ??= secureContextOf({ ca: certificateAuthorities() })
    const secured = { ...options, secureContext: this.#secureContext }
    // An import statement would load TLS for agents that do not use it.
    return process.getBuiltinModule('node:https').request(url, secured)
  }
}

class TimedOut extends Error {
  override name = 'TimedOut'
}

class Unanswered extends Error {
  override name = 'Unanswered'
}

const reasons: Readonly<Record<string, string>> = {
  TimedOut: 'did not respond in time',
  Unanswered: 'closed the connection without responding',
  EAI_AGAIN: 'cannot be resolved: the DNS lookup failed',
  ENOTFOUND: 'cannot be resolved: no such host',
  ECONNREFUSED: 'refused the connection',
  ECONNRESET: 'closed the connection without responding',
  EHOSTUNREACH: 'cannot be reached',
  ENETUNREACH: 'cannot be reached from this network',
  ETIMEDOUT: 'cannot be reached',
  EPROTO: 'does not use TLS',
  ERR_SSL_WRONG_VERSION_NUMBER: 'does not use TLS',
}

function reasonOf({ code = '', name }: NodeJS.ErrnoException): string {
  const known = reasons[code] ?? reasons[name]
  if (known !== undefined) return `the receiver ${known}`
  if (code.startsWith('HPE_')) return 'the receiver did not send a valid HTTP response'
  if (/CERT|SIGNATURE|ISSUER/.test(code)) return `the receiver's certificate could not be verified (${code})`
  return `the request to the receiver failed (${code || name})`
}

/** Removes secrets from a response: servers often echo the path of an unknown request. */
function withoutSecrets(text: string, { url, headers }: WebhookTarget): string {
  const user = `${urlDecoded(url.username)}:${urlDecoded(url.password)}`
  const parts = [
    ...[
      user,
      Buffer.from(user).toString('base64'),
      url.href,
      url.host,
      url.hostname,
      url.pathname,
      url.search,
      url.username,
      url.password,
    ],
    ...url.pathname.split('/'),
    ...[...url.searchParams].flat(),
    ...Object.values(headers).flatMap((value) => [value, ...value.split(/\s+/)]),
  ]
  return withoutEchoes(text, parts).replaceAll(/…+/g, '…')
}
