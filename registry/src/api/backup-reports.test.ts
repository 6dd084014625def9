import assert from 'node:assert/strict'
import { type BackupNotice, type BackupReport, backupMeta, readBackupReports } from './backup-reports.ts'

describe('notices in the reports of backups', () => {
  const releasedRow = '["upload","shop","db","","host2","",1,60000,5,2]'
  const upload = readBackupReports({ 'backups-1': releasedRow })[0]!
  const slow: BackupNotice = { kind: 'slow', text: 'the pause is long' }
  const vanished: BackupNotice = { kind: 'vanished', text: 'the repository on hôte has vanished' }

  it('writes one row for each report, and stores a repeated text once', () => {
    const report = { ...upload, notices: [slow] }
    assert.deepEqual(backupMeta([report, report]), {
      'backups-1': `${releasedRow},${releasedRow},["slow","the pause is long",[0,1]]`,
    })
  })

  it('returns each notice with its report', () => {
    const failed = { ...upload, failure: 'no space', notices: [vanished, slow] }
    const other = { ...upload, target: 'host3', notices: [slow] }
    assert.deepEqual(readBackupReports(backupMeta([{ ...upload, notices: [] }, other, failed])), [
      failed,
      upload,
      other,
    ])
  })

  it('leaves out the least urgent notices instead of reports', () => {
    const many = Array.from(
      { length: 300 },
      (_, at): BackupReport => ({ ...upload, notices: [{ kind: 'omitted', text: `${at}`.repeat(200) }] }),
    )
    const read = readBackupReports(backupMeta([...many, { ...upload, notices: [vanished] }]))
    assert.equal(read.length, 301)
    assert.deepEqual(read.at(-1)?.notices, [vanished])
  })

  it('reads a history, also inside the further list of 0.9.0', () => {
    const history: BackupReport = { ...upload, kind: 'history', oldestAt: 3, notices: [slow] }
    const nested = `${releasedRow},[["history","shop","db","","host2","",1,60000,5,2,null,3]],["slow","the pause is long",[1]]`
    assert.deepEqual(readBackupReports({ 'backups-1': nested }), [upload, history])
    assert.deepEqual(readBackupReports(backupMeta([history, upload])), [upload, history])
  })

  it('has room for ten projects with three services, a further target, a history and long notices', () => {
    const at = Date.UTC(2030, 0)
    const reports = Array.from({ length: 30 }, (_, number): BackupReport[] => {
      const project = `a-long-project-name-${number % 10}`
      const sent = {
        ...upload,
        project,
        service: `database-${number}`,
        epoch: at / 1000,
        at,
        since: at,
        lossWindow: at,
      }
      const target = 's3:s3.eu-central-1.amazonaws.com/the-backups-of-the-company'
      const notices: BackupNotice[] = [{ kind: 'stranded', text: project.padEnd(400, '.') }]
      return [
        sent,
        { ...sent, target },
        { ...sent, kind: 'verification', target, oldestAt: at },
        { ...sent, kind: 'history', oldestAt: at, notices },
      ]
    }).flat()
    const read = readBackupReports(backupMeta(reports))
    assert.equal(read.length, reports.length)
    assert.equal(read.filter(({ notices }) => notices).length, 30)
  })

  it('skips invalid and unknown notices', () => {
    const text = `${releasedRow},["slow",7,[0]],["slow","x",0],["later","x",[0]],["slow","x",[9]]`
    assert.deepEqual(readBackupReports({ 'backups-1': text }), [upload])
  })
})
