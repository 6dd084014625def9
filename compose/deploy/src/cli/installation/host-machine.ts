/**
 * Everything that `init` and `host` do on one host, apart from the work with projects. `ssh/ssh-machine.ts` is the implementation, and
 * `test/hosts/machine-double.ts` is its double. A method throws a `Failure` if the host refuses, or if the connection is lost; the change
 * may then have taken effect. Each change can be repeated.
 */
import type { PortProbe } from 'rollcall-installer/lib/blocked-ports'
import type { EntrySettings } from 'rollcall-installer/lib/entry-settings'
import type { JoinIpCheck } from 'rollcall-installer/lib/join-ip'
import type { AnswerTo, ArgumentsOf, Question } from 'rollcall-installer/lib/questions'
import type { HostFacts } from 'rollcall-installer/remote/facts'
import type { BackupDisk } from './backup-disk.ts'

export interface HostMachine {
  /** Names the host in messages, as the user has written it. */
  readonly label: string
  /** Whether this program runs on the host. */
  readonly isLocal: boolean
  readonly ports: PortProbe
  readonly backups: BackupDisk

  /** The other methods use the agent and the folder that the last call has found. */
  examine(): Promise<HostFacts>
  /** Fails unless the kernel and an installed Docker suit Rollcall. */
  checkRequirements(): Promise<void>
  /** Fails unless a container starts, and can signal its own processes. Requires the images. */
  checkContainers(): Promise<void>
  /** Asks the host's agent. Resolves to `undefined` without an answer, also if the connection is lost. @param token replaces the agent's own token */
  ask<Q extends Question>(question: Q, args: ArgumentsOf<Q>, token?: string): Promise<AnswerTo<Q> | undefined>
  readFile(path: string): Promise<string>
  installedImages(): Promise<{ version: string; names: string[] }>

  /** Installs Compose, or Docker with Compose. */
  installPackages(part: 'docker' | 'compose'): Promise<void>
  joinDockerGroup(): Promise<void>
  /** Requires a host with a `firewall`. May ask for the password of sudo. */
  changeFirewall(change: FirewallChange): Promise<void>
  /** Sets keys in compose/.env that no option of join.sh sets. */
  addSettings(settings: Readonly<Record<string, string>>): Promise<void>

  /** Runs join.sh. @param entry makes the host an entry host */
  join(request: JoinRequest, entry?: EntrySettings): Promise<void>
  /** Stops the site that has Traefik's ports, and starts Traefik. If that fails, starts the site again. */
  switchOver(site: Site, entry: EntrySettings): Promise<void>
  /** Gives Rollcall's containers the agent's present tokens, and restarts nothing. */
  copyTokens(): Promise<void>
  /** Does not check the quorum. join.sh starts the agent again. */
  stopAgent(): Promise<void>
  /** Runs leave.sh, which does not check the quorum. */
  leave(options: { deletesData: boolean }): Promise<void>

  /** The first host keeps the management token until `init` has shown it. Empty otherwise. Also works while the agent is stopped. */
  unshownToken(): Promise<string>
  deleteUnshownToken(): Promise<void>
  createJoinToken(request: { managementToken: string; uses: number }): Promise<string>
  /** In the tunnel, a member admits new hosts only while this port is open. */
  setAdmissionPort(state: 'open' | 'closed'): Promise<void>
  /** Removes the vote and the tokens of another host, which is down. */
  removeLostHost(request: { name: string; managementToken: string }): Promise<void>
  /** Takes the address of a removed host out of JOIN_IP, which the agent contacts at each start. */
  correctJoinAddresses(removed: string): Promise<JoinIpCheck>
  /** Makes the agent the only voter. */
  continueAlone(): Promise<void>

  /** Changes with each boot. */
  bootMark(): Promise<string>
  /** Returns before the host has shut down. */
  startReboot(): Promise<void>
  reconnect(): Promise<void>
  containerStates(): Promise<ContainerState[]>
}

/** A host with its facts from the last examination. */
export type Server = HostFacts & ServerAddress & { machine: HostMachine }

export interface ServerAddress {
  url: string
  /** Empty unless the user has named the host. */
  chosenName: string
}

export type FirewallChange =
  /** The cluster's ports, for other hosts. `delete` also deletes the rules for VRRP. */
  | { action: 'allow' | 'delete'; peers: readonly string[] }
  | { action: 'vrrp'; peers: readonly string[] }
  /** These ports, for everyone. */
  | { action: 'open'; web: boolean; tunnel: boolean }
  /** The ports for Docker's networks. `fixed` leaves the published ports to the network process. */
  | { action: 'containers'; ports: 'fixed' | 'all' }

export type JoinRequest = JoinGoal & {
  /** The new value of ALLOW_FROM. */
  allowFrom?: string | undefined
}

type JoinGoal =
  /** A secured cluster with a private network. In the tunnel, `address` is the outer address. */
  | { kind: 'create'; name: string; address: string; isInTunnel?: boolean; isWitness?: boolean }
  /** Repeats the installation of a member. If a setting of the agent changes, the agent restarts as soon as the cluster can spare it. */
  | { kind: 'complete'; isSecure: boolean; address?: string }
  | { kind: 'enter'; name: string; contact: Contact; joinToken: string; role: NewRole }

/** How a new host reaches the member that admits the host. */
export type Contact =
  | { way: 'direct'; address: string; memberAddress: string; isSecure: boolean; hasNetwork: boolean }
  | { way: 'tunnel'; memberAddress: string; port: number }
  /** All members are behind NAT. `Laptop.forwardPort` leads to the member, and the members then connect to `address`. */
  | { way: 'forwarded'; address: string; port: number }

/** join.sh decides what is undefined. */
interface NewRole {
  /** The value of NETWORK_PROJECTS. */
  projects?: string | undefined
  votes?: boolean | undefined
  isWitness?: boolean
}

/** What uses Traefik's ports. */
export interface Site {
  containers: string[]
  /** Such as "nginx (process 7)". */
  programs: string[]
}

export interface ContainerState {
  name: string
  /** '' outside Compose. */
  project: string
  /** `starting` means that the health check has not passed yet. */
  state: 'running' | 'starting' | 'stopped'
}

export const namesOf = (hosts: readonly { name: string }[]): string => hosts.map(({ name }) => name).join(', ')

/** A host that has left a cluster may still have the setting. */
export const isWitness = ({ cluster, settings }: HostFacts): boolean => cluster !== '' && settings.WITNESS === 'yes'
