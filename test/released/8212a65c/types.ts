/** Made by record.ts: everything that can be imported from the packages of this release. */

import type * as now1 from 'registry/client'
import type * as now2 from 'registry/connection'
import type * as now3 from 'registry/container-marks'
import type * as now4 from 'registry/dns-codec'
import type * as now5 from 'registry/dns-framing'
import type * as now6 from 'registry/dns-message'
import type * as now7 from 'registry/go-time'
import type * as now8 from 'registry/ip'
import type * as now9 from 'registry/model'
import type * as now10 from 'registry/notices'
import type * as now11 from 'registry/pattern'
import type * as now12 from 'registry/project-words'
import type * as now13 from 'registry/projects'
import type * as now14 from 'registry/reconciler'
import type * as now15 from 'registry/resolv-conf'
import type * as now16 from 'registry/secrets'
import type * as now17 from 'registry/typed-values'
import type * as now18 from 'registry/versions'
import type * as now0 from '../library.ts'
import type { Lost, NothingLost, Unusable } from '../signatures.ts'
import type * as was14 from './declarations/registry/src/agent/reconciler.js'
import type * as was2 from './declarations/registry/src/cli/agent-connection.js'
import type * as was18 from './declarations/registry/src/cli/versions.js'
import type * as was1 from './declarations/registry/src/client/client.js'
import type * as was3 from './declarations/registry/src/container-marks.js'
import type * as was4 from './declarations/registry/src/dns/codec.js'
import type * as was5 from './declarations/registry/src/dns/connection.js'
import type * as was6 from './declarations/registry/src/dns/message.js'
import type * as was15 from './declarations/registry/src/dns/resolv-conf.js'
import type * as was7 from './declarations/registry/src/go-time.js'
import type * as was8 from './declarations/registry/src/ip.js'
import type * as was9 from './declarations/registry/src/model.js'
import type * as was10 from './declarations/registry/src/notices.js'
import type * as was11 from './declarations/registry/src/pattern.js'
import type * as was13 from './declarations/registry/src/projects.js'
import type * as was12 from './declarations/registry/src/words/project-words.js'
import type * as was16 from './declarations/registry/src/words/secrets.js'
import type * as was17 from './declarations/registry/src/words/typed-values.js'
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
export type { Environment as Environment2 } from 'registry/connection'
export type Values2 = [
  NothingLost<Unusable<typeof was2.agentAddress, typeof now2.agentAddress, 'agentAddress'>>,
  NothingLost<Unusable<typeof was2.asProgram, typeof now2.asProgram, 'asProgram'>>,
  NothingLost<Unusable<typeof was2.connect, typeof now2.connect, 'connect'>>,
  NothingLost<Unusable<typeof was2.connectionFlags, typeof now2.connectionFlags, 'connectionFlags'>>,
  NothingLost<Unusable<typeof was2.datacenterFlag, typeof now2.datacenterFlag, 'datacenterFlag'>>,
  NothingLost<Unusable<typeof was2.hostWithoutPort, typeof now2.hostWithoutPort, 'hostWithoutPort'>>,
  NothingLost<Unusable<typeof was2.idleStaleFlag, typeof now2.idleStaleFlag, 'idleStaleFlag'>>,
  NothingLost<Unusable<typeof was2.staleFlag, typeof now2.staleFlag, 'staleFlag'>>,
]
export type { NamingScheme as NamingScheme3 } from 'registry/container-marks'
export type Values3 = [
  NothingLost<Unusable<typeof was3.containerMarks, typeof now3.containerMarks, 'containerMarks'>>,
  NothingLost<Unusable<typeof was3.containerNotices, typeof now3.containerNotices, 'containerNotices'>>,
  NothingLost<Unusable<typeof was3.defaultCheckId, typeof now3.defaultCheckId, 'defaultCheckId'>>,
  NothingLost<Unusable<typeof was3.dockerCheckHours, typeof now3.dockerCheckHours, 'dockerCheckHours'>>,
  NothingLost<Unusable<typeof was3.dockerCheckId, typeof now3.dockerCheckId, 'dockerCheckId'>>,
  NothingLost<Unusable<typeof was3.drainingOutput, typeof now3.drainingOutput, 'drainingOutput'>>,
  NothingLost<Unusable<typeof was3.isNamingScheme, typeof now3.isNamingScheme, 'isNamingScheme'>>,
  NothingLost<Unusable<typeof was3.isStarting, typeof now3.isStarting, 'isStarting'>>,
  NothingLost<Unusable<typeof was3.isUnconfirmed, typeof now3.isUnconfirmed, 'isUnconfirmed'>>,
  NothingLost<Unusable<typeof was3.markOf, typeof now3.markOf, 'markOf'>>,
  NothingLost<Unusable<typeof was3.namingSchemes, typeof now3.namingSchemes, 'namingSchemes'>>,
  NothingLost<Unusable<typeof was3.notAnsweredYetOutput, typeof now3.notAnsweredYetOutput, 'notAnsweredYetOutput'>>,
  NothingLost<Unusable<typeof was3.startedCause, typeof now3.startedCause, 'startedCause'>>,
  NothingLost<Unusable<typeof was3.startingOutput, typeof now3.startingOutput, 'startingOutput'>>,
  NothingLost<Unusable<typeof was3.unconfirmedOutput, typeof now3.unconfirmedOutput, 'unconfirmedOutput'>>,
]
export type Values4 = [
  NothingLost<Unusable<typeof was4.clientSubnetCode, typeof now4.clientSubnetCode, 'clientSubnetCode'>>,
  NothingLost<Unusable<typeof was4.decode, typeof now4.decode, 'decode'>>,
  NothingLost<Unusable<typeof was4.decodeQuestions, typeof now4.decodeQuestions, 'decodeQuestions'>>,
  NothingLost<Unusable<typeof was4.encode, typeof now4.encode, 'encode'>>,
  NothingLost<Unusable<typeof was4.encodeWithin, typeof now4.encodeWithin, 'encodeWithin'>>,
  NothingLost<Unusable<typeof was4.isInternet, typeof now4.isInternet, 'isInternet'>>,
  NothingLost<Unusable<typeof was4.replySubnet, typeof now4.replySubnet, 'replySubnet'>>,
]
export type { Stream as Stream5 } from 'registry/dns-framing'
export type Values5 = [
  NothingLost<Unusable<typeof was5.Connection, typeof now5.Connection, 'Connection'>>,
  NothingLost<Unusable<typeof was5.framed, typeof now5.framed, 'framed'>>,
  NothingLost<Unusable<typeof was5.takeMessage, typeof now5.takeMessage, 'takeMessage'>>,
]
export type {
  Edns as Edns6,
  EdnsOption as EdnsOption6,
  Message as Message6,
  Name as Name6,
  Question as Question6,
  RecordData as RecordData6,
  RecursorQuery as RecursorQuery6,
  ResourceRecord as ResourceRecord6,
  Transport as Transport6,
} from 'registry/dns-message'
export type Values6 = [
  NothingLost<Unusable<typeof was6.classes, typeof now6.classes, 'classes'>>,
  NothingLost<Unusable<typeof was6.headerLength, typeof now6.headerLength, 'headerLength'>>,
  NothingLost<Unusable<typeof was6.opcodes, typeof now6.opcodes, 'opcodes'>>,
  NothingLost<Unusable<typeof was6.ownQueryId, typeof now6.ownQueryId, 'ownQueryId'>>,
  NothingLost<Unusable<typeof was6.queryMessage, typeof now6.queryMessage, 'queryMessage'>>,
  NothingLost<Unusable<typeof was6.rcodes, typeof now6.rcodes, 'rcodes'>>,
  NothingLost<Unusable<typeof was6.record, typeof now6.record, 'record'>>,
  NothingLost<Unusable<typeof was6.types, typeof now6.types, 'types'>>,
]
export type Values7 = [
  NothingLost<Unusable<typeof was7.goTimeString, typeof now7.goTimeString, 'goTimeString'>>,
  NothingLost<Unusable<typeof was7.parseRfc3339, typeof now7.parseRfc3339, 'parseRfc3339'>>,
  NothingLost<Unusable<typeof was7.rfc3339Time, typeof now7.rfc3339Time, 'rfc3339Time'>>,
]
export type Values8 = [
  NothingLost<Unusable<typeof was8.canonicalIp, typeof now8.canonicalIp, 'canonicalIp'>>,
  NothingLost<Unusable<typeof was8.formatIp, typeof now8.formatIp, 'formatIp'>>,
  NothingLost<Unusable<typeof was8.parseIp, typeof now8.parseIp, 'parseIp'>>,
  NothingLost<Unusable<typeof was8.parseIpv4, typeof now8.parseIpv4, 'parseIpv4'>>,
]
export type {
  Address as Address9,
  AutopilotConfiguration as AutopilotConfiguration9,
  Base64 as Base649,
  Check as Check9,
  CheckId as CheckId9,
  CheckResult as CheckResult9,
  CheckStatus as CheckStatus9,
  ClusterEvent as ClusterEvent9,
  ClusterEventKind as ClusterEventKind9,
  ConfigEntry as ConfigEntry9,
  ConfigEntryDefinition as ConfigEntryDefinition9,
  Coordinate as Coordinate9,
  Index as Index9,
  Instance as Instance9,
  KvPair as KvPair9,
  Member as Member9,
  MemberStatus as MemberStatus9,
  Millis as Millis9,
  NamedPort as NamedPort9,
  Node as Node9,
  NodeCoordinate as NodeCoordinate9,
  NodeDefinition as NodeDefinition9,
  NodeId as NodeId9,
  NodeName as NodeName9,
  PreparedQuery as PreparedQuery9,
  PreparedQueryDefinition as PreparedQueryDefinition9,
  PreparedQueryService as PreparedQueryService9,
  RaftIndexes as RaftIndexes9,
  Service as Service9,
  ServiceAddress as ServiceAddress9,
  ServiceDefinition as ServiceDefinition9,
  ServiceId as ServiceId9,
  ServiceName as ServiceName9,
  Session as Session9,
  SessionBehavior as SessionBehavior9,
  SessionDefinition as SessionDefinition9,
  SessionId as SessionId9,
  Stamps as Stamps9,
  Term as Term9,
  UserEvent as UserEvent9,
  Weights as Weights9,
} from 'registry/model'
export type Values9 = [
  NothingLost<Unusable<typeof was9.autopilotDefault, typeof now9.autopilotDefault, 'autopilotDefault'>>,
  NothingLost<Unusable<typeof was9.clusterEventKinds, typeof now9.clusterEventKinds, 'clusterEventKinds'>>,
  NothingLost<Unusable<typeof was9.consulServiceId, typeof now9.consulServiceId, 'consulServiceId'>>,
  NothingLost<Unusable<typeof was9.isLive, typeof now9.isLive, 'isLive'>>,
  NothingLost<Unusable<typeof was9.noBuildDate, typeof now9.noBuildDate, 'noBuildDate'>>,
  NothingLost<Unusable<typeof was9.nodeMaintenanceId, typeof now9.nodeMaintenanceId, 'nodeMaintenanceId'>>,
  NothingLost<Unusable<typeof was9.privateNetworkService, typeof now9.privateNetworkService, 'privateNetworkService'>>,
  NothingLost<Unusable<typeof was9.privateNetworkTag, typeof now9.privateNetworkTag, 'privateNetworkTag'>>,
  NothingLost<Unusable<typeof was9.serfHealthId, typeof now9.serfHealthId, 'serfHealthId'>>,
  NothingLost<
    Unusable<typeof was9.serviceMaintenancePrefix, typeof now9.serviceMaintenancePrefix, 'serviceMaintenancePrefix'>
  >,
  NothingLost<Unusable<typeof was9.versionMetaKey, typeof now9.versionMetaKey, 'versionMetaKey'>>,
]
export type { Notice as Notice10 } from 'registry/notices'
export type Values10 = [
  NothingLost<Unusable<typeof was10.boundedNotices, typeof now10.boundedNotices, 'boundedNotices'>>,
  NothingLost<Unusable<typeof was10.noticeFactsMax, typeof now10.noticeFactsMax, 'noticeFactsMax'>>,
  NothingLost<Unusable<typeof was10.noticeLease, typeof now10.noticeLease, 'noticeLease'>>,
  NothingLost<Unusable<typeof was10.noticeTextMax, typeof now10.noticeTextMax, 'noticeTextMax'>>,
  NothingLost<Unusable<typeof was10.noticesMax, typeof now10.noticesMax, 'noticesMax'>>,
]
export type { Captures as Captures11, Effort as Effort11, Pattern as Pattern11 } from 'registry/pattern'
export type Values11 = [
  NothingLost<Unusable<typeof was11.BadPattern, typeof now11.BadPattern, 'BadPattern'>>,
  NothingLost<Unusable<typeof was11.PatternTooCostly, typeof now11.PatternTooCostly, 'PatternTooCostly'>>,
  NothingLost<Unusable<typeof was11.compileCaptures, typeof now11.compileCaptures, 'compileCaptures'>>,
  NothingLost<Unusable<typeof was11.compilePattern, typeof now11.compilePattern, 'compilePattern'>>,
  NothingLost<Unusable<typeof was11.effortMax, typeof now11.effortMax, 'effortMax'>>,
]
export type { ProjectOverview as ProjectOverview12 } from 'registry/project-words'
export type Values12 = [
  NothingLost<Unusable<typeof was12.destinationLines, typeof now12.destinationLines, 'destinationLines'>>,
  NothingLost<Unusable<typeof was12.nameFaultTexts, typeof now12.nameFaultTexts, 'nameFaultTexts'>>,
  NothingLost<Unusable<typeof was12.placeText, typeof now12.placeText, 'placeText'>>,
  NothingLost<Unusable<typeof was12.projectOverviews, typeof now12.projectOverviews, 'projectOverviews'>>,
  NothingLost<Unusable<typeof was12.serviceOf, typeof now12.serviceOf, 'serviceOf'>>,
]
export type {
  Destination as Destination13,
  HostProjects as HostProjects13,
  NameFault as NameFault13,
  ProjectContainer as ProjectContainer13,
  ProjectNetwork as ProjectNetwork13,
} from 'registry/projects'
export type Values13 = [
  NothingLost<Unusable<typeof was13.destinationsOf, typeof now13.destinationsOf, 'destinationsOf'>>,
  NothingLost<Unusable<typeof was13.isProjectName, typeof now13.isProjectName, 'isProjectName'>>,
  NothingLost<Unusable<typeof was13.mayTalk, typeof now13.mayTalk, 'mayTalk'>>,
  NothingLost<Unusable<typeof was13.projectMeta, typeof now13.projectMeta, 'projectMeta'>>,
  NothingLost<Unusable<typeof was13.readProjects, typeof now13.readProjects, 'readProjects'>>,
]
export type { ReconcilerOptions as ReconcilerOptions14 } from 'registry/reconciler'
export type Values14 = [NothingLost<Unusable<typeof was14.Reconciler, typeof now14.Reconciler, 'Reconciler'>>]
export type Values15 = [
  NothingLost<Unusable<typeof was15.nameservers, typeof now15.nameservers, 'nameservers'>>,
  NothingLost<Unusable<typeof was15.relayOf, typeof now15.relayOf, 'relayOf'>>,
]
export type Values16 = [
  NothingLost<Unusable<typeof was16.hiddenValue, typeof now16.hiddenValue, 'hiddenValue'>>,
  NothingLost<Unusable<typeof was16.looksSecret, typeof now16.looksSecret, 'looksSecret'>>,
  NothingLost<Unusable<typeof was16.shownCause, typeof now16.shownCause, 'shownCause'>>,
  NothingLost<Unusable<typeof was16.shownTag, typeof now16.shownTag, 'shownTag'>>,
  NothingLost<Unusable<typeof was16.shownText, typeof now16.shownText, 'shownText'>>,
  NothingLost<Unusable<typeof was16.withoutSecrets, typeof now16.withoutSecrets, 'withoutSecrets'>>,
]
export type { Typed as Typed17 } from 'registry/typed-values'
export type Values17 = [
  NothingLost<Unusable<typeof was17.hostIn, typeof now17.hostIn, 'hostIn'>>,
  NothingLost<Unusable<typeof was17.hostMistake, typeof now17.hostMistake, 'hostMistake'>>,
  NothingLost<Unusable<typeof was17.isHost, typeof now17.isHost, 'isHost'>>,
  NothingLost<Unusable<typeof was17.typedDuration, typeof now17.typedDuration, 'typedDuration'>>,
  NothingLost<Unusable<typeof was17.typedHost, typeof now17.typedHost, 'typedHost'>>,
  NothingLost<Unusable<typeof was17.typedText, typeof now17.typedText, 'typedText'>>,
  NothingLost<Unusable<typeof was17.typedTruth, typeof now17.typedTruth, 'typedTruth'>>,
]
export type Values18 = [
  NothingLost<Unusable<typeof was18.consulVersion, typeof now18.consulVersion, 'consulVersion'>>,
  NothingLost<Unusable<typeof was18.rollcallVersion, typeof now18.rollcallVersion, 'rollcallVersion'>>,
]
