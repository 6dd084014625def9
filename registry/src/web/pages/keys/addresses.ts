/** Addresses of the pages about keys. Keys are in the query: in a path, browsers would change `a//b` and `a/../b`. */
import { address, keyAddress } from '../../../diagnosis/links.ts'

/** Actions on a key or a folder. Each has a page, `keys/edit?key=…`. */
export type KeyAction = 'value' | 'file' | 'new' | 'edit' | 'delete' | 'list'

export const actionAddress = (action: KeyAction, key: string) => address(`keys/${action}`, { key })

/** Deletes only this key, also where a folder has the same name. */
export const deletionAddress = (key: string) => address('keys/delete', { key, one: key.endsWith('/') ? 1 : undefined })

/** The page with the value. `apps/` can be a key, too, but its usual address is that of the folder. */
export const valueAddress = (key: string) => (key.endsWith('/') ? actionAddress('value', key) : keyAddress(key))

/** `a/b/` for `a/b/c` and for `a/b/c/`, '' at the top. */
export const folderOf = (key: string) => key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1)

/** The name within its folder: `c/` for `a/b/c/`. */
export const nameOf = (key: string) => key.slice(folderOf(key).length)
