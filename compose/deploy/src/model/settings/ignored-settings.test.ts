import assert from 'node:assert/strict'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { unsupportedKeys } from '../placement/unsupported.ts'
import { ignoredSettingWarnings } from './ignored-settings.ts'
import { serviceLabels } from './known-labels.ts'

const projectWith = (web: ComposeService, rest: Partial<ComposeProject> = {}): ComposeProject => ({
  name: 'shop',
  services: { web },
  ...rest,
})
const warningsOf = (project: ComposeProject, defaultBackup?: string): string[] =>
  ignoredSettingWarnings({ project, directory: '/shop', services: ['web'], defaultBackup })
const labelled = (labels: Record<string, string>, keys: ComposeService = {}) => projectWith({ labels, ...keys })
const scheduled = (expression: string, keys: ComposeService = {}) => labelled({ 'rollcall.schedule': expression }, keys)
const withSettings = (settings: object, web: ComposeService = {}) => projectWith(web, { 'x-rollcall': settings })
const volumes = [{ type: 'volume', source: 'rows', target: '/rows' }]

describe('the warnings about ignored settings', () => {
  it('explain each setting of a project that is not refused', () => {
    const projects = {
      'unknown suffix': labelled({ 'rollcall.schedule.cron': '0 3 1 * *' }),
      misspelled: labelled({ 'rollcall.publsh': '222' }),
      'other prefix': labelled({ Rollcall_job: 'true' }),
      'key as a label': labelled({ 'rollcall.keep-backups': '90d' }),
      unknown: labelled({ 'rollcall.replicas': '3' }),
      own: labelled({ 'rollcall.deploy.unit': 'true' }),
      'in deploy': projectWith({ deploy: { labels: { 'rollcall.data': 'per-host' } } }),
      'unknown in deploy': projectWith({ deploy: { labels: { 'rollcall.node': 'host1' } } }),
      'no replicas': scheduled('@daily', { deploy: { replicas: 0 } }),
      'scale 0': scheduled('@daily', { scale: 0 }),
      'both day fields': scheduled('0 3 1-7 * */7'),
      'port of a job': labelled({ 'rollcall.schedule': '@daily', 'rollcall.publish': '222' }),
      'pause without backups': labelled({ 'rollcall.backup.max-pause': '3s' }),
      'interchangeable data': labelled({ 'rollcall.interchangeable': 'true' }, { volumes }),
      'job with another value': labelled({ 'rollcall.job': 'yes' }),
      'job denied': labelled({ 'rollcall.job': 'false', 'rollcall.schedule': '@daily' }),
      'failover off': withSettings({ failover: false, 'takeover-after': '30s' }),
      'no standby': withSettings({ failover: true, 'max-data-loss': '5m' }, { scale: 2 }),
      'cleanup off': withSettings({ 'prune-images': false, 'max-build-cache': '1GB' }, { build: {} }),
      'no build': withSettings({ 'prune-images': true, 'max-build-cache': '1GB' }),
    }
    const warnings = Object.entries(projects).map(([title, project]) => {
      assert.deepEqual(unsupportedKeys(project), [], title)
      assert.equal(warningsOf(project).length, 1, title)
      return [title, warningsOf(project)[0]]
    })
    matchSnapshot(Object.fromEntries(warnings))
  })

  it('name each label in each wrong place, unless the label is refused there', () => {
    const slips = [
      'rollcall.hosts',
      'rollcall.bakup',
      'rollcall.backup.every',
      'rollcall.cron',
      'rollcall.other',
      'x-rollcall.job',
    ]
    for (const label of [...serviceLabels, ...slips]) {
      const labels = { [label]: 'value' }
      const projects = [
        ...(slips.includes(label) ? [labelled(labels)] : [projectWith({ environment: labels })]),
        projectWith({ deploy: { labels } }),
        projectWith({ build: { labels } }),
        projectWith({ annotations: labels }),
        ...['volumes', 'networks', 'secrets', 'configs'].map((kind) =>
          projectWith({}, { [kind]: { one: { labels } } }),
        ),
      ]
      for (const project of projects) {
        const messages = [...unsupportedKeys(project), ...warningsOf(project)]
        assert.equal(messages.length, 1, JSON.stringify({ project, messages }))
        assertMentions(messages, label)
      }
    }
  })

  it('leave working settings and the labels of other programs alone', () => {
    const projects = [
      ...['0 3 1 * *', '0 3 * * sun#1', '0 3 ? * 1', '0 3 1-7 * +*/7', '@weekly'].map((each) => scheduled(each)),
      labelled({ 'rollcall.network': 'guest', 'traefik.http.routers.rollcall.rule': '', rollcaller: '' }),
      labelled({ 'rollcall.backup': '1h', 'rollcall.backup.max-pause': '3s', 'rollcall.job': 'True' }),
      labelled({ 'rollcall.interchangeable': 'false', 'rollcall.job': 'false' }, { volumes }),
      labelled({ 'rollcall.schedule': '@daily', 'rollcall.publish': '' }),
      projectWith({ scale: 0, environment: { ROLLCALL_BACKUP: '1h' } }),
      withSettings(
        { failover: true, 'takeover-after': '30s', 'prune-images': true, 'max-build-cache': '1GB' },
        { build: {} },
      ),
    ]
    assert.deepEqual(
      projects.flatMap((project) => warningsOf(project)),
      [],
    )
    assert.deepEqual(warningsOf(labelled({ 'rollcall.backup.max-pause': '3s' }), '1h'), [])
  })
})
