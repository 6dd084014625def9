/** One search for everything; Enter goes straight to an exact match. */

import { address } from '../../diagnosis/links.ts'
import { count } from '../../lib/counts.ts'
import { type Html, html } from '../html.ts'
import type { Page, PageContext, PageDefinition, Redirect } from '../page.ts'
import { mark } from '../parts/marks.ts'
import { nearestNameSteps, onlyMatch, searchSteps } from '../search/search.ts'
import type { SearchGroup, SearchResult } from '../search/search-group.ts'

export const searchPage: PageDefinition = { path: 'search', section: undefined, render: searchResults }

async function searchResults({ query, api, inSlices }: PageContext): Promise<Page | Redirect> {
  const searchText = (query.get('q') ?? '').trim()
  const groups = await inSlices(searchSteps(api, searchText))
  const only = onlyMatch(groups)
  if (only !== undefined && query.has('go')) return { location: only.address }
  return {
    title: searchText === '' ? 'Search' : `${searchText} · Search`,
    content:
      searchText === ''
        ? hints
        : groups.length === 0
          ? nothing(searchText, await inSlices(nearestNameSteps(api, searchText)))
          : found(searchText, groups, only),
    topics: [{ kind: 'nodes' }, { kind: 'services' }, { kind: 'sessions' }, { kind: 'containerReports' }],
  }
}

const hints = html`<h1>Search everything</h1><p class="sub">Enter part of the name of a project, service, tag, host, container, check, key or session. You can also search for addresses, service metadata and DNS names. The filters from the Services page work here as well: <code>tag:v1</code>, <code>host:host1</code>, <code>meta.team:a</code>, <code>web|api</code>.</p>`

function nothing(searchText: string, nearest: string | undefined): Html {
  return html`<h1>No matches for “${searchText}”</h1>
<p class="sub">${nearest === undefined ? 'Try part of a name. Key values and check output are not searched.' : html`Did you mean <a href="${address('search', { q: nearest, go: 1 })}">${nearest}</a>?`}</p>`
}

/** @param only the result to which Enter leads */
function found(searchText: string, groups: readonly SearchGroup[], only: SearchResult | undefined): Html {
  const all = groups.reduce((sum, group) => sum + group.count, 0)
  const isPartial = groups.some((group) => group.isPartial)
  return html`<h1>${isPartial && 'At least '}${count(all, 'match', 'matches')} for “${searchText}”</h1>
<p class="sub">${only === undefined ? 'The closest matches are listed first.' : html`Press Enter to open <a href="${only.address}">${only.title}</a>.`}</p>
${groups.map(section)}`
}

function section({ title, results, count: all, isPartial, all: list }: SearchGroup): Html {
  const isMore = all > results.length || isPartial
  const more =
    list === undefined
      ? html`<p class="soft">Showing ${results.length} of ${all.toLocaleString('en-US')}. Refine your search to see others.</p>`
      : html`<p><a href="${list}">${isPartial ? 'More' : `All ${all.toLocaleString('en-US')}`} in ${title}</a></p>`
  return html`<section id="found-${title}"><h2>${title}</h2><ul class="found ${title === 'Keys' && 'mono'}">${results.map(row)}</ul>${isMore && more}</section>`
}

function row({ address, title, detail, tone }: SearchResult): Html {
  return html`<li id="result-${address}-${title}"><span>${tone && mark(tone)} <a href="${address}">${title}</a></span> <span class="soft">${detail}</span></li>`
}
