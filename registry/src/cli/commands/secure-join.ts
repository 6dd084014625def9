/** `secure join`: gets a certificate, the gossip keys and tokens for a host before its agent starts. */
import { parseJoinToken } from '../../agent/security/join-token.ts'
import { certificateMaker } from '../../daemon/certificate-maker.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { textOrFile } from './shared/acl-flags.ts'
import { requestAdmission } from './shared/admission-request.ts'
import { hostFlags, hostOf, saveHostSecurity, withDataDirectory } from './shared/host-security.ts'

export const secureJoin = defineCommand({
  usage: 'secure join -data-dir=<path> [options] ADDRESS TOKEN',
  help: `ADDRESS is the address of a server in the cluster. TOKEN is the join token from "registry secure join-token".
To hide the token from other users of this host, use @FILE to read it from a file, or "-" to read it from standard
input. The token is sent only after the server has proved that it belongs to the cluster.

    $ registry secure join -data-dir=/var/lib/rollcall 10.0.0.1 @token

You can also use this command to rejoin a host whose certificate expired while the host was down.`,
  offline: true,
  flags: hostFlags,
  async run({ args, flags, readBytes, out }) {
    const [address, given, ...rest] = args
    const errors = rest.map((word) => `unexpected argument "${word}"`)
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
      out(`${node} can now join the cluster as a ${role}. Start the agent with:`)
      out(`  registry agent${server} -node=${node} -data-dir=${dataDir} -retry-join=${address.replace(/:\d+$/, '')}`)
      return 0
    })
  },
})
