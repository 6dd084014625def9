/** The virtual machine leaves while its containers still send to the other hosts. */
import assert from 'node:assert/strict'
import { until } from '../../../docker/hosts.ts'
import { assertMentions } from '../../../mentions.ts'
import { docker, run, saved, withToken } from '../cluster.ts'
import { inventory } from '../inventory.ts'
import { assertData } from '../workload.ts'

/** leave.sh prints these commands for what it keeps on purpose. */
const advisedCommands = [
  'ip route flush type unreachable metric 4210',
  'rm -r /var/lib/rollcall-projects',
  'rm -r /var/lib/rollcall-backups',
  'rm -r /opt/rollcall/scripts /opt/rollcall/compose',
] as const

export function leavingTests(): void {
  it("leave.sh removes the host from the cluster, and keeps the user's containers and data", async () => {
    docker('host3', 'rm -f peer-host3')
    const output = run('host3', '/opt/rollcall/scripts/leave.sh --yes --purge')
    assertMentions(output, ...advisedCommands)
    run('host3', /docker image rm .*:rollcall-revision-.*/.exec(output)?.[0] ?? assert.fail(output))
    assert.deepEqual(run('host3', `docker ps --format '{{.Names}}' | sort`).split('\n'), ['sender', 'shop-db-1'])
    assertData()
    for (const command of ['registry operator raft list-peers', 'registry catalog nodes', 'registry network'])
      await until(`${command} omits host3`, () => !run('host1', withToken(command)).includes('host3'))
  })

  it('nothing else is left behind', () => {
    run('host3', 'docker rm -f sender shop-db-1 && docker network rm shop_default && docker volume rm shop_data')
    run('host3', `${advisedCommands.join(' && ')} && rmdir /opt/rollcall`)
    const [before, after] = [new Set(saved('inventory').split('\n')), new Set(inventory())]
    const changes = {
      added: [...after].filter((line) => !before.has(line)),
      removed: [...before].filter((line) => !after.has(line)),
    }
    assert.deepEqual(changes, { added: [], removed: [] })
    assert.equal(docker('host3', `images --format '{{.Repository}}' | sort`), 'node\nrollcall/redis\ntraefik')
  })
}
