/**
 * A program that sends 50 requests a second to a URL, whether or not earlier requests have finished. It prints a line for each response:
 * the status and the body, or the error. On SIGINT, it waits for the open requests and exits.
 */
import { get } from 'node:http'
import { text } from 'node:stream/consumers'

const [url = ''] = process.argv.slice(2)
const rate = 50
const start = performance.now()
let sent = 0

function send(): void {
  const report = (line: string) => console.log(`${new Date().toISOString()} ${line.replace(/\s+/g, ' ').slice(0, 100)}`)
  get(url, { agent: false, signal: AbortSignal.timeout(30_000) }, (response) =>
    text(response).then(
      (body) => report(`${response.statusCode} ${body}`),
      (error) => report(`${error}`),
    ),
  ).on('error', (error) => report(`${error}`))
}

const timer = setInterval(() => {
  for (; sent < ((performance.now() - start) * rate) / 1000; sent++) send()
}, 1000 / rate)
process.on('SIGINT', () => clearInterval(timer))
