/** Made by record.ts: everything that can be imported from the packages of this release. */

import type * as now25 from 'registry/abandoned-hosts'
import type * as now1 from 'registry/client'
import type * as now2 from 'registry/connect'
import type * as now3 from 'registry/connection'
import type * as now4 from 'registry/container-marks'
import type * as now5 from 'registry/container-reports'
import type * as now6 from 'registry/deployments'
import type * as now7 from 'registry/dns-codec'
import type * as now8 from 'registry/dns-framing'
import type * as now9 from 'registry/dns-message'
import type * as now10 from 'registry/duration'
import type * as now11 from 'registry/go-time'
import type * as now12 from 'registry/ip'
import type * as now13 from 'registry/json-text'
import type * as now14 from 'registry/meta-text'
import type * as now15 from 'registry/model'
import type * as now16 from 'registry/network-paths'
import type * as now17 from 'registry/network-peers'
import type * as now18 from 'registry/notice-debouncer'
import type * as now19 from 'registry/notices'
import type * as now20 from 'registry/one-line'
import type * as now21 from 'registry/pattern'
import type * as now22 from 'registry/project-words'
import type * as now23 from 'registry/projects'
import type * as now24 from 'registry/reconciler'
import type * as now26 from 'registry/replacements'
import type * as now27 from 'registry/resolv-conf'
import type * as now28 from 'registry/secrets'
import type * as now29 from 'registry/spanning-networks'
import type * as now30 from 'registry/subnet'
import type * as now31 from 'registry/typed-values'
import type * as now32 from 'registry/user-file'
import type * as now33 from 'registry/versions'
import type * as now0 from '../library.ts'
import type { Lost, NothingLost, Unusable } from '../signatures.ts'
import type * as was25 from './declarations/registry/src/api/abandoned-hosts.js'
import type * as was4 from './declarations/registry/src/api/container-meta.js'
import type * as was5 from './declarations/registry/src/api/container-reports.js'
import type * as was6 from './declarations/registry/src/api/deployments.js'
import type * as was14 from './declarations/registry/src/api/meta-text.js'
import type * as was16 from './declarations/registry/src/api/network-paths.js'
import type * as was17 from './declarations/registry/src/api/network-peers.js'
import type * as was18 from './declarations/registry/src/api/notice-debouncer.js'
import type * as was19 from './declarations/registry/src/api/notices.js'
import type * as was22 from './declarations/registry/src/api/project-text.js'
import type * as was23 from './declarations/registry/src/api/projects.js'
import type * as was26 from './declarations/registry/src/api/replacements.js'
import type * as was28 from './declarations/registry/src/api/secrets.js'
import type * as was29 from './declarations/registry/src/api/spanning-networks.js'
import type * as was33 from './declarations/registry/src/api/versions.js'
import type * as was1 from './declarations/registry/src/client/client.js'
import type * as was3 from './declarations/registry/src/client/node/agent-connection.js'
import type * as was2 from './declarations/registry/src/client/node/connect.js'
import type * as was32 from './declarations/registry/src/client/node/user-file.js'
import type * as was7 from './declarations/registry/src/formats/dns/codec.js'
import type * as was8 from './declarations/registry/src/formats/dns/connection.js'
import type * as was9 from './declarations/registry/src/formats/dns/message.js'
import type * as was27 from './declarations/registry/src/formats/dns/resolv-conf.js'
import type * as was10 from './declarations/registry/src/formats/duration.js'
import type * as was11 from './declarations/registry/src/formats/go-time.js'
import type * as was13 from './declarations/registry/src/formats/json-text.js'
import type * as was21 from './declarations/registry/src/formats/pattern.js'
import type * as was31 from './declarations/registry/src/formats/typed-values.js'
import type * as was12 from './declarations/registry/src/lib/ip.js'
import type * as was20 from './declarations/registry/src/lib/one-line.js'
import type * as was24 from './declarations/registry/src/lib/reconciler.js'
import type * as was30 from './declarations/registry/src/lib/subnet.js'
import type * as was15 from './declarations/registry/src/model.js'
import type * as was0 from './declarations/test/released/library.js'

