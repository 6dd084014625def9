/** What Rollcall has on this host. Another project may have the same name and a service called "registry", so the image decides. */
import { existsSync, rmSync } from 'node:fs'
import { installedPlugins } from '../host/docker-plugin.ts'
import { entryContainers, entryPath, sayKeptSecrets, traefikContainer } from '../host/entry-containers.ts'
import { permits } from '../host/files.ts'
import { installedCommands } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { printError, say } from '../host/terminal.ts'
import { type Command, command, docker, showErrors } from '../lib/command.ts'
import { copyMarkPath, secretFiles } from '../lib/entry-secrets.ts'
import { entryFiles } from '../lib/entry-settings.ts'
import { fail } from '../lib/errors.ts'
import { linesOf, shellQuoted, wordsOf } from '../lib/text.ts'
import { ownVolumesIn, volumeList } from '../remote/cluster-secrets.ts'
import { copiedSecrets } from './secrets.ts'

/** The services that the agent does not need. */
export const programServices = ['registrator', 'distributed_app', 'distributed_client', 'socket-proxy', 'starter']

const copiedFiles = [
  ['hook', 'the copy of the entry hook'],
  ['hookSettings', 'the settings of the entry hook'],
  ['dnsCredentials', 'the credentials for DNS challenges'],
  ['acmeCa', "the ACME server's CA certificate"],
] as const

const linesFor = (query: Command, ids: string[]): string[] => (ids.length > 0 ? command`${query} ${ids}`.lines() : [])
const allImages = (): string[] => docker`image ls --format {{.Repository}}:{{.Tag}}`.lines()
const ownImages = (): string[] =>
  allImages().filter((name) =>
    /^rollcall\/(registry|registrator|distributed_app|distributed_client|network|entry|base|traefik|before-update):/.test(
      name,
    ),
  )

export function ownContainers(
  { project }: Installation,
  services = ['registry', 'network', ...programServices],
): string[] {
  const ids = wordsOf(docker`ps -aq --filter label=com.docker.compose.project=${project}`.must())
  return linesFor(
    docker`inspect --format '{{.Id}} {{index .Config.Labels "com.docker.compose.service"}} {{.Config.Image}}'`,
    ids,
  )
    .map(wordsOf)
    .flatMap(([id = '', service = '', image]) =>
      services.includes(service) && image?.startsWith('rollcall/') ? id : [],
    )
}

export const ownVolumes = ({ project }: Installation): string[] => ownVolumesIn(volumeList(project).must())

