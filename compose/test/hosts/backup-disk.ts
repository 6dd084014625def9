/** The real shell commands for a host's repositories, on a directory that stands for the host's disk. */
import fs from 'node:fs'
import { Command } from 'rollcall-installer/lib/command'
import { Machine } from 'rollcall-installer/remote/machine'
import { ShellBackupDisk } from '../../deploy/src/cli/installation/ssh/shell-backup-disk.ts'

/**
 * Runs the script of `docker run -v DIRECTORY:/work … -ec SCRIPT` in that directory below `root`.
 * @param connect throws if the host is unreachable
 */
export function backupDiskAt(root: string, connect = (): void => {}): ShellBackupDisk {
  const spawn = ({ words }: Command) => {
    connect()
    const directory = root + words[words.indexOf('-v') + 1]!.replace(':/work', '')
    fs.mkdirSync(directory, { recursive: true })
    // The double of restic needs neither directory.
    for (const path of fs.globSync(`${directory}/*/snapshots`))
      for (const name of ['keys', 'index']) fs.mkdirSync(`${path}/../${name}`, { recursive: true })
    return new Command(['env', '-C', directory, 'sh', ...words.slice(words.indexOf('-ec'))]).spawn({ input: '' })
  }
  return new ShellBackupDisk(Object.assign(new Machine(''), { spawn }))
}
