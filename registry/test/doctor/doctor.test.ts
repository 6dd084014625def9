/** `registry doctor` on hosts that are broken on purpose: it names the cause, and after the cure it has nothing more to say. */

import assert from 'node:assert/strict'
import { DaemonDouble } from '../../../registrator/test/daemon-double.ts'
import { mentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { diagnosis, expectCured, expectWell, freshAfterFailure } from './cure.ts'
import { dockerFaults, hostFaults } from './faults.ts'
import { type TrialHost, trialHosts } from './trial-host.ts'

describe('doctor names what is wrong on a host, and how to cure it', () => {
  const docker = new DaemonDouble()
  let host: TrialHost
  freshAfterFailure(async () => {
    const { hosts, down } = await trialHosts(1)
    host = hosts[0] as TrialHost
    host.write('docker-host', docker.host)
    await host.run('start-agent')
    return down
  })
  before(() => docker.start())
  after(() => docker.stop())

  it('in one line where all is well: with an API for all of a private network, and the services of the demo', async () => {
    await host.run('start-agent -client=0.0.0.0; registry services register -name=distributed_app -port=80')
    await until('all is well, and no check is skipped', async () => {
      const { Checks } = await diagnosis(host, {})
      const others = Checks.flatMap(({ Findings }) => Findings).filter(({ Status }) => Status !== 'ok')
      assert.deepEqual(others, [])
      return true
    })
    await expectWell(host, 'registry doctor')
  })

  for (const fault of [...hostFaults, ...dockerFaults]) it(fault.title, () => expectCured(host, fault))

  it('a container without a published port', async () => {
    const { NetworkSettings, Config } = docker.container
    const published = NetworkSettings.Ports as NonNullable<typeof NetworkSettings.Ports>
    Object.assign(NetworkSettings, { Ports: { '6379/tcp': null } })
    Object.assign(Config, { Env: ['SERVICE_NAME=api'] })
    const shell = 'export DOCKER_HOST=$(cat docker-host)'
    await host.run(`${shell}; start-registrator`)
    await until('the finding', async () => {
      const { output } = await host.run(`${shell}; registry doctor`)
      return mentions(output, /^\w+ +docker .*redis\.0/m, 'SERVICE_NAME', '-p PORT')
    })
    Object.assign(NetworkSettings, { Ports: published })
    docker.events?.write(
      `${JSON.stringify({ Type: 'container', Action: 'start', Actor: { ID: docker.container.Id } })}\n`,
    )
    await expectWell(host, `${shell}; registry doctor`)
  })
})
