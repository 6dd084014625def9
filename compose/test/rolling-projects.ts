/** The services that the tests of rolling updates deploy. `container-double.ts` explains the variables. */
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'

export interface ServiceModel extends ComposeService {
  environment: Record<string, string>
  hostname?: string
  user?: string
  healthcheck?: { test: string[] } | undefined
  restart?: string
  depends_on?: Record<string, { condition: string; restart?: boolean }>
}

/** Each service follows its dependencies. */
export type Services = Record<string, ServiceModel>
type Variables = Record<string, string>

const healthcheck = { test: ['CMD', 'true'] }

/** Version 1 is ready at once, and later versions take a moment. */
export const plain = (version: number, variables: Variables = {}): ServiceModel => ({
  image: 'app',
  network_mode: 'none',
  environment: { VERSION: `${version}`, READY_AFTER: version === 1 ? '0' : '300', ...variables },
})

export const web = (version: number, variables: Variables = {}, replicas = 1, update_config = {}): ServiceModel => ({
  ...plain(version, variables),
  healthcheck,
  deploy: { replicas, update_config },
})

export const database = (version: number, variables: Variables = {}, update_config = {}): ServiceModel => ({
  ...web(version, variables, 1, update_config),
  restart: 'always',
  volumes: [
    { type: 'volume', source: 'rows', target: '/rows' },
    { type: 'volume', target: '/anonymous' },
  ],
})

/** Only `front` is the same in all versions. */
export const shop = (
  version: number,
  { migrationStatus = 0, restart = false, replicas = 2, variables = {} } = {},
): Services => ({
  db: database(version),
  migrate: {
    ...plain(version, { EXIT_AFTER: '0', EXIT_STATUS: `${migrationStatus}` }),
    depends_on: { db: { condition: 'service_healthy' } },
  },
  web: {
    ...web(version, variables, replicas),
    depends_on: { migrate: { condition: 'service_completed_successfully' } },
  },
  front: { ...web(1), depends_on: { web: { condition: 'service_started', restart } } },
})
