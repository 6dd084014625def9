/**
 * The real restic on local directories, which stand for the receivers and the further targets. `restic init` would choose a key derivation
 * that costs each call half a second, so this file creates the repositories. See "Keys, Encryption and MAC" in restic's design document.
 */
import { createCipheriv, hash, randomBytes, scryptSync } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { htpasswdHash } from 'rollcall-recovery/host/recovery-files'
import { type Repository, type Restic, ResticProgram } from 'rollcall-recovery/restic/restic'
import { put } from '../file-site.ts'
import type { ResticDouble } from '../restic-double.ts'

const restUrl = /^rest:http:\/\/(.*?)\/(.*)\/$/

export function localRestic(servers: ResticDouble['servers'], targets: string): Restic {
  const pathOf = ({ url, title, environment = {} }: Repository): string => {
    const [, address, name = ''] = restUrl.exec(url) ?? []
    if (address === undefined) return url.startsWith('/') ? url : join(targets, url.replace(/\W/g, '_'))
    const server = servers.get(address)
    if (server?.users[name] === htpasswdHash(environment.RESTIC_REST_PASSWORD ?? ''))
      return join(server.directory, name)
    throw new Error(`${title} refuses the connection or the credentials`)
  }
  const requireRoom = ({ url, title }: Repository): void => {
    const [, address = '', name = ''] = restUrl.exec(url) ?? []
    const { isFull, refused } = servers.get(address) ?? {}
    if (isFull || refused?.includes(name)) throw new Error(`the disk of ${title} is full`)
  }
  const local = (repository: Repository): Repository => ({ ...repository, url: pathOf(repository) })
  return new Proxy(new ResticProgram(), {
    get: (program, name) => {
      if (name === 'archive')
        return (repository: Repository, id: string, path?: string) => program.archive(local(repository), id, path)
      return async (repository: Repository, ...args: unknown[]) => {
        if (name === 'isMissing') return false
        if (name === 'copy') args[0] = local(args[0] as Repository)
        if (name === 'upload') requireRoom(repository)
        const url = pathOf(repository)
        if (name === 'prepare' && !fs.existsSync(`${url}/config`)) createRepository(url, repository.password)
        const snapshots = (): string[] => (name === 'upload' ? fs.globSync(`${url}/snapshots/*`) : [])
        const before = snapshots()
        const result = await Reflect.get(program, name).call(program, { ...repository, url }, ...args)
        // A standby reads the time of the arrival, which must be on the test's clock.
        for (const path of snapshots().filter((each) => !before.includes(each)))
          fs.utimesSync(path, Date.now() / 1000, Date.now() / 1000)
        return result
      }
    },
  })
}

export function createRepository(path: string, password: string): void {
  const [master, salt, cost] = [randomBytes(64), randomBytes(64), { N: 2, r: 1, p: 1 }]
  const part = (from: number, to: number): string => master.toString('base64', from, to)
  const data = seal(scryptSync(password, salt, 64, cost), {
    encrypt: part(0, 32),
    mac: { k: part(32, 48), r: part(48, 64) },
  })
  const key = JSON.stringify({ kdf: 'scrypt', ...cost, salt: salt.toString('base64'), data: data.toString('base64') })
  const config = { version: 2, id: randomBytes(32).toString('hex'), chunker_polynomial: '25b468838dcb75' }
  put(path, { [`keys/${hash('sha256', key)}`]: key, 'data/': '', 'index/': '', 'locks/': '', 'snapshots/': '' })
  fs.writeFileSync(`${path}/config`, seal(master, config))
}

/** AES-256-CTR with Poly1305-AES. */
function seal(key: Buffer, value: object): Buffer {
  const littleEndian = (bytes: Iterable<number>): bigint =>
    BigInt(`0x${Buffer.from([...bytes].reverse()).toString('hex')}`)
  const nonce = randomBytes(16)
  const text = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(JSON.stringify(value))
  const factor = littleEndian(key.subarray(48)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn
  let sum = 0n
  for (let at = 0; at < text.length; at += 16)
    sum = ((sum + littleEndian([...text.subarray(at, at + 16), 1])) * factor) % (2n ** 130n - 5n)
  sum += littleEndian(createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce))
  return Buffer.concat([nonce, text, Buffer.from(sum.toString(16).padStart(32, '0').slice(-32), 'hex').reverse()])
}
