/** Preloaded into the installer: a pause advances the clock by STAND_IN_PAUSE seconds, and adds a line to the file STAND_IN_PAUSE_LOG. */
const timers = require('node:timers/promises')

if (process.argv[1]?.endsWith('installer/main.ts')) {
  const { STAND_IN_PAUSE, STAND_IN_PAUSE_LOG } = process.env
  let now = 0
  performance.now = () => now
  timers.setTimeout = (milliseconds) => {
    // Longer pauses are not part of a retry.
    if (milliseconds <= 1000) {
      now += STAND_IN_PAUSE * 1000
      if (STAND_IN_PAUSE_LOG) require('node:fs').appendFileSync(STAND_IN_PAUSE_LOG, 'wait\n')
    }
    return timers.setImmediate()
  }
}
