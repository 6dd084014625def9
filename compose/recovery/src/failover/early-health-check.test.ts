import assert from 'node:assert/strict'
import { earlyPassCommand } from 'registry/container-marks'
import type { ContainerDouble } from '../../../test/container-double.ts'
import { EngineDouble } from '../../../test/engine-double.ts'
import { SimulatedClock } from '../../../test/simulated-clock.ts'
import { EarlyHealthCheck } from './early-health-check.ts'

describe('the early health check', () => {
  let docker: EngineDouble
  let container: ContainerDouble
  let check: EarlyHealthCheck
  let time: number

  /** Starts a container that Docker never checks. */
  function start(settings: object): void {
    const clock = new SimulatedClock()
    clock.after = () => {}
    docker = new EngineDouble('host1', clock)
    time = 0
    container = docker.create('db', { Image: 'db', Labels: {}, HostConfig: {}, Env: ['READY_AFTER=1'], ...settings })
    docker.start(container)
    check = new EarlyHealthCheck({ engine: docker.engine(false), clock: () => time }, container.Id)
  }

  async function pass(seconds: number): Promise<void> {
    for (const end = time + seconds * 1000; time < end; time += 250) await check.step()
  }

  const commands = (): string[] => docker.execs.map(({ command }) => command.join('|'))
  const vouches = async (): Promise<boolean> => check.vouchesFor(await docker.engine(false).containers.inspect('db'))

  it('runs every second until it passes, and announces the pass until the verdict of Docker is overdue', async () => {
    start({ Healthcheck: { Test: ['CMD', 'ready', 'a b'], Interval: 20e9, Timeout: 2e9 } })
    await pass(2)
    assert.deepEqual(commands(), ['ready|a b', 'ready|a b'])
    assert.equal(await vouches(), false)
    docker.exitStatusOf = () => 0
    await pass(5)
    assert.deepEqual(commands().slice(2), ['ready|a b', `${earlyPassCommand}|1|27000`])
    assert.equal(docker.execs.at(-1)?.isStarted, false)
    assert.equal(await vouches(), true)
  })

  it("runs CMD-SHELL in the image's shell, or else in /bin/sh", async () => {
    const Healthcheck = { Test: ['CMD-SHELL', 'ready || exit 1'] }
    start({ Healthcheck })
    await pass(1)
    assert.deepEqual(commands(), ['/bin/sh|-c|ready || exit 1'])
    start({ Healthcheck, Shell: ['bash', '-ec'] })
    await pass(1)
    assert.deepEqual(commands(), ['bash|-ec|ready || exit 1'])
  })

  it('runs nothing for NONE', async () => {
    start({ Healthcheck: { Test: ['NONE'] } })
    await pass(1)
    assert.deepEqual(commands(), [])
    assert.equal(check.hasEnded, true)
  })

  it('waits for the timeout of a check that hangs, and gives up after three such checks', async () => {
    start({ Healthcheck: { Test: ['CMD', 'hang'], Timeout: 5e9 } })
    docker.exitStatusOf = () => null
    await pass(5)
    assert.deepEqual(commands(), ['hang'])
    await pass(60)
    assert.deepEqual(commands(), ['hang', 'hang', 'hang'])
    assert.equal(await vouches(), false)
  })

  it('does not count a pass for a later run of the container', async () => {
    start({ Healthcheck: { Test: ['CMD', 'ready'] } })
    docker.exitStatusOf = () => 0
    await pass(1)
    container.exit(1)
    docker.start(container)
    assert.equal(await vouches(), false)
  })

  it('ends when the container has stopped', async () => {
    start({ Healthcheck: { Test: ['CMD', 'ready'] } })
    await pass(1)
    container.exit(0)
    await pass(2)
    assert.deepEqual(commands(), ['ready'])
    assert.equal(check.hasEnded, true)
  })
})
