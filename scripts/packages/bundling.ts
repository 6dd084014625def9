/**
 * One bundle of a program with everything that it imports, for images and packages. The same sources give the same bytes.
 *
 * A stack trace reads like one from the sources, since no name is shortened. esbuild's `keepNames` would be another way to that, and sets the
 * name of each function whenever it is made: answers then take a fifth more processor time.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type BuildOptions, type BuildResult, build, type Metafile, type Plugin, transform } from 'esbuild'
import { perlSources } from '../../compose/core/src/perl/sources.ts'
import { buildAssets } from '../../registry/src/daemon/web-page/build-assets.ts'
import { hostTexts } from '../installer/lib/scripts.ts'

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

/** Entry point of each program. The workers of distributed_app run the same file as its master. */
export const programs: Record<string, string> = {
  registry: 'registry/src/cli/main.ts',
  registrator: 'registrator/src/main.ts',
  'docker-rollcall': 'compose/deploy/src/main.ts',
  distributed_app: 'distributed_app/src/main.ts',
  distributed_client: 'distributed_client/src/main.ts',
}

const target = 'node26'

/** Replaces modules that these programs never use with empty ones. */
const lean: Plugin = {
  name: 'lean',
  setup({ onResolve, onLoad }) {
    // dockerode needs these only to build images and for ssh://.
    const unused = /^(ssh2|protobufjs|@grpc\/(grpc-js|proto-loader)|tar-fs|@balena\/dockerignore)$/
    onResolve({ filter: unused }, ({ path }) => ({ path, namespace: 'unused' }))
    // Parts of packages: DNS servers, and those of Docker that the registrator never asks for.
    const unusedParts = [
      /dns2\/server\/index\.js$/,
      /dockerode\/lib\/(plugin|secret|config|task|node|session|buildkit)\.js$/,
    ]
    for (const filter of unusedParts) onLoad({ filter }, () => ({ contents: 'module.exports = {}' }))
    // The certificates of Redis Cloud, which only the option `tls.profile` selects.
    onLoad({ filter: /ioredis\/built\/constants\/TLSProfiles\.js$/ }, () => ({ contents: 'exports.default = {}' }))
    onLoad({ filter: /.*/, namespace: 'unused' }, () => ({ contents: 'module.exports = {}' }))
    // docker-modem takes `Duplex` from this copy of Node's module.
    onResolve({ filter: /^readable-stream$/ }, () => ({ path: 'node:stream', namespace: 'lazy' }))
    // An import statement reads all exports of a module. For http that would load the built-in fetch, which takes 12 MB.
    onResolve({ filter: /^(node:)?https?$/ }, ({ path }) => ({
      path: path.replace(/^(node:)?/, 'node:'),
      namespace: 'lazy',
    }))
    onLoad({ filter: /.*/, namespace: 'lazy' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}')`,
    }))
  },
}

/** Puts the files of the web page into the bundle, in place of the module that builds them. */
const webPage: Plugin = {
  name: 'web page',
  setup({ onLoad }) {
    onLoad({ filter: /web-page\/load-assets\.ts$/ }, async () => {
      const files = (await buildAssets()).map(({ name, type, brotli }) => [
        name,
        type,
        Buffer.from(brotli).toString('base64'),
      ])
      // One encoding of each file: the others take a millisecond to make, and would not shrink in a package.
      const contents = `import { brotliDecompressSync, gzipSync } from 'node:zlib'
        export const loadAssets = async () => ${JSON.stringify(files)}.map(([name, type, base64]) => {
          const brotli = Buffer.from(base64, 'base64'), text = brotliDecompressSync(brotli)
          return { name, type, text, brotli, gzip: gzipSync(text, { level: 9 }) }
        })`
      return { contents }
    })
  },
}

/** Puts the scripts that the plugin sends to hosts into the bundle, in place of the modules that read them. */
const scriptFiles: Plugin = {
  name: 'script files',
  setup({ onLoad }) {
    onLoad({ filter: /src\/perl\/sources\.ts$/ }, () => ({
      contents: `export const perlSources = ${JSON.stringify(perlSources)}`,
    }))
    onLoad({ filter: /installer\/lib\/scripts\.ts$/ }, () => ({
      contents: `export const hostTexts = ${JSON.stringify(hostTexts)}`,
    }))
  },
}

/** esbuild renames nothing in a scope that has a direct `eval`. */
const topLevelPin = 'eval(rollcallPin)'

/** Whether a part consists of third-party packages, but for a few lines that import them. */
function isLibrary({ inputs }: Metafile['outputs'][string]): boolean {
  const bytes = { own: 0, others: 0 }
  for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
    bytes[path.includes('node_modules/') ? 'others' : 'own'] += bytesInOutput
  }
  return bytes.own < bytes.others / 100
}

/** Shortens local names. Stack traces show the names of functions, classes and methods, so those stay, except in libraries. */
const shortLocals: Plugin = {
  name: 'short locals',
  setup({ onEnd, initialOptions: { lineLimit = 0 } }) {
    onEnd(async ({ metafile }) => {
      for (const [path, output] of Object.entries(metafile?.outputs ?? {})) {
        const file = resolve(root, path)
        const options = { minify: true, legalComments: 'inline', target, lineLimit } as const
        const source = readFileSync(file, 'utf8')
        const { code } = await transform(`${source}\n;${isLibrary(output) ? '' : topLevelPin}`, options)
        const text = code.replace(/eval\(\s*rollcallPin\s*\)/, '0')
        writeFileSync(file, text)
        output.bytes = Buffer.byteLength(text)
      }
    })
  },
}

/** Hash of the sources, which `registry version` and the label `rollcall.sources` of the images show. */
export const sourceHash = (): string => execFileSync(join(root, 'scripts/source-hash.sh'), { encoding: 'utf8' }).trim()

/** @param options entry points, output and format; by default an ES module for Node 26 */
export function bundle(options: BuildOptions): Promise<BuildResult<{ metafile: true }>> {
  return build({
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target,
    // Builds as ES modules, of which only the used parts are bundled.
    mainFields: ['module', 'main'],
    legalComments: 'eof',
    define: { ROLLCALL_SOURCE_HASH: JSON.stringify(sourceHash()) },
    // Optional native modules: not installed, and the packages work without them.
    external: ['*.node', 'cpu-features', 'supports-color'],
    plugins: [lean, webPage, scriptFiles, ...(options.minifySyntax === true ? [shortLocals] : [])],
    logLevel: 'warning',
    ...options,
    metafile: true,
  })
}
