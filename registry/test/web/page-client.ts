/** Reads pages and sends their forms as a browser without JavaScript does, on a node without a cluster. */
import assert from 'node:assert/strict'
import { webApp } from '../../src/web/web-app.ts'
import type { WebOptions } from '../../src/web/web-options.ts'
import { SingleNode } from '../api/single-node.ts'
import { pageDns } from './page-dns.ts'
import { type PageWords, pageWords, unescaped } from './page-words.ts'

export interface ReadPage extends PageWords {
  /** The page's address below the root. */
  address: string
  status: number
  /** The HTML of `<main>`. */
  html: string
  /** The text as people read it: without tags, with single blanks. */
  text: string
}

export class PageClient {
  readonly node: SingleNode
  readonly #app: ReturnType<typeof webApp>
  /** The cookies by name. */
  readonly cookies = new Map<string, string>()
  /** The `Set-Cookie` headers of the last response. */
  setCookies: string[] = []
  /** Sent with every request. */
  headers: Record<string, string> = {}

  constructor(options: Partial<WebOptions> = {}, node = new SingleNode()) {
    this.node = node
    this.#app = webApp(this.node.api, {
      root: '/ui/',
      clock: this.node.options.clock,
      log: this.node.options.log,
      build: '0.0.0',
      valueBytesMax: 10_000,
      dns: pageDns(this.node),
      hostNames: [],
      isStopping: () => false,
      assets: async () => undefined,
      ...options,
    })
  }

  async open(address: string): Promise<ReadPage> {
    return this.#follow(await this.#request(address), address)
  }

  /**
   * Sends the page's form.
   * @param fields that the person changed @param button its name and value, as in `do=edit`; default: the first one
   */
  async submit(page: ReadPage, fields: Readonly<Record<string, string>> = {}, button?: string): Promise<ReadPage> {
    const form = /<form method="post".*?<\/form>/s.exec(page.html)?.[0]
    assert.ok(form !== undefined, `no form in ${page.text}`)
    const target = / action="([^"]*)"/.exec(form)?.[1] ?? page.address
    const sent = new URLSearchParams(fieldsOf(form))
    for (const [name, value] of Object.entries(fields)) sent.set(name, value.replace(/\r\n?|\n/g, '\r\n'))
    const buttons = [...form.matchAll(/<button([^>]*)>([^<]*)<\/button>/g)]
    const pressed = buttons.find(
      ([, attributes = '']) =>
        button === undefined || button === `${attribute(attributes, 'name')}=${attribute(attributes, 'value')}`,
    )
    assert.ok(pressed !== undefined, `no button "${button}" in ${form}`)
    const [, attributes = ''] = pressed
    if (/ name="/.test(attributes)) sent.set(attribute(attributes, 'name') ?? '', attribute(attributes, 'value') ?? '')
    return this.#follow(await this.#post(target, sent), target)
  }

  /** @returns also where the answer leads, below the root; '' if it is a page itself */
  async send(
    address: string,
    form: Record<string, string>,
    headers: Record<string, string> = {},
  ): Promise<ReadPage & { location: string }> {
    const response = await this.#post(address, new URLSearchParams(form), headers)
    return { ...(await readPage(response, address)), location: locationOf(response) ?? '' }
  }

  async download(address: string): Promise<Buffer> {
    return Buffer.from(await (await this.#request(address)).arrayBuffer())
  }

  /** The whole document, with the frame around the page. */
  async document(address: string): Promise<string> {
    return (await this.#request(address)).text()
  }

  #post(address: string, body: URLSearchParams, headers: Record<string, string> = {}) {
    return this.#request(address, { method: 'POST', body, headers: { Origin: 'http://localhost', ...headers } })
  }

  async #request(address: string, init: RequestInit = {}): Promise<Response> {
    const client = { host: 'localhost', address: '127.0.0.1' }
    const cookie = [...this.cookies].map(([name, value]) => `${name}=${value}`).join('; ')
    const headers = { ...this.headers, ...init.headers, Cookie: cookie }
    const response = await this.#app.request(`http://localhost/ui/${address}`, { ...init, headers }, client)
    const setCookies = response.headers.getSetCookie()
    if (setCookies.length > 0) this.setCookies = setCookies
    for (const line of setCookies) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? []
      if (value === '') this.cookies.delete(name)
      else this.cookies.set(name, value)
    }
    return response
  }

  async #follow(response: Response, address: string): Promise<ReadPage> {
    const location = locationOf(response)
    return location === undefined ? readPage(response, address) : this.open(location)
  }
}

/** The target of a redirect, below the root. */
const locationOf = ({ headers }: Response) => headers.get('location')?.replace(/^\/ui\//, '')

async function readPage(response: Response, address: string): Promise<ReadPage> {
  const document = await response.text()
  const html = /<main[^>]*>(.*)<\/main>/s.exec(document)?.[1] ?? document
  const text = unescaped(html.replace(/<[^>]*>/g, ' ')).replace(/\s+/g, ' ')
  return { address, status: response.status, html, text, ...pageWords(html) }
}

/** The fields of a form as a browser sends them: each line break is CRLF. */
function fieldsOf(form: string): [string, string][] {
  const inputs = [...form.matchAll(/<input([^>]*)>/g)].flatMap(([, attributes = '']): [string, string][] => {
    const isChosen = attribute(attributes, 'type') !== 'radio' || / checked/.test(attributes)
    return isChosen ? [[attribute(attributes, 'name') ?? '', attribute(attributes, 'value') ?? '']] : []
  })
  const areas = [...form.matchAll(/<textarea([^>]*)>\n?(.*?)<\/textarea>/gs)].map(
    ([, attributes = '', text = '']): [string, string] => [attribute(attributes, 'name') ?? '', unescaped(text)],
  )
  return [...inputs, ...areas].map(([name, value]) => [name, value.replace(/\r\n?|\n/g, '\r\n')])
}

function attribute(attributes: string, name: string): string | undefined {
  const value = new RegExp(` ${name}="([^"]*)"`).exec(attributes)?.[1]
  return value === undefined ? undefined : unescaped(value)
}
