/** The flags that say what a token or a role is made of: policies, roles, identities and templated policies. */
import type {
  AclGrantsShape,
  AclLink,
  AclTokenRequest,
  NodeIdentityShape,
  ServiceIdentityShape,
  TemplatedPolicyShape,
} from '../../../api/acl-shapes.ts'
import type { Flag } from '../../../formats/flags.ts'
import { CommandFailed, during, type Invocation } from '../../command.ts'
import { policyId, roleId } from './acl-names.ts'

const more = 'May be given several times.'

const kindFlags: readonly Flag[] = [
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
  {
    name: 'templated-policy',
    takes: 'value',
    value: 'name',
    help: `The rules of a template, such as builtin/dns; see "acl templated-policy list". ${more}`,
  },
]

export const variableFlag: Flag = {
  name: 'var',
  takes: 'value',
  value: 'name:value',
  help: 'The variable of the templated policy, as in name:web.',
}

export const grantFlags: readonly Flag[] = [...kindFlags, variableFlag]

/** A flag of commands that change a token or a role. */
export const replaceTemplateFlag: Flag = {
  name: 'replace-templated-policy',
  takes: 'value',
  value: 'name',
  help: `As -templated-policy, in place of the templated policies that it has. ${more}`,
}

export const roleFlags: readonly Flag[] = [
  { name: 'role-id', takes: 'value', value: 'id', help: `A role; a unique beginning is enough. ${more}` },
  { name: 'role-name', takes: 'value', value: 'name', help: `A role. ${more}` },
]

/** Flags that add to a token's grants, as in newer Consuls. */
export const appendFlags: readonly Flag[] = [...kindFlags, ...roleFlags].map((flag) => ({
  ...flag,
  name: `append-${flag.name}`,
  help: `As -${flag.name}, and it keeps what it has of the kind.`,
}))

/** The given grants; the servers resolve their names. */
export interface Grants {
  Policies: AclLink[]
  Roles: AclLink[]
  ServiceIdentities: ServiceIdentityShape[]
  NodeIdentities: NodeIdentityShape[]
  TemplatedPolicies: TemplatedPolicyShape[]
}

/** @param variant `append-` for `-append-policy-name` @throws CommandFailed in Consul's words */
export async function givenGrants(call: Invocation, variant: '' | 'append-' = ''): Promise<Grants> {
  const { client, allValues } = call
  const given = (flag: string) => allValues(`${variant}${flag}`)
  const variables = templateVariables(call)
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
    TemplatedPolicies: [
      ...given('templated-policy'),
      ...(variant === '' ? allValues(replaceTemplateFlag.name) : []),
    ].map((TemplateName) => ({ TemplateName, ...variables })),
    Policies: await links('policy', policyId),
    Roles: await links('role', roleId),
  }
}

export const isWithoutGrants = (grants: Grants): boolean => Object.values(grants).every((list) => list.length === 0)

function templateVariables(call: Invocation): Pick<TemplatedPolicyShape, 'TemplateVariables'> {
  const name = givenVariable(call)
  if (name === undefined) return {}
  const { length } = ['', 'append-', 'replace-'].flatMap((variant) => call.allValues(`${variant}templated-policy`))
  if (length !== 1) throw new CommandFailed(`Expected -var with one templated policy, received ${length}`)
  return { TemplateVariables: { name } }
}

/** The value of `-var name:web`, the only variable that templates have. @throws CommandFailed */
export function givenVariable({ allValues }: Invocation): string | undefined {
  const [text, second] = allValues('var')
  if (second !== undefined) throw new CommandFailed(`Expected one -var, received "${text}" and "${second}"`)
  if (text !== undefined && !/^name:/i.test(text)) throw malformed('var', text)
  return text?.slice('name:'.length)
}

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

/** The grants of a token or role plus the added ones. Another identity of the same service replaces the first. */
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
    // The servers drop repetitions.
    TemplatedPolicies: [...(has.TemplatedPolicies ?? []), ...added.TemplatedPolicies],
  }
}
