/**
 * Deploys a project with a release on three Docker hosts, and records all that the plugin and the recovery processes have stored.
 * Run it as root, after `record.ts`:
 *
 *   scripts/node.sh node test/released/record-deployment.ts COMMIT
 */
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { RecoverableProject } from '../docker/deploy/recoverable-project.ts'
import { ProjectRecorder, packDirectory } from './project-recorder.ts'
import type { RecordedDeployment } from './recorded-deployment.ts'
import { recordFiles } from './recorded-files.ts'

const [commit = ''] = process.argv.slice(2)
const cluster = new DeployCluster('record')
// With this interval, no backup runs while the files are read.
const project = new RecoverableProject(cluster, 'shop', '1h')
const recorder = new ProjectRecorder(project, commit, 'deployment.json')
try {
  await project.setUp()
  project.assertRows()
  const password = await cluster.type('docker rollcall backup password')
  const deployment: RecordedDeployment = {
    ...(await recorder.readProject()),
    recovery: {
      ...recorder.readProcesses(['rollcall/redis']),
      rows: project.rows,
      backups: project.backups,
      password,
      bucket: { url: project.s3.url, files: recordFiles(project.s3.bucket, { skipped: packDirectory }) },
    },
  }
  recorder.write(deployment)
} finally {
  project.stop()
}
