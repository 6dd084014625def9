/** Runs `up` in detached mode, with rolling updates for the services that ask for them. */
import { messageOf } from 'rollcall-core/model/errors'
import { updatePolicies } from '../../model/update-policy.ts'
import type { ProjectWithRevisions } from '../../operations/revisions/project-revisions.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { Rollout } from '../../proxy/rollout.ts'
import { type ComposeArguments, isSet } from './compose-arguments.ts'
import type { LocalProject } from './local-project.ts'

/** @throws Refusal for an invalid `update_config` */
export function rolloutOf(
  context: ProxyContext,
  deployment: ProjectWithRevisions,
  local: LocalProject,
  parsed: ComposeArguments,
): Rollout {
  const policies = updatePolicies({ ...local, anonymousVolumes: deployment.planner.servicesWithAnonymousVolumes() })
  const timeout = Number(parsed.options.get('wait-timeout')?.at(-1)) * 1000 || undefined
  const forcesRecreation = ['force-recreate', 'always-recreate-deps', 'renew-anon-volumes', 'V'].some((name) =>
    isSet(parsed, name),
  )
  return new Rollout(context, deployment, { project: local.project, policies, timeout, forcesRecreation })
}

/** @returns the exit status */
export async function runRollout(
  context: ProxyContext,
  deployment: ProjectWithRevisions,
  rollout: Rollout,
  runCompose: () => Promise<number>,
): Promise<number> {
  deployment.history.describe('deployment')
  context.rollout = rollout
  const status = await runCompose()
  const failures = await rollout.finish(status === 0).catch((error) => [messageOf(error)])
  context.rollout = undefined
  if (status === 0 && failures.length === 0) return 0
  deployment.history.fail(
    failures[0] ?? (status === 130 ? 'the command was cancelled' : `Compose exited with status ${status}`),
  )
  for (const failure of failures) context.log(`\nError: ${failure}`)
  await deployment.observe()
  const { remainingContainers } = rollout
  if (remainingContainers.length > 0) context.log(`\nStill on the previous version: ${remainingContainers.join(', ')}`)
  return status || 1
}