export function purge(host: Installation): void {
  const volumes = ownVolumes(host)
  const images = ownImages()
  if (volumes.length > 0 && !docker`volume rm ${volumes}`.run(showErrors).ok)
    fail('a volume is still in use (see above); remove the container that uses it, then run this script again')
  // Docker keeps the images that containers use, and `sayWhatStays` names them.
  if (images.length > 0)
    for (const line of linesOf(docker`image rm ${images}`.run().errors))
      if (!line.includes('conflict: ')) printError(line)
  // Earlier builds, and the stages that the classic builder leaves. The stage that makes the programs has no label.
  const untagged = linesFor(
    docker`image inspect --format '{{.Id}} {{json .Config}}'`,
    docker`images -q --no-trunc --filter dangling=true`.lines(),
  )
  const isOurs = /^\S+(?= .*("org\.opencontainers\.image\.title":"rollcall\/|"WorkingDir":"\/rollcall"))/
  linesFor(
    docker`image rm`,
    untagged.flatMap((line) => isOurs.exec(line)?.[0] ?? []),
  )
  const marks = secretFiles.map(({ file }) => copyMarkPath(entryPath(host, file)))
  // `docker rollcall host upgrade` links to the files of a clone.
  for (const path of [host.envPath, ...copiedFiles.map(([file]) => entryPath(host, file)), ...marks])
    for (const each of new Set([path, path.replace('/.installed/compose/', '/compose/')])) rmSync(each, { force: true })
}

/** @param hasSuccessor another member may confirm that it has the cluster's data */
export function sayWhatGoes(host: Installation, purges: boolean, hasSuccessor = false): void {
  const list = (kind: string, names: string[]): void => {
    if (names.length > 0) say(`  ${kind}: ${names.join(' ')}`)
  }
  say('the following parts of Rollcall will be removed from this host:')
  list(
    'containers',
    linesFor(docker`inspect --format {{.Name}}`, ownContainers(host)).map((name) => name.slice(1)),
  )
  list(
    'Traefik, which serves the websites of all hosts',
    docker`ps -a --filter name=^/?${traefikContainer}$ --format {{.Names}}`.lines(),
  )
  list('the containers of the entry point', entryContainers())
  list('commands', [...installedCommands(), ...installedPlugins()])
  if (!purges) {
    if (!hasSuccessor) return
    list("volumes, with the agent's data and the cluster's secrets", ownVolumes(host))
    list(
      'copies of secrets',
      copiedSecrets(host).map(({ file }) => `compose/${entryFiles[file]}`),
    )
    return
  }
  list('volumes, including all their data', ownVolumes(host))
  list('images', ownImages())
  if (host.hasSettings) list('settings', ['compose/.env'])
  for (const [file, title] of copiedFiles)
    if (existsSync(entryPath(host, file))) list(title, [`compose/${entryFiles[file]}`])
}

/** Only root may be able to read the directory. */
const mayHaveFiles = (folder: string): boolean =>
  command`ls -A ${folder}`.text() !== '' || (existsSync(folder) && !permits(folder, 'R_OK'))

export function sayKeptProjects(): void {
  if (mayHaveFiles('/var/lib/rollcall-projects'))
    say(
      'kept the files, secrets and data of deployed projects. To delete them after you have removed their containers and saved their data, run this as root: rm -r /var/lib/rollcall-projects',
    )
}

/** @param isForgotten the cluster's secrets are deleted, so a volume that a container still uses is empty */
export function sayWhatStays(host: Installation, purges: boolean, isForgotten: boolean): void {
  const volumes = ownVolumes(host).join(' ')
  const images = ownImages().join(' ')
  if (volumes && !isForgotten && !purges)
    say(
      `kept the agent's data and the cluster's secrets, because no remaining member has confirmed that it has them. If the cluster works without this host, or you no longer need it, run scripts/leave.sh --purge to delete the volumes ${volumes}`,
    )
  if (images && purges) {
    const users = docker`ps -a ${wordsOf(images).map((image) => ['--filter', `ancestor=${image}`])} --format {{.Names}}`
      .lines()
      .join(' ')
    say(
      `kept the images that other containers still use${users && ` (${users})`}. To delete the images after you remove those containers: docker image rm ${images}`,
    )
  } else if (images) say(`kept Rollcall's images. To delete them: docker image rm ${images}`)
  const base = 'node:26-bookworm-slim'
  if (purges && host.hasSources && docker`images -q ${base}`.text())
    say(`kept the base image, because other images might use it. To delete it: docker image rm ${base}`)
  if (purges && host.setting('TRAEFIK') === 'yes')
    say(
      `kept Traefik's image, because other containers might use it. To delete it: docker image rm ${host.setting('TRAEFIK_IMAGE') || 'traefik:v3'}`,
    )
  sayKeptProjects()
  if (mayHaveFiles('/var/lib/rollcall-backups'))
    say(
      'kept the backups that other hosts have sent here, which need the backup password. To delete them, run this as root: rm -r /var/lib/rollcall-backups',
    )
  // Such a tag may be the only name of one of the user's images.
  const tags = allImages().filter((name) => name.includes(':rollcall-revision-'))
  if (tags.length > 0)
    say(
      `kept the tags that preserve the images of deployed revisions. To delete them: docker image rm ${tags.join(' ')}`,
    )
  sayKeptSecrets(host)
  if (host.hasSettings) say('kept the settings in compose/.env')
  if (!host.hasSources)
    say(
      `kept the scripts and Compose files. To delete them: rm -r ${shellQuoted(`${host.root}/scripts`)} ${shellQuoted(`${host.root}/compose`)}`,
    )
  if (!purges && (images || host.hasSettings))
    say('to delete the images and settings in one step, run scripts/leave.sh --purge')
  for (const folder of ['systemd/resolved.conf.d', 'dnsmasq.d', 'unbound/unbound.conf.d', 'bind'])
    if (existsSync(`/etc/${folder}/consul.conf`))
      say(
        `this host's resolver still forwards queries to the agent. Remove /etc/${folder}/consul.conf and any other changes that scripts/host-dns.sh made, then restart the resolver`,
      )
}
