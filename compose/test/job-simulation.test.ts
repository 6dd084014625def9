import assert from 'node:assert/strict'
import { isOverdue } from 'registry/scheduled-jobs'
import { byEffort } from '../../test/effort.ts'
import { day, hour, JobSimulation, minute } from './job-simulation.ts'

/** `DAY TIME HOST`, in UTC. */
const startsOf = ({ starts }: JobSimulation): string[] =>
  starts.map(({ at, host }) => `${new Date(at).toISOString().slice(8, 16).replace('T', ' ')} ${host}`)
const hourly = (): JobSimulation => new JobSimulation('@hourly', 'UTC', '2027-01-01T00:30Z')

describe('a scheduled job in the simulator', () => {
  for (const [title, schedule, start, duration, expected] of [
    [
      'runs a skipped time after the change to daylight saving time',
      '30 2 * * *',
      '2027-03-27T00:00Z',
      3 * day,
      ['27 01:30', '28 01:00', '29 00:30'],
    ],
    [
      'runs a repeated time once',
      '30 2,14 * * *',
      '2027-10-31T00:00Z',
      26 * hour,
      ['31 00:30', '31 13:30', '01 01:30'],
    ],
    [
      'keeps an hourly job hourly in the repeated hour',
      '30 * * * *',
      '2027-10-31T00:00Z',
      3 * hour,
      ['31 00:30', '31 01:30', '31 02:30'],
    ],
  ] as const)
    it(title, async () => {
      const job = new JobSimulation(schedule, 'Europe/Berlin', start)
      await job.pass(duration)
      assert.deepEqual(
        startsOf(job),
        expected.map((each) => `${each} a`),
      )
    })

  it('runs once for all times that were missed without a quorum', async () => {
    const job = hourly()
    for (const host of job.hosts) host.isCutOff = true
    await job.pass(5 * hour)
    assert.ok(isOverdue(job.state, job.time))
    job.repair(job.hosts.slice(1))
    await job.pass(hour)
    assert.deepEqual(startsOf(job), ['01 05:35 b', '01 06:00 b'])
  })

  it('waits for a long run, and does not repeat an interrupted run', async () => {
    const job = Object.assign(hourly(), { runDuration: 130 * minute })
    await job.pass(3 * hour)
    job.cutPower(job.hosts[0])
    await job.pass(hour)
    assert.deepEqual(startsOf(job), ['01 01:00 a', '01 03:15 a', '01 04:00 b'])
    assert.deepEqual(
      job.state.runs.map(({ result }) => result),
      ['running', 'interrupted', 'succeeded'],
    )
  })

  it('corrects the result of a run whose host was only cut off', async () => {
    const job = hourly()
    await job.pass(30 * minute)
    job.hosts[0].isCutOff = true
    await job.pass(20 * minute)
    assert.equal(job.state.runs[0]?.result, 'interrupted')
    job.repair()
    await job.pass(5 * minute)
    assert.equal(job.state.runs[0]?.result, 'succeeded')
  })

  it('continues after a clock was a year ahead for two days', async () => {
    const job = hourly()
    job.hosts[0].clockError = 365 * day
    await job.pass(2 * day)
    job.repair()
    await job.pass(hour)
    const { length } = job.starts
    await job.pass(day)
    assert.equal(job.starts.length - length, 24)
  })

  it('starts no time twice under partitions, reboots and wrong clocks, and then runs again', async () => {
    const changes = [
      ['Europe/Berlin', '2027-03-27'],
      ['Europe/Berlin', '2027-10-30'],
      ['America/New_York', '2027-11-06'],
      ['Australia/Lord_Howe', '2027-04-03'],
    ] as const
    const schedules = [
      ['*/20 * * * *', 72],
      ['30 * * * *', 24],
      ['30 1,2 * * *', 2],
    ] as const
    for (let seed = 1; seed <= byEffort(12, 1200); seed++) {
      const [[timezone, date], [schedule, runsPerDay]] = [changes[seed % 4]!, schedules[seed % 3]!]
      const job = Object.assign(new JobSimulation(schedule, timezone, `${date}T12:00Z`, seed), { faultRate: 0.02 })
      for (let round = 0; round < 48; round++) {
        job.disturb()
        await job.pass(30 * minute).catch((error) => assert.fail(`seed ${seed}: ${error.message}`))
      }
      Object.assign(job, { faultRate: 0, runDuration: 0 }).repair()
      if (seed % 5 < 3) job.cutPower(job.hosts[seed % 5]!)
      // A clock that was five hours ahead has used those times.
      await job.pass(6 * hour)
      const { length } = job.starts
      await job.pass(day)
      assert.deepEqual(
        [job.starts.length - length, isOverdue(job.state, job.time)],
        [runsPerDay, false],
        `seed ${seed}`,
      )
    }
  })
})
