/** The real `Laptop`: the system's ssh, clock and network, and the files of the npm package. */
import assert from 'node:assert/strict'
import { isatty } from 'node:tty'
import { lendTerminal } from 'rollcall-core/engine/activities'
import { Engine } from 'rollcall-core/engine/engine'
import { Hosts } from 'rollcall-core/engine/hosts'
import { command } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { readLine } from 'rollcall-installer/lib/prompt'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { copyFiles } from 'rollcall-installer/remote/delivery'
import { type ExaminedHost, examine, examineAll } from 'rollcall-installer/remote/facts'
import { updateTraefikImage } from 'rollcall-installer/remote/image-updates'
import { Machine } from 'rollcall-installer/remote/machine'
import { deleteEntrySecrets, deleteHeldSettings, deleteKeptSecrets } from 'rollcall-installer/remote/removed-host'
import { systemClock } from '../../../engine/clock.ts'
import { type Resources, resourcesOf } from '../../../resources/resources.ts'
import { connectCluster } from '../../access/connect.ts'
import { publicAddressOf } from '../../access/discovery.ts'
import { parseSshUrl } from '../../access/host-access.ts'
import { endKeptLogins } from '../../access/kept-logins.ts'
import { chosenKeyFiles, keyFilesOf } from '../../access/key-files.ts'
import { Logins } from '../../access/logins.ts'
import { openCluster } from '../../access/open-cluster.ts'
import { type KnownHost, pluginDirectory } from '../../access/settings.ts'
import { systemNetwork } from '../../sites/system-network.ts'
import type { Server, ServerAddress } from '../host-machine.ts'
import type { ClusterOptions, ExaminationOptions, ImageSharing, Laptop, Release } from '../laptop.ts'
import { findRelease, type HostRelease, sayFor } from './host-release.ts'
import { installRelease, shareImages } from './image-copies.ts'
import { runScript } from './scripts.ts'
import { SshMachine } from './ssh-machine.ts'

export class SystemLaptop implements Laptop {
  readonly clock = systemClock
  readonly network = systemNetwork(process.env)
  readonly resourcesOf = resourcesOf
  readonly askSecret = isatty(0)
    ? (prompt: string): Promise<string> =>
        lendTerminal('exclusive', async () => readLine(prompt, { isSecret: true }).line)
    : undefined

  examineServers(
    addresses: readonly ServerAddress[],
    { rootOption = '', check }: ExaminationOptions = {},
  ): Promise<Server[]> {
    const machines = new Map(addresses.map((each) => [machineAt(each.url), each]))
    const examineServer = async (machine: Machine): Promise<Server> => {
      const host = await examine(machine)
      const address = machines.get(machine) as ServerAddress
      const server = { ...host, ...address, machine: new SshMachine(host, this.askSecret) }
      await check?.(server)
      return server
    }
    return lendTerminal('exclusive', () =>
      examineAll([...machines.keys()], { rootOption, askPassword: this.askSecret }, examineServer),
    )
  }

  destinationOf(url: string): Promise<string | undefined> {
    return publicAddressOf(url)
  }

  async connect(hosts: readonly KnownHost[], token: string): Promise<void> {
    const { env } = process
    // The variables may have the token of another cluster.
    if (token) for (const key of ['CONSUL_HTTP_TOKEN', 'CONSUL_HTTP_TOKEN_FILE']) delete env[key]
    // A login from before has the user's former groups.
    endKeptLogins(pluginDirectory(env))
    const [first = ''] = hosts.map(({ url }) => url)
    const environment = token ? { ...env, CONSUL_HTTP_TOKEN: token } : env
    const status = await connectCluster(environment, new Logins(process.stderr.isTTY), {
      destination: first.includes('?jump=') ? undefined : first,
      hosts: hosts.map(({ name, url }) => ({ name, url })),
      keyFiles: chosenKeyFiles(),
      createsContext: true,
    })
    if (status !== 0) fail('not all hosts are reachable; see above')
  }

  async withCluster<T>(
    work: (cluster: Resources) => Promise<T>,
    { lostHost = '', keepsAbandoned = false, token = '' }: ClusterOptions = {},
  ): Promise<T> {
    const environment = token ? { ...process.env, CONSUL_HTTP_TOKEN: token, CONSUL_HTTP_TOKEN_FILE: '' } : process.env
    const cluster = await openCluster(environment, new Logins(process.stderr.isTTY), keepsAbandoned)
    const engine = new Engine(lostHost, () => Promise.reject(new Error('the host is lost')))
    const hosts = new Hosts(cluster.hosts.all.map((host) => (host.name === lostHost ? { ...host, engine } : host)))
    try {
      return await work(resourcesOf({ ...cluster, hosts }))
    } finally {
      hosts.close()
      cluster.close()
    }
  }

  findRelease(archive: string | undefined): Release {
    const release = findRelease(archive)
    return {
      installFiles: async (hosts) => void (await inParallel(hosts.map(shellOf), release.installFiles)),
      installImages: (hosts, names, options) => installRelease(release, hosts.map(shellOf), names, options),
      upgrade: (host) => upgrade(shellOf(host), release),
    }
  }

  async copyFiles(member: Server, hosts: readonly Server[]): Promise<void> {
    await inParallel(hosts, (host) => copyFiles(shellOf(member), shellOf(host)))
  }

  shareImages({ members, hosts, names, archive }: ImageSharing): Promise<void> {
    return shareImages(members.map(shellOf), hosts.map(shellOf), names, () => findRelease(archive))
  }

  async forwardPort(host: Server, member: Server, port: number, work: () => Promise<void>): Promise<void> {
    const undo = shellOf(host).machine.forwardPort(port, shellOf(member).machine)
    await work().finally(undo)
  }

  deleteBackupSettings(leaving: Server, remaining: readonly Server[]): Promise<string[]> {
    return deleteHeldSettings(shellOf(leaving), remaining.map(shellOf))
  }

  async deleteKeptSecrets(removed: Server, remaining: readonly Server[]): Promise<string[]> {
    // A host that has joined in this command has a new agent.
    await deleteKeptSecrets(shellOf(removed), await examine(shellOf(remaining[0] as Server).machine))
    return deleteEntrySecrets(shellOf(removed), remaining.map(shellOf))
  }
}

export function machineAt(url: string): Machine {
  const { destination, jump } = parseSshUrl(url)
  return url.startsWith('ssh://')
    ? new Machine(destination, { jump, keyFiles: keyFilesOf(process.env) })
    : new Machine('')
}

function shellOf({ machine }: Server): ExaminedHost {
  assert.ok(machine instanceof SshMachine)
  return machine.host
}

async function upgrade(server: ExaminedHost, release: HostRelease): Promise<void> {
  const host = server.isClone ? { ...server, folder: `${server.folder}/.installed` } : server
  await release.installFiles(host)
  if (server.isClone)
    await host.machine.must(
      'link the settings',
      command`sh -ec 'cd "$0/compose"; echo "*" >../.gitignore
      for each in ../../compose/.env ../../compose/*; do [ -e "$(basename "$each")" ] || ln -s "$each" .; done' ${host.folder}`,
    )
  await updateTraefikImage(host.machine, host.settings, sayFor(host))
  await runScript(host, 'join', command`--yes`)
}
