/** For the tests of ssh: opens a stream to the URL in its argument, and another one on each SIGINT. With `once`, only logs in. */
import { Logins } from '../deploy/src/cli/access/logins.ts'

const logins = new Logins(process.stderr.isTTY)
const access = logins.to(process.argv[2] as string)
await logins.prompt()
async function openStream(): Promise<void> {
  const socket = await access.docker()
  socket.write('wait')
  socket.pipe(process.stdout)
}
process.on('SIGINT', openStream)
await openStream()
if (process.argv[3] === 'once') process.exit()
