import assert from 'node:assert/strict'
import { sharesDataLabel } from 'rollcall-core/model/labels'
import type { ProxyContext } from '../deploy/src/proxy/call.ts'
import { composeRequest, type ProxyBench, project, useBench } from './proxy-bench.ts'

describe('the next command after an interrupted update', () => {
  let bench: ProxyBench
  useBench((each) => {
    bench = each
  })

  /** @param containers each as "VERSION NAME STATE" */
  async function recover(containers: string[], labels = {}, prepare = (_context: ProxyContext) => {}) {
    const [engine] = bench.engines
    for (const [version = '', name = '', State] of containers.map((each) => each.split(' ')))
      Object.assign(engine.create(name, composeRequest('web', { labels: { ...labels, version } })), { State })
    await bench.command((_client, context) => {
      prepare(context)
      return context.deployments.change(project, async () => {})
    })
    return engine.containers.map(({ Labels, Names, State }) => `${Labels.version} ${Names[0]?.slice(1)} ${State}`)
  }

  const data = { [sharesDataLabel]: 'true' }
  const cases: [title: string, before: string[], after: string, labels?: object][] = [
    [
      'discards a successor that is not ready',
      ['old web running', 'new web.rollcall-starting running'],
      'old web running',
    ],
    [
      'completes a replacement whose successor serves',
      ['old web running', 'new web.rollcall-ready running'],
      'new web running',
    ],
    [
      'returns to the predecessor if the successor has died',
      ['old web.rollcall-stopping exited', 'new web.rollcall-ready exited'],
      'old web running',
    ],
    ['names a successor whose predecessor is gone', ['new web.rollcall-ready running'], 'new web running'],
    ['starts a predecessor whose rollback was interrupted', ['old web.rollcall-stopping exited'], 'old web running'],
    ['restores a predecessor whose successor is gone', ['old web.rollcall-stopping running'], 'old web running'],
    [
      'keeps a successor that has run with the data',
      ['old web.rollcall-stopping exited', 'new web.rollcall-starting running'],
      'new web running',
      data,
    ],
    [
      'starts the predecessor if the successor has not seen the data',
      ['old web.rollcall-stopping exited', 'new web.rollcall-starting created'],
      'old web running',
      data,
    ],
    [
      'does not start a predecessor that the user has stopped',
      ['old web exited', 'new web.rollcall-starting created'],
      'old web exited',
    ],
  ]
  for (const [title, before, after, labels] of cases)
    it(title, async () => assert.deepEqual(await recover(before, labels), [after]))

  it('rolls back if the hosts do not switch to the successor', async () => {
    const failing = ({ networks }: ProxyContext) =>
      Object.assign(networks, { untilForwarded: () => Promise.reject(new Error('timeout')) })
    assert.deepEqual(await recover(['old web running', 'new web.rollcall-ready running'], {}, failing), [
      'old web running',
    ])
  })
})
