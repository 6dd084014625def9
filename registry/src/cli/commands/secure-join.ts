/** `secure join`: gets a certificate, the gossip keys and tokens for a host before its agent starts. */
import { parseJoinToken } from '../../agent/security/join-token.ts'
import { certificateMaker } from '../../daemon/certificate-maker.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { textOrFile } from './shared/acl-flags.ts'
import { requestAdmission } from './shared/admission-request.ts'
import { hostFlags, hostOf, saveHostSecurity, withDataDirectory } from './shared/host-security.ts'

export const secureJoin = defineCommand({
  usage: 'secure join -data-dir=<path> [options] ADDRESS TOKEN',
  help: `ADDRESS is a server of the cluster, and TOKEN what "registry secure join-token" printed there; "-" reads it from standard input and
@FILE from a file, where other users of this host do not see it. Before the token is sent, the server has to prove that it belongs to that cluster.

    $ registry secure join -data-dir=/var/lib/rollcall 10.0.0.1 @token

Also for a host that was off for so long that its certificate has expired.`,
  offline: true,
  flags: hostFlags,
  async run({ args, flags, readBytes, out }) {
    const [address, given, ...rest] = args
    const errors = rest.map((word) => `"${word}" is not expected`)
    if (address === undefined || given === undefined) errors.push('expected the address of a server and a join token')
    if (address === undefined || given === undefined || errors.length > 0) {
      throw new WrongUsage(errors.join('\n'))
    }
    const { dataDir, node } = hostOf(flags)
    const { role, secret, fingerprint } = parseJoinToken(await textOrFile({ readBytes }, given))
    return withDataDirectory(dataDir, async (io) => {
      const key = certificateMaker.newKey()
      const publicKey = certificateMaker.publicKey(key)
      const admission = await requestAdmission({ address, secret, fingerprint, node, publicKey })
      const { stage, authority, certificate, gossipKeys, tokens } = admission
      await saveHostSecurity(io, {
        identity: { stage, tls: { authorities: authority, certificate, key }, agentToken: tokens.agent ?? '' },
        gossipKeys,
        tokens,
      })
      const server = role === 'server' ? ' -server' : ''
      out(`${node} may join the cluster, as a ${role}. Start it with:`)
      out(`  registry agent${server} -node=${node} -data-dir=${dataDir} -retry-join=${address.replace(/:\d+$/, '')}`)
      return 0
    })
  },
})
