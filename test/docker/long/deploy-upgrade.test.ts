/** Today's build takes over a project that release f86eb943 has deployed and moved. The tests depend on their order. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { rollcallVersion } from 'registry/versions'
import { DeployCluster } from '../deploy/cluster.ts'
import { ReleasedProject } from '../deploy/released-project.ts'
import { names, skipAfterFailure } from '../hosts.ts'

describe('a project that f86eb943 has deployed', () => {
  const cluster = new DeployCluster('deploy-upgrade')
  const project = new ReleasedProject(cluster, 'shop')
  skipAfterFailure()
  before(() => project.deployWith('f86eb943'))
  after(() => cluster.stop())

  async function assertUpKeepsContainers(): Promise<void> {
    const before = project.containers()
    await project.compose('up -d --wait')
    assert.deepEqual(project.containers(), before)
    project.assertRows()
  }

  async function update(version: number): Promise<void> {
    const layout = project.layout()
    cluster.variables = `VERSION=${version}`
    project.write('password.txt', `password ${version}`)
    project.write('site/index.html', `page ${version}`)
    await project.compose('up -d --wait')
    assert.deepEqual(project.layout(), layout)
    assertRuns(version)
  }

  function assertRuns(version: number): void {
    const files = '$(cat /run/secrets/password) $(cat /files/seed.txt)'
    assert.deepEqual(project.run('db', `echo $VERSION ${files}`), [`${version} password ${version} seed`])
    assert.deepEqual(project.run('web', 'echo $VERSION $(cat /site/*)'), Array(3).fill(`${version} page ${version}`))
    project.addRow()
    project.assertRows()
  }

  it('keeps its containers when the new plugin runs up on the old hosts', async () => {
    await project.usePlugin('built')
    assert.equal(await cluster.type('docker rollcall version'), rollcallVersion)
    await assertUpKeepsContainers()
  })

  it('gets a changed file from the new plugin on the old hosts', async () => {
    project.write('site/index.html', 'edited')
    await assertUpKeepsContainers()
    assert.deepEqual(project.run('web', 'cat /site/*'), Array(3).fill('edited'))
  })

  it('keeps the files that a second checkout lacks on the old hosts', async () => {
    // With the same path, Compose keeps the release's containers, which the next test needs.
    await cluster.type(`set -e; mv shop first; cp -r first shop; cd shop
      rm site/index.html data/seed.txt; echo second | tee site/.marker data/.marker`)
    await assertUpKeepsContainers()
    assert.deepEqual(project.run('web', 'cat /site/.marker /site/index.html'), Array(3).fill('second\nedited'))
    assert.deepEqual(project.run('db', 'cat /files/seed.txt'), ['seed'])
    await cluster.type('rm -r shop && mv first shop')
  })

  it('keeps its containers when the hosts are upgraded, and in the next up', async () => {
    const before = project.containers()
    for (const host of names) project.upgradeHost(host)
    assert.deepEqual(project.containers(), before)
    await assertUpKeepsContainers()
    assert.match(await cluster.type('docker rollcall history shop'), /^1 .*found running/m)
  })

  it('is updated with its data', () => update(2))

  it("returns to the release's containers in a rollback, and keeps its data", async () => {
    await cluster.type('docker rollcall rollback --yes shop 1')
    assert.deepEqual(project.run('web', 'echo $VERSION $(cat /site/*)'), Array(3).fill('edited'))
    project.assertRows()
    await update(2)
  })

  it('is moved with its data', async () => {
    await project.moveDatabase('host2')
    assertRuns(2)
    await assertUpKeepsContainers()
  })

  it('is still updated by the released plugin', async () => {
    await project.usePlugin('released')
    assert.equal(await cluster.type('docker rollcall version'), '0.6.0')
    await assertUpKeepsContainers()
    await update(3)
    await project.usePlugin('built')
    await assertUpKeepsContainers()
  })

  it('finds its data after down', async () => {
    await project.compose('down')
    assert.deepEqual([project.containers(), project.resources('network')], [[], []])
    await project.compose('up -d --wait')
    assertRuns(3)
  })

  it('loses its volume in down -v, and keeps ./data', async () => {
    const [rows] = project.run('db', 'cat /files/rows')
    const format = '{{range .Mounts}}{{if eq .Destination "/files"}}{{.Source}}{{end}}{{end}}'
    const source = cluster.hosts.type('host2', `docker inspect --format '${format}' shop-db-1`)
    assert.deepEqual(project.resources('volume'), ['host2 shop_rows'])
    await project.compose('down -v')
    assert.deepEqual([project.containers(), project.resources('volume')], [[], []])
    assert.equal(readFileSync(cluster.pathOn('host2', `${source}/rows`), 'utf8').trim(), rows)
  })
})
