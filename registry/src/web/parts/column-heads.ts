/** The head of a table that a click on a column sorts. */
import { type Html, html } from '../html.ts'

export interface ColumnHead {
  title: string
  /** Sort the largest values first. */
  isDescending?: boolean
  /** The column is left out on a phone. */
  isWide?: boolean
  /** The column cannot be sorted. */
  isFixed?: boolean
}

/** @param addressOf the page, sorted by that column */
export function columnHeads<Name extends string>(
  columns: Readonly<Record<Name, ColumnHead>>,
  sorted: Name,
  addressOf: (column: Name) => string,
): Html {
  const cell = ([name, { title, isDescending, isWide, isFixed }]: [string, ColumnHead]) =>
    html`<th scope="col" ${isWide && html`class="wide"`} ${name === sorted && html`aria-sort="${isDescending ? 'descending' : 'ascending'}"`}>${isFixed ? title : html`<a href="${addressOf(name as Name)}">${title}</a>`}</th>`
  return html`<thead><tr>${Object.entries<ColumnHead>(columns).map(cell)}</tr></thead>`
}
