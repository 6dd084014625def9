/** `/v1/rollcall/names`: how the cluster names the services of containers, and which application has a name. */
import { isNamingScheme, markOf, namingSchemes } from '../../../api/container-meta.ts'
import type { NameClaimsShape, NamesShape } from '../../../api/shapes.ts'
import { BadRequest } from '../../../errors.ts'
import { rfc3339Time } from '../../../formats/go-time.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { operatorWrite } from '../operator.ts'

export const namingEndpoints: Endpoints = {
  'GET /v1/rollcall/names': {
    summary:
      'Returns the container naming scheme, the names that a scheme change replaces, and the clients that still look up the old names.',
    permission: 'rows',
    datacenter: 'checked',
    answer: names,
  },
  'PUT /v1/rollcall/names': {
    summary: 'Sets the container naming scheme: `?scheme=image`, `both` or `project`.',
    ...operatorWrite,
    datacenter: 'checked',
    answer: setScheme,
  },
  'GET /v1/rollcall/names/claims': {
    summary:
      'Used by registrators. Returns the naming scheme and the applications that use each ' +
      "`?name=`. `?seen=1` reports that the registrator's services are up to date. " +
      'With `?digests=1`, a token that can write the service gets digests of the applications on nodes that the token cannot read.',
    permission: 'rows',
    datacenter: 'agent',
    answer: claims,
  },
}

async function names(call: EndpointCall): Promise<HttpResponse<NamesShape>> {
  const { view } = await call.api.read(call.query.has('stale') ? 'stale' : 'default')
  const renamed = new Map<string, Set<string>>()
  for (const instances of view.catalogSnapshot().everyInstance()) {
    for (const { service } of instances) {
      const newName = markOf(service, 'newName')
      if (newName !== undefined) renamed.getOrInsert(service.name, new Set()).add(newName)
    }
  }
  return json(call, {
    Scheme: view.naming.scheme,
    FormerNames: [...renamed].map(([Name, newNames]) => ({
      Name,
      NewNames: [...newNames].filter((name) => name !== '').sort(),
    })),
    Uses: view.naming.uses.map(({ name, node, client, askedAt }) => ({
      Name: name,
      Node: node,
      Client: client,
      Time: rfc3339Time(askedAt),
    })),
  })
}

async function setScheme({ api, query }: EndpointCall): Promise<HttpResponse> {
  const scheme = query.get('scheme') ?? ''
  if (!isNamingScheme(scheme)) {
    throw new BadRequest(
      `expected ?scheme= to be one of ${namingSchemes.join(', ')}, received ${JSON.stringify(scheme)}`,
    )
  }
  await api.write({ type: 'naming.set', scheme })
  return empty()
}

function claims(call: EndpointCall): HttpResponse<NameClaimsShape> {
  const { names } = call.api
  if (call.query.get('seen') === '1') names.noteContainersSeen()
  const Claims = [...new Set(call.query.getAll('name'))].map((Name) => {
    const { holders, isFormer, isRouted } = names.claimOf(Name)
    const shown = holders.filter(({ isDigest }) => !isDigest || call.query.get('digests') === '1')
    const Holders = shown.map(({ application, serviceId, isAlive }) => ({
      Application: application,
      ServiceID: serviceId,
      IsAlive: isAlive,
    }))
    return { Name, Holders, IsFormer: isFormer, IsRouted: isRouted }
  })
  return json(call, {
    Scheme: names.scheme ?? null,
    DefaultChecks: call.api.view.hasDefaultChecks,
    ...(names.hasEntryPoint && { EntryPoint: true }),
    Claims,
  })
}
