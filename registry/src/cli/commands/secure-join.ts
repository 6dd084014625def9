/** `secure join`: gets a certificate, the gossip keys and tokens for a host before its agent starts. */
import { X509Certificate } from 'node:crypto'
import { firstPeersFile, saveFirstPeers } from '../../agent/security/first-peers.ts'
import { loadIdentity } from '../../agent/security/host-identity.ts'
import { parseJoinToken } from '../../agent/security/join-token.ts'
import { openNodeFile } from '../../agent/storage/node-file.ts'
import {
  defaultTunnelPort,
  type FirstPeersShape,
  type TunnelHostRequest,
  tunnelAddressOf,
} from '../../api/network-peers.ts'
import { certificatesIn } from '../../certificates/pem.ts'
import { certificateMaker } from '../../daemon/certificate-maker.ts'
import { Refused } from '../../errors.ts'
import { type FlagValues, stringFlag } from '../../formats/typed-flags.ts'
import { parseAddress } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { validateTunnelHost } from '../../store/network/peer-commands.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { textOrFile } from './shared/acl-flags.ts'
import { requestAdmission } from './shared/admission-request.ts'
import { hostFlags, hostOf, saveHostSecurity, withDataDirectory } from './shared/host-security.ts'

const tunnelFlags = [
  stringFlag('tunnel-key', 'key', "This host's public WireGuard key. Adds the host to the tunnel."),
  stringFlag('tunnel-port', 'port', `UDP port on which this host's WireGuard listens. Default: ${defaultTunnelPort}.`),
  stringFlag('tunnel-endpoint', 'address:port', "This host's public endpoint. Omit the option for a host behind NAT."),
  stringFlag('tunnel-subnet', 'subnet', 'The /24 subnet that this host already uses. Default: the cluster chooses.'),
  stringFlag('tunnel-avoid', 'ranges', 'Comma-separated IPv4 ranges that a new subnet for this host must not overlap.'),
]

export const secureJoin = defineCommand({
  usage: 'secure join -data-dir=<path> [options] ADDRESS TOKEN',
  help: `ADDRESS is the address of a server in the cluster. TOKEN is the join token from "registry secure join-token".
To hide the token from other users of this host, use @FILE to read it from a file, or "-" to read it from standard
input. The token is sent only after the server has proved that it belongs to the cluster.

    $ registry secure join -data-dir=/var/lib/rollcall 10.0.0.1 @token

You can also use this command to rejoin a host whose certificate expired while the host was down, or that has missed a
rotation of the cluster's secrets.

scripts/join.sh --tunnel uses the -tunnel options. The cluster then assigns a subnet to this host, and the command
saves the hosts of the private network as ${firstPeersFile} in the data directory.`,
  offline: true,
  flags: [...hostFlags, ...tunnelFlags],
  async run({ args, flags, readBytes, out }) {
    const [address, given, ...rest] = args
    const errors = rest.map((word) => `unexpected argument "${word}"`)
    if (address === undefined || given === undefined) errors.push('expected the address of a server and a join token')
    if (address === undefined || given === undefined || errors.length > 0) {
      throw new WrongUsage(errors.join('\n'))
    }
    const { dataDir, node } = hostOf(flags)
    const tunnel = tunnelOf(node, flags)
    const { role, secret, fingerprints } = parseJoinToken(await textOrFile({ readBytes }, given))
    return withDataDirectory(dataDir, async (io) => {
      const expectAuthority = tunnel && ((shown: string) => expectSameCluster(io, shown))
      const key = certificateMaker.newKey()
      const publicKey = certificateMaker.publicKey(key)
      const admission = await requestAdmission({
        address,
        secret,
        fingerprints,
        expectAuthority,
        node,
        publicKey,
        tunnel,
      })
      const { stage, authority, certificate, gossipKeys, tokens, network, rotationStep } = admission
      if (network !== undefined) await saveFirstPeers(io.disk, network)
      await saveHostSecurity(io, {
        identity: {
          stage,
          tls: { authorities: authority, certificate, key },
          agentToken: tokens.agent ?? '',
          rotationStep,
        },
        gossipKeys,
        tokens,
      })
      const server = role === 'server' ? ' -server' : ''
      out(`${node} can now join the cluster as a ${role}. Start the agent with:`)
      const addresses = network === undefined ? `-retry-join=${address.replace(/:\d+$/, '')}` : addressFlags(network)
      out(`  registry agent${server} -node=${node} -data-dir=${dataDir} ${addresses}`)
      return 0
    })
  },
})

/** Another cluster rejects a server with this data, and its keys would cut this host off from its current peers. @throws Refused */
async function expectSameCluster(io: Io, authority: string): Promise<void> {
  // A join also replaces a damaged identity.
  const identity = await loadIdentity(io.disk).catch(() => undefined)
  if (identity === undefined) return
  const shown = new X509Certificate(authority)
  if (certificatesIn(identity.tls.authorities).some((known) => new X509Certificate(known).raw.equals(shown.raw))) return
  const { cluster } = await openNodeFile(io, undefined)
  // The CA of a rotation names its cluster.
  if (cluster === '' || shown.subject.includes(cluster)) return
  throw new Refused(
    `this host has the data of cluster ${cluster}, but the join token is from another cluster. Nothing was changed. ` +
      'If the new cluster replaces a lost VPS, see "Replace a lost VPS" in docs/guides/backup-and-recovery.md. ' +
      "To discard this host's data instead, run scripts/leave.sh --purge",
  )
}

/** @throws WrongUsage, BadRequest */
function tunnelOf(node: string, flags: FlagValues<typeof tunnelFlags>): TunnelHostRequest | undefined {
  const { 'tunnel-key': PublicKey, 'tunnel-port': port, 'tunnel-endpoint': endpoint, 'tunnel-avoid': ranges } = flags
  const Subnet = flags['tunnel-subnet']
  if (PublicKey === undefined) {
    if ((port ?? endpoint ?? Subnet ?? ranges) === undefined) return undefined
    throw new WrongUsage('-tunnel-port, -tunnel-endpoint, -tunnel-subnet and -tunnel-avoid require -tunnel-key')
  }
  const Avoid = (ranges ?? '').split(',').filter((range) => range !== '')
  const host = {
    PublicKey,
    Port: Number(port ?? defaultTunnelPort),
    Endpoint: endpoint ?? '',
    Avoid,
    ...(Subnet !== undefined && { Subnet }),
  }
  validateTunnelHost(node, { ...host, Port: /^\d+$/.test(port ?? '0') ? host.Port : port })
  return host
}

/** The address of first contact may be a temporary forwarder, so the agent joins at the addresses of the other agents. */
function addressFlags({ Host, Hosts, Outside = [] }: FirstPeersShape): string {
  const own = Hosts.filter(({ Name }) => Name === Host).map((host) => `-advertise=${tunnelAddressOf(host)}`)
  const others = Hosts.filter(({ Name }) => Name !== Host).map(
    (host) => `-retry-join=${Outside.includes(host.Name) ? parseAddress(host.Endpoint).host : tunnelAddressOf(host)}`,
  )
  return [...own, ...others].join(' ')
}
