/** Commands for the logs and actions of a project. Pages only show them, because they need ssh access to the hosts. */
import type { ProjectShape } from '../../../api/project-shapes.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'

export function projectCommands({ Name, Services, Clone }: ProjectShape): Html {
  const project = shellWord(Name)
  const commands = {
    'Follow the logs': `compose -p ${project} logs --tail 100 -f`,
    'Restart all services': `compose -p ${project} restart`,
    ...(Clone
      ? { 'Delete the clone and its data': `compose -p ${project} down -v` }
      : { 'List the revisions': `history ${project}`, 'Undo the last deployment': `rollback ${project}` }),
    ...(Services.some(({ Backup }) => Backup?.Targets.length) && { 'Make a backup': `backup now ${project}` }),
  }
  return html`<h2>Commands</h2><p class="soft">Run these commands on a machine where you have run <code>docker rollcall connect</code>.</p>
<dl class="project-commands">${Object.entries(commands).map(([title, words]) => html`<dt>${title}</dt><dd>${copyButton(`docker rollcall ${words}`)}</dd>`)}</dl>`
}
