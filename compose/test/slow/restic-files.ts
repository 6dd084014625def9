/** Plain restic, and files in its format for what restic cannot write, or only slowly. */
import { execFileSync } from 'node:child_process'
import { createCipheriv, hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { Repository } from 'rollcall-recovery/restic/restic'

/** @returns the output */
export function plainRestic({ url, password }: Repository, ...args: string[]): string {
  const env = { PATH: process.env.PATH, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password }
  return execFileSync('restic', ['--no-cache', '--quiet', ...args], { env, encoding: 'utf8' })
}

/** Encrypts as restic does: with AES-CTR and Poly1305-AES. @returns a function that adds a file to the local repository, and returns its path */
export function fileWriterOf(repository: Repository): (folder: 'locks' | 'snapshots', content: object) => string {
  const { encrypt, mac } = JSON.parse(plainRestic(repository, 'cat', 'masterkey'))
  const bytesOf = (key: string) => Buffer.from(key, 'base64')
  const numberOf = (bytes: Iterable<number>) => BigInt(`0x${Buffer.from([...bytes].reverse()).toString('hex')}`)
  const factor = numberOf(bytesOf(mac.r)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn
  return (folder, content) => {
    const nonce = randomBytes(16)
    const text = createCipheriv('aes-256-ctr', bytesOf(encrypt), nonce).update(JSON.stringify(content))
    let sum = 0n
    for (let at = 0; at < text.length; at += 16)
      sum = ((sum + numberOf([...text.subarray(at, at + 16), 1])) * factor) % (2n ** 130n - 5n)
    sum += numberOf(createCipheriv('aes-128-ecb', bytesOf(mac.k), null).update(nonce))
    const tag = Buffer.from(sum.toString(16).padStart(32, '0').slice(-32), 'hex').reverse()
    const file = Buffer.concat([nonce, text, tag])
    const path = `${repository.url}/${folder}/${hash('sha256', file)}`
    fs.writeFileSync(path, file)
    return path
  }
}
