/**
 * Lets a server change the tokens of people (`api/plugin/people.ts`) for whoever has the server's own agent token. Only root and
 * Docker's users can read that token, and they can read all secrets in the server's data directory anyway. So the token gains nothing,
 * and `docker rollcall connect` needs no management token.
 */
import type { AclToken, AclView } from '../../acl/model.ts'
import { type Person, personOf } from '../../api/plugin/people.ts'
import { BadRequest, Refused } from '../../errors.ts'
import type { PeerProof } from '../../io/io.ts'
import type { AclCommand } from '../../store/acl/acl-commands.ts'
import type { AgentApi, TokenAccess } from '../agent-api.ts'
import type { Forward } from '../rpc/forward.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { hostOf } from './host-tokens.ts'

interface ServerWritesOptions {
  rpc: Pick<RpcChannel, 'register'>
  forward: Pick<Forward, 'requestProposal' | 'proposeOwn' | 'waitUntilFresh'>
  datacenter: string
  server: boolean
}

const commandTypes: readonly string[] = ['acl.token.set', 'acl.token.delete', 'acl.policy.set']

/** The leader accepts these writes on the strength of a server's certificate, and checks no token. */
export class ServerAclWrites {
  readonly #options: ServerWritesOptions

  constructor(options: ServerWritesOptions) {
    this.#options = options
    if (options.server) options.rpc.register('acl.asServer', (body, proof) => this.#receive(body, proof))
  }

  /** Resolves when this server's store has the change. @throws as `Forward.write` */
  async write(command: AclCommand): Promise<void> {
    const { forward } = this.#options
    await forward.requestProposal('acl.asServer', command, (numbered) => this.#propose(numbered))
    await forward.waitUntilFresh(false)
  }

  async #receive(body: unknown, proof: PeerProof | undefined): Promise<true> {
    if (proof?.role !== 'server' || proof.datacenter !== this.#options.datacenter)
      throw new Refused("this request needs a server's certificate; use the management token instead")
    const { command } = parseFields<{ command: object }>(body, { command: 'object' })
    return this.#propose(command as AclCommand)
  }

  async #propose(command: AclCommand): Promise<true> {
    if (!commandTypes.includes(command.type)) throw new BadRequest('expected a change of a token or a policy')
    const { result } = await this.#options.forward.proposeOwn(command)
    if ('error' in result) throw new Refused(result.error)
    return true
  }
}

/** Whether this agent is a server, and the request has its agent token. The host's other tokens have no node identity. */
export function isOwnServerToken(
  { identity, view }: Pick<AgentApi, 'identity' | 'view'>,
  { accessor, origin }: TokenAccess,
): boolean {
  const token = view.acl.token(accessor)
  if (!identity.server || origin !== 'request' || !token?.nodeIdentities.length) return false
  return hostOf(token, view.acl)?.toLowerCase() === identity.name.toLowerCase()
}

/** Undefined for a token that Rollcall has not made for a person. */
export function personWith(token: AclToken | undefined, acl: Pick<AclView, 'policy'>): Person | undefined {
  if (token === undefined) return undefined
  return personOf(
    token.description,
    token.policies.map((id) => acl.policy(id)?.name),
  )
}
