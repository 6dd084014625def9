/** Rollcall's starter on an engine double. The starter runs the real commands that tell whether a host's files have changed. */
import { spawnSync } from 'node:child_process'
import type { EngineDouble } from './engine-double.ts'
import { composeRequest, type ProxyBench } from './proxy-bench.ts'

export function addStarter(bench: ProxyBench, engine: EngineDouble): void {
  const labels = { 'com.docker.compose.project': 'rollcall', 'org.opencontainers.image.title': 'rollcall/registrator' }
  engine.start(engine.create('starter', composeRequest('starter', { labels })))
  engine.execute = ([program, ...words]) => {
    const args = words.map((word) => word.replace(/^\/host/, bench.rootOf(engine.name)))
    return `${spawnSync(program!, args).stdout}`
  }
}
