/**
 * Makes the pictures of the web page that README and manual show, in light and dark, from a demo that runs:
 *
 *   scripts/demo.sh --loopback
 *   npm run record [URL]           of the demo without one
 *
 * They are in docs/images/, reduced to 256 colours by `pngquant` (Debian's package of that name).
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { launchChromium } from '../../registry/test/web/chromium.ts'

const folder = fileURLToPath(new URL('../../docs/images/', import.meta.url))
const [root = 'http://127.0.77.17:8500/ui/'] = process.argv.slice(2)

/** Name of the picture, address below the root. */
const pictures = {
  overview: '',
  service: 'services/distributed_app',
}

const isThere = await fetch(root).then(
  ({ ok }) => ok,
  () => false,
)
if (!isThere) {
  console.error(`scripts/tools/record.ts: no page answers at ${root}; start the demo first: scripts/demo.sh --loopback`)
  process.exit(1)
}
const browser = await launchChromium()
if (browser === undefined) process.exit(1)
mkdirSync(folder, { recursive: true })
for (const colorScheme of ['light', 'dark'] as const) {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 800 },
    colorScheme,
    reducedMotion: 'reduce',
    locale: 'en-GB',
    timezoneId: 'UTC',
  })
  for (const [name, address] of Object.entries(pictures)) {
    await page.goto(new URL(address, root).href)
    await page.getByText('Live ·').waitFor()
    const path = join(folder, `${name}-${colorScheme}.png`)
    const picture = execFileSync('pngquant', ['--nofs', '--strip', '-'], { input: await page.screenshot() })
    writeFileSync(path, picture)
    console.log(`${path} ${Math.ceil(picture.length / 1024)} KB`)
  }
}
await browser.close()
