/** What the commands for hosts do with an isolated clone. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { advisedCommands } from './advice.ts'
import { tracesOf } from './histories/clone-rules.ts'
import { ClusterProbe } from './histories/cluster-probe.ts'
import { ProjectBench } from './project-bench.ts'

const removal = 'compose -p copy down -v'

describe('the host of a clone', () => {
  let bench: ProjectBench
  const traces = async (): Promise<string[]> => tracesOf(await new ClusterProbe(bench).inventory(), 'copy')

  beforeEach(async () => {
    bench = new ProjectBench()
    await bench.apply({
      db: { backup: '1h', host: 'host1', volumes: ['rows:/rows', './uploads:/uploads'] },
      web: { host: 'host1' },
    })
    bench.writeFile('db', '/rows/file', 'saved')
    await bench.expect('clone shop copy --host host3')
  })
  afterEach(() => bench.close())

  async function abandon(): Promise<string> {
    bench.cutPower('host3')
    return bench.expect('abandon --yes --restore host3')
  }

  async function readmit(): Promise<void> {
    bench.engineOf('host3').isDown = false
    await bench.expect('readmit --yes host3')
  }

  for (const state of ['runs', 'is down'])
    it(`is empty after the advice of a drain, if the clone ${state}`, async () => {
      if (state === 'is down') await bench.expect('compose -p copy down')
      const output = await bench.expect('drain host3', 3)
      assert.deepEqual(output.match(/(?<=^ {4}docker rollcall ).*/gm), [removal])
      assert.equal(bench.find('copy/web')?.host, state === 'runs' ? 'host3' : undefined)
      await bench.expect(removal)
      await bench.expect('drain host3')
    })

  it('is abandoned with the advice to delete the clone', async () => {
    const advice = advisedCommands(await abandon())
    assert.deepEqual(advice, [removal, 'host remove host3'])
    await bench.expect(removal)
    assert.deepEqual(await traces(), [])
  })

  it('loses a deleted clone when it is readmitted', async () => {
    await abandon()
    await bench.expect(removal)
    await readmit()
    assert.deepEqual(await traces(), [])
  })

  it('loses only its own clone if another host has a new clone of that name', async () => {
    await abandon()
    await bench.expect(removal)
    await bench.expect('clone shop copy --host host2')
    await readmit()
    assert.deepEqual(
      (await traces()).filter((title) => title.startsWith('host3')),
      [],
    )
    assert.equal(bench.stateOf('copy/db'), 'app:1 running')
    assert.equal(bench.readFile('copy/db', '/rows/file'), 'saved')
  })

  it('keeps the data of a clone that was not deleted when it is readmitted', async () => {
    const path = bench.pathOf('copy/db', '/rows/file')
    fs.writeFileSync(path, 'edited')
    await abandon()
    await readmit()
    assert.equal(fs.readFileSync(path, 'utf8'), 'edited')
    await bench.expect(removal)
    assert.deepEqual(await traces(), [])
  })
})
