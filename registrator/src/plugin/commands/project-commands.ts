export { compose, needsCluster } from './compose.ts'
export { forget } from './forget.ts'
export { plan } from './plan.ts'
