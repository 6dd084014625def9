/**
 * Runs a command on a Docker host and queries DNS until the expected result appears. Prints as JSON how many ms after its start the
 * command returned and the result appeared.
 *
 *   node test/bench/registrator-probe.ts SERVER NAME there|gone after|during COMMAND...
 *
 * `after`: starts to query when the command has returned; `during`: at once.
 */
import { spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { decode, encode } from 'dns-packet'

const [server, name = '', wanted, when, command = '', ...words] = process.argv.slice(2)
const socket = createSocket('udp4')

/** Whether the name has an address; undefined: no response within a second. */
function ask(id: number): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    const late = setTimeout(() => resolve(undefined), 1_000)
    socket.once('message', (bytes) => {
      clearTimeout(late)
      resolve((decode(bytes).answers ?? []).length > 0)
    })
    socket.send(encode({ type: 'query', id, questions: [{ type: 'A', name }] }), 8600, server)
  })
}

const started = performance.now()
const child = spawn(command, words, { stdio: 'ignore' })
let returned = Number.NaN
const end = new Promise<void>((resolve, reject) => {
  child.once('exit', (code) => {
    returned = performance.now() - started
    if (code === 0) resolve()
    else reject(new Error(`${command} ${words.join(' ')}: exit ${code}`))
  })
})
if (when === 'after') await end
for (let id = 1; (await ask(id % 65_536)) !== (wanted === 'there'); id++) {
  if (performance.now() - started > 30_000) throw new Error(`${name} was never ${wanted}`)
  // Pause between queries, to leave the host's two cores to the measured programs.
  if (when === 'during') await new Promise((again) => setTimeout(again, 1))
}
const answered = performance.now() - started
await end
socket.close()
console.log(JSON.stringify({ returned, answered }))
