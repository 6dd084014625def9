/** A mirror pair whose owner has an ext4 disk, the real tracker, and a container that keeps writing. Needs root. */
import { ContainerCgroup } from '../mirrors/container-cgroup.ts'
import { LoopDisk } from '../mirrors/loop-disk.ts'
import { MirrorPair } from '../mirrors/mirror-pair.ts'
import { ConcurrentWriter } from './concurrent-writer.ts'
import { Moments } from './moments.ts'
import { ObservedTracker, type RuleChanges } from './observed-tracker.ts'

export interface DiskKind {
  /** Large folios hide missed stores to a mapping, because one event then covers up to 2 MB. Linux before 6.16 has only small folios. */
  folios: 'small' | 'large'
  /** Without delayed allocation, a cached write has another event. */
  delaysAllocation: boolean
}

/** `concurrent-writer.py` creates them. */
const paths = ['/srv/tables', '/srv/data', '/srv/uploads']

export class TrackedSite {
  readonly cgroup: ContainerCgroup
  readonly pair: MirrorPair
  readonly disk: LoopDisk
  readonly writer: ConcurrentWriter
  readonly moments: Moments
  readonly tracker: ObservedTracker

  /** @param parts gets the clean-up of each part at once, and so also serves after a failure of this constructor */
  constructor(base: string, seed: number, kind: DiskKind, changes: RuleChanges, parts: AsyncDisposableStack) {
    this.cgroup = parts.adopt(new ContainerCgroup(), (cgroup) => cgroup.remove())
    this.pair = new MirrorPair(base, paths, undefined, this.cgroup)
    const { owner } = this.pair
    const point = `${owner.root}/srv`
    // ext4 keeps to small folios if it could encrypt files.
    const features = kind.folios === 'small' ? ['-O', 'encrypt'] : []
    const mountOptions = kind.delaysAllocation ? [] : ['nodelalloc']
    const disk = new LoopDisk(`${base}/owner.image`, point, 'ext4', 4096, features, mountOptions)
    this.disk = parts.adopt(disk, () => disk.unmount())
    this.writer = parts.adopt(new ConcurrentWriter(base, point, seed, this.cgroup), (writer) => writer.close())
    parts.defer(() => this.cgroup.thaw())
    this.writer.halt()
    this.moments = parts.adopt(new Moments(base, owner.root, paths, this.writer.queueList), (each) => each.close())
    this.tracker = parts.adopt(new ObservedTracker(base, owner, changes), (tracker) => tracker.close())
    parts.defer(() => this.pair.close())
    this.pair.tracker = this.tracker
    this.pair.containerPid = this.writer.pid
    this.cgroup.showBelow(owner.root, this.writer.pid)
  }
}
