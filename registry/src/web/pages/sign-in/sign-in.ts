/** The sign-in with the secret of a token; once signed in, what that token may do and the sign-out. */
import type { TokenAccess } from '../../../agent/agent-api.ts'
import { AclNotFound } from '../../../errors.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { FormRequest, FormResult, Page, PageContext, PageDefinition } from '../../page.ts'
import { mark } from '../../parts/marks.ts'
import { ownToken } from './own-token.ts'

export const signInPage: PageDefinition = {
  path: 'sign-in',
  section: undefined,
  isOpenToReaders: true,
  render: (context) => {
    const { access, query } = context
    if (access.token === undefined) return unneeded
    return access.signIn === 'present' ? ownToken(access.token, context) : form(context, query.get('to') ?? '')
  },
  submit,
}

const unneeded: Page = {
  title: 'Sign in',
  content: html`<h1>You do not need to sign in</h1><p class="sub">Access control is disabled on this agent. <a href="access">Learn more</a></p>`,
  topics: [],
}

/** The sign-in in place of another page, to which it then leads. */
export function signInPrompt(context: PageContext): Page {
  const { access, address } = context
  const page = access.signIn === 'present' && access.token ? ownToken(access.token, context) : form(context, address)
  return { ...page, status: 403 }
}

/** @param to where the browser goes afterwards, below the root */
function form({ access, api, isConfidential }: PageContext, to: string, problem?: Content): Page {
  const { datacenter } = api.identity
  const isLost = access.signIn === 'lost'
  return {
    title: 'Sign in',
    content: html`<h1>${isLost ? 'Your token is no longer valid' : `Sign in to ${datacenter}`}</h1>
<p class="sub">${isLost ? 'The token was deleted or has expired. Sign in with another token.' : 'Enter the secret of an ACL token. The rules of the token determine what you can see and change.'}</p>
${problem !== undefined && html`<div role="alert"><ul class="problems"><li class="bad">${mark('bad')}<div><strong>Sign-in failed</strong><p>${problem}</p></div></li></ul></div>`}
${!isConfidential && exposed}
<form method="post" action="sign-in" id="sign-in" class="sign-in"><input type="hidden" name="to" value="${to}"><input type="text" name="username" value="Rollcall ${datacenter}" autocomplete="username" hidden>
<label for="secret">Token secret</label><input type="password" id="secret" name="secret" required autofocus autocomplete="current-password" spellcheck="false">
<button class="main">Sign in</button></form>
${isLost && html`<form method="post" action="sign-in" id="sign-out"><button name="sign-out" value="1">Continue without a token</button></form>`}
<p class="soft text">To create a token, run <code>registry acl token create</code>, which prints the secret. Your browser stores a key derived from the secret until you close the browser or sign out.</p>`,
    topics: [],
  }
}

const exposed: Html = html`<ul class="problems"><li class="warn">${mark('warn')}<div><strong>The secret can be read in transit</strong><p>This page was loaded from another host over plain HTTP. Do not enter the management token here. Run <code>docker rollcall ui</code> to open the web UI over SSH, or use HTTPS.</p></div></li></ul>`

async function submit(request: FormRequest): Promise<FormResult> {
  const { form: sent, api, services, clientAddress, signInAttempts } = request
  if (sent.has('sign-out')) return { location: '', signInKey: '' }
  const to = sent.get('to') ?? ''
  const pause = Math.ceil(signInAttempts.pause(clientAddress) / 1000)
  if (pause > 0)
    return form(request, to, `Too many failed sign-in attempts from your IP address. Try again in ${pause} seconds.`)
  const secret = (sent.get('secret') ?? '').trim()
  if (tokenWith(secret, request) === undefined) await api.acl.catchUp()
  const token = tokenWith(secret, request)
  if (token === undefined) {
    signInAttempts.countWrong(clientAddress)
    services.log('warn', 'acl', 'Web UI sign-in failed: token not found', { client: clientAddress })
    return form(request, to, 'No token has this secret. The token may have expired or been deleted.')
  }
  const { accessor, description } = token
  services.log('info', 'acl', 'Signed in to the web UI', {
    client: clientAddress,
    accessorID: accessor,
    token: description,
  })
  return { location: isAddress(to) ? to : '', signInKey: api.acl.signInKey(secret) }
}

/** The token with this secret, if there is one. */
function tokenWith(secret: string, { api: { acl } }: PageContext): TokenAccess | undefined {
  if (secret === '') return undefined
  try {
    const token = acl.access(secret)
    // Expired tokens are found as long as they are in the state.
    return token.origin === 'request' && token.authorizer !== undefined ? token : undefined
  } catch (error) {
    if (error instanceof AclNotFound) return undefined
    throw error
  }
}

/** Whether the text can follow the root in a URL. */
const isAddress = (text: string) => /^[\x21-\x7e]*$/.test(text)
