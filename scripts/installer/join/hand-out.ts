/** Serves the files and images that another host needs, for an hour, and prints the join command. The files are in a volume that goes with the container. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { holderOf, inspect, removeContainer } from '../host/engine.ts'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { isForPlugin, print, printError, say } from '../host/terminal.ts'
import { isInternetAddress, isPort, urlHost } from '../lib/addresses.ts'
import { command, docker, pipeFrom, showErrors, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { linesOf, sha256, shellQuoted } from '../lib/text.ts'
import { imageKeys, packFiles, packImages } from '../remote/delivery.ts'
import { Machine } from '../remote/machine.ts'
import { createJoinToken, type ManagementToken } from './management-token.ts'
import { listed } from './options.ts'

export const filesContainer = 'rollcall-join-files'
const here = new Machine('')

const portSetting = (host: Installation): string => process.env.JOIN_FILES_PORT || host.setting('JOIN_FILES_PORT')
export const handsOutUnasked = (host: Installation): boolean => portSetting(host) !== 'none' && !host.isBehindNat
export const filesPort = (host: Installation): string => portSetting(host).replace(/^(none)?$/, '8510')
const filesUrl = (host: Installation): string => `http://${urlHost(host.outerAddress)}:${filesPort(host)}`
/** In the tunnel, the port of the files also admits hosts. */
const memberAddress = (host: Installation): string =>
  host.outerAddress + (host.isInTunnel && filesPort(host) !== '8510' ? `:${filesPort(host)}` : '')

function checksums({ root }: Installation): string[] {
  const paths = linesOf(textOf(`${root}/scripts/host/files.txt`)).map((name) => `${root}/${name}`)
  return linesOf(command`find -L ${paths} -type f`.must())
    .sort()
    .map((path) => `${sha256(readFileSync(path))}  ${path.slice(root.length + 1)}`)
}

/** Changes with the files, the images and the address. */
const contentKey = async (host: Installation): Promise<string> =>
  sha256(`${checksums(host)} ${[...(await imageKeys(here))]} ${filesUrl(host)}`)

export async function isHandingOut(host: Installation): Promise<boolean> {
  const [running, key] = inspect(filesContainer, '{{.State.Running}} {{index .Config.Labels "rollcall.files"}}').split(
    ' ',
  )
  return running === 'true' && key === (await contentKey(host))
}

export async function handOut(host: Installation): Promise<void> {
  const port = filesPort(host)
  // The plugin forwards the port over SSH.
  if (host.isBehindNat && !isForPlugin)
    fail(
      'this host is behind NAT, so a new host cannot connect to it. Run scripts/join.sh --hand-out on a host that "registry network" lists with a public endpoint',
    )
  if (!isPort(port)) fail(`JOIN_FILES_PORT: expected a port, received "${port}"`)
  if (await isHandingOut(host)) return void docker`kill --signal HUP ${filesContainer}`.must()
  removeContainer(filesContainer)
  // With 1:1 NAT, the endpoint is not an address of this host. In the agent's network, no firewall of the host is in the way.
  const network = host.isInTunnel
    ? command`-p ${host.isBehindNat ? '127.0.0.1' : '0.0.0.0'}:${port}:${port} --network ${host.project}_default`
    : command`-p ${urlHost(host.publicIp)}:${port}:${port}`
  const created =
    docker`create --rm --name ${filesContainer} --label rollcall.files=${await contentKey(host)} -v /files ${network} --read-only --cap-drop ALL
    --security-opt no-new-privileges:true --memory 128m --no-healthcheck --log-driver json-file --log-opt max-size=1m --entrypoint node
    rollcall/registry /usr/local/lib/rollcall/join-files.mjs /files ${port} 60 ${when(host.isInTunnel, 'registry:8501')}`.run()
  if (!created.ok) fail(created.all)
  const stage = mkdtempSync(`${tmpdir()}/rollcall-files.`)
  try {
    await fillVolume(host, stage)
    const { ok, all } = docker`start ${filesContainer}`.run()
    if (!ok && all.includes('already '))
      fail(
        `could not serve the installation files to new hosts: ${holderOf(port) || 'another process'} is using port ${port}; set JOIN_FILES_PORT to a free port in compose/.env, then run scripts/join.sh --hand-out`,
      )
    if (!ok) fail(`could not serve the installation files to new hosts: ${all}`)
  } catch (error) {
    // The packed files may fill the disk.
    removeContainer(filesContainer)
    throw error
  } finally {
    rmSync(stage, { recursive: true })
  }
}

