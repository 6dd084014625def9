import assert from 'node:assert/strict'
import { isSet, parseComposeArguments, requestedScales } from './compose-arguments.ts'

const parse = (line: string) => parseComposeArguments(line.split(' '))

describe("Compose's command line", () => {
  it('yields the options that select the project, in every spelling', () => {
    const { projectOptions, command } = parse('-f a.yml --file=b.yml -fc.yml --ansi never -p=up --env-file .env.x down')
    assert.deepEqual(projectOptions, [
      '--file=a.yml',
      '--file=b.yml',
      '--file=c.yml',
      '--project-name=up',
      '--env-file=.env.x',
    ])
    assert.equal(command, 'down')
  })

  it('reads short options by their command', () => {
    assert.deepEqual(parse('rm -fsv web').operands, ['web'])
    assert.deepEqual(parse('logs -f web').projectOptions, [])
    assert.deepEqual(parse('down -v db').operands, ['db'])
    assert.deepEqual(parse('run -it -v a:/a -p 80:80 web sh -h').operands, ['web'])
    assert.deepEqual(parse('run -t web sh').operands, ['web'])
    assert.equal(isSet(parse('exec db psql --help'), 'help'), false)
    assert.equal(isSet(parse('up -dt 5 web'), 'detach'), true)
    assert.equal(isSet(parse('up --detach=false'), 'detach'), false)
  })

  it('yields the requested numbers of replicas', () => {
    assert.deepEqual(requestedScales(parse('up --scale web=3 --scale=db=0')), [
      ['web', 3],
      ['db', 0],
    ])
    assert.deepEqual(requestedScales(parse('scale web=2')), [['web', 2]])
  })
})
