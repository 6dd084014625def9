/**
 * Runs a program that `parts.ts` has bundled, and is itself the first file of that program. Node's loader of ES modules takes longer for
 * the thirty parts of a command than the command takes for its work, and its compile cache belongs to one user.
 *
 * This loader is worth keeping while a command would start over 20 % slower without it. Compared with this loader and the images' code
 * cache, esbuild's ES modules with a warm `module.enableCompileCache()` took this much more CPU time on Node 26.15 with two shared cores:
 *
 *   registry version    28 %    docker rollcall version    27 %    registry agent -dev, until it leads    35 %
 *   registry kv get     23 %    docker rollcall --help     10 %
 *
 * To repeat the comparison, call `bundle` with the options of `bundleParts` but without its conversion to scripts, and run both builds in
 * turn. The figures compare the medians of user plus system time, from 21 runs of each command and 7 runs of the agent.
 */
const { Script } = process.getBuiltinModule('node:vm')

/** The files of a program. */
interface PartFiles {
  /** Stack traces show this path. */
  folder: string
  read(name: string): Buffer
  has(name: string): boolean
  onCompiled?: ((name: string, source: Buffer, script: InstanceType<typeof Script>) => void) | undefined
}

/** Uses the code cache `PART.cache` where there is one. V8 ignores the cache of another version, or of other options. */
export function runParts(first: string, { folder, read, has, onCompiled }: PartFiles): void {
  const loaded = new Map<string, unknown>()
  function load(path: string): unknown {
    if (!path.startsWith('./')) return builtIn(path)
    const name = path.slice(2)
    if (!loaded.has(name)) {
      const cachedData = has(`${name}.cache`) ? read(`${name}.cache`) : undefined
      const source = read(name)
      const script = new Script(source.toString(), { filename: `${folder}/${name}`, cachedData })
      onCompiled?.(name, source, script)
      const module = { exports: Object.defineProperty({}, '__esModule', { value: true }) }
      // Getters, since an export is a variable that may change.
      script.runInThisContext()(load, module, folder, (getters: Record<string, () => unknown>) => {
        for (const key in getters) Object.defineProperty(module.exports, key, { get: getters[key]!, enumerable: true })
      })
      loaded.set(name, module.exports)
    }
    return loaded.get(name)
  }
  load(`./${first}`)
}

export function runFolder(first: string, folder: string): void {
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs')
  const has = (name: string) => existsSync(`${folder}/${name}`)
  runParts(first, { folder, read: (name) => readFileSync(`${folder}/${name}`), has })
}

/** Packages try optional modules, and catch the error. */
function builtIn(name: string): unknown {
  const module = process.getBuiltinModule(name)
  if (module === undefined) throw new Error(`Cannot find module '${name}'`)
  return module
}
