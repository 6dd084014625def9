/** The visible text of a page as lines, one for each block, for snapshots. */

export interface PageWords {
  heading: string
  /** The lines above the first subheading or table: the heading, its summary, problems and notices. */
  lead: string[]
  lines: string[]
  /** The lines above the last subheading, for pages that always end with the same advice. */
  withoutLastSection: string[]
  /** The ids of the problems that the page lists, in their order. */
  problemIds: string[]
}

const blockTags =
  /<\/?(?:h\d|p|li|tr|dt|div|pre|ul|ol|dl|table|form|nav|section|details|summary|aside|fieldset)\b[^>]*>/
const inlineTags = /<\/?(?:a|b|i|em|strong|span|time|code)\b[^>]*>/g
const characters: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'" }

export function pageWords(html: string): PageWords {
  return {
    heading: plainText(/<h1[^>]*>(.*?)<\/h1>/s.exec(html)?.[1] ?? ''),
    lead: linesOf(html.split(/<h2|<table/)[0] ?? ''),
    lines: linesOf(html),
    withoutLastSection: linesOf(html.replace(/^(.*)<h2.*/s, '$1')),
    problemIds: [...html.matchAll(/ id="problem\/([^"]*)"/g)].map(([, id = '']) => unescaped(id)),
  }
}

/** The text between the tags, with single spaces. */
export function plainText(html: string): string {
  return unescaped(html.replaceAll(inlineTags, '').replaceAll(/<[^>]*>/g, ' '))
    .replaceAll(/\s+/g, ' ')
    .trim()
}

export function unescaped(html: string): string {
  return html.replaceAll(/&(lt|gt|amp|quot|#39);/g, (_, name) => characters[name] ?? '')
}

function linesOf(html: string): string[] {
  return html.split(blockTags).map(plainText).filter(Boolean)
}
