/**
 * Recognizes a container that cannot freeze because the server of a share hangs. The kernel freezes a thread only when its call has ended.
 * Such a thread is as good as frozen: it stops before it runs any further code of the container. Reads only /proc.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { MountTable } from 'rollcall-core/files/mount-table'
import { isLocalFuse } from 'rollcall-core/model/data-kinds'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'

interface Thread {
  state: string
  /** The function of the kernel in which the thread waits. '0' if the kernel does not tell. */
  wait: string
}

const serverWaits = /^(request_wait_answer|(__)?fuse_|rpc_wait|nfs|wait_for_response|cifs_|smb2_|ceph_)/
/** A thread that waits here may be in the middle of a write to a local file. */
const diskWaits = /balance_dirty|jbd2|transaction|ext4|xfs|xlog|btrfs|blk_|bio_|qos_|io_schedule|writeback|buffer/

/** Call while the container is being frozen. When in doubt, returns false. @param root where the host's root directory is mounted */
export function waitsOnlyForShare(root: string, { Id, Mounts }: ContainerDetails): boolean {
  const table = new MountTable(root)
  const paths = (Mounts ?? []).flatMap(({ Source }) => (Source.startsWith('/') ? table.resolve(Source) : []))
  const hasShare = paths.some((path) => table.isOnNetwork(path))
  // The waits for a local FUSE file system have the same names as those for a server.
  if (!hasShare || paths.some((path) => isLocalFuse(table.mountOf(path).fileSystem))) return false
  const threads = threadsOf(`${root}/proc`, Id)
  const mayWrite = ({ state, wait }: Thread): boolean => state === 'R' || diskWaits.test(wait)
  return threads.some(({ wait }) => serverWaits.test(wait)) && !threads.some(mayWrite)
}

/** The lists of a cgroup leave out the processes of other PID namespaces. */
function threadsOf(proc: string, containerId: string): Thread[] {
  const processes = readdirSync(proc).filter(
    (id) => /^\d+$/.test(id) && textOf(`${proc}/${id}/cgroup`).includes(containerId),
  )
  return processes.flatMap((id) =>
    entriesOf(`${proc}/${id}/task`).map((thread) => ({
      state: /.*\) (\S)/s.exec(textOf(`${proc}/${id}/task/${thread}/stat`))?.[1] ?? '',
      wait: textOf(`${proc}/${id}/task/${thread}/wchan`),
    })),
  )
}

/** Empty if the process has ended. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

/** Empty if the process has ended. */
function entriesOf(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}
