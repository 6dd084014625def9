/** How the Docker tests list the containers of a project, with a shell function in place of `docker`. */
import assert from 'node:assert/strict'
import type { DeployCluster } from '../docker/deploy/cluster.ts'
import { Project } from '../docker/deploy/project.ts'
import { type CommandResult, Hosts } from '../docker/hosts.ts'

const database = 'db /shop-db-1 running 1a sha256:2b 2026-01-01T00:00:00Z'

/** @param inspect the shell commands with which `docker inspect` responds */
function containersWith(inspect: string): ReturnType<Project['containers']> {
  class LocalHosts extends Hosts {
    override script(words: string[]): CommandResult {
      // xargs cannot call a function of the shell.
      const standIns = `docker() { echo 1a 3c; }; xargs() { ${inspect}; }`
      return super.script(['bash', '-c', `${standIns}; ${words.at(-1)}`])
    }
  }
  const cluster = { hosts: new LocalHosts('containers') as Hosts } as DeployCluster
  return new Project(cluster, 'shop').containers(['host2'])
}

describe('the containers of a project in the Docker tests', () => {
  const expected = {
    host: 'host2',
    service: 'db',
    name: 'shop-db-1',
    state: 'running',
    id: '1a',
    image: 'sha256:2b',
    startedAt: '2026-01-01T00:00:00Z',
  }

  it('have the fields that Docker reports', () => {
    assert.deepEqual(containersWith(`echo ${database}`), [expected])
  })

  for (const error of ['Error: No such object: 3c', 'error: no such object: 3c'])
    it(`leave out a container that is removed after it was listed: ${error}`, () => {
      assert.deepEqual(containersWith(`echo ${database}; echo ${error} >&2; return 123`), [expected])
      assert.deepEqual(containersWith(`echo; echo ${error} >&2; return 123`), [])
    })

  it('are not returned after any other error', () => {
    const errors = 'echo Error: No such object: 3c >&2; echo Cannot connect to the Docker daemon >&2'
    assert.throws(() => containersWith(`echo ${database}; ${errors}; return 123`), /exit 123.*Cannot connect/s)
    assert.throws(() => containersWith('return 125'), /exit 125/)
  })
})
