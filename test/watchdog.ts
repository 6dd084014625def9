/**
 * Kills a test process whose event loop stays blocked, as in an endless loop. The timeout of mocha cannot fire then.
 * A thread counts the seconds without a heartbeat from the main thread.
 */
import { appendFileSync, writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'

interface WatchdogSettings {
  limitSeconds: number
  journal: string | undefined
}

/** @returns a function that tells the watchdog the name of the running test */
export function startWatchdog(settings: WatchdogSettings): (running: string) => void {
  const thread = new Worker(import.meta.filename, { workerData: { watchdog: settings } })
  thread.unref()
  setInterval(() => thread.postMessage(''), 500).unref()
  return (running) => thread.postMessage(running)
}

function watch({ limitSeconds, journal }: WatchdogSettings): void {
  let running = 'a file that was loading'
  let silentSeconds = 0
  parentPort?.on('message', (name: string) => {
    silentSeconds = 0
    if (name !== '') running = name
  })
  setInterval(() => {
    if (++silentSeconds <= limitSeconds) return
    const line = `FAILED: the event loop was blocked for ${limitSeconds} s in ${running}\n`
    if (journal === undefined) writeSync(2, line)
    else appendFileSync(journal, line)
    process.kill(process.pid, 'SIGKILL')
  }, 1000)
}

if (!isMainThread && workerData?.watchdog !== undefined) watch(workerData.watchdog)
