/**
 * The trusted certificate authorities: those included in Node, those of NODE_EXTRA_CA_CERTS, and those installed on this
 * machine, where companies add their own. The latter are read from the same places as by Go programs. Node can read them
 * itself, but only from one place, and it prints a warning when the folder is missing, as in small images.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { SecureContext, SecureContextOptions } from 'node:tls'
import { certificatesIn } from '../certificates/pem.ts'

/** CA bundles of Debian, Fedora, openSUSE, Alpine. The first that exists is used, unless SSL_CERT_FILE names another. */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
]
/** CA folders. All are read, unless SSL_CERT_DIR names others, separated by colons. */
const folders = ['/etc/ssl/certs', '/etc/pki/tls/certs']

/** The trusted CAs in PEM format, without duplicates, for the TLS option `ca`. Takes some hundredths of a second. */
export function certificateAuthorities(): string[] {
  // An import statement would also load TLS for commands that do not use it.
  const { getCACertificates } = process.getBuiltinModule('node:tls')
  const found = [...getCACertificates('default')]
  const known = new Set(found.map(withoutBlanks))
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: named } = process.env
  const bundle = file ? certificatesOf(file) : bundles.map(certificatesOf).find((each) => each.length > 0)
  const others = (named ? named.split(':') : folders).flatMap(filesOf).flatMap(certificatesOf)
  for (const pem of [...(bundle ?? []), ...others]) {
    const key = withoutBlanks(pem)
    if (known.has(key)) continue
    known.add(key)
    if (isCertificate(pem)) found.push(pem.trimEnd())
  }
  return found
}

/** As in Go, each authority of `ca` is trusted by itself, also one that another one has signed. */
export function secureContextOf(options: SecureContextOptions): SecureContext {
  return process.getBuiltinModule('node:tls').createSecureContext({ ...options, allowPartialTrustChain: true })
}

/** The same certificate can have lines of different lengths. */
const withoutBlanks = (pem: string) => pem.replaceAll(/\s+/g, '')

/** The files of a folder, except pipes: reading one would wait for a writer. */
function filesOf(folder: string): string[] {
  try {
    return readdirSync(folder)
      .map((name) => join(folder, name))
      .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
  } catch {
    return []
  }
}

/** The certificates in a file; none if it is unreadable, as most machines have only one of these places. */
function certificatesOf(path: string): string[] {
  try {
    return certificatesIn(readFileSync(path))
  } catch {
    return []
  }
}

/** A single damaged certificate would invalidate a whole list. */
export function isCertificate(pem: string): boolean {
  const { X509Certificate } = process.getBuiltinModule('node:crypto')
  try {
    return new X509Certificate(pem) !== undefined
  } catch {
    return false
  }
}

/**
 * TLS settings for checks, as lenient as Consul's: TLS 1.0 and later. Contexts are cached, because reading all CAs takes time.
 */
export class SecureContexts {
  readonly #contexts = new Map<boolean, SecureContext>()

  /** @param verify whether the server's certificate will be verified */
  context(verify: boolean): SecureContext {
    let context = this.#contexts.get(verify)
    if (context === undefined) {
      // OpenSSL allows the old versions only at security level 0.
      const old = { minVersion: 'TLSv1', ciphers: 'DEFAULT@SECLEVEL=0' } as const
      context = secureContextOf({ ...old, ...(verify ? { ca: certificateAuthorities() } : {}) })
      this.#contexts.set(verify, context)
    }
    return context
  }
}
