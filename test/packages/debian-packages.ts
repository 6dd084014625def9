/**
 * Shared by the tests of Debian packages: a folder with this version as users get it, and a later one. Making it takes
 * a while, so it is made once, and goes with the process.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import packageFile from '../../package.json' with { type: 'json' }
import { buildDebianPackage } from '../../scripts/packages/debian-package.ts'
import { buildExecutable } from '../../scripts/packages/executable.ts'

export const versions = [packageFile.version, `${packageFile.version}.1`] as const

/** Only Debian and its kin have the program for it. */
export const canMakePackages = () => spawnSync('dpkg-deb', ['--version']).status === 0

let made: Promise<string> | undefined

/** Resolves to the folder, with `rollcall_VERSION_amd64.deb` for each version and `registry-linux-x64`, whatever the architecture. */
export function debianPackages(): Promise<string> {
  made ??= make()
  return made
}

async function make(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-debian-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const architecture = process.arch === 'arm64' ? 'arm64' : 'amd64'
  const executable = await buildExecutable({ architecture: process.arch as 'x64' | 'arm64', folder })
  for (const version of versions) {
    const path = await buildDebianPackage({ architecture, executable, folder, version, compress: false })
    renameSync(path, join(folder, `rollcall_${version}_amd64.deb`))
  }
  renameSync(executable, join(folder, 'registry-linux-x64'))
  return folder
}

/** On a user's machine a test without what it needs is skipped. @throws Error where CI is set */
export function explainSkip(reason: string): void {
  if (process.env.CI !== undefined) throw new Error(reason)
  console.log(`      skipped: ${reason}`)
}
