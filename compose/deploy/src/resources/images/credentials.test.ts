import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { registryAuth } from './credentials.ts'
import { parseImageName } from './image-name.ts'

describe('the credentials for an image', () => {
  let directory: string
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'credentials-'))
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  const auth = btoa('ann:p:ss>>>???')
  const stored = { username: 'ann', password: 'p:ss>>>???' }

  async function credentialsFor(image: string, config: object | string, variables = {}): Promise<object | undefined> {
    writeFileSync(join(directory, 'config.json'), typeof config === 'string' ? config : JSON.stringify(config))
    const header = await registryAuth(parseImageName(image).registry, {
      DOCKER_CONFIG: directory,
      PATH: directory,
      ...variables,
    })
    if (header === undefined) return undefined
    assert.match(header, /^([\w=-]{4})+$/)
    return JSON.parse(Buffer.from(header, 'base64url').toString())
  }

  it("are those of the image's registry, and of no other", async () => {
    const config = { auths: { 'https://index.docker.io/v1/': { auth }, 'https://r.example:5000/v2/': { auth } } }
    for (const image of ['redis', 'ann/app:1', 'docker.io/library/redis@sha256:12'])
      assert.deepEqual(await credentialsFor(image, config), { ...stored, serveraddress: 'https://index.docker.io/v1/' })
    assert.deepEqual(await credentialsFor('r.example:5000/a', config), { ...stored, serveraddress: 'r.example:5000' })
    for (const image of ['r.example/a', 'localhost/a']) assert.equal(await credentialsFor(image, config), undefined)
  })

  it('come from the credential helper of the registry, or else from the store', async () => {
    const helper = (name: string, user: string) =>
      writeFileSync(
        join(directory, `docker-credential-${name}`),
        `#!/bin/sh\nread -r server\necho '{"Username":"${user}","Secret":"'$1-$server'"}'`,
        { mode: 0o755 },
      )
    helper('store', 'ann')
    helper('cloud', '<token>')
    const config = { credsStore: 'store', credHelpers: { 'b.io': 'cloud', 'c.io': 'missing' }, auths: { 'c.io': {} } }
    assert.deepEqual(await credentialsFor('a.io/x', config), {
      username: 'ann',
      password: 'get-a.io',
      serveraddress: 'a.io',
    })
    assert.deepEqual(await credentialsFor('b.io/x', config), { identitytoken: 'get-b.io', serveraddress: 'b.io' })
    assert.equal(await credentialsFor('c.io/x', config), undefined)
  })

  it('come from DOCKER_AUTH_CONFIG first, unless Docker ignores the variable', async () => {
    const config = { auths: { 'a.io': { auth }, 'b.io': { auth } } }
    const auths = { 'a.io': { auth: btoa('ci:job') } }
    const find = (image: string, DOCKER_AUTH_CONFIG: string) => credentialsFor(image, config, { DOCKER_AUTH_CONFIG })
    assert.deepEqual(await find('a.io/x', JSON.stringify({ auths })), {
      username: 'ci',
      password: 'job',
      serveraddress: 'a.io',
    })
    assert.deepEqual(await find('b.io/x', JSON.stringify({ auths })), { ...stored, serveraddress: 'b.io' })
    for (const text of ['', '{', 'null', JSON.stringify({ auths, credsStore: 'a' }), '{"auths":{"a.io":{"auth":""}}}'])
      assert.deepEqual(await find('a.io/x', text), { ...stored, serveraddress: 'a.io' })
  })

  it('are read from a file with a byte order mark, and not quoted from a damaged file', async () => {
    const text = JSON.stringify({ auths: { 'a.io': { auth } } })
    assert.deepEqual(await credentialsFor('a.io/x', `\ufeff${text}\r\n`), { ...stored, serveraddress: 'a.io' })
    await assert.rejects(
      credentialsFor('a.io/x', `${auth}${text}`),
      ({ message }: Error) => message.includes('config.json') && !message.includes(auth.slice(0, 6)),
    )
  })
})
