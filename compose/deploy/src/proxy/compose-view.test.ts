import assert from 'node:assert/strict'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { ComposeView } from './compose-view.ts'

function keeps({ assets = 'old', volume = 'old', network = 'old' }): boolean {
  const labelsWith = (id: string) => ({
    'com.docker.compose.config-hash': '1',
    'com.docker.compose.image-volume-digest': `/assets=${id}`,
  })
  const front = { depends_on: { app: {} }, networks: { back: null } }
  const view = new ComposeView({ name: 'shop', services: { front }, networks: { back: { name: network } } }, false)
  const container = {
    State: 'running',
    Labels: labelsWith('old'),
    Mounts: [{ Name: 'old', Destination: '/data' }],
    NetworkSettings: { Networks: { old: {} } },
  } as unknown as ContainerSummary
  const Labels = {
    ...labelsWith(assets),
    'com.docker.compose.replace': 'front-1',
    'com.docker.compose.project.working_dir': '/other',
  }
  view.noteRecreation('app')
  return view.keeps('front', container, { Image: 'front', Labels, HostConfig: { Binds: [`${volume}:/data/:rw`] } })
}

describe('a dependent in a rolling update', () => {
  it('keeps running if it is unchanged', () => assert.equal(keeps({}), true))

  for (const part of ['assets', 'volume', 'network'])
    it(`is recreated after a change of its ${part}`, () => assert.equal(keeps({ [part]: 'new' }), false))
})
