/** Reads the role files of all releases. Pure. */

/** Release 0.7.0 has no `furtherIds`. Release 0.9.0 reads only these two fields, so they are still written. */
export interface StoredContainerIds {
  containerId?: string | undefined
  furtherIds?: string[] | undefined
}

export function migratedRole<Role extends object>({
  containerId,
  furtherIds = [],
  ...role
}: Role & StoredContainerIds): Omit<Role, keyof StoredContainerIds> & { containerIds: string[] } {
  return { ...role, containerIds: containerId ? [containerId, ...furtherIds] : [] }
}
