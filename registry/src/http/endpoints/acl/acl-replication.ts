/** `GET /v1/acl/replication`: how far this datacenter has copied access control from the primary one. */
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { json } from '../../response.ts'
import { timeShape } from './acl-shapes.ts'

export const aclReplicationEndpoints: Endpoints = {
  'GET /v1/acl/replication': {
    summary: 'Returns the status of ACL replication from the primary datacenter.',
    permission: 'open',
    needsAcl: true,
    failsWithIndex: true,
    answer: replication,
  },
}

async function replication(call: EndpointCall) {
  const status = await call.api.aclReplication()
  return json(call, {
    Enabled: status.running,
    Running: status.running,
    SourceDatacenter: status.source,
    ReplicationType: status.type,
    ReplicatedIndex: status.policyIndex,
    ReplicatedRoleIndex: status.roleIndex,
    ReplicatedTokenIndex: status.tokenIndex,
    LastSuccess: timeShape(status.lastSuccess),
    LastError: timeShape(status.lastError),
    LastErrorMessage: status.error,
  })
}
