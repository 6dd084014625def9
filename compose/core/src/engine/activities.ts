/** What this process is waiting for. `cli/status-line.ts` shows the oldest activity, which includes the others or has taken longest. */

interface Activity {
  title: string | (() => string)
  since: number
}

export const activities = new Set<Activity>()
/** `onEnd` is set while a terminal shows the activities. */
export const display: { onEnd?: (() => void) | undefined } = {}

/** @param title such as "Stopping shop-db-1". A function can add the progress */
export function during<T>(title: Activity['title'], work: () => Promise<T>): Promise<T> {
  if (display.onEnd === undefined) return work()
  const activity = { title, since: Date.now() }
  activities.add(activity)
  return work().finally(() => {
    activities.delete(activity)
    display.onEnd?.()
  })
}

/** How another program or a prompt uses the terminal. Compose leaves the line below its progress free, but may ask a question there. */
type Loan = 'shared' | 'exclusive'

export const loans: Loan[] = []

export function lendTerminal<T>(kind: Loan, work: () => Promise<T>): Promise<T> {
  loans.push(kind)
  display.onEnd?.()
  return work().finally(() => loans.splice(loans.indexOf(kind), 1))
}
