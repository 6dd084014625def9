/**
 * Begins a rotation of the cluster's secrets, and as the leader drives it (`store/secret-rotation.ts`). The leader keeps nothing in
 * memory: the phase is in the state, and each member announces how far it has followed (`rotation-steps.ts`). Each host follows
 * by renewing its identity (`security-setup.ts`).
 *
 * A rotation locks out a former host's disk. It does not stop an intruder who uses the old secrets to pose as a member meanwhile.
 */
import type { AclToken, AclView } from '../../acl/model.ts'
import type { RotationStatus } from '../../api/plugin/rotation.ts'
import { Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Index, Millis } from '../../model.ts'
import { securityStages } from '../../store/cluster-security.ts'
import { nextPhases, type Rotation, type RotationCommand, rotationFormat } from '../../store/secret-rotation.ts'
import type { StoreView } from '../../store/view.ts'
import type { FormatVersionsApi, RotationApi } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Pools } from '../members/pools.ts'
import type { Forward } from '../rpc/forward.ts'
import type { Replication } from '../rpc/replication.ts'
import { hostOf } from './host-tokens.ts'
import type { CertificateMaker } from './identity-grants.ts'
import { rotationStatus } from './rotation-steps.ts'
import type { RaftServers, SecretHolders } from './secret-holders.ts'

interface SecretRotationOptions {
  io: Io
  deadlines: Pick<Deadlines, 'until'>
  store: StoreView
  forward: Forward
  replication: Pick<Replication, 'cluster'>
  pools: Pick<Pools, 'members'>
  levels: FormatVersionsApi
  certificates: CertificateMaker
  holders: SecretHolders
  replica: RaftServers | undefined
  /** Has the leader write the command. */
  write(command: RotationCommand): Promise<unknown>
}

/** How long the beginning of a rotation waits for the leader to complete a server's removal. */
const removalTimeout: Millis = 5_000
const removalPause: Millis = 100

export class SecretRotation implements RotationApi {
  readonly #options: SecretRotationOptions
  /** The index of access control when it last had no token from before `tokensSince`. */
  #checked: { aclIndex: Index; tokensSince: Millis } | undefined

  constructor(options: SecretRotationOptions) {
    this.#options = options
  }

  async status(): Promise<RotationStatus> {
    await this.#options.forward.waitUntilFresh(false)
    return this.#status()
  }

  async begin(): Promise<void> {
    const { store, forward, levels } = this.#options
    await forward.waitUntilFresh(false)
    const { stage = 0, target = 0 } = store.security.security ?? {}
    if (stage < Math.max(target, securityStages.incoming)) {
      throw new Refused('this cluster is not secured yet, so it has no secrets to rotate; run "registry secure" first')
    }
    if (store.level < rotationFormat) await levels.raise().catch(explainLevel)
    if (store.level < rotationFormat) {
      const reason = `a rotation needs data format level ${rotationFormat}, but the cluster is at level ${store.level}`
      throw new Refused(`${reason}; run "registry operator levels" to see what prevents raising it`)
    }
    await forward.requestChange('rotate', {}, () => this.beginAsLeader())
  }

  async retire(): Promise<void> {
    const { Number: number, Phase: phase, Waiting: waiting } = await this.status()
    if (number === 0) throw new Refused('no rotation has begun, so no secrets can be retired; begin a rotation first')
    if (phase === 'retiring' || phase === 'idle') return
    if (phase !== 'switched' || waiting.length > 0) {
      const reasons = waiting.map(({ Node, Reason }) => `; ${Node} ${Reason}`).join('')
      throw new Refused(`the old secrets cannot be retired until every host has switched to the new ones${reasons}`)
    }
    await this.#options.write({ type: 'security.advanceRotation', number, phase: 'retiring' })
  }

