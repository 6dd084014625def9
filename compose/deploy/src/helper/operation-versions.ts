/** The versions of the protocol in `host/serve-move.ts`. Pure. */

const oldestVersion = 1
const newestVersion = 1

/** Whether the helper speaks a version of `-move=VERSION` or `-move=OLDEST-NEWEST`. Hosts of release 0.6.0 accept only `-move=1`. */
export function acceptsOperationsFlag(flag: string): boolean {
  const [, oldest, newest = oldest] = /^-move=(\d+)(?:-(\d+))?$/.exec(flag) ?? []
  return Number(oldest) <= newestVersion && Number(newest) >= oldestVersion
}
