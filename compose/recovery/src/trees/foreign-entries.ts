/** The entries that lie among the data of a service, but belong in no backup and in no mirror. */

/** At the top of a mount point: the file system's own directory, and what a move, a restore or a backup has put there. */
export const foreignEntries = ['lost+found', '.rollcall-*']
export const isForeign = (name: string): boolean => name === 'lost+found' || name.startsWith('.rollcall-')
export const keptCopyPrefix = '.rollcall-backup-kept-'

/** @param directory a path as in `tree.ts` */
export const isData = (directory: string, name: string): boolean =>
  directory === '' ? !isForeign(name) : !name.startsWith(keptCopyPrefix)
