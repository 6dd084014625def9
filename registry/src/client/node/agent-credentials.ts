/**
 * A client's credentials and trusted authorities: the token, certificates and keys from options, environment and files.
 * Files are read again for every request, so a token or a certificate that was renewed needs no restart of the program.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { PeerCertificate, SecureContext } from 'node:tls'
import { certificatesIn, keyError, privateKeyIn } from '../../certificates/pem.ts'
import { typedText, typedTruth } from '../../formats/typed-values.ts'
import { certificateAuthorities, isCertificate, secureContextOf } from '../../io/node-certificate-authorities.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import type { ConnectOptions, Environment } from './connect-options.ts'
import { InvalidConnection } from './invalid-connection.ts'

/** TLS options for `https.request`. */
export interface TlsSettings {
  secureContext: SecureContext
  servername?: string
  rejectUnauthorized?: boolean
  checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined
}

/**
 * Returns the current token; '' for none. A file wins over a token that is written out, also that of the environment
 * over `-token`: so does Consul.
 * @throws InvalidConnection if a file cannot be read now; later the last token counts until it can
 */
export function tokenSource(options: ConnectOptions, environment: Environment): () => string {
  const token = setting(options.token, environment.CONSUL_HTTP_TOKEN) ?? ''
  const path = setting(options.tokenFile, environment.CONSUL_HTTP_TOKEN_FILE)
  return path === undefined ? () => token : lastSuccess(() => tokenIn(path) || token)
}

/** The value of an option, or else of its variable. */
const setting = (option: string | undefined, variable: string | undefined): string | undefined =>
  typedText(option || variable || '') || undefined

/** The token in a file, which may also have comments or all output of `acl token create`; '' for an empty file. */
function tokenIn(path: string): string {
  const text = decodeTextFile(read('Error loading token file: ', path), path).trim()
  const all = text.split(/\s*[\r\n]\s*/)
  const lines = all.length === 1 ? all : all.filter((line) => !line.startsWith('#'))
  const printed = /^\s*"?SecretID"?:\s*"?([^\s"]+)/m.exec(text)?.[1]
  if (printed !== undefined || lines.length <= 1) return printed ?? typedText(lines[0] ?? '')
  throw new InvalidConnection(
    `Error loading token file: expected one token in ${path}, found ${lines.length} lines; start comment lines with #`,
  )
}

function emptyNote(path: string): string {
  try {
    return tokenIn(typedText(path)) === '' ? ' (which is empty)' : ''
  } catch {
    return ''
  }
}

/** The origin of the token, for messages: `CONSUL_HTTP_TOKEN`. Undefined without a token. */
export function tokenOrigin(options: ConnectOptions, environment: Environment): string | undefined {
  const { CONSUL_HTTP_TOKEN_FILE: file, CONSUL_HTTP_TOKEN: token } = environment
  const isFlag = Boolean(options.token)
  const flagFile = options.tokenFile
  if (flagFile) return `-token-file ${flagFile}${emptyNote(flagFile)}`
  if (file) return `CONSUL_HTTP_TOKEN_FILE ${file}${emptyNote(file) || (isFlag ? ' (which overrides -token)' : '')}`
  if (isFlag) return '-token'
  return token ? 'CONSUL_HTTP_TOKEN' : undefined
}

