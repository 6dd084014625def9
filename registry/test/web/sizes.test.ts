/** The files that a browser loads have to arrive quickly over a slow line, too. */
import assert from 'node:assert/strict'
import { buildAssets } from '../../src/daemon/web-page/build-assets.ts'

describe('files of the web page, compressed', () => {
  it('scripts have at most 35 KB together, the style 8 KB', async () => {
    const files = await buildAssets()
    const size = (type: string) =>
      files.filter((file) => file.type.startsWith(type)).reduce((sum, { brotli }) => sum + brotli.length, 0)
    const [scripts, style] = [size('text/javascript'), size('text/css')]
    console.log(`      scripts ${scripts} bytes, style ${style}`)
    assert.ok(scripts > 0 && scripts <= 35 * 1024, `scripts: ${scripts}`)
    assert.ok(style > 0 && style <= 8 * 1024, `style: ${style}`)
  })
})
