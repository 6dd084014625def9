/** Breadcrumbs: the folders above a key. */

import { keyAddress } from '../../../diagnosis/links.ts'
import { type Html, html } from '../../html.ts'
import { folderOf, nameOf } from './addresses.ts'

/** Each link repeats the beginning of the key. */
const linksMax = 16

/** Links to the folders above a key or a folder, without itself. */
export function crumbs(key: string): Html {
  const folders: string[] = []
  let folder = folderOf(key)
  for (; folder !== '' && folders.length < linksMax; folder = folderOf(folder)) folders.unshift(folder)
  const links = folders.map((folder) => html` / <a href="${keyAddress(folder)}">${folderName(folder)}</a>`)
  return html`<nav class="crumb" aria-label="Directories"><a href="keys">Keys</a>${folder === '' ? '' : ' / …'}${links}</nav>`
}

/** A name can be empty: between two slashes, or before the first one. */
const folderName = (folder: string) => nameOf(folder).slice(0, -1) || '“”'
