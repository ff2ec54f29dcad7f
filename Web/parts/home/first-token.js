// Which root token has begun the checklist. The note outlasts the change to the administrator's login, and has only
// the accessor, with which nobody can log in.

const STORED = 'coffer.firstToken';

/** @typedef {{ cluster: string, accessor: string }} FirstToken */

/** @returns {FirstToken | null} */
export function firstToken() {
  const note = new URLSearchParams(localStorage.getItem(STORED) ?? '');
  const [cluster, accessor] = [note.get('cluster'), note.get('accessor')];
  return cluster && accessor ? { cluster, accessor } : null;
}

/** @param {FirstToken} note */
export const noteFirstToken = (note) => localStorage.setItem(STORED, String(new URLSearchParams(note)));

export const forgetFirstToken = () => localStorage.removeItem(STORED);
