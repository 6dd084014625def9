/**
 * `docker rollcall access rotate`. The agents replace the CA, the gossip key and the hosts' tokens, and keep the progress in their
 * state. This command does the rest before it lets the agents retire the old secrets, so `status` reminds until everything is done.
 * Every step can be repeated, and uses only the management token, because the laptop's own token is among those that end.
 */
import { print } from 'registrator/print'
import type { Client } from 'registry/client'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { Failure, fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { rotateRecoveryKeys } from '../../../operations/access/recovery-keys.ts'
import type { Resources } from '../../../resources/resources.ts'
import { readSettings } from '../../access/settings.ts'
import { UsageError } from '../../command-line.ts'
import { examineMembers } from '../connected-cluster.ts'
import type { Server } from '../host-machine.ts'
import type { HostOptions } from '../host-options.ts'
import type { Laptop } from '../laptop.ts'
import { managementToken } from '../operator-token.ts'
import { reviewAndApply } from '../plan-review.ts'
import { awaitPhase, readRotation } from './agent-rotation.ts'
import { deleteFormerManagementTokens, newManagementToken, remainingSecrets, renewLaptopTokens } from './user-tokens.ts'

export async function accessRotate(laptop: Laptop, options: HostOptions): Promise<number> {
  if (options.operands.length > 0)
    throw new UsageError(`access rotate takes no operand, and received "${options.operands[0]}"`)
  const member = await anyMember(laptop)
  if (!featuresOf(member.settings.COMPOSE_FILE).isSecure)
    fail(
      `the cluster is unsecured, so it has no secrets to replace; run "${member.folder}/scripts/join.sh --secure" on each host`,
    )
  await rotateSecrets(laptop, options, await managementToken(laptop, member, options, 'replacing the secrets'))
  return 0
}

/** @param givenToken the management token. Empty for --dry-run */
export async function rotateSecrets(laptop: Laptop, options: HostOptions, givenToken: string): Promise<void> {
  let token = givenToken
  const withCluster = <T>(work: (cluster: Resources) => Promise<T>): Promise<T> => laptop.withCluster(work, { token })
  const withRegistry = <T>(work: (registry: Client) => Promise<T>): Promise<T> =>
    withCluster(({ registry }) => inRegistry(() => work(registry)))
  const examineAll = (): Promise<Server[]> => withCluster((cluster) => examineMembers(laptop, cluster, () => true))
  const found = await withCluster(readRotation)
  const isRetiring = found.Phase === 'retiring'
  let status = found
  let members: Server[] = []
  const replacing = [
    phase('Give all agents a new certificate authority, a new gossip key and new tokens', async () => {
      // A host that is removed during a rotation may have the new secrets.
      if (found.Phase === 'idle') await examineAll()
      await withRegistry(({ security }) => security.rotate())
      status = await withCluster((cluster) => awaitPhase(cluster, 'switched'))
    }),
    phase("Give Rollcall's programs on each host their new tokens", async () => {
      members = await examineAll()
      await inParallel(members, ({ machine }) => machine.copyTokens())
    }),
    phase('Replace the keys of the mirrors and of the receivers of backups', async () => {
      const { pending } = await withCluster((cluster) => rotateRecoveryKeys(cluster, status.SwitchedAt))
      if (pending.length > 0)
        fail(pending.map(({ project, reason }) => `project ${project} keeps its keys: ${reason}`).join('\n'))
    }),
    phase("Show a new management token, and then revoke the former token and all laptops' tokens", async () => {
      token = await withRegistry((registry) =>
        newManagementToken(registry, status.SwitchedAt, options.flags.has('yes')),
      )
      for (const { machine } of members) await machine.deleteUnshownToken()
      await withRegistry(async (registry) => {
        await deleteFormerManagementTokens(registry, status.SwitchedAt)
        await renewLaptopTokens(registry)
      })
    }),
  ]
  const retiring = phase('Retire the old certificate authority, gossip key and tokens', async () => {
    await withRegistry(({ security }) => security.retire())
    status = await withCluster((cluster) => awaitPhase(cluster, 'idle'))
    // Until now, a former token of a host could get the token of a laptop.
    await withRegistry(renewLaptopTokens)
  })
  const notes = [
    ...(found.Phase === 'idle' ? [] : ['This continues the rotation that an earlier run has begun.']),
    ...(found.Number > 0 ? [] : ['After the first rotation, the hosts cannot be rolled back to the previous release.']),
    'Your sites stay up, and no container is restarted. Every host must be running.',
    'While its keys are replaced, a standby cannot take over until it has received the next round.',
  ]
  const advice = (): string =>
    `Fix the cause, then run "docker rollcall access rotate" again${token === givenToken ? '' : ', with the new management token'}.`
  if (!(await reviewAndApply(options, [...(isRetiring ? [] : replacing), retiring].flat(), notes, advice))) return
  const [lost] = status.LostHosts
  if (lost !== undefined)
    fail(
      `${lost} was removed during the rotation, and may have the new secrets. Run "docker rollcall access rotate" again, with the new management token`,
    )
  print(`\nReplaced the secrets that Rollcall has made.\n\n${await withRegistry(remainingSecrets)}`)
}

/** Does not ask the registry, because an earlier run may have revoked this laptop's token. */
async function anyMember(laptop: Laptop): Promise<Server> {
  const { hosts } =
    readSettings(process.env) ?? fail('not connected to a cluster; run "docker rollcall connect USER@HOST"')
  const obstacles: string[] = []
  for (const { name, url } of hosts.filter((host) => host.url !== 'none')) {
    try {
      const [server] = await laptop.examineServers([{ url, chosenName: name }])
      if (server?.isAgentRunning && server.cluster) return server
      obstacles.push(`${name}: the agent is not running`)
    } catch (error) {
      if (!(error instanceof Failure)) throw error
      obstacles.push(error.message)
    }
  }
  fail(`no host has a running agent:\n${obstacles.join('\n')}`)
}
