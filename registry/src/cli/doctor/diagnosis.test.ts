import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { Client } from '../../client/client.ts'
import { diagnose, diagnosisLines, diagnosisShape, exitCodeOf } from './diagnosis.ts'
import { type DoctorCheck, type DoctorContext, type Finding, ok, skipped } from './finding.ts'

const context: DoctorContext = {
  connection: {},
  environment: {},
  client: new Client({ base: 'http://agent', fetch: () => Promise.reject(new Error('nobody asks here')) }),
  agent: Promise.resolve({ kind: 'silent', reason: 'connection refused' }),
}
const check = (name: string, ...findings: Finding[]): DoctorCheck => ({ name, run: async () => findings })
const diagnosed = (...checks: DoctorCheck[]) => diagnose(checks, context)

describe('a diagnosis', () => {
  it('is one line if all is well, which names what could not be looked at', async () => {
    const reports = await diagnosed(check('disk', ok('2 GB are free')), check('docker', skipped('there is none')))
    assert.equal(exitCodeOf(reports), 0)
    const lines = diagnosisLines(reports, false)
    assert.equal(lines.length, 1)
    assertMentions(lines, 2, 'docker', '-verbose')
    matchSnapshot(lines)
    assert.deepEqual(diagnosisLines(reports, true).slice(0, 2), [
      'skipped  docker  there is none',
      'ok       disk    2 GB are free',
    ])
  })

  it('has errors first, each with what to do and what to type', async () => {
    const reports = await diagnosed(
      check('clock', { status: 'warning', text: 'it is late', advice: 'Wait.' }),
      check('disk', { status: 'error', text: 'it is full', advice: '', command: 'rm old' }),
    )
    assert.equal(exitCodeOf(reports), 2)
    const lines = diagnosisLines(reports, false)
    matchSnapshot(lines.at(-1))
    assert.deepEqual(lines.slice(0, -1), [
      'error    disk   it is full',
      '                $ rm old',
      'warning  clock  it is late',
      '                Wait.',
    ])
    assert.deepEqual(diagnosisShape(reports), {
      Status: 'error',
      Checks: [
        {
          ...{ Name: 'clock', Status: 'warning' },
          Findings: [{ Status: 'warning', Found: 'it is late', Advice: 'Wait.', Command: '' }],
        },
        {
          ...{ Name: 'disk', Status: 'error' },
          Findings: [{ Status: 'error', Found: 'it is full', Advice: '', Command: 'rm old' }],
        },
      ],
    })
  })

  it('says of a check that fails or hangs that it was not made, and has the others', async () => {
    const reports = await diagnose(
      [
        { name: 'broken', run: () => Promise.reject(new Error('no /proc here')) },
        { name: 'slow', run: () => new Promise(() => {}) },
        check('disk', ok('2 GB are free')),
      ],
      context,
      1,
    )
    assert.equal(exitCodeOf(reports), 1)
    const lines = diagnosisLines(reports, false)
    assertMentions(lines, /^warning +broken .*no \/proc here/m, /^warning +slow .*0\.001/m)
    matchSnapshot(lines)
  })
})
