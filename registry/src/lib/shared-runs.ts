/**
 * Lets many callers share a job whose result must not be older than their call. One run is in progress at a time, and the callers
 * that arrive during a run share the next run.
 */
export function sharedRuns<T>(job: () => Promise<T>): () => Promise<T> {
  let current: Promise<unknown> = Promise.resolve()
  let next: Promise<T> | undefined
  return () => {
    next ??= current.then(() => {
      next = undefined
      const result = job()
      current = result.catch(() => {})
      return result
    })
    return next
  }
}