async function fillVolume(host: Installation, stage: string): Promise<void> {
  const images = await imageKeys(here)
  const store = docker`run --rm -i --network none --user 0 --volumes-from ${filesContainer} --entrypoint sh rollcall/registry
    -c 'cat >/files/images.tar.gz && sha256sum /files/images.tar.gz'`
  const { ok, text, errors } = await pipeFrom(packImages(here, images.keys()), (input) => store.start({ input }))
  if (!ok && errors) printError(errors)
  if (!ok) fail('could not pack the images (see above); Docker temporarily needs twice their size in free disk space')
  const files = [...checksums(host), `${text.slice(0, 64)}  images.tar.gz`]
  const manifest = [
    `url ${filesUrl(host)}`,
    `member ${memberAddress(host)}`,
    `architecture ${docker`version --format {{.Server.Arch}}`.must()}`,
    ...when(host.isInTunnel, 'tunnel yes'),
    ...[...images].map(([name, key]) => `image rollcall/${name} ${key}`),
    ...files.map((line) => `file ${line}`),
  ]
  const script = ['local-engine', 'requirements', 'join-host'].map((name) =>
    textOf(`${host.root}/scripts/host/${name}.sh`),
  )
  writeFileSync(`${stage}/SHA256SUMS`, `${files.join('\n')}\n`)
  writeFileSync(`${stage}/join`, [...script, ...manifest.map((line) => `#: ${line}\n`)].join(''))
  command`bash --norc -c 'set -o pipefail; "$@" | tar -xC "$0" && chmod -R a+rX "$0"' ${stage} ${packFiles(host.root)}`.must()
  docker`cp ${stage}/. ${filesContainer}:/files`.must()
}

/** @param projects the value of NETWORK_PROJECTS */
export async function sayNextHost(
  host: Installation,
  managementToken: ManagementToken | undefined,
  projects = '',
): Promise<void> {
  const isServing = await isHandingOut(host)
  if (host.isInTunnel && !isServing)
    return say(
      `to add another host, run scripts/join.sh --hand-out on ${host.isBehindNat ? 'a host with a public endpoint' : 'this host'}`,
    )
  const network = host.isInTunnel
    ? ' --tunnel'
    : host.hasNetwork
      ? ` --network${host.isSecure ? '' : ' --insecure'}`
      : ''
  const token =
    host.isSecure &&
    ((managementToken ? createJoinToken(host, managementToken, '-uses=2', '-ttl=24h') : undefined) ?? '-')
  if (isServing) {
    say('to add another host, run this join command on it within an hour (the host needs only Docker):')
    print(`  ${joinCommand(host)}${token === false ? '' : ` --secure ${token}`}${network}`)
    say('or run this in a copy of the repository on that host:')
  } else
    say(
      'to add another host, run this in a copy of the repository on that host (if it has no copy, get a join command with "scripts/join.sh --hand-out"):',
    )
  const tokenNote =
    token === '-'
      ? 'prompts for a join token; to create a token, run "registry secure join-token -token-only" with the management token'
      : 'the join token is valid for 2 hosts and expires in 24 hours'
  const [words, note] =
    token === false
      ? [host.publicIp, 'add --with app or --with client to run the demo there']
      : [`--secure ${memberAddress(host)} ${token}`, tokenNote]
  print(`  scripts/join.sh ${words}${network}            (${note})`)
  if (!host.isSecure && isInternetAddress(host.publicIp))
    say(
      `this host admits only allowed addresses. Unless the list has the new host's address, first run this here: scripts/join.sh --allow-from ${[...listed(host.setting('ALLOW_FROM')), 'ADDRESS']}`,
    )
  if (host.isInTunnel)
    say(
      `new hosts need TCP port ${filesPort(host)} of this host while they join. The port closes after an hour; to close it earlier, run: docker rm -fv ${filesContainer}`,
    )
  // The join command also upgrades hosts that list other projects.
  if (projects) say(`add --projects ${projects} on each host that will run part of these projects`)
}

/** Downloads the file `join`, compares its hash, and runs the file. Works in every shell. */
function joinCommand(host: Installation): string {
  const { ok, text } = docker`exec ${filesContainer} sha256sum /files/join`.run(showErrors)
  if (!ok) fail(`the container ${filesContainer} has exited; see docker logs ${filesContainer}`)
  const program = [
    'f=$(mktemp); if command -v curl >/dev/null; then curl -fsSm9 $0; else wget -t1 -T9 -qO- $0; fi >$f',
    'if echo "$1  $f" | sha256sum -c >/dev/null 2>&1; then shift; exec sh $f "$@"; fi',
    `echo "Download failed. Check that this host can reach port ${filesPort(host)} on ${host.outerAddress}. Join commands expire after an hour; run scripts/join.sh --hand-out there to get a new command"; exit 1`,
  ]
  return ['sh', '-c', program.join('; '), `${filesUrl(host)}/join`, text.slice(0, 64)].map(shellQuoted).join(' ')
}
