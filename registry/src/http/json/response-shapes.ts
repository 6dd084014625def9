/**
 * Nodes, services, checks and members in Consul's spelling and field order. Consul's use of null, `{}`, `[]` and absent
 * fields differs between endpoints, and clients in strictly typed languages depend on it: each shape follows recorded
 * answers of Consul 1.8, with fields of later versions added.
 */
import type { LocalCheck } from '../../agent/agent-api.ts'
import { consulPort } from '../../api/port-names.ts'
import { sorted } from '../../formats/encode-json.ts'
import type {
  Check,
  Instance,
  Member,
  MemberStatus,
  Node,
  Service,
  ServiceAddress,
  ServiceDefinition,
} from '../../model.ts'
import type { Location } from '../../store/view.ts'

// There is no service mesh; these empty fields are part of the shape.
const proxy = { MeshGateway: {}, Expose: {} }
const connect = {}

/** catalog/nodes, and `Node` in catalog/node and health/service. */
export function consulNode(node: Node) {
  return {
    ID: node.id,
    Node: node.name,
    Address: node.address,
    Datacenter: node.datacenter,
    TaggedAddresses: orNull(node.taggedAddresses),
    Meta: orNull(node.meta),
    CreateIndex: node.createIndex,
    ModifyIndex: node.modifyIndex,
  }
}

/** A service under its node: catalog/node, catalog/node-services, health/service. */
export function nodeService(service: Service) {
  return {
    ID: service.id,
    Service: service.name,
    Tags: service.tags,
    Address: service.address,
    ...taggedAddresses('TaggedAddresses', service.taggedAddresses),
    Meta: orNull(service.meta),
    Port: service.port,
    ...optionalFields(service),
    Weights: consulWeights(service),
    EnableTagOverride: service.enableTagOverride,
    Proxy: proxy,
    Connect: connect,
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  }
}

/** catalog/service: node and service in one row. */
export function serviceNode({ node, service }: Location) {
  return {
    ID: node.id,
    Node: node.name,
    Address: node.address,
    Datacenter: node.datacenter,
    TaggedAddresses: orNull(node.taggedAddresses),
    NodeMeta: orNull(node.meta),
    ServiceKind: '',
    ServiceID: service.id,
    ServiceName: service.name,
    ServiceTags: service.tags,
    ServiceAddress: service.address,
    ...taggedAddresses('ServiceTaggedAddresses', service.taggedAddresses),
    ServiceWeights: consulWeights(service),
    ServiceMeta: sorted(service.meta ?? {}),
    ServicePort: service.port,
    ServiceSocketPath: service.socketPath ?? '',
    ...(service.ports && { ServicePorts: service.ports.map(consulPort) }),
    ...(service.locality && { ServiceLocality: consulLocality(service.locality) }),
    ServiceEnableTagOverride: service.enableTagOverride,
    ServiceProxy: proxy,
    ServiceConnect: connect,
    CreateIndex: service.createIndex,
    ModifyIndex: service.modifyIndex,
  }
}

/** A check in the catalog. */
export function consulCheck(check: Check) {
  return {
    Node: check.node,
    CheckID: check.id,
    Name: check.name,
    Status: check.status,
    Notes: check.notes,
    Output: check.output,
    ServiceID: check.serviceId,
    ServiceName: check.serviceName,
    ServiceTags: check.serviceTags,
    Type: check.type,
    Interval: check.interval ?? '',
    Timeout: check.timeout ?? '',
    ExposedPort: 0,
    Definition: check.definition,
    CreateIndex: check.createIndex,
    ModifyIndex: check.modifyIndex,
  }
}

/** health/service: an instance with all checks that decide whether it is healthy. */
export function checkServiceNode({ node, service, checks }: Instance) {
  return { Node: consulNode(node), Service: nodeService(service), Checks: checks.map(consulCheck) }
}

/** A service as its agent lists it, without the fields of the catalog. */
export function agentService(service: ServiceDefinition, datacenter: string) {
  return {
    ID: service.id,
    Service: service.name,
    Tags: service.tags,
    Meta: sorted(service.meta ?? {}),
    Port: service.port,
    Address: service.address,
    ...optionalFields(service),
    ...taggedAddresses('TaggedAddresses', service.taggedAddresses),
    Weights: consulWeights(service),
    EnableTagOverride: service.enableTagOverride,
    Datacenter: datacenter,
  }
}

/** A check as its agent lists it. `service` is the one that it belongs to, if any. */
export function agentCheck(node: string, { result }: LocalCheck, service: ServiceDefinition | undefined) {
  const [serviceName, serviceTags] = [service?.name ?? '', service?.tags ?? []]
  return consulCheck({ ...result, node, serviceName, serviceTags, definition: {}, createIndex: 0, modifyIndex: 0 })
}

/** Serf's status codes. Serf does not show suspicion, so a suspect member is alive. */
const memberStatus: Readonly<Record<MemberStatus, number>> = { alive: 1, suspect: 1, leaving: 2, left: 3, failed: 4 }

export function consulMember(member: Member) {
  return {
    Name: member.name,
    Addr: member.address.host,
    Port: member.address.port,
    Tags: sorted(consulTags(member.tags)),
    Status: memberStatus[member.status],
    // The versions that Consul 1.8 agents report; clients show them, and nothing depends on them.
    ProtocolMin: 1,
    ProtocolMax: 5,
    ProtocolCur: 2,
    DelegateMin: 2,
    DelegateMax: 5,
    DelegateCur: 4,
  }
}

/**
 * `bootstrap` marks a server that expects no others; `ft_fs` that it supports federation states, as 1.8 does.
 * Our own tags are at `/v1/rollcall/levels`. Only a witness, which Consul lacks, has a further tag.
 */
function consulTags({ rollcall, level, cluster, witness, ...tags }: Member['tags']): Member['tags'] {
  if (tags.role !== 'consul') return tags
  const { expect, ...others } = tags
  const size = expect === '1' ? { bootstrap: '1' } : expect !== undefined && { expect }
  return { ...others, ft_fs: '1', ...size, ...(witness === '1' && { witness }) }
}

function consulWeights({ weights }: ServiceDefinition) {
  return { Passing: weights.passing, Warning: weights.warning }
}

/** Fields that are absent without a value. */
function optionalFields({ ports, socketPath, locality }: ServiceDefinition) {
  if (!ports && !socketPath && !locality) return undefined
  return {
    ...(ports && { Ports: ports.map(consulPort) }),
    ...(socketPath && { SocketPath: socketPath }),
    ...(locality && { Locality: consulLocality(locality) }),
  }
}

const consulLocality = ({ region, zone }: ServiceDefinition['locality'] & {}) => ({ Region: region, Zone: zone })

function orNull(map: Readonly<Record<string, string>> | null): Record<string, string> | null {
  return map === null ? null : sorted(map)
}

/** The field is absent when there are no addresses. */
function taggedAddresses(name: string, addresses: Readonly<Record<string, ServiceAddress>> | null) {
  const entries = Object.entries(addresses ?? {})
  if (entries.length === 0) return undefined
  const shaped = entries.map(([tag, { address, port }]) => [tag, { Address: address, Port: port }] as const)
  return { [name]: sorted(Object.fromEntries(shaped)) }
}
