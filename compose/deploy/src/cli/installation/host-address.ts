/**
 * `docker rollcall host set-address`: gives a member another address. The member may have lost its former address, and the cluster its
 * quorum, so the command only uses the saved logins. The other hosts are prepared first, so that an interrupted run can be repeated.
 */
import { isIP, isIPv4 } from 'node:net'
import { print } from 'registrator/print'
import { familyOf, isInternetAddress, withoutBrackets } from 'rollcall-installer/lib/addresses'
import { describeBlockedLinks, findBlockedLinks } from 'rollcall-installer/lib/blocked-ports'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { Failure, fail } from 'rollcall-installer/lib/errors'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { rememberKeyFiles } from '../access/key-files.ts'
import { type KnownHost, readSettings } from '../access/settings.ts'
import { UsageError } from '../command-line.ts'
import { memberAddress } from './address-choices.ts'
import { changeAllowedSources, exclusionPhase, restartWarnings } from './allowed-sources.ts'
import { saveHostList } from './connected-cluster.ts'
import { namesOf, type Server } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { reviewAndApply } from './plan-review.ts'
import { parseServerAddress, refresh } from './servers.ts'

interface AddressChange {
  host: Server
  /** The other members that this machine reaches. */
  others: Server[]
  /** In the tunnel, both addresses are public endpoints. */
  address: string
  former: string
  isInTunnel: boolean
  isSecure: boolean
  /** The host no longer has the address at which its agent runs. */
  isCutOff: boolean
}

export async function setHostAddress(laptop: Laptop, options: HostOptions): Promise<number> {
  const [name = '', typedAddress] = options.operands
  if (typedAddress === undefined || options.operands.length > 2)
    throw new UsageError('host set-address requires the name of a host, and its new IP address')
  const address = withoutBrackets(typedAddress)
  if (!isIP(address)) throw new UsageError(`host set-address: expected an IP address, received "${typedAddress}"`)
  const saved =
    readSettings(process.env)?.hosts ?? fail('not connected to a cluster; run "docker rollcall connect USER@HOST"')
  const known =
    saved.find((each) => each.name === name) ?? fail(`there is no host ${name}; the hosts are ${namesOf(saved)}`)
  const host = await examineHost(laptop, known, options.values.login)
  const others: Server[] = []
  const notes: string[] = []
  for (const other of saved.filter((each) => each !== known && each.url !== 'none')) {
    const server = await examineIfReachable(laptop, other)
    if (server?.cluster) others.push(server)
    else notes.push(`Warning: ${other.name} is unreachable. If that host has a firewall, allow ${address} there.`)
  }
  const change = checkedChange(host, others, address)
  const phases = [
    firewallPhase(change),
    portTestPhase(change),
    admissionPhase(change),
    phase(
      `Log in to ${name} as ${host.machine.label} from now on`,
      () => saveHostList(laptop, [host]),
      host.url !== known.url,
    ),
    addressPhase(change),
    phase(
      `Remove the former address from the settings of ${namesOf(others)}`,
      async () => {
        for (const { machine } of others) await machine.correctJoinAddresses('')
      },
      others.length > 0 && !change.isInTunnel,
    ),
    change.former === address ? [] : exclusionPhase(change.former, [host, ...others]),
  ]
  const restarting = [...(change.isCutOff ? [] : [host]), ...(needsAdmission(change) ? others : [])]
  if (!(await reviewAndApply(options, phases.flat(), [...restartWarnings(restarting, [host, ...others]), ...notes])))
    return 0
  await rememberKeyFiles(process.env)
  print(
    `${name} has the address ${address}. Also change the DNS records, load balancers and pipelines that lead to ${name}.`,
  )
  return 0
}

async function examineHost(laptop: Laptop, { name, url }: KnownHost, login: string | undefined): Promise<Server> {
  const target = login === undefined ? { url, chosenName: name } : parseServerAddress(login)
  const [host] = (await laptop.examineServers([target]).catch((error) => {
    if (!(error instanceof Failure) || login !== undefined) throw error
    fail(`${error.message}\nIf the login of ${name} has changed too, pass --login USER@HOST`)
  })) as [Server]
  if (host.name !== name || !host.cluster)
    fail(`${host.machine.label} is not the member ${name}; pass the login of ${name} with --login USER@HOST`)
  return host
}

async function examineIfReachable(laptop: Laptop, { name, url }: KnownHost): Promise<Server | undefined> {
  try {
    return (await laptop.examineServers([{ url, chosenName: name }]))[0]
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    return undefined
  }
}

