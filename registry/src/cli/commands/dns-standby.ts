/** `dns-standby`: answers DNS in place of an agent that is being replaced (scripts/upgrade.sh). */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DnsStandby } from '../../agent/dns-standby.ts'
import { loadIdentity } from '../../agent/security/host-identity.ts'
import { tickInterval } from '../../agent/tick-schedule.ts'
import { durationFlag, interruptSignal, timing } from '../../client/node/command-timing.ts'
import type { connectionFlags } from '../../client/node/connection-flags.ts'
import { dnsOptionsOf } from '../../config/debug-dns-options.ts'
import { type DnsServer, dnsServer } from '../../dns/server.ts'
import { type FlagValues, stringFlag } from '../../formats/typed-flags.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import type { Log } from '../../io/io.ts'
import { openIo } from '../../io/node.ts'
import type { PeerTls } from '../../io/node-peer-tls.ts'
import { credentialsOf, readIdentity } from '../../io/node-tls-credentials.ts'
import type { RpcTlsSettings, TlsIdentity } from '../../io/tls-settings.ts'
import { codeText } from '../../lib/message-codes.ts'
import type { Index } from '../../model.ts'
import { defineCommand, type Invocation } from '../command.ts'

export const dnsStandby = defineCommand({
  usage: 'dns-standby -listen=<address> [options]',
  help: `Copies the cluster state and the agent's DNS settings, and keeps serving DNS while the agent is down.
scripts/upgrade.sh runs this command while it upgrades a host:

    $ registry dns-standby -listen=172.17.0.1:8653

If agents connect to servers over TLS, specify -ca-file, -client-cert and -client-key, or set the corresponding
environment variables.`,
  takesNoArguments: true,
  flags: [
    stringFlag('listen', 'address', 'Address and port to listen on, for both UDP and TCP. Required.'),
    stringFlag(
      'listen-network',
      'address',
      "Address and port to listen on for queries from containers on the private network. Stands in for the agent's -dns-network-port.",
    ),
    stringFlag(
      'data-dir',
      'path',
      "The agent's data directory. In a secured cluster, the agent's certificate is used to connect to the servers.",
    ),
    stringFlag('for', 'duration', 'Exit after this duration. Default: 15m.', { default: '15m' }),
  ],
  async run(call) {
    const { flags, out, err } = call
    const duration = durationFlag(flags, 'for')
    const listen = flags.listen
    if (typeof duration === 'string' || listen === undefined) {
      err(
        typeof duration === 'string'
          ? duration
          : '-listen is required; specify an address and port, such as 172.17.0.1:8653',
      )
      return 1
    }
    const listenNetwork = flags['listen-network']
    const places = [
      { place: parseAddress(listen), privateNetwork: false },
      ...(listenNetwork === undefined ? [] : [{ place: parseAddress(listenNetwork), privateNetwork: true }]),
    ]
    const { index, dns, tls, ...cluster } = await factsOf(call)
    const log: Log = (level, area, message, fields) => {
      if (level === 'warn' || level === 'error') err(`${area}: ${message}${fields ? ` ${JSON.stringify(fields)}` : ''}`)
    }
    const nowhere = { rpc: undefined, lan: undefined, wan: undefined }
    const io = await openIo({ dataDir: undefined, listen: nowhere, log, ...(tls && { tls }) })
    const standby = new DnsStandby({ io, ...cluster })
    const ticking = setInterval(() => standby.tick(io.clock.now()), tickInterval)
    const end = interruptSignal()
    const servers: DnsServer[] = []
    try {
      await standby.caughtUp(index)
      for (const { place: address, privateNetwork } of places) {
        const { host, port } = address
        servers.push(await dnsServer(standby, { hosts: [host], port }, { ...dns, privateNetwork }, io))
      }
      const addresses = servers.flatMap((server) => server.addresses()).map(addressText)
      out(`answers DNS queries on ${addresses.join(', ')} from the catalog at index ${index} ${codeText('dns-ready')}`)
      await timing.pause(duration, end).catch(() => {})
    } finally {
      await Promise.all(servers.map((server) => server.close()))
      clearInterval(ticking)
      standby.stop()
      await io.close()
    }
    return 0
  },
})

/** The agent's facts about itself and its cluster. @throws Error when it has no cluster */
async function factsOf({
  client,
  flags,
}: Invocation<FlagValues<typeof connectionFlags> & { 'data-dir': string | undefined }>) {
  const { Config, DebugConfig, Stats } = (await client.agent.self()).value
  const servers = (await client.status.peers()).value.map((each) => parseAddress(each))
  if (servers.length === 0) throw new Error('the agent has not joined a cluster yet, so there is no state to copy')
  // Only servers say how much of the log they have applied.
  const applied: Index = Number(Stats.raft?.applied_index ?? (await client.catalog.nodes({ stale: true })).index)
  const { Datacenter: datacenter, NodeName: node } = Config
  const dns = dnsOptionsOf(datacenter, DebugConfig)
  const identity = await clusterIdentity(flags['data-dir'])
  const verifies = DebugConfig.VerifyOutgoing === true
  const hasServerNames = identity !== undefined || DebugConfig.VerifyServerHostname === true
  const presented = identity ?? (verifies ? readIdentity(certificateFiles(flags)) : undefined)
  const tls = presented && serverTls(datacenter, dns.domain, hasServerNames, presented)
  return { node, datacenter, servers, index: applied, dns, tls }
}

/** The identity that a protected cluster issued to the agent, whose directory is in use and may be read-only. */
async function clusterIdentity(dataDir: string | undefined): Promise<TlsIdentity | undefined> {
  if (dataDir === undefined) return undefined
  const read = (file: string) =>
    readFile(join(dataDir, file)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined
      throw error
    })
  return (await loadIdentity({ read }))?.tls
}

/** The certificate that the command line shows to the agent. */
function certificateFiles(flags: FlagValues<typeof connectionFlags>) {
  return {
    caFile: flags['ca-file'] || process.env.CONSUL_CACERT || '',
    caPath: flags['ca-path'] || process.env.CONSUL_CAPATH || '',
    certFile: flags['client-cert'] || process.env.CONSUL_CLIENT_CERT || '',
    keyFile: flags['client-key'] || process.env.CONSUL_CLIENT_KEY || '',
  }
}

/** The TLS settings with which the agent reaches servers. @throws BadRequest */
function serverTls(datacenter: string, domain: string, verifyServerHostname: boolean, identity: TlsIdentity): PeerTls {
  const settings: RpcTlsSettings = {
    minVersion: 'TLSv1.2',
    ciphers: '',
    verifyIncoming: false,
    verifyOutgoing: true,
    verifyServerHostname,
    handshakeTimeout: 5_000,
  }
  const credentials = credentialsOf(settings, identity)
  return { credentials: () => credentials, datacenter, domain: domain.replace(/\.$/, '') }
}
