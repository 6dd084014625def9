/** The flags that say what a token or a role is made of: policies, roles, identities and templated policies. */
import type {
  AclGrantsShape,
  AclLink,
  AclTokenRequest,
  NodeIdentityShape,
  ServiceIdentityShape,
  TemplatedPolicyShape,
} from '../../../api/acl-shapes.ts'
import { type FlagValues, listFlag, type TypedFlag } from '../../../formats/typed-flags.ts'
import { CommandFailed, during, type Invocation } from '../../command.ts'
import { policyId, roleId } from './acl-names.ts'

const more = 'Can be repeated.'

const templateFlag = listFlag(
  'templated-policy',
  'name',
  `Name of a templated policy to attach, such as builtin/dns. See "acl templated-policy list". ${more}`,
)

const kindFlags = [
  listFlag('policy-id', 'id', `ID of a policy to attach, or a unique prefix of the ID. ${more}`),
  listFlag('policy-name', 'name', `Name of a policy to attach. ${more}`),
  listFlag(
    'service-identity',
    'service[:dc1,dc2]',
    `Grant the permissions to register this service and to discover other services. ${more}`,
  ),
  listFlag('node-identity', 'node:datacenter', `Grant the permissions that the agent on this node needs. ${more}`),
  templateFlag,
]

export const variableFlag = listFlag('var', 'name:value', 'Variable for the templated policy, such as name:web.')

export const grantFlags = [...kindFlags, variableFlag]

/** A flag of commands that change a token or a role. */
export const replaceTemplateFlag = listFlag(
  'replace-templated-policy',
  'name',
  `Like -templated-policy, but replaces the existing templated policies. ${more}`,
)

export const roleFlags = [
  listFlag('role-id', 'id', `ID of a role to attach, or a unique prefix of the ID. ${more}`),
  listFlag('role-name', 'name', `Name of a role to attach. ${more}`),
]

/** Derives the flag that adds to existing grants, as in newer Consuls. */
const appendFlag = <Name extends string>({
  name,
  value = '',
}: TypedFlag<Name>): TypedFlag<`append-${Name}`, string[]> =>
  listFlag(`append-${name}`, value, `Like -${name}, but adds to the existing entries instead of replacing them.`)

export const appendTemplateFlag = appendFlag(templateFlag)
export const appendFlags = [...kindFlags, ...roleFlags].map((flag) => appendFlag(flag))

/** Only some commands have the flags for roles and for updates. */
type GrantFlags = FlagValues<typeof grantFlags> &
  Partial<FlagValues<typeof roleFlags | typeof appendFlags | [typeof replaceTemplateFlag]>>

type GrantKind = (typeof kindFlags | typeof roleFlags)[number]['name']

/** The given grants; the servers resolve their names. */
export interface Grants {
  Policies: AclLink[]
  Roles: AclLink[]
  ServiceIdentities: ServiceIdentityShape[]
  NodeIdentities: NodeIdentityShape[]
  TemplatedPolicies: TemplatedPolicyShape[]
}

/** @param variant `append-` for `-append-policy-name` @throws CommandFailed in Consul's words */
export async function givenGrants(
  call: Pick<Invocation<GrantFlags>, 'client' | 'flags'>,
  variant: '' | 'append-' = '',
): Promise<Grants> {
  const { client, flags } = call
  const given = (kind: GrantKind) => flags[`${variant}${kind}`] ?? []
  const variables = templateVariables(flags)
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
      ...(variant === '' ? (flags['replace-templated-policy'] ?? []) : []),
    ].map((TemplateName) => ({ TemplateName, ...variables })),
    Policies: await links('policy', policyId),
    Roles: await links('role', roleId),
  }
}

export const isWithoutGrants = (grants: Grants): boolean => Object.values(grants).every((list) => list.length === 0)

function templateVariables(flags: GrantFlags): Pick<TemplatedPolicyShape, 'TemplateVariables'> {
  const name = givenVariable(flags)
  if (name === undefined) return {}
  const { length } = (['', 'append-', 'replace-'] as const).flatMap(
    (variant) => flags[`${variant}templated-policy`] ?? [],
  )
  if (length !== 1) throw new CommandFailed(`-var requires exactly one templated policy, received ${length}`)
  return { TemplateVariables: { name } }
}

/** The value of `-var name:web`, the only variable that templates have. @throws CommandFailed */
export function givenVariable(flags: FlagValues<[typeof variableFlag]>): string | undefined {
  const [text, second] = flags.var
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

function malformed(flag: keyof GrantFlags, text: string): CommandFailed {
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
