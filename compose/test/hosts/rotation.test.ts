/** `access rotate` on the doubles. The agents' part has its own tests, and `test/docker/long/access.test.ts` combines both. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { readSettings } from '../../deploy/src/cli/access/settings.ts'
import { HostBench } from './host-bench.ts'
import { managementToken } from './secrets-double.ts'

describe('access rotate', () => {
  let bench: HostBench
  beforeEach(async () => {
    bench = new HostBench()
    await bench.expectHosts('init --yes root@host1 root@host2 root@host3')
  })
  afterEach(() => bench.close())

  const rotate = (status = 0) => bench.expectHosts('access rotate --yes', status)
  const shownToken = (output: string) => /^ {2}Management token: (\S+)$/m.exec(output)?.[1]

  function assertRotated(token: string | undefined): void {
    const { secrets } = bench.membership
    assert.equal(secrets.phase, 'idle')
    assert.deepEqual(secrets.managementTokens, [token])
    assert.notEqual(token, managementToken)
    assert.ok(secrets.isValid(readSettings(process.env)?.token ?? ''))
    assert.deepEqual(secrets.lockedOut, [])
  }

  it("revokes the laptops' tokens, and lists the tokens that stay", async () => {
    const { secrets } = bench.membership
    const teammate = secrets.laptopToken('teammate')
    const own = secrets.add('Prometheus', 'monitoring')
    const colleague = secrets.add('read-only access for bob', 'rollcall-read-only')
    secrets.add('registrator of host1', 'rollcall-registrator')
    const output = await rotate()
    matchSnapshot(output)
    assertRotated(shownToken(output))
    assert.equal(secrets.isValid(teammate), false)
    assert.equal(secrets.isValid(own.SecretID), true)
    assert.equal(secrets.isValid(colleague.SecretID), true)
  })

  it('deletes the copy of the former management token, which later commands would use', async () => {
    bench.server('host2').unshownToken = managementToken
    await rotate()
    assert.equal(bench.server('host2').unshownToken, '')
  })

  it('changes nothing in a dry run, without consent, or with another token', async () => {
    await bench.expectHosts('access rotate --dry-run')
    assertMentions(await bench.expectHosts('access rotate', 1), '--yes')
    process.env.CONSUL_HTTP_TOKEN = readSettings(process.env)?.token
    assertMentions(await rotate(1), 'management token')
    assert.equal(bench.membership.secrets.number, 0)
  })

  it('does not begin while a host is down, but after its removal', async () => {
    bench.cutPower('host1')
    assertMentions(await rotate(1), 'host1 is unreachable', 'docker rollcall host remove host1')
    assert.equal(bench.membership.secrets.number, 0)
    assertMentions(await bench.expectHosts('host remove --yes host1'), 'docker rollcall access rotate')
    assertRotated(shownToken(await rotate()))
  })

  it('waits for a host that fails meanwhile, and asks for another rotation after its removal', async () => {
    const { secrets } = bench.membership
    const laptop = bench.newLaptop()
    laptop.beforeRequest = () => {
      if (secrets.phase === 'trusting' && bench.isAlive('host1')) bench.cutPower('host1')
    }
    assertMentions((await bench.operate('access rotate --yes', laptop)).output, 'docker rollcall host remove host1')
    assert.deepEqual(secrets.managementTokens, [managementToken])
    await bench.expectHosts('host remove --yes host1')
    const output = await rotate(1)
    assertMentions(output, 'host1 was removed during the rotation')
    process.env.CONSUL_HTTP_TOKEN = shownToken(output)
    assertRotated(shownToken(await rotate()))
  })

  it('replaces a management token that a snapshot has brought from the rotation of another cluster', async () => {
    const restored = shownToken(await rotate())
    process.env.CONSUL_HTTP_TOKEN = restored
    bench.membership.secrets.number = 0
    const token = shownToken(await rotate())
    assert.notEqual(token, restored)
    assertRotated(token)
  })

  it('is not advised after the removal of a running host', async () => {
    assert.doesNotMatch(await bench.expectHosts('host remove --yes host1'), /access rotate/)
  })

  it('continues after a lost connection at any request, and never revokes a token before it has shown the next', async () => {
    const stoppedSteps = new Set<string>()
    for (let requests = 1; ; requests++) {
      const laptop = bench.newLaptop()
      let requestsLeft = requests
      laptop.beforeRequest = () => {
        laptop.isCut = --requestsLeft === 0
      }
      const { status, output } = await bench.operate('access rotate --yes', laptop)
      if (status === 0) break
      stoppedSteps.add(/Step (\d) of 5 did not finish/.exec(output)?.[1] ?? 'before the plan')
      process.env.CONSUL_HTTP_TOKEN = shownToken(output) ?? process.env.CONSUL_HTTP_TOKEN
      process.env.CONSUL_HTTP_TOKEN = shownToken(await rotate()) ?? process.env.CONSUL_HTTP_TOKEN
      assertRotated(process.env.CONSUL_HTTP_TOKEN)
    }
    assert.deepEqual([...stoppedSteps], ['before the plan', '1', '2', '3', '4', '5'])
  })
})
