import assert from 'node:assert/strict'
import { Schedule } from 'rollcall-core/model/jobs/schedule'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { unsupportedKeys } from '../placement/unsupported.ts'

const faultsOf = (job: ComposeService, web: ComposeService = {}): string[] =>
  unsupportedKeys({ name: 'shop', services: { job, web } })
const scheduled = (schedule: string, timezone = 'UTC'): ComposeService => ({
  labels: { 'rollcall.schedule': schedule, 'rollcall.schedule.timezone': timezone },
})

describe('the labels of a scheduled job', () => {
  it('accept the usual cron expressions', () => {
    for (const schedule of ['30 3 * * *', ' */5\t*  * * mon-FRI\n', '@daily', '0 0 29 2 *', '0 0 * * 7'])
      assert.deepEqual(faultsOf(scheduled(schedule, 'Asia/Kolkata')), [])
  })

  it('refuse an abbreviation that names another time zone than its users expect', () => {
    for (const zone of ['BST', 'ist', 'EST']) assert.match(`${faultsOf(scheduled('@daily', zone))}`, /abbreviation/)
    for (const zone of ['utc', 'GMT', 'CET']) assert.deepEqual(faultsOf(scheduled('@daily', zone)), [])
  })

  it('name the label for a time zone that precedes the expression', () => {
    for (const schedule of ['CRON_TZ=Asia/Tokyo 0 9 * * *', ' tz="Asia/Tokyo"\n0 9 * * *'])
      assertMentions(faultsOf(scheduled(schedule)), '"0 9 * * *"', 'rollcall.schedule.timezone: Asia/Tokyo')
  })

  it('match either day field, or both after a plus sign, as the warning says', () => {
    const nextDay = (expression: string): number =>
      new Date(new Schedule(expression, 'UTC').next(Date.parse('2027-01-31T12:00:00Z'))).getUTCDate()
    assert.equal(nextDay('0 3 1-7 * */7'), 1)
    assert.equal(nextDay('0 3 1-7 * +*/7'), 7)
  })

  it('explain each mistake', () => {
    const faults = [
      ...['', '30 3 * *', '0 30 3 * * *', '3 30 * * *', '0 0 30 2 *', '@reboot', '2030-01-01T03:30:00'].map((each) =>
        faultsOf(scheduled(each)),
      ),
      ...['Europe/Pariss', ''].map((each) => faultsOf(scheduled('@daily', each))),
      ...['rollcall.shedule', 'rollcall.cron', 'rollcall.schedule.tz', 'rollcall.schedule.timezone'].map((label) =>
        faultsOf({ labels: { [label]: 'UTC' } }),
      ),
      faultsOf({ deploy: { labels: { 'rollcall.schedule': '@daily' } } }),
      faultsOf({ ...scheduled('@daily'), scale: 2 }),
      faultsOf({ ...scheduled('@daily'), post_start: [{}] }),
      faultsOf(scheduled('@daily'), { depends_on: { job: {} } }),
    ]
    assert.ok(faults.every(({ length }) => length === 1))
    matchSnapshot(faults.flat().join('\n'))
  })
})