export type {
  AclClient as AclClient0,
  AclGrantsShape as AclGrantsShape0,
  AclLink as AclLink0,
  AclPolicyRequest as AclPolicyRequest0,
  AclPolicyShape as AclPolicyShape0,
  AclReasonShape as AclReasonShape0,
  AclRoleRequest as AclRoleRequest0,
  AclRoleShape as AclRoleShape0,
  AclTokenRequest as AclTokenRequest0,
  AclTokenShape as AclTokenShape0,
  AgentServiceShape as AgentServiceShape0,
  AutopilotHealthShape as AutopilotHealthShape0,
  AutopilotServerShape as AutopilotServerShape0,
  AutopilotShape as AutopilotShape0,
  AutopilotStateShape as AutopilotStateShape0,
  BackupShape as BackupShape0,
  CatalogNodeShape as CatalogNodeShape0,
  CatalogServiceShape as CatalogServiceShape0,
  CheckRegistration as CheckRegistration0,
  CheckShape as CheckShape0,
  Client as Client0,
  ClockShape as ClockShape0,
  ClusterEventShape as ClusterEventShape0,
  ClusterProblemShape as ClusterProblemShape0,
  ClusterStatusShape as ClusterStatusShape0,
  ConnectOptions as ConnectOptions0,
  CoordinateShape as CoordinateShape0,
  DatacenterCoordinatesShape as DatacenterCoordinatesShape0,
  DefaultChecksShape as DefaultChecksShape0,
  EventShape as EventShape0,
  ExpandedTokenShape as ExpandedTokenShape0,
  HostStatusShape as HostStatusShape0,
  InstanceStatusShape as InstanceStatusShape0,
  JoinTokenRequest as JoinTokenRequest0,
  KeyringShape as KeyringShape0,
  KnownServersShape as KnownServersShape0,
  KvOperation as KvOperation0,
  KvPairShape as KvPairShape0,
  KvPutOptions as KvPutOptions0,
  LeaderShape as LeaderShape0,
  LevelsShape as LevelsShape0,
  Lock as Lock0,
  LockOptions as LockOptions0,
  MemberShape as MemberShape0,
  NameClaimShape as NameClaimShape0,
  NameClaimsShape as NameClaimsShape0,
  NamesShape as NamesShape0,
  NodeCoordinateShape as NodeCoordinateShape0,
  NodeIdentityShape as NodeIdentityShape0,
  NodeShape as NodeShape0,
  NoticeShape as NoticeShape0,
  PolicyTemplateShape as PolicyTemplateShape0,
  PortShape as PortShape0,
  PreparedQueryRequest as PreparedQueryRequest0,
  PreparedQueryServiceShape as PreparedQueryServiceShape0,
  PreparedQueryShape as PreparedQueryShape0,
  ProblemTopic as ProblemTopic0,
  QueryExecutionShape as QueryExecutionShape0,
  QueryOptions as QueryOptions0,
  RaftConfigurationShape as RaftConfigurationShape0,
  ReadResult as ReadResult0,
  SecurityShape as SecurityShape0,
  SelfShape as SelfShape0,
  ServiceEntryShape as ServiceEntryShape0,
  ServiceIdentityShape as ServiceIdentityShape0,
  ServiceInstancesShape as ServiceInstancesShape0,
  ServiceRegistration as ServiceRegistration0,
  ServiceStatusShape as ServiceStatusShape0,
  SessionRequest as SessionRequest0,
  SessionShape as SessionShape0,
  StatusWord as StatusWord0,
  TemplatedPolicyShape as TemplatedPolicyShape0,
  TxnAnswer as TxnAnswer0,
  UsageShape as UsageShape0,
  WatchOptions as WatchOptions0,
} from '../library.ts'
export type Values0 = [
  NothingLost<Lost<typeof was0.InvalidConnection, typeof now0.InvalidConnection, 'InvalidConnection'>>,
  NothingLost<Lost<typeof was0.InvalidName, typeof now0.InvalidName, 'InvalidName'>>,
  NothingLost<Lost<typeof was0.LockConflict, typeof now0.LockConflict, 'LockConflict'>>,
  NothingLost<Lost<typeof was0.UnexpectedAnswer, typeof now0.UnexpectedAnswer, 'UnexpectedAnswer'>>,
  NothingLost<Lost<typeof was0.Unreachable, typeof now0.Unreachable, 'Unreachable'>>,
  NothingLost<Lost<typeof was0.bytesOf, typeof now0.bytesOf, 'bytesOf'>>,
  NothingLost<Lost<typeof was0.connect, typeof now0.connect, 'connect'>>,
  NothingLost<Lost<typeof was0.lock, typeof now0.lock, 'lock'>>,
  NothingLost<Lost<typeof was0.nextIndex, typeof now0.nextIndex, 'nextIndex'>>,
  NothingLost<Lost<typeof was0.textOf, typeof now0.textOf, 'textOf'>>,
  NothingLost<Lost<typeof was0.watch, typeof now0.watch, 'watch'>>,
]
export type {
  AgentServiceShape as AgentServiceShape1,
  Answer as Answer1,
  ApiResponse as ApiResponse1,
  AutopilotHealthShape as AutopilotHealthShape1,
  AutopilotServerShape as AutopilotServerShape1,
  AutopilotShape as AutopilotShape1,
  AutopilotStateShape as AutopilotStateShape1,
  BackupShape as BackupShape1,
  CatalogNodeShape as CatalogNodeShape1,
  CatalogServiceShape as CatalogServiceShape1,
  CheckRegistration as CheckRegistration1,
  CheckShape as CheckShape1,
  ClientOptions as ClientOptions1,
  ClockShape as ClockShape1,
  ClusterEventShape as ClusterEventShape1,
  ClusterProblemShape as ClusterProblemShape1,
  ClusterStatusShape as ClusterStatusShape1,
  CoordinateShape as CoordinateShape1,
  DatacenterCoordinatesShape as DatacenterCoordinatesShape1,
  DefaultChecksShape as DefaultChecksShape1,
  EventShape as EventShape1,
  Fetch as Fetch1,
  FetchAnswer as FetchAnswer1,
  FetchInit as FetchInit1,
  FetchResponse as FetchResponse1,
  HostStatusShape as HostStatusShape1,
  InstanceStatusShape as InstanceStatusShape1,
  JoinTokenRequest as JoinTokenRequest1,
  KeyringShape as KeyringShape1,
  KnownServersShape as KnownServersShape1,
  KvOperation as KvOperation1,
  KvPairShape as KvPairShape1,
  KvPutOptions as KvPutOptions1,
  LeaderShape as LeaderShape1,
  LevelsShape as LevelsShape1,
  MemberShape as MemberShape1,
  NameClaimShape as NameClaimShape1,
  NameClaimsShape as NameClaimsShape1,
  NamesShape as NamesShape1,
  NodeCoordinateShape as NodeCoordinateShape1,
  NodeShape as NodeShape1,
  NodesOptions as NodesOptions1,
  NoticeShape as NoticeShape1,
  PortShape as PortShape1,
  PreparedQueryRequest as PreparedQueryRequest1,
  PreparedQueryServiceShape as PreparedQueryServiceShape1,
  PreparedQueryShape as PreparedQueryShape1,
  ProblemTopic as ProblemTopic1,
  QueryExecutionShape as QueryExecutionShape1,
  QueryOptions as QueryOptions1,
  RaftConfigurationShape as RaftConfigurationShape1,
  ReadOptions as ReadOptions1,
  ReadResult as ReadResult1,
  Response as Response1,
  SecurityShape as SecurityShape1,
  SelfShape as SelfShape1,
  ServiceEntryShape as ServiceEntryShape1,
  ServiceInstancesShape as ServiceInstancesShape1,
  ServiceRegistration as ServiceRegistration1,
  ServiceStatusShape as ServiceStatusShape1,
  SessionRequest as SessionRequest1,
  SessionShape as SessionShape1,
  StatusWord as StatusWord1,
  TxnAnswer as TxnAnswer1,
  UsageShape as UsageShape1,
} from 'registry/client'
export type Values1 = [
  NothingLost<Unusable<typeof was1.Client, typeof now1.Client, 'Client'>>,
  NothingLost<Unusable<typeof was1.InvalidName, typeof now1.InvalidName, 'InvalidName'>>,
  NothingLost<Unusable<typeof was1.UnexpectedAnswer, typeof now1.UnexpectedAnswer, 'UnexpectedAnswer'>>,
  NothingLost<Unusable<typeof was1.Unreachable, typeof now1.Unreachable, 'Unreachable'>>,
  NothingLost<Unusable<typeof was1.bytesOf, typeof now1.bytesOf, 'bytesOf'>>,
  NothingLost<Unusable<typeof was1.isUnsafeInPath, typeof now1.isUnsafeInPath, 'isUnsafeInPath'>>,
  NothingLost<Unusable<typeof was1.jsonText, typeof now1.jsonText, 'jsonText'>>,
  NothingLost<Unusable<typeof was1.nextIndex, typeof now1.nextIndex, 'nextIndex'>>,
  NothingLost<Unusable<typeof was1.textOf, typeof now1.textOf, 'textOf'>>,
]
export type Values2 = [
  NothingLost<Unusable<typeof was2.agentAddress, typeof now2.agentAddress, 'agentAddress'>>,
  NothingLost<Unusable<typeof was2.asProgram, typeof now2.asProgram, 'asProgram'>>,
  NothingLost<Unusable<typeof was2.connect, typeof now2.connect, 'connect'>>,
  NothingLost<Unusable<typeof was2.hostWithoutPort, typeof now2.hostWithoutPort, 'hostWithoutPort'>>,
]
export type { Environment as Environment3 } from 'registry/connection'
export type Values3 = [
  NothingLost<Unusable<typeof was3.agentAddress, typeof now3.agentAddress, 'agentAddress'>>,
  NothingLost<Unusable<typeof was3.asProgram, typeof now3.asProgram, 'asProgram'>>,
  NothingLost<Unusable<typeof was3.connect, typeof now3.connect, 'connect'>>,
  NothingLost<Unusable<typeof was3.connectionFlags, typeof now3.connectionFlags, 'connectionFlags'>>,
  NothingLost<Unusable<typeof was3.datacenterFlag, typeof now3.datacenterFlag, 'datacenterFlag'>>,
  NothingLost<Unusable<typeof was3.hostWithoutPort, typeof now3.hostWithoutPort, 'hostWithoutPort'>>,
  NothingLost<Unusable<typeof was3.idleStaleFlag, typeof now3.idleStaleFlag, 'idleStaleFlag'>>,
  NothingLost<Unusable<typeof was3.staleFlag, typeof now3.staleFlag, 'staleFlag'>>,
]
export type { NamingScheme as NamingScheme4 } from 'registry/container-marks'
export type Values4 = [
  NothingLost<Unusable<typeof was4.containerMarks, typeof now4.containerMarks, 'containerMarks'>>,
  NothingLost<Unusable<typeof was4.containerNotices, typeof now4.containerNotices, 'containerNotices'>>,
  NothingLost<Unusable<typeof was4.containerPhase, typeof now4.containerPhase, 'containerPhase'>>,
  NothingLost<Unusable<typeof was4.defaultCheckId, typeof now4.defaultCheckId, 'defaultCheckId'>>,
  NothingLost<Unusable<typeof was4.dockerCheckHours, typeof now4.dockerCheckHours, 'dockerCheckHours'>>,
  NothingLost<Unusable<typeof was4.dockerCheckId, typeof now4.dockerCheckId, 'dockerCheckId'>>,
  NothingLost<Unusable<typeof was4.drainingOutput, typeof now4.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was4.isNamingScheme, typeof now4.isNamingScheme, 'isNamingScheme'>>,
  NothingLost<Unusable<typeof was4.isStarting, typeof now4.isStarting, 'isStarting'>>,
  NothingLost<Unusable<typeof was4.isUnconfirmed, typeof now4.isUnconfirmed, 'isUnconfirmed'>>,
  NothingLost<Unusable<typeof was4.markOf, typeof now4.markOf, 'markOf'>>,
  NothingLost<Unusable<typeof was4.namingSchemes, typeof now4.namingSchemes, 'namingSchemes'>>,
  NothingLost<Unusable<typeof was4.notAnsweredYetOutput, typeof now4.notAnsweredYetOutput, 'notAnsweredYetOutput'>>,
  NothingLost<Unusable<typeof was4.startedCause, typeof now4.startedCause, 'startedCause'>>,
  NothingLost<Unusable<typeof was4.startingOutput, typeof now4.startingOutput, 'startingOutput'>>,
  NothingLost<Unusable<typeof was4.unconfirmedOutput, typeof now4.unconfirmedOutput, 'unconfirmedOutput'>>,
]
export type {
  ContainerReport as ContainerReport5,
  Dependency as Dependency5,
  Mount as Mount5,
  ReportedContainer as ReportedContainer5,
} from 'registry/container-reports'
export type Values5 = [
  NothingLost<Unusable<typeof was5.catalogSpelling, typeof now5.catalogSpelling, 'catalogSpelling'>>,
  NothingLost<Unusable<typeof was5.containerEnds, typeof now5.containerEnds, 'containerEnds'>>,
  NothingLost<Unusable<typeof was5.containerHealths, typeof now5.containerHealths, 'containerHealths'>>,
  NothingLost<Unusable<typeof was5.containerPhases, typeof now5.containerPhases, 'containerPhases'>>,
  NothingLost<Unusable<typeof was5.containerStates, typeof now5.containerStates, 'containerStates'>>,
  NothingLost<Unusable<typeof was5.dataPerHostLabel, typeof now5.dataPerHostLabel, 'dataPerHostLabel'>>,
  NothingLost<Unusable<typeof was5.dependencyKinds, typeof now5.dependencyKinds, 'dependencyKinds'>>,
  NothingLost<Unusable<typeof was5.failedLookupNotice, typeof now5.failedLookupNotice, 'failedLookupNotice'>>,
  NothingLost<Unusable<typeof was5.hasJobLabel, typeof now5.hasJobLabel, 'hasJobLabel'>>,
  NothingLost<Unusable<typeof was5.isSiteUrl, typeof now5.isSiteUrl, 'isSiteUrl'>>,
  NothingLost<Unusable<typeof was5.qualifiedName, typeof now5.qualifiedName, 'qualifiedName'>>,
  NothingLost<Unusable<typeof was5.reportLease, typeof now5.reportLease, 'reportLease'>>,
  NothingLost<Unusable<typeof was5.reportLimits, typeof now5.reportLimits, 'reportLimits'>>,
]
export type {
  DeploymentShape as DeploymentShape6,
  ImagePlacementShape as ImagePlacementShape6,
  ServiceChangeShape as ServiceChangeShape6,
} from 'registry/deployments'
export type Values6 = [
  NothingLost<Unusable<typeof was6.historyFormat, typeof now6.historyFormat, 'historyFormat'>>,
  NothingLost<Unusable<typeof was6.historyLength, typeof now6.historyLength, 'historyLength'>>,
  NothingLost<Unusable<typeof was6.historyPrefix, typeof now6.historyPrefix, 'historyPrefix'>>,
  NothingLost<Unusable<typeof was6.hostsOfChange, typeof now6.hostsOfChange, 'hostsOfChange'>>,
  NothingLost<Unusable<typeof was6.imagesOf, typeof now6.imagesOf, 'imagesOf'>>,
  NothingLost<Unusable<typeof was6.lockPrefix, typeof now6.lockPrefix, 'lockPrefix'>>,
  NothingLost<Unusable<typeof was6.parseDeployment, typeof now6.parseDeployment, 'parseDeployment'>>,
  NothingLost<Unusable<typeof was6.shownReason, typeof now6.shownReason, 'shownReason'>>,
]
export type Values7 = [
  NothingLost<Unusable<typeof was7.clientSubnetCode, typeof now7.clientSubnetCode, 'clientSubnetCode'>>,
  NothingLost<Unusable<typeof was7.decode, typeof now7.decode, 'decode'>>,
  NothingLost<Unusable<typeof was7.decodeQuestions, typeof now7.decodeQuestions, 'decodeQuestions'>>,
  NothingLost<Unusable<typeof was7.encode, typeof now7.encode, 'encode'>>,
  NothingLost<Unusable<typeof was7.encodeWithin, typeof now7.encodeWithin, 'encodeWithin'>>,
  NothingLost<Unusable<typeof was7.isInternet, typeof now7.isInternet, 'isInternet'>>,
  NothingLost<Unusable<typeof was7.replySubnet, typeof now7.replySubnet, 'replySubnet'>>,
]
export type { Stream as Stream8 } from 'registry/dns-framing'
export type Values8 = [
  NothingLost<Unusable<typeof was8.Connection, typeof now8.Connection, 'Connection'>>,
  NothingLost<Unusable<typeof was8.framed, typeof now8.framed, 'framed'>>,
  NothingLost<Unusable<typeof was8.takeMessage, typeof now8.takeMessage, 'takeMessage'>>,
]
export type {
  Edns as Edns9,
  EdnsOption as EdnsOption9,
  Message as Message9,
  Name as Name9,
  Question as Question9,
  RecordData as RecordData9,
  RecursorQuery as RecursorQuery9,
  ResourceRecord as ResourceRecord9,
  Transport as Transport9,
} from 'registry/dns-message'
export type Values9 = [
  NothingLost<Unusable<typeof was9.classes, typeof now9.classes, 'classes'>>,
  NothingLost<Unusable<typeof was9.headerLength, typeof now9.headerLength, 'headerLength'>>,
  NothingLost<Unusable<typeof was9.opcodes, typeof now9.opcodes, 'opcodes'>>,
  NothingLost<Unusable<typeof was9.ownQueryId, typeof now9.ownQueryId, 'ownQueryId'>>,
  NothingLost<Unusable<typeof was9.queryMessage, typeof now9.queryMessage, 'queryMessage'>>,
  NothingLost<Unusable<typeof was9.rcodes, typeof now9.rcodes, 'rcodes'>>,
  NothingLost<Unusable<typeof was9.record, typeof now9.record, 'record'>>,
  NothingLost<Unusable<typeof was9.types, typeof now9.types, 'types'>>,
]
export type Values10 = [
  NothingLost<Unusable<typeof was10.formatDuration, typeof now10.formatDuration, 'formatDuration'>>,
  NothingLost<Unusable<typeof was10.parseDuration, typeof now10.parseDuration, 'parseDuration'>>,
]
export type Values11 = [
  NothingLost<Unusable<typeof was11.goTimeString, typeof now11.goTimeString, 'goTimeString'>>,
  NothingLost<Unusable<typeof was11.parseRfc3339, typeof now11.parseRfc3339, 'parseRfc3339'>>,
  NothingLost<Unusable<typeof was11.rfc3339Time, typeof now11.rfc3339Time, 'rfc3339Time'>>,
]
export type Values12 = [
  NothingLost<Unusable<typeof was12.canonicalIp, typeof now12.canonicalIp, 'canonicalIp'>>,
  NothingLost<Unusable<typeof was12.formatIp, typeof now12.formatIp, 'formatIp'>>,
  NothingLost<Unusable<typeof was12.isLoopback, typeof now12.isLoopback, 'isLoopback'>>,
  NothingLost<Unusable<typeof was12.isPublicAddress, typeof now12.isPublicAddress, 'isPublicAddress'>>,
  NothingLost<Unusable<typeof was12.isWildcard, typeof now12.isWildcard, 'isWildcard'>>,
  NothingLost<Unusable<typeof was12.parseIp, typeof now12.parseIp, 'parseIp'>>,
  NothingLost<Unusable<typeof was12.parseIpv4, typeof now12.parseIpv4, 'parseIpv4'>>,
]
export type Values13 = [
  NothingLost<Unusable<typeof was13.duplicateNames, typeof now13.duplicateNames, 'duplicateNames'>>,
  NothingLost<Unusable<typeof was13.parseJsonText, typeof now13.parseJsonText, 'parseJsonText'>>,
  NothingLost<Unusable<typeof was13.quoteError, typeof now13.quoteError, 'quoteError'>>,
]
export type { Meta as Meta14 } from 'registry/meta-text'
export type Values14 = [
  NothingLost<Unusable<typeof was14.metaCapacity, typeof now14.metaCapacity, 'metaCapacity'>>,
  NothingLost<Unusable<typeof was14.textAsMeta, typeof now14.textAsMeta, 'textAsMeta'>>,
  NothingLost<Unusable<typeof was14.textInMeta, typeof now14.textInMeta, 'textInMeta'>>,
]
export type {
  Address as Address15,
  AutopilotConfiguration as AutopilotConfiguration15,
  Base64 as Base6415,
  Check as Check15,
  CheckId as CheckId15,
  CheckResult as CheckResult15,
  CheckStatus as CheckStatus15,
  ClusterEvent as ClusterEvent15,
  ClusterEventKind as ClusterEventKind15,
  ConfigEntry as ConfigEntry15,
  ConfigEntryDefinition as ConfigEntryDefinition15,
  Coordinate as Coordinate15,
  Index as Index15,
  Instance as Instance15,
  KvPair as KvPair15,
  Member as Member15,
  MemberStatus as MemberStatus15,
  Millis as Millis15,
  NamedPort as NamedPort15,
  Node as Node15,
  NodeCoordinate as NodeCoordinate15,
  NodeDefinition as NodeDefinition15,
  NodeId as NodeId15,
  NodeName as NodeName15,
  PreparedQuery as PreparedQuery15,
  PreparedQueryDefinition as PreparedQueryDefinition15,
  PreparedQueryService as PreparedQueryService15,
  RaftIndexes as RaftIndexes15,
  Service as Service15,
  ServiceAddress as ServiceAddress15,
  ServiceDefinition as ServiceDefinition15,
  ServiceId as ServiceId15,
  ServiceName as ServiceName15,
  Session as Session15,
  SessionBehavior as SessionBehavior15,
  SessionDefinition as SessionDefinition15,
  SessionId as SessionId15,
  Stamps as Stamps15,
  Term as Term15,
  UserEvent as UserEvent15,
  Weights as Weights15,
} from 'registry/model'
export type Values15 = [
  NothingLost<Unusable<typeof was15.autopilotDefault, typeof now15.autopilotDefault, 'autopilotDefault'>>,
  NothingLost<Unusable<typeof was15.clusterEventKinds, typeof now15.clusterEventKinds, 'clusterEventKinds'>>,
  NothingLost<Unusable<typeof was15.consulServiceId, typeof now15.consulServiceId, 'consulServiceId'>>,
  NothingLost<Unusable<typeof was15.drainingOutput, typeof now15.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was15.isLive, typeof now15.isLive, 'isLive'>>,
  NothingLost<Unusable<typeof was15.isReadReplica, typeof now15.isReadReplica, 'isReadReplica'>>,
  NothingLost<Unusable<typeof was15.noBuildDate, typeof now15.noBuildDate, 'noBuildDate'>>,
  NothingLost<Unusable<typeof was15.nodeMaintenanceId, typeof now15.nodeMaintenanceId, 'nodeMaintenanceId'>>,
  NothingLost<
    Unusable<typeof was15.privateNetworkService, typeof now15.privateNetworkService, 'privateNetworkService'>
  >,
  NothingLost<Unusable<typeof was15.privateNetworkTag, typeof now15.privateNetworkTag, 'privateNetworkTag'>>,
  NothingLost<Unusable<typeof was15.serfHealthId, typeof now15.serfHealthId, 'serfHealthId'>>,
  NothingLost<
    Unusable<typeof was15.serviceMaintenancePrefix, typeof now15.serviceMaintenancePrefix, 'serviceMaintenancePrefix'>
  >,
  NothingLost<Unusable<typeof was15.versionMetaKey, typeof now15.versionMetaKey, 'versionMetaKey'>>,
]
export type {
  DeviceActivity as DeviceActivity16,
  NetworkPath as NetworkPath16,
  PathReport as PathReport16,
} from 'registry/network-paths'
export type Values16 = [
  NothingLost<Unusable<typeof was16.pathReportAsMeta, typeof now16.pathReportAsMeta, 'pathReportAsMeta'>>,
  NothingLost<Unusable<typeof was16.pathText, typeof now16.pathText, 'pathText'>>,
  NothingLost<Unusable<typeof was16.readPathReport, typeof now16.readPathReport, 'readPathReport'>>,
]
export type {
  DeviceRequest as DeviceRequest17,
  DeviceShape as DeviceShape17,
  FirstPeersShape as FirstPeersShape17,
  NetworkPeersShape as NetworkPeersShape17,
  TunnelHostRequest as TunnelHostRequest17,
  TunnelHostShape as TunnelHostShape17,
} from 'registry/network-peers'
export type Values17 = [
  NothingLost<Unusable<typeof was17.defaultTunnelPort, typeof now17.defaultTunnelPort, 'defaultTunnelPort'>>,
  NothingLost<Unusable<typeof was17.deviceRange, typeof now17.deviceRange, 'deviceRange'>>,
  NothingLost<Unusable<typeof was17.isOutsideEndpoint, typeof now17.isOutsideEndpoint, 'isOutsideEndpoint'>>,
  NothingLost<Unusable<typeof was17.isPort, typeof now17.isPort, 'isPort'>>,
  NothingLost<Unusable<typeof was17.isSubnetText, typeof now17.isSubnetText, 'isSubnetText'>>,
  NothingLost<Unusable<typeof was17.isWireGuardKey, typeof now17.isWireGuardKey, 'isWireGuardKey'>>,
  NothingLost<Unusable<typeof was17.networkRange, typeof now17.networkRange, 'networkRange'>>,
  NothingLost<Unusable<typeof was17.parseEndpoint, typeof now17.parseEndpoint, 'parseEndpoint'>>,
  NothingLost<Unusable<typeof was17.tunnelAddressOf, typeof now17.tunnelAddressOf, 'tunnelAddressOf'>>,
  NothingLost<Unusable<typeof was17.tunnelMtu, typeof now17.tunnelMtu, 'tunnelMtu'>>,
]
export type { Condition as Condition18 } from 'registry/notice-debouncer'
export type Values18 = [
  NothingLost<Unusable<typeof was18.NoticeDebouncer, typeof now18.NoticeDebouncer, 'NoticeDebouncer'>>,
]
export type { Notice as Notice19 } from 'registry/notices'
export type Values19 = [
  NothingLost<Unusable<typeof was19.boundedNotices, typeof now19.boundedNotices, 'boundedNotices'>>,
  NothingLost<Unusable<typeof was19.missingKeysKind, typeof now19.missingKeysKind, 'missingKeysKind'>>,
  NothingLost<Unusable<typeof was19.noticeFactsMax, typeof now19.noticeFactsMax, 'noticeFactsMax'>>,
  NothingLost<Unusable<typeof was19.noticeLease, typeof now19.noticeLease, 'noticeLease'>>,
  NothingLost<Unusable<typeof was19.noticeTextMax, typeof now19.noticeTextMax, 'noticeTextMax'>>,
  NothingLost<Unusable<typeof was19.noticesMax, typeof now19.noticesMax, 'noticesMax'>>,
  NothingLost<Unusable<typeof was19.publicApiKind, typeof now19.publicApiKind, 'publicApiKind'>>,
  NothingLost<Unusable<typeof was19.publicDatabaseKind, typeof now19.publicDatabaseKind, 'publicDatabaseKind'>>,
]
export type Values20 = [
  NothingLost<Unusable<typeof was20.fieldText, typeof now20.fieldText, 'fieldText'>>,
  NothingLost<Unusable<typeof was20.linesOf, typeof now20.linesOf, 'linesOf'>>,
  NothingLost<Unusable<typeof was20.oneLine, typeof now20.oneLine, 'oneLine'>>,
  NothingLost<Unusable<typeof was20.withEscapedControls, typeof now20.withEscapedControls, 'withEscapedControls'>>,
]
export type { Captures as Captures21, Effort as Effort21, Pattern as Pattern21 } from 'registry/pattern'
export type Values21 = [
  NothingLost<Unusable<typeof was21.BadPattern, typeof now21.BadPattern, 'BadPattern'>>,
  NothingLost<Unusable<typeof was21.PatternTooCostly, typeof now21.PatternTooCostly, 'PatternTooCostly'>>,
  NothingLost<Unusable<typeof was21.compileCaptures, typeof now21.compileCaptures, 'compileCaptures'>>,
  NothingLost<Unusable<typeof was21.compilePattern, typeof now21.compilePattern, 'compilePattern'>>,
  NothingLost<Unusable<typeof was21.effortMax, typeof now21.effortMax, 'effortMax'>>,
]
export type { ProjectOverview as ProjectOverview22 } from 'registry/project-words'
export type Values22 = [
  NothingLost<Unusable<typeof was22.destinationLines, typeof now22.destinationLines, 'destinationLines'>>,
  NothingLost<Unusable<typeof was22.nameFaultTexts, typeof now22.nameFaultTexts, 'nameFaultTexts'>>,
  NothingLost<Unusable<typeof was22.oneOffServiceOf, typeof now22.oneOffServiceOf, 'oneOffServiceOf'>>,
  NothingLost<Unusable<typeof was22.placeText, typeof now22.placeText, 'placeText'>>,
  NothingLost<Unusable<typeof was22.projectOverviews, typeof now22.projectOverviews, 'projectOverviews'>>,
  NothingLost<Unusable<typeof was22.serviceOf, typeof now22.serviceOf, 'serviceOf'>>,
  NothingLost<Unusable<typeof was22.setupNotes, typeof now22.setupNotes, 'setupNotes'>>,
]
export type {
  Destination as Destination23,
  HostProjects as HostProjects23,
  NameFault as NameFault23,
  ProjectContainer as ProjectContainer23,
  ProjectNetwork as ProjectNetwork23,
} from 'registry/projects'
export type Values23 = [
  NothingLost<Unusable<typeof was23.addressInNetwork, typeof now23.addressInNetwork, 'addressInNetwork'>>,
  NothingLost<Unusable<typeof was23.connectingNetworks, typeof now23.connectingNetworks, 'connectingNetworks'>>,
  NothingLost<Unusable<typeof was23.destinationsOf, typeof now23.destinationsOf, 'destinationsOf'>>,
  NothingLost<Unusable<typeof was23.isProjectName, typeof now23.isProjectName, 'isProjectName'>>,
  NothingLost<Unusable<typeof was23.mayTalk, typeof now23.mayTalk, 'mayTalk'>>,
  NothingLost<Unusable<typeof was23.namesInNetwork, typeof now23.namesInNetwork, 'namesInNetwork'>>,
  NothingLost<Unusable<typeof was23.projectMeta, typeof now23.projectMeta, 'projectMeta'>>,
  NothingLost<Unusable<typeof was23.publishedName, typeof now23.publishedName, 'publishedName'>>,
  NothingLost<Unusable<typeof was23.readProjects, typeof now23.readProjects, 'readProjects'>>,
]
export type { ReconcilerOptions as ReconcilerOptions24 } from 'registry/reconciler'
export type Values24 = [NothingLost<Unusable<typeof was24.Reconciler, typeof now24.Reconciler, 'Reconciler'>>]
export type Values25 = [
  NothingLost<Unusable<typeof was25.abandonedCheckId, typeof now25.abandonedCheckId, 'abandonedCheckId'>>,
  NothingLost<Unusable<typeof was25.abandonedPrefix, typeof now25.abandonedPrefix, 'abandonedPrefix'>>,
  NothingLost<Unusable<typeof was25.abandonedText, typeof now25.abandonedText, 'abandonedText'>>,
]
export type { Phase as Phase26 } from 'registry/replacements'
export type Values26 = [
  NothingLost<Unusable<typeof was26.generationLabel, typeof now26.generationLabel, 'generationLabel'>>,
  NothingLost<Unusable<typeof was26.generationOf, typeof now26.generationOf, 'generationOf'>>,
  NothingLost<Unusable<typeof was26.nameInPhase, typeof now26.nameInPhase, 'nameInPhase'>>,
  NothingLost<Unusable<typeof was26.splitPhase, typeof now26.splitPhase, 'splitPhase'>>,
]
export type Values27 = [
  NothingLost<Unusable<typeof was27.nameservers, typeof now27.nameservers, 'nameservers'>>,
  NothingLost<Unusable<typeof was27.relayOf, typeof now27.relayOf, 'relayOf'>>,
]
export type Values28 = [
  NothingLost<Unusable<typeof was28.bareUrl, typeof now28.bareUrl, 'bareUrl'>>,
  NothingLost<Unusable<typeof was28.hiddenValue, typeof now28.hiddenValue, 'hiddenValue'>>,
  NothingLost<Unusable<typeof was28.isSecretName, typeof now28.isSecretName, 'isSecretName'>>,
  NothingLost<Unusable<typeof was28.looksSecret, typeof now28.looksSecret, 'looksSecret'>>,
  NothingLost<Unusable<typeof was28.shownCause, typeof now28.shownCause, 'shownCause'>>,
  NothingLost<Unusable<typeof was28.shownFields, typeof now28.shownFields, 'shownFields'>>,
  NothingLost<Unusable<typeof was28.shownTag, typeof now28.shownTag, 'shownTag'>>,
  NothingLost<Unusable<typeof was28.shownText, typeof now28.shownText, 'shownText'>>,
  NothingLost<Unusable<typeof was28.shownUrl, typeof now28.shownUrl, 'shownUrl'>>,
  NothingLost<Unusable<typeof was28.withoutEchoes, typeof now28.withoutEchoes, 'withoutEchoes'>>,
  NothingLost<Unusable<typeof was28.withoutSecrets, typeof now28.withoutSecrets, 'withoutSecrets'>>,
  NothingLost<
    Unusable<typeof was28.withoutTerminalSequences, typeof now28.withoutTerminalSequences, 'withoutTerminalSequences'>
  >,
  NothingLost<Unusable<typeof was28.withoutUrlSecrets, typeof now28.withoutUrlSecrets, 'withoutUrlSecrets'>>,
]
export type {
  AddressClaim as AddressClaim29,
  HostNetworks as HostNetworks29,
  NetworkEndpoint as NetworkEndpoint29,
  NetworkOverview as NetworkOverview29,
  NetworkPart as NetworkPart29,
} from 'registry/spanning-networks'
export type Values29 = [
  NothingLost<Unusable<typeof was29.claimKey, typeof now29.claimKey, 'claimKey'>>,
  NothingLost<Unusable<typeof was29.clientAlias, typeof now29.clientAlias, 'clientAlias'>>,
  NothingLost<Unusable<typeof was29.endpointLine, typeof now29.endpointLine, 'endpointLine'>>,
  NothingLost<Unusable<typeof was29.nameserversLabel, typeof now29.nameserversLabel, 'nameserversLabel'>>,
  NothingLost<Unusable<typeof was29.networkOverviews, typeof now29.networkOverviews, 'networkOverviews'>>,
  NothingLost<Unusable<typeof was29.networksMeta, typeof now29.networksMeta, 'networksMeta'>>,
  NothingLost<Unusable<typeof was29.parseEndpoints, typeof now29.parseEndpoints, 'parseEndpoints'>>,
  NothingLost<Unusable<typeof was29.partLabels, typeof now29.partLabels, 'partLabels'>>,
  NothingLost<Unusable<typeof was29.readEndpoints, typeof now29.readEndpoints, 'readEndpoints'>>,
  NothingLost<Unusable<typeof was29.readNetworks, typeof now29.readNetworks, 'readNetworks'>>,
  NothingLost<Unusable<typeof was29.replicaSuffix, typeof now29.replicaSuffix, 'replicaSuffix'>>,
  NothingLost<Unusable<typeof was29.routeKey, typeof now29.routeKey, 'routeKey'>>,
  NothingLost<Unusable<typeof was29.sliceBits, typeof now29.sliceBits, 'sliceBits'>>,
  NothingLost<Unusable<typeof was29.subnetBits, typeof now29.subnetBits, 'subnetBits'>>,
  NothingLost<Unusable<typeof was29.withEndpoints, typeof now29.withEndpoints, 'withEndpoints'>>,
  NothingLost<Unusable<typeof was29.withoutRouted, typeof now29.withoutRouted, 'withoutRouted'>>,
]
export type { Subnet as Subnet30 } from 'registry/subnet'
export type Values30 = [
  NothingLost<Unusable<typeof was30.addressIn, typeof now30.addressIn, 'addressIn'>>,
  NothingLost<Unusable<typeof was30.contains, typeof now30.contains, 'contains'>>,
  NothingLost<Unusable<typeof was30.divided, typeof now30.divided, 'divided'>>,
  NothingLost<Unusable<typeof was30.freeSubnet, typeof now30.freeSubnet, 'freeSubnet'>>,
  NothingLost<Unusable<typeof was30.isHostSubnet, typeof now30.isHostSubnet, 'isHostSubnet'>>,
  NothingLost<Unusable<typeof was30.overlaps, typeof now30.overlaps, 'overlaps'>>,
  NothingLost<Unusable<typeof was30.parseSubnet, typeof now30.parseSubnet, 'parseSubnet'>>,
  NothingLost<Unusable<typeof was30.pool, typeof now30.pool, 'pool'>>,
  NothingLost<Unusable<typeof was30.subnetText, typeof now30.subnetText, 'subnetText'>>,
  NothingLost<Unusable<typeof was30.widened, typeof now30.widened, 'widened'>>,
]
export type { Typed as Typed31 } from 'registry/typed-values'
export type Values31 = [
  NothingLost<Unusable<typeof was31.dnsServer, typeof now31.dnsServer, 'dnsServer'>>,
  NothingLost<Unusable<typeof was31.hostIn, typeof now31.hostIn, 'hostIn'>>,
  NothingLost<Unusable<typeof was31.hostMistake, typeof now31.hostMistake, 'hostMistake'>>,
  NothingLost<Unusable<typeof was31.isHost, typeof now31.isHost, 'isHost'>>,
  NothingLost<Unusable<typeof was31.isHttpUrl, typeof now31.isHttpUrl, 'isHttpUrl'>>,
  NothingLost<Unusable<typeof was31.typedDuration, typeof now31.typedDuration, 'typedDuration'>>,
  NothingLost<Unusable<typeof was31.typedHost, typeof now31.typedHost, 'typedHost'>>,
  NothingLost<Unusable<typeof was31.typedText, typeof now31.typedText, 'typedText'>>,
  NothingLost<Unusable<typeof was31.typedTruth, typeof now31.typedTruth, 'typedTruth'>>,
]
export type Values32 = [
  NothingLost<Unusable<typeof was32.isStandardOutput, typeof now32.isStandardOutput, 'isStandardOutput'>>,
  NothingLost<Unusable<typeof was32.removeUserFile, typeof now32.removeUserFile, 'removeUserFile'>>,
  NothingLost<Unusable<typeof was32.writeUserFile, typeof now32.writeUserFile, 'writeUserFile'>>,
]
export type Values33 = [
  NothingLost<Unusable<typeof was33.consulVersion, typeof now33.consulVersion, 'consulVersion'>>,
  NothingLost<Unusable<typeof was33.rollcallVersion, typeof now33.rollcallVersion, 'rollcallVersion'>>,
]
