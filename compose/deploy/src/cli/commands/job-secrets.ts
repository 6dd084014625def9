/** Reads the variables behind the secrets and configs of scheduled jobs. `docker compose config` prints only the names of these variables. */
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { injectedSecretsOf } from 'rollcall-core/model/service-notes'
import { interpolate } from '../../proxy/variables.ts'

/**
 * Sets `content` for each variable that the shell or the project's env files set. An included file can have variables of its own.
 * @param files the `--env-file`s
 */
export async function readJobSecrets(
  project: ComposeProject,
  directory: string,
  files: readonly string[],
): Promise<void> {
  const secrets = Object.entries(project.services)
    .flatMap(([name, { labels }]) => (hasSchedule(labels) ? [...injectedSecretsOf(project, name).values()] : []))
    .filter(({ environment = '' }) => /^[a-z_]\w*$/i.test(environment))
  if (secrets.length === 0) return
  // The prefix tells an empty variable from an unset variable.
  const texts = secrets.map(({ environment: name }) => [name, `\${${name}+=}\${${name}:-}`])
  const values = await interpolate(Object.fromEntries(texts), project.name, directory, files)
  for (const secret of secrets) {
    const value = values[secret.environment ?? '']
    if (value) secret.content = value.slice(1)
  }
}
