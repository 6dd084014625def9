import assert from 'node:assert/strict'
import { code, sourceFiles } from './source.ts'

/** The only files that may do I/O, read the clock or use randomness. */
const adapters = [
  /^registry\/src\/io\/node(-\w+)*\.ts$/,
  // Keys are random by nature, and Node parses certificates. No files, no clock.
  /^registry\/src\/certificates\/(certificate-(authority|facts)|name-constraints|x509)\.ts$/,
  // The library takes the time of an entry as a Date.
  /^registry\/src\/formats\/tar\.ts$/,
  /^registry\/src\/http\/server\//,
  /^registry\/src\/dns\/(server|recursors\/(recursor-client|resolv-files))\.ts$/,
  /^registry\/src\/(cli|daemon|config|client\/node)\//,
  // Runs in browsers.
  /^registry\/src\/web\/browser\//,
  /^registrator\/src\/(docker\/(docker|early-passes|socket-proxy)|notices\/host-watch)\.ts$/,
  /^registrator\/src\/network\/(container-exec|docker-network|firewall\/lease-holder|host-tools|interface-monitor|network-command|network-process|packet-probe|paths\/(neighbours|path-monitor)|placeholder-container|names\/(name-listener|peer-query)|containers\/docker-containers)\.ts$/,
  /^registrator\/src\/starter\//,
  /^registrator\/src\/entry\/(?!active-host|floating\/keepalived-config)/,
  // In the plugin and the recovery process, the models are pure.
  /^compose\/\w+\/src\/(?!model\/)/,
  /^distributed_app\/src\/(master|worker)\.ts$/,
  /\/main\.ts$/,
]

const ioModules =
  /^(node:)?(fs|fs\/promises|net|dgram|http|https|crypto|child_process|tls|dns|dns\/promises|cluster|os|timers|timers\/promises)$|^dockerode$|^@hono\/node-server/
/** A name that is followed by an ordinary word is part of a message, such as "another process that". */
const globals =
  /(?<![.\w#'])(Date|performance|process|crypto|fetch|setTimeout|setInterval|setImmediate)\b(?!\s*[:?]|\w| (?!(?:as|in|instanceof|satisfies) )[a-z$])|\bMath\.random\b|\bAbortSignal\.timeout\b/

describe('I/O adapters', () => {
  const others = sourceFiles().filter(({ path }) => !adapters.some((adapter) => adapter.test(path)))

  it('are the only files that import modules for I/O', () => {
    const found = others.flatMap(({ path, imports }) =>
      imports.filter((name) => ioModules.test(name)).map((name) => `${path} imports ${name}`),
    )
    assert.deepEqual(found, [])
  })

  it('are the only files that use the global clock, randomness, timers and network', () => {
    const found = others.flatMap(({ path, text }) =>
      code(text)
        .split('\n')
        .filter((line) => globals.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    )
    assert.deepEqual(found, [])
  })
})
