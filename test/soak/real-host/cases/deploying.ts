/** Root deploys from the virtual machine, and leaves the context `rollcall` selected for all later cases. */
import assert from 'node:assert/strict'
import { until } from '../../../docker/hosts.ts'
import { assertMentions } from '../../../mentions.ts'
import { docker, run, withToken } from '../cluster.ts'
import { inProject, startPeers, startSender, untilWorking, writeData, writeProject } from '../workload.ts'

const proxyState = (): string => run('host3', 'systemctl show --value -p ActiveState docker-rollcall.service')

export function deployingTests(): void {
  it('systemd starts the proxy for docker compose up', () => {
    run('host3', withToken('docker rollcall connect'))
    run('host3', 'docker context use rollcall')
    writeProject()
    assert.equal(proxyState(), 'inactive')
    inProject('docker compose up -d')
    assert.equal(proxyState(), 'active')
    writeData()
  })

  it('containers reach each other by name', async () => {
    startPeers()
    startSender()
    await untilWorking()
  })

  it("the host's commands use the local engine", () => {
    assertMentions(run('host3', withToken('registry members')), 'host1', 'host2', 'host3')
  })

  it('the idle proxy exits, and starts again for an update', async () => {
    await until('the proxy has exited', () => proxyState() === 'inactive')
    inProject('VERSION=2 docker compose up -d')
    assert.equal(docker('host1', 'exec shop-web-1 printenv VERSION'), '2')
    await untilWorking()
  })
}
