import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { code, root, sourceFiles, target } from './source.ts'

/** The modules of `registry/src`, from the lowest layer to the highest. Files outside the folders are in layer 0. */
const registryLayers = [
  ['acl', 'api', 'certificates', 'formats', 'io', 'lib'],
  ['gossip', 'health', 'notifications', 'raft', 'store'],
  ['replica'],
  ['agent'],
  ['diagnosis'],
  ['client', 'dns', 'http', 'web'],
  ['config'],
  ['daemon'],
  ['cli'],
]
const pureLayer = 1

/** For each folder of `registrator/src`, the other folders that it may import. */
const registratorImports: Record<string, string[]> = {
  docker: [],
  services: ['docker'],
  notices: ['docker', 'services'],
  migrations: ['services'],
  sync: ['docker', 'services', 'notices', 'migrations'],
  network: ['docker', 'migrations'],
  starter: ['docker', 'notices'],
  entry: [],
}

const files = sourceFiles()
const registry = files.filter(({ path }) => path.startsWith('registry/src/'))
const imports = files.flatMap((file) =>
  file.imports.filter((name) => name.startsWith('.')).map((name) => ({ from: file.path, to: target(file, name) })),
)

/** The first folder below `src`, or '' for a file outside the folders. */
const moduleOf = (path: string) => /^\w+\/src\/([^/]+)\//.exec(path)?.[1] ?? ''
const layerOf = (path: string) =>
  moduleOf(path) === '' ? 0 : registryLayers.findIndex((l) => l.includes(moduleOf(path)))

/** Asserts that no import of the files under `prefix` is forbidden. */
function assertNoImport(prefix: string, isForbidden: (from: string, to: string) => boolean): void {
  const checked = imports.filter(({ from }) => from.startsWith(prefix))
  assert.notEqual(checked.length, 0, `no imports found in ${prefix}`)
  assert.deepEqual(
    checked.filter(({ from, to }) => isForbidden(from, to)),
    [],
  )
}

describe('layers of the registry', () => {
  it('include every module', () => {
    assert.deepEqual(
      registry.filter(({ path }) => layerOf(path) < 0).map(({ path }) => path),
      [],
    )
  })

  it('let a file import only from its own module or a lower layer', () => {
    assertNoImport(
      'registry/src/',
      (from, to) => moduleOf(from) !== moduleOf(to) && layerOf(to) > 0 && layerOf(to) >= layerOf(from),
    )
  })

  it('let lib/ import only basic types, errors and interfaces for I/O', () => {
    assertNoImport('registry/src/lib/', (_from, to) => !['lib', 'io', ''].includes(moduleOf(to)))
  })

  it('export only the client, shared definitions, formats, certificates, helpers and the model to other packages', () => {
    const { exports } = JSON.parse(readFileSync(join(root, 'registry/package.json'), 'utf8'))
    assert.deepEqual(
      Object.values<string>(exports).filter(
        (path) => !/^\.\/src\/((client|api|certificates|formats|lib)\/|model\.ts$)/.test(path),
      ),
      [],
    )
  })

  it('reach HTTP endpoints only through endpoints.ts, and request steps only through dispatcher.ts', () => {
    const http = 'registry/src/http/'
    for (const [folder, entry] of [
      ['endpoints/', 'endpoints.ts'],
      ['steps/', 'dispatcher.ts'],
    ] as const) {
      assertNoImport(
        http,
        (from, to) => to.startsWith(http + folder) && !from.startsWith(http + folder) && from !== http + entry,
      )
    }
  })

  it('have no asynchronous code in the pure modules', () => {
    const found = registry.filter(
      ({ path, text }) => layerOf(path) === pureLayer && /\b(async|await|Promise)\b/.test(code(text)),
    )
    assert.deepEqual(
      found.map(({ path }) => path),
      [],
    )
  })

  it('have no top-level variable that changes', () => {
    const stateful = registry.flatMap(({ path, text }) => topLevelState(code(text)).map((name) => `${path}: ${name}`))
    assert.deepEqual(stateful, [])
  })
})

describe('layers of the registrator', () => {
  it('let a folder import only the folders below it', () => {
    assertNoImport('registrator/src/', (from, to) => {
      const [source, destination] = [moduleOf(from), moduleOf(to)]
      return (
        source !== '' &&
        destination !== '' &&
        source !== destination &&
        !registratorImports[source]?.includes(destination)
      )
    })
  })

  it('keep the projects that start host by host in one folder, which only the network process wires in', () => {
    const folder = 'registrator/src/network/host-by-host/'
    assertNoImport(
      'registrator/src/',
      (from, to) =>
        to.startsWith(folder) && !from.startsWith(folder) && from !== 'registrator/src/network/network-process.ts',
    )
  })

  it('keep the private network a separate program', () => {
    assertNoImport('registrator/src/', (from, to) =>
      moduleOf(from) === 'network'
        ? moduleOf(to) === '' && !/\/(address-claims|flags|log|subnet)\.ts$/.test(to)
        : moduleOf(to) === 'network' && from !== 'registrator/src/main.ts',
    )
  })
})

describe('source folders', () => {
  const folders = Map.groupBy(files, ({ path }) => dirname(path))

  it('have at most 40 files, except for the commands', () => {
    const large = [...folders].filter(([folder, { length }]) => length > 40 && folder !== 'registry/src/cli/commands')
    assert.deepEqual(
      large.map(([folder, { length }]) => `${folder}: ${length}`),
      [],
    )
  })

  it('leave at most six files outside the modules of the registry', () => {
    const loose = folders.get('registry/src')?.map(({ path }) => path) ?? []
    assert.ok(loose.length <= 6, loose.join(', '))
  })
})

/** Names of top-level variables that can change after the module was loaded: each `let`, and lists, maps and sets that begin empty. */
function topLevelState(text: string): string[] {
  const names = text.matchAll(
    /^(?:export )?(?:let (\w+)|const (\w+)(?::[^=]+)? = (?:new \w*(?:Map|Set)(?:<.*>)?\(\)|\[\]))/gm,
  )
  return [...names].map(([, variable, collection]) => (variable ?? collection) as string)
}
