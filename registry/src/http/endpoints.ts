/** All endpoints, in the sections of docs/reference/http-api.md. Each feature has a file of its own, with its rows and their functions. */

import { aclBootstrapEndpoints } from './acl-bootstrap.ts'
import { aclLegacyEndpoints } from './acl-legacy.ts'
import { aclLoginEndpoints } from './acl-logins.ts'
import { aclPolicyEndpoints } from './acl-policies.ts'
import { aclReplicationEndpoints } from './acl-replication.ts'
import { aclRoleEndpoints } from './acl-roles.ts'
import { aclRuleEndpoints } from './acl-rules.ts'
import { aclTemplateEndpoints } from './acl-templates.ts'
import { aclTokenEndpoints } from './acl-tokens.ts'
import { aclWhyEndpoints } from './acl-why.ts'
import { agentEndpoints, localEndpoints, refusalEndpoints } from './agent.ts'
import { agentHealthEndpoints } from './agent-health.ts'
import { maintenanceEndpoints } from './agent-maintenance.ts'
import { agentTokenEndpoints } from './agent-tokens.ts'
import { catalogEndpoints } from './catalog.ts'
import { clusterEventEndpoints } from './cluster-events.ts'
import { clusterStatusEndpoints } from './cluster-status.ts'
import { configEntryEndpoints } from './config-entries.ts'
import { coordinateEndpoints } from './coordinates.ts'
import type { Endpoints } from './endpoint.ts'
import { eventEndpoints } from './events.ts'
import { healthEndpoints } from './health.ts'
import { hostEndpoints } from './host.ts'
import { intentionEndpoints } from './intentions.ts'
import { keyringEndpoints } from './keyring.ts'
import { kvEndpoints } from './kv.ts'
import { levelEndpoints } from './levels.ts'
import { meshEndpoints } from './mesh.ts'
import { metricsEndpoints, prometheusEndpoints } from './metrics.ts'
import { monitorEndpoints } from './monitor.ts'
import { namingEndpoints } from './names.ts'
import { noticeEndpoints } from './notices.ts'
import { notificationEndpoints } from './notifications.ts'
import { clockEndpoints, operatorEndpoints } from './operator.ts'
import { preparedQueryEndpoints } from './prepared-queries.ts'
import { profilingEndpoints } from './profiling.ts'
import { securityEndpoints } from './security.ts'
import { sessionEndpoints } from './sessions.ts'
import { snapshotEndpoints, snapshotPartEndpoints } from './snapshot.ts'
import { statusEndpoints } from './status.ts'
import { txnEndpoints } from './txn.ts'
import { uiEndpoints } from './ui.ts'

export interface EndpointSection {
  title: string
  /** The text above the section's table. */
  text?: string
  endpoints: readonly Endpoints[]
}

export const endpointSections: readonly EndpointSection[] = [
  { title: 'Keys and values', endpoints: [kvEndpoints, txnEndpoints] },
  { title: 'Services and their health', endpoints: [healthEndpoints] },
  { title: 'Catalog', endpoints: [catalogEndpoints] },
  {
    title: 'The agent that is asked',
    endpoints: [agentEndpoints, hostEndpoints, metricsEndpoints, monitorEndpoints, agentTokenEndpoints],
  },
  {
    title: 'Services and checks of the agent that is asked',
    endpoints: [localEndpoints, agentHealthEndpoints, maintenanceEndpoints],
  },
  { title: 'Sessions, which hold locks', endpoints: [sessionEndpoints] },
  { title: 'Prepared queries', endpoints: [preparedQueryEndpoints] },
  { title: 'User events and coordinates', endpoints: [eventEndpoints, coordinateEndpoints] },
  {
    title: 'Servers of the cluster',
    endpoints: [statusEndpoints, operatorEndpoints, keyringEndpoints, snapshotEndpoints],
  },
  {
    title: 'Access control',
    text: 'While access control is off, these are answered with 401.',
    endpoints: [
      aclBootstrapEndpoints,
      aclTokenEndpoints,
      aclPolicyEndpoints,
      aclRoleEndpoints,
      aclTemplateEndpoints,
      aclLoginEndpoints,
      aclReplicationEndpoints,
      aclRuleEndpoints,
    ],
  },
  {
    title: 'Tokens from before Consul 1.4',
    text: 'They have rules of their own instead of policies, and are named by their secrets.',
    endpoints: [aclLegacyEndpoints],
  },
  {
    title: 'Configuration entries and intentions',
    text: 'They are stored and given back, and have no effect: there is no service mesh, and `deny` stops no connection.',
    endpoints: [configEntryEndpoints, intentionEndpoints],
  },
  { title: "For dashboards written for Consul's web page", endpoints: [uiEndpoints] },
  {
    title: 'Not supported',
    text: 'There is no service mesh and no profiling. Clients that ask for them get these answers.',
    endpoints: [meshEndpoints, profilingEndpoints],
  },
  {
    title: "Rollcall's own",
    text: 'Consul does not have these. The commands and the web page use them, and other programs may.',
    endpoints: [
      clusterStatusEndpoints,
      clusterEventEndpoints,
      aclWhyEndpoints,
      securityEndpoints,
      clockEndpoints,
      levelEndpoints,
      namingEndpoints,
      noticeEndpoints,
      refusalEndpoints,
      notificationEndpoints,
      prometheusEndpoints,
      snapshotPartEndpoints,
    ],
  },
]
