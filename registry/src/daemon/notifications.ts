/**
 * Messages about problems (`notify`). The leader reports those of the cluster, and notes in a key what it has reported,
 * for the next leader. If it has no receiver or does not reach it, other agents take over, one after the other. Each
 * agent reports the problems that only it knows (its certificates, its disk); while there is no leader, the live server
 * with the smallest name reports that. `notifications/` decides what is news, and what is sent again.
 */
import type { Agent } from '../agent/agent.ts'
import type { NotifySettings, WebhookFormat } from '../api/plugin/notify-settings.ts'
import { type PlannedWork, parsePlannedWork, plannedWorkKey } from '../api/plugin/planned-work.ts'
import type { NotifyConfig } from '../config/agent-config.ts'
import type { ClusterState } from '../diagnosis/cluster-state.ts'
import type { OwnFacts } from '../diagnosis/own-facts.ts'
import { PermissionDenied, Refused } from '../errors.ts'
import type { Io } from '../io/io.ts'
import { type WebhookAnswer, WebhookSender, type WebhookTarget } from '../io/node-webhook.ts'
import { TimeSlice } from '../io/time-slice.ts'
import type { Millis } from '../model.ts'
import { isHeartbeatDue } from '../notifications/heartbeat.ts'
import { messageText } from '../notifications/message-text.ts'
import {
  agentKeysPrefix,
  emptyState,
  type NotificationMessage,
  type NotificationState,
  parseState,
} from '../notifications/notification-state.ts'
import { Notifier } from '../notifications/notifier.ts'
import { leaderProblemId, withoutFalseAlarm } from '../notifications/obsolete-alarms.ts'
import { withPlannedWork } from '../notifications/planned-alerts.ts'
import type { Turn } from '../notifications/problem-history.ts'
import { webhookPayload } from '../notifications/webhook-formats.ts'
import { NotifySettingsFile } from './notify-settings-file.ts'
import { filesReadableByAll, readWebhookTarget } from './webhook-target.ts'

interface NotificationsOptions {
  agent: Agent
  io: Pick<Io, 'clock' | 'random' | 'log' | 'turn'>
  facts: OwnFacts
  dataDir: string | undefined
}

interface Receiver {
  format: WebhookFormat
  /** @throws BadRequest */
  target(): WebhookTarget
}

const targetAt = (url: string): WebhookTarget => ({ url: new URL(url), headers: {} })

const failureIn = ({ status, text }: WebhookAnswer): string =>
  status < 200 || status > 299 ? `the receiver responded with ${status} ${text}`.trimEnd() : ''

const failureOf = (answer: Promise<WebhookAnswer>): Promise<string> =>
  answer.then(failureIn, (error: Error) => error.message)

const lookEvery: Millis = 2_000
/** Looking for problems takes at most 1/`lookShare` of the time: with ten thousand instances it is slow. */
const lookShare = 100
/** Longest pause between two looks: on a busy host a look may only seem slow. */
const lookPauseMax: Millis = 20_000
const sliceLength: Millis = 4
/** This agent delays a message by this time for each agent that comes before it. */
const takeoverAfter: Millis = 60_000
/** As the default of `notify.pause`. */
const defaultPause: Millis = 60_000
const clusterKey = `${agentKeysPrefix}notify/cluster`

export class Notifications {
  readonly #options: NotificationsOptions
  readonly #timer: NodeJS.Timeout
  readonly #sender = new WebhookSender()
  readonly #file: NotifySettingsFile | undefined
  #heartbeat = { at: -Infinity, failure: '' }
  #config: NotifyConfig | undefined
  #cluster: Notifier
  #own: Notifier
  /** The state of this agent's own messages. A copy is in a key, if it may write one, and is read after a restart. */
  #ownState: NotificationState | undefined
  #savedState = emptyState
  #isSaving = false
  #isLooking = false
  #lookFrom: Millis = 0
  #wasRefused = false
  #undelivered: { since: Millis; reason: string } | undefined
  #isBusy = { cluster: false, own: false, settings: false }

