import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { containerFromInspect, type InspectResponse } from '../docker/container.ts'
import { createCommonTags } from './tags.ts'

const recordings = JSON.parse(readFileSync(new URL('../../test/data/containers.json', import.meta.url), 'utf8')) as {
  inspect: InspectResponse
}[]
const recorded = recordings[0]!.inspect

const container = containerFromInspect({
  ...recorded,
  Name: '/web.1',
  Config: {
    ...recorded.Config,
    Env: ['ENVIRONMENT=test', 'SERVICE_80_NAME=foo', 'SERVICE_81_NAME=bar'],
    Labels: { team: 'Shop', 'com.example.rack': 'r1' },
  },
})
const pages: Record<string, string> = { 'http://geo/all': '{"place":{"city":"Oslo","codes":[7,8]}}' }
const tags = (text: string) => createCommonTags(text, (url) => pages[url] ?? '')(container)

describe('tags for every service', () => {
  it('are a list, in which templates see the container', () => {
    const table: [text: string, tags: string[]][] = [
      ['a,b\\,c,,d', ['a', 'b,c', 'd']],
      ['x,{{ index .Config.Labels "team" | toLower }}', ['x', 'shop']],
      ['{{.Name}}', ['/web.1']],
      ['{{.ID}}', [container.id]],
      ['{{.Config.Labels.team}},{{.Config.Labels.none}}', ['Shop', '<no value>']],
      ['{{index .Config.Labels "none"}}', []],
      ['{{range .Config.Env}}{{.}},{{end}}', ['ENVIRONMENT=test', 'SERVICE_80_NAME=foo', 'SERVICE_81_NAME=bar']],
      ['{{range $k, $v := .Config.Labels}}{{$k}}={{$v}},{{end}}', ['com.example.rack=r1', 'team=Shop']],
      ['{{if eq .State.Health.Status "healthy"}}well{{else if .State.Running}}runs{{else}}ended{{end}}', ['runs']],
      ['{{with .Config.Labels.team}}team-{{.}}{{else}}nobody{{end}}', ['team-Shop']],
      ['{{ $n := len .Config.Env }}{{ printf "%03d-%s" $n (print "a" 1 2) }}', ['003-a1 2']],
      ['{{/* nothing */}} a {{- /* trimmed */ -}} b', ['ab']],
      ['{{$x := 1}}{{range .Config.Env}}{{$x = 2}}{{end}}{{$x}}', ['2']],
      ['{{define "up"}}{{toUpper .}}{{end}}{{template "up" .Config.Labels.team}},{{template "up" "b"}}', ['SHOP', 'B']],
      [
        '{{block "team" .Config.Labels}}{{$.team}}{{end}},{{define "none"}}{{.}}{{end}}{{template "none"}}',
        ['Shop', '<no value>'],
      ],
      ['{{urlquery "a b&(c)"}}', ['a+b%26%28c%29']],
      ['{{range .Config.Env}}{{if eq . "SERVICE_80_NAME=foo"}}{{break}}{{end}}{{.}}{{end}}', ['ENVIRONMENT=test']],
    ]
    for (const [text, expected] of table) assert.deepEqual(tags(text), expected, text)
  })

  it("have the original registrator's functions", () => {
    const table: [text: string, tags: string[]][] = [
      ['{{strSlice .Name 1}},{{strSlice .Name 1 4}}', ['web.1', 'web']],
      [
        '{{sIndex 0 .Config.Env}},{{.Config.Env | sIndex -1}},{{sIndex 9 .Config.Env}}',
        ['ENVIRONMENT=test', 'SERVICE_81_NAME=bar', 'SERVICE_81_NAME=bar'],
      ],
      ['{{mIndex "team" .Config.Labels}},{{mIndex "none" .Config.Labels}}', ['Shop']],
      ['{{toUpper "a"}}{{toLower "B"}}', ['Ab']],
      ['{{replace 1 "a" "b" "aaa"}},{{replace -1 "a" "b" "aaa"}}', ['baa', 'bbb']],
      ['{{split "." "a.b.c" | join "-"}}', ['a-b-c']],
      ['{{splitIndex 1 "=" "k=v"}},{{splitIndex -2 "=" "k=v"}}', ['v', 'k']],
      ['{{matchFirstElement "^SERVICE_" .Config.Env}}', ['SERVICE_80_NAME=foo']],
      ['{{matchAllElements "_NAME=b" .Config.Env | join ","}}', ['SERVICE_81_NAME=bar']],
      ['{{jsonParse (httpGet "http://geo/all") "place::city"}}', ['Oslo']],
      ['{{jsonParse (httpGet "http://geo/all") "place::codes::[1]"}}', ['8']],
      ['{{jsonParse (httpGet "http://away") "place::city"}}', []],
    ]
    for (const [text, expected] of table) assert.deepEqual(tags(text), expected, text)
  })

  it('say what is wrong with a template', () => {
    const templates = [
      '{{.Name',
      '{{if .Name}}a',
      '{{end}}',
      '{{nothing .Name}}',
      '{{.Nmae}}',
      '{{sIndex "a" .Config.Env}}',
      '{{index .Config.Env 9}}',
      '{{$x}}',
      '{{.Name 1}}',
      '{{template "a"}}',
      '{{define "a"}}{{template "a"}}{{end}}{{template "a"}}',
      '{{define a}}{{end}}',
      '{{block "a" .}}',
      '{{matchFirstElement "(" .Config.Env}}',
    ]
    for (const text of templates) assert.throws(() => tags(text), matchSnapshot, text)
  })
})
