/** A host that this machine reaches with a shell: over SSH, or directly if the plugin runs on the host. */
import { printError } from 'registrator/print'
import { lendTerminal } from 'rollcall-core/engine/activities'
import type { PortProbe } from 'rollcall-installer/lib/blocked-ports'
import { type Command, command, docker, when } from 'rollcall-installer/lib/command'
import { containerPorts } from 'rollcall-installer/lib/container-ports'
import type { EntrySettings } from 'rollcall-installer/lib/entry-settings'
import { parseEnv, type Values, withValues } from 'rollcall-installer/lib/env-file'
import type { JoinIpCheck } from 'rollcall-installer/lib/join-ip'
import { savedTokenFile } from 'rollcall-installer/lib/programs'
import type { AnswerTo, ArgumentsOf, Question } from 'rollcall-installer/lib/questions'
import { hostTexts } from 'rollcall-installer/lib/scripts'
import { lastLine, linesOf } from 'rollcall-installer/lib/text'
import { checkContainersStart } from 'rollcall-installer/remote/build-host'
import { imageKeys, readRemoteFile, sendEntrySettings, writeRemoteFile } from 'rollcall-installer/remote/delivery'
import {
  askAgent,
  checkRequirementsOn,
  type ExaminedHost,
  examine,
  type HostFacts,
  logIn,
  type Privileges,
  withToken,
} from 'rollcall-installer/remote/facts'
import { portProbeOn } from 'rollcall-installer/remote/port-test'
import { correctJoinIp } from 'rollcall-installer/remote/removed-host'
import type { BackupDisk } from '../backup-disk.ts'
import type { ContainerState, FirewallChange, HostMachine, JoinRequest, Site } from '../host-machine.ts'
import { imageLabel } from './host-release.ts'
import { pullIfMissing } from './image-copies.ts'
import { joinArguments, roleVariables, runScript } from './scripts.ts'
import { ShellBackupDisk } from './shell-backup-disk.ts'

const prepareCommand = (...args: string[]): Command => command`bash --norc -c ${hostTexts.prepare} prepare-host ${args}`

function firewallOperands(change: FirewallChange, settings: Values): Command {
  const tunnelPort = settings.NETWORK_PORT || '51820'
  if (change.action === 'open')
    return command`${when(change.web, '80,443/tcp')} ${when(change.tunnel, `${tunnelPort}/udp`)}`
  if (change.action !== 'containers') return command`${when(change.action !== 'vrrp', tunnelPort)} ${change.peers}`
  const { tcp, udp } = containerPorts(settings)
  return change.ports === 'all' ? command`all` : command`${tcp}/tcp ${udp}/udp`
}

export class SshMachine implements HostMachine {
  readonly label: string
  readonly isLocal: boolean
  readonly ports: PortProbe
  readonly backups: BackupDisk
  readonly #askPassword: Privileges['askPassword']
  #host: ExaminedHost

  constructor(host: ExaminedHost, askPassword: Privileges['askPassword']) {
    this.#host = host
    this.#askPassword = askPassword
    this.label = host.machine.label
    this.isLocal = host.machine.target === ''
    this.ports = portProbeOn(host.machine, host.name)
    this.backups = new ShellBackupDisk(host.machine)
  }

  /** For the copies of files and images, which involve several hosts. */
  get host(): ExaminedHost {
    return this.#host
  }

  async examine(): Promise<HostFacts> {
    this.#host = await examine(this.#host.machine)
    const { machine: _machine, ...facts } = this.#host
    return facts
  }

