// What a change is about may have been deleted or hidden since the page has shown it.

import { read } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { identity } from '../../texts/identity.js';

const t = identity.people;

/** The object as it is now. @param {string} path @param {string} [name] for people */
export async function readExisting(path, name = path) {
  const { data } = await read(path, { quiet: true, accept: [404] });
  if (!data) throw new Error(t.gone(name));
  return data;
}

/** For those who may not read the object, the write tells. @param {string} path @param {string} name */
export async function requireExisting(path, name) {
  if (await may(path, false, 'read')) await readExisting(path, name);
}
