import { spawnSync } from 'node:child_process'
import { explainSkip } from '../packages/debian-packages.ts'

/** For any user: `ip` and `mount` may be in a folder that only root has in PATH. */
export const systemPath = `${process.env.PATH}:/usr/sbin:/sbin`

/**
 * Skips the calling suite unless this user can run a command in new namespaces. Where CI is set, the suite fails instead.
 * @param namespaces options of `unshare`
 * @param probe a shell command that needs what the tests need
 * @returns the options of `unshare` that make these namespaces, with this user as their root
 */
export function needNamespaces(namespaces: string[], probe: string): string[] {
  const options = ['--map-root-user', ...namespaces]
  before(function () {
    const { status, stderr, error } = spawnSync('unshare', [...options, 'sh', '-c', probe], {
      encoding: 'utf8',
      env: { PATH: systemPath },
    })
    if (status === 0) return
    explainSkip(`"unshare ${options.join(' ')} ${probe}" fails for this user: ${error?.message ?? stderr.trim()}`)
    this.skip()
  })
  return options
}
