/** Notices when the cluster declares a host of the private network failed or alive, which changes none of the hosts' entries. */
import { type Client, nextIndex } from 'registry/client'
import { privateNetworkService, serfHealthId } from 'registry/model'

interface WatchOptions {
  signal: AbortSignal
  onChange: () => void
  /** The pause after a failed request. Never rejects. */
  pause: () => Promise<void>
}

/** Runs until the signal fires. */
export async function watchHostFailures(client: Client, { signal, onChange, pause }: WatchOptions): Promise<void> {
  let failed = ''
  for (let index = 0; !signal.aborted;) {
    try {
      const result = await client.health.service(privateNetworkService, { index, wait: 60_000, signal })
      const hasFailed = result.value.filter(({ Checks }) =>
        Checks.some((each) => each.CheckID === serfHealthId && each.Status === 'critical'),
      )
      const current = `${hasFailed.map(({ Node }) => Node.Node)}`
      if (current !== failed) onChange()
      failed = current
      index = nextIndex(index, result.index)
    } catch {
      index = 0
      await pause()
    }
  }
}
