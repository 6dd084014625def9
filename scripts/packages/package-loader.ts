/** Runs a program of the npm package, from the user's cache or from the compressed parts. */
import { openPartCache } from './part-cache.ts'
import { runParts } from './part-loader.ts'

const { existsSync, readFileSync } = process.getBuiltinModule('node:fs')

export function runPackaged(program: string, folder: string): void {
  // For a program that runs for days, a cache would only cost memory.
  const isCommand = program === 'docker-rollcall' || (program === 'registry' && process.argv[2] !== 'agent')
  const cache = isCommand ? openPartCache(program, folder.slice(folder.lastIndexOf('/') + 1)) : undefined
  let unpacked: ((name: string) => Buffer) | undefined
  function readCompressed(name: string): Buffer {
    // After an update has removed the folder, the first part of a feature fails to load, where the agent expects the failure.
    if (!existsSync(folder)) return readFileSync(`${folder}/${name}`)
    unpacked ??= unpack(readFileSync(`${folder}/parts.br`))
    return unpacked(name)
  }
  runParts(`${program}.js`, {
    folder,
    read: (name) => cache?.files.get(name) ?? readCompressed(name),
    has: (name) => cache?.files.has(name) ?? false,
    onCompiled: cache?.onCompiled,
  })
}

/** Compressed bytes that hold the lengths, the command line and the small commands. */
const firstPortion = 80_000

/** Reads the file that `compressed-parts.ts` writes. Decompresses only as much as is needed: the whole takes longer than a command. */
function unpack(compressed: Buffer): (name: string) => Buffer {
  const { brotliDecompressSync, constants } = process.getBuiltinModule('node:zlib')
  // One chunk for all parts avoids a copy.
  const options = { chunkSize: 4 << 20, finishFlush: constants.BROTLI_OPERATION_FLUSH }
  let portion = firstPortion
  let text = brotliDecompressSync(compressed.subarray(0, portion), options)
  const header = text.indexOf('\n') + 1
  const lengths: Record<string, number> = JSON.parse(text.toString('utf8', 0, header))
  const starts = new Map<string, number>()
  let total = 0
  for (const [name, length] of Object.entries(lengths)) {
    starts.set(name, total)
    total += length
  }
  return (name) => {
    const start = starts.get(name) as number
    const end = start + (lengths[name] as number)
    while (text.length < header + end) {
      if (portion >= compressed.length) throw new Error(`parts.br ends before ${name}; install the package again`)
      // Each attempt starts at the first byte. The parts shrink to less than a third.
      portion = Math.max(portion * 3, Math.ceil(end / 3))
      text = brotliDecompressSync(compressed.subarray(0, portion), options)
    }
    return text.subarray(header + start, header + end)
  }
}
