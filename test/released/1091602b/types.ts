/** Made by record.ts: everything that can be imported from the packages of this release. */

import type * as now27 from 'registry/abandoned-hosts'
import type * as now28 from 'registry/application-digest'
import type * as now29 from 'registry/backup-reports'
import type * as now1 from 'registry/client'
import type * as now2 from 'registry/connect'
import type * as now3 from 'registry/connection'
import type * as now4 from 'registry/container-marks'
import type * as now5 from 'registry/container-reports'
import type * as now6 from 'registry/data-paths'
import type * as now7 from 'registry/deployments'
import type * as now8 from 'registry/dns-codec'
import type * as now9 from 'registry/dns-framing'
import type * as now10 from 'registry/dns-message'
import type * as now11 from 'registry/duration'
import type * as now37 from 'registry/entry-point'
import type * as now12 from 'registry/go-time'
import type * as now13 from 'registry/ip'
import type * as now14 from 'registry/json-text'
import type * as now15 from 'registry/meta-text'
import type * as now16 from 'registry/model'
import type * as now33 from 'registry/nearest-word'
import type * as now17 from 'registry/network-paths'
import type * as now18 from 'registry/network-peers'
import type * as now19 from 'registry/notice-debouncer'
import type * as now20 from 'registry/notices'
import type * as now21 from 'registry/one-line'
import type * as now30 from 'registry/overview'
import type * as now31 from 'registry/overview-text'
import type * as now32 from 'registry/ownership'
import type * as now22 from 'registry/pattern'
import type * as now25 from 'registry/problem-text'
import type * as now23 from 'registry/project-words'
import type * as now24 from 'registry/projects'
import type * as now26 from 'registry/reconciler'
import type * as now34 from 'registry/replaced-containers'
import type * as now35 from 'registry/replacements'
import type * as now36 from 'registry/replicas'
import type * as now38 from 'registry/resolv-conf'
import type * as now39 from 'registry/resources'
import type * as now40 from 'registry/secrets'
import type * as now41 from 'registry/spanning-networks'
import type * as now42 from 'registry/subnet'
import type * as now43 from 'registry/typed-values'
import type * as now44 from 'registry/user-file'
import type * as now45 from 'registry/versions'
import type * as now0 from '../library.ts'
import type { Lost, NothingLost, Unusable } from '../signatures.ts'
import type * as was27 from './declarations/registry/src/api/abandoned-hosts.js'
import type * as was28 from './declarations/registry/src/api/application-digest.js'
import type * as was29 from './declarations/registry/src/api/backup-reports.js'
import type * as was4 from './declarations/registry/src/api/container-meta.js'
import type * as was5 from './declarations/registry/src/api/container-reports.js'
import type * as was6 from './declarations/registry/src/api/data-paths.js'
import type * as was7 from './declarations/registry/src/api/deployments.js'
import type * as was37 from './declarations/registry/src/api/entry-point.js'
import type * as was15 from './declarations/registry/src/api/meta-text.js'
import type * as was17 from './declarations/registry/src/api/network-paths.js'
import type * as was18 from './declarations/registry/src/api/network-peers.js'
import type * as was19 from './declarations/registry/src/api/notice-debouncer.js'
import type * as was20 from './declarations/registry/src/api/notices.js'
import type * as was30 from './declarations/registry/src/api/overview.js'
import type * as was31 from './declarations/registry/src/api/overview-text.js'
import type * as was32 from './declarations/registry/src/api/ownership.js'
import type * as was25 from './declarations/registry/src/api/problem-text.js'
import type * as was23 from './declarations/registry/src/api/project-text.js'
import type * as was24 from './declarations/registry/src/api/projects.js'
import type * as was34 from './declarations/registry/src/api/replaced-containers.js'
import type * as was35 from './declarations/registry/src/api/replacements.js'
import type * as was36 from './declarations/registry/src/api/replicas.js'
import type * as was39 from './declarations/registry/src/api/resources.js'
import type * as was40 from './declarations/registry/src/api/secrets.js'
import type * as was41 from './declarations/registry/src/api/spanning-networks.js'
import type * as was45 from './declarations/registry/src/api/versions.js'
import type * as was1 from './declarations/registry/src/client/client.js'
import type * as was3 from './declarations/registry/src/client/node/agent-connection.js'
import type * as was2 from './declarations/registry/src/client/node/connect.js'
import type * as was44 from './declarations/registry/src/client/node/user-file.js'
import type * as was8 from './declarations/registry/src/formats/dns/codec.js'
import type * as was9 from './declarations/registry/src/formats/dns/connection.js'
import type * as was10 from './declarations/registry/src/formats/dns/message.js'
import type * as was38 from './declarations/registry/src/formats/dns/resolv-conf.js'
import type * as was11 from './declarations/registry/src/formats/duration.js'
import type * as was12 from './declarations/registry/src/formats/go-time.js'
import type * as was14 from './declarations/registry/src/formats/json-text.js'
import type * as was22 from './declarations/registry/src/formats/pattern.js'
import type * as was43 from './declarations/registry/src/formats/typed-values.js'
import type * as was13 from './declarations/registry/src/lib/ip.js'
import type * as was33 from './declarations/registry/src/lib/nearest-word.js'
import type * as was21 from './declarations/registry/src/lib/one-line.js'
import type * as was26 from './declarations/registry/src/lib/reconciler.js'
import type * as was42 from './declarations/registry/src/lib/subnet.js'
import type * as was16 from './declarations/registry/src/model.js'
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
  NothingLost<Unusable<typeof was2.tokenSource, typeof now2.tokenSource, 'tokenSource'>>,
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
export type Values6 = [NothingLost<Unusable<typeof was6.isNeverData, typeof now6.isNeverData, 'isNeverData'>>]
export type {
  DeploymentShape as DeploymentShape7,
  ImagePlacementShape as ImagePlacementShape7,
  ServiceChangeShape as ServiceChangeShape7,
} from 'registry/deployments'
export type Values7 = [
  NothingLost<Unusable<typeof was7.historyFormat, typeof now7.historyFormat, 'historyFormat'>>,
  NothingLost<Unusable<typeof was7.historyLength, typeof now7.historyLength, 'historyLength'>>,
  NothingLost<Unusable<typeof was7.historyPrefix, typeof now7.historyPrefix, 'historyPrefix'>>,
  NothingLost<Unusable<typeof was7.hostsOfChange, typeof now7.hostsOfChange, 'hostsOfChange'>>,
  NothingLost<Unusable<typeof was7.imagesOf, typeof now7.imagesOf, 'imagesOf'>>,
  NothingLost<Unusable<typeof was7.lockPrefix, typeof now7.lockPrefix, 'lockPrefix'>>,
  NothingLost<Unusable<typeof was7.parseDeployment, typeof now7.parseDeployment, 'parseDeployment'>>,
  NothingLost<Unusable<typeof was7.shownReason, typeof now7.shownReason, 'shownReason'>>,
]
export type Values8 = [
  NothingLost<Unusable<typeof was8.clientSubnetCode, typeof now8.clientSubnetCode, 'clientSubnetCode'>>,
  NothingLost<Unusable<typeof was8.decode, typeof now8.decode, 'decode'>>,
  NothingLost<Unusable<typeof was8.decodeQuestions, typeof now8.decodeQuestions, 'decodeQuestions'>>,
  NothingLost<Unusable<typeof was8.encode, typeof now8.encode, 'encode'>>,
  NothingLost<Unusable<typeof was8.encodeWithin, typeof now8.encodeWithin, 'encodeWithin'>>,
  NothingLost<Unusable<typeof was8.isInternet, typeof now8.isInternet, 'isInternet'>>,
  NothingLost<Unusable<typeof was8.replySubnet, typeof now8.replySubnet, 'replySubnet'>>,
]
export type { Stream as Stream9 } from 'registry/dns-framing'
export type Values9 = [
  NothingLost<Unusable<typeof was9.Connection, typeof now9.Connection, 'Connection'>>,
  NothingLost<Unusable<typeof was9.framed, typeof now9.framed, 'framed'>>,
  NothingLost<Unusable<typeof was9.takeMessage, typeof now9.takeMessage, 'takeMessage'>>,
]
export type {
  Edns as Edns10,
  EdnsOption as EdnsOption10,
  Message as Message10,
  Name as Name10,
  Question as Question10,
  RecordData as RecordData10,
  RecursorQuery as RecursorQuery10,
  ResourceRecord as ResourceRecord10,
  Transport as Transport10,
} from 'registry/dns-message'
export type Values10 = [
  NothingLost<Unusable<typeof was10.classes, typeof now10.classes, 'classes'>>,
  NothingLost<Unusable<typeof was10.headerLength, typeof now10.headerLength, 'headerLength'>>,
  NothingLost<Unusable<typeof was10.opcodes, typeof now10.opcodes, 'opcodes'>>,
  NothingLost<Unusable<typeof was10.ownQueryId, typeof now10.ownQueryId, 'ownQueryId'>>,
  NothingLost<Unusable<typeof was10.queryMessage, typeof now10.queryMessage, 'queryMessage'>>,
  NothingLost<Unusable<typeof was10.rcodes, typeof now10.rcodes, 'rcodes'>>,
  NothingLost<Unusable<typeof was10.record, typeof now10.record, 'record'>>,
  NothingLost<Unusable<typeof was10.types, typeof now10.types, 'types'>>,
]
export type Values11 = [
  NothingLost<Unusable<typeof was11.formatDuration, typeof now11.formatDuration, 'formatDuration'>>,
  NothingLost<Unusable<typeof was11.parseDuration, typeof now11.parseDuration, 'parseDuration'>>,
]
export type Values12 = [
  NothingLost<Unusable<typeof was12.goTimeString, typeof now12.goTimeString, 'goTimeString'>>,
  NothingLost<Unusable<typeof was12.parseRfc3339, typeof now12.parseRfc3339, 'parseRfc3339'>>,
  NothingLost<Unusable<typeof was12.rfc3339Time, typeof now12.rfc3339Time, 'rfc3339Time'>>,
]
export type Values13 = [
  NothingLost<Unusable<typeof was13.canonicalIp, typeof now13.canonicalIp, 'canonicalIp'>>,
  NothingLost<Unusable<typeof was13.formatIp, typeof now13.formatIp, 'formatIp'>>,
  NothingLost<Unusable<typeof was13.isLoopback, typeof now13.isLoopback, 'isLoopback'>>,
  NothingLost<Unusable<typeof was13.isPublicAddress, typeof now13.isPublicAddress, 'isPublicAddress'>>,
  NothingLost<Unusable<typeof was13.isWildcard, typeof now13.isWildcard, 'isWildcard'>>,
  NothingLost<Unusable<typeof was13.parseIp, typeof now13.parseIp, 'parseIp'>>,
  NothingLost<Unusable<typeof was13.parseIpv4, typeof now13.parseIpv4, 'parseIpv4'>>,
]
export type Values14 = [
  NothingLost<Unusable<typeof was14.duplicateNames, typeof now14.duplicateNames, 'duplicateNames'>>,
  NothingLost<Unusable<typeof was14.parseJsonText, typeof now14.parseJsonText, 'parseJsonText'>>,
  NothingLost<Unusable<typeof was14.quoteError, typeof now14.quoteError, 'quoteError'>>,
]
export type { Meta as Meta15 } from 'registry/meta-text'
export type Values15 = [
  NothingLost<Unusable<typeof was15.metaCapacity, typeof now15.metaCapacity, 'metaCapacity'>>,
  NothingLost<Unusable<typeof was15.textAsMeta, typeof now15.textAsMeta, 'textAsMeta'>>,
  NothingLost<Unusable<typeof was15.textInMeta, typeof now15.textInMeta, 'textInMeta'>>,
]
export type {
  Address as Address16,
  AutopilotConfiguration as AutopilotConfiguration16,
  Base64 as Base6416,
  Check as Check16,
  CheckId as CheckId16,
  CheckResult as CheckResult16,
  CheckStatus as CheckStatus16,
  ClusterEvent as ClusterEvent16,
  ClusterEventKind as ClusterEventKind16,
  ConfigEntry as ConfigEntry16,
  ConfigEntryDefinition as ConfigEntryDefinition16,
  Coordinate as Coordinate16,
  Index as Index16,
  Instance as Instance16,
  KvPair as KvPair16,
  Member as Member16,
  MemberStatus as MemberStatus16,
  Millis as Millis16,
  NamedPort as NamedPort16,
  Node as Node16,
  NodeCoordinate as NodeCoordinate16,
  NodeDefinition as NodeDefinition16,
  NodeId as NodeId16,
  NodeName as NodeName16,
  PreparedQuery as PreparedQuery16,
  PreparedQueryDefinition as PreparedQueryDefinition16,
  PreparedQueryService as PreparedQueryService16,
  RaftIndexes as RaftIndexes16,
  Service as Service16,
  ServiceAddress as ServiceAddress16,
  ServiceDefinition as ServiceDefinition16,
  ServiceId as ServiceId16,
  ServiceName as ServiceName16,
  Session as Session16,
  SessionBehavior as SessionBehavior16,
  SessionDefinition as SessionDefinition16,
  SessionId as SessionId16,
  Stamps as Stamps16,
  Term as Term16,
  UserEvent as UserEvent16,
  Weights as Weights16,
} from 'registry/model'
export type Values16 = [
  NothingLost<Unusable<typeof was16.autopilotDefault, typeof now16.autopilotDefault, 'autopilotDefault'>>,
  NothingLost<Unusable<typeof was16.clusterEventKinds, typeof now16.clusterEventKinds, 'clusterEventKinds'>>,
  NothingLost<Unusable<typeof was16.consulServiceId, typeof now16.consulServiceId, 'consulServiceId'>>,
  NothingLost<Unusable<typeof was16.drainingOutput, typeof now16.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was16.isLive, typeof now16.isLive, 'isLive'>>,
  NothingLost<Unusable<typeof was16.isReadReplica, typeof now16.isReadReplica, 'isReadReplica'>>,
  NothingLost<Unusable<typeof was16.noBuildDate, typeof now16.noBuildDate, 'noBuildDate'>>,
  NothingLost<Unusable<typeof was16.nodeMaintenanceId, typeof now16.nodeMaintenanceId, 'nodeMaintenanceId'>>,
  NothingLost<
    Unusable<typeof was16.privateNetworkService, typeof now16.privateNetworkService, 'privateNetworkService'>
  >,
  NothingLost<Unusable<typeof was16.privateNetworkTag, typeof now16.privateNetworkTag, 'privateNetworkTag'>>,
  NothingLost<Unusable<typeof was16.serfHealthId, typeof now16.serfHealthId, 'serfHealthId'>>,
  NothingLost<
    Unusable<typeof was16.serviceMaintenancePrefix, typeof now16.serviceMaintenancePrefix, 'serviceMaintenancePrefix'>
  >,
  NothingLost<Unusable<typeof was16.versionMetaKey, typeof now16.versionMetaKey, 'versionMetaKey'>>,
]
export type {
  DeviceActivity as DeviceActivity17,
  NetworkPath as NetworkPath17,
  PathReport as PathReport17,
} from 'registry/network-paths'
export type Values17 = [
  NothingLost<Unusable<typeof was17.pathReportAsMeta, typeof now17.pathReportAsMeta, 'pathReportAsMeta'>>,
  NothingLost<Unusable<typeof was17.pathText, typeof now17.pathText, 'pathText'>>,
  NothingLost<Unusable<typeof was17.readPathReport, typeof now17.readPathReport, 'readPathReport'>>,
]
export type {
  DeviceRequest as DeviceRequest18,
  DeviceShape as DeviceShape18,
  FirstPeersShape as FirstPeersShape18,
  NetworkPeersShape as NetworkPeersShape18,
  TunnelHostRequest as TunnelHostRequest18,
  TunnelHostShape as TunnelHostShape18,
} from 'registry/network-peers'
export type Values18 = [
  NothingLost<Unusable<typeof was18.defaultTunnelPort, typeof now18.defaultTunnelPort, 'defaultTunnelPort'>>,
  NothingLost<Unusable<typeof was18.deviceRange, typeof now18.deviceRange, 'deviceRange'>>,
  NothingLost<Unusable<typeof was18.isOutsideEndpoint, typeof now18.isOutsideEndpoint, 'isOutsideEndpoint'>>,
  NothingLost<Unusable<typeof was18.isPort, typeof now18.isPort, 'isPort'>>,
  NothingLost<Unusable<typeof was18.isSubnetText, typeof now18.isSubnetText, 'isSubnetText'>>,
  NothingLost<Unusable<typeof was18.isWireGuardKey, typeof now18.isWireGuardKey, 'isWireGuardKey'>>,
  NothingLost<Unusable<typeof was18.networkRange, typeof now18.networkRange, 'networkRange'>>,
  NothingLost<Unusable<typeof was18.parseEndpoint, typeof now18.parseEndpoint, 'parseEndpoint'>>,
  NothingLost<Unusable<typeof was18.tunnelAddressOf, typeof now18.tunnelAddressOf, 'tunnelAddressOf'>>,
  NothingLost<Unusable<typeof was18.tunnelMtu, typeof now18.tunnelMtu, 'tunnelMtu'>>,
]
export type { Condition as Condition19 } from 'registry/notice-debouncer'
export type Values19 = [
  NothingLost<Unusable<typeof was19.NoticeDebouncer, typeof now19.NoticeDebouncer, 'NoticeDebouncer'>>,
]
export type { Notice as Notice20 } from 'registry/notices'
export type Values20 = [
  NothingLost<Unusable<typeof was20.boundedNotices, typeof now20.boundedNotices, 'boundedNotices'>>,
  NothingLost<Unusable<typeof was20.missingKeysKind, typeof now20.missingKeysKind, 'missingKeysKind'>>,
  NothingLost<Unusable<typeof was20.noticeFactsMax, typeof now20.noticeFactsMax, 'noticeFactsMax'>>,
  NothingLost<Unusable<typeof was20.noticeLease, typeof now20.noticeLease, 'noticeLease'>>,
  NothingLost<Unusable<typeof was20.noticeTextMax, typeof now20.noticeTextMax, 'noticeTextMax'>>,
  NothingLost<Unusable<typeof was20.noticesMax, typeof now20.noticesMax, 'noticesMax'>>,
  NothingLost<Unusable<typeof was20.publicApiKind, typeof now20.publicApiKind, 'publicApiKind'>>,
  NothingLost<Unusable<typeof was20.publicDatabaseKind, typeof now20.publicDatabaseKind, 'publicDatabaseKind'>>,
]
export type Values21 = [
  NothingLost<Unusable<typeof was21.fieldText, typeof now21.fieldText, 'fieldText'>>,
  NothingLost<Unusable<typeof was21.linesOf, typeof now21.linesOf, 'linesOf'>>,
  NothingLost<Unusable<typeof was21.oneLine, typeof now21.oneLine, 'oneLine'>>,
  NothingLost<Unusable<typeof was21.withEscapedControls, typeof now21.withEscapedControls, 'withEscapedControls'>>,
]
export type { Captures as Captures22, Effort as Effort22, Pattern as Pattern22 } from 'registry/pattern'
export type Values22 = [
  NothingLost<Unusable<typeof was22.BadPattern, typeof now22.BadPattern, 'BadPattern'>>,
  NothingLost<Unusable<typeof was22.PatternTooCostly, typeof now22.PatternTooCostly, 'PatternTooCostly'>>,
  NothingLost<Unusable<typeof was22.compileCaptures, typeof now22.compileCaptures, 'compileCaptures'>>,
  NothingLost<Unusable<typeof was22.compilePattern, typeof now22.compilePattern, 'compilePattern'>>,
  NothingLost<Unusable<typeof was22.effortMax, typeof now22.effortMax, 'effortMax'>>,
]
export type { ProjectOverview as ProjectOverview23 } from 'registry/project-words'
export type Values23 = [
  NothingLost<Unusable<typeof was23.destinationLines, typeof now23.destinationLines, 'destinationLines'>>,
  NothingLost<Unusable<typeof was23.nameFaultTexts, typeof now23.nameFaultTexts, 'nameFaultTexts'>>,
  NothingLost<Unusable<typeof was23.oneOffServiceOf, typeof now23.oneOffServiceOf, 'oneOffServiceOf'>>,
  NothingLost<Unusable<typeof was23.placeText, typeof now23.placeText, 'placeText'>>,
  NothingLost<Unusable<typeof was23.projectOverviews, typeof now23.projectOverviews, 'projectOverviews'>>,
  NothingLost<Unusable<typeof was23.serviceOf, typeof now23.serviceOf, 'serviceOf'>>,
  NothingLost<Unusable<typeof was23.setupNotes, typeof now23.setupNotes, 'setupNotes'>>,
]
export type {
  Destination as Destination24,
  HostProjects as HostProjects24,
  NameFault as NameFault24,
  ProjectContainer as ProjectContainer24,
  ProjectNetwork as ProjectNetwork24,
} from 'registry/projects'
export type Values24 = [
  NothingLost<Unusable<typeof was24.addressInNetwork, typeof now24.addressInNetwork, 'addressInNetwork'>>,
  NothingLost<Unusable<typeof was24.connectingNetworks, typeof now24.connectingNetworks, 'connectingNetworks'>>,
  NothingLost<Unusable<typeof was24.destinationsOf, typeof now24.destinationsOf, 'destinationsOf'>>,
  NothingLost<Unusable<typeof was24.isProjectName, typeof now24.isProjectName, 'isProjectName'>>,
  NothingLost<Unusable<typeof was24.mayTalk, typeof now24.mayTalk, 'mayTalk'>>,
  NothingLost<Unusable<typeof was24.namesInNetwork, typeof now24.namesInNetwork, 'namesInNetwork'>>,
  NothingLost<Unusable<typeof was24.projectMeta, typeof now24.projectMeta, 'projectMeta'>>,
  NothingLost<Unusable<typeof was24.publishedName, typeof now24.publishedName, 'publishedName'>>,
  NothingLost<Unusable<typeof was24.readProjects, typeof now24.readProjects, 'readProjects'>>,
]
export type Values25 = [NothingLost<Unusable<typeof was25.problemText, typeof now25.problemText, 'problemText'>>]
export type { ReconcilerOptions as ReconcilerOptions26 } from 'registry/reconciler'
export type Values26 = [NothingLost<Unusable<typeof was26.Reconciler, typeof now26.Reconciler, 'Reconciler'>>]
export type Values27 = [
  NothingLost<Unusable<typeof was27.abandonedCheckId, typeof now27.abandonedCheckId, 'abandonedCheckId'>>,
  NothingLost<Unusable<typeof was27.abandonedPrefix, typeof now27.abandonedPrefix, 'abandonedPrefix'>>,
  NothingLost<Unusable<typeof was27.abandonedText, typeof now27.abandonedText, 'abandonedText'>>,
]
export type Values28 = [
  NothingLost<Unusable<typeof was28.applicationDigest, typeof now28.applicationDigest, 'applicationDigest'>>,
  NothingLost<Unusable<typeof was28.isComposeApplication, typeof now28.isComposeApplication, 'isComposeApplication'>>,
]
export type { BackupReport as BackupReport29 } from 'registry/backup-reports'
export type Values29 = [
  NothingLost<Unusable<typeof was29.ageText, typeof now29.ageText, 'ageText'>>,
  NothingLost<Unusable<typeof was29.backupMeta, typeof now29.backupMeta, 'backupMeta'>>,
  NothingLost<Unusable<typeof was29.currentReports, typeof now29.currentReports, 'currentReports'>>,
  NothingLost<Unusable<typeof was29.newestBackupTime, typeof now29.newestBackupTime, 'newestBackupTime'>>,
  NothingLost<Unusable<typeof was29.overdueAt, typeof now29.overdueAt, 'overdueAt'>>,
  NothingLost<Unusable<typeof was29.readBackupReports, typeof now29.readBackupReports, 'readBackupReports'>>,
  NothingLost<Unusable<typeof was29.recoveryService, typeof now29.recoveryService, 'recoveryService'>>,
]
export type {
  Answer as Answer30,
  HostLossShape as HostLossShape30,
  LossEffect as LossEffect30,
  OverviewShape as OverviewShape30,
  ServiceBackupShape as ServiceBackupShape30,
  SiteShape as SiteShape30,
} from 'registry/overview'
export type Values30 = [
  NothingLost<Unusable<typeof was30.backupsAnswer, typeof now30.backupsAnswer, 'backupsAnswer'>>,
  NothingLost<Unusable<typeof was30.lossAnswer, typeof now30.lossAnswer, 'lossAnswer'>>,
  NothingLost<Unusable<typeof was30.otherProjectCaveats, typeof now30.otherProjectCaveats, 'otherProjectCaveats'>>,
  NothingLost<Unusable<typeof was30.projectOverview, typeof now30.projectOverview, 'projectOverview'>>,
  NothingLost<Unusable<typeof was30.sitesAnswer, typeof now30.sitesAnswer, 'sitesAnswer'>>,
  NothingLost<Unusable<typeof was30.survivalAdvice, typeof now30.survivalAdvice, 'survivalAdvice'>>,
  NothingLost<Unusable<typeof was30.survivalAnswer, typeof now30.survivalAnswer, 'survivalAnswer'>>,
  NothingLost<Unusable<typeof was30.survivalCaveats, typeof now30.survivalCaveats, 'survivalCaveats'>>,
  NothingLost<Unusable<typeof was30.worstFirst, typeof now30.worstFirst, 'worstFirst'>>,
]
export type Values31 = [NothingLost<Unusable<typeof was31.overviewLines, typeof now31.overviewLines, 'overviewLines'>>]
export type { Ownership as Ownership32, Takeover as Takeover32 } from 'registry/ownership'
export type Values32 = [
  NothingLost<Unusable<typeof was32.lossText, typeof now32.lossText, 'lossText'>>,
  NothingLost<Unusable<typeof was32.ownershipFormat, typeof now32.ownershipFormat, 'ownershipFormat'>>,
  NothingLost<Unusable<typeof was32.ownershipKey, typeof now32.ownershipKey, 'ownershipKey'>>,
  NothingLost<Unusable<typeof was32.ownershipPrefix, typeof now32.ownershipPrefix, 'ownershipPrefix'>>,
  NothingLost<Unusable<typeof was32.ownershipText, typeof now32.ownershipText, 'ownershipText'>>,
  NothingLost<Unusable<typeof was32.parseOwnership, typeof now32.parseOwnership, 'parseOwnership'>>,
  NothingLost<Unusable<typeof was32.stoppedReason, typeof now32.stoppedReason, 'stoppedReason'>>,
  NothingLost<Unusable<typeof was32.takeoversMax, typeof now32.takeoversMax, 'takeoversMax'>>,
  NothingLost<Unusable<typeof was32.withSwappedHosts, typeof now32.withSwappedHosts, 'withSwappedHosts'>>,
]
export type Values33 = [NothingLost<Unusable<typeof was33.nearestWord, typeof now33.nearestWord, 'nearestWord'>>]
export type Values34 = [
  NothingLost<Unusable<typeof was34.replacedKey, typeof now34.replacedKey, 'replacedKey'>>,
  NothingLost<Unusable<typeof was34.replacedPrefix, typeof now34.replacedPrefix, 'replacedPrefix'>>,
  NothingLost<Unusable<typeof was34.replacedText, typeof now34.replacedText, 'replacedText'>>,
]
export type { Phase as Phase35 } from 'registry/replacements'
export type Values35 = [
  NothingLost<Unusable<typeof was35.generationLabel, typeof now35.generationLabel, 'generationLabel'>>,
  NothingLost<Unusable<typeof was35.generationOf, typeof now35.generationOf, 'generationOf'>>,
  NothingLost<Unusable<typeof was35.nameInPhase, typeof now35.nameInPhase, 'nameInPhase'>>,
  NothingLost<Unusable<typeof was35.splitPhase, typeof now35.splitPhase, 'splitPhase'>>,
]
export type { Replica as Replica36 } from 'registry/replicas'
export type Values36 = [
  NothingLost<Unusable<typeof was36.interchangeableLabel, typeof now36.interchangeableLabel, 'interchangeableLabel'>>,
  NothingLost<Unusable<typeof was36.readReplicas, typeof now36.readReplicas, 'readReplicas'>>,
  NothingLost<Unusable<typeof was36.withReplicas, typeof now36.withReplicas, 'withReplicas'>>,
]
export type Values37 = [
  NothingLost<Unusable<typeof was37.entryMeta, typeof now37.entryMeta, 'entryMeta'>>,
  NothingLost<Unusable<typeof was37.entryNotices, typeof now37.entryNotices, 'entryNotices'>>,
  NothingLost<Unusable<typeof was37.entryService, typeof now37.entryService, 'entryService'>>,
  NothingLost<Unusable<typeof was37.floatingMeta, typeof now37.floatingMeta, 'floatingMeta'>>,
  NothingLost<Unusable<typeof was37.floatingService, typeof now37.floatingService, 'floatingService'>>,
  NothingLost<Unusable<typeof was37.isOwnService, typeof now37.isOwnService, 'isOwnService'>>,
  NothingLost<Unusable<typeof was37.proxyContainer, typeof now37.proxyContainer, 'proxyContainer'>>,
  NothingLost<Unusable<typeof was37.siteCheckKey, typeof now37.siteCheckKey, 'siteCheckKey'>>,
  NothingLost<Unusable<typeof was37.siteName, typeof now37.siteName, 'siteName'>>,
  NothingLost<Unusable<typeof was37.siteUrls, typeof now37.siteUrls, 'siteUrls'>>,
  NothingLost<Unusable<typeof was37.sitesInTags, typeof now37.sitesInTags, 'sitesInTags'>>,
]
export type Values38 = [
  NothingLost<Unusable<typeof was38.nameservers, typeof now38.nameservers, 'nameservers'>>,
  NothingLost<Unusable<typeof was38.relayOf, typeof now38.relayOf, 'relayOf'>>,
]
export type {
  ContainerUsage as ContainerUsage39,
  DiskShortage as DiskShortage39,
  DiskUsage as DiskUsage39,
  HostResources as HostResources39,
  Reading as Reading39,
  ResourceSample as ResourceSample39,
  Usage as Usage39,
  UsageHistory as UsageHistory39,
  UsageKind as UsageKind39,
  VolumeUsage as VolumeUsage39,
} from 'registry/resources'
export type Values39 = [
  NothingLost<Unusable<typeof was39.fillingHours, typeof now39.fillingHours, 'fillingHours'>>,
  NothingLost<Unusable<typeof was39.freeSpaceMin, typeof now39.freeSpaceMin, 'freeSpaceMin'>>,
  NothingLost<Unusable<typeof was39.guardingService, typeof now39.guardingService, 'guardingService'>>,
  NothingLost<Unusable<typeof was39.historyMinutes, typeof now39.historyMinutes, 'historyMinutes'>>,
  NothingLost<Unusable<typeof was39.resourceNotices, typeof now39.resourceNotices, 'resourceNotices'>>,
  NothingLost<Unusable<typeof was39.sampleLease, typeof now39.sampleLease, 'sampleLease'>>,
  NothingLost<Unusable<typeof was39.sampleLimits, typeof now39.sampleLimits, 'sampleLimits'>>,
  NothingLost<Unusable<typeof was39.usageKinds, typeof now39.usageKinds, 'usageKinds'>>,
]
export type Values40 = [
  NothingLost<Unusable<typeof was40.bareUrl, typeof now40.bareUrl, 'bareUrl'>>,
  NothingLost<Unusable<typeof was40.hiddenValue, typeof now40.hiddenValue, 'hiddenValue'>>,
  NothingLost<Unusable<typeof was40.isSecretName, typeof now40.isSecretName, 'isSecretName'>>,
  NothingLost<Unusable<typeof was40.looksSecret, typeof now40.looksSecret, 'looksSecret'>>,
  NothingLost<Unusable<typeof was40.shownCause, typeof now40.shownCause, 'shownCause'>>,
  NothingLost<Unusable<typeof was40.shownFields, typeof now40.shownFields, 'shownFields'>>,
  NothingLost<Unusable<typeof was40.shownTag, typeof now40.shownTag, 'shownTag'>>,
  NothingLost<Unusable<typeof was40.shownText, typeof now40.shownText, 'shownText'>>,
  NothingLost<Unusable<typeof was40.shownUrl, typeof now40.shownUrl, 'shownUrl'>>,
  NothingLost<Unusable<typeof was40.withoutEchoes, typeof now40.withoutEchoes, 'withoutEchoes'>>,
  NothingLost<Unusable<typeof was40.withoutSecrets, typeof now40.withoutSecrets, 'withoutSecrets'>>,
  NothingLost<
    Unusable<typeof was40.withoutTerminalSequences, typeof now40.withoutTerminalSequences, 'withoutTerminalSequences'>
  >,
  NothingLost<Unusable<typeof was40.withoutUrlSecrets, typeof now40.withoutUrlSecrets, 'withoutUrlSecrets'>>,
]
export type {
  AddressClaim as AddressClaim41,
  HostNetworks as HostNetworks41,
  NetworkEndpoint as NetworkEndpoint41,
  NetworkOverview as NetworkOverview41,
  NetworkPart as NetworkPart41,
} from 'registry/spanning-networks'
export type Values41 = [
  NothingLost<Unusable<typeof was41.claimKey, typeof now41.claimKey, 'claimKey'>>,
  NothingLost<Unusable<typeof was41.clientAlias, typeof now41.clientAlias, 'clientAlias'>>,
  NothingLost<Unusable<typeof was41.endpointLine, typeof now41.endpointLine, 'endpointLine'>>,
  NothingLost<Unusable<typeof was41.nameserversLabel, typeof now41.nameserversLabel, 'nameserversLabel'>>,
  NothingLost<Unusable<typeof was41.networkOverviews, typeof now41.networkOverviews, 'networkOverviews'>>,
  NothingLost<Unusable<typeof was41.networksMeta, typeof now41.networksMeta, 'networksMeta'>>,
  NothingLost<Unusable<typeof was41.parseEndpoints, typeof now41.parseEndpoints, 'parseEndpoints'>>,
  NothingLost<Unusable<typeof was41.partLabels, typeof now41.partLabels, 'partLabels'>>,
  NothingLost<Unusable<typeof was41.readEndpoints, typeof now41.readEndpoints, 'readEndpoints'>>,
  NothingLost<Unusable<typeof was41.readNetworks, typeof now41.readNetworks, 'readNetworks'>>,
  NothingLost<Unusable<typeof was41.replicaSuffix, typeof now41.replicaSuffix, 'replicaSuffix'>>,
  NothingLost<Unusable<typeof was41.routeKey, typeof now41.routeKey, 'routeKey'>>,
  NothingLost<Unusable<typeof was41.sliceBits, typeof now41.sliceBits, 'sliceBits'>>,
  NothingLost<Unusable<typeof was41.subnetBits, typeof now41.subnetBits, 'subnetBits'>>,
  NothingLost<Unusable<typeof was41.withEndpoints, typeof now41.withEndpoints, 'withEndpoints'>>,
  NothingLost<Unusable<typeof was41.withoutRouted, typeof now41.withoutRouted, 'withoutRouted'>>,
]
export type { Subnet as Subnet42 } from 'registry/subnet'
export type Values42 = [
  NothingLost<Unusable<typeof was42.addressIn, typeof now42.addressIn, 'addressIn'>>,
  NothingLost<Unusable<typeof was42.contains, typeof now42.contains, 'contains'>>,
  NothingLost<Unusable<typeof was42.divided, typeof now42.divided, 'divided'>>,
  NothingLost<Unusable<typeof was42.freeSubnet, typeof now42.freeSubnet, 'freeSubnet'>>,
  NothingLost<Unusable<typeof was42.isHostSubnet, typeof now42.isHostSubnet, 'isHostSubnet'>>,
  NothingLost<Unusable<typeof was42.overlaps, typeof now42.overlaps, 'overlaps'>>,
  NothingLost<Unusable<typeof was42.parseSubnet, typeof now42.parseSubnet, 'parseSubnet'>>,
  NothingLost<Unusable<typeof was42.pool, typeof now42.pool, 'pool'>>,
  NothingLost<Unusable<typeof was42.subnetText, typeof now42.subnetText, 'subnetText'>>,
  NothingLost<Unusable<typeof was42.widened, typeof now42.widened, 'widened'>>,
]
export type { Typed as Typed43 } from 'registry/typed-values'
export type Values43 = [
  NothingLost<Unusable<typeof was43.dnsServer, typeof now43.dnsServer, 'dnsServer'>>,
  NothingLost<Unusable<typeof was43.hostIn, typeof now43.hostIn, 'hostIn'>>,
  NothingLost<Unusable<typeof was43.hostMistake, typeof now43.hostMistake, 'hostMistake'>>,
  NothingLost<Unusable<typeof was43.isHost, typeof now43.isHost, 'isHost'>>,
  NothingLost<Unusable<typeof was43.isHttpUrl, typeof now43.isHttpUrl, 'isHttpUrl'>>,
  NothingLost<Unusable<typeof was43.typedDuration, typeof now43.typedDuration, 'typedDuration'>>,
  NothingLost<Unusable<typeof was43.typedHost, typeof now43.typedHost, 'typedHost'>>,
  NothingLost<Unusable<typeof was43.typedText, typeof now43.typedText, 'typedText'>>,
  NothingLost<Unusable<typeof was43.typedTruth, typeof now43.typedTruth, 'typedTruth'>>,
]
export type Values44 = [
  NothingLost<Unusable<typeof was44.isStandardOutput, typeof now44.isStandardOutput, 'isStandardOutput'>>,
  NothingLost<Unusable<typeof was44.removeUserFile, typeof now44.removeUserFile, 'removeUserFile'>>,
  NothingLost<Unusable<typeof was44.writeUserFile, typeof now44.writeUserFile, 'writeUserFile'>>,
]
export type Values45 = [
  NothingLost<Unusable<typeof was45.consulVersion, typeof now45.consulVersion, 'consulVersion'>>,
  NothingLost<Unusable<typeof was45.rollcallVersion, typeof now45.rollcallVersion, 'rollcallVersion'>>,
]
