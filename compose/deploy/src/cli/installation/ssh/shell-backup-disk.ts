/** Reaches a host's repositories with shell commands. A copy is a tar archive that passes through this machine. */
import { posix } from 'node:path'
import { copiedRepository } from 'rollcall-core/model/backups/copied-repository'
import { recoveryDirectory, repositoriesDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import { type Command, docker, pipeFrom } from 'rollcall-installer/lib/command'
import { linesOf } from 'rollcall-installer/lib/text'
import type { Machine } from 'rollcall-installer/remote/machine'
import type { BackupDisk, StoredRepository } from '../backup-disk.ts'

/** Only root can read the directories. */
const inDirectory = (directory: string, script: string, ...args: string[]): Command =>
  docker`run --rm -i --network none --user 0 --userns host --no-healthcheck --log-driver none --entrypoint sh
    --security-opt label=disable -v ${directory}:/work -w /work rollcall/registrator -ec ${script} ${args}`

const retentionFile = (project: string): string =>
  `${posix.relative(projectsDirectory, recoveryDirectory)}/retention/${project}.json`

export class ShellBackupDisk implements BackupDisk {
  readonly #machine: Machine

  constructor(machine: Machine) {
    this.#machine = machine
  }

  async repositories(): Promise<StoredRepository[]> {
    const script =
      'chmod go= .; for each in * from-*/*; do [ ! -e "$each/config" ] || echo "$each:" $(ls "$each/snapshots"); done'
    const output = await this.#machine.must('list the backups', inDirectory(repositoriesDirectory, script))
    return linesOf(output).map((line) => {
      const path = line.slice(0, line.lastIndexOf(':'))
      return { path, name: posix.basename(path), snapshotIds: line.slice(path.length + 1).match(/\S+/g) ?? [] }
    })
  }

  async send({ name, path }: StoredRepository, destination: this): Promise<void> {
    // A backup may arrive meanwhile, which tar reports with status 1. In this order, the archive has the data of all its snapshots.
    const pack = inDirectory(repositoriesDirectory, 'tar -cC "$0" config keys snapshots index data || [ $? = 1 ]', path)
    const unpack = inDirectory(
      repositoriesDirectory,
      'rm -rf "$0"; mkdir -p "$0/locks"; tar -xC "$0" || { rm -rf "$0"; exit 1; }',
      copiedRepository,
    )
    const receiver = destination.#machine
    const outcome = await pipeFrom(this.#machine.spawn(pack), (input) => receiver.run(unpack, { input }))
    receiver.check(`store the backups of ${name}`, outcome)
  }

  async keepCopy(name: string, path: string): Promise<void> {
    const script = 'sync -f .; mkdir -p "$(dirname "$1")"; mv -T "$0" "$1"'
    await this.#machine.must(
      `store the backups of ${name}`,
      inDirectory(repositoriesDirectory, script, copiedRepository, path),
    )
  }

  readRetention(project: string): Promise<string> {
    const file = retentionFile(project)
    return this.#machine.must(`read ${file}`, inDirectory(projectsDirectory, '[ ! -e "$0" ] || cat "$0"', file))
  }

  async writeRetention(project: string, text: string): Promise<void> {
    const file = retentionFile(project)
    const write = 'umask 077; mkdir -p "$(dirname "$0")"; cat >"$0.new"; sync "$0.new"; mv "$0.new" "$0"'
    await this.#machine.must(`write ${file}`, inDirectory(projectsDirectory, write, file), text)
  }
}
