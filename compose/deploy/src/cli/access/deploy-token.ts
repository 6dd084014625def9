/** The token with which the plugin works in a secured cluster. */
import { type Client, UnexpectedAnswer } from 'registry/client'

/** `scripts/host/cluster.ts` creates the same policy. */
const deployRules = `key_prefix "rollcall/deploy/" { policy = "write" }
session_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
`
const policy = 'rollcall-deploy'

/** Where `scripts/join.sh` saves a token with this policy, in the agent's data directory on the host that had the management token. */
export const deployTokenFile = 'deploy-token'

export const tokenAdvice =
  'Set CONSUL_HTTP_TOKEN to the management token and run "docker rollcall connect", which saves a token that may only deploy'

/** Returns undefined if the client's token may not create tokens, or if the cluster is unsecured. */
export async function createDeployToken({ acl }: Client, owner: string): Promise<string | undefined> {
  try {
    if (!(await acl.policy.list()).some(({ Name }) => Name === policy))
      await acl.policy.create({ Name: policy, Description: 'Lets docker rollcall deploy projects', Rules: deployRules })
    const Description = `docker rollcall for ${owner}`
    const existing = (await acl.token.list()).find(
      (token) =>
        token.Description === Description && token.Policies?.length === 1 && token.Policies[0]?.Name === policy,
    )
    if (existing?.SecretID?.length === 36) return existing.SecretID
    return (await acl.token.create({ Description, Policies: [{ Name: policy }] })).SecretID
  } catch (error) {
    if (error instanceof UnexpectedAnswer && (error.status === 401 || error.status === 403)) return undefined
    throw error
  }
}

/** False only if the agent refuses. The check-and-set index never matches, so nothing changes. */
export const mayDeploy = (registry: Client): Promise<boolean> =>
  registry.kv.delete('rollcall/deploy/', { cas: 1, signal: AbortSignal.timeout(3000) }).then(
    () => true,
    (error) => error.status !== 403,
  )
