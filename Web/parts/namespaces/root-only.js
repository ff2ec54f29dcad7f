// What a page about the whole server shows inside a namespace.

import { href } from '../../lib/paths.js';
import { person } from '../../lib/session.js';
import { namespaces } from '../../texts/namespaces.js';
import { linkButton } from '../fields.js';
import { page } from '../page.js';
import { empty } from '../states.js';

const t = namespaces.rootOnly;

/** @param {string} title @param {string} path of the page */
export function onlyInRoot(title, path) {
  const isTenant = Boolean(person.peek()?.namespace);
  const action = !isTenant && linkButton(t.open, href(path, {}, ''));
  return page({ title }, empty({ title: t.title, text: isTenant ? t.forTenants : t.text, action }));
}
