/** Made by record.ts: everything that can be imported from the packages of this release. */

import type * as now28 from 'registry/abandoned-hosts'
import type * as now29 from 'registry/application-digest'
import type * as now30 from 'registry/backup-reports'
import type * as now1 from 'registry/client'
import type * as now2 from 'registry/connect'
import type * as now3 from 'registry/connection'
import type * as now4 from 'registry/container-logs'
import type * as now5 from 'registry/container-marks'
import type * as now6 from 'registry/container-reports'
import type * as now7 from 'registry/data-paths'
import type * as now8 from 'registry/deployments'
import type * as now9 from 'registry/dns-codec'
import type * as now10 from 'registry/dns-framing'
import type * as now11 from 'registry/dns-message'
import type * as now12 from 'registry/duration'
import type * as now38 from 'registry/entry-point'
import type * as now13 from 'registry/go-time'
import type * as now14 from 'registry/ip'
import type * as now15 from 'registry/json-text'
import type * as now16 from 'registry/meta-text'
import type * as now17 from 'registry/model'
import type * as now34 from 'registry/nearest-word'
import type * as now18 from 'registry/network-paths'
import type * as now19 from 'registry/network-peers'
import type * as now20 from 'registry/notice-debouncer'
import type * as now21 from 'registry/notices'
import type * as now42 from 'registry/notify-settings'
import type * as now22 from 'registry/one-line'
import type * as now31 from 'registry/overview'
import type * as now32 from 'registry/overview-text'
import type * as now33 from 'registry/ownership'
import type * as now23 from 'registry/pattern'
import type * as now26 from 'registry/problem-text'
import type * as now24 from 'registry/project-words'
import type * as now25 from 'registry/projects'
import type * as now27 from 'registry/reconciler'
import type * as now35 from 'registry/replaced-containers'
import type * as now36 from 'registry/replacements'
import type * as now37 from 'registry/replicas'
import type * as now39 from 'registry/resolv-conf'
import type * as now40 from 'registry/resources'
import type * as now41 from 'registry/scheduled-jobs'
import type * as now43 from 'registry/secrets'
import type * as now44 from 'registry/spanning-networks'
import type * as now45 from 'registry/subnet'
import type * as now46 from 'registry/tar'
import type * as now47 from 'registry/typed-values'
import type * as now48 from 'registry/user-file'
import type * as now49 from 'registry/versions'
import type * as now0 from '../library.ts'
import type { Lost, NothingLost, Unusable } from '../signatures.ts'
import type * as was28 from './declarations/registry/src/api/abandoned-hosts.js'
import type * as was29 from './declarations/registry/src/api/application-digest.js'
import type * as was30 from './declarations/registry/src/api/backup-reports.js'
import type * as was5 from './declarations/registry/src/api/container-meta.js'
import type * as was6 from './declarations/registry/src/api/container-reports.js'
import type * as was7 from './declarations/registry/src/api/data-paths.js'
import type * as was8 from './declarations/registry/src/api/deployments.js'
import type * as was38 from './declarations/registry/src/api/entry-point.js'
import type * as was16 from './declarations/registry/src/api/meta-text.js'
import type * as was18 from './declarations/registry/src/api/network-paths.js'
import type * as was19 from './declarations/registry/src/api/network-peers.js'
import type * as was20 from './declarations/registry/src/api/notice-debouncer.js'
import type * as was21 from './declarations/registry/src/api/notices.js'
import type * as was31 from './declarations/registry/src/api/overview.js'
import type * as was32 from './declarations/registry/src/api/overview-text.js'
import type * as was33 from './declarations/registry/src/api/ownership.js'
import type * as was4 from './declarations/registry/src/api/plugin/container-logs.js'
import type * as was42 from './declarations/registry/src/api/plugin/notify-settings.js'
import type * as was41 from './declarations/registry/src/api/plugin/scheduled-jobs.js'
import type * as was26 from './declarations/registry/src/api/problem-text.js'
import type * as was24 from './declarations/registry/src/api/project-text.js'
import type * as was25 from './declarations/registry/src/api/projects.js'
import type * as was35 from './declarations/registry/src/api/replaced-containers.js'
import type * as was36 from './declarations/registry/src/api/replacements.js'
import type * as was37 from './declarations/registry/src/api/replicas.js'
import type * as was40 from './declarations/registry/src/api/resources.js'
import type * as was43 from './declarations/registry/src/api/secrets.js'
import type * as was44 from './declarations/registry/src/api/spanning-networks.js'
import type * as was49 from './declarations/registry/src/api/versions.js'
import type * as was1 from './declarations/registry/src/client/client.js'
import type * as was3 from './declarations/registry/src/client/node/agent-connection.js'
import type * as was2 from './declarations/registry/src/client/node/connect.js'
import type * as was48 from './declarations/registry/src/client/node/user-file.js'
import type * as was9 from './declarations/registry/src/formats/dns/codec.js'
import type * as was10 from './declarations/registry/src/formats/dns/connection.js'
import type * as was11 from './declarations/registry/src/formats/dns/message.js'
import type * as was39 from './declarations/registry/src/formats/dns/resolv-conf.js'
import type * as was12 from './declarations/registry/src/formats/duration.js'
import type * as was13 from './declarations/registry/src/formats/go-time.js'
import type * as was15 from './declarations/registry/src/formats/json-text.js'
import type * as was23 from './declarations/registry/src/formats/pattern.js'
import type * as was46 from './declarations/registry/src/formats/tar.js'
import type * as was47 from './declarations/registry/src/formats/typed-values.js'
import type * as was14 from './declarations/registry/src/lib/ip.js'
import type * as was34 from './declarations/registry/src/lib/nearest-word.js'
import type * as was22 from './declarations/registry/src/lib/one-line.js'
import type * as was27 from './declarations/registry/src/lib/reconciler.js'
import type * as was45 from './declarations/registry/src/lib/subnet.js'
import type * as was17 from './declarations/registry/src/model.js'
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
export type { LogEntry as LogEntry4, LogMessage as LogMessage4, LogSource as LogSource4 } from 'registry/container-logs'
export type Values4 = [
  NothingLost<Unusable<typeof was4.logLinesMax, typeof now4.logLinesMax, 'logLinesMax'>>,
  NothingLost<Unusable<typeof was4.logStreamMeta, typeof now4.logStreamMeta, 'logStreamMeta'>>,
  NothingLost<Unusable<typeof was4.logStreamPath, typeof now4.logStreamPath, 'logStreamPath'>>,
]
export type { NamingScheme as NamingScheme5 } from 'registry/container-marks'
export type Values5 = [
  NothingLost<Unusable<typeof was5.containerMarks, typeof now5.containerMarks, 'containerMarks'>>,
  NothingLost<Unusable<typeof was5.containerNotices, typeof now5.containerNotices, 'containerNotices'>>,
  NothingLost<Unusable<typeof was5.containerPhase, typeof now5.containerPhase, 'containerPhase'>>,
  NothingLost<Unusable<typeof was5.defaultCheckId, typeof now5.defaultCheckId, 'defaultCheckId'>>,
  NothingLost<Unusable<typeof was5.dockerCheckHours, typeof now5.dockerCheckHours, 'dockerCheckHours'>>,
  NothingLost<Unusable<typeof was5.dockerCheckId, typeof now5.dockerCheckId, 'dockerCheckId'>>,
  NothingLost<Unusable<typeof was5.drainingOutput, typeof now5.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was5.isNamingScheme, typeof now5.isNamingScheme, 'isNamingScheme'>>,
  NothingLost<Unusable<typeof was5.isStarting, typeof now5.isStarting, 'isStarting'>>,
  NothingLost<Unusable<typeof was5.isUnconfirmed, typeof now5.isUnconfirmed, 'isUnconfirmed'>>,
  NothingLost<Unusable<typeof was5.markOf, typeof now5.markOf, 'markOf'>>,
  NothingLost<Unusable<typeof was5.namingSchemes, typeof now5.namingSchemes, 'namingSchemes'>>,
  NothingLost<Unusable<typeof was5.notAnsweredYetOutput, typeof now5.notAnsweredYetOutput, 'notAnsweredYetOutput'>>,
  NothingLost<Unusable<typeof was5.startedCause, typeof now5.startedCause, 'startedCause'>>,
  NothingLost<Unusable<typeof was5.startingOutput, typeof now5.startingOutput, 'startingOutput'>>,
  NothingLost<Unusable<typeof was5.unconfirmedOutput, typeof now5.unconfirmedOutput, 'unconfirmedOutput'>>,
]
export type {
  ContainerReport as ContainerReport6,
  Dependency as Dependency6,
  Mount as Mount6,
  ReportedContainer as ReportedContainer6,
} from 'registry/container-reports'
export type Values6 = [
  NothingLost<Unusable<typeof was6.catalogSpelling, typeof now6.catalogSpelling, 'catalogSpelling'>>,
  NothingLost<Unusable<typeof was6.containerEnds, typeof now6.containerEnds, 'containerEnds'>>,
  NothingLost<Unusable<typeof was6.containerHealths, typeof now6.containerHealths, 'containerHealths'>>,
  NothingLost<Unusable<typeof was6.containerPhases, typeof now6.containerPhases, 'containerPhases'>>,
  NothingLost<Unusable<typeof was6.containerStates, typeof now6.containerStates, 'containerStates'>>,
  NothingLost<Unusable<typeof was6.dataPerHostLabel, typeof now6.dataPerHostLabel, 'dataPerHostLabel'>>,
  NothingLost<Unusable<typeof was6.dependencyKinds, typeof now6.dependencyKinds, 'dependencyKinds'>>,
  NothingLost<Unusable<typeof was6.failedLookupNotice, typeof now6.failedLookupNotice, 'failedLookupNotice'>>,
  NothingLost<Unusable<typeof was6.hasJobLabel, typeof now6.hasJobLabel, 'hasJobLabel'>>,
  NothingLost<Unusable<typeof was6.isSiteUrl, typeof now6.isSiteUrl, 'isSiteUrl'>>,
  NothingLost<Unusable<typeof was6.qualifiedName, typeof now6.qualifiedName, 'qualifiedName'>>,
  NothingLost<Unusable<typeof was6.reportLease, typeof now6.reportLease, 'reportLease'>>,
  NothingLost<Unusable<typeof was6.reportLimits, typeof now6.reportLimits, 'reportLimits'>>,
  NothingLost<Unusable<typeof was6.scheduleLabel, typeof now6.scheduleLabel, 'scheduleLabel'>>,
]
export type Values7 = [NothingLost<Unusable<typeof was7.isNeverData, typeof now7.isNeverData, 'isNeverData'>>]
export type {
  DeploymentShape as DeploymentShape8,
  ImagePlacementShape as ImagePlacementShape8,
  ServiceChangeShape as ServiceChangeShape8,
} from 'registry/deployments'
export type Values8 = [
  NothingLost<Unusable<typeof was8.historyFormat, typeof now8.historyFormat, 'historyFormat'>>,
  NothingLost<Unusable<typeof was8.historyLength, typeof now8.historyLength, 'historyLength'>>,
  NothingLost<Unusable<typeof was8.historyPrefix, typeof now8.historyPrefix, 'historyPrefix'>>,
  NothingLost<Unusable<typeof was8.hostsOfChange, typeof now8.hostsOfChange, 'hostsOfChange'>>,
  NothingLost<Unusable<typeof was8.imagesOf, typeof now8.imagesOf, 'imagesOf'>>,
  NothingLost<Unusable<typeof was8.lockPrefix, typeof now8.lockPrefix, 'lockPrefix'>>,
  NothingLost<Unusable<typeof was8.parseDeployment, typeof now8.parseDeployment, 'parseDeployment'>>,
  NothingLost<Unusable<typeof was8.projectRecordsPrefix, typeof now8.projectRecordsPrefix, 'projectRecordsPrefix'>>,
  NothingLost<Unusable<typeof was8.shownReason, typeof now8.shownReason, 'shownReason'>>,
]
export type Values9 = [
  NothingLost<Unusable<typeof was9.clientSubnetCode, typeof now9.clientSubnetCode, 'clientSubnetCode'>>,
  NothingLost<Unusable<typeof was9.decode, typeof now9.decode, 'decode'>>,
  NothingLost<Unusable<typeof was9.decodeQuestions, typeof now9.decodeQuestions, 'decodeQuestions'>>,
  NothingLost<Unusable<typeof was9.encode, typeof now9.encode, 'encode'>>,
  NothingLost<Unusable<typeof was9.encodeWithin, typeof now9.encodeWithin, 'encodeWithin'>>,
  NothingLost<Unusable<typeof was9.isInternet, typeof now9.isInternet, 'isInternet'>>,
  NothingLost<Unusable<typeof was9.replySubnet, typeof now9.replySubnet, 'replySubnet'>>,
]
export type { Stream as Stream10 } from 'registry/dns-framing'
export type Values10 = [
  NothingLost<Unusable<typeof was10.Connection, typeof now10.Connection, 'Connection'>>,
  NothingLost<Unusable<typeof was10.framed, typeof now10.framed, 'framed'>>,
  NothingLost<Unusable<typeof was10.takeMessage, typeof now10.takeMessage, 'takeMessage'>>,
]
export type {
  Edns as Edns11,
  EdnsOption as EdnsOption11,
  Message as Message11,
  Name as Name11,
  Question as Question11,
  RecordData as RecordData11,
  RecursorQuery as RecursorQuery11,
  ResourceRecord as ResourceRecord11,
  Transport as Transport11,
} from 'registry/dns-message'
export type Values11 = [
  NothingLost<Unusable<typeof was11.classes, typeof now11.classes, 'classes'>>,
  NothingLost<Unusable<typeof was11.headerLength, typeof now11.headerLength, 'headerLength'>>,
  NothingLost<Unusable<typeof was11.opcodes, typeof now11.opcodes, 'opcodes'>>,
  NothingLost<Unusable<typeof was11.ownQueryId, typeof now11.ownQueryId, 'ownQueryId'>>,
  NothingLost<Unusable<typeof was11.queryMessage, typeof now11.queryMessage, 'queryMessage'>>,
  NothingLost<Unusable<typeof was11.rcodes, typeof now11.rcodes, 'rcodes'>>,
  NothingLost<Unusable<typeof was11.record, typeof now11.record, 'record'>>,
  NothingLost<Unusable<typeof was11.types, typeof now11.types, 'types'>>,
]
export type Values12 = [
  NothingLost<Unusable<typeof was12.formatDuration, typeof now12.formatDuration, 'formatDuration'>>,
  NothingLost<Unusable<typeof was12.parseDuration, typeof now12.parseDuration, 'parseDuration'>>,
]
export type Values13 = [
  NothingLost<Unusable<typeof was13.goTimeString, typeof now13.goTimeString, 'goTimeString'>>,
  NothingLost<Unusable<typeof was13.parseRfc3339, typeof now13.parseRfc3339, 'parseRfc3339'>>,
  NothingLost<Unusable<typeof was13.rfc3339Time, typeof now13.rfc3339Time, 'rfc3339Time'>>,
]
export type Values14 = [
  NothingLost<Unusable<typeof was14.canonicalIp, typeof now14.canonicalIp, 'canonicalIp'>>,
  NothingLost<Unusable<typeof was14.formatIp, typeof now14.formatIp, 'formatIp'>>,
  NothingLost<Unusable<typeof was14.isLoopback, typeof now14.isLoopback, 'isLoopback'>>,
  NothingLost<Unusable<typeof was14.isPublicAddress, typeof now14.isPublicAddress, 'isPublicAddress'>>,
  NothingLost<Unusable<typeof was14.isWildcard, typeof now14.isWildcard, 'isWildcard'>>,
  NothingLost<Unusable<typeof was14.parseIp, typeof now14.parseIp, 'parseIp'>>,
  NothingLost<Unusable<typeof was14.parseIpv4, typeof now14.parseIpv4, 'parseIpv4'>>,
]
export type Values15 = [
  NothingLost<Unusable<typeof was15.duplicateNames, typeof now15.duplicateNames, 'duplicateNames'>>,
  NothingLost<Unusable<typeof was15.parseJsonText, typeof now15.parseJsonText, 'parseJsonText'>>,
  NothingLost<Unusable<typeof was15.quoteError, typeof now15.quoteError, 'quoteError'>>,
]
export type { Meta as Meta16 } from 'registry/meta-text'
export type Values16 = [
  NothingLost<Unusable<typeof was16.metaCapacity, typeof now16.metaCapacity, 'metaCapacity'>>,
  NothingLost<Unusable<typeof was16.textAsMeta, typeof now16.textAsMeta, 'textAsMeta'>>,
  NothingLost<Unusable<typeof was16.textInMeta, typeof now16.textInMeta, 'textInMeta'>>,
]
export type {
  Address as Address17,
  AutopilotConfiguration as AutopilotConfiguration17,
  Base64 as Base6417,
  Check as Check17,
  CheckId as CheckId17,
  CheckResult as CheckResult17,
  CheckStatus as CheckStatus17,
  ClusterEvent as ClusterEvent17,
  ClusterEventKind as ClusterEventKind17,
  ConfigEntry as ConfigEntry17,
  ConfigEntryDefinition as ConfigEntryDefinition17,
  Coordinate as Coordinate17,
  Index as Index17,
  Instance as Instance17,
  KvPair as KvPair17,
  Member as Member17,
  MemberStatus as MemberStatus17,
  Millis as Millis17,
  NamedPort as NamedPort17,
  Node as Node17,
  NodeCoordinate as NodeCoordinate17,
  NodeDefinition as NodeDefinition17,
  NodeId as NodeId17,
  NodeName as NodeName17,
  PreparedQuery as PreparedQuery17,
  PreparedQueryDefinition as PreparedQueryDefinition17,
  PreparedQueryService as PreparedQueryService17,
  RaftIndexes as RaftIndexes17,
  Service as Service17,
  ServiceAddress as ServiceAddress17,
  ServiceDefinition as ServiceDefinition17,
  ServiceId as ServiceId17,
  ServiceName as ServiceName17,
  Session as Session17,
  SessionBehavior as SessionBehavior17,
  SessionDefinition as SessionDefinition17,
  SessionId as SessionId17,
  Stamps as Stamps17,
  Term as Term17,
  UserEvent as UserEvent17,
  Weights as Weights17,
} from 'registry/model'
export type Values17 = [
  NothingLost<Unusable<typeof was17.autopilotDefault, typeof now17.autopilotDefault, 'autopilotDefault'>>,
  NothingLost<Unusable<typeof was17.clusterEventKinds, typeof now17.clusterEventKinds, 'clusterEventKinds'>>,
  NothingLost<Unusable<typeof was17.consulServiceId, typeof now17.consulServiceId, 'consulServiceId'>>,
  NothingLost<Unusable<typeof was17.drainingOutput, typeof now17.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was17.isLive, typeof now17.isLive, 'isLive'>>,
  NothingLost<Unusable<typeof was17.isReadReplica, typeof now17.isReadReplica, 'isReadReplica'>>,
  NothingLost<Unusable<typeof was17.noBuildDate, typeof now17.noBuildDate, 'noBuildDate'>>,
  NothingLost<Unusable<typeof was17.nodeMaintenanceId, typeof now17.nodeMaintenanceId, 'nodeMaintenanceId'>>,
  NothingLost<
    Unusable<typeof was17.privateNetworkService, typeof now17.privateNetworkService, 'privateNetworkService'>
  >,
  NothingLost<Unusable<typeof was17.privateNetworkTag, typeof now17.privateNetworkTag, 'privateNetworkTag'>>,
  NothingLost<Unusable<typeof was17.serfHealthId, typeof now17.serfHealthId, 'serfHealthId'>>,
  NothingLost<
    Unusable<typeof was17.serviceMaintenancePrefix, typeof now17.serviceMaintenancePrefix, 'serviceMaintenancePrefix'>
  >,
  NothingLost<Unusable<typeof was17.versionMetaKey, typeof now17.versionMetaKey, 'versionMetaKey'>>,
]
export type {
  DeviceActivity as DeviceActivity18,
  NetworkPath as NetworkPath18,
  PathReport as PathReport18,
} from 'registry/network-paths'
export type Values18 = [
  NothingLost<Unusable<typeof was18.pathReportAsMeta, typeof now18.pathReportAsMeta, 'pathReportAsMeta'>>,
  NothingLost<Unusable<typeof was18.pathText, typeof now18.pathText, 'pathText'>>,
  NothingLost<Unusable<typeof was18.readPathReport, typeof now18.readPathReport, 'readPathReport'>>,
]
export type {
  DeviceRequest as DeviceRequest19,
  DeviceShape as DeviceShape19,
  FirstPeersShape as FirstPeersShape19,
  NetworkPeersShape as NetworkPeersShape19,
  TunnelHostRequest as TunnelHostRequest19,
  TunnelHostShape as TunnelHostShape19,
} from 'registry/network-peers'
export type Values19 = [
  NothingLost<Unusable<typeof was19.defaultTunnelPort, typeof now19.defaultTunnelPort, 'defaultTunnelPort'>>,
  NothingLost<Unusable<typeof was19.deviceRange, typeof now19.deviceRange, 'deviceRange'>>,
  NothingLost<Unusable<typeof was19.isOutsideEndpoint, typeof now19.isOutsideEndpoint, 'isOutsideEndpoint'>>,
  NothingLost<Unusable<typeof was19.isPort, typeof now19.isPort, 'isPort'>>,
  NothingLost<Unusable<typeof was19.isSubnetText, typeof now19.isSubnetText, 'isSubnetText'>>,
  NothingLost<Unusable<typeof was19.isWireGuardKey, typeof now19.isWireGuardKey, 'isWireGuardKey'>>,
  NothingLost<Unusable<typeof was19.networkRange, typeof now19.networkRange, 'networkRange'>>,
  NothingLost<Unusable<typeof was19.parseEndpoint, typeof now19.parseEndpoint, 'parseEndpoint'>>,
  NothingLost<Unusable<typeof was19.tunnelAddressOf, typeof now19.tunnelAddressOf, 'tunnelAddressOf'>>,
  NothingLost<Unusable<typeof was19.tunnelMtu, typeof now19.tunnelMtu, 'tunnelMtu'>>,
]
export type { Condition as Condition20 } from 'registry/notice-debouncer'
export type Values20 = [
  NothingLost<Unusable<typeof was20.NoticeDebouncer, typeof now20.NoticeDebouncer, 'NoticeDebouncer'>>,
]
export type { Notice as Notice21 } from 'registry/notices'
export type Values21 = [
  NothingLost<Unusable<typeof was21.boundedNotices, typeof now21.boundedNotices, 'boundedNotices'>>,
  NothingLost<Unusable<typeof was21.missingKeysKind, typeof now21.missingKeysKind, 'missingKeysKind'>>,
  NothingLost<Unusable<typeof was21.noticeFactsMax, typeof now21.noticeFactsMax, 'noticeFactsMax'>>,
  NothingLost<Unusable<typeof was21.noticeLease, typeof now21.noticeLease, 'noticeLease'>>,
  NothingLost<Unusable<typeof was21.noticeTextMax, typeof now21.noticeTextMax, 'noticeTextMax'>>,
  NothingLost<Unusable<typeof was21.noticesMax, typeof now21.noticesMax, 'noticesMax'>>,
  NothingLost<Unusable<typeof was21.publicApiKind, typeof now21.publicApiKind, 'publicApiKind'>>,
  NothingLost<Unusable<typeof was21.publicDatabaseKind, typeof now21.publicDatabaseKind, 'publicDatabaseKind'>>,
]
export type Values22 = [
  NothingLost<Unusable<typeof was22.fieldText, typeof now22.fieldText, 'fieldText'>>,
  NothingLost<Unusable<typeof was22.linesOf, typeof now22.linesOf, 'linesOf'>>,
  NothingLost<Unusable<typeof was22.oneLine, typeof now22.oneLine, 'oneLine'>>,
  NothingLost<Unusable<typeof was22.withEscapedControls, typeof now22.withEscapedControls, 'withEscapedControls'>>,
]
export type { Captures as Captures23, Effort as Effort23, Pattern as Pattern23 } from 'registry/pattern'
export type Values23 = [
  NothingLost<Unusable<typeof was23.BadPattern, typeof now23.BadPattern, 'BadPattern'>>,
  NothingLost<Unusable<typeof was23.PatternTooCostly, typeof now23.PatternTooCostly, 'PatternTooCostly'>>,
  NothingLost<Unusable<typeof was23.compileCaptures, typeof now23.compileCaptures, 'compileCaptures'>>,
  NothingLost<Unusable<typeof was23.compilePattern, typeof now23.compilePattern, 'compilePattern'>>,
  NothingLost<Unusable<typeof was23.effortMax, typeof now23.effortMax, 'effortMax'>>,
]
export type { ProjectOverview as ProjectOverview24 } from 'registry/project-words'
export type Values24 = [
  NothingLost<Unusable<typeof was24.destinationLines, typeof now24.destinationLines, 'destinationLines'>>,
  NothingLost<Unusable<typeof was24.nameFaultTexts, typeof now24.nameFaultTexts, 'nameFaultTexts'>>,
  NothingLost<Unusable<typeof was24.oneOffServiceOf, typeof now24.oneOffServiceOf, 'oneOffServiceOf'>>,
  NothingLost<Unusable<typeof was24.placeText, typeof now24.placeText, 'placeText'>>,
  NothingLost<Unusable<typeof was24.projectOverviews, typeof now24.projectOverviews, 'projectOverviews'>>,
  NothingLost<Unusable<typeof was24.serviceOf, typeof now24.serviceOf, 'serviceOf'>>,
  NothingLost<Unusable<typeof was24.setupNotes, typeof now24.setupNotes, 'setupNotes'>>,
]
export type {
  Destination as Destination25,
  HostProjects as HostProjects25,
  NameFault as NameFault25,
  ProjectContainer as ProjectContainer25,
  ProjectNetwork as ProjectNetwork25,
} from 'registry/projects'
export type Values25 = [
  NothingLost<Unusable<typeof was25.addressInNetwork, typeof now25.addressInNetwork, 'addressInNetwork'>>,
  NothingLost<Unusable<typeof was25.connectingNetworks, typeof now25.connectingNetworks, 'connectingNetworks'>>,
  NothingLost<Unusable<typeof was25.destinationsOf, typeof now25.destinationsOf, 'destinationsOf'>>,
  NothingLost<Unusable<typeof was25.isProjectName, typeof now25.isProjectName, 'isProjectName'>>,
  NothingLost<Unusable<typeof was25.mayTalk, typeof now25.mayTalk, 'mayTalk'>>,
  NothingLost<Unusable<typeof was25.namesInNetwork, typeof now25.namesInNetwork, 'namesInNetwork'>>,
  NothingLost<Unusable<typeof was25.projectMeta, typeof now25.projectMeta, 'projectMeta'>>,
  NothingLost<Unusable<typeof was25.publishedName, typeof now25.publishedName, 'publishedName'>>,
  NothingLost<Unusable<typeof was25.readProjects, typeof now25.readProjects, 'readProjects'>>,
]
export type Values26 = [NothingLost<Unusable<typeof was26.problemText, typeof now26.problemText, 'problemText'>>]
export type { ReconcilerOptions as ReconcilerOptions27 } from 'registry/reconciler'
export type Values27 = [NothingLost<Unusable<typeof was27.Reconciler, typeof now27.Reconciler, 'Reconciler'>>]
export type Values28 = [
  NothingLost<Unusable<typeof was28.abandonedCheckId, typeof now28.abandonedCheckId, 'abandonedCheckId'>>,
  NothingLost<Unusable<typeof was28.abandonedPrefix, typeof now28.abandonedPrefix, 'abandonedPrefix'>>,
  NothingLost<Unusable<typeof was28.abandonedText, typeof now28.abandonedText, 'abandonedText'>>,
]
export type Values29 = [
  NothingLost<Unusable<typeof was29.applicationDigest, typeof now29.applicationDigest, 'applicationDigest'>>,
  NothingLost<Unusable<typeof was29.isComposeApplication, typeof now29.isComposeApplication, 'isComposeApplication'>>,
]
export type { BackupNotice as BackupNotice30, BackupReport as BackupReport30 } from 'registry/backup-reports'
export type Values30 = [
  NothingLost<Unusable<typeof was30.ageText, typeof now30.ageText, 'ageText'>>,
  NothingLost<Unusable<typeof was30.backupMeta, typeof now30.backupMeta, 'backupMeta'>>,
  NothingLost<Unusable<typeof was30.currentReports, typeof now30.currentReports, 'currentReports'>>,
  NothingLost<Unusable<typeof was30.newestBackupTime, typeof now30.newestBackupTime, 'newestBackupTime'>>,
  NothingLost<Unusable<typeof was30.overdueAt, typeof now30.overdueAt, 'overdueAt'>>,
  NothingLost<Unusable<typeof was30.readBackupReports, typeof now30.readBackupReports, 'readBackupReports'>>,
  NothingLost<Unusable<typeof was30.recoveryService, typeof now30.recoveryService, 'recoveryService'>>,
]
export type {
  Answer as Answer31,
  HostLossShape as HostLossShape31,
  LossEffect as LossEffect31,
  OverviewShape as OverviewShape31,
  RecoveryPromise as RecoveryPromise31,
  ServiceBackupShape as ServiceBackupShape31,
  SiteShape as SiteShape31,
  TakeoverShape as TakeoverShape31,
} from 'registry/overview'
export type Values31 = [
  NothingLost<Unusable<typeof was31.approximateTime, typeof now31.approximateTime, 'approximateTime'>>,
  NothingLost<Unusable<typeof was31.backupsAnswer, typeof now31.backupsAnswer, 'backupsAnswer'>>,
  NothingLost<Unusable<typeof was31.lossAnswer, typeof now31.lossAnswer, 'lossAnswer'>>,
  NothingLost<Unusable<typeof was31.otherProjectCaveats, typeof now31.otherProjectCaveats, 'otherProjectCaveats'>>,
  NothingLost<Unusable<typeof was31.projectOverview, typeof now31.projectOverview, 'projectOverview'>>,
  NothingLost<Unusable<typeof was31.recoveryPromise, typeof now31.recoveryPromise, 'recoveryPromise'>>,
  NothingLost<Unusable<typeof was31.shownLosses, typeof now31.shownLosses, 'shownLosses'>>,
  NothingLost<Unusable<typeof was31.sitesAnswer, typeof now31.sitesAnswer, 'sitesAnswer'>>,
  NothingLost<Unusable<typeof was31.survivalAdvice, typeof now31.survivalAdvice, 'survivalAdvice'>>,
  NothingLost<Unusable<typeof was31.survivalAnswer, typeof now31.survivalAnswer, 'survivalAnswer'>>,
  NothingLost<Unusable<typeof was31.survivalCaveats, typeof now31.survivalCaveats, 'survivalCaveats'>>,
  NothingLost<Unusable<typeof was31.worstFirst, typeof now31.worstFirst, 'worstFirst'>>,
]
export type Values32 = [NothingLost<Unusable<typeof was32.overviewLines, typeof now32.overviewLines, 'overviewLines'>>]
export type { Ownership as Ownership33, Takeover as Takeover33 } from 'registry/ownership'
export type Values33 = [
  NothingLost<Unusable<typeof was33.dataUnit, typeof now33.dataUnit, 'dataUnit'>>,
  NothingLost<Unusable<typeof was33.fewHostsReason, typeof now33.fewHostsReason, 'fewHostsReason'>>,
  NothingLost<Unusable<typeof was33.lossText, typeof now33.lossText, 'lossText'>>,
  NothingLost<Unusable<typeof was33.ownershipFormat, typeof now33.ownershipFormat, 'ownershipFormat'>>,
  NothingLost<Unusable<typeof was33.ownershipKey, typeof now33.ownershipKey, 'ownershipKey'>>,
  NothingLost<Unusable<typeof was33.ownershipPrefix, typeof now33.ownershipPrefix, 'ownershipPrefix'>>,
  NothingLost<Unusable<typeof was33.ownershipText, typeof now33.ownershipText, 'ownershipText'>>,
  NothingLost<Unusable<typeof was33.parseOwnership, typeof now33.parseOwnership, 'parseOwnership'>>,
  NothingLost<Unusable<typeof was33.stoppedReason, typeof now33.stoppedReason, 'stoppedReason'>>,
  NothingLost<Unusable<typeof was33.takeoversMax, typeof now33.takeoversMax, 'takeoversMax'>>,
  NothingLost<Unusable<typeof was33.withSwappedHosts, typeof now33.withSwappedHosts, 'withSwappedHosts'>>,
]
export type Values34 = [NothingLost<Unusable<typeof was34.nearestWord, typeof now34.nearestWord, 'nearestWord'>>]
export type Values35 = [
  NothingLost<Unusable<typeof was35.replacedKey, typeof now35.replacedKey, 'replacedKey'>>,
  NothingLost<Unusable<typeof was35.replacedPrefix, typeof now35.replacedPrefix, 'replacedPrefix'>>,
  NothingLost<Unusable<typeof was35.replacedText, typeof now35.replacedText, 'replacedText'>>,
]
export type { Phase as Phase36 } from 'registry/replacements'
export type Values36 = [
  NothingLost<Unusable<typeof was36.generationLabel, typeof now36.generationLabel, 'generationLabel'>>,
  NothingLost<Unusable<typeof was36.generationOf, typeof now36.generationOf, 'generationOf'>>,
  NothingLost<Unusable<typeof was36.nameInPhase, typeof now36.nameInPhase, 'nameInPhase'>>,
  NothingLost<Unusable<typeof was36.splitPhase, typeof now36.splitPhase, 'splitPhase'>>,
]
export type { Replica as Replica37 } from 'registry/replicas'
export type Values37 = [
  NothingLost<Unusable<typeof was37.interchangeableLabel, typeof now37.interchangeableLabel, 'interchangeableLabel'>>,
  NothingLost<Unusable<typeof was37.readReplicas, typeof now37.readReplicas, 'readReplicas'>>,
  NothingLost<Unusable<typeof was37.withReplicas, typeof now37.withReplicas, 'withReplicas'>>,
]
export type Values38 = [
  NothingLost<Unusable<typeof was38.entryMeta, typeof now38.entryMeta, 'entryMeta'>>,
  NothingLost<Unusable<typeof was38.entryNotices, typeof now38.entryNotices, 'entryNotices'>>,
  NothingLost<Unusable<typeof was38.entryService, typeof now38.entryService, 'entryService'>>,
  NothingLost<Unusable<typeof was38.floatingMeta, typeof now38.floatingMeta, 'floatingMeta'>>,
  NothingLost<Unusable<typeof was38.floatingService, typeof now38.floatingService, 'floatingService'>>,
  NothingLost<Unusable<typeof was38.isOwnService, typeof now38.isOwnService, 'isOwnService'>>,
  NothingLost<Unusable<typeof was38.proxyContainer, typeof now38.proxyContainer, 'proxyContainer'>>,
  NothingLost<Unusable<typeof was38.siteCheckKey, typeof now38.siteCheckKey, 'siteCheckKey'>>,
  NothingLost<Unusable<typeof was38.siteName, typeof now38.siteName, 'siteName'>>,
  NothingLost<Unusable<typeof was38.siteUrls, typeof now38.siteUrls, 'siteUrls'>>,
  NothingLost<Unusable<typeof was38.sitesInTags, typeof now38.sitesInTags, 'sitesInTags'>>,
]
export type Values39 = [
  NothingLost<Unusable<typeof was39.nameservers, typeof now39.nameservers, 'nameservers'>>,
  NothingLost<Unusable<typeof was39.relayOf, typeof now39.relayOf, 'relayOf'>>,
]
export type {
  ContainerUsage as ContainerUsage40,
  DiskShortage as DiskShortage40,
  DiskUsage as DiskUsage40,
  HostResources as HostResources40,
  Reading as Reading40,
  ResourceSample as ResourceSample40,
  Usage as Usage40,
  UsageHistory as UsageHistory40,
  UsageKind as UsageKind40,
  VolumeUsage as VolumeUsage40,
} from 'registry/resources'
export type Values40 = [
  NothingLost<Unusable<typeof was40.fillingHours, typeof now40.fillingHours, 'fillingHours'>>,
  NothingLost<Unusable<typeof was40.freeSpaceMin, typeof now40.freeSpaceMin, 'freeSpaceMin'>>,
  NothingLost<Unusable<typeof was40.guardingService, typeof now40.guardingService, 'guardingService'>>,
  NothingLost<Unusable<typeof was40.historyMinutes, typeof now40.historyMinutes, 'historyMinutes'>>,
  NothingLost<Unusable<typeof was40.resourceNotices, typeof now40.resourceNotices, 'resourceNotices'>>,
  NothingLost<Unusable<typeof was40.sampleLease, typeof now40.sampleLease, 'sampleLease'>>,
  NothingLost<Unusable<typeof was40.sampleLimits, typeof now40.sampleLimits, 'sampleLimits'>>,
  NothingLost<Unusable<typeof was40.usageKinds, typeof now40.usageKinds, 'usageKinds'>>,
]
export type { JobName as JobName41, JobRun as JobRun41, JobState as JobState41 } from 'registry/scheduled-jobs'
export type Values41 = [
  NothingLost<Unusable<typeof was41.currentRun, typeof now41.currentRun, 'currentRun'>>,
  NothingLost<Unusable<typeof was41.isOverdue, typeof now41.isOverdue, 'isOverdue'>>,
  NothingLost<Unusable<typeof was41.isRunId, typeof now41.isRunId, 'isRunId'>>,
  NothingLost<Unusable<typeof was41.jobKey, typeof now41.jobKey, 'jobKey'>>,
  NothingLost<Unusable<typeof was41.jobNameIn, typeof now41.jobNameIn, 'jobNameIn'>>,
  NothingLost<Unusable<typeof was41.jobText, typeof now41.jobText, 'jobText'>>,
  NothingLost<Unusable<typeof was41.jobsPrefix, typeof now41.jobsPrefix, 'jobsPrefix'>>,
  NothingLost<Unusable<typeof was41.parseJob, typeof now41.parseJob, 'parseJob'>>,
]
export type {
  NotifyResult as NotifyResult42,
  NotifySettings as NotifySettings42,
  WebhookFormat as WebhookFormat42,
} from 'registry/notify-settings'
export type Values42 = [
  NothingLost<Unusable<typeof was42.isWebhookUrl, typeof now42.isWebhookUrl, 'isWebhookUrl'>>,
  NothingLost<Unusable<typeof was42.notifyFileText, typeof now42.notifyFileText, 'notifyFileText'>>,
  NothingLost<Unusable<typeof was42.notifyResultFile, typeof now42.notifyResultFile, 'notifyResultFile'>>,
  NothingLost<Unusable<typeof was42.notifySettingsFile, typeof now42.notifySettingsFile, 'notifySettingsFile'>>,
  NothingLost<Unusable<typeof was42.parseNotifyResult, typeof now42.parseNotifyResult, 'parseNotifyResult'>>,
  NothingLost<Unusable<typeof was42.parseNotifySettings, typeof now42.parseNotifySettings, 'parseNotifySettings'>>,
  NothingLost<Unusable<typeof was42.webhookFormats, typeof now42.webhookFormats, 'webhookFormats'>>,
]
export type Values43 = [
  NothingLost<Unusable<typeof was43.bareUrl, typeof now43.bareUrl, 'bareUrl'>>,
  NothingLost<Unusable<typeof was43.hiddenValue, typeof now43.hiddenValue, 'hiddenValue'>>,
  NothingLost<Unusable<typeof was43.isSecretName, typeof now43.isSecretName, 'isSecretName'>>,
  NothingLost<Unusable<typeof was43.looksSecret, typeof now43.looksSecret, 'looksSecret'>>,
  NothingLost<Unusable<typeof was43.shownCause, typeof now43.shownCause, 'shownCause'>>,
  NothingLost<Unusable<typeof was43.shownFields, typeof now43.shownFields, 'shownFields'>>,
  NothingLost<Unusable<typeof was43.shownTag, typeof now43.shownTag, 'shownTag'>>,
  NothingLost<Unusable<typeof was43.shownText, typeof now43.shownText, 'shownText'>>,
  NothingLost<Unusable<typeof was43.shownUrl, typeof now43.shownUrl, 'shownUrl'>>,
  NothingLost<Unusable<typeof was43.withoutEchoes, typeof now43.withoutEchoes, 'withoutEchoes'>>,
  NothingLost<Unusable<typeof was43.withoutSecrets, typeof now43.withoutSecrets, 'withoutSecrets'>>,
  NothingLost<
    Unusable<typeof was43.withoutTerminalSequences, typeof now43.withoutTerminalSequences, 'withoutTerminalSequences'>
  >,
  NothingLost<Unusable<typeof was43.withoutUrlSecrets, typeof now43.withoutUrlSecrets, 'withoutUrlSecrets'>>,
]
export type {
  AddressClaim as AddressClaim44,
  HostNetworks as HostNetworks44,
  NetworkEndpoint as NetworkEndpoint44,
  NetworkOverview as NetworkOverview44,
  NetworkPart as NetworkPart44,
} from 'registry/spanning-networks'
export type Values44 = [
  NothingLost<Unusable<typeof was44.claimKey, typeof now44.claimKey, 'claimKey'>>,
  NothingLost<Unusable<typeof was44.clientAlias, typeof now44.clientAlias, 'clientAlias'>>,
  NothingLost<Unusable<typeof was44.endpointLine, typeof now44.endpointLine, 'endpointLine'>>,
  NothingLost<Unusable<typeof was44.nameserversLabel, typeof now44.nameserversLabel, 'nameserversLabel'>>,
  NothingLost<Unusable<typeof was44.networkOverviews, typeof now44.networkOverviews, 'networkOverviews'>>,
  NothingLost<Unusable<typeof was44.networksMeta, typeof now44.networksMeta, 'networksMeta'>>,
  NothingLost<Unusable<typeof was44.parseEndpoints, typeof now44.parseEndpoints, 'parseEndpoints'>>,
  NothingLost<Unusable<typeof was44.partLabels, typeof now44.partLabels, 'partLabels'>>,
  NothingLost<Unusable<typeof was44.readEndpoints, typeof now44.readEndpoints, 'readEndpoints'>>,
  NothingLost<Unusable<typeof was44.readNetworks, typeof now44.readNetworks, 'readNetworks'>>,
  NothingLost<Unusable<typeof was44.replicaSuffix, typeof now44.replicaSuffix, 'replicaSuffix'>>,
  NothingLost<Unusable<typeof was44.routeKey, typeof now44.routeKey, 'routeKey'>>,
  NothingLost<Unusable<typeof was44.sliceBits, typeof now44.sliceBits, 'sliceBits'>>,
  NothingLost<Unusable<typeof was44.subnetBits, typeof now44.subnetBits, 'subnetBits'>>,
  NothingLost<Unusable<typeof was44.withEndpoints, typeof now44.withEndpoints, 'withEndpoints'>>,
  NothingLost<Unusable<typeof was44.withoutRouted, typeof now44.withoutRouted, 'withoutRouted'>>,
]
export type { Subnet as Subnet45 } from 'registry/subnet'
export type Values45 = [
  NothingLost<Unusable<typeof was45.addressIn, typeof now45.addressIn, 'addressIn'>>,
  NothingLost<Unusable<typeof was45.contains, typeof now45.contains, 'contains'>>,
  NothingLost<Unusable<typeof was45.divided, typeof now45.divided, 'divided'>>,
  NothingLost<Unusable<typeof was45.freeSubnet, typeof now45.freeSubnet, 'freeSubnet'>>,
  NothingLost<Unusable<typeof was45.isHostSubnet, typeof now45.isHostSubnet, 'isHostSubnet'>>,
  NothingLost<Unusable<typeof was45.overlaps, typeof now45.overlaps, 'overlaps'>>,
  NothingLost<Unusable<typeof was45.parseSubnet, typeof now45.parseSubnet, 'parseSubnet'>>,
  NothingLost<Unusable<typeof was45.pool, typeof now45.pool, 'pool'>>,
  NothingLost<Unusable<typeof was45.subnetText, typeof now45.subnetText, 'subnetText'>>,
  NothingLost<Unusable<typeof was45.widened, typeof now45.widened, 'widened'>>,
]
export type Values46 = [
  NothingLost<Unusable<typeof was46.isTarEnd, typeof now46.isTarEnd, 'isTarEnd'>>,
  NothingLost<Unusable<typeof was46.tarBlockBytes, typeof now46.tarBlockBytes, 'tarBlockBytes'>>,
  NothingLost<Unusable<typeof was46.tarEnd, typeof now46.tarEnd, 'tarEnd'>>,
  NothingLost<Unusable<typeof was46.tarEntry, typeof now46.tarEntry, 'tarEntry'>>,
  NothingLost<Unusable<typeof was46.tarHeader, typeof now46.tarHeader, 'tarHeader'>>,
  NothingLost<Unusable<typeof was46.tarPadding, typeof now46.tarPadding, 'tarPadding'>>,
]
export type { Typed as Typed47 } from 'registry/typed-values'
export type Values47 = [
  NothingLost<Unusable<typeof was47.dnsServer, typeof now47.dnsServer, 'dnsServer'>>,
  NothingLost<Unusable<typeof was47.hostIn, typeof now47.hostIn, 'hostIn'>>,
  NothingLost<Unusable<typeof was47.hostMistake, typeof now47.hostMistake, 'hostMistake'>>,
  NothingLost<Unusable<typeof was47.isHost, typeof now47.isHost, 'isHost'>>,
  NothingLost<Unusable<typeof was47.isHttpUrl, typeof now47.isHttpUrl, 'isHttpUrl'>>,
  NothingLost<Unusable<typeof was47.typedDuration, typeof now47.typedDuration, 'typedDuration'>>,
  NothingLost<Unusable<typeof was47.typedHost, typeof now47.typedHost, 'typedHost'>>,
  NothingLost<Unusable<typeof was47.typedText, typeof now47.typedText, 'typedText'>>,
  NothingLost<Unusable<typeof was47.typedTruth, typeof now47.typedTruth, 'typedTruth'>>,
]
export type Values48 = [
  NothingLost<Unusable<typeof was48.isStandardOutput, typeof now48.isStandardOutput, 'isStandardOutput'>>,
  NothingLost<Unusable<typeof was48.removeUserFile, typeof now48.removeUserFile, 'removeUserFile'>>,
  NothingLost<Unusable<typeof was48.writeUserFile, typeof now48.writeUserFile, 'writeUserFile'>>,
]
export type Values49 = [
  NothingLost<Unusable<typeof was49.consulVersion, typeof now49.consulVersion, 'consulVersion'>>,
  NothingLost<Unusable<typeof was49.rollcallVersion, typeof now49.rollcallVersion, 'rollcallVersion'>>,
]