/** Like `tokenSource`, for TLS. @throws InvalidConnection also for a certificate without a key, or a bad boolean */
export function tlsSource(options: ConnectOptions, environment: Environment): () => TlsSettings {
  const caFile = setting(options.caFile, environment.CONSUL_CACERT)
  const caPath = setting(options.caPath, environment.CONSUL_CAPATH)
  const certFile = setting(options.clientCert, environment.CONSUL_CLIENT_CERT)
  const keyFile = setting(options.clientKey, environment.CONSUL_CLIENT_KEY)
  const servername = setting(options.tlsServerName, environment.CONSUL_TLS_SERVER_NAME)
  if ((certFile === undefined) !== (keyFile === undefined)) {
    const missing = keyFile === undefined ? '-client-key or CONSUL_CLIENT_KEY' : '-client-cert or CONSUL_CLIENT_CERT'
    throw new InvalidConnection(`both client cert and client key must be provided; ${missing} is missing`)
  }
  const fixed = {
    ...(servername === undefined ? {} : { servername }),
    ...(truthOf(environment, 'CONSUL_HTTP_SSL_VERIFY') === false ? { rejectUnauthorized: false } : {}),
  }
  let known: { files: string; secureContext: SecureContext } | undefined
  return lastSuccess(() => {
    const ca = authoritiesIn(caFile, caPath)
    const pair = certFile && keyFile ? pairIn(certFile, keyFile) : undefined
    const files = JSON.stringify([ca, pair])
    // The context is rebuilt only when a file has changed: that takes longer than reading the files.
    if (known?.files !== files) known = { files, secureContext: secureContext(ca, pair) }
    return { ...fixed, secureContext: known.secureContext }
  })
}

/** The boolean value of a variable; undefined if it is not set. @throws InvalidConnection for any other text */
function truthOf(environment: Environment, name: string): boolean | undefined {
  const text = environment[name]
  if (!text) return undefined
  const truth = typedTruth(text).value
  if (truth === undefined) throw new InvalidConnection(`${name}: expected true or false, received "${text}"`)
  return truth
}

/** Falls back to the last value: a file being replaced may be missing or mismatched. Throws the first failure. */
function lastSuccess<T>(make: () => T): () => T {
  let value = make()
  return () => {
    try {
      value = make()
    } catch {
      // The agent refuses outdated credentials, and says so.
    }
    return value
  }
}

/** Undefined if neither is given: the authorities of this machine are trusted then. */
function authoritiesIn(file: string | undefined, folder: string | undefined): string[] | undefined {
  if (file === undefined && folder === undefined) return undefined
  const files = [...(file === undefined ? [] : [file]), ...(folder === undefined ? [] : filesIn(folder))]
  return files.flatMap((path) => {
    const found = certificatesIn(read('Error loading CA File: ', path))
    if (found.some(isCertificate)) return found
    throw new InvalidConnection(`Error loading CA File: Couldn't parse PEM in: ${path}`)
  })
}

interface ClientPair {
  cert: string
  key: string
  /** The paths of the files, for messages. */
  paths: string
}

function pairIn(certFile: string, keyFile: string): ClientPair {
  const [cert, key] = [certificatesIn(read('', certFile)).join(''), privateKeyIn(read('', keyFile))]
  if (cert !== '' && key !== undefined) return { cert, key, paths: `${certFile}, ${keyFile}` }
  const [kind, path] = cert === '' ? ['certificate', certFile] : ['private key', keyFile]
  throw new InvalidConnection(`expected certificates and a key in PEM format: ${path} does not contain a ${kind}`)
}

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map(({ name }) => join(folder, name))
  } catch (error) {
    throw unreadable('', 'lstat', folder, error)
  }
}

function secureContext(ca: string[] | undefined, pair: ClientPair | undefined): SecureContext {
  try {
    return secureContextOf({ cert: pair?.cert, key: pair?.key, ca: ca ?? certificateAuthorities() })
  } catch (error) {
    if (pair === undefined) throw error
    const mismatch = (error as NodeJS.ErrnoException).code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH'
    const problem = isCertificate(pair.cert)
      ? `failed to parse private key: ${keyError(pair.key)}`
      : 'the certificate is corrupt'
    const reason = mismatch ? 'private key does not match public key' : problem
    throw new InvalidConnection(`tls: ${reason} (${pair.paths})`, { cause: error })
  }
}

function read(prefix: string, path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw unreadable(prefix, 'open', path, error)
  }
}

/** The error for an unreadable file, in Go's words for the usual reasons. */
function unreadable(prefix: string, call: string, path: string, cause: unknown): InvalidConnection {
  const { code = '', message } = cause as NodeJS.ErrnoException
  const reasons: Record<string, string> = { ENOENT: 'no such file or directory', EACCES: 'permission denied' }
  const reason = reasons[code] === undefined ? message : `${call} ${path}: ${reasons[code]}`
  return new InvalidConnection(`${prefix}${reason}`, { cause })
}
