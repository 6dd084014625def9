/**
 * SELinux denies a container access to Docker's socket and to the host's files, unless the container has `label=disable`. The
 * alternative, `:z`, would change the labels of the host's files.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { Host } from '../../compose/core/src/engine/hosts.ts'
import { createHelper } from '../../compose/core/src/protocol/helper-container.ts'
import { allFiles, root } from '../architecture/source.ts'

interface Service {
  volumes?: string[]
  security_opt?: string[]
}

const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const relabels = /:(\w+,)?[zZ]\b/

/** Files with one line that has a mount, but is not a whole command. */
const partialCommands = {
  'docs/reference/registrator.md': 'an alternative to the mount of the socket',
  'registrator/src/docker/docker.ts': 'advice for a missing socket; the advice for a denied socket names the option',
  'scripts/installer/host/network-container.ts': 'an argument of a command that has the option',
  'scripts/installer/join/entry-point.ts': 'an argument of a command that has the option',
}

describe('containers that mount a path of the host', () => {
  it('run without SELinux labels in the Compose files', () => {
    const services = allFiles()
      .filter((path) => /^compose\/.*\.yml$/.test(path))
      .flatMap((path) =>
        Object.entries<Service>(parse(read(path), { merge: true }).services ?? {}).map(([name, service]) => ({
          name: `${path}: ${name}`,
          mounts: service.volumes?.filter((volume) => /^[./~$]/.test(volume)) ?? [],
          options: service.security_opt ?? [],
        })),
      )
      .filter(({ mounts }) => mounts.length > 0)
    assert.ok(services.some(({ name }) => name === 'compose/compose.yml: registrator'))
    const denied = services.filter(
      ({ mounts, options }) => !options.includes('label=disable') || relabels.test(`${mounts}`),
    )
    assert.deepEqual(
      denied.map(({ name }) => name),
      [],
    )
  })

  it('run without SELinux labels if the Docker plugin starts them', async () => {
    let options: string[] = []
    const call = async (_method: string, _path: string, request: { HostConfig: { SecurityOpt: string[] } }) => {
      options = request.HostConfig.SecurityOpt
      return { Id: 'c1' }
    }
    await createHelper({ engine: { call } } as unknown as Host, { name: 'helper', Binds: ['/:/host'] })
    assert.ok(options.includes('label=disable'))
  })

  it('run without SELinux labels in the commands that we run or suggest', () => {
    // Tests, benchmarks and the demo start Docker daemons without SELinux.
    const files = allFiles().filter(
      (path) =>
        /^(README|docs\/|compose\/|scripts\/(host\/|installer\/|[\w-]+\.sh)|(registry|registrator)\/src\/)/.test(
          path,
        ) && !/\.test\.ts$|__snapshots__|\.(png|svg)$/.test(path),
    )
    // A source in a variable is a named volume if the project's name is part of it.
    const hostMount =
      /(-v|--volume)([ =]"?|', `)(\/[\w./]*|[.~$](?!\{?(host\.)?(project|volume))(\S|, ')*):[/$]|type=bind/
    const commands = files
      .flatMap((path) =>
        read(path)
          .replaceAll(/\\\n/g, '')
          .split('\n')
          .map((line) => `${path}: ${line}`),
      )
      .filter((line) => hostMount.test(line))
    assert.ok(commands.some((line) => line.startsWith('scripts/installer/host/dns-standby.ts')))
    const denied = commands.filter((line) => !line.includes('label=disable') || relabels.test(line))
    assert.deepEqual(
      denied.map((line) => line.split(':')[0]),
      Object.keys(partialCommands),
    )
  })
})
