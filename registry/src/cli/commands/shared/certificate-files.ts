/** Files of certificates and their private keys. They are never overwritten: nobody can make a lost key again. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { pemBlocks } from '../../../certificates/pem.ts'

interface CertificateFiles {
  certificateFile: string
  keyFile: string
}

/** Writes both or none. The key is readable for its owner alone. */
export function writeCertificate(
  { certificateFile, keyFile }: CertificateFiles,
  { certificate, privateKey }: { certificate: string; privateKey: string },
): void {
  write(keyFile, privateKey, 0o600)
  try {
    write(certificateFile, certificate, 0o644)
  } catch (error) {
    rmSync(keyFile)
    throw error
  }
}

function write(path: string, text: string, mode: number): void {
  try {
    writeFileSync(path, text, { mode, flag: 'wx', flush: true })
  } catch (error) {
    throw new Error(`cannot write ${path}: ${(error as Error).message}`, { cause: error })
  }
}

/** @throws Error in the words of Consul, which scripts may know */
export function readPem(what: string, path: string): string {
  try {
    return pemBlocks(readFileSync(path)).join('')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reason = code === 'ENOENT' ? `open ${path}: no such file or directory` : message
    throw new Error(`Error reading ${what}: ${reason}`, { cause: error })
  }
}

/** @throws Error unless the text is a whole number from 1 on */
export function daysOf(text: string): number {
  if (!/^[1-9][0-9]{0,8}$/.test(text)) throw new Error(`-days: expected a positive number of days, received "${text}"`)
  return Number(text)
}

/** Datacenter, domain and node are parts of DNS names and of the names of files. */
export function nameFlag(flag: string, value: string): string {
  if (/^[a-z0-9_-]+(\.[a-z0-9_-]+)*$/i.test(value)) return value
  throw new Error(
    `-${flag}: expected a name of letters, digits, "-" and "_", optionally separated by dots, received "${value}"`,
  )
}
