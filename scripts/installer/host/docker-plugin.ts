/** Installs `docker rollcall` on this host. The plugin and its Node come from the registrator's image. */
import { readdirSync } from 'node:fs'
import { command, onTerminal, showErrors } from '../lib/command.ts'
import { shellQuoted } from '../lib/text.ts'
import { imageId } from './engine.ts'
import { kindOf, permits, prepareFolder, textOf, writeUserFile } from './files.ts'
import type { Installation } from './installation.ts'
import { say, sayDetail } from './terminal.ts'

const mark = "# Rollcall's Docker CLI plugin"
const isOurs = (path: string): boolean => kindOf(path) === 'file' && textOf(path).includes(`\n${mark}`)
const pathsIn = (home: string): [launcher: string, files: string] => [
  `${home}/cli-plugins/docker-rollcall`,
  `${home}/rollcall-plugin`,
]

/** Docker looks for plugins in the directory cli-plugins below each of these. */
function pluginHomes(): string[] {
  const { ROLLCALL_BIN, DOCKER_CONFIG, HOME = '' } = process.env
  return ROLLCALL_BIN ? [ROLLCALL_BIN] : ['/usr/local/lib/docker', DOCKER_CONFIG || `${HOME}/.docker`]
}

/** A failure is only a warning. */
export async function installPlugin({ root }: Installation): Promise<void> {
  const image = imageId('rollcall/registrator')
  if (!image.startsWith('sha256:')) return
  const home = pluginHomes().find((each) => prepareFolder(`${each}/cli-plugins`) && permits(each, 'W_OK'))
  if (home === undefined)
    return say(`"docker rollcall" was not installed, because you cannot write to ${pluginHomes().join(' ')}`)
  const [launcher, files] = pathsIn(home)
  if (kindOf(launcher) !== 'none' && !isOurs(launcher))
    return say(`"docker rollcall" was not installed, because this host already has ${launcher}`)
  if (isOurs(launcher) && textOf(`${files}/image`).trim() === image) return
  const copy = command`bash ${root}/scripts/host/copy-node.sh ${image} ${files} ${root}/scripts/.node docker-rollcall.mjs docker-rollcall-parts`
  if ((await copy.start(showErrors)).ok && writeLauncher(files, launcher))
    sayDetail(`installed the command "docker rollcall" as ${launcher}`)
  else say(`warning: could not install "docker rollcall" in ${home}; see the error above`)
}

export function writeLauncher(files: string, launcher: string): boolean {
  const node = [`${files}/node`]
  // A host without libatomic, or with another C library, such as Alpine, uses the libraries of the image.
  if (!command`${node} --version`.succeeds())
    node.unshift(`${files}/${readdirSync(files).find((name) => name.startsWith('ld-'))}`, '--library-path', files)
  const program = `${files}/docker-rollcall.mjs`
  const text = `#!/usr/bin/env bash
${mark}, written by scripts/join.sh and removed by scripts/leave.sh.
ROLLCALL_PLUGIN=${[launcher, 'exec', ...node, '--disable-sigusr1', program].map(shellQuoted).join(' ')} "$@"
`
  return command`${node} ${program} version`.run(showErrors).ok && writeUserFile(launcher, '755', text)
}

export const installedPlugins = (): string[] =>
  pluginHomes()
    .map(pathsIn)
    .filter(([launcher]) => isOurs(launcher))
    .flat()

export function removePlugin(): void {
  for (const path of installedPlugins()) {
    if (kindOf(path) === 'file' && permits(path, 'W_OK'))
      command`${path} disconnect`.run({ ...onTerminal, input: undefined })
    if (!command`rm -rf ${path}`.succeeds())
      say(`you do not have permission to remove the Docker plugin; run as root: rm -r ${shellQuoted(path)}`)
  }
}
