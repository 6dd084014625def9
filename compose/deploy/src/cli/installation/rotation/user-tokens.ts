/** The tokens that people hold. The client must have a management token. */
import { print } from 'registrator/print'
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import { personOf } from 'registry/people'
import { listOf } from 'rollcall-core/model/lists'
import { fail } from 'rollcall-installer/lib/errors'
import { newLaptopName, requestDeployToken, revokeDeployTokens } from '../../access/deploy-token.ts'
import { readSettings, writeSettings } from '../../access/settings.ts'
import { confirm } from '../../confirmation.ts'

type Token = Awaited<ReturnType<Client['acl']['token']['list']>>[number]

const managementPolicy = 'global-management'
const descriptionFor = (switchedAt: Millis): string =>
  `Management token of the rotation at ${new Date(switchedAt).toISOString()}`

const hasPolicy = ({ Policies }: Token, name: string): boolean => Policies?.some(({ Name }) => Name === name) === true

/** The first two descriptions come from `registry secure init` and from `registry acl bootstrap`. */
const isOwnManagementToken = (token: Token): boolean =>
  hasPolicy(token, managementPolicy) &&
  /^(Initial Management Token|Bootstrap Token \(Global Management\)|Management token of the rotation at \S+)$/.test(
    token.Description,
  )

/** A host's token for the program NAME has the policy `rollcall-NAME`. */
function isHostToken(token: Token): boolean {
  const [, program] = /^(\w+) of \S+$/.exec(token.Description) ?? []
  return program !== undefined && hasPolicy(token, `rollcall-${program}`)
}

/** Shows the token before anything depends on the token. A repeated run shows the same token. @returns the secret */
export async function newManagementToken({ acl }: Client, switchedAt: Millis, isConfirmed: boolean): Promise<string> {
  const Description = descriptionFor(switchedAt)
  const existing = (await acl.token.list()).find(
    (each) => each.Description === Description && isOwnManagementToken(each),
  )
  const { SecretID } = existing ?? (await acl.token.create({ Description, Policies: [{ Name: managementPolicy }] }))
  if (!SecretID) fail('the agent has not returned the new management token')
  print(`\nSave this token outside the cluster. It replaces the former token.\n  Management token: ${SecretID}\n`)
  await confirm('Have you saved the token?', isConfirmed).catch(() => fail('the former management token stays valid'))
  return SecretID
}

export async function deleteFormerManagementTokens({ acl }: Client, switchedAt: Millis): Promise<void> {
  for (const token of await acl.token.list())
    if (isOwnManagementToken(token) && token.Description !== descriptionFor(switchedAt))
      await acl.token.delete(token.AccessorID)
}

/** Revokes the tokens of all laptops, and gives this laptop a new token. */
export async function renewLaptopTokens(registry: Client): Promise<void> {
  const { env } = process
  await revokeDeployTokens(registry)
  const {
    laptop = newLaptopName(),
    awaitsToken: _awaitsToken,
    ...settings
  } = readSettings(env) ?? fail('not connected to a cluster; run "docker rollcall connect USER@HOST"')
  const { SecretID: token, IsBorrowed } = await requestDeployToken(registry, laptop, env)
  if (IsBorrowed) fail('the cluster has no leader')
  await writeSettings(env, { ...settings, laptop, token })
}

/** What a rotation cannot replace. */
export async function remainingSecrets({ acl }: Client): Promise<string> {
  const colleagues: string[] = []
  const ownTokens: string[] = []
  for (const token of await acl.token.list()) {
    const person = personOf(token.Description, token.Policies?.map(({ Name }) => Name) ?? [])
    if (person?.Kind === 'read-only') colleagues.push(person.Name)
    else if (!person && !isHostToken(token) && !isOwnManagementToken(token) && token.SecretID !== 'anonymous')
      ownTokens.push(JSON.stringify(token.Description || token.AccessorID))
  }
  const steps = [
    ownTokens.length > 0 && `Your own tokens: ${listOf(ownTokens)}. Use "registry acl token" on a host.`,
    colleagues.length > 0 &&
      `The read-only tokens of ${listOf(colleagues)}: run "docker rollcall access revoke NAME", and add the colleague again.`,
    "Your copies of the CA's certificate, with which clients verify port 8501.",
    'The keys of S3 and other backup targets: add each target again with new credentials.',
    'The backup password: run "docker rollcall backup password --replace".',
    "Your applications' secrets, your providers' API tokens, and the URLs for alerts.",
    "After a person has left, Traefik's token, which reads the catalog. That restarts Traefik; see docs/guides/team.md.",
  ]
  return [
    'On every other laptop, run "docker rollcall connect".',
    'Replace these secrets yourself, because a host or its administrator could read them too:',
    ...steps.flatMap((step) => (step ? `  - ${step}` : [])),
  ].join('\n')
}