  checkRequirements(): Promise<void> {
    return checkRequirementsOn(this.#host.machine, true)
  }

  checkContainers(): Promise<void> {
    return checkContainersStart(this.#host.machine, 'rollcall/registry')
  }

  ask<Q extends Question>(question: Q, args: ArgumentsOf<Q>, token?: string): Promise<AnswerTo<Q> | undefined> {
    return askAgent(this.#host, question, args, token)
  }

  async readFile(path: string): Promise<string> {
    return Buffer.from(await this.#must(`read ${path}`, command`base64 ${path}`), 'base64').toString()
  }

  async installedImages(): Promise<{ version: string; names: string[] }> {
    const version = await imageLabel(this.#host, 'registry', 'org.opencontainers.image.version')
    return { version, names: [...(await imageKeys(this.#host.machine)).keys()] }
  }

  async installPackages(part: 'docker' | 'compose'): Promise<void> {
    const { machine, name } = this.#host
    const onLine = (line: string): void => {
      if (line.startsWith('waiting: ')) printError(`  ${name}: ${line}`)
    }
    machine.check('install Docker', await machine.run(prepareCommand(part), { onLine }))
  }

  async joinDockerGroup(): Promise<void> {
    const { user } = this.#host
    await this.#must(
      `add ${user} to the group docker`,
      command`sh -c 'usermod -aG docker "$0" || addgroup "$0" docker' ${user}`,
    )
  }

  async changeFirewall(change: FirewallChange): Promise<void> {
    const { machine, name, settings, firewall } = this.#host
    await logIn(machine, { rootOption: `changing ${firewall} on ${name}`, askPassword: this.#askPassword })
    await this.#must(
      `change the rules of ${firewall}`,
      command`bash --norc -c ${hostTexts.firewall} firewall ${firewall} ${change.action} ${firewallOperands(change, settings)}`,
    )
  }

  async addSettings(settings: Readonly<Record<string, string>>): Promise<void> {
    const path = `${this.#host.folder}/compose/.env`
    const file = parseEnv(await readRemoteFile(this.#host, path), path)
    const quoted = Object.entries(settings).map(([key, value]) => [key, `'${value.replaceAll("'", "\\'")}'`])
    await writeRemoteFile(this.#host, path, '644', withValues(file, Object.fromEntries(quoted)))
  }

  async join(request: JoinRequest, entry?: EntrySettings): Promise<void> {
    const sent = entry && (await sendEntrySettings(this.#host, entry))
    const name = request.kind === 'complete' ? this.#host.name : request.name
    await runScript({ ...this.#host, name }, 'join', command`--yes ${joinArguments(request)} ${sent?.options ?? []}`, {
      launcher: command`env ${roleVariables(request)} ${sent?.variables ?? []}`,
      input: request.kind === 'enter' ? `${request.joinToken}\n` : '',
    })
  }

  async switchOver(site: Site, entry: EntrySettings): Promise<void> {
    const { machine, settings } = this.#host
    machine.check("pull Traefik's image", await pullIfMissing(this.#host, settings.TRAEFIK_IMAGE || 'traefik:v3'))
    const { variables, options } = await sendEntrySettings(this.#host, entry)
    const processes = site.programs.flatMap((program) => /(\d+)\)$/.exec(program)?.[1] ?? [])
    const addition = settings.TRAEFIK === 'yes' && this.#host.cluster ? 'https' : 'traefik'
    const launcher = prepareCommand('switch-over', site.containers.join(' '), processes.join(' '), addition)
    await runScript(this.#host, 'join', command`--yes ${options}`, { launcher: command`env ${variables} ${launcher}` })
  }

  copyTokens(): Promise<void> {
    return runScript(this.#host, 'join', command`--copy-tokens`)
  }

  async stopAgent(): Promise<void> {
    await this.#must('stop the agent', docker`stop ${this.#host.agent}`)
  }

  leave({ deletesData }: { deletesData: boolean }): Promise<void> {
    return runScript(this.#host, 'leave', command`--yes ${when(deletesData, '--purge')}`)
  }

  async unshownToken(): Promise<string> {
    const { machine, agent } = this.#host
    const outcome = await machine.run(docker`cp ${agent}:${savedTokenFile} -`)
    const archive = outcome.status === 1 ? '' : machine.check('read the management token', outcome)
    return archive.match(/[\da-f]{8}-[\da-f-]{27}/g)?.at(-1) ?? ''
  }

  async deleteUnshownToken(): Promise<void> {
    await this.#must(
      'delete the copy of the management token',
      docker`exec -u 10001 ${this.#host.agent} rm -f ${savedTokenFile}`,
    )
  }

  async createJoinToken({ managementToken, uses }: { managementToken: string; uses: number }): Promise<string> {
    const create = command`${withToken} docker exec -u 10001 -e CONSUL_HTTP_TOKEN ${this.#host.agent} registry secure join-token -token-only -uses=${uses}`
    return lastLine(await this.#must('create a join token', create, `${managementToken}\n`))
  }

  /** The server of the join command also admits hosts. */
  async setAdmissionPort(state: 'open' | 'closed'): Promise<void> {
    const { machine, folder } = this.#host
    if (state === 'closed') await machine.run(docker`rm -fv rollcall-join-files`)
    else
      await this.#must(
        'open the port for new hosts',
        command`env JOIN_OVER_SSH=plugin bash ${folder}/scripts/join.sh --hand-out`,
      )
  }

  async removeLostHost({ name, managementToken }: { name: string; managementToken: string }): Promise<void> {
    await this.#must(
      `remove ${name}`,
      command`${withToken} bash ${this.#host.folder}/scripts/leave.sh --yes ${name}`,
      `${managementToken}\n`,
    )
  }

  correctJoinAddresses(removed: string): Promise<JoinIpCheck> {
    return correctJoinIp(this.#host, [removed])
  }

  async continueAlone(): Promise<void> {
    const { agent } = this.#host
    await this.#must(
      'recover the cluster',
      command`sh -c 'trap "" HUP PIPE; docker stop "$0" && output=$("$@" 2>&1); status=$?; docker start "$0"; echo "$output"; exit $status'
        ${agent} docker run --rm --volumes-from ${agent} --entrypoint registry rollcall/registry recover -yes -data-dir=/data`,
    )
  }

  /** A system container has the boot ID of its machine, so the start time of the first process counts too. */
  bootMark(): Promise<string> {
    return this.#must(
      'read the boot ID',
      command`sh -ec 'cat /proc/sys/kernel/random/boot_id; cut -d " " -f 22 /proc/1/stat'`,
    )
  }

  async startReboot(): Promise<void> {
    const { machine } = this.#host
    const outcome = await machine.run(
      command`sh -c 'if command -v systemctl >/dev/null; then systemctl reboot; else reboot; fi'`,
    )
    // The shutdown may end the command or the connection.
    if (outcome.status < 128) machine.check('start the reboot', outcome)
  }

  async reconnect(): Promise<void> {
    const { machine } = this.#host
    machine.disconnect()
    await lendTerminal('shared', () => machine.connect())
  }

  async containerStates(): Promise<ContainerState[]> {
    const format =
      '{"name":{{json .Names}},"project":{{json (.Label "com.docker.compose.project")}},"state":{{json .State}},"status":{{json .Status}}}'
    const lines = linesOf(await this.#must('list the containers', docker`ps -a --format ${format}`))
    return lines
      .filter((line) => line.startsWith('{'))
      .map((line): { name: string; project: string; state: string; status: string } => JSON.parse(line))
      .map(({ name, project, state, status }) => ({
        name,
        project,
        state: /^(created|exited|dead)$/.test(state)
          ? 'stopped'
          : status.endsWith('(health: starting)')
            ? 'starting'
            : 'running',
      }))
  }

  #must(task: string, program: Command, input?: string): Promise<string> {
    return this.#host.machine.must(task, program, input)
  }
}
