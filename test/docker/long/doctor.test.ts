/** `registry doctor` beside a real Docker engine. `registry/test/doctor` has everything that needs none. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { type DockerHost, startDockerHosts } from '../docker-host.ts'
import { until } from '../hosts.ts'

describe('doctor on a host with Docker', () => {
  let host: DockerHost
  let down: (() => Promise<void>) | undefined
  before(async () => {
    const started = await startDockerHosts('doctor', 1)
    down = started.down
    host = started.hosts[0] as DockerHost
    // This machine's resolver is not reached from there.
    await run('touch /run/resolv.conf; mount --bind /run/resolv.conf /etc/resolv.conf')
  })
  after(() => down?.())

  async function run(command: string): Promise<{ code: number | null; output: string }> {
    const running = host.engine.run('bash', ['-c', command])
    return { code: await running.ended, output: running.output }
  }

  /** Waits until `doctor` has one finding, with this status and these facts. Without arguments: until all is well. */
  const says = (status?: string, ...facts: string[]) =>
    until(`the finding of doctor: ${status ?? 'none'} ${facts.join()}`, async () => {
      const { output } = await run('registry/bin/registry doctor -format=json')
      const { Checks } = JSON.parse(output) as { Checks: { Findings: Record<string, string>[] }[] }
      const faults = Checks.flatMap(({ Findings }) => Findings).filter(
        ({ Status }) => Status === 'error' || Status === 'warning',
      )
      assert.deepEqual(
        faults.map(({ Status }) => Status),
        status === undefined ? [] : [status],
        output,
      )
      for (const fact of facts) assertMentions(`${faults[0]?.Found} ${faults[0]?.Advice}`, fact)
      return true
    })

  it('names containers that should be services, and a registrator that ended', async () => {
    host.startRegistrator()
    host.engine.docker('run', '-d', '--name', 'web', '-p', '8000:80', 'small')
    host.engine.docker('run', '-d', '--name', 'local', '-p', '127.0.0.1:8001:80', 'small')
    host.engine.docker('run', '-d', '--name', 'ignored', '-p', '8002:80', '-e', 'SERVICE_IGNORE=yes', 'small')
    await says()
    host.engine.docker('run', '-d', '--name', 'hidden', '-e', 'SERVICE_NAME=hidden', 'small')
    await says('warning', 'hidden', 'SERVICE_NAME')
    host.engine.docker('rm', '-f', 'hidden')
    host.registrator?.child.kill('SIGKILL')
    await says('error', 'registrator consul://127.0.0.1:8500')
    host.startRegistrator()
    await says()
  })
})