  constructor(options: NotificationsOptions) {
    this.#options = options
    this.#cluster = this.#notifier()
    this.#own = this.#notifier()
    const { dataDir, io } = options
    const listener = { log: io.log, onChange: () => this.#retryNow(), tryUrls: this.#tryUrls.bind(this) }
    this.#file = dataDir === undefined ? undefined : new NotifySettingsFile(dataDir, listener)
    const refresh = (): void => void this.#once('settings', async () => this.#file?.refresh())
    refresh()
    this.#timer = setInterval(() => {
      refresh()
      void this.#look()
    }, lookEvery).unref()
  }

  /** Without a configuration nothing is sent. Unusable files do not keep the agent from starting. */
  start(config: NotifyConfig | undefined): void {
    const { log } = this.#options.io
    this.#config = config
    if (config === undefined) return
    for (const file of filesReadableByAll(config)) {
      log(
        'warn',
        'agent',
        `${file} contains secrets, but every user on this host can read it; restrict it with chmod o-r`,
      )
    }
    try {
      readWebhookTarget(config)
    } catch (error) {
      log('error', 'agent', `cannot send notifications: ${(error as Error).message}`)
    }
  }

  /** @returns a function that applies the configuration @throws BadRequest if its files cannot be used */
  prepareReload(config: NotifyConfig | undefined): () => void {
    if (config !== undefined) readWebhookTarget(config)
    return () => {
      this.#config = config
      this.#retryNow()
    }
  }

  #retryNow(): void {
    this.#undelivered = undefined
    this.#cluster.retryNow()
    this.#own.retryNow()
  }

  /** The URL of `docker rollcall notify` takes precedence, and never gets the headers that are meant for another receiver. */
  get #receiver(): Receiver | undefined {
    const [settings, config] = [this.#file?.settings, this.#config]
    if (settings?.url) return { format: settings.webhookFormat, target: () => targetAt(settings.url) }
    return config && { format: config.format, target: () => readWebhookTarget(config) }
  }

  /** See `OwnFacts.undelivered`. */
  get undelivered() {
    return this.#receiver && this.#undelivered
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** Sends a message at once, and returns what the receiver answers. @throws Refused if there is no receiver, or no answer */
  async test(receiver = this.#receiver): Promise<WebhookAnswer> {
    if (receiver === undefined)
      throw new Refused('notifications are disabled on this agent, because notify.url_file is not set')
    const { clock, random } = this.#options.io
    const at = clock.wall()
    const title = 'This is a test'
    const detail = `Notifications from ${this.#self.node} will be delivered here.`
    const news = [{ id: 'test', state: 'new' as const, status: 'warning' as const, title, detail, since: at, times: 1 }]
    try {
      return await this.#post(receiver, { id: random.uuid(), at, by: this.#self.node, news }, true)
    } catch (error) {
      throw new Refused((error as Error).message, { cause: error })
    }
  }

  async #tryUrls({ url, webhookFormat, heartbeatUrl }: NonNullable<NotifySettings['trial']>): Promise<string> {
    const message = url && (await failureOf(this.test({ format: webhookFormat, target: () => targetAt(url) })))
    if (message) return `the test notification has failed: ${message}`
    const heartbeat = heartbeatUrl && (await this.#callHeartbeat(heartbeatUrl))
    return heartbeat && `the heartbeat has failed: ${heartbeat}`
  }

  /** @returns why the call has failed, or '' */
  async #callHeartbeat(url: string): Promise<string> {
    this.#heartbeat.at = this.#moment.now
    const failure = await failureOf(this.#sender.send(targetAt(url), { method: 'GET', headers: {}, body: '' }))
    if (failure && failure !== this.#heartbeat.failure)
      this.#options.io.log('warn', 'agent', `could not send the heartbeat: ${failure}`)
    this.#heartbeat.failure = failure
    return failure
  }

  get #self() {
    const { name, datacenter } = this.#options.agent.identity
    return { node: name, datacenter }
  }

  #notifier(): Notifier {
    const { random } = this.#options.io
    return new Notifier({
      node: this.#self.node,
      pause: () => this.#config?.pause ?? defaultPause,
      newId: () => random.uuid(),
    })
  }

  async #post(receiver: Receiver, message: NotificationMessage, isTest = false): Promise<WebhookAnswer> {
    const target = receiver.target()
    const payload = (isShort: boolean) => webhookPayload(receiver.format, message, this.#self, { isTest, isShort })
    const long = payload(false)
    const answer = await this.#sender.send(target, long)
    const short = payload(true)
    const isTooLong = (answer.status === 400 || answer.status === 413) && short.body !== long.body
    return isTooLong ? this.#sender.send(target, short) : answer
  }

  async #look(): Promise<void> {
    const [receiver, heartbeatUrl] = [this.#receiver, this.#file?.settings?.heartbeatUrl]
    if (!(receiver || heartbeatUrl) || this.#isLooking || this.#moment.now < this.#lookFrom) return
    this.#isLooking = true
    const { agent, facts } = this.#options
    let began = this.#moment.now
    try {
      // Loaded lazily: an agent without notifications does not need this code in memory.
      const { reportedProblems } = await import('../diagnosis/problems/reported-problems.ts')
      await import('../diagnosis/cluster-state.ts')
      // The one-time import does not count as time spent looking.
      began = this.#moment.now
      const state = await this.#clusterState()
      const all = reportedProblems(agent, state, facts)
      const silentHosts = state.hosts.filter(({ isSilent }) => isSilent).map(({ node }) => node.name)
      const problems = { ...all, ...withPlannedWork(all, this.#plannedWork(), silentHosts) }
      const moment = this.#moment
      const isDue = isHeartbeatDue(moment.now - this.#heartbeat.at, agent.leader() !== '', [
        ...problems.cluster,
        ...problems.own,
      ])
      if (heartbeatUrl && isDue) void this.#callHeartbeat(heartbeatUrl)
      if (receiver === undefined) return
      this.#cluster.observe(moment, problems.cluster, problems.isCovered)
      this.#own.observe(moment, problems.own, () => false)
      const { speakers } = problems
      const [first = ''] = speakers
      const position = speakers.indexOf(agent.identity.name)
      const delay = takeoverAfter * (position === -1 ? speakers.length : position)
      void this.#once('cluster', () => this.#reportCluster(receiver, { delay, first }))
      void this.#once('own', () =>
        this.#reportOwn(receiver, { delay: 0, mayReport: (id) => id !== leaderProblemId || position === 0 }),
      )
    } catch (error) {
      // A failure here must not end the agent.
      this.#options.io.log('error', 'agent', `cannot check for problems to notify about: ${(error as Error).message}`)
    } finally {
      this.#lookFrom = this.#moment.now + Math.min(lookPauseMax, lookShare * (this.#moment.now - began))
      this.#isLooking = false
    }
  }

  /** Builds the cluster's state in steps, so that other work goes on meanwhile. */
  async #clusterState(): Promise<ClusterState> {
    const { agent, io } = this.#options
    const { clusterStateSteps } = await import('../diagnosis/cluster-state.ts')
    return new TimeSlice(io, sliceLength).run(clusterStateSteps(agent, !this.#config?.withOutput))
  }

  #plannedWork(): PlannedWork | undefined {
    const pair = this.#options.agent.view.kv(plannedWorkKey).value
    return pair && parsePlannedWork(Buffer.from(pair.value).toString(), pair.session)
  }

  get #moment() {
    const { clock } = this.#options.io
    return { now: clock.now(), wall: clock.wall() }
  }

  /** Sends one message at a time. */
  async #once(which: 'cluster' | 'own' | 'settings', act: () => Promise<void>): Promise<void> {
    if (this.#isBusy[which]) return
    this.#isBusy[which] = true
    try {
      await act()
    } catch (error) {
      const isFirst = error instanceof PermissionDenied && !this.#wasRefused
      const remedy = isFirst
        ? '; see docs/reference/notifications.md for the permissions that the agent token needs'
        : ''
      this.#wasRefused ||= isFirst
      const reason = (error as Error).message
      this.#options.io.log(isFirst ? 'warn' : 'debug', 'agent', `notifications are delayed: ${reason}${remedy}`)
    } finally {
      this.#isBusy[which] = false
    }
  }

  async #reportCluster(receiver: Receiver, turn: Turn): Promise<void> {
    const { agent } = this.#options
    while (agent.leader() !== '') {
      const { state, index } = this.#stateIn(clusterKey)
      const next = this.#cluster.next(this.#moment, state, turn)
      if (next === undefined) {
        if (!(await this.#sendDue(receiver, this.#cluster, state, turn))) return
        continue
      }
      const value = Buffer.from(JSON.stringify(next))
      const command = { type: 'kv.set', key: clusterKey, value, flags: '0', cas: index } as const
      const write = agent.isLeader ? agent.writeAsLeader(command) : agent.write(command, agent.acl.ownKey('work'))
      // Another agent may have written the key meanwhile: the next look finds what is left to report.
      if (!(await write).value) return
    }
  }

  async #reportOwn(receiver: Receiver, turn: Turn): Promise<void> {
    const { agent } = this.#options
    const before = this.#ownState
    if (before !== undefined && agent.leader() !== '') {
      this.#ownState = withoutFalseAlarm(before, this.#self.node, agent.view.clusterEvents().value)
      // No delivery will follow that could clear the failure.
      if (this.#ownState !== before && this.#ownState.messages.length === 0) {
        this.#undelivered = undefined
        this.#own.retryNow()
      }
    }
    for (;;) {
      // After a restart, the state comes from the key.
      const state = this.#ownState ?? this.#stateIn(this.#ownKey).state
      const next = this.#own.next(this.#moment, state, turn)
      if (next !== undefined) this.#ownState = next
      else if (!(await this.#sendDue(receiver, this.#own, state, turn))) break
    }
    void this.#saveOwn()
  }

  /** @returns whether a message was delivered, so that there may be another one */
  async #sendDue(receiver: Receiver, notifier: Notifier, state: NotificationState, turn: Turn): Promise<boolean> {
    const message = notifier.due(this.#moment, state, turn)
    if (message === undefined) return false
    const { log } = this.#options.io
    const { title } = messageText(message)
    const failed = (reason: string, retryAfter?: Millis) => {
      this.#undelivered = { since: this.#undelivered?.since ?? this.#moment.wall, reason }
      const wait = notifier.sent(this.#moment, message, false, retryAfter)
      log('warn', 'agent', `could not deliver a notification: ${reason}; next attempt in ${wait / 1000} s`, { title })
      return false
    }
    try {
      const answer = await this.#post(receiver, message)
      if (failureIn(answer)) return failed(failureIn(answer), answer.retryAfter)
    } catch (error) {
      return failed((error as Error).message)
    }
    notifier.sent(this.#moment, message, true)
    this.#undelivered = undefined
    log('info', 'agent', 'notification delivered', { title })
    return true
  }

  #stateIn(key: string): { state: NotificationState; index: number } {
    const pair = this.#options.agent.view.kv(key).value
    const text = pair === undefined ? undefined : Buffer.from(pair.value).toString()
    return { state: parseState(text), index: pair?.modifyIndex ?? 0 }
  }

  get #ownKey(): string {
    return `${agentKeysPrefix}notify/agents/${this.#self.node}`
  }

  /** Saves the state of own messages. If the token may not, a restart repeats those about lasting problems. */
  async #saveOwn(): Promise<void> {
    const { agent } = this.#options
    const state = this.#ownState
    if (state === undefined || state === this.#savedState || this.#isSaving || agent.leader() === '') return
    this.#isSaving = true
    const key = this.#ownKey
    const isEmpty = Object.keys(state.open).length === 0 && state.messages.length === 0
    const value = Buffer.from(JSON.stringify(state))
    try {
      if (!isEmpty) await agent.write({ type: 'kv.set', key, value, flags: '0' }, agent.acl.ownKey('work'))
      else if (agent.view.kv(key).value !== undefined)
        await agent.write({ type: 'kv.delete', key }, agent.acl.ownKey('work'))
    } catch (error) {
      this.#options.io.log(
        'debug',
        'agent',
        `could not record which notifications were sent: ${(error as Error).message}`,
      )
    } finally {
      this.#savedState = state
      this.#isSaving = false
    }
  }
}
