/**
 * Sets up three Docker hosts with the `init` of a release, and records their settings, their alerts, and a unit with a scheduled job and an
 * unpacked standby. Run it as root, after `record.ts`:
 *
 *   scripts/node.sh node test/released/record-installation.ts COMMIT
 */
import { ReleasedUnit } from '../docker/deploy/released-unit.ts'
import { type HostName, names } from '../docker/hosts.ts'
import { LaptopCluster } from '../docker/laptop-cluster.ts'
import { ProjectRecorder } from './project-recorder.ts'
import type { InstalledFiles, RecordedInstallation } from './recorded-deployment.ts'

const [commit = ''] = process.argv.slice(2)
const cluster = new LaptopCluster('record-init')
const unit = new ReleasedUnit(cluster)
const recorder = new ProjectRecorder(unit, commit, 'installation.json')
try {
  await unit.setUpHosts(commit)
  // With these settings, neither a backup nor the job runs while the files are read.
  await unit.deploy({ schedule: '@daily', failover: { backup: '1h', 'max-data-loss': '3h' } })
  await cluster.type('docker rollcall jobs run shop report')
  const uploads = ['first', 'second']
  for (const name of uploads) unit.upload(name)
  await unit.backUp()
  const installation: RecordedInstallation = {
    ...(await recorder.readProject()),
    recovery: recorder.readProcesses(['rollcall/redis', 'node']),
    uploads,
    alerts: { url: unit.alerts.url, heartbeat: unit.alerts.heartbeatUrl },
    installedFiles: Object.fromEntries(names.map((host) => [host, installedFilesOn(host)])),
  }
  recorder.write(installation)
} finally {
  cluster.stop()
}

function installedFilesOn(host: HostName): InstalledFiles {
  return {
    settings: cluster.hosts.type(host, 'cat /opt/rollcall/compose/.env'),
    notifySettings: cluster.hosts.type(host, 'docker exec rollcall-registry-1 cat /data/notify.json'),
  }
}
