/** Reads the owners of the services with failover, and their takeovers, from the keys that the hosts write. */
import type { DeploymentShape } from '../api/deployments.ts'
import { shownReason } from '../api/deployments.ts'
import { dataUnit, lossText, type Ownership, ownershipPrefix, parseOwnership } from '../api/ownership.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import type { DeploymentRow } from './deployments.ts'
import type { KeyReads } from './view.ts'

const decoder = new TextDecoder()

/** By `PROJECT/UNIT`. */
export function readOwnerships(view: KeyReads): Map<string, Ownership> {
  const entries = view.kvWithPrefix(ownershipPrefix).value.flatMap(({ key, value }): [string, Ownership][] => {
    const [name, ownership] = [key.slice(ownershipPrefix.length), parseOwnership(decoder.decode(value))]
    return ownership && /^[a-z0-9][\w-]{0,199}\/[\w.-]{1,200}$/.test(name) ? [[name, ownership]] : []
  })
  return new Map(entries)
}

/** Each takeover as an entry of its project's history. */
export function takeoverRows(view: KeyReads): DeploymentRow[] {
  return [...readOwnerships(view)].flatMap(([name, { takeovers, members }]) => {
    const [Project = '', unit = ''] = name.split('/')
    const services = members?.map((each) => shownReason(each)) ?? (unit === dataUnit ? [] : [unit])
    const on = (host: string) => [{ Image: '', ImageID: '', Hosts: [shownReason(host)] }]
    return takeovers.map((takeover) => {
      const { from, to, at, index } = takeover
      const deployment: DeploymentShape = {
        Project,
        Action: 'failover',
        By: '',
        StartedAt: rfc3339Time(at),
        EndedAt: rfc3339Time(at),
        Result: 'succeeded',
        Reason: lossText(takeover),
        Changes: services.map((Service) => ({ Service, Before: on(from), After: on(to), Attempted: [] })),
      }
      return { index, at, deployment }
    })
  })
}
