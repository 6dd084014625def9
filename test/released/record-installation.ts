/**
 * Sets up two servers and a witness with the `init` of a release. Records their settings, their alerts, and a unit with a scheduled job,
 * write-once data, a mirror and a thinned history of backups. Run it as root, after `record.ts`:
 *
 *   scripts/node.sh node test/released/record-installation.ts COMMIT
 */
import { ReleasedUnit } from '../docker/deploy/released-unit.ts'
import { type HostName, names } from '../docker/hosts.ts'
import { LaptopCluster } from '../docker/laptop-cluster.ts'
import { ProjectRecorder } from './project-recorder.ts'
import { limitRoom, thinForRoom } from './receiver-disk.ts'
import type { InstalledFiles, RecordedHistory, RecordedInstallation } from './recorded-deployment.ts'

const [commit = ''] = process.argv.slice(2)
const witness = 'host3'
const cluster = new LaptopCluster('record-init')
const unit = new ReleasedUnit(cluster)
const recorder = new ProjectRecorder(unit, commit, 'installation.json')
try {
  await unit.setUpHosts(cluster.httpsInit.replace(`root@${witness}`, '--witness $&'))
  for (const host of names) limitRoom(cluster.hosts, host)
  // With these settings, neither a backup nor the job runs while the files are read.
  await unit.deploy({ schedule: '@daily', failover: { backup: '1h', 'max-data-loss': '3h', 'keep-backups': '14d' } })
  await cluster.type('docker rollcall jobs run shop report')
  const history = await thinnedHistory()
  // Only the mirror has these changes, and the tree of hard links keeps the deleted file.
  unit.deleteUpload('photo5')
  unit.upload('unsaved')
  await unit.untilMirrored()
  const installation: RecordedInstallation = {
    ...(await recorder.readProject()),
    recovery: recorder.readProcesses(['rollcall/redis', 'node']),
    uploads: unit.uploads(),
    alerts: { url: unit.alerts.url, heartbeat: unit.alerts.heartbeatUrl },
    installedFiles: Object.fromEntries(names.map((host) => [host, installedFilesOn(host)])),
    history,
    witness,
  }
  recorder.write(installation)
} finally {
  cluster.stop()
}

/** Each photo is in two backups, so the thinning leaves data that no backup needs. */
async function thinnedHistory(): Promise<RecordedHistory> {
  const backups: RecordedHistory['backups'] = []
  unit.upload('logo')
  for (let number = 1; number <= 6; number++) {
    unit.upload(`photo${number}`)
    if (number > 2) unit.deleteUpload(`photo${number - 2}`)
    backups.push({ time: await unit.backUp(), uploads: unit.uploads() })
  }
  await thinForRoom(cluster.hosts, unit.ownership().standby as HostName)
  return {
    backups,
    list: await cluster.type(`docker rollcall backup ls ${unit.name}`),
    password: await cluster.type('docker rollcall backup password'),
  }
}

function installedFilesOn(host: HostName): InstalledFiles {
  return {
    settings: cluster.hosts.type(host, 'cat /opt/rollcall/compose/.env'),
    notifySettings: cluster.hosts.type(host, 'docker exec rollcall-registry-1 cat /data/notify.json'),
  }
}
