/** Types the pages that need no Docker at three agents on loopback. Needs curl, dig and python3. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Cluster, program } from '../../registry/test/processes/cluster.ts'
import { addresses, names } from '../docker/hosts.ts'
import { explainSkip } from '../packages/debian-packages.ts'
import { OpenShell } from './open-shell.ts'
import { pages } from './pages.ts'
import { typeStep } from './type-step.ts'

type Replacement = [inPage: string, onLoopback: string]

describe('the manual, typed at three agents on loopback', () => {
  const cluster = new Cluster(3)
  const { address } = cluster.host(1)
  const hostAddresses = names.map((name, at): Replacement => [addresses[name], cluster.host(at + 1).address])
  const inCommands: Replacement[] = [
    ...hostAddresses,
    ['127.0.0.1:8500', `${address}:8500`],
    ['@172.17.0.1', `@${address} -p 8600`],
    ['http.server', `http.server --bind ${address}`],
    // The user of the agent in its container.
    ['-o 10001', '-o "$UID"'],
  ]
  const forLoopback = (command: string) => inCommands.reduce((text, [from, to]) => text.replaceAll(from, to), command)
  const forPage = (output: string) =>
    output.replaceAll(/127(?:\.\d+){3}/g, (found) => hostAddresses.find(([, own]) => own === found)?.[0] ?? found)

  before(async function () {
    const missing = ['curl', 'dig', 'python3'].filter((name) => spawnSync('sh', ['-c', `command -v ${name}`]).status)
    if (missing.length > 0) {
      explainSkip(`these programs are missing: ${missing.join(', ')}`)
      return this.skip()
    }
    await cluster.begin()
    await cluster.savedEverywhere()
  })
  after(() => cluster.end())

  for (const { path, steps } of pages.filter(({ beginning }) => beginning === 'agents')) {
    it(`${path} says what comes out`, async () => {
      const folder = join(cluster.folder, path)
      mkdirSync(join(folder, 'compose'), { recursive: true })
      const shell = new OpenShell(folder, {
        PATH: `${dirname(program)}:${process.env.PATH}`,
        CONSUL_HTTP_ADDR: `${address}:8500`,
      })
      const type = async (command: string) => {
        const { code, output, errors } = await shell.type(forLoopback(command))
        return { code, output: forPage(output), errors: forPage(errors) }
      }
      try {
        for (const step of steps) await typeStep(step, { type }, path)
      } finally {
        await shell.close()
      }
    })
  }
})
