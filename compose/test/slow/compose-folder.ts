/** Lets the plugin read projects with a real release of Compose. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../../../test/architecture/source.ts'
import { parseComposeArguments } from '../../deploy/src/cli/commands/compose-arguments.ts'
import { type LocalProject, readLocalProject } from '../../deploy/src/cli/commands/local-project.ts'
import { withoutPipes } from '../../deploy/src/cli/commands/piped-files.ts'

export const composeReleases = ['2', 'newest']

/** Runs each test of a suite in a new folder. The program `docker` in that folder runs Compose. */
export function useComposeFolder(release: string): void {
  const start = process.cwd()
  let compose: string
  let folder: string
  before(() => {
    compose = execFileSync(join(root, 'scripts/peer-compose.sh'), [release], { encoding: 'utf8' }).trim()
  })
  beforeEach(() => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'compose-model-')))
    process.chdir(folder)
    writeFileSync('docker', `#!/bin/sh\nshift\nexec '${compose}' "$@"\n`, { mode: 0o755 })
    process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND = join(folder, 'docker')
  })
  afterEach(() => {
    process.chdir(start)
    delete process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND
    rmSync(folder, { recursive: true })
  })
}

/** @param line the words after `compose` */
export const readCommand = async (line: string): Promise<LocalProject> =>
  readLocalProject(parseComposeArguments(await withoutPipes(line.split(' '))), undefined)
