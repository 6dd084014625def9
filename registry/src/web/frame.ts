/** The frame around each page: navigation, search, and whether the content is up to date. */

import type { MembersApi } from '../agent/agent-api.ts'
import { membersByRpcAddress } from '../diagnosis/cluster-state.ts'
import { address } from '../diagnosis/links.ts'
import { type Html, html } from './html.ts'
import { type Page, type Section, sections } from './page.ts'
import type { PageAccess } from './page-access.ts'
import { mark } from './parts/marks.ts'
import { tokenName } from './parts/refusal.ts'
import type { WebAssets } from './web-options.ts'

export interface FrameState {
  datacenter: string
  /** This agent's name. */
  agent: string
  /** The leader's name; '' while none is known. */
  leader: string
  /** The agent belongs to no cluster yet. */
  isFounding: boolean
  build: string
  /** The page's reader; undefined without access control. */
  reader: Reader | undefined
}

/** The reader of the page, and their rights. */
interface Reader extends Pick<PageAccess, 'signIn' | 'extent'> {
  /** The name of the reader's token. */
  name: string
  /** Whether the reader gets the page Access. */
  readsAcls: boolean
}

export function frameState({ api, token, signIn, extent }: PageAccess, build: string): FrameState {
  const { datacenter, name } = api.identity
  return {
    datacenter,
    agent: name,
    leader: leaderName(api),
    isFounding: api.peers().length === 0,
    build,
    reader: token && { signIn, extent, name: tokenName(token), readsAcls: token.authorizer.allows('acl', 'read', '') },
  }
}

/** The name of the leader, its address if gossip does not know it, '' while there is none. */
function leaderName(api: MembersApi): string {
  const leader = api.leader()
  return membersByRpcAddress(api.members('lan')).get(leader)?.name ?? leader
}

interface ShownAddress {
  /** The page's address below the root, with its query. */
  address: string
  /** The text in the search field. */
  search: string
}

/** The content of `<body>`. */
export function body(page: Page, section: Section | undefined, state: FrameState, shown: ShownAddress): Html {
  const { datacenter, build, reader } = state
  const names = Object.entries(sections).filter(([name]) => name !== 'Access' || reader?.readsAcls === true)
  const link = ([name, path]: [string, string]) =>
    html`<li><a href="${path === '' ? './' : path}" ${name === section && html`aria-current="page"`}>${name}</a></li>`
  return html`<a class="skip" href="${shown.address}#main">Skip to content</a>
<header><a class="brand" href="./">Rollcall</a>
<nav aria-label="Pages"><ul>${names.map(link)}</ul></nav>
<form role="search" action="search" data-live><input type="hidden" name="go" value="1"><input type="search" name="q" value="${shown.search}" placeholder="Search" aria-label="Search projects, services, hosts, tags and keys" aria-keyshortcuts="/" autocomplete="off" spellcheck="false"></form>
<p class="live" id="live" role="status" data-build="${build}"><span id="connection"></span>${datacenter}<span class="wide">${leaderText(state)}</span></p>${reader && readerLink(reader, shown)}</header>
${staleness(state, section)}${section !== undefined && reader && limits(reader, shown)}
<aside class="notice bad" id="lost" aria-label="Connection" data-own hidden>${mark('bad')} <span><strong role="alert">${state.agent} is not responding.</strong> Last updated <span class="age"></span> ago. This page will reconnect automatically.</span></aside>
<main id="main" tabindex="-1">${page.content}</main>
<footer id="zone" class="soft" data-own></footer>
${keys}`
}

function leaderText({ leader, reader }: FrameState): string {
  if (reader?.extent === 'nothing') return ' · signed out'
  return leader === '' ? '' : ` · leader: ${leader}`
}

/** The address of the sign-in, which leads back to the page that is shown. */
const signInAddress = (shown: ShownAddress) => address('sign-in', { to: shown.address })

function readerLink({ signIn, name }: Reader, shown: ShownAddress): Html {
  if (signIn === 'present')
    return html`<a class="reader" href="sign-in" title="${name}: view permissions or sign out">${name}</a>`
  return html`<a class="reader" href="${signInAddress(shown)}">Sign in</a>`
}

/** A line above a page on which rows may be missing. */
function limits({ signIn, extent, name }: Reader, shown: ShownAddress): Html | undefined {
  if (extent !== 'part') return undefined
  if (signIn === 'present')
    return html`<aside class="notice soft" aria-label="Limited view">You see only what “${name}” has permission to read.</aside>`
  return html`<aside class="notice soft" aria-label="Limited view"><span>You see only what can be read without a token. <a href="${signInAddress(shown)}">Sign in to see more</a></span></aside>`
}

/** The list of keyboard shortcuts, which `browser/shortcuts.ts` shows. */
const keys = html`<p class="unseen" id="said" role="status" data-own></p>
<dialog id="help" aria-labelledby="help-title" data-own><h2 id="help-title">Keyboard shortcuts</h2>
<dl><dt><kbd>/</kbd></dt><dd>search everything</dd><dt><kbd>g</kbd> <kbd>s</kbd></dt><dd>go to Services; use the first letter of any other page to go there</dd><dt><kbd>j</kbd> <kbd>k</kbd></dt><dd>next and previous row</dd><dt><kbd>?</kbd></dt><dd>show this list</dd></dl>
<form method="dialog"><label><input type="checkbox" checked> Enable shortcuts</label> <button>Close</button></form></dialog>`

/** A line above everything while this agent may show stale data. Overview and Cluster say it themselves. */
function staleness({ agent, leader, isFounding }: FrameState, section: Section | undefined): Html | undefined {
  if (leader !== '' || isFounding || section === 'Overview' || section === 'Cluster') return undefined
  return html`<p class="notice warn" role="status">${mark('warn')} <span><strong>${agent} cannot reach a leader.</strong> This page shows the last known state. DNS names still resolve, but writes fail. <a href="cluster">View servers</a></span></p>`
}

/** @param version the version of the page's body, which live updates begin with */
export function htmlDocument(
  { title, body }: { title: string; body: Html },
  version: string,
  root: string,
  assets: WebAssets | undefined,
): string {
  const links =
    assets &&
    html`<link rel="stylesheet" href="assets/${assets.style}">
<script type="module" src="assets/${assets.script}" data-worker="assets/${assets.worker}"></script>`
  const document = html`<!doctype html>
<html lang="en" data-version="${version}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<base href="${root}"><title>${title}</title>
<link rel="icon" href="data:,">
${links}
</head><body>${body}</body></html>`
  return String(document)
}
