import assert from 'node:assert/strict'
import { code, sourceFiles } from './source.ts'

/** The only files that may touch the world. */
const doors = [
  /^registry\/src\/io\/node(-\w+)*\.ts$/,
  // Keys are random by nature, and Node parses certificates. No files, no clock.
  /^registry\/src\/certificates\/certificate-(authority|facts)\.ts$/,
  /^registry\/src\/http\/server\//,
  /^registry\/src\/dns\/(server|recursor-client|resolv-files)\.ts$/,
  /^registry\/src\/cli\//,
  // Runs in browsers, which are a world of their own.
  /^registry\/src\/web\/browser\//,
  /^registrator\/src\/(docker|host-watch|socket-proxy)\.ts$/,
  /^registrator\/src\/network\/(docker-network|host-change|host-tools|network-command|network-keeper|packet-probe|projects\/(name-listener|project-docker))\.ts$/,
  /^registrator\/src\/starter\//,
  /^distributed_app\/src\/(master|worker)\.ts$/,
  /\/main\.ts$/,
]

const worldly =
  /^(node:)?(fs|fs\/promises|net|dgram|http|https|crypto|child_process|tls|dns|dns\/promises|cluster|os|timers|timers\/promises)$|^dockerode$|^@hono\/node-server/
const globals =
  /(?<![.\w#'])(Date|performance|process|crypto|fetch|setTimeout|setInterval|setImmediate)\b(?!\s*[:?]|\w)|\bMath\.random\b|\bAbortSignal\.timeout\b/

describe('doors', () => {
  const indoors = sourceFiles().filter(({ path }) => !doors.some((door) => door.test(path)))

  it('only doors import the world', () => {
    const found = indoors.flatMap(({ path, imports }) =>
      imports.filter((name) => worldly.test(name)).map((name) => `${path} imports ${name}`),
    )
    assert.deepEqual(found, [])
  })

  it('only doors use the clock, chance, timers and the network that JavaScript has as globals', () => {
    const found = indoors.flatMap(({ path, text }) =>
      code(text)
        .split('\n')
        .filter((line) => globals.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    )
    assert.deepEqual(found, [])
  })
})
