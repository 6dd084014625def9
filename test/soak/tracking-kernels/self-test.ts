/** Runs the tracker's self-test on the guest's ext4 disk. Exits with status 1 if that disk cannot be tracked. */
import { placeOf } from '../../../compose/recovery/src/moves/survey.ts'
import { KernelTracker } from '../../../compose/recovery/src/tracking/kernel-tracker.ts'

const start = performance.now()
const tracker = new KernelTracker({
  root: '',
  tracefs: '/sys/kernel/tracing',
  directory: '/var/tmp/self-test',
  log: () => {},
})
const { obstacle } = await tracker.watch(placeOf('', '/var/tmp'))
tracker.close()
console.log(obstacle || `the self-test has passed in ${Math.round(performance.now() - start)} ms`)
process.exit(Number(obstacle !== ''))
