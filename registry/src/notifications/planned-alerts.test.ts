import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { type PlannedWork, parsePlannedWork, plannedWorkText } from '../api/plugin/planned-work.ts'
import { messageText } from './message-text.ts'
import { emptyState, type NotificationMessage, type ReportedProblem } from './notification-state.ts'
import { Notifier } from './notifier.ts'
import { withPlannedWork } from './planned-alerts.ts'

const work: PlannedWork = { hosts: ['host1', 'host2'], currentHost: 'host1', projects: ['blog', 'shop'] }
const problem = (id: string): ReportedProblem => ({ id, status: 'critical', title: id, detail: '' })

/** The leader's notifier, with a pause of one minute and a receiver that always responds. */
class Alerts {
  readonly sent: NotificationMessage[] = []
  #now = 0
  #state = emptyState
  readonly #notifier = new Notifier({ node: 'host3', pause: () => 60_000, newId: () => `${this.#now}` })

  get news(): string[] {
    return this.sent.flatMap(({ news }) => news.map(({ id, state }) => `${id} ${state}`))
  }

  pass(seconds: number, situation: { work?: PlannedWork; problems?: string[]; silent?: string[] }): void {
    const { problems = [], silent = [] } = situation
    const listed = { cluster: problems.map(problem), isCovered: () => false }
    const { cluster, isCovered } = withPlannedWork(listed, situation.work, silent)
    for (const end = this.#now + seconds * 1000; this.#now < end; this.#now += 2000) {
      const moment = { now: this.#now, wall: this.#now }
      this.#notifier.observe(moment, cluster, isCovered)
      this.#state = this.#notifier.next(moment, this.#state) ?? this.#state
      const message = this.#notifier.due(moment, this.#state)
      if (message === undefined) continue
      this.sent.push(message)
      this.#notifier.sent(moment, message, true)
    }
  }
}

describe('alerts during planned work', () => {
  let alerts: Alerts
  beforeEach(() => {
    alerts = new Alerts()
  })

  it('are one at the beginning and one at the end, both without the pause', () => {
    alerts.pass(2, { work })
    assert.deepEqual(alerts.news, ['planned-work new'])
    alerts.pass(300, { work, problems: ['silent/hosts/host1', 'sites'], silent: ['host1'] })
    alerts.pass(2, { problems: ['sites'] })
    assert.deepEqual(alerts.news, ['planned-work new', 'planned-work over'])
    alerts.pass(600, {})
    matchSnapshot(
      alerts.sent
        .map(messageText)
        .map(({ title, text }) => `${title}\n${text}`)
        .join('\n\n'),
    )
  })

  it('include the loss of another host', () => {
    alerts.pass(70, { work, problems: ['silent/hosts/host2'], silent: ['host2'] })
    assert.deepEqual(alerts.news, ['planned-work new', 'silent/hosts/host2 new'])
  })

  it('are followed by the problems that outlast the work', () => {
    const situation = { problems: ['silent/hosts/host1'], silent: ['host1'] }
    alerts.pass(600, { work, ...situation })
    alerts.pass(70, situation)
    assert.deepEqual(alerts.news, ['planned-work new', 'planned-work over', 'silent/hosts/host1 new'])
  })

  it('neither resolve nor repeat an earlier problem', () => {
    alerts.pass(70, { problems: ['disk'] })
    alerts.pass(600, { work, problems: ['disk'] })
    alerts.pass(600, { problems: ['disk'] })
    assert.deepEqual(alerts.news, ['disk new', 'planned-work new', 'planned-work over'])
  })

  it('are not held back by a key that is damaged, or that would never expire', () => {
    assert.deepEqual(parsePlannedWork(plannedWorkText(work), 'session'), work)
    assert.equal(parsePlannedWork(plannedWorkText(work), undefined), undefined)
    for (const text of ['', 'null', plannedWorkText({ ...work, hosts: ['a\nb'] })])
      assert.equal(parsePlannedWork(text, 'session'), undefined)
  })
})
