/** For ssh.test.ts: opens a stream to the URL in its argument, and another one on each SIGINT. */
import { accessTo } from '../../src/plugin/access/host-access.ts'

const access = accessTo(process.argv[2] as string)
async function openStream(): Promise<void> {
  const socket = await access.docker()
  socket.write('wait')
  socket.pipe(process.stdout)
}
process.on('SIGINT', openStream)
await openStream()
