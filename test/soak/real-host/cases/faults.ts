/** What happens to a host in its life. The cluster must recover without a command. Each case can run alone, and more than once. */
import assert from 'node:assert/strict'
import { until } from '../../../docker/hosts.ts'
import { hosts, machine, run, withToken } from '../cluster.ts'
import { disconnects, inProject, untilWorking } from '../workload.ts'

export function faultTests(): void {
  it('a reboot', async () => {
    await machine.reboot()
    await untilRecovered()
  })

  it('a power cut', async () => {
    await machine.cutPower()
    await until('host3 has failed', () => /^host3 .* failed /m.test(run('host1', withToken('registry members'))))
    await until('db has left DNS', () => hosts.dig('host1', 'shop-db.service.consul').length === 0)
    await machine.powerOn()
    await untilRecovered()
  })

  for (const command of ['ufw reload', 'systemctl restart systemd-networkd']) {
    it(`${command}, which breaks no connection`, async () => {
      const before = { routes: guardRoutes(), disconnects: disconnects() }
      assert.notEqual(before.routes, '')
      run('host3', command)
      await untilWorking()
      await until('the private addresses are blocked again', () => guardRoutes() === before.routes)
      assert.deepEqual(disconnects(), before.disconnects)
    })
  }

  it('a restart of Docker', async () => {
    run('host3', 'systemctl restart docker')
    await untilRecovered()
  })
}

const guardRoutes = (): string => run('host3', 'ip route show type unreachable')

async function untilRecovered(): Promise<void> {
  await untilWorking()
  assert.deepEqual(inProject('docker compose ps --services --status running').split('\n').sort(), [
    'db',
    'web',
    'worker',
  ])
}
