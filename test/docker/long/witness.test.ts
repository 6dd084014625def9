/** Two servers and a witness in one network. */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { previousRelease, recordedFile } from '../../released/releases.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { floatingAddress } from '../host-loss/entry-cluster.ts'
import { LaptopCluster } from '../laptop-cluster.ts'
import { witnessTests } from '../witness/witness-tests.ts'

describe('two servers and a witness', () => {
  const cluster = new LaptopCluster('witness')
  const { assertWitnessIsEmpty } = witnessTests(cluster, {
    servers: ['host1', 'host2'],
    witness: 'host3',
    floatingAddress,
    switchAddress: '10.0.77.1',
    initOptions: '',
  })

  it('gets nothing on the witness from the plugin of the previous release', async () => {
    const folder = `${cluster.folder}/previous-plugin`
    mkdirSync(folder, { recursive: true })
    cluster.hosts.must(['tar', '-xzf', recordedFile(previousRelease.commit, 'images.tar.gz'), '-C', folder, 'dist'])
    const project = new Project(cluster, 'previous')
    const worker = { ...program('setInterval(() => {}, 1000)'), deploy: { replicas: 3 } }
    project.write('compose.yml', { services: { worker } })
    const plugin = `cd ${project.directory} && node ${folder}/dist/docker-rollcall.mjs`
    await cluster.operate(`${plugin} compose up -d`)
    assert.equal(project.containers(['host1', 'host2']).length, 3)
    assertWitnessIsEmpty()
    await project.compose('down')
  })
})
