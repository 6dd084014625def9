/**
 * HTML from templates: `html` escapes every text that is put in, also in attributes, which must be quoted, and renders phrases. Control
 * characters become visible symbols.
 */
import { html as honoHtml, type raw } from 'hono/html'
import { momentText, type Span } from '../diagnosis/phrase.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import { withVisibleControls } from '../lib/control-characters.ts'

/** Escaped HTML. */
export type Html = ReturnType<typeof raw>

/** `undefined` and `false` give nothing. */
export type Content = string | number | Html | Span | undefined | false | readonly Content[]

export function html(strings: TemplateStringsArray, ...values: Content[]): Html {
  // The result is a promise only if a value is one, which the types exclude.
  return honoHtml(strings, ...values.map(printable)) as Html
}

function printable(value: Content): Content {
  if (typeof value === 'string') return withVisibleControls(value)
  if (Array.isArray(value)) return value.map(printable)
  return typeof value === 'object' && 'span' in value ? spanHtml(value) : value
}

function spanHtml(span: Span): Html {
  switch (span.span) {
    // The same state gives the same page. The browser replaces the moment by "4 minutes ago", and keeps that up to date.
    case 'time':
      return html`<time datetime="${rfc3339Time(span.at)}" data-style="${span.style}">${momentText(span)}</time>`
    case 'link':
      return html`<a href="${span.address}">${span.text}</a>`
    case 'code':
      return html`<code>${span.text}</code>`
    case 'aside':
      return html`<em>${span.text}</em>`
  }
}
