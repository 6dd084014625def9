/** The messages of the live stream, as server and browser have them. */

/** The data of the event `page`. The event `alive` comes every second; its data is the agent's wall clock. */
export interface PageUpdate {
  /** The page's address below the root, with its query. */
  address: string
  title: string
  /** The version of the page that this update applies to. */
  from: string
  version: string
  /** The content of `<body>`, see `page-difference.ts`. */
  body: string
}

/** The version of a page that answers a form: it stays as it is, with the user's input. */
export const formAnswer = 'answer'

/** The cookie with the user's time zone, by which events are grouped into days. */
export const timeZoneCookie = 'rollcall-zone'

/** A page that a browser shows, and its version. */
export interface Subscription {
  address: string
  version: string
}
