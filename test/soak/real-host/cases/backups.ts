/** The freeze with cgroup v2 and systemd's cgroup driver. The virtual machine sends backups, and receives backups behind ufw. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { root } from '../../../docker/hosts.ts'
import { assertMentions } from '../../../mentions.ts'
import { docker, run, writeFile } from '../cluster.ts'
import { untilWorking } from '../workload.ts'

const directory = '/var/local/notes'
const inProject = (command: string): string => run('host3', `cd ${directory} && ${command}`)
const inDatabase = (command: string): string => docker('host3', `exec notes-db-1 sh -c '${command}'`)

export function backupTests(): void {
  it('a backup has both volumes as they were at one moment', () => {
    const service = (host: string, script: string) => ({
      ...{ image: 'rollcall/redis', user: 'root', init: true, command: ['sh', '-c', script] },
      healthcheck: { disable: true },
      volumes: ['/first', '/second'],
      labels: { 'rollcall.host': host, 'rollcall.backup': '1d', 'rollcall.backup.max-pause': '20s' },
    })
    const writer = 'until [ -e /tmp/stop ]; do echo >>/first/rows; echo >>/second/rows; sleep 0.1; done; sleep 1d'
    // The two services on host1 get different receivers.
    const services = { db: service('host3', writer), a: service('host1', 'sleep 1d'), b: service('host1', 'sleep 1d') }
    writeFile('host3', `${directory}/compose.yml`, JSON.stringify({ services }))
    inProject('docker rollcall compose up -d')
    assertMentions(inProject('docker rollcall backup now notes'), 'Backed up db to host', /Backed up [ab] to host3/)
    inProject('rm -rf fetched && docker rollcall restore notes db --to fetched')
    const sizes = inProject('stat -c %s fetched/first/_data/rows fetched/second/_data/rows')
    const [first = 0, second = 0] = sizes.split('\n').map(Number)
    assert.ok(second > 0 && [0, 1].includes(first - second), sizes)
  })

  for (const fault of ['process', 'hang'])
    it(`the service is frozen, and thawed after this fault: ${fault}`, () => {
      writeFile('host3', `${directory}/faults.sh`, readFileSync(`${root}/test/docker/backups/freeze-faults.sh`, 'utf8'))
      // The next start thaws after the first fault, and the guard after the second.
      // The script polls without a pause. In the login's cgroup, the script would get half of the processor time.
      const output = inProject(
        `systemd-run --quiet --scope bash faults.sh notes-db-1 ${fault} & ! docker rollcall backup now notes db && wait $!`,
      )
      assertMentions(output, /system\.slice\/docker-\w+\.scope\/cgroup\.freeze/)
      inProject('docker rollcall backup now notes db')
    })

  it('a restore brings back a deleted file, and down removes the recovery process', async () => {
    inDatabase('echo saved >/first/note')
    const time = / at (\S+Z):/.exec(inProject('docker rollcall backup now notes db'))?.[1]
    inDatabase('rm /first/note')
    inProject(`docker rollcall restore --yes notes db --at ${time}`)
    assert.equal(inDatabase('cat /first/note'), 'saved')
    const output = inProject('docker rollcall prune --yes --allow-data-loss notes')
    assert.equal(output.match(/^Deleted \S+\.rollcall-moved-/gm)?.length, 2)
    inProject('docker rollcall compose down --volumes')
    assert.equal(docker('host3', 'ps -aq --filter name=rollcall-recovery --filter name=rollcall-thaw'), '')
    await untilWorking()
  })
}
