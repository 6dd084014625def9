/** All pages. Each has a file of its own in `pages/`. */
import type { PageDefinition } from './page.ts'
import { accessPage } from './pages/access/access.ts'
import { policyPage } from './pages/access/policy.ts'
import { rolePage } from './pages/access/role.ts'
import { tokenPage } from './pages/access/token.ts'
import { clusterPage } from './pages/cluster/cluster.ts'
import { dnsPage } from './pages/dns/dns.ts'
import { eventsPage } from './pages/events/events.ts'
import { hostPage } from './pages/host/host.ts'
import { hostsPage } from './pages/hosts/hosts.ts'
import { keyActionsPage, keysPage } from './pages/keys/keys-page.ts'
import { overviewPage } from './pages/overview/overview.ts'
import { projectPage } from './pages/projects/project.ts'
import { projectsPage } from './pages/projects/projects.ts'
import { searchPage } from './pages/search.ts'
import { servicePage } from './pages/service/service.ts'
import { servicesPage } from './pages/services/services.ts'
import { sessionPage } from './pages/sessions/session.ts'
import { sessionsPage } from './pages/sessions/sessions.ts'
import { signInPage } from './pages/sign-in/sign-in.ts'

/** The pages, looked up by `path`. `sections` in `page.ts` orders the navigation. */
export const pages: readonly PageDefinition[] = [
  overviewPage,
  projectsPage,
  projectPage,
  servicesPage,
  servicePage,
  hostsPage,
  hostPage,
  keysPage,
  keyActionsPage,
  dnsPage,
  eventsPage,
  clusterPage,
  sessionsPage,
  sessionPage,
  accessPage,
  tokenPage,
  policyPage,
  rolePage,
  searchPage,
  signInPage,
]
