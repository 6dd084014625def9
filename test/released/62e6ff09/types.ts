/** Made by record.ts: everything that can be imported from the packages of this release. */

import type * as now32 from 'registry/abandoned-hosts'
import type * as now33 from 'registry/application-digest'
import type * as now34 from 'registry/backup-reports'
import type * as now1 from 'registry/certificate-authority'
import type * as now2 from 'registry/client'
import type * as now3 from 'registry/connect'
import type * as now5 from 'registry/container-logs'
import type * as now6 from 'registry/container-marks'
import type * as now7 from 'registry/container-reports'
import type * as now8 from 'registry/data-paths'
import type * as now9 from 'registry/deployments'
import type * as now10 from 'registry/dns-codec'
import type * as now11 from 'registry/dns-framing'
import type * as now12 from 'registry/dns-message'
import type * as now13 from 'registry/duration'
import type * as now43 from 'registry/entry-point'
import type * as now14 from 'registry/flags'
import type * as now15 from 'registry/go-time'
import type * as now16 from 'registry/ip'
import type * as now17 from 'registry/json-text'
import type * as now18 from 'registry/meta-text'
import type * as now19 from 'registry/model'
import type * as now39 from 'registry/nearest-word'
import type * as now20 from 'registry/network-paths'
import type * as now21 from 'registry/network-peers'
import type * as now22 from 'registry/notice-debouncer'
import type * as now23 from 'registry/notices'
import type * as now47 from 'registry/notify-settings'
import type * as now24 from 'registry/one-line'
import type * as now35 from 'registry/overview'
import type * as now36 from 'registry/overview-text'
import type * as now37 from 'registry/ownership'
import type * as now25 from 'registry/pattern'
import type * as now28 from 'registry/planned-work'
import type * as now29 from 'registry/problem-text'
import type * as now26 from 'registry/project-words'
import type * as now27 from 'registry/projects'
import type * as now30 from 'registry/public-databases'
import type * as now31 from 'registry/reconciler'
import type * as now40 from 'registry/replaced-containers'
import type * as now41 from 'registry/replacements'
import type * as now42 from 'registry/replicas'
import type * as now44 from 'registry/resolv-conf'
import type * as now45 from 'registry/resources'
import type * as now46 from 'registry/scheduled-jobs'
import type * as now48 from 'registry/secrets'
import type * as now51 from 'registry/shell-word'
import type * as now49 from 'registry/size-text'
import type * as now50 from 'registry/socket-table'
import type * as now52 from 'registry/spanning-networks'
import type * as now53 from 'registry/subnet'
import type * as now54 from 'registry/tar'
import type * as now38 from 'registry/text-file'
import type * as now55 from 'registry/typed-values'
import type * as now56 from 'registry/user-file'
import type * as now57 from 'registry/versions'
import type * as now58 from 'registry/witnesses'
import type * as now0 from '../library.ts'
import type { Lost, NothingLost, Unusable } from '../signatures.ts'
import type * as was32 from './declarations/registry/src/api/abandoned-hosts.js'
import type * as was33 from './declarations/registry/src/api/application-digest.js'
import type * as was34 from './declarations/registry/src/api/backup-reports.js'
import type * as was6 from './declarations/registry/src/api/container-meta.js'
import type * as was7 from './declarations/registry/src/api/container-reports.js'
import type * as was8 from './declarations/registry/src/api/data-paths.js'
import type * as was9 from './declarations/registry/src/api/deployments.js'
import type * as was43 from './declarations/registry/src/api/entry-point.js'
import type * as was18 from './declarations/registry/src/api/meta-text.js'
import type * as was20 from './declarations/registry/src/api/network-paths.js'
import type * as was21 from './declarations/registry/src/api/network-peers.js'
import type * as was22 from './declarations/registry/src/api/notice-debouncer.js'
import type * as was23 from './declarations/registry/src/api/notices.js'
import type * as was35 from './declarations/registry/src/api/overview.js'
import type * as was36 from './declarations/registry/src/api/overview-text.js'
import type * as was37 from './declarations/registry/src/api/ownership.js'
import type * as was5 from './declarations/registry/src/api/plugin/container-logs.js'
import type * as was47 from './declarations/registry/src/api/plugin/notify-settings.js'
import type * as was28 from './declarations/registry/src/api/plugin/planned-work.js'
import type * as was30 from './declarations/registry/src/api/plugin/public-databases.js'
import type * as was46 from './declarations/registry/src/api/plugin/scheduled-jobs.js'
import type * as was29 from './declarations/registry/src/api/problem-text.js'
import type * as was26 from './declarations/registry/src/api/project-text.js'
import type * as was27 from './declarations/registry/src/api/projects.js'
import type * as was40 from './declarations/registry/src/api/replaced-containers.js'
import type * as was41 from './declarations/registry/src/api/replacements.js'
import type * as was42 from './declarations/registry/src/api/replicas.js'
import type * as was45 from './declarations/registry/src/api/resources.js'
import type * as was48 from './declarations/registry/src/api/secrets.js'
import type * as was52 from './declarations/registry/src/api/spanning-networks.js'
import type * as was57 from './declarations/registry/src/api/versions.js'
import type * as was58 from './declarations/registry/src/api/witnesses.js'
import type * as was1 from './declarations/registry/src/certificates/certificate-authority.js'
import type * as was2 from './declarations/registry/src/client/client.js'
import type * as was3 from './declarations/registry/src/client/node/connect.js'
import type * as was56 from './declarations/registry/src/client/node/user-file.js'
import type * as was10 from './declarations/registry/src/formats/dns/codec.js'
import type * as was11 from './declarations/registry/src/formats/dns/connection.js'
import type * as was12 from './declarations/registry/src/formats/dns/message.js'
import type * as was44 from './declarations/registry/src/formats/dns/resolv-conf.js'
import type * as was13 from './declarations/registry/src/formats/duration.js'
import type * as was14 from './declarations/registry/src/formats/flags.js'
import type * as was15 from './declarations/registry/src/formats/go-time.js'
import type * as was17 from './declarations/registry/src/formats/json-text.js'
import type * as was25 from './declarations/registry/src/formats/pattern.js'
import type * as was50 from './declarations/registry/src/formats/socket-table.js'
import type * as was54 from './declarations/registry/src/formats/tar.js'
import type * as was55 from './declarations/registry/src/formats/typed-values.js'
import type * as was16 from './declarations/registry/src/lib/ip.js'
import type * as was39 from './declarations/registry/src/lib/nearest-word.js'
import type * as was24 from './declarations/registry/src/lib/one-line.js'
import type * as was31 from './declarations/registry/src/lib/reconciler.js'
import type * as was51 from './declarations/registry/src/lib/shell-word.js'
import type * as was49 from './declarations/registry/src/lib/size-text.js'
import type * as was53 from './declarations/registry/src/lib/subnet.js'
import type * as was38 from './declarations/registry/src/lib/text-file.js'
import type * as was19 from './declarations/registry/src/model.js'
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
  ProjectOutcomeShape as ProjectOutcomeShape0,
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
  CertificateAuthority as CertificateAuthority1,
  CertificateRequest as CertificateRequest1,
} from 'registry/certificate-authority'
export type Values1 = [
  NothingLost<
    Unusable<
      typeof was1.createCertificateAuthority,
      typeof now1.createCertificateAuthority,
      'createCertificateAuthority'
    >
  >,
  NothingLost<Unusable<typeof was1.issueCertificate, typeof now1.issueCertificate, 'issueCertificate'>>,
  NothingLost<Unusable<typeof was1.newPrivateKey, typeof now1.newPrivateKey, 'newPrivateKey'>>,
]
export type {
  AgentServiceShape as AgentServiceShape2,
  Answer as Answer2,
  ApiResponse as ApiResponse2,
  AutopilotHealthShape as AutopilotHealthShape2,
  AutopilotServerShape as AutopilotServerShape2,
  AutopilotShape as AutopilotShape2,
  AutopilotStateShape as AutopilotStateShape2,
  BackupShape as BackupShape2,
  CatalogNodeShape as CatalogNodeShape2,
  CatalogServiceShape as CatalogServiceShape2,
  CheckRegistration as CheckRegistration2,
  CheckShape as CheckShape2,
  ClientOptions as ClientOptions2,
  ClockShape as ClockShape2,
  ClusterEventShape as ClusterEventShape2,
  ClusterProblemShape as ClusterProblemShape2,
  ClusterStatusShape as ClusterStatusShape2,
  CoordinateShape as CoordinateShape2,
  DatacenterCoordinatesShape as DatacenterCoordinatesShape2,
  DefaultChecksShape as DefaultChecksShape2,
  EventShape as EventShape2,
  Fetch as Fetch2,
  FetchInit as FetchInit2,
  FetchResponse as FetchResponse2,
  HostStatusShape as HostStatusShape2,
  InstanceStatusShape as InstanceStatusShape2,
  JoinTokenRequest as JoinTokenRequest2,
  KeyringShape as KeyringShape2,
  KnownServersShape as KnownServersShape2,
  KvOperation as KvOperation2,
  KvPairShape as KvPairShape2,
  KvPutOptions as KvPutOptions2,
  LeaderShape as LeaderShape2,
  LevelsShape as LevelsShape2,
  MemberShape as MemberShape2,
  NameClaimShape as NameClaimShape2,
  NameClaimsShape as NameClaimsShape2,
  NamesShape as NamesShape2,
  NodeCoordinateShape as NodeCoordinateShape2,
  NodeShape as NodeShape2,
  NodesOptions as NodesOptions2,
  NoticeShape as NoticeShape2,
  PortShape as PortShape2,
  PreparedQueryRequest as PreparedQueryRequest2,
  PreparedQueryServiceShape as PreparedQueryServiceShape2,
  PreparedQueryShape as PreparedQueryShape2,
  ProblemTopic as ProblemTopic2,
  ProjectOutcomeShape as ProjectOutcomeShape2,
  QueryExecutionShape as QueryExecutionShape2,
  QueryOptions as QueryOptions2,
  RaftConfigurationShape as RaftConfigurationShape2,
  ReadOptions as ReadOptions2,
  ReadResult as ReadResult2,
  SecurityShape as SecurityShape2,
  SelfShape as SelfShape2,
  ServiceEntryShape as ServiceEntryShape2,
  ServiceInstancesShape as ServiceInstancesShape2,
  ServiceRegistration as ServiceRegistration2,
  ServiceStatusShape as ServiceStatusShape2,
  SessionRequest as SessionRequest2,
  SessionShape as SessionShape2,
  StatusWord as StatusWord2,
  TxnAnswer as TxnAnswer2,
  UsageShape as UsageShape2,
} from 'registry/client'
export type Values2 = [
  NothingLost<Unusable<typeof was2.Client, typeof now2.Client, 'Client'>>,
  NothingLost<Unusable<typeof was2.InvalidName, typeof now2.InvalidName, 'InvalidName'>>,
  NothingLost<Unusable<typeof was2.UnexpectedAnswer, typeof now2.UnexpectedAnswer, 'UnexpectedAnswer'>>,
  NothingLost<Unusable<typeof was2.Unreachable, typeof now2.Unreachable, 'Unreachable'>>,
  NothingLost<Unusable<typeof was2.bytesOf, typeof now2.bytesOf, 'bytesOf'>>,
  NothingLost<Unusable<typeof was2.isUnsafeInPath, typeof now2.isUnsafeInPath, 'isUnsafeInPath'>>,
  NothingLost<Unusable<typeof was2.jsonText, typeof now2.jsonText, 'jsonText'>>,
  NothingLost<Unusable<typeof was2.nextIndex, typeof now2.nextIndex, 'nextIndex'>>,
  NothingLost<Unusable<typeof was2.textOf, typeof now2.textOf, 'textOf'>>,
]
export type Values3 = [
  NothingLost<Unusable<typeof was3.agentAddress, typeof now3.agentAddress, 'agentAddress'>>,
  NothingLost<Unusable<typeof was3.asProgram, typeof now3.asProgram, 'asProgram'>>,
  NothingLost<Unusable<typeof was3.connect, typeof now3.connect, 'connect'>>,
  NothingLost<Unusable<typeof was3.hostWithoutPort, typeof now3.hostWithoutPort, 'hostWithoutPort'>>,
  NothingLost<Unusable<typeof was3.tokenSource, typeof now3.tokenSource, 'tokenSource'>>,
]
export type { LogEntry as LogEntry5, LogMessage as LogMessage5, LogSource as LogSource5 } from 'registry/container-logs'
export type Values5 = [
  NothingLost<Unusable<typeof was5.logLinesMax, typeof now5.logLinesMax, 'logLinesMax'>>,
  NothingLost<Unusable<typeof was5.logStreamMeta, typeof now5.logStreamMeta, 'logStreamMeta'>>,
  NothingLost<Unusable<typeof was5.logStreamPath, typeof now5.logStreamPath, 'logStreamPath'>>,
]
export type { NamingScheme as NamingScheme6 } from 'registry/container-marks'
export type Values6 = [
  NothingLost<Unusable<typeof was6.containerMarks, typeof now6.containerMarks, 'containerMarks'>>,
  NothingLost<Unusable<typeof was6.containerNotices, typeof now6.containerNotices, 'containerNotices'>>,
  NothingLost<Unusable<typeof was6.containerPhase, typeof now6.containerPhase, 'containerPhase'>>,
  NothingLost<Unusable<typeof was6.defaultCheckId, typeof now6.defaultCheckId, 'defaultCheckId'>>,
  NothingLost<Unusable<typeof was6.dockerCheckHours, typeof now6.dockerCheckHours, 'dockerCheckHours'>>,
  NothingLost<Unusable<typeof was6.dockerCheckId, typeof now6.dockerCheckId, 'dockerCheckId'>>,
  NothingLost<Unusable<typeof was6.drainingOutput, typeof now6.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was6.isNamingScheme, typeof now6.isNamingScheme, 'isNamingScheme'>>,
  NothingLost<Unusable<typeof was6.isStarting, typeof now6.isStarting, 'isStarting'>>,
  NothingLost<Unusable<typeof was6.isUnconfirmed, typeof now6.isUnconfirmed, 'isUnconfirmed'>>,
  NothingLost<Unusable<typeof was6.markOf, typeof now6.markOf, 'markOf'>>,
  NothingLost<Unusable<typeof was6.namingSchemes, typeof now6.namingSchemes, 'namingSchemes'>>,
  NothingLost<Unusable<typeof was6.notAnsweredYetOutput, typeof now6.notAnsweredYetOutput, 'notAnsweredYetOutput'>>,
  NothingLost<Unusable<typeof was6.startedCause, typeof now6.startedCause, 'startedCause'>>,
  NothingLost<Unusable<typeof was6.startingOutput, typeof now6.startingOutput, 'startingOutput'>>,
  NothingLost<Unusable<typeof was6.unconfirmedOutput, typeof now6.unconfirmedOutput, 'unconfirmedOutput'>>,
]
export type {
  ContainerReport as ContainerReport7,
  Dependency as Dependency7,
  Mount as Mount7,
  ReportedContainer as ReportedContainer7,
} from 'registry/container-reports'
export type Values7 = [
  NothingLost<Unusable<typeof was7.catalogSpelling, typeof now7.catalogSpelling, 'catalogSpelling'>>,
  NothingLost<Unusable<typeof was7.containerEnds, typeof now7.containerEnds, 'containerEnds'>>,
  NothingLost<Unusable<typeof was7.containerHealths, typeof now7.containerHealths, 'containerHealths'>>,
  NothingLost<Unusable<typeof was7.containerPhases, typeof now7.containerPhases, 'containerPhases'>>,
  NothingLost<Unusable<typeof was7.containerStates, typeof now7.containerStates, 'containerStates'>>,
  NothingLost<Unusable<typeof was7.dataPerHostLabel, typeof now7.dataPerHostLabel, 'dataPerHostLabel'>>,
  NothingLost<Unusable<typeof was7.dependencyKinds, typeof now7.dependencyKinds, 'dependencyKinds'>>,
  NothingLost<Unusable<typeof was7.failedLookupNotice, typeof now7.failedLookupNotice, 'failedLookupNotice'>>,
  NothingLost<Unusable<typeof was7.finishedLabel, typeof now7.finishedLabel, 'finishedLabel'>>,
  NothingLost<Unusable<typeof was7.hasJobLabel, typeof now7.hasJobLabel, 'hasJobLabel'>>,
  NothingLost<Unusable<typeof was7.isSiteUrl, typeof now7.isSiteUrl, 'isSiteUrl'>>,
  NothingLost<Unusable<typeof was7.jobLabel, typeof now7.jobLabel, 'jobLabel'>>,
  NothingLost<Unusable<typeof was7.loopbackPrefix, typeof now7.loopbackPrefix, 'loopbackPrefix'>>,
  NothingLost<Unusable<typeof was7.qualifiedName, typeof now7.qualifiedName, 'qualifiedName'>>,
  NothingLost<Unusable<typeof was7.reportLease, typeof now7.reportLease, 'reportLease'>>,
  NothingLost<Unusable<typeof was7.reportLimits, typeof now7.reportLimits, 'reportLimits'>>,
  NothingLost<Unusable<typeof was7.scheduleLabel, typeof now7.scheduleLabel, 'scheduleLabel'>>,
]
export type Values8 = [
  NothingLost<Unusable<typeof was8.defaultDataDirectory, typeof now8.defaultDataDirectory, 'defaultDataDirectory'>>,
  NothingLost<Unusable<typeof was8.isNeverData, typeof now8.isNeverData, 'isNeverData'>>,
]
export type {
  DeploymentShape as DeploymentShape9,
  ImagePlacementShape as ImagePlacementShape9,
  ServiceChangeShape as ServiceChangeShape9,
} from 'registry/deployments'
export type Values9 = [
  NothingLost<Unusable<typeof was9.historyFormat, typeof now9.historyFormat, 'historyFormat'>>,
  NothingLost<Unusable<typeof was9.historyLength, typeof now9.historyLength, 'historyLength'>>,
  NothingLost<Unusable<typeof was9.historyPrefix, typeof now9.historyPrefix, 'historyPrefix'>>,
  NothingLost<Unusable<typeof was9.hostsOfChange, typeof now9.hostsOfChange, 'hostsOfChange'>>,
  NothingLost<Unusable<typeof was9.imagesOf, typeof now9.imagesOf, 'imagesOf'>>,
  NothingLost<Unusable<typeof was9.lockPrefix, typeof now9.lockPrefix, 'lockPrefix'>>,
  NothingLost<Unusable<typeof was9.parseDeployment, typeof now9.parseDeployment, 'parseDeployment'>>,
  NothingLost<Unusable<typeof was9.projectRecordsPrefix, typeof now9.projectRecordsPrefix, 'projectRecordsPrefix'>>,
  NothingLost<Unusable<typeof was9.shownReason, typeof now9.shownReason, 'shownReason'>>,
]
export type Values10 = [
  NothingLost<Unusable<typeof was10.clientSubnetCode, typeof now10.clientSubnetCode, 'clientSubnetCode'>>,
  NothingLost<Unusable<typeof was10.decode, typeof now10.decode, 'decode'>>,
  NothingLost<Unusable<typeof was10.decodeQuestions, typeof now10.decodeQuestions, 'decodeQuestions'>>,
  NothingLost<Unusable<typeof was10.encode, typeof now10.encode, 'encode'>>,
  NothingLost<Unusable<typeof was10.encodeWithin, typeof now10.encodeWithin, 'encodeWithin'>>,
  NothingLost<Unusable<typeof was10.isInternet, typeof now10.isInternet, 'isInternet'>>,
  NothingLost<Unusable<typeof was10.replySubnet, typeof now10.replySubnet, 'replySubnet'>>,
]
export type { Stream as Stream11 } from 'registry/dns-framing'
export type Values11 = [
  NothingLost<Unusable<typeof was11.Connection, typeof now11.Connection, 'Connection'>>,
  NothingLost<Unusable<typeof was11.framed, typeof now11.framed, 'framed'>>,
  NothingLost<Unusable<typeof was11.takeMessage, typeof now11.takeMessage, 'takeMessage'>>,
]
export type {
  Edns as Edns12,
  EdnsOption as EdnsOption12,
  Message as Message12,
  Name as Name12,
  Question as Question12,
  RecordData as RecordData12,
  RecursorQuery as RecursorQuery12,
  ResourceRecord as ResourceRecord12,
  Transport as Transport12,
} from 'registry/dns-message'
export type Values12 = [
  NothingLost<Unusable<typeof was12.classes, typeof now12.classes, 'classes'>>,
  NothingLost<Unusable<typeof was12.headerLength, typeof now12.headerLength, 'headerLength'>>,
  NothingLost<Unusable<typeof was12.opcodes, typeof now12.opcodes, 'opcodes'>>,
  NothingLost<Unusable<typeof was12.ownQueryId, typeof now12.ownQueryId, 'ownQueryId'>>,
  NothingLost<Unusable<typeof was12.queryMessage, typeof now12.queryMessage, 'queryMessage'>>,
  NothingLost<Unusable<typeof was12.rcodes, typeof now12.rcodes, 'rcodes'>>,
  NothingLost<Unusable<typeof was12.record, typeof now12.record, 'record'>>,
  NothingLost<Unusable<typeof was12.types, typeof now12.types, 'types'>>,
]
export type Values13 = [
  NothingLost<Unusable<typeof was13.formatDuration, typeof now13.formatDuration, 'formatDuration'>>,
  NothingLost<Unusable<typeof was13.parseDuration, typeof now13.parseDuration, 'parseDuration'>>,
]
export type { Flag as Flag14, ParsedFlags as ParsedFlags14 } from 'registry/flags'
export type Values14 = [
  NothingLost<Unusable<typeof was14.flagsHelp, typeof now14.flagsHelp, 'flagsHelp'>>,
  NothingLost<Unusable<typeof was14.parseFlags, typeof now14.parseFlags, 'parseFlags'>>,
  NothingLost<Unusable<typeof was14.unknownFlag, typeof now14.unknownFlag, 'unknownFlag'>>,
  NothingLost<Unusable<typeof was14.wrap, typeof now14.wrap, 'wrap'>>,
]
export type Values15 = [
  NothingLost<Unusable<typeof was15.goTimeString, typeof now15.goTimeString, 'goTimeString'>>,
  NothingLost<Unusable<typeof was15.parseRfc3339, typeof now15.parseRfc3339, 'parseRfc3339'>>,
  NothingLost<Unusable<typeof was15.rfc3339Time, typeof now15.rfc3339Time, 'rfc3339Time'>>,
]
export type Values16 = [
  NothingLost<Unusable<typeof was16.canonicalIp, typeof now16.canonicalIp, 'canonicalIp'>>,
  NothingLost<Unusable<typeof was16.formatIp, typeof now16.formatIp, 'formatIp'>>,
  NothingLost<Unusable<typeof was16.isLoopback, typeof now16.isLoopback, 'isLoopback'>>,
  NothingLost<Unusable<typeof was16.isPublicAddress, typeof now16.isPublicAddress, 'isPublicAddress'>>,
  NothingLost<Unusable<typeof was16.isWildcard, typeof now16.isWildcard, 'isWildcard'>>,
  NothingLost<Unusable<typeof was16.parseIp, typeof now16.parseIp, 'parseIp'>>,
  NothingLost<Unusable<typeof was16.parseIpv4, typeof now16.parseIpv4, 'parseIpv4'>>,
]
export type Values17 = [
  NothingLost<Unusable<typeof was17.duplicateNames, typeof now17.duplicateNames, 'duplicateNames'>>,
  NothingLost<Unusable<typeof was17.parseJsonText, typeof now17.parseJsonText, 'parseJsonText'>>,
  NothingLost<Unusable<typeof was17.quoteError, typeof now17.quoteError, 'quoteError'>>,
]
export type { Meta as Meta18 } from 'registry/meta-text'
export type Values18 = [
  NothingLost<Unusable<typeof was18.metaCapacity, typeof now18.metaCapacity, 'metaCapacity'>>,
  NothingLost<Unusable<typeof was18.textAsMeta, typeof now18.textAsMeta, 'textAsMeta'>>,
  NothingLost<Unusable<typeof was18.textInMeta, typeof now18.textInMeta, 'textInMeta'>>,
]
export type {
  Address as Address19,
  AutopilotConfiguration as AutopilotConfiguration19,
  Base64 as Base6419,
  Check as Check19,
  CheckId as CheckId19,
  CheckResult as CheckResult19,
  CheckStatus as CheckStatus19,
  ClusterEvent as ClusterEvent19,
  ClusterEventKind as ClusterEventKind19,
  ConfigEntry as ConfigEntry19,
  ConfigEntryDefinition as ConfigEntryDefinition19,
  Coordinate as Coordinate19,
  Index as Index19,
  Instance as Instance19,
  KvPair as KvPair19,
  Member as Member19,
  MemberStatus as MemberStatus19,
  Millis as Millis19,
  NamedPort as NamedPort19,
  Node as Node19,
  NodeCoordinate as NodeCoordinate19,
  NodeDefinition as NodeDefinition19,
  NodeId as NodeId19,
  NodeName as NodeName19,
  PreparedQuery as PreparedQuery19,
  PreparedQueryDefinition as PreparedQueryDefinition19,
  PreparedQueryService as PreparedQueryService19,
  RaftIndexes as RaftIndexes19,
  Service as Service19,
  ServiceAddress as ServiceAddress19,
  ServiceDefinition as ServiceDefinition19,
  ServiceId as ServiceId19,
  ServiceName as ServiceName19,
  Session as Session19,
  SessionBehavior as SessionBehavior19,
  SessionDefinition as SessionDefinition19,
  SessionId as SessionId19,
  Term as Term19,
  UserEvent as UserEvent19,
  Weights as Weights19,
} from 'registry/model'
export type Values19 = [
  NothingLost<Unusable<typeof was19.autopilotDefault, typeof now19.autopilotDefault, 'autopilotDefault'>>,
  NothingLost<Unusable<typeof was19.clusterEventKinds, typeof now19.clusterEventKinds, 'clusterEventKinds'>>,
  NothingLost<Unusable<typeof was19.consulServiceId, typeof now19.consulServiceId, 'consulServiceId'>>,
  NothingLost<Unusable<typeof was19.drainingOutput, typeof now19.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was19.isLive, typeof now19.isLive, 'isLive'>>,
  NothingLost<Unusable<typeof was19.isReadReplica, typeof now19.isReadReplica, 'isReadReplica'>>,
  NothingLost<Unusable<typeof was19.isWitness, typeof now19.isWitness, 'isWitness'>>,
  NothingLost<Unusable<typeof was19.noBuildDate, typeof now19.noBuildDate, 'noBuildDate'>>,
  NothingLost<Unusable<typeof was19.nodeMaintenanceId, typeof now19.nodeMaintenanceId, 'nodeMaintenanceId'>>,
  NothingLost<
    Unusable<typeof was19.privateNetworkService, typeof now19.privateNetworkService, 'privateNetworkService'>
  >,
  NothingLost<Unusable<typeof was19.privateNetworkTag, typeof now19.privateNetworkTag, 'privateNetworkTag'>>,
  NothingLost<Unusable<typeof was19.serfHealthId, typeof now19.serfHealthId, 'serfHealthId'>>,
  NothingLost<
    Unusable<typeof was19.serviceMaintenancePrefix, typeof now19.serviceMaintenancePrefix, 'serviceMaintenancePrefix'>
  >,
  NothingLost<Unusable<typeof was19.versionMetaKey, typeof now19.versionMetaKey, 'versionMetaKey'>>,
]
export type {
  DeviceActivity as DeviceActivity20,
  NetworkPath as NetworkPath20,
  PathReport as PathReport20,
} from 'registry/network-paths'
export type Values20 = [
  NothingLost<Unusable<typeof was20.pathReportAsMeta, typeof now20.pathReportAsMeta, 'pathReportAsMeta'>>,
  NothingLost<Unusable<typeof was20.pathText, typeof now20.pathText, 'pathText'>>,
  NothingLost<Unusable<typeof was20.readPathReport, typeof now20.readPathReport, 'readPathReport'>>,
]
export type {
  DeviceRequest as DeviceRequest21,
  DeviceShape as DeviceShape21,
  FirstPeersShape as FirstPeersShape21,
  NetworkPeersShape as NetworkPeersShape21,
  TunnelHostRequest as TunnelHostRequest21,
  TunnelHostShape as TunnelHostShape21,
} from 'registry/network-peers'
export type Values21 = [
  NothingLost<Unusable<typeof was21.defaultTunnelPort, typeof now21.defaultTunnelPort, 'defaultTunnelPort'>>,
  NothingLost<Unusable<typeof was21.deviceRange, typeof now21.deviceRange, 'deviceRange'>>,
  NothingLost<Unusable<typeof was21.isOutsideEndpoint, typeof now21.isOutsideEndpoint, 'isOutsideEndpoint'>>,
  NothingLost<Unusable<typeof was21.isPort, typeof now21.isPort, 'isPort'>>,
  NothingLost<Unusable<typeof was21.isSubnetText, typeof now21.isSubnetText, 'isSubnetText'>>,
  NothingLost<Unusable<typeof was21.isWireGuardKey, typeof now21.isWireGuardKey, 'isWireGuardKey'>>,
  NothingLost<Unusable<typeof was21.networkRange, typeof now21.networkRange, 'networkRange'>>,
  NothingLost<Unusable<typeof was21.parseEndpoint, typeof now21.parseEndpoint, 'parseEndpoint'>>,
  NothingLost<Unusable<typeof was21.tunnelAddressOf, typeof now21.tunnelAddressOf, 'tunnelAddressOf'>>,
  NothingLost<Unusable<typeof was21.tunnelMtu, typeof now21.tunnelMtu, 'tunnelMtu'>>,
]
export type { Condition as Condition22 } from 'registry/notice-debouncer'
export type Values22 = [
  NothingLost<Unusable<typeof was22.NoticeDebouncer, typeof now22.NoticeDebouncer, 'NoticeDebouncer'>>,
]
export type { Notice as Notice23 } from 'registry/notices'
export type Values23 = [
  NothingLost<Unusable<typeof was23.boundedNotices, typeof now23.boundedNotices, 'boundedNotices'>>,
  NothingLost<Unusable<typeof was23.missingKeysKind, typeof now23.missingKeysKind, 'missingKeysKind'>>,
  NothingLost<Unusable<typeof was23.noticeFactsMax, typeof now23.noticeFactsMax, 'noticeFactsMax'>>,
  NothingLost<Unusable<typeof was23.noticeLease, typeof now23.noticeLease, 'noticeLease'>>,
  NothingLost<Unusable<typeof was23.noticeTextMax, typeof now23.noticeTextMax, 'noticeTextMax'>>,
  NothingLost<Unusable<typeof was23.noticesMax, typeof now23.noticesMax, 'noticesMax'>>,
  NothingLost<Unusable<typeof was23.publicApiKind, typeof now23.publicApiKind, 'publicApiKind'>>,
  NothingLost<Unusable<typeof was23.publicDatabaseKind, typeof now23.publicDatabaseKind, 'publicDatabaseKind'>>,
]
export type Values24 = [
  NothingLost<Unusable<typeof was24.fieldText, typeof now24.fieldText, 'fieldText'>>,
  NothingLost<Unusable<typeof was24.linesOf, typeof now24.linesOf, 'linesOf'>>,
  NothingLost<Unusable<typeof was24.oneLine, typeof now24.oneLine, 'oneLine'>>,
  NothingLost<Unusable<typeof was24.withEscapedControls, typeof now24.withEscapedControls, 'withEscapedControls'>>,
]
export type { Captures as Captures25, Effort as Effort25, Pattern as Pattern25 } from 'registry/pattern'
export type Values25 = [
  NothingLost<Unusable<typeof was25.BadPattern, typeof now25.BadPattern, 'BadPattern'>>,
  NothingLost<Unusable<typeof was25.PatternTooCostly, typeof now25.PatternTooCostly, 'PatternTooCostly'>>,
  NothingLost<Unusable<typeof was25.compileCaptures, typeof now25.compileCaptures, 'compileCaptures'>>,
  NothingLost<Unusable<typeof was25.compilePattern, typeof now25.compilePattern, 'compilePattern'>>,
  NothingLost<Unusable<typeof was25.effortMax, typeof now25.effortMax, 'effortMax'>>,
]
export type { ProjectOverview as ProjectOverview26 } from 'registry/project-words'
export type Values26 = [
  NothingLost<Unusable<typeof was26.destinationLines, typeof now26.destinationLines, 'destinationLines'>>,
  NothingLost<Unusable<typeof was26.nameFaultTexts, typeof now26.nameFaultTexts, 'nameFaultTexts'>>,
  NothingLost<Unusable<typeof was26.oneOffServiceOf, typeof now26.oneOffServiceOf, 'oneOffServiceOf'>>,
  NothingLost<Unusable<typeof was26.placeText, typeof now26.placeText, 'placeText'>>,
  NothingLost<Unusable<typeof was26.projectOverviews, typeof now26.projectOverviews, 'projectOverviews'>>,
  NothingLost<Unusable<typeof was26.serviceOf, typeof now26.serviceOf, 'serviceOf'>>,
  NothingLost<Unusable<typeof was26.setupNotes, typeof now26.setupNotes, 'setupNotes'>>,
]
export type {
  Destination as Destination27,
  HostProjects as HostProjects27,
  NameFault as NameFault27,
  ProjectContainer as ProjectContainer27,
  ProjectNetwork as ProjectNetwork27,
} from 'registry/projects'
export type Values27 = [
  NothingLost<Unusable<typeof was27.addressInNetwork, typeof now27.addressInNetwork, 'addressInNetwork'>>,
  NothingLost<Unusable<typeof was27.connectingNetworks, typeof now27.connectingNetworks, 'connectingNetworks'>>,
  NothingLost<Unusable<typeof was27.destinationsOf, typeof now27.destinationsOf, 'destinationsOf'>>,
  NothingLost<Unusable<typeof was27.isProjectName, typeof now27.isProjectName, 'isProjectName'>>,
  NothingLost<Unusable<typeof was27.mayTalk, typeof now27.mayTalk, 'mayTalk'>>,
  NothingLost<Unusable<typeof was27.namesInNetwork, typeof now27.namesInNetwork, 'namesInNetwork'>>,
  NothingLost<Unusable<typeof was27.projectMeta, typeof now27.projectMeta, 'projectMeta'>>,
  NothingLost<Unusable<typeof was27.publishedName, typeof now27.publishedName, 'publishedName'>>,
  NothingLost<Unusable<typeof was27.readProjects, typeof now27.readProjects, 'readProjects'>>,
]
export type { PlannedWork as PlannedWork28 } from 'registry/planned-work'
export type Values28 = [
  NothingLost<Unusable<typeof was28.parsePlannedWork, typeof now28.parsePlannedWork, 'parsePlannedWork'>>,
  NothingLost<Unusable<typeof was28.plannedWorkId, typeof now28.plannedWorkId, 'plannedWorkId'>>,
  NothingLost<Unusable<typeof was28.plannedWorkKey, typeof now28.plannedWorkKey, 'plannedWorkKey'>>,
  NothingLost<Unusable<typeof was28.plannedWorkText, typeof now28.plannedWorkText, 'plannedWorkText'>>,
]
export type Values29 = [
  NothingLost<Unusable<typeof was29.outcomeCells, typeof now29.outcomeCells, 'outcomeCells'>>,
  NothingLost<Unusable<typeof was29.outcomeSentence, typeof now29.outcomeSentence, 'outcomeSentence'>>,
  NothingLost<Unusable<typeof was29.problemText, typeof now29.problemText, 'problemText'>>,
  NothingLost<Unusable<typeof was29.wrappedProblem, typeof now29.wrappedProblem, 'wrappedProblem'>>,
]
export type {
  DatabasePort as DatabasePort30,
  ListedContainer as ListedContainer30,
  PublicDatabase as PublicDatabase30,
} from 'registry/public-databases'
export type Values30 = [
  NothingLost<Unusable<typeof was30.databasePortsOf, typeof now30.databasePortsOf, 'databasePortsOf'>>,
  NothingLost<Unusable<typeof was30.isPublicPort, typeof now30.isPublicPort, 'isPublicPort'>>,
  NothingLost<Unusable<typeof was30.listedDatabasePorts, typeof now30.listedDatabasePorts, 'listedDatabasePorts'>>,
  NothingLost<Unusable<typeof was30.publicDatabaseAdvice, typeof now30.publicDatabaseAdvice, 'publicDatabaseAdvice'>>,
  NothingLost<
    Unusable<typeof was30.publicDatabaseIdPrefix, typeof now30.publicDatabaseIdPrefix, 'publicDatabaseIdPrefix'>
  >,
  NothingLost<Unusable<typeof was30.publicDatabaseTitle, typeof now30.publicDatabaseTitle, 'publicDatabaseTitle'>>,
]
export type { ReconcilerOptions as ReconcilerOptions31 } from 'registry/reconciler'
export type Values31 = [NothingLost<Unusable<typeof was31.Reconciler, typeof now31.Reconciler, 'Reconciler'>>]
export type Values32 = [
  NothingLost<Unusable<typeof was32.abandonedCheckId, typeof now32.abandonedCheckId, 'abandonedCheckId'>>,
  NothingLost<Unusable<typeof was32.abandonedPrefix, typeof now32.abandonedPrefix, 'abandonedPrefix'>>,
  NothingLost<Unusable<typeof was32.abandonedText, typeof now32.abandonedText, 'abandonedText'>>,
]
export type Values33 = [
  NothingLost<Unusable<typeof was33.applicationDigest, typeof now33.applicationDigest, 'applicationDigest'>>,
  NothingLost<Unusable<typeof was33.isComposeApplication, typeof now33.isComposeApplication, 'isComposeApplication'>>,
]
export type { BackupNotice as BackupNotice34, BackupReport as BackupReport34 } from 'registry/backup-reports'
export type Values34 = [
  NothingLost<Unusable<typeof was34.ageText, typeof now34.ageText, 'ageText'>>,
  NothingLost<Unusable<typeof was34.backupMeta, typeof now34.backupMeta, 'backupMeta'>>,
  NothingLost<Unusable<typeof was34.currentReports, typeof now34.currentReports, 'currentReports'>>,
  NothingLost<Unusable<typeof was34.newestBackupTime, typeof now34.newestBackupTime, 'newestBackupTime'>>,
  NothingLost<Unusable<typeof was34.overdueAt, typeof now34.overdueAt, 'overdueAt'>>,
  NothingLost<Unusable<typeof was34.readBackupReports, typeof now34.readBackupReports, 'readBackupReports'>>,
  NothingLost<Unusable<typeof was34.recoveryService, typeof now34.recoveryService, 'recoveryService'>>,
]
export type {
  Answer as Answer35,
  HostLossShape as HostLossShape35,
  LossEffect as LossEffect35,
  OverviewShape as OverviewShape35,
  ProjectLineShape as ProjectLineShape35,
  RecoveryPromise as RecoveryPromise35,
  ServiceBackupShape as ServiceBackupShape35,
  SiteShape as SiteShape35,
  TakeoverShape as TakeoverShape35,
} from 'registry/overview'
export type Values35 = [
  NothingLost<Unusable<typeof was35.approximateTime, typeof now35.approximateTime, 'approximateTime'>>,
  NothingLost<Unusable<typeof was35.backupsAnswer, typeof now35.backupsAnswer, 'backupsAnswer'>>,
  NothingLost<Unusable<typeof was35.hasManyProjects, typeof now35.hasManyProjects, 'hasManyProjects'>>,
  NothingLost<Unusable<typeof was35.lossAnswer, typeof now35.lossAnswer, 'lossAnswer'>>,
  NothingLost<Unusable<typeof was35.otherProjectCaveats, typeof now35.otherProjectCaveats, 'otherProjectCaveats'>>,
  NothingLost<Unusable<typeof was35.possibleLossText, typeof now35.possibleLossText, 'possibleLossText'>>,
  NothingLost<Unusable<typeof was35.projectOverview, typeof now35.projectOverview, 'projectOverview'>>,
  NothingLost<Unusable<typeof was35.recoveryPromise, typeof now35.recoveryPromise, 'recoveryPromise'>>,
  NothingLost<Unusable<typeof was35.shownLosses, typeof now35.shownLosses, 'shownLosses'>>,
  NothingLost<Unusable<typeof was35.sitesAnswer, typeof now35.sitesAnswer, 'sitesAnswer'>>,
  NothingLost<Unusable<typeof was35.survivalAdvice, typeof now35.survivalAdvice, 'survivalAdvice'>>,
  NothingLost<Unusable<typeof was35.survivalAnswer, typeof now35.survivalAnswer, 'survivalAnswer'>>,
  NothingLost<Unusable<typeof was35.survivalCaveats, typeof now35.survivalCaveats, 'survivalCaveats'>>,
  NothingLost<Unusable<typeof was35.withoutTakeovers, typeof now35.withoutTakeovers, 'withoutTakeovers'>>,
  NothingLost<Unusable<typeof was35.worstFirst, typeof now35.worstFirst, 'worstFirst'>>,
]
export type Values36 = [
  NothingLost<Unusable<typeof was36.hostsText, typeof now36.hostsText, 'hostsText'>>,
  NothingLost<Unusable<typeof was36.overviewLines, typeof now36.overviewLines, 'overviewLines'>>,
  NothingLost<Unusable<typeof was36.projectCells, typeof now36.projectCells, 'projectCells'>>,
  NothingLost<Unusable<typeof was36.projectHeads, typeof now36.projectHeads, 'projectHeads'>>,
  NothingLost<Unusable<typeof was36.standbyText, typeof now36.standbyText, 'standbyText'>>,
]
export type {
  MirrorProblem as MirrorProblem37,
  MirrorState as MirrorState37,
  Ownership as Ownership37,
  Takeover as Takeover37,
} from 'registry/ownership'
export type Values37 = [
  NothingLost<Unusable<typeof was37.awaitsFirstData, typeof now37.awaitsFirstData, 'awaitsFirstData'>>,
  NothingLost<Unusable<typeof was37.currentMirror, typeof now37.currentMirror, 'currentMirror'>>,
  NothingLost<Unusable<typeof was37.dataUnit, typeof now37.dataUnit, 'dataUnit'>>,
  NothingLost<Unusable<typeof was37.fewHostsReason, typeof now37.fewHostsReason, 'fewHostsReason'>>,
  NothingLost<Unusable<typeof was37.lossDurationText, typeof now37.lossDurationText, 'lossDurationText'>>,
  NothingLost<Unusable<typeof was37.lossText, typeof now37.lossText, 'lossText'>>,
  NothingLost<Unusable<typeof was37.noBackupReason, typeof now37.noBackupReason, 'noBackupReason'>>,
  NothingLost<Unusable<typeof was37.noDataReason, typeof now37.noDataReason, 'noDataReason'>>,
  NothingLost<Unusable<typeof was37.ownershipFormat, typeof now37.ownershipFormat, 'ownershipFormat'>>,
  NothingLost<Unusable<typeof was37.ownershipKey, typeof now37.ownershipKey, 'ownershipKey'>>,
  NothingLost<Unusable<typeof was37.ownershipPrefix, typeof now37.ownershipPrefix, 'ownershipPrefix'>>,
  NothingLost<Unusable<typeof was37.ownershipText, typeof now37.ownershipText, 'ownershipText'>>,
  NothingLost<Unusable<typeof was37.parseOwnership, typeof now37.parseOwnership, 'parseOwnership'>>,
  NothingLost<Unusable<typeof was37.publishesLoss, typeof now37.publishesLoss, 'publishesLoss'>>,
  NothingLost<Unusable<typeof was37.stoppedReason, typeof now37.stoppedReason, 'stoppedReason'>>,
  NothingLost<Unusable<typeof was37.takeoversMax, typeof now37.takeoversMax, 'takeoversMax'>>,
  NothingLost<Unusable<typeof was37.withSwappedHosts, typeof now37.withSwappedHosts, 'withSwappedHosts'>>,
]
export type Values38 = [
  NothingLost<Unusable<typeof was38.decodeTextFile, typeof now38.decodeTextFile, 'decodeTextFile'>>,
  NothingLost<Unusable<typeof was38.lineAt, typeof now38.lineAt, 'lineAt'>>,
]
export type Values39 = [NothingLost<Unusable<typeof was39.nearestWord, typeof now39.nearestWord, 'nearestWord'>>]
export type Values40 = [
  NothingLost<Unusable<typeof was40.replacedKey, typeof now40.replacedKey, 'replacedKey'>>,
  NothingLost<Unusable<typeof was40.replacedPrefix, typeof now40.replacedPrefix, 'replacedPrefix'>>,
  NothingLost<Unusable<typeof was40.replacedText, typeof now40.replacedText, 'replacedText'>>,
]
export type { Phase as Phase41 } from 'registry/replacements'
export type Values41 = [
  NothingLost<Unusable<typeof was41.generationLabel, typeof now41.generationLabel, 'generationLabel'>>,
  NothingLost<Unusable<typeof was41.generationOf, typeof now41.generationOf, 'generationOf'>>,
  NothingLost<Unusable<typeof was41.nameInPhase, typeof now41.nameInPhase, 'nameInPhase'>>,
  NothingLost<Unusable<typeof was41.splitPhase, typeof now41.splitPhase, 'splitPhase'>>,
]
export type { Replica as Replica42 } from 'registry/replicas'
export type Values42 = [
  NothingLost<Unusable<typeof was42.interchangeableLabel, typeof now42.interchangeableLabel, 'interchangeableLabel'>>,
  NothingLost<Unusable<typeof was42.readReplicas, typeof now42.readReplicas, 'readReplicas'>>,
  NothingLost<Unusable<typeof was42.withReplicas, typeof now42.withReplicas, 'withReplicas'>>,
]
export type Values43 = [
  NothingLost<
    Unusable<typeof was43.defaultCertificateNames, typeof now43.defaultCertificateNames, 'defaultCertificateNames'>
  >,
  NothingLost<Unusable<typeof was43.entryMeta, typeof now43.entryMeta, 'entryMeta'>>,
  NothingLost<Unusable<typeof was43.entryNotices, typeof now43.entryNotices, 'entryNotices'>>,
  NothingLost<Unusable<typeof was43.entryService, typeof now43.entryService, 'entryService'>>,
  NothingLost<Unusable<typeof was43.floatingMeta, typeof now43.floatingMeta, 'floatingMeta'>>,
  NothingLost<Unusable<typeof was43.floatingService, typeof now43.floatingService, 'floatingService'>>,
  NothingLost<Unusable<typeof was43.isDefaultCertificate, typeof now43.isDefaultCertificate, 'isDefaultCertificate'>>,
  NothingLost<Unusable<typeof was43.isOwnService, typeof now43.isOwnService, 'isOwnService'>>,
  NothingLost<Unusable<typeof was43.proxyContainer, typeof now43.proxyContainer, 'proxyContainer'>>,
  NothingLost<Unusable<typeof was43.retriedOrderFact, typeof now43.retriedOrderFact, 'retriedOrderFact'>>,
  NothingLost<Unusable<typeof was43.siteCheckKey, typeof now43.siteCheckKey, 'siteCheckKey'>>,
  NothingLost<Unusable<typeof was43.siteName, typeof now43.siteName, 'siteName'>>,
  NothingLost<Unusable<typeof was43.siteUrls, typeof now43.siteUrls, 'siteUrls'>>,
  NothingLost<Unusable<typeof was43.sitesInTags, typeof now43.sitesInTags, 'sitesInTags'>>,
]
export type Values44 = [
  NothingLost<Unusable<typeof was44.nameservers, typeof now44.nameservers, 'nameservers'>>,
  NothingLost<Unusable<typeof was44.relayOf, typeof now44.relayOf, 'relayOf'>>,
]
export type {
  ContainerUsage as ContainerUsage45,
  DiskShortage as DiskShortage45,
  DiskUsage as DiskUsage45,
  HostResources as HostResources45,
  Reading as Reading45,
  ResourceSample as ResourceSample45,
  Usage as Usage45,
  UsageHistory as UsageHistory45,
  UsageKind as UsageKind45,
  VolumeUsage as VolumeUsage45,
} from 'registry/resources'
export type Values45 = [
  NothingLost<Unusable<typeof was45.fillingHours, typeof now45.fillingHours, 'fillingHours'>>,
  NothingLost<Unusable<typeof was45.freeSpaceMin, typeof now45.freeSpaceMin, 'freeSpaceMin'>>,
  NothingLost<Unusable<typeof was45.guardingService, typeof now45.guardingService, 'guardingService'>>,
  NothingLost<Unusable<typeof was45.historyMinutes, typeof now45.historyMinutes, 'historyMinutes'>>,
  NothingLost<Unusable<typeof was45.resourceNotices, typeof now45.resourceNotices, 'resourceNotices'>>,
  NothingLost<Unusable<typeof was45.sampleLease, typeof now45.sampleLease, 'sampleLease'>>,
  NothingLost<Unusable<typeof was45.sampleLimits, typeof now45.sampleLimits, 'sampleLimits'>>,
  NothingLost<Unusable<typeof was45.usageKinds, typeof now45.usageKinds, 'usageKinds'>>,
]
export type { JobName as JobName46, JobRun as JobRun46, JobState as JobState46 } from 'registry/scheduled-jobs'
export type Values46 = [
  NothingLost<Unusable<typeof was46.currentRun, typeof now46.currentRun, 'currentRun'>>,
  NothingLost<Unusable<typeof was46.isOverdue, typeof now46.isOverdue, 'isOverdue'>>,
  NothingLost<Unusable<typeof was46.isRunId, typeof now46.isRunId, 'isRunId'>>,
  NothingLost<Unusable<typeof was46.jobHoldsPrefix, typeof now46.jobHoldsPrefix, 'jobHoldsPrefix'>>,
  NothingLost<Unusable<typeof was46.jobKey, typeof now46.jobKey, 'jobKey'>>,
  NothingLost<Unusable<typeof was46.jobNameIn, typeof now46.jobNameIn, 'jobNameIn'>>,
  NothingLost<Unusable<typeof was46.jobText, typeof now46.jobText, 'jobText'>>,
  NothingLost<Unusable<typeof was46.jobsPrefix, typeof now46.jobsPrefix, 'jobsPrefix'>>,
  NothingLost<Unusable<typeof was46.parseJob, typeof now46.parseJob, 'parseJob'>>,
]
export type {
  NotifyResult as NotifyResult47,
  NotifySettings as NotifySettings47,
  WebhookFormat as WebhookFormat47,
} from 'registry/notify-settings'
export type Values47 = [
  NothingLost<Unusable<typeof was47.isWebhookUrl, typeof now47.isWebhookUrl, 'isWebhookUrl'>>,
  NothingLost<Unusable<typeof was47.notifyFileText, typeof now47.notifyFileText, 'notifyFileText'>>,
  NothingLost<Unusable<typeof was47.notifyResultFile, typeof now47.notifyResultFile, 'notifyResultFile'>>,
  NothingLost<Unusable<typeof was47.notifySettingsFile, typeof now47.notifySettingsFile, 'notifySettingsFile'>>,
  NothingLost<Unusable<typeof was47.parseNotifyResult, typeof now47.parseNotifyResult, 'parseNotifyResult'>>,
  NothingLost<Unusable<typeof was47.parseNotifySettings, typeof now47.parseNotifySettings, 'parseNotifySettings'>>,
  NothingLost<Unusable<typeof was47.webhookFormats, typeof now47.webhookFormats, 'webhookFormats'>>,
]
export type Values48 = [
  NothingLost<Unusable<typeof was48.bareUrl, typeof now48.bareUrl, 'bareUrl'>>,
  NothingLost<Unusable<typeof was48.hiddenValue, typeof now48.hiddenValue, 'hiddenValue'>>,
  NothingLost<Unusable<typeof was48.isSecretName, typeof now48.isSecretName, 'isSecretName'>>,
  NothingLost<Unusable<typeof was48.looksSecret, typeof now48.looksSecret, 'looksSecret'>>,
  NothingLost<Unusable<typeof was48.shownCause, typeof now48.shownCause, 'shownCause'>>,
  NothingLost<Unusable<typeof was48.shownFields, typeof now48.shownFields, 'shownFields'>>,
  NothingLost<Unusable<typeof was48.shownTag, typeof now48.shownTag, 'shownTag'>>,
  NothingLost<Unusable<typeof was48.shownText, typeof now48.shownText, 'shownText'>>,
  NothingLost<Unusable<typeof was48.shownUrl, typeof now48.shownUrl, 'shownUrl'>>,
  NothingLost<Unusable<typeof was48.withoutEchoes, typeof now48.withoutEchoes, 'withoutEchoes'>>,
  NothingLost<Unusable<typeof was48.withoutSecrets, typeof now48.withoutSecrets, 'withoutSecrets'>>,
  NothingLost<
    Unusable<typeof was48.withoutTerminalSequences, typeof now48.withoutTerminalSequences, 'withoutTerminalSequences'>
  >,
  NothingLost<Unusable<typeof was48.withoutUrlSecrets, typeof now48.withoutUrlSecrets, 'withoutUrlSecrets'>>,
]
export type Values49 = [
  NothingLost<Unusable<typeof was49.memoryText, typeof now49.memoryText, 'memoryText'>>,
  NothingLost<Unusable<typeof was49.sizeText, typeof now49.sizeText, 'sizeText'>>,
]
export type { ListeningSocket as ListeningSocket50 } from 'registry/socket-table'
export type Values50 = [
  NothingLost<Unusable<typeof was50.listeningSocketsIn, typeof now50.listeningSocketsIn, 'listeningSocketsIn'>>,
  NothingLost<Unusable<typeof was50.socketTables, typeof now50.socketTables, 'socketTables'>>,
]
export type Values51 = [NothingLost<Unusable<typeof was51.shellWord, typeof now51.shellWord, 'shellWord'>>]
export type {
  AddressClaim as AddressClaim52,
  HostNetworks as HostNetworks52,
  NetworkEndpoint as NetworkEndpoint52,
  NetworkOverview as NetworkOverview52,
  NetworkPart as NetworkPart52,
} from 'registry/spanning-networks'
export type Values52 = [
  NothingLost<Unusable<typeof was52.claimKey, typeof now52.claimKey, 'claimKey'>>,
  NothingLost<Unusable<typeof was52.clientAlias, typeof now52.clientAlias, 'clientAlias'>>,
  NothingLost<Unusable<typeof was52.endpointLine, typeof now52.endpointLine, 'endpointLine'>>,
  NothingLost<Unusable<typeof was52.nameserversLabel, typeof now52.nameserversLabel, 'nameserversLabel'>>,
  NothingLost<Unusable<typeof was52.networkOverviews, typeof now52.networkOverviews, 'networkOverviews'>>,
  NothingLost<Unusable<typeof was52.networksMeta, typeof now52.networksMeta, 'networksMeta'>>,
  NothingLost<Unusable<typeof was52.parseEndpoints, typeof now52.parseEndpoints, 'parseEndpoints'>>,
  NothingLost<Unusable<typeof was52.partLabels, typeof now52.partLabels, 'partLabels'>>,
  NothingLost<Unusable<typeof was52.readEndpoints, typeof now52.readEndpoints, 'readEndpoints'>>,
  NothingLost<Unusable<typeof was52.readNetworks, typeof now52.readNetworks, 'readNetworks'>>,
  NothingLost<Unusable<typeof was52.replicaSuffix, typeof now52.replicaSuffix, 'replicaSuffix'>>,
  NothingLost<Unusable<typeof was52.routeKey, typeof now52.routeKey, 'routeKey'>>,
  NothingLost<Unusable<typeof was52.sliceBits, typeof now52.sliceBits, 'sliceBits'>>,
  NothingLost<Unusable<typeof was52.subnetBits, typeof now52.subnetBits, 'subnetBits'>>,
  NothingLost<Unusable<typeof was52.withEndpoints, typeof now52.withEndpoints, 'withEndpoints'>>,
  NothingLost<Unusable<typeof was52.withoutRouted, typeof now52.withoutRouted, 'withoutRouted'>>,
]
export type { Subnet as Subnet53 } from 'registry/subnet'
export type Values53 = [
  NothingLost<Unusable<typeof was53.addressIn, typeof now53.addressIn, 'addressIn'>>,
  NothingLost<Unusable<typeof was53.contains, typeof now53.contains, 'contains'>>,
  NothingLost<Unusable<typeof was53.divided, typeof now53.divided, 'divided'>>,
  NothingLost<Unusable<typeof was53.freeSubnet, typeof now53.freeSubnet, 'freeSubnet'>>,
  NothingLost<Unusable<typeof was53.isHostSubnet, typeof now53.isHostSubnet, 'isHostSubnet'>>,
  NothingLost<Unusable<typeof was53.overlaps, typeof now53.overlaps, 'overlaps'>>,
  NothingLost<Unusable<typeof was53.parseSubnet, typeof now53.parseSubnet, 'parseSubnet'>>,
  NothingLost<Unusable<typeof was53.pool, typeof now53.pool, 'pool'>>,
  NothingLost<Unusable<typeof was53.subnetText, typeof now53.subnetText, 'subnetText'>>,
  NothingLost<Unusable<typeof was53.widened, typeof now53.widened, 'widened'>>,
]
export type Values54 = [
  NothingLost<Unusable<typeof was54.isTarEnd, typeof now54.isTarEnd, 'isTarEnd'>>,
  NothingLost<Unusable<typeof was54.tarBlockBytes, typeof now54.tarBlockBytes, 'tarBlockBytes'>>,
  NothingLost<Unusable<typeof was54.tarEnd, typeof now54.tarEnd, 'tarEnd'>>,
  NothingLost<Unusable<typeof was54.tarEntry, typeof now54.tarEntry, 'tarEntry'>>,
  NothingLost<Unusable<typeof was54.tarHeader, typeof now54.tarHeader, 'tarHeader'>>,
  NothingLost<Unusable<typeof was54.tarPadding, typeof now54.tarPadding, 'tarPadding'>>,
]
export type { Typed as Typed55 } from 'registry/typed-values'
export type Values55 = [
  NothingLost<Unusable<typeof was55.dnsServer, typeof now55.dnsServer, 'dnsServer'>>,
  NothingLost<Unusable<typeof was55.hostIn, typeof now55.hostIn, 'hostIn'>>,
  NothingLost<Unusable<typeof was55.hostMistake, typeof now55.hostMistake, 'hostMistake'>>,
  NothingLost<Unusable<typeof was55.isHost, typeof now55.isHost, 'isHost'>>,
  NothingLost<Unusable<typeof was55.isHttpUrl, typeof now55.isHttpUrl, 'isHttpUrl'>>,
  NothingLost<Unusable<typeof was55.typedDuration, typeof now55.typedDuration, 'typedDuration'>>,
  NothingLost<Unusable<typeof was55.typedHost, typeof now55.typedHost, 'typedHost'>>,
  NothingLost<Unusable<typeof was55.typedText, typeof now55.typedText, 'typedText'>>,
  NothingLost<Unusable<typeof was55.typedTruth, typeof now55.typedTruth, 'typedTruth'>>,
]
export type Values56 = [
  NothingLost<Unusable<typeof was56.isStandardOutput, typeof now56.isStandardOutput, 'isStandardOutput'>>,
  NothingLost<Unusable<typeof was56.removeUserFile, typeof now56.removeUserFile, 'removeUserFile'>>,
  NothingLost<Unusable<typeof was56.writeUserFile, typeof now56.writeUserFile, 'writeUserFile'>>,
]
export type Values57 = [
  NothingLost<Unusable<typeof was57.consulVersion, typeof now57.consulVersion, 'consulVersion'>>,
  NothingLost<Unusable<typeof was57.rollcallVersion, typeof now57.rollcallVersion, 'rollcallVersion'>>,
]
export type Values58 = [
  NothingLost<Unusable<typeof was58.witnessKey, typeof now58.witnessKey, 'witnessKey'>>,
  NothingLost<Unusable<typeof was58.witnessMark, typeof now58.witnessMark, 'witnessMark'>>,
]
