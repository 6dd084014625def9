/** The versions of the protocol in `serve-operations.ts`. Version 2 adds images and revisions. Pure. */

export type OperationsVersion = 1 | 2

const oldestVersion = 1
const newestVersion = 2

/** Starts the helper only if it knows the operations of this version. Hosts of release 0.6.0 accept only `-move=1`. */
export const operationsFlag = (version: OperationsVersion): string => `-move=${version}`

/** Whether the helper speaks a version of `-move=VERSION` or `-move=OLDEST-NEWEST`. */
export function acceptsOperationsFlag(flag: string): boolean {
  const [, oldest, newest = oldest] = /^-move=(\d+)(?:-(\d+))?$/.exec(flag) ?? []
  return Number(oldest) <= newestVersion && Number(newest) >= oldestVersion
}
