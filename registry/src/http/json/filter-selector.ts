/** The fields that a `?filter` can select in each answer. */
import type { FilterSchema } from '../../formats/filter-comparison.ts'

export type { FilterSchema }

const texts = { map: 'text' } as const
const address = { map: { fields: { Address: 'text', Port: 'whole' } } } as const
const ports = { list: { fields: { Name: 'text', Port: 'whole', Default: 'flag' } } } as const
const locality = { fields: { Region: 'text', Zone: 'text' } } as const
const weights = { fields: { Passing: 'whole', Warning: 'whole' } } as const

const meshGateway = { fields: { Mode: 'text' } } as const
const upstream = {
  fields: {
    DestinationType: 'text',
    DestinationNamespace: 'text',
    DestinationName: 'text',
    Datacenter: 'text',
    LocalBindAddress: 'text',
    LocalBindPort: 'whole',
    MeshGateway: meshGateway,
  },
} as const
const exposedPath = {
  fields: { ListenerPort: 'whole', Path: 'text', LocalPathPort: 'whole', Protocol: 'text', ParsedFromCheck: 'flag' },
} as const
const proxy = {
  fields: {
    DestinationServiceName: 'text',
    DestinationServiceID: 'text',
    LocalServiceAddress: 'text',
    LocalServicePort: 'whole',
    Upstreams: { list: upstream },
    MeshGateway: meshGateway,
    Expose: { fields: { Checks: 'flag', Paths: { list: exposedPath } } },
  },
} as const
const connect = { fields: { Native: 'flag' } } as const

/** Rows of catalog/nodes. */
export const nodeSchema: FilterSchema = {
  fields: { ID: 'text', Node: 'text', Address: 'text', Datacenter: 'text', TaggedAddresses: texts, Meta: texts },
}

/** Rows of catalog/service. */
export const serviceNodeSchema: FilterSchema = {
  fields: {
    ID: 'text',
    Node: 'text',
    Address: 'text',
    Datacenter: 'text',
    TaggedAddresses: texts,
    NodeMeta: texts,
    ServiceKind: 'text',
    ServiceID: 'text',
    ServiceName: 'text',
    ServiceTags: 'texts',
    ServiceAddress: 'text',
    ServiceTaggedAddresses: address,
    ServiceWeights: weights,
    ServiceMeta: texts,
    ServicePort: 'whole',
    ServicePorts: ports,
    ServiceSocketPath: 'text',
    ServiceLocality: locality,
    ServiceEnableTagOverride: 'flag',
    ServiceProxy: proxy,
    ServiceConnect: connect,
  },
}

/** Services of catalog/node and agent/services. */
export const serviceSchema: FilterSchema = {
  fields: {
    ID: 'text',
    Service: 'text',
    Kind: 'text',
    Tags: 'texts',
    Address: 'text',
    TaggedAddresses: address,
    Meta: texts,
    Port: 'whole',
    Ports: ports,
    SocketPath: 'text',
    Locality: locality,
    Weights: weights,
    EnableTagOverride: 'flag',
    Proxy: proxy,
    Connect: connect,
  },
}

/** Checks of health/node, health/checks, health/state and agent/checks. */
export const checkSchema: FilterSchema = {
  fields: {
    Node: 'text',
    CheckID: 'text',
    Name: 'text',
    Status: 'text',
    Notes: 'text',
    Output: 'text',
    ServiceID: 'text',
    ServiceName: 'text',
    ServiceTags: 'texts',
    Type: 'text',
    Interval: 'text',
    Timeout: 'text',
    ExposedPort: 'whole',
  },
}

/** Rows of health/service. */
export const checkServiceNodeSchema: FilterSchema = {
  fields: { Node: nodeSchema, Service: serviceSchema, Checks: { list: checkSchema } },
}

/** Members of agent/members, which later versions of Consul can filter. */
export const memberSchema: FilterSchema = {
  fields: {
    Name: 'text',
    Addr: 'text',
    Port: 'whole',
    Tags: texts,
    Status: 'whole',
    ProtocolMin: 'whole',
    ProtocolMax: 'whole',
    ProtocolCur: 'whole',
    DelegateMin: 'whole',
    DelegateMax: 'whole',
    DelegateCur: 'whole',
  },
}
