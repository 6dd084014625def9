/** A restore builds a lost image. The real Compose reads the project, and sends its build through the proxy to the engine doubles. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { text } from 'node:stream/consumers'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { advisedCommands } from './advice.ts'
import { put } from './file-site.ts'
import { builtId } from './image-store.ts'
import { ProjectBench, target } from './project-bench.ts'
import { useComposeFolder } from './slow/compose-folder.ts'

/** The name that Compose gives to the image of `web`. */
const image = 'shop-web'
const composeFile = (services: object, name = 'shop'): Record<string, string> => ({
  'compose.yaml': JSON.stringify({ name, services }),
  Dockerfile: 'FROM scratch\n',
})

describe('a restore in a new cluster, whose hosts lack the built image,', function () {
  this.timeout(120_000)
  let former: ProjectBench
  let bench: ProjectBench
  /** The content of the data at each start of a container. */
  let starts: (string | undefined)[]

  useComposeFolder('2')
  beforeEach(async () => {
    former = new ProjectBench()
    await former.command((client) => client.stream({ method: 'POST', path: `/build?t=${image}&remote=old` }).then(text))
    await former.expect(`backup target ${target}`)
    const service = { image, backup: '1h', volumes: ['uploads:/uploads'] }
    await former.apply({ web: service, worker: service })
    former.writeFile('web', '/uploads/file', 'saved')
    await former.expect('backup now shop')
    bench = new ProjectBench(former.world)
    bench.file = former.file
    starts = []
    bench.program = (name) => void starts.push(bench.readFile(name, '/uploads/file'))
    // The doubles have only the classic builder.
    Object.assign(process.env, { DOCKER_BUILDKIT: '0' })
    await bench.expect(`backup target ${target}`)
  })
  afterEach(() => {
    bench.close()
    former.close()
  })

  const buildCount = (): number =>
    bench.engines.flatMap(({ changes }) => changes).filter((each) => each === 'POST /build').length
  const shown = (output: string): string => output.replaceAll(process.cwd(), 'DIRECTORY')
  function assertNothingCreated(): void {
    assert.equal(bench.stateOf('web'), 'missing')
    assert.deepEqual(
      bench.engines.flatMap(({ volumes }) => [...volumes.keys()]),
      [],
    )
  }

  it('builds the image once, and starts the services only with their data', async () => {
    put('.', composeFile({ worker: { image }, web: { build: '.' } }))
    const output = await bench.expect('restore --yes shop --host host2')
    matchSnapshot(shown(output).match(/^.*(Building|built).*$/gm))
    assert.deepEqual(starts, ['saved', 'saved'])
    assert.equal(buildCount(), 1)
    for (const service of ['web', 'worker']) assert.equal(bench.find(service)?.container.ImageID, builtId(''))
  })

  it('builds under the present tag, and lets the next up apply the settings of the new image', async () => {
    const service = { image: 'shop-web:new', backup: '1h', volumes: ['uploads:/uploads'] }
    put('.', composeFile({ web: { build: '.', image: service.image }, worker: { image: service.image } }))
    await bench.expect('restore --yes shop')
    assert.equal(bench.find('web')?.container.ImageID, builtId(''))
    assert.equal(bench.find('web')?.container.Labels['com.docker.compose.config-hash'], '')
    await bench.apply({ web: service, worker: service })
    assert.deepEqual(new Set(starts), new Set(['saved']))
  })

  it("names the same command outside the project's directory, and builds nothing for another project", async () => {
    const outputs = [await bench.expect('restore --yes shop --host host2', 1)]
    put('.', composeFile({ web: { build: '.', image }, worker: { image } }, 'blog'))
    outputs.push(await bench.expect('restore --yes shop --host host2', 1))
    matchSnapshot(outputs.map(shown))
    assert.deepEqual(outputs.flatMap(advisedCommands), Array(2).fill('restore --yes shop --host host2'))
    assert.equal(buildCount(), 0)
    assertNothingCreated()
  })

  it('asks before the build, which changes the image of the project', async () => {
    put('.', composeFile({ worker: { image }, web: { build: '.' } }))
    assertMentions(await bench.expect('restore shop', 1), 'add --yes')
    assert.equal(buildCount(), 0)
  })

  it('creates nothing if the build fails', async () => {
    put('.', composeFile({ web: { build: '.' }, worker: { image } }))
    fs.rmSync('Dockerfile')
    assertMentions(await bench.expect('restore --yes shop', 1), 'cannot build the image of web')
    assertNothingCreated()
  })

  it('names the steps of a deployment if the Compose file does not build the image', async () => {
    put('.', composeFile({ web: { image }, worker: { image } }))
    assert.deepEqual(advisedCommands(await bench.expect('restore --yes shop', 1)), [
      'compose up -d',
      'restore --yes shop',
    ])
    assertNothingCreated()
  })
})
