/** `compose exec` against a loop of freezes. `compose/test/exec.test.ts` has the single cases. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { root, until } from '../hosts.ts'

const rounds = 10

export function execTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const notes = new Project(cluster, 'notes')
  const runs = (): string[] => hosts.type('host2', 'docker exec notes-app-1 cat /tmp/runs').split('\n').sort()

  it('run each command once, with its input and its exit status', async () => {
    notes.write('compose.yml', { services: { app: { image: 'rollcall/redis', init: true, command: 'sleep 1d' } } })
    notes.write(
      'piped.sh',
      `seq 100000 | docker rollcall compose exec -T app sh -c "echo piped $1 >>/tmp/runs; wc -l; exit 3"`,
    )
    notes.write('terminal.sh', `docker rollcall compose exec app sh -c "echo terminal $1 >>/tmp/runs; tty; exit 4"`)
    notes.place({ app: 'host2' })
    await notes.compose('up -d')
    const end = '/var/local/end-of-freezes'
    const freezes = cluster.network.type('host2', `${root}/test/docker/backups/freeze-loop.sh notes-app-1 ${end}`)
    const expected: string[] = []
    try {
      for (let round = 0; round < rounds; round++) {
        const piped = await cluster.start(`cd notes && sh piped.sh ${round}`).result
        assert.deepEqual({ code: piped.code, output: piped.output }, { code: 3, output: '100000' })
        const terminal = await cluster.start(`cd notes && script -qec 'sh terminal.sh ${round}' /dev/null`).result
        assert.equal(terminal.code, 4, terminal.output)
        assertMentions(terminal.output, '/dev/pts/')
        await notes.compose(`exec --detach app sh -c 'echo detached ${round} >>/tmp/runs'`)
        expected.push(`piped ${round}`, `terminal ${round}`, `detached ${round}`)
      }
    } finally {
      hosts.type('host2', `touch ${end}`)
      await freezes
    }
    await until('the last detached command has run', () => runs().length >= expected.length)
    assert.deepEqual(runs(), expected.sort())
  })

  it('fail after `docker pause`', async () => {
    hosts.type('host2', 'docker pause notes-app-1')
    assertMentions(await notes.refused('exec -T app true'), 'paused')
    hosts.type('host2', 'docker unpause notes-app-1')
    await notes.compose('down')
  })
}
