/** `secure init`: a new cluster that is protected before anybody can reach it. */
import { randomBytes, randomUUID } from 'node:crypto'
import { saveFounding } from '../../agent/security/founding.ts'
import { loadIdentity } from '../../agent/security/host-identity.ts'
import { certificateNames } from '../../agent/security/identity-grants.ts'
import { loadJson } from '../../agent/storage/json-file.ts'
import { certificateMaker } from '../../daemon/certificate-maker.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { securityStages } from '../../store/cluster-security.ts'
import { defineCommand } from '../command.ts'
import { hostFlags, hostOf, saveHostSecurity, withDataDirectory } from './shared/host-security.ts'

const gossipKeyBytes = 32
/** Lifetime of the first certificate. The agent gets a longer one as soon as the cluster has begun. */
const firstCertificateDays = 30

export const secureInit = defineCommand({
  usage: 'secure init -data-dir=<path> [options]',
  help: `Run this command on the first host, before you start its agent for the first time. It creates the cluster's CA,
the gossip encryption key and the management token. Save the token, because it is printed only once. The new cluster
consists of this host; other hosts join it with a join token.

    $ registry secure init -data-dir=/var/lib/rollcall
    $ registry agent -server -data-dir=/var/lib/rollcall -client=0.0.0.0

Then, with the management token in CONSUL_HTTP_TOKEN, run "registry secure join-token" for each new host.
To secure an existing cluster, run "registry secure" instead.`,
  offline: true,
  takesNoArguments: true,
  flags: [
    ...hostFlags,
    stringFlag('datacenter', 'name', "Datacenter name. Must match the agent's setting. Default: dc1."),
    stringFlag('domain', 'name', "DNS domain. Must match the agent's setting. Default: consul."),
  ],
  async run({ flags, out, err }) {
    const { dataDir, node } = hostOf(flags)
    const datacenter = (flags.datacenter || 'dc1').toLowerCase()
    const domain = (flags.domain || 'consul').replace(/\.$/, '')
    return withDataDirectory(dataDir, async (io) => {
      if ((await loadIdentity(io.disk)) !== undefined) {
        err(`${dataDir} already belongs to a secured cluster. Nothing was changed.`)
        return 1
      }
      const former = (await loadJson(io.disk, 'node.json')) as { cluster?: string } | undefined
      if (former?.cluster) {
        err(
          `${dataDir} already belongs to a cluster. To secure that cluster, run "registry secure" while it is running. Nothing was changed.`,
        )
        return 1
      }
      const authority = await certificateMaker.newAuthority()
      const key = certificateMaker.newKey()
      const certificate = await certificateMaker.issue(authority, {
        key,
        commonName: `server.${datacenter}.${domain}`,
        dnsNames: certificateNames({ node, role: 'server', datacenter, domain }),
        addresses: ['127.0.0.1'],
        usages: ['server', 'client'],
        days: firstCertificateDays,
        now: io.clock.wall(),
      })
      const gossipKey = randomBytes(gossipKeyBytes).toString('base64')
      const managementToken = randomUUID()
      await saveFounding(io.disk, { authority, gossipKey, managementToken })
      await saveHostSecurity(io, {
        identity: {
          stage: securityStages.deny,
          tls: { authorities: authority.certificate, certificate, key },
          agentToken: '',
        },
        gossipKeys: [gossipKey],
        tokens: {},
      })
      out(`Management token (has all permissions; save it now, because it is not shown again): ${managementToken}`)
      return 0
    })
  },
})