function checkedChange(host: Server, others: Server[], address: string): AddressChange {
  const { name, settings } = host
  const isInTunnel = settings.NETWORK_TUNNEL === 'yes'
  const addressOf = (member: Server): string =>
    isInTunnel ? (member.settings.NETWORK_ENDPOINT?.split(':')[0] ?? '') : memberAddress(member)
  const former = addressOf(host)
  const own = host.addresses.map((each) => each.address)
  const stranger = others.find(({ cluster }) => cluster !== host.cluster)
  const holder = others.find((other) => addressOf(other) === address)
  const refuse = (reason: string): never => fail(`${reason}. No host was changed`)
  if (stranger)
    refuse(`${host.machine.label} and ${stranger.machine.label} belong to different clusters; check the logins`)
  if (holder) refuse(`${address} is the address of ${holder.name}; give ${holder.name} its new address first`)
  if (isInTunnel && !isIPv4(address)) refuse(`the tunnel requires an IPv4 address, but ${address} is an IPv6 address`)
  if (!isInTunnel && !own.includes(address))
    refuse(`${name} does not have the address ${address}; choose one of its addresses: ${own.join(', ')}`)
  if (!isInTunnel && familyOf(address) !== familyOf(former))
    refuse(`the cluster uses IPv${familyOf(former)}, but ${address} is an IPv${familyOf(address)} address`)
  const { isSecure } = featuresOf(settings.COMPOSE_FILE)
  return { host, others, address, former, isInTunnel, isSecure, isCutOff: !isInTunnel && !own.includes(former) }
}

/** A host that still has its former address may still send from that address. */
function firewallPhase({ host, others, address, former, isInTunnel, isCutOff }: AddressChange): Phase[] {
  const sharesFloatingAddress = ({ settings }: Server): boolean =>
    Boolean(settings.FLOATING_IP && host.settings.FLOATING_IP)
  const guarded = others.filter((other) => other.firewall && (!isInTunnel || sharesFloatingAddress(other)))
  return phase(
    `Allow ${address}${isCutOff ? ` instead of ${former}` : ''} in the firewall of ${namesOf(guarded)}`,
    async () => {
      for (const other of guarded) {
        if (!isInTunnel) await other.machine.changeFirewall({ action: 'allow', peers: [address] })
        if (sharesFloatingAddress(other)) await other.machine.changeFirewall({ action: 'vrrp', peers: [address] })
        if (isCutOff) await other.machine.changeFirewall({ action: 'delete', peers: [former] })
      }
    },
    guarded.length > 0,
  )
}

/** Keeps a working member from moving to an address that the other members cannot reach. */
function portTestPhase({ host, others, address, former, isInTunnel }: AddressChange): Phase[] {
  const running = others.filter(({ isAgentRunning }) => isAgentRunning)
  const tested = [
    { ...host, address, isAgentRunning: false },
    ...running.map((other) => ({ ...other, address: memberAddress(other) })),
  ]
  return phase(
    `Test the ports between ${host.name} (${address}) and ${namesOf(running)}`,
    async () => {
      const links = await findBlockedLinks(
        tested.map((each) => ({ ...each, probe: each.machine.ports, getsNetwork: false, admits: false })),
      )
      if (links.length > 0)
        fail(
          `${describeBlockedLinks(links)}\nAllow these ports in your provider's firewall, or choose an address that the other hosts reach.`,
        )
    },
    running.length > 0 && !isInTunnel && address !== former,
  )
}

const needsAdmission = ({ isSecure, address }: AddressChange): boolean => !isSecure && isInternetAddress(address)

function admissionPhase(change: AddressChange): Phase[] {
  const { others, address } = change
  return phase(
    `Let ${namesOf(others)} admit ${address}, which restarts one agent at a time`,
    async () => {
      for (const other of others) await changeAllowedSources(other, { added: [address] })
    },
    needsAdmission(change) && others.length > 0,
  )
}

function addressPhase({ host, address, former, isSecure, isCutOff }: AddressChange): Phase[] {
  const { name, machine, settings } = host
  const timing = isCutOff ? '' : ', as soon as the cluster can tolerate the restart of its agent'
  return phase(`Give ${name} the address ${address}${timing}`, async () => {
    // The cluster has lost this agent already, and the agent would wait in vain for a leader's permission to restart.
    if (isCutOff) await machine.stopAgent()
    const { HTTP_BIND: bind = '' } = settings
    if (former && withoutBrackets(bind) === former)
      await machine.addSettings({ HTTP_BIND: bind.replace(former, address) })
    await machine.join({ kind: 'complete', isSecure, address })
    await refresh(host)
    const health = await machine.ask('await-healthy', { host: name, goal: 'votes', seconds: 120 })
    if (!health?.ok) fail(`the agent on ${name} is not healthy: ${health?.obstacle ?? 'it does not respond'}`)
  })
}
