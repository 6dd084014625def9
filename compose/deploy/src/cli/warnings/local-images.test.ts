import assert from 'node:assert/strict'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { parseImageName } from '../../resources/images/image-name.ts'
import { contextSocket } from '../access/context.ts'
import { localImageAdvice } from './local-images.ts'

interface Situation {
  service?: ComposeService
  hasFailedPull?: boolean
  isOnHosts?: boolean
  /** Of the image on this machine. */
  architecture?: string
  currentContext?: 'desktop' | 'rollcall'
  engines?: string
  hasLocalImage?: boolean
}

function adviceIn(situation: Situation): Promise<string[]> {
  const { hasFailedPull = true, hasLocalImage = true, architecture = 'amd64', currentContext = 'desktop' } = situation
  const environment = { DOCKER_CONFIG: '/nonexistent', ROLLCALL_ENGINES: situation.engines }
  const endpoints = {
    desktop: 'unix:///home/me/docker.sock',
    remote: 'ssh://me@other',
    rollcall: `unix://${contextSocket(environment)}`,
  }
  const docker = async (args: readonly string[]): Promise<string> => {
    if (args[0] === 'context')
      return Object.entries(endpoints)
        .map(([name, endpoint]) => `${name} ${name === currentContext} ${endpoint}\n`)
        .join('')
    const context = args[0] === '--context' ? args[1] : currentContext
    if (context === 'desktop' && !hasLocalImage) throw new Error('No such image')
    return `${architecture}\n`
  }
  const resources = {
    hosts: { reachable: async () => [{ engine: { info: async () => ({ Architecture: 'x86_64' }) } }] },
    images: {
      delivery: { failedPulls: new Set(hasFailedPull ? [parseImageName('shop').reference] : []) },
      inspect: async () => situation.isOnHosts,
    },
  }
  const services = { web: { image: 'shop', ...situation.service }, worker: { image: 'shop', ...situation.service } }
  const local = { project: { name: 'shop', services }, services: Object.keys(services) }
  return localImageAdvice(resources as never, local, environment, docker)
}

describe("the advice for an image that only the user's machine has", () => {
  it('names the command that sends the image, once', async () => matchSnapshot(await adviceIn({})))

  it("names the hosts' platform, and a pull policy that would pull again", async () =>
    matchSnapshot(await adviceIn({ architecture: 'arm64', service: { pull_policy: 'always' } })))

  it("saves from this machine's engine while the cluster's context is selected", async () =>
    assertMentions(await adviceIn({ currentContext: 'rollcall' }), 'docker --context desktop save'))

  it('needs no context with ROLLCALL_ENGINES', async () =>
    assertMentions(await adviceIn({ engines: 'host1=none,host2=ssh://me@two' }), '| docker -H ssh://me@two load'))

  it('is also given for an image that is never pulled', async () =>
    assertMentions(await adviceIn({ hasFailedPull: false, service: { pull_policy: 'never' } }), 'docker save'))

  it('is left out if sending the image would not help', async () => {
    assert.deepEqual(await adviceIn({ hasLocalImage: false }), [])
    assert.deepEqual(await adviceIn({ hasFailedPull: false }), [])
    assert.deepEqual(await adviceIn({ isOnHosts: true }), [])
    assert.deepEqual(await adviceIn({ service: { build: {} } }), [])
  })
})
