/** The cluster-wide resources that one proxy shares among its requests. */

import { SerialQueues } from 'rollcall-core/model/serial-queues'
import { type Clock, systemClock } from '../engine/clock.ts'
import type { Cluster } from '../engine/cluster.ts'
import { Inventory } from '../engine/inventory.ts'
import { HostDisk } from '../helper/host-disk.ts'
import { Records } from '../store/records.ts'
import { type OpenRecovery, openRecovery } from './backups/recovery-hosts.ts'
import { ProjectFiles } from './files/project-files.ts'
import { Images } from './images/images.ts'
import { Networks } from './networks/networks.ts'
import type { OpenDisk } from './revisions/revision-files.ts'
import { Volumes } from './volumes/volumes.ts'

export interface Resources extends Cluster {
  clock: Clock
  inventory: Inventory
  records: Records
  volumes: Volumes
  networks: Networks
  images: Images
  files: ProjectFiles
  /** Orders the changes to the addresses of each host. */
  queues: SerialQueues
  openDisk: OpenDisk
  openRecovery: OpenRecovery
}

export function resourcesOf(cluster: Cluster): Resources {
  const inventory = new Inventory(cluster.hosts)
  const records = new Records(cluster.registry)
  const networks = new Networks(cluster)
  const images = new Images(cluster)
  const files = new ProjectFiles(cluster)
  const volumes = new Volumes(cluster, inventory, records, files)
  const openDisk: OpenDisk = (host, name) => HostDisk.of(host, name)
  return {
    clock: systemClock,
    ...cluster,
    inventory,
    records,
    volumes,
    networks,
    images,
    files,
    queues: new SerialQueues(),
    openDisk,
    openRecovery,
  }
}
