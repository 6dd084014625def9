/**
 * The addresses of the pages about keys: `keys?key=apps/` is a folder, `keys?key=apps/web` a key, and `keys/edit?key=apps/web` does
 * something with it.
 */
import { html } from '../../html.ts'
import type { FormRequest, FormResult, Page, PageContext, PageDefinition, RenderResult } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { folderOf, type KeyAction, nameOf } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { deletionPage, listedKeys, submitDeletion } from './deletion.ts'
import { editPage, newKeyPage, submitEdit } from './editing.ts'
import { folderPage } from './folder-page.ts'
import { keyPage } from './key-page.ts'

const keyOf = ({ query }: PageContext) => query.get('key') ?? ''

export const keysPage: PageDefinition = {
  path: 'keys',
  section: 'Keys',
  render(context) {
    const key = keyOf(context)
    return key === '' || key.endsWith('/') ? folderPage(context, key) : keyPage(context, key)
  },
}

export const keyActionsPage: PageDefinition = { path: 'keys/:name', section: 'Keys', render, submit }

function render(context: PageContext): RenderResult {
  const key = keyOf(context)
  const action = context.name as KeyAction
  if (!context.mayWrite && (action === 'new' || action === 'edit' || action === 'delete')) return readOnlyPage(key)
  if (action === 'edit' || action === 'delete')
    expectPermission(context.access, { resource: 'key', access: 'write', name: key })
  switch (action) {
    case 'new':
      return newKeyPage(folderOf(`${key}.`))
    case 'edit':
      return editPage(context, key)
    case 'delete':
      return deletionPage(context, key)
    case 'file':
      return filed(context, key)
    case 'list':
      return {
        file: Buffer.from(
          listedKeys(context, key)
            .map((each) => `${each.key}\n`)
            .join(''),
        ),
        name: 'keys.txt',
      }
    default:
      return keyPage(context, key)
  }
}

function readOnlyPage(key: string): Page {
  return {
    title: 'Keys',
    content: html`${crumbs(key)}<h1>Keys are read-only from your IP address</h1>
<p class="sub">This agent accepts writes only from the addresses in its <code>allow_write_http_from</code> setting.</p>`,
    topics: [],
  }
}

function filed(context: PageContext, key: string): RenderResult {
  const pair = context.view.kv(key).value
  return pair === undefined ? keyPage(context, key) : { file: pair.value, name: nameOf(key).replace('/', '') }
}

async function submit(request: FormRequest): Promise<FormResult> {
  const key = keyOf(request)
  return request.name === 'delete' ? submitDeletion(request, key) : submitEdit(request, key)
}
