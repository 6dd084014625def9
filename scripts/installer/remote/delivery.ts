/** Brings Rollcall's files, its images and the settings of the entry point to a host. */
import type { ChildProcess } from 'node:child_process'
import type { Readable } from 'node:stream'
import { type Command, command, docker, type Outcome, pipeFrom } from '../lib/command.ts'
import { copyMark, copyMarkPath, isSecretFile } from '../lib/entry-secrets.ts'
import { type EntrySettings, entryFiles, shippedHooks } from '../lib/entry-settings.ts'
import { hostTexts } from '../lib/scripts.ts'
import { sha256 } from '../lib/text.ts'
import type { ExaminedHost } from './facts.ts'
import type { Machine } from './machine.ts'

export type Destination = Pick<ExaminedHost, 'machine' | 'folder'>

export const allImages = ['registry', 'registrator', 'distributed_app', 'distributed_client', 'network', 'entry']

/** A key for the content of each image that the host has, as in join-host.sh. An ID would depend on the engine's image store. */
export async function imageKeys(machine: Machine, names: readonly string[] = allImages): Promise<Map<string, string>> {
  const inspect = docker`image inspect --format '{{.RootFS.Layers}} {{json .Config.Labels}}'`
  const loop = command`sh -c 'for name in $0; do ! text=$("$@" rollcall/$name) || printf "image %s %s\\n" $name "$text"; done' ${names.join(' ')} ${inspect}`
  const output = await machine.must('inspect the images', loop)
  return new Map([...output.matchAll(/^image (\S+) (.*)/gm)].map(([, name = '', text]) => [name, sha256(`${text}\n`)]))
}

/** Without a tag, Docker would also save the images that the host keeps for a rollback. */
export const packImages = (machine: Machine, names: Iterable<string>): ChildProcess =>
  machine.spawn(
    command`bash --norc -c 'set -o pipefail; docker save "$@" | gzip -1' bash ${[...names].map((name) => `rollcall/${name}:latest`)}`,
  )

export const packFiles = (folder: string): Command => command`tar -chC ${folder} -T ${folder}/scripts/host/files.txt`

/** @param input a tar archive of the files */
export const receiveFiles = ({ machine, folder }: Destination, input: Readable | Buffer): Promise<Outcome> =>
  machine.run(
    command`sh -ec 'umask 022; rm -rf "$0/.new"; mkdir -p "$0/.new"; tar -xoC "$0/.new"; bash "$0/.new/scripts/host/install-files.sh" "$0"' ${folder}`,
    { input },
  )

export async function copyFiles(from: Destination, to: Destination): Promise<void> {
  to.machine.check(
    "install Rollcall's files",
    await pipeFrom(from.machine.spawn(packFiles(from.folder)), (input) => receiveFiles(to, input)),
  )
}

/** Empty if the file does not exist. */
export async function readRemoteFile({ machine }: Destination, path: string): Promise<Buffer> {
  // A login script may print lines first.
  const program = command`sh -c '[ ! -e "$0" ] || text=$(base64 <"$0") && echo "content:$text"' ${path}`
  const output = await machine.must(`read ${path}`, program)
  return Buffer.from(output.split('content:').at(-1) ?? '', 'base64')
}

/** Keeps the mode, owner and links of an existing file, and its content after a failure. */
export async function writeRemoteFile(
  { machine }: Destination,
  path: string,
  mode: string,
  content: string | Buffer,
): Promise<void> {
  await machine.must(
    `write ${path}`,
    command`bash --norc -c ${hostTexts.writeFile} write-file ${path} ${mode} cat`,
    content,
  )
}

/** Copies the files of the settings. @returns the variables and options with which join.sh makes the host an entry host */
export async function sendEntrySettings(
  host: Destination,
  settings: EntrySettings,
): Promise<{ variables: Command; options: Command }> {
  async function copy(file: keyof typeof entryFiles, mode: string): Promise<string> {
    const content = settings[file]
    if (!content) return ''
    const path = `${host.folder}/compose/${entryFiles[file]}`
    // A file that has this content already may be the user's original.
    if (isSecretFile(file) && `${await readRemoteFile(host, path)}` !== content)
      await writeRemoteFile(host, copyMarkPath(path), mode, copyMark(content))
    await writeRemoteFile(host, path, mode, content)
    return path
  }
  const hook = shippedHooks.has(settings.hook) ? settings.hook : await copy('hook', '700')
  return {
    variables: command`ACME_SERVER=${settings.acmeServer} ACME_CA_FILE=${await copy('acmeCa', '644')}`,
    options: command`--with traefik --https ${settings.email} --floating-ip ${settings.floatingIp} --entry-hook ${hook}
      --hook-settings ${await copy('hookSettings', '600')} --dns-challenge ${settings.dnsProvider} --dns-credentials ${await copy('dnsCredentials', '600')}`,
  }
}
