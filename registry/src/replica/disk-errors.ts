/** Explains disk errors to the operator, and tells a full disk from one that failed. */

const advice: Record<string, string> = {
  ENOSPC:
    'the disk that holds the data directory is full. No acknowledged writes were lost. Free some space, then start the agent again',
  EDQUOT:
    'the disk quota for the data directory is exhausted. No acknowledged writes were lost. Raise the quota, then start the agent again',
  EROFS: 'the data directory is on a read-only file system. Mount it read-write, then start the agent again',
  EACCES:
    "this user cannot access a file in the data directory. Make this user the file's owner, then start the agent again",
  EPERM:
    "this user cannot access a file in the data directory. Make this user the file's owner, then start the agent again",
  EIO:
    'the disk that holds the data directory reported an I/O error. Start the agent again: if the disk ' +
    'is readable, no acknowledged writes were lost. If the error recurs, replace the disk and start ' +
    'with an empty data directory; the other servers then send the data',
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
