/** Changes Docker's daemon.json, and restarts Docker. */
import { existsSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { type Command, command, docker, showErrors } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { shielded } from '../lib/interruption.ts'
import { linesOf } from '../lib/text.ts'
import { within } from '../lib/waiting.ts'
import { inspect } from './engine.ts'
import { hasProgram, textOf, writeUserFile } from './files.ts'
import { patiently, printError, say } from './terminal.ts'

export const daemonFile = '/etc/docker/daemon.json'
export const daemonBackup = `${daemonFile}.before-rollcall`

export const daemonText = (): string => (existsSync(daemonFile) ? readFileSync(daemonFile, 'utf8') : '{}\n')
export const hasLiveRestore = (): boolean => docker`info --format {{.LiveRestoreEnabled}}`.text() === 'true'
export const restartCommand = (): Command =>
  hasProgram('systemctl') ? command`systemctl restart docker` : command`service docker restart`

/** Also reads a file that is not valid JSON. */
export const daemonDnsServers = (): string[] =>
  /"dns"\s*:\s*\[([^\]]*)/.exec(textOf(daemonFile))?.[1]?.match(/[^\s",]+/g) ?? []

/** Prints the reason for which a function of `daemon-json.ts` refuses. */
export function unlessRefused<T>(change: () => T): T | undefined {
  try {
    return change()
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error
    printError(`${daemonFile}: ${error.message}`)
    return undefined
  }
}

/** An older copy may be readable by more users than daemon.json is now, so the copy is always a new file. */
export function copyDaemonFile(path: string, text: string): boolean {
  const mode = (statSync(daemonFile, { throwIfNoEntry: false })?.mode ?? 0o644) & 0o777
  rmSync(`${path}.new`, { force: true })
  const isWritten = writeUserFile(`${path}.new`, mode.toString(8), text)
  if (isWritten) renameSync(`${path}.new`, path)
  return isWritten
}

/** The user's containers that a restart of Docker would remove. */
export function temporaryContainers(): string {
  const ids = docker`ps -q`.lines()
  const names =
    ids.length > 0 ? docker`inspect --format '{{if .HostConfig.AutoRemove}}{{.Name}}{{end}}' ${ids}`.lines() : []
  return names.flatMap((name) => (name.startsWith('/rollcall-') ? [] : name.slice(1))).join(' ')
}

export function restartEffects(): string {
  const lost = temporaryContainers()
  return `restarts all containers on this host${lost && `, and removes the containers that were started with --rm: ${lost}`}`
}

/** Starts the containers that were running again. If Docker does not start or ignores the change, restores the file and returns the reason. */
export function changeDaemonFile(text: string, hasEffect = (): boolean => true): Promise<string> {
  const previous = daemonText()
  // Other containers may depend on the oldest.
  const running = linesOf(docker`ps -q`.must()).reverse()
  // A lost terminal must not leave the containers stopped.
  return shielded(async () => {
    if (!writeUserFile(daemonFile, '644', text))
      fail(`could not write ${daemonFile} (see above), so Docker was not restarted`)
    let failure = ''
    if (!(await restartEngine())) failure = 'Docker did not start with the new setting.'
    else if (!hasEffect()) failure = 'Docker ignored the new setting.'
    if (failure) {
      const isRestored = writeUserFile(daemonFile, '644', previous)
      failure = `${isRestored ? `restored the previous ${daemonFile}` : `could not restore ${daemonFile} (see above)`}. ${failure}`
      if (!docker`version`.succeeds() && !(await restartEngine()))
        failure += ' Docker is still not running; see "journalctl -u docker".'
    }
    // Docker starts only the containers that have a restart policy.
    for (const id of running)
      if (inspect(id, '{{.State.Running}}') === 'false' && !docker`start ${id}`.run(showErrors).ok)
        say(`could not restart the container ${id}; see the error above`)
    return failure
  })
}

function restartEngine(): Promise<boolean> {
  // After a failed start, systemd may refuse the next start.
  command`systemctl reset-failed docker`.run()
  const restart = restartCommand().start({ stdout: 1, stderr: 2 })
  return patiently(
    'restarting Docker',
    restart.then(({ ok }) => ok && within(120, () => docker`version`.succeeds())),
  )
}
