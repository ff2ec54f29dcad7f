// The paths of the secrets that a person has pinned, or opened lately. They stay in this browser.

import { namespace } from '../../lib/paths.js';
import { identify, person } from '../../lib/session.js';

/** @typedef {{ pinned: string[], recent: string[] }} Favourites */

const MOST_RECENT = 8;
const key = () => `coffer.favourites ${JSON.stringify([identify(person.peek()), namespace])}`;

/** @returns {Favourites} */
export function favourites() {
  try {
    const { pinned, recent } = JSON.parse(localStorage.getItem(key()) ?? '');
    return { pinned: pinned.map(String), recent: recent.map(String) };
  } catch {
    return { pinned: [], recent: [] };
  }
}

/** @param {keyof Favourites} list @param {string} path @param {boolean} isListed */
function change(list, path, isListed) {
  const all = favourites();
  all[list] = [...(isListed ? [path] : []), ...all[list].filter((one) => one !== path)];
  all.recent.splice(MOST_RECENT);
  store(all);
}

/** @param {Favourites} all */
function store(all) {
  try {
    localStorage.setItem(key(), JSON.stringify(all));
  } catch {
    // A full storage must not keep anybody from a secret.
  }
}

/** @param {string} path */
export const isPinned = (path) => favourites().pinned.includes(path);

/** @param {string} path @param {boolean} pinned */
export const setPinned = (path, pinned) => change('pinned', path, pinned);

/** Both lists follow a secret. @param {string} from @param {string} [to] nothing if it was deleted */
export function noteMove(from, to) {
  const { pinned, recent } = favourites();
  const moved = (/** @type {string[]} */ paths) => [
    ...new Set(paths.flatMap((one) => (one === from ? (to ?? []) : one))),
  ];
  store({ pinned: moved(pinned), recent: moved(recent) });
}

/** A secret that is gone leaves both lists. @param {string} path @param {import('./kv.js').Content} content */
export function noteVisit(path, { isAbsent, isDenied }) {
  change('recent', path, !isAbsent && !isDenied);
  if (isAbsent) setPinned(path, false);
}
