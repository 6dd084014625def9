/**
 * Builds the page's scripts and its style. `scripts/bundle.ts` puts the result into the images' bundle; an agent that
 * runs from the sources builds it at the first request.
 */
import { createHash } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { brotliCompress, gzip } from 'node:zlib'
import type { WebAsset } from '../../web/web-options.ts'

const [brotliCompressed, gzipped] = [promisify(brotliCompress), promisify(gzip)]
const folder = fileURLToPath(new URL('../../web/', import.meta.url))

const types: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
}

/** Returns the page's script, its worker and its style, in this order. @throws when esbuild is not installed */
export async function buildAssets(): Promise<WebAsset[]> {
  const { build } = await import('esbuild')
  const { outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: { page: 'browser/page.ts', worker: 'browser/worker.ts', style: 'style/style.css' },
    outdir: 'out',
    write: false,
    bundle: true,
    minify: true,
    format: 'esm',
    target: ['chrome111', 'firefox115', 'safari16.4'],
    legalComments: 'none',
    logLevel: 'silent',
  })
  const assets = outputFiles.map(async ({ path, contents }) => {
    const extension = path.slice(path.lastIndexOf('.'))
    const name = path.slice(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1, -extension.length)
    const hash = createHash('sha256').update(contents).digest('hex').slice(0, 10)
    const [brotli, zipped] = await Promise.all([brotliCompressed(contents), gzipped(contents, { level: 9 })])
    return { name: `${name}-${hash}${extension}`, type: types[extension] ?? '', text: contents, brotli, gzip: zipped }
  })
  const found = await Promise.all(assets)
  return ['page-', 'worker-', 'style-'].map((start) => found.find(({ name }) => name.startsWith(start)) as WebAsset)
}
