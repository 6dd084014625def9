/**
 * Values as people type them into flags, variables, labels and files: one function for each kind. Quotes stay inside a value in a
 * list of a Compose file and in `docker run --env-file`; a carriage return stays from a file with CRLF. Each function takes what
 * has one possible meaning, and returns a mistake for the rest. The caller puts the name of the setting before the mistake.
 */

import { parseIp } from '../lib/ip.ts'
import { parseDuration } from './duration.ts'

/** `mistake` continues a sentence that begins with the name of the setting: `must be true or false, got "maybe"`. */
export type Typed<T> = { value: T; mistake?: undefined } | { value?: undefined; mistake: string }

/** The text without surrounding blanks, and without one pair of enclosing quotes. */
export function typedText(text: string): string {
  const trimmed = text.trim()
  const [, ...inside] = /^(?:"([^"]*)"|'([^']*)'|[“„]([^“”„]*)[”“])$/.exec(trimmed) ?? []
  return (inside.find((part) => part !== undefined) ?? trimmed).trim()
}

export function typedTruth(text: string): Typed<boolean> {
  const word = typedText(text).toLowerCase()
  if (['true', 't', '1', 'yes', 'y', 'on'].includes(word)) return { value: true }
  if (['false', 'f', '0', 'no', 'n', 'off'].includes(word)) return { value: false }
  return { mistake: `must be true or false, got ${JSON.stringify(text)}` }
}

const secondsIn: readonly [unit: RegExp, seconds: number][] = [
  [/^(s|secs?|seconds?|)$/, 1],
  [/^(m|mins?|minutes?)$/, 60],
  [/^(h|hours?)$/, 3600],
  [/^(d|days?)$/, 86_400],
]

/** A duration in Go's notation, which agents read. A number alone means seconds; `10 s`, `1min` and `1d` are taken, too. */
export function typedDuration(text: string): Typed<string> {
  const plain = typedText(text)
  if (isGoDuration(plain)) return { value: plain }
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?) *([a-z]*)$/.exec(plain.toLowerCase()) ?? []
  const seconds = unit === 'ms' ? 0.001 : secondsIn.find(([pattern]) => pattern.test(unit))?.[1]
  if (number === undefined || seconds === undefined) {
    return { mistake: `must be a duration such as 10s, 5m or 1h30m, got ${JSON.stringify(text)}` }
  }
  return { value: `${Number((Number(number) * seconds).toFixed(6))}s` }
}

function isGoDuration(text: string): boolean {
  try {
    return parseDuration(text) >= 0
  } catch {
    return false
  }
}

/** An IP address or a host name, without port and without the brackets of an IPv6 address. */
export function typedHost(text: string): Typed<string> {
  const plain = typedText(text).replace(/^\[(.*:.*)\]$/, '$1')
  return isHost(plain) ? { value: plain } : { mistake: hostMistake(text) }
}

/** The host in a URL, before a port, or before the length of a network. Undefined when there is none. */
export function hostIn(text: string): string | undefined {
  const bare = typedText(text)
    .replace(/^[a-z][a-z\d+.-]*:\/\//i, '')
    .replace(/\/.*$/, '')
    .replace(/^\[(.*:.*)\](?::\d+)?$|^([^:]*):\d+$/, '$1$2')
  return isHost(bare) ? bare : undefined
}

/** The mistake in a text that `isHost` refuses; continues a sentence like `mistake`. */
export function hostMistake(text: string): string {
  const meant = hostIn(text)
  return `must be an IP address or a host name, got ${JSON.stringify(text)}${meant === undefined ? '' : `; write ${meant}`}`
}

/** Whether a program can connect to this text as it stands. */
export function isHost(text: string): boolean {
  if (parseIp(text.replace(/(?<=:.*)%[\w.-]+$/, '')) !== undefined) return true
  // No top-level domain is a number: this is a mistyped IP address.
  return /^[\w-]+(\.[\w-]+)*\.?$/.test(text) && !/(^|\.)\d+\.?$/.test(text)
}

export function isHttpUrl(text: string): boolean {
  const url = URL.parse(text)
  return url !== null && (url.protocol === 'http:' || url.protocol === 'https:') && url.hostname !== ''
}

/** Formats the server for `Resolver.setServers`; undefined if the text is no IP address. */
export function dnsServer(text: string): string | undefined {
  const bare = text.includes(':') && !text.includes('.') && !text.startsWith('[') ? `[${text}]` : text
  const url = URL.parse(`dns://${bare}`)
  const host = url?.hostname ?? ''
  const isAddress = /^\d{1,3}(\.\d{1,3}){3}$/.test(host) || /^\[[0-9a-f:.]+\]$/i.test(host)
  if (url === null || !isAddress || url.pathname !== '') return undefined
  return `${host}:${url.port === '' ? 53 : url.port}`
}
