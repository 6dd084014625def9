/** The states in which the overview is tested in Chromium, each with its three answers. */
import { entryNotices } from '../../src/api/entry-point.ts'
import { mounted } from '../reported-containers.ts'
import { killed } from './sample-projects.ts'
import { minute, now, type SampleSites } from './sample-sites.ts'

export const overviewStates: Record<string, { change(sites: SampleSites): unknown; answers: string[] }> = {
  healthy: {
    change: () => {},
    answers: [
      'Both sites are up',
      'Recovers from the loss of any host in about 3 minutes, and may lose 5 minutes of writes',
      'Backed up 2 minutes ago',
    ],
  },
  failover: {
    change(sites) {
      for (const host of ['host1', 'host2']) sites.notice(host, entryNotices.site)
      return sites.beginTakeover()
    },
    answers: ['1 of 2 sites is down', 'A takeover is in progress', 'Backed up 2 minutes ago'],
  },
  down: {
    change(sites) {
      sites.run('host3', 'wiki', 'db', { ...mounted('wiki_data'), ...killed })
      sites.run('host1', 'wiki', 'uploads', mounted('wiki_uploads'))
      sites.backUp('host1', { project: 'wiki', service: 'uploads', at: now - 300 * minute })
      for (const host of ['host1', 'host2', 'host3']) sites.notice(host, entryNotices.site, 'wiki.example.com')
    },
    answers: ['1 of 2 sites is down', 'Would not survive the loss of host1 or host3', '2 backups need attention'],
  },
  crowded: {
    change(sites) {
      for (let at = 4; at <= 30; at++) {
        const host = at % 5 === 0 ? `host${at}-production.internal.example.com` : `host${at}`
        const project = `customer-portal-with-a-rather-long-name-${at % 3}`
        sites.run(host, project, 'web', { urls: [`https://${project}.departments.example.com`] })
        if (at % 7 === 0) sites.run(host, project, `<b>unbreakable_name_of_a_database_${at}`, mounted(`data${at}`))
      }
    },
    answers: ['All 5 sites are up', 'Would not survive the loss of any of 4 hosts', '4 services have no backup'],
  },
}
