/** Who runs this command, for the project's lock and history. */
import { userInfo } from 'node:os'

/** In a CI job, the person who started the job. */
export function userName(): string {
  const { GITHUB_ACTOR, GITLAB_USER_LOGIN, USER } = process.env
  try {
    return GITHUB_ACTOR || GITLAB_USER_LOGIN || USER || userInfo().username
  } catch {
    // A container can run with a user ID that has no name.
    return 'a user'
  }
}
