/** The flags that say what a token or a role is made of: policies, roles and identities. */
import type {
  AclGrantsShape,
  AclLink,
  AclTokenRequest,
  NodeIdentityShape,
  ServiceIdentityShape,
} from '../../../api/acl-shapes.ts'
import { CommandFailed, during, type Invocation } from '../../command.ts'
import type { Flag } from '../../flags.ts'
import { policyId, roleId } from './acl-names.ts'

const more = 'May be given several times.'

export const grantFlags: readonly Flag[] = [
  { name: 'policy-id', takes: 'value', value: 'id', help: `A policy; a unique beginning is enough. ${more}` },
  { name: 'policy-name', takes: 'value', value: 'name', help: `A policy. ${more}` },
  {
    name: 'service-identity',
    takes: 'value',
    value: 'service[:dc1,dc2]',
    help: `What an instance of this service needs: to register it, and to find others. ${more}`,
  },
  {
    name: 'node-identity',
    takes: 'value',
    value: 'node:datacenter',
    help: `What the agent of this node needs. ${more}`,
  },
]

export const roleFlags: readonly Flag[] = [
  { name: 'role-id', takes: 'value', value: 'id', help: `A role; a unique beginning is enough. ${more}` },
  { name: 'role-name', takes: 'value', value: 'name', help: `A role. ${more}` },
]

/** As in newer Consuls: what is given is added to what the token has. */
export const appendFlags: readonly Flag[] = [...grantFlags, ...roleFlags].map((flag) => ({
  ...flag,
  name: `append-${flag.name}`,
  help: `As -${flag.name}, and the token keeps what it has of the kind.`,
}))

/** Names are resolved by the servers. */
export interface Grants {
  Policies: AclLink[]
  Roles: AclLink[]
  ServiceIdentities: ServiceIdentityShape[]
  NodeIdentities: NodeIdentityShape[]
}

/** @param variant `append-` for `-append-policy-name` @throws CommandFailed in Consul's words */
export async function givenGrants(call: Invocation, variant: '' | 'append-' = ''): Promise<Grants> {
  const { client, allValues } = call
  const given = (flag: string) => allValues(`${variant}${flag}`)
  const links = async (kind: 'policy' | 'role', idOf: typeof policyId): Promise<AclLink[]> => {
    const found = given(`${kind}-name`).map((Name): AclLink => ({ Name }))
    for (const prefix of given(`${kind}-id`)) {
      found.push({ ID: await during(`Error resolving ${kind} ID ${prefix}`, idOf(client.acl, prefix)) })
    }
    return found
  }
  return {
    ServiceIdentities: given('service-identity').map(serviceIdentity),
    NodeIdentities: given('node-identity').map(nodeIdentity),
    Policies: await links('policy', policyId),
    Roles: await links('role', roleId),
  }
}

export const isWithoutGrants = (grants: Grants): boolean => Object.values(grants).every((list) => list.length === 0)

function serviceIdentity(text: string): ServiceIdentityShape {
  const [ServiceName = '', datacenters, ...rest] = text.split(':')
  const Datacenters = datacenters?.split(',')
  if (rest.length > 0 || Datacenters?.includes('')) throw malformed('service-identity', text)
  return { ServiceName, ...(Datacenters === undefined ? {} : { Datacenters }) }
}

function nodeIdentity(text: string): NodeIdentityShape {
  const [NodeName = '', Datacenter, ...rest] = text.split(':')
  if (Datacenter === undefined || rest.length > 0) throw malformed('node-identity', text)
  return { NodeName, Datacenter }
}

function malformed(flag: string, text: string): CommandFailed {
  const form = grantFlags.find(({ name }) => name === flag)?.value
  return new CommandFailed(`Malformed -${flag} argument: "${text}"; expected ${form}`)
}

/** What a token or role has, and what is added. Another identity of the same service replaces the first. */
export function mergedGrants(has: AclGrantsShape & Pick<AclTokenRequest, 'Roles'>, added: Grants): Grants {
  const links = (old: readonly AclLink[] | null = [], fresh: readonly AclLink[]) => {
    const isKnown = ({ ID, Name }: AclLink) => (old ?? []).some((link) => (ID ? link.ID === ID : link.Name === Name))
    return [...(old ?? []), ...fresh.filter((link) => !isKnown(link))]
  }
  const services = new Map(
    [...(has.ServiceIdentities ?? []), ...added.ServiceIdentities].map((each) => [each.ServiceName, each]),
  )
  const nodes = new Map(
    [...(has.NodeIdentities ?? []), ...added.NodeIdentities].map((each) => [
      `${each.NodeName}:${each.Datacenter}`,
      each,
    ]),
  )
  return {
    Policies: links(has.Policies, added.Policies),
    Roles: links(has.Roles, added.Roles),
    ServiceIdentities: [...services.values()],
    NodeIdentities: [...nodes.values()],
  }
}
