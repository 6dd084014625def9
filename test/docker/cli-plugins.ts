/** The Compose and the Buildx of a user in the deployment tests. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { composeProgram, root } from './hosts.ts'

/** `current` is what a new installation of Docker has. `oldest` is Compose 2.26 without Buildx, on the system's engine. */
export type Toolset = 'current' | 'oldest'

/** Links the programs into a directory for DOCKER_CONFIG. ROLLCALL_TEST_COMPOSE and ROLLCALL_TEST_BUILDX replace the current programs. */
export function installCliPlugins(dockerConfig: string, toolset: Toolset = 'current'): void {
  const link = (name: string, program: string): void => {
    const path = join(dockerConfig, 'cli-plugins', name)
    rmSync(path, { force: true })
    if (program !== 'none') symlinkSync(program, path)
  }
  const { ROLLCALL_TEST_COMPOSE: compose, ROLLCALL_TEST_BUILDX: buildx } = process.env
  mkdirSync(join(dockerConfig, 'cli-plugins'), { recursive: true })
  link('docker-compose', toolset === 'oldest' ? composeProgram(2) : compose || composeProgram('newest'))
  link('docker-buildx', toolset === 'oldest' ? 'none' : buildx || buildxProgram())
}

function buildxProgram(): string {
  return execFileSync(join(root, 'scripts/tools/peer-buildx.sh'), { encoding: 'utf8' }).trim()
}
