/**
 * The certificates and the key of one interface, from files or as texts, with errors in Consul's words. Credentials
 * never change: a reload makes new ones, and listeners and dialers ask for the current ones for each connection.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { SecureContext, SecureContextOptions } from 'node:tls'
import { certificatesIn, keyError, privateKeyIn } from '../certificates/pem.ts'
import { BadRequest } from '../errors.ts'
import { secureContextOf } from './node-certificate-authorities.ts'
import type { TlsFiles, TlsIdentity, TlsSettings } from './tls-settings.ts'

export interface TlsCredentials<Settings extends TlsSettings = TlsSettings> {
  readonly settings: Settings
  /** The options for a TLS server. */
  readonly options: SecureContextOptions
  /** The context for a TLS client, made from `options`. */
  readonly context: SecureContext
  /** This agent has a certificate, and can accept TLS. */
  readonly hasCertificate: boolean
}

/** @throws BadRequest that names the file, in Consul's words */
export function readIdentity(files: TlsFiles): TlsIdentity {
  const { certFile, keyFile } = files
  const authorities = readAuthorities(files).join('').trimEnd()
  return { authorities, ...(certFile === '' ? { certificate: '', key: '' } : readPair(certFile, keyFile)) }
}

/** @throws BadRequest */
export function credentialsOf<Settings extends TlsSettings>(
  settings: Settings,
  { authorities, certificate, key }: TlsIdentity,
): TlsCredentials<Settings> {
  const { minVersion, ciphers } = settings
  // OpenSSL has the versions before 1.2 at security level 0 only.
  const isOld = minVersion === 'TLSv1' || minVersion === 'TLSv1.1'
  const suites = ciphers === '' && !isOld ? '' : `${tls13Suites}:${ciphers || 'DEFAULT'}`
  const options: SecureContextOptions = {
    ...(authorities === '' ? {} : { ca: certificatesIn(authorities) }),
    ...(certificate === '' ? {} : { cert: certificate, key }),
    ...(suites === '' ? {} : { ciphers: isOld ? `${suites}:@SECLEVEL=0` : suites }),
    minVersion,
  }
  try {
    return { settings, options, context: secureContextOf(options), hasCertificate: certificate !== '' }
  } catch (error) {
    throw pairError((error as Error).message, error)
  }
}

/** The cipher suites of TLS 1.3 are not configurable, as in Go. */
const tls13Suites = 'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256'

function readAuthorities({ caFile, caPath }: TlsFiles): string[] {
  if (caFile === '' && caPath === '') return []
  const files = caFile === '' ? filesBelow(caPath) : [caFile]
  if (files.length === 0) throw new BadRequest(`Error loading from CAPath: no CAs found in ${caPath}`)
  return files.flatMap((path) => {
    const found = certificatesIn(read(path, (reason) => `Error loading from ${path}: ${reason}`))
    // The error never shows the file's content: it may be a key.
    if (found.length === 0) throw new BadRequest(`Couldn't parse PEM of ${path}: expected -----BEGIN CERTIFICATE-----`)
    for (const pem of found) parsed(pem, (reason) => `Couldn't parse PEM of ${path}: ${reason}`)
    return found
  })
}

function filesBelow(folder: string): string[] {
  let names: string[]
  try {
    if (!statSync(folder).isDirectory()) return [folder]
    names = readdirSync(folder).sort()
  } catch (error) {
    throw new BadRequest(`Error loading from ${folder}: ${systemReason(error)}`, { cause: error })
  }
  return names.flatMap((name) => filesBelow(join(folder, name)))
}

function readPair(certFile: string, keyFile: string): { certificate: string; key: string } {
  const failed = (reason: string) => `Failed to load cert/key pair: ${reason}`
  const [certBytes, keyBytes] = [read(certFile, failed), read(keyFile, failed)]
  const key = privateKeyIn(keyBytes)
  const chain = certificatesIn(certBytes)
  const [first] = chain.map((pem) => parsed(pem, (reason) => failed(`${reason} (${certFile})`)))
  if (first === undefined) {
    const switched = privateKeyIn(certBytes) ? ', but did find a private key; PEM inputs may have been switched' : ''
    throw new BadRequest(
      failed(`tls: failed to find certificate PEM data in certificate input${switched} (${certFile})`),
    )
  }
  if (key === undefined) {
    const switched =
      certificatesIn(keyBytes).length > 0 ? '; found a certificate; PEM inputs may have been switched' : ''
    throw new BadRequest(
      failed(`tls: failed to find PEM block with a private key in key input${switched} (${keyFile})`),
    )
  }
  if (!first.checkPrivateKey(privateKey(key, keyFile))) {
    throw new BadRequest(failed(`tls: private key does not match public key (${certFile}, ${keyFile})`))
  }
  return { certificate: chain.join(''), key }
}

function privateKey(pem: string, path: string) {
  try {
    return createPrivateKey(pem)
  } catch (error) {
    throw pairError(`tls: failed to parse private key: ${keyError(pem)} (${path})`, error)
  }
}

function pairError(reason: string, cause: unknown): BadRequest {
  return new BadRequest(`Failed to load cert/key pair: ${reason}`, { cause })
}

function parsed(pem: string, failed: (reason: string) => string): X509Certificate {
  try {
    return new X509Certificate(pem)
  } catch (error) {
    throw new BadRequest(failed('the certificate is damaged'), { cause: error })
  }
}

function read(path: string, failed: (reason: string) => string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new BadRequest(failed(`open ${path}: ${systemReason(error)}`), { cause: error })
  }
}

/** A system error as Go words it: `no such file or directory`. */
function systemReason(error: unknown): string {
  const { message } = error as Error
  return /^E[A-Z]+: ([^,]+),/.exec(message)?.[1] ?? message
}
