/** The place for the logs of a project or service. Agents have no logs: in `docker rollcall ui`, `browser/logs/` fills the element. */
import { type Html, html } from '../html.ts'

/**
 * Put everything above the section into one element. Otherwise a live update can move the section, which takes the focus from its search.
 * @param service '' for all services
 */
export function logSection(project: string, service: string): Html {
  return html`<section class="logs" id="logs-${encodeURIComponent(`${project}/${service}`)}"><h2>Logs${service !== '' && ` of ${service}`}</h2>
<rollcall-logs data-own data-project="${project}" data-service="${service}"><p class="soft">To follow the logs here, open the web UI with a current version of <code>docker rollcall ui</code>. Logs require JavaScript.</p></rollcall-logs></section>`
}
