/** Loads the page's files when run from source; `scripts/bundle.ts` replaces it with the finished files. */
import type { WebAsset } from '../../web/web-options.ts'
import { buildAssets } from './build-assets.ts'

export const loadAssets: () => Promise<WebAsset[]> = buildAssets
