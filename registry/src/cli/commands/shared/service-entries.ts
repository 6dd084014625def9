/** Instances as `/v1/health/service` has them. */
import { unconfirmedTag } from '../../../agent/local/container-guard.ts'
import { namedPort } from '../../../api/port-names.ts'
import type { ServiceEntryShape } from '../../../api/shapes.ts'
import type { Client } from '../../../client/client.ts'
import type { ReasonedInstance } from '../../../dns/explain/instance-reasons.ts'
import { serfHealthId } from '../../../model.ts'

export function reasonedInstance({ Node, Service, Checks }: ServiceEntryShape): ReasonedInstance {
  return {
    node: { name: Node.Node, address: Node.Address },
    service: {
      id: Service.ID,
      address: Service.Address,
      port: Service.Port,
      tags: Service.Tags ?? [],
      ...(Service.Ports && { ports: Service.Ports.map(namedPort) }),
    },
    checks: Checks.map((check) => ({
      id: check.CheckID,
      status: check.Status,
      output: check.Output,
      notes: check.Notes,
      serviceId: check.ServiceID,
      node: check.Node,
    })),
  }
}

const alive = 1

/** Hosts that are healthy in the catalog, but not by gossip. */
export interface DoubtfulHosts {
  /** Hosts whose agent is no live member: from a restored snapshot, or still off after a power cut. */
  abandoned: ReadonlySet<string>
  /** Hosts whose agent has restarted, so their containers may be outdated (`agent/local/container-guard.ts`). */
  unconfirmed: ReadonlySet<string>
}

/** None for another datacenter, whose members the agent does not know. */
export async function doubtfulHosts(client: Client, entries: readonly ServiceEntryShape[]): Promise<DoubtfulHosts> {
  const nodes = entries
    .filter(({ Checks }) => Checks.some(({ CheckID, Status }) => CheckID === serfHealthId && Status === 'passing'))
    .map(({ Node }) => Node)
  const hosts = { abandoned: new Set<string>(), unconfirmed: new Set<string>() }
  if (nodes.length === 0) return hosts
  const members = (await client.agent.members().catch(() => undefined))?.value ?? []
  const live = new Map(members.filter(({ Status }) => Status === alive).map((each) => [each.Name.toLowerCase(), each]))
  for (const { Node, Datacenter } of nodes) {
    if (Datacenter !== members[0]?.Tags.dc) continue
    const member = live.get(Node.toLowerCase())
    if (member === undefined) hosts.abandoned.add(Node)
    else if (unconfirmedTag in member.Tags) hosts.unconfirmed.add(Node)
  }
  return hosts
}

export const abandonedText = (host: string): string =>
  `${host} has no running agent in this cluster, so its instances are not health-checked. They will be removed from DNS within minutes.`
