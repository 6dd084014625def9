/** Decides which container serves the addresses of a container whose host is unavailable. Pure. */
import type { Replica } from 'registry/replicas'
import type { NetworkEndpoint } from 'registry/spanning-networks'
import type { Forward } from '../spanning/forwards.ts'
import type { OutageStage } from './outage.ts'

/** The containers of one host in one network. `removed`: the host has failed, and was then abandoned or removed from the cluster. */
interface HostPart {
  endpoints: readonly NetworkEndpoint[]
  replicas: readonly Replica[]
  stage?: OutageStage | 'removed' | undefined
}

/** For a container whose service also runs on an available host. */
export interface Detour {
  address: string
  /** The addresses that the container has inherited. */
  inherited: string[]
  /** Undefined if the container has an identity. */
  target: string | undefined
  /** The local replicas of the same service. They mean exactly this container, so they are never redirected. */
  peers: string[]
  stage: NonNullable<HostPart['stage']>
}

type RunningReplica = NetworkEndpoint & Replica & Pick<HostPart, 'stage'> & { isLocal: boolean }

export function detoursOf(local: HostPart, remotes: readonly HostPart[], forwards: readonly Forward[]): Detour[] {
  if (remotes.every(({ stage }) => stage === undefined)) return []
  const all = [local, ...remotes].flatMap(({ endpoints, replicas, stage }, at) =>
    endpoints.flatMap((endpoint): RunningReplica[] => {
      const replica = replicas.find(({ id }) => id === endpoint.id)
      return replica && endpoint.address !== '' ? [{ ...endpoint, ...replica, stage, isLocal: at === 0 }] : []
    }),
  )
  const services = Map.groupBy(all, ({ project, service }) => `${project} ${service}`)
  return [...services.values()].flatMap((replicas) => {
    const available = replicas.filter(isAvailable)
    const peers = replicas.flatMap(({ isLocal, address }) => (isLocal ? address : []))
    return replicas.flatMap((replica, at): Detour[] => {
      const { address, stage } = replica
      if (stage === undefined || isAvailable(replica) || available.length === 0) return []
      // A successor has the address already.
      if (forwards.some((each) => each.address === address)) return []
      const inherited = forwards.flatMap((each) => (each.target === address ? each.address : []))
      return [{ address, inherited, target: targetOf(replica, available, at), peers, stage }]
    })
  })
}

const isAvailable = ({ isReady, isWithdrawn, stage }: RunningReplica): boolean =>
  isReady && !isWithdrawn && (stage === undefined || stage === 'recovering')

/** @param position spreads the replicas of the unavailable host over the targets */
function targetOf(replica: RunningReplica, available: readonly RunningReplica[], position: number): string | undefined {
  // While the host may return, a container of the same name could be a second copy.
  const successor = available.find(({ name }) => replica.stage === 'removed' && name === replica.name)
  if (successor !== undefined || !replica.isInterchangeable) return successor?.address
  const equals = available.filter(({ isInterchangeable }) => isInterchangeable)
  const nearest = equals.some(({ isLocal }) => isLocal) ? equals.filter(({ isLocal }) => isLocal) : equals
  return nearest[position % nearest.length]?.address
}
