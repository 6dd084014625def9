/** `docker rollcall ui`: serves an agent's web UI on this machine until the user interrupts the command. */
import { once } from 'node:events'
import { print } from 'registrator/print'
import type { OpenedCluster } from '../access/open-cluster.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { openBrowser } from '../ui/browser.ts'
import { serveUi } from '../ui/ui-proxy.ts'
import { UiSession } from '../ui/ui-session.ts'

export async function ui(cluster: OpenedCluster, args: readonly string[]): Promise<number> {
  const { operands, flags, values } = parseOperands('ui', args, ['no-open'], ['port'])
  const { port = '0' } = values
  if (operands.length > 0) throw new UsageError(`ui takes no arguments, received ${JSON.stringify(operands[0])}`)
  if (!/^\d+$/.test(port) || Number(port) > 65_535)
    throw new UsageError(`--port is ${JSON.stringify(port)}; expected a number up to 65535`)
  const url = await serveUi(await UiSession.open(cluster.agent()), cluster, { port: Number(port) })
  const interrupted = Promise.race(['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => once(process, signal)))
  print(url)
  cluster.log('The web UI is at this URL. Keep the URL private, because it gives your access. Press Ctrl-C to stop.')
  if (!flags.has('no-open')) openBrowser(url, process.env, cluster.log)
  await interrupted
  return 0
}
