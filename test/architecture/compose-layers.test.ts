import assert from 'node:assert/strict'
import { basename } from 'node:path'
import { sourceFiles, target } from './source.ts'

/** The folders of each package in `compose/`, from the lowest layer to the highest. Folders of one layer do not import each other. */
const layers: Record<string, string[][]> = {
  core: [['model', 'perl'], ['migrations'], ['engine'], ['store', 'protocol'], ['files']],
  recovery: [
    ['model', 'system', 'files', 'images', 'peers', 'restic'],
    ['moves', 'trees'],
    ['tracking'],
    ['host', 'revisions'],
    ['data', 'jobs'],
    ['staging'],
    ['tasks'],
    ['upkeep'],
    ['backups', 'cleanup', 'histories'],
    ['mirror'],
    ['worker'],
    ['failover'],
    ['helper', 'process'],
    ['main.ts'],
  ],
  deploy: [
    ['model'],
    ['engine'],
    ['store'],
    ['helper'],
    ['resources'],
    ['operations'],
    ['proxy'],
    ['cli'],
    ['main.ts'],
  ],
}

function placeOf(path: string) {
  const [, name = '', , folder = ''] = path.split('/')
  return { path, name, folder, layer: layers[name]?.findIndex((layer) => layer.includes(folder)) ?? -1 }
}

const files = sourceFiles().filter(({ path }) => path.startsWith('compose/'))
const imports = files.flatMap((file) =>
  file.imports.map((specifier) => ({
    from: placeOf(file.path),
    to: placeOf(target(file, specifier)),
    specifier,
    loadsCode: new RegExp(
      `(^import (?!type )[^']*|^export (?!type )[^'=(]*from |import\\()'${RegExp.escape(specifier)}'`,
      'm',
    ).test(file.text),
  })),
)
const internal = imports.filter(({ to }) => to.path.startsWith('compose/'))

type Import = (typeof imports)[number]

function assertNone(checked: Import[], isForbidden: (each: Import) => boolean): void {
  assert.notEqual(checked.length, 0)
  assert.deepEqual(
    checked.filter(isForbidden).map(({ from, specifier }) => `${from.path} imports ${specifier}`),
    [],
  )
}

/** The files that `starts` import, directly or through other files, and `starts` themselves. */
function reachableFrom(starts: string[], edges: Map<string, Import[]>): Set<string> {
  const found = new Set(starts)
  for (const path of found) for (const { to } of edges.get(path) ?? []) found.add(to.path)
  return found
}

describe('the packages in compose/', () => {
  const between = internal.filter(({ from, to }) => from.name !== to.name)

  it('import only core, and the plugin also the types of recovery', () => {
    assertNone(between, ({ from, to, loadsCode }) =>
      to.name === 'recovery' ? from.name !== 'deploy' || loadsCode : to.name !== 'core',
    )
  })

  it('import each other by name', () => {
    assertNone(between, ({ specifier }) => specifier.startsWith('.'))
  })

  it('have every folder in a layer', () => {
    assert.deepEqual(
      files.map(({ path }) => path).filter((path) => placeOf(path).layer < 0),
      [],
    )
  })

  it('let a file import only from its own folder or a lower layer, counting types', () => {
    assertNone(internal, ({ from, to }) => from.name === to.name && from.folder !== to.folder && to.layer >= from.layer)
  })

  it('let a model import only models', () => {
    assertNone(internal, ({ from, to }) => from.folder === 'model' && to.folder !== 'model')
  })

  it('have no import cycle of more than three files, counting types', () => {
    const edges = Map.groupBy(internal, ({ from }) => from.path)
    const reachable = new Map([...edges.keys()].map((path) => [path, reachableFrom([path], edges)]))
    const cycles = [...reachable].map(([path, found]) => [...found].filter((each) => reachable.get(each)?.has(path)))
    assert.ok(cycles.length > 100)
    assert.deepEqual(
      cycles.find(({ length }) => length > 3),
      undefined,
    )
  })

  it('give the whole deployment to at most 15 files', () => {
    const users = files.filter(({ text }) => /\bDeployment\b/.test(text))
    assert.ok(users.length <= 15, `Use LockedProject or another part instead: ${users.map(({ path }) => path)}`)
  })

  it('keep blocking file calls and the work with data out of the process that sends the heartbeats', () => {
    const harmless = ['programs.ts', 'atomic-write.ts', 'local-agent.ts', 'repeat.ts', 'failover-files.ts']
    const checked = imports.filter(
      ({ from, loadsCode }) =>
        loadsCode &&
        /\/recovery\/src\/(failover\/|process\/recovery-process\.ts)|\/(atomic-write|failover-files)\.ts$/.test(
          from.path,
        ),
    )
    assertNone(checked, ({ to, specifier }) => {
      if (to.name === 'core') return ['protocol', 'files'].includes(to.folder)
      if (to.name !== 'recovery') return specifier === 'node:fs'
      return !['failover', 'model'].includes(to.folder) && !harmless.includes(basename(to.path))
    })
  })

  it('keep the code that synchronizes and moves files apart from the registry and from other engines', () => {
    assertNone(
      internal.filter(({ from }) => from.name === 'recovery' && ['files', 'moves'].includes(from.folder)),
      ({ to }) => ['engine', 'store'].includes(to.folder),
    )
  })
})
