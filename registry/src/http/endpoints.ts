/** All endpoints, in the sections of docs/reference/http-api.md. Each feature has a file of its own, with its rows and their functions. */

import type { Endpoints } from './endpoint.ts'
import { aclBootstrapEndpoints } from './endpoints/acl/acl-bootstrap.ts'
import { aclLegacyEndpoints } from './endpoints/acl/acl-legacy.ts'
import { aclLoginEndpoints } from './endpoints/acl/acl-logins.ts'
import { aclPolicyEndpoints } from './endpoints/acl/acl-policies.ts'
import { aclReplicationEndpoints } from './endpoints/acl/acl-replication.ts'
import { aclRoleEndpoints } from './endpoints/acl/acl-roles.ts'
import { aclRuleEndpoints } from './endpoints/acl/acl-rules.ts'
import { aclTemplateEndpoints } from './endpoints/acl/acl-templates.ts'
import { aclTokenEndpoints } from './endpoints/acl/acl-tokens.ts'
import { aclWhyEndpoints } from './endpoints/acl/acl-why.ts'
import { agentEndpoints, localEndpoints, refusalEndpoints } from './endpoints/agent/agent.ts'
import { agentHealthEndpoints } from './endpoints/agent/agent-health.ts'
import { maintenanceEndpoints } from './endpoints/agent/agent-maintenance.ts'
import { agentTokenEndpoints } from './endpoints/agent/agent-tokens.ts'
import { hostEndpoints } from './endpoints/agent/host.ts'
import { metricsEndpoints, prometheusEndpoints } from './endpoints/agent/metrics.ts'
import { monitorEndpoints } from './endpoints/agent/monitor.ts'
import { profilingEndpoints } from './endpoints/agent/profiling.ts'
import { catalogEndpoints } from './endpoints/catalog/catalog.ts'
import { coordinateEndpoints } from './endpoints/catalog/coordinates.ts'
import { healthEndpoints } from './endpoints/catalog/health.ts'
import { uiEndpoints } from './endpoints/catalog/ui.ts'
import { eventEndpoints } from './endpoints/events.ts'
import { keyringEndpoints } from './endpoints/keyring.ts'
import { kvEndpoints } from './endpoints/kv.ts'
import { configEntryEndpoints } from './endpoints/mesh/config-entries.ts'
import { intentionEndpoints } from './endpoints/mesh/intentions.ts'
import { meshEndpoints } from './endpoints/mesh/mesh.ts'
import { clockEndpoints, operatorEndpoints } from './endpoints/operator.ts'
import { preparedQueryEndpoints } from './endpoints/prepared-queries.ts'
import { clusterEventEndpoints } from './endpoints/rollcall/cluster-events.ts'
import { clusterStatusEndpoints } from './endpoints/rollcall/cluster-status.ts'
import { levelEndpoints } from './endpoints/rollcall/levels.ts'
import { nameResolutionEndpoints } from './endpoints/rollcall/name-resolution.ts'
import { namingEndpoints } from './endpoints/rollcall/names.ts'
import { networkPeerEndpoints } from './endpoints/rollcall/network-peers.ts'
import { noticeEndpoints } from './endpoints/rollcall/notices.ts'
import { notificationEndpoints } from './endpoints/rollcall/notifications.ts'
import { peopleEndpoints } from './endpoints/rollcall/people.ts'
import { projectEndpoints } from './endpoints/rollcall/projects.ts'
import { resourceEndpoints } from './endpoints/rollcall/resources.ts'
import { securityEndpoints } from './endpoints/rollcall/security.ts'
import { suspectedHostEndpoints } from './endpoints/rollcall/suspected-hosts.ts'
import { sessionEndpoints } from './endpoints/sessions.ts'
import { snapshotEndpoints, snapshotPartEndpoints } from './endpoints/snapshot/snapshot.ts'
import { statusEndpoints } from './endpoints/status.ts'
import { txnEndpoints } from './endpoints/txn.ts'

export interface EndpointSection {
  title: string
  /** The text above the section's table. */
  text?: string
  endpoints: readonly Endpoints[]
}

export const endpointSections: readonly EndpointSection[] = [
  { title: 'Key/value store', endpoints: [kvEndpoints, txnEndpoints] },
  { title: 'Catalog and health', endpoints: [healthEndpoints] },
  { title: 'Catalog', endpoints: [catalogEndpoints] },
  {
    title: 'Local agent',
    endpoints: [agentEndpoints, hostEndpoints, metricsEndpoints, monitorEndpoints, agentTokenEndpoints],
  },
  {
    title: 'Local services and checks',
    endpoints: [localEndpoints, agentHealthEndpoints, maintenanceEndpoints],
  },
  { title: 'Sessions and locks', endpoints: [sessionEndpoints] },
  { title: 'Prepared queries', endpoints: [preparedQueryEndpoints] },
  { title: 'User events and coordinates', endpoints: [eventEndpoints, coordinateEndpoints] },
  {
    title: 'Cluster operations',
    endpoints: [statusEndpoints, operatorEndpoints, keyringEndpoints, snapshotEndpoints],
  },
  {
    title: 'Access control',
    text: 'These endpoints return 401 if access control is disabled.',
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
    title: 'Legacy tokens (before Consul 1.4)',
    text: 'A legacy token contains its rules directly instead of linking to policies, and is identified by its secret.',
    endpoints: [aclLegacyEndpoints],
  },
  {
    title: 'Configuration entries and intentions',
    text: 'Rollcall stores and returns these objects, but they have no effect. There is no service mesh, and `deny` does not block connections.',
    endpoints: [configEntryEndpoints, intentionEndpoints],
  },
  { title: 'Consul UI endpoints', endpoints: [uiEndpoints] },
  {
    title: 'Not supported',
    text: 'Rollcall has no service mesh and no profiling. These endpoints return an empty result or an error.',
    endpoints: [meshEndpoints, profilingEndpoints],
  },
  {
    title: "Rollcall's own",
    text: "Consul does not have these endpoints. Rollcall's commands and web UI use them, and your applications can also use them.",
    endpoints: [
      clusterStatusEndpoints,
      nameResolutionEndpoints,
      suspectedHostEndpoints,
      projectEndpoints,
      resourceEndpoints,
      networkPeerEndpoints,
      clusterEventEndpoints,
      aclWhyEndpoints,
      securityEndpoints,
      peopleEndpoints,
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
