/**
 * The Node that becomes part of an executable: the version of scripts/node.sh, from the package of npm for its architecture. Kept in
 * .cache/node/, without those of other versions.
 */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { root } from './bundling.ts'

export type Architecture = 'x64' | 'arm64'

const run = promisify(execFile)

/** @returns path of the program `node` */
export async function nodeBinary(architecture: Architecture): Promise<string> {
  const [, version] = /^rollcall_node_version=(.+)$/m.exec(readFileSync(join(root, 'scripts/node.sh'), 'utf8')) ?? []
  if (version === undefined) throw new Error('scripts/node.sh has no line rollcall_node_version=VERSION')
  const cache = join(root, '.cache/node')
  const folder = join(cache, `${version}-${architecture}`)
  const binary = join(folder, 'bin/node')
  if (existsSync(binary)) return binary
  mkdirSync(cache, { recursive: true })
  using stage = mkdtempDisposableSync(join(cache, 'stage-'))
  await download(`node-linux-${architecture}@${version}`, stage.path)
  // Another build may have been faster.
  if (!existsSync(binary)) renameSync(join(stage.path, 'package'), folder)
  for (const name of readdirSync(cache)) {
    if (/^\d/.test(name) && !name.startsWith(`${version}-`)) rmSync(join(cache, name), { recursive: true, force: true })
  }
  return binary
}

/** Unpacks a package into `folder`/package. */
async function download(name: string, folder: string): Promise<void> {
  const npm = async (...words: string[]) => (await run('npm', words, { cwd: folder })).stdout.trim()
  const file = join(folder, (await npm('pack', name)).split('\n').at(-1) as string)
  const expected = await npm('view', name, 'dist.integrity')
  const received = `sha512-${createHash('sha512').update(readFileSync(file)).digest('base64')}`
  if (received !== expected) {
    throw new Error(`the package ${name} is another one than npm lists: expected ${expected}, received ${received}`)
  }
  await run('tar', ['-xzf', file, '-C', folder, 'package/bin/node', 'package/LICENSE'])
}
