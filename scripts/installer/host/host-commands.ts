/** `registry` and `registrator` as commands of this host. Both are copies of in-container.sh, so they work for users who cannot read this directory. */
import { command } from '../lib/command.ts'
import { shellQuoted } from '../lib/text.ts'
import { findPrograms, kindOf, prepareFolder, textOf, writeUserFile } from './files.ts'
import type { Installation } from './installation.ts'
import { say, sayDetail } from './terminal.ts'

const names = ['registry', 'registrator']

const isOurs = (path = ''): boolean =>
  kindOf(path) === 'file' && /^# Rollcall's command of a Docker host/m.test(textOf(path))

function commandFolders(): string[] {
  const { ROLLCALL_BIN, HOME } = process.env
  return ROLLCALL_BIN ? [ROLLCALL_BIN] : ['/usr/local/bin', ...(HOME ? [`${HOME}/.local/bin`] : [])]
}

/** Neither replaces nor hides another program of the same name. */
export function installCommands({ root, project, usesHostNetwork }: Installation, folders = commandFolders()): void {
  const read = (name: string): string => textOf(`${root}/scripts/host/${name}`)
  const text = read('in-container.sh')
    .replace(/^project=.*/m, () => `project=${shellQuoted(project)}`)
    .replaceAll(/^source ([\w-]+\.sh)\n/gm, (_, name) => read(name))
    // In the network of its host, the agent has no port for the command line.
    .replace(/(?<=^agent=.*:)8400$/m, usesHostNetwork ? '8500' : '8400')
  const folder = folders.find(prepareFolder)
  if (folder === undefined) {
    say(
      `the "registry" command was not installed, because you cannot write to ${folders.join(' ')}; set ROLLCALL_BIN to another directory`,
    )
    return
  }
  const written: string[] = []
  for (const name of names) {
    const path = `${folder}/${name}`
    const other = [path, ...findPrograms(name)].find((each) => kindOf(each) !== 'none' && !isOurs(each))
    if (other) say(`the "${name}" command was not installed, because this host already has ${other}`)
    else if (textOf(path) !== text && writeUserFile(path, '755', text)) written.push(name)
  }
  const advice = process.env.PATH?.split(':').includes(folder)
    ? ''
    : `. To add that directory to your PATH, run: export PATH=${shellQuoted(folder)}:$PATH`
  if (written.length > 0) sayDetail(`installed commands in ${folder}: ${written.join(' ')}${advice}`)
}

/** How the user types the command on this host. */
export const commandFor = (host: Installation, name: string): string =>
  isOurs(findPrograms(name)[0]) ? name : `docker exec ${host.containerName(name)} ${name}`

export const installedCommands = (): string[] =>
  commandFolders()
    .flatMap((folder) => names.map((name) => `${folder}/${name}`))
    .filter(isOurs)

export function removeCommands(): void {
  for (const path of installedCommands())
    if (!command`rm -f ${path}`.succeeds())
      say(`you do not have permission to remove a command; run as root: rm ${shellQuoted(path)}`)
}
