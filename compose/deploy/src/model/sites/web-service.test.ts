import assert from 'node:assert/strict'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import type { ImagePorts } from './http-ports.ts'
import { likelyWebService } from './web-service.ts'

/** @param ports such as `8080:80` */
const service = (image: string, ...ports: string[]): ComposeService => ({
  image,
  ports: ports.map((text) => ({ published: text.replace(/:.*/, ''), target: Number(text.replace(/.*:/, '')) })),
})

function guess(services: Record<string, ComposeService>, imagePorts: ImagePorts = {}): string | undefined {
  const web = likelyWebService({ name: 'shop', services }, Object.keys(services), imagePorts)
  return web && `${web.name}:${web.port}`
}

describe('the likely web service', () => {
  it('is neither a database nor its administration', () => {
    const tools = { db: service('mariadb:11', '3306:3306'), sql: service('phpmyadmin', '80:80') }
    assert.equal(guess({ ...tools, blog: service('wordpress', '8080:80') }), 'blog:80')
    assert.equal(guess({ search: service('docker.io/library/elasticsearch:8', '9200:9200') }), undefined)
  })

  it('is the proxy in front of the application', () => {
    assert.equal(guess({ web: service('shop', '8000:8000'), edge: service('nginx', '1337:80') }), 'edge:80')
    assert.equal(guess({ php: service('php:8-fpm'), edge: service('nginx') }, { php: [9000] }), 'edge:80')
  })

  it('is the front end rather than the API', () => {
    assert.equal(guess({ api: service('a', '8000:8000'), frontend: service('b', '3000:3000') }), 'frontend:3000')
  })

  it('has a published port rather than a port that only its image exposes', () => {
    assert.equal(guess({ queue: service('a'), server: service('a', '81:8000') }, { queue: [8000] }), 'server:8000')
  })

  it('gets a port for plain HTTP', () => {
    assert.equal(guess({ git: service('gitea', '222:22', '3000:3000') }), 'git:3000')
    assert.equal(guess({ app: service('a', '9229:9229', '4000:4000') }), 'app:4000')
    assert.equal(guess({ app: service('a', '443:443') }, { app: [80, 443] }), 'app:80')
    assert.equal(guess({ app: service('a', '8080:8080', '80:4000') }), 'app:4000')
  })

  it('is no job, and no service without containers or without a network', () => {
    const web = service('a', '80:80')
    assert.equal(guess({ web: { ...web, labels: { 'rollcall.job': 'true' } } }), undefined)
    assert.equal(guess({ web: { ...web, scale: 0 } }), undefined)
    assert.equal(guess({ web: { ...web, network_mode: 'none' } }), undefined)
  })
})
