/** A host behind NAT joins without `--tunnel`: the join fails and names the remedies, and the VPS reports the truth. */
import assert from 'node:assert/strict'
import type { ClusterStatusShape } from '../../../registry/src/api/shapes.ts'
import { assertMentions } from '../../mentions.ts'
import { until } from '../../until.ts'
import { type DockerMachine, type Internet, lanAddresses, publicAddresses } from './internet.ts'

const remedies = ['NAT', '--tunnel', 'docs/guides/vpn.md']

/** Removes Rollcall's containers, volumes and settings from the hosts, and keeps the images. */
export async function uninstall(internet: Internet, ...machines: DockerMachine[]): Promise<void> {
  const commands = 'docker rm -fv rollcall-join-files; [ ! -e .env ] || { docker compose down --volumes && rm .env; }'
  await Promise.all(machines.map((each) => internet.type(each, `cd ${internet.folder}/${each}/compose; ${commands}`)))
}

/** The command that join.sh has printed for another host, as `nas` runs it. */
export function pastedCommand(internet: Internet, output: string): string {
  const command = /^ {2}sh -c .*/m.exec(output)?.[0] ?? assert.fail(output)
  return `ROLLCALL_FOLDER=${internet.folder}/nas ${command}`
}

/** Needs `vps` and `nas` without a cluster, and leaves them so. */
export function withoutTunnelTests(internet: Internet): void {
  let [created, managementToken] = ['', '']
  const registry = (words: string) =>
    internet.try('vps', `CONSUL_HTTP_TOKEN=${managementToken} /usr/local/bin/registry ${words}`)
  const status = async (): Promise<ClusterStatusShape> => JSON.parse((await registry('status -format=json')).stdout)
  const create = async (option: string) => {
    created = await internet.type('vps', `JOIN_FILES_PORT=8510 ${internet.script('vps', `join.sh ${option}`)}`)
    managementToken = /Management token.*: (\S+)/.exec(created)?.[1] ?? ''
  }
  const expectRefusal = async (command: string, address: string) => {
    const { code, output } = await internet.try('nas', command)
    assert.equal(code, 1, output)
    assertMentions(output, address, ...remedies)
    const traces = `docker ps -aq; docker volume ls -q; ls -A ${internet.folder}/nas/compose | grep -x .env`
    assert.equal((await internet.try('nas', traces)).output, '')
    return output
  }
  /** Without the file server, only the join itself can show that the host is behind NAT. */
  const joinByAddress = async (words: string) => {
    await internet.type('vps', 'docker rm -fv rollcall-join-files')
    return expectRefusal(internet.script('nas', `join.sh ${words}`), lanAddresses.nas)
  }
  const untilNoProblem = () => until('the VPS has no problem', async () => (await status()).Problems.length === 0)

  describe('an unsecured cluster', () => {
    before(() => create(`--insecure --allow-from ${publicAddresses['home-a']}`))
    after(() => uninstall(internet, 'vps', 'nas'))

    it('join.sh, status and doctor warn about the public address', async () => {
      const [shown, examined] = [await registry('status'), await registry('doctor')]
      assertMentions(created, 'public address', publicAddresses.vps, 'unencrypted')
      for (const output of [shown.output, examined.output])
        assertMentions(output, /public\s+address/, publicAddresses.vps, 'forged')
      assert.deepEqual([shown.code, examined.code], [0, 1])
    })

    it('the pasted command fails before it touches the cluster', async () => {
      await expectRefusal(pastedCommand(internet, created), publicAddresses['home-a'])
      assert.doesNotMatch((await registry('members')).output, /192\.168/)
    })

    it('a join by address fails, and status blames the host behind NAT meanwhile', async () => {
      const problems = until('a problem on the VPS', async () => {
        const { Problems } = await status()
        return Problems.length > 0 ? Problems : undefined
      })
      const [found] = await Promise.all([problems, joinByAddress(publicAddresses.vps)])
      assert.deepEqual(
        found.map(({ Node }) => Node),
        [internet.id('nas')],
      )
      assertMentions(found[0]?.Detail, lanAddresses.nas, ...remedies)
      await untilNoProblem()
    })
  })

  describe('a secured cluster', () => {
    let token = ''
    before(async () => {
      await create('--secure')
      token = (await registry('secure join-token -token-only -uses=1')).stdout
    })
    after(() => uninstall(internet, 'vps', 'nas'))

    it('the pasted command fails', () =>
      expectRefusal(
        pastedCommand(internet, created).replace(/--secure \S+/, `--secure ${token}`),
        publicAddresses['home-a'],
      ))

    it('the join token is still valid, and a join by address fails and is undone', async () => {
      const output = await joinByAddress(`--secure ${publicAddresses.vps} ${token}`)
      const removal = /"registry (force-leave .*?)"/.exec(output)?.[1] ?? assert.fail(output)
      await until('the removal of the host', async () => {
        await registry(removal)
        return !(await registry('members')).output.includes(lanAddresses.nas)
      })
      await untilNoProblem()
      assert.equal((await status()).Warnings, undefined)
    })
  })
}
