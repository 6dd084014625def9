/** Explains disk errors to the operator, and tells a full disk from one that failed. */

const advice: Record<string, string> = {
  ENOSPC: 'the disk of the data directory is full. Nothing acknowledged is lost: make room, and start the agent again',
  EDQUOT:
    'the disk quota of the data directory is used up. Nothing acknowledged is lost: raise it, and start the agent again',
  EROFS: 'the data directory is on a file system that is read-only. Mount it for writing, and start the agent again',
  EACCES: 'this user may not use a file of the data directory. Give it to this user, and start the agent again',
  EPERM: 'this user may not use a file of the data directory. Give it to this user, and start the agent again',
  EIO:
    'the disk of the data directory failed. Nothing acknowledged is lost if it can be read again: start the agent again; ' +
    'if it fails there, too, exchange the disk and start with an empty data directory, and the other servers bring the data',
}

/** The disk is full. Nothing was written, and the same write can be repeated later. */
export class NoSpace extends Error {
  override name = 'NoRoom'
  readonly code: string
  constructor(cause: NodeJS.ErrnoException) {
    super(cause.message, { cause })
    this.code = cause.code as string
  }
}

export function isNoSpace(error: unknown): error is NodeJS.ErrnoException {
  const { code } = (error ?? {}) as NodeJS.ErrnoException
  return code === 'ENOSPC' || code === 'EDQUOT'
}

/**
 * Turns the error of a write to a full disk into `NoSpace`. Not for a sync: data that a sync fails to save is lost.
 * @throws NoRoom
 */
export function asNoSpace<T>(act: Promise<T>): Promise<T> {
  return act.catch((error) => {
    throw isNoSpace(error) ? new NoSpace(error) : error
  })
}

/** For a known disk error, the same error with advice in its message; its `code` stays. */
export function withAdvice(error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error))
  const { code } = error as NodeJS.ErrnoException
  const message = code === undefined ? undefined : advice[code]
  return message === undefined
    ? error
    : Object.assign(new Error(`${message} (${error.message})`, { cause: error }), { code })
}