  /** Does nothing while a rotation is running. @throws Refused, NotLeader */
  async beginAsLeader(): Promise<true> {
    const { io, store, forward, replication, certificates, holders } = this.#options
    await forward.readIndexAsLeader(false)
    const { Number: latest, Phase: phase } = await this.status()
    if (phase !== 'idle' || store.level < rotationFormat) return true
    const number = latest + 1
    const next = {
      authority: await certificates.newAuthority(authorityName(number, replication.cluster)),
      gossipKey: Buffer.from(io.cipher.randomBytes(32)).toString('base64'),
    }
    await this.#awaitRemovals()
    // A server that was removed just before counts as lost before this rotation.
    await holders.recordRemovals()
    await forward.proposeOwn({ type: 'security.beginRotation', number, next, members: holders.members() })
    io.log('info', 'security', "began a rotation of the cluster's secrets", { number })
    return true
  }

  /** As the leader: does what is due. */
  async lead(): Promise<void> {
    const { io, store, forward } = this.#options
    const rotation = store.security.security?.rotation
    if (rotation === undefined) return
    const { number, phase: present } = rotation
    // Also after the end: restoring an older archive brings the old tokens back.
    if (present === 'retiring' || present === 'idle') await this.#deleteOldTokens(rotation)
    const phase = nextPhases[present]
    const status = this.#status()
    if (phase === undefined || present === 'switched' || status.Phase !== present || status.Waiting.length > 0) return
    await forward.proposeOwn({
      type: 'security.advanceRotation',
      number,
      phase,
      ...(phase === 'switching' && { tokensSince: this.#timeAfterAllTokens() }),
    })
    io.log('info', 'security', 'all agents have followed the rotation; starting its next phase', { number, phase })
  }

  #status(): RotationStatus {
    const { store, pools } = this.#options
    return rotationStatus(store.security.security, pools.members('lan'))
  }

  /** The new secrets go into the log, which a removed server still receives for a moment. @throws Refused */
  async #awaitRemovals(): Promise<void> {
    const { io, deadlines, holders, replica } = this.#options
    const until = io.clock.now() + removalTimeout
    for (;;) {
      const memberIds = new Set(holders.members().map(({ id }) => id))
      const outsider = replica?.status.configuration.servers.find(({ id }) => !memberIds.has(id))
      if (outsider === undefined && !replica?.hasRemovedFollowers) return
      if (io.clock.now() >= until) {
        throw new Refused(
          outsider === undefined
            ? 'a server is still being removed, and would receive the new secrets; try again in a moment'
            : `server ${outsider.address} is not a cluster member, but would receive the new secrets; start it, or remove it with "registry operator raft remove-peer"`,
        )
      }
      await deadlines.until(io.clock.now() + removalPause)
    }
  }

  /** The clock of an earlier leader may have been ahead. */
  #timeAfterAllTokens(): Millis {
    const { io, store } = this.#options
    return hostTokens(store.acl).reduce((time, { created }) => Math.max(time, created + 1), Math.round(io.clock.wall()))
  }

  async #deleteOldTokens({ tokensSince }: Rotation): Promise<void> {
    const { store, forward } = this.#options
    const aclIndex = store.acl.index
    if (this.#checked?.aclIndex === aclIndex && this.#checked.tokensSince === tokensSince) return
    const old = hostTokens(store.acl).filter(({ created }) => created < tokensSince)
    await Promise.all(old.map(({ accessor }) => forward.proposeOwn({ type: 'acl.token.delete', accessor })))
    this.#checked = { aclIndex, tokensSince }
  }
}

const hostTokens = (acl: AclView): AclToken[] => acl.tokens().filter((token) => hostOf(token, acl) !== undefined)

/** Names the cluster, so that a host that has missed the rotation can recognize its own cluster when it joins again. */
const authorityName = (number: number, cluster: string): string => `Rollcall CA ${number + 1} of ${cluster}`

function explainLevel(cause: Error): never {
  if (!(cause instanceof Refused)) throw cause
  throw new Refused(`a rotation needs data format level ${rotationFormat}, but ${cause.message}`, { cause })
}
