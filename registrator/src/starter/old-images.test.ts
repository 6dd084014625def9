import assert from 'node:assert/strict'
import { oldImages } from './old-images.ts'

describe('the old images of a host', () => {
  const now = Date.parse('2027-06-01')
  const agent = { 'org.opencontainers.image.title': 'rollcall/registry', 'com.docker.compose.service': 'registry' }

  interface Running {
    name?: string
    labels?: Record<string, string>
    containerCreated?: string
    /** Undefined if Docker has deleted the image. */
    image?: { Created: string; RepoTags?: string[] }
  }

  /** The subject and the date of each notice about a host with this container. */
  async function noticesOf(running: Running): Promise<string[]> {
    const { name = 'rollcall-traefik', labels = {}, containerCreated = '2027-05-30', image } = running
    const container = {
      Names: [`/${name}`],
      ImageID: 'a',
      Created: Date.parse(containerCreated) / 1000,
      Labels: labels,
    }
    const read = async (path: string): Promise<unknown> =>
      path === '/containers/json' ? [container] : (image ?? Promise.reject(new Error('no such image')))
    return (await oldImages(read, now)).map(({ subject, facts }) => `${subject} ${facts?.date}`)
  }

  it('include Traefik and the agent after 90 days, and no container of the user', async () => {
    const image = { Created: '2027-03-02T10:00:00.123456789Z' }
    assert.deepEqual(await noticesOf({ image }), ['traefik 2027-03-02'])
    assert.deepEqual(await noticesOf({ image, name: 'rollcall-registry-1', labels: agent }), ['rollcall 2027-03-02'])
    assert.deepEqual(await noticesOf({ image: { Created: '2027-03-03T10:00:00Z' } }), [])
    assert.deepEqual(
      await noticesOf({ image, name: 'shop-registry-1', labels: { 'com.docker.compose.service': 'registry' } }),
      [],
    )
  })

  it('omit an old Traefik that a recent pull has shown to be the newest', async () => {
    const pulledOn = (date: string) => ({
      Created: '2026-01-01',
      RepoTags: ['traefik:v3', `rollcall/traefik:pulled-${date}`],
    })
    assert.deepEqual(await noticesOf({ image: pulledOn('2027-05-01') }), [])
    assert.deepEqual(await noticesOf({ image: pulledOn('2027-01-01') }), ['traefik 2027-01-01'])
  })

  it('include a recent offline build with old packages', async () => {
    const labels = { ...agent, 'rollcall.updated': '2027-01-01' }
    assert.deepEqual(await noticesOf({ name: 'agent', labels, image: { Created: '2027-05-30' } }), [
      'rollcall 2027-01-01',
    ])
  })

  it("go by the container's age for a reproducible build or a deleted image", async () => {
    const image = { Created: '1970-01-01T00:00:00Z' }
    assert.deepEqual(await noticesOf({ image }), [])
    assert.deepEqual(await noticesOf({ image, containerCreated: '2027-01-01' }), ['traefik 2027-01-01'])
    assert.deepEqual(await noticesOf({ containerCreated: '2027-01-01' }), ['traefik 2027-01-01'])
  })
})
