/** Instances as `/v1/health/service` has them. */
import type { ServiceEntryShape } from '../../../api/shapes.ts'
import type { Client } from '../../../client/client.ts'
import type { ReasonedInstance } from '../../../dns/instance-reasons.ts'
import { serfHealthId } from '../../../model.ts'
import { oneLine } from '../../../one-line.ts'
import { namedPort } from '../../../port-names.ts'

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

/**
 * Hosts whose agent is well in the catalog, and is no live member: those of a restored snapshot, and those that stay off after a power cut.
 * None for another datacenter, whose members the agent does not know.
 */
export async function abandonedHosts(client: Client, entries: readonly ServiceEntryShape[]): Promise<Set<string>> {
  const nodes = entries
    .filter(({ Checks }) => Checks.some(({ CheckID, Status }) => CheckID === serfHealthId && Status === 'passing'))
    .map(({ Node }) => Node)
  if (nodes.length === 0) return new Set()
  const members = (await client.agent.members().catch(() => undefined))?.value ?? []
  const live = new Set(members.filter(({ Status }) => Status === alive).map(({ Name }) => Name.toLowerCase()))
  const abandoned = nodes.filter(
    ({ Node, Datacenter }) => Datacenter === members[0]?.Tags.dc && !live.has(Node.toLowerCase()),
  )
  return new Set(abandoned.map(({ Node }) => Node))
}

export const abandonedText = (host: string): string =>
  `${oneLine(host)} has no agent in this cluster now, so nobody checks its instances. They leave DNS within minutes.`
