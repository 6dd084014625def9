/**
 * Traefik reads its token only when it starts, and a restart fails requests. Traefik therefore gets a secret that outlasts this host's
 * tokens. Only this agent knows the secret, and takes it for the host's present read-only token. The cluster's state never has the
 * secret, so no other host's disk has it.
 */
import { newSecret } from '../../acl/secret-hash.ts'
import type { Io } from '../../io/io.ts'
import { hostTokenFile } from '../security/host-tokens.ts'
import { writeFileAtomically } from '../storage/json-file.ts'
import type { AgentTokens } from './agent-tokens.ts'

type TokenIo = Pick<Io, 'disk' | 'cipher' | 'log'>

/** The files of a host's tokens are written before the agent uses its own new token. */
export async function followProxyToken(io: TokenIo, tokens: AgentTokens): Promise<void> {
  const warn = (error: Error): void => io.log('warn', 'security', `cannot prepare Traefik's token: ${error.message}`)
  let loading = load(io, tokens).catch(warn)
  let { hostToken } = tokens
  tokens.subscribe(() => {
    if (tokens.hostToken === hostToken) return
    hostToken = tokens.hostToken
    loading = loading.then(() => load(io, tokens)).catch(warn)
  })
  await loading
}

async function load({ disk, cipher }: TokenIo, tokens: AgentTokens): Promise<void> {
  const read = async (name: string): Promise<string> =>
    new TextDecoder().decode(await disk.read(hostTokenFile(name))).trim()
  const target = await read('distributed_client')
  if (target === '') return
  const saved = await read('proxy')
  const secret = saved || newSecret(cipher.randomBytes)
  tokens.useAlias({ secret, target })
  if (saved === '') await writeFileAtomically(disk, hostTokenFile('proxy'), `${secret}\n`)
}
