/** Whether the user of a container can read or write a file, by the rules of Docker and Linux. Knows nothing of ACLs. Pure. */

export interface FileAttributes {
  uid: number
  gid: number
  mode: number
  isDirectory: boolean
}

export interface ContainerUser {
  uid: number
  /** The primary group comes first. */
  groups: number[]
}

interface UserSettings {
  /** `USER[:GROUP]`, with names or numbers. */
  user: string
  addedGroups: readonly string[]
  /** The content of the container's /etc/passwd. */
  passwdFile: string
  /** The content of the container's /etc/group. */
  groupFile: string
}

type Access = 'read' | 'write'

export const startsAsRoot = (user: string): boolean => ['', '0', 'root'].includes(user.split(':')[0] ?? '')

/** Undefined if the container lacks one of the names, so that Docker cannot start the container. */
export function resolveUser({ user, addedGroups, passwdFile, groupFile }: UserSettings): ContainerUser | undefined {
  const [name = '', group = ''] = user.split(':')
  const groupRows = rowsOf(groupFile)
  const account = rowsOf(passwdFile).find((row) => row[0] === name || row[2] === name)
  const groupId = (text: string): string | undefined =>
    /^\d+$/.test(text) ? text : groupRows.find((row) => row[0] === text)?.[2]
  const memberships = groupRows.filter((row) => account?.[0] && row[3]?.split(',').includes(account[0]))
  // An explicit group replaces all groups of the account.
  const ownGroups = group ? [groupId(group)] : [account?.[3] ?? '0', ...memberships.map((row) => row[2])]
  const uid = Number(account?.[2] ?? name)
  const groups = [...ownGroups, ...addedGroups.map(groupId)].map(Number)
  return [uid, ...groups].every(Number.isInteger) ? { uid, groups } : undefined
}

const rowsOf = (file: string): string[][] => file.split('\n').map((line) => line.trim().split(':'))

/** A directory counts as readable if the user can open the files in it by their names. */
export function hasAccess({ uid, groups }: ContainerUser, file: FileAttributes, access: Access): boolean {
  if (uid === 0) return true
  const shift = uid === file.uid ? 6 : groups.includes(file.gid) ? 3 : 0
  const needed = (file.isDirectory ? 0o1 : 0o4) | (access === 'write' ? 0o2 : 0)
  return ((file.mode >> shift) & needed) === needed
}
