// The secrets that a person has read or written, according to the audit log.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { person } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { copyButton } from '../clipboard.js';
import { command } from '../command.js';
import { loaded } from '../forms/loaded.js';
import { isVersioned, locate, mounts } from '../mounts/mounts.js';
import { message } from '../states.js';
import { table } from '../table.js';
import { exactTime, time } from '../time.js';
import { orphanWarning } from './remove-access.js';

/** @typedef {import('../inventories/audit-entries.js').Entry & { namespace: string }} Entry */
/** @typedef {{ name: string, page?: string, isCredential?: boolean }} Secret */

const t = people.secrets;
/** The server searches for up to a second each time. */
const MOST_PAGES = 30;
/** What these create does not end with the person's tokens. */
const LASTING = /^auth\/(token\/create|.+\/(custom-)?secret-id$)|^sys\/emergency-access\/|\/(issue|sign)\/[^/]+$/;

/** @param {Entry} entry @param {import('../mounts/mounts.js').Mount[]} engines @returns {Secret | null} */
export function secretOf({ path: complete, namespace: within, operation, failed, denied }, engines) {
  const path = complete.slice(within.length);
  if (failed || denied || !['read', 'create', 'update', 'patch'].includes(operation)) return null;
  const found = within === namespace ? locate(engines, path) : null;
  if (found?.mount.type === 'kv') {
    if (isVersioned(found.mount) && !found.path.startsWith('data/')) return null;
    const name = found.mount.path + found.path.slice(isVersioned(found.mount) ? 'data/'.length : 0);
    return { name, page: `secrets/${name}` };
  }
  if (operation !== 'read' && LASTING.test(path)) return { name: complete, isCredential: true };
  if (/^(sys|auth|identity|cubbyhole)\//.test(path)) return null;
  // Of an engine that is gone, hidden or in another namespace, any path may be a secret.
  return !found || /^(static-creds?|export|backup)\//.test(found.path) ? { name: complete } : null;
}

/** @param {string} id */
async function search(id) {
  /** @type {string[]} */
  const ids = [id, ...((await read(`identity/entity/id/${id}`)).data.merged_entity_ids ?? [])];
  const engines = await mounts();
  /** @type {Map<string, Secret & { last: string }>} */
  const secrets = new Map();
  /** @type {import('../inventories/audit-entries.js').Found | null} */
  let found = null;
  // Only the root namespace has audit devices.
  for (const one of person.peek()?.namespace ? [] : ids) {
    for (let pages = 0; pages === 0 || (found?.next && pages < MOST_PAGES); pages += 1) {
      /** @type {object} */
      const question = { entity_id: one, limit: 500, after: pages ? found?.next : '' };
      found = (await write('sys/audit-entries', question, { namespace: '', accept: [403] })).data;
      for (const entry of /** @type {Entry[]} */ (found?.entries ?? [])) {
        const secret = secretOf(entry, engines);
        if (secret && !secrets.has(secret.name)) secrets.set(secret.name, { ...secret, last: entry.time });
      }
    }
  }
  return { ids, found, rows: [...secrets.values()] };
}

/** @param {string} id of the entity */
export const knownSecrets = (id) =>
  loaded(
    () => search(id),
    ({ ids, found, rows }) => [
      found?.devices.length
        ? [
            rows.some(({ name, isCredential }) => isCredential && name.includes('auth/token/create')) &&
              orphanWarning(people.orphans.logged),
            secretTable(rows),
            rows.length > 0 &&
              h(
                'div',
                null,
                copyButton(() => rows.map(({ name }) => name).join('\n'), t.list, { label: t.copy, kind: '' }),
              ),
            h('p', { class: 'muted' }, t.coverage(found.node, exactTime(found.since ?? Date.now()), found.filtered)),
          ]
        : message('warning', found ? t.noLog : t.forbidden),
      ids.map((one) => command(`coffer audit query -entity=${one} -type=response FILE...`, t.command)),
    ],
  );

/** @param {(Secret & { last: string })[]} rows */
const secretTable = (rows) =>
  table({
    rows,
    empty: h('p', null, t.none),
    columns: [
      {
        label: t.secret,
        sort: ({ name }) => name,
        content: ({ name, page }) => (page ? h('a', { href: href(page) }, name) : name),
      },
      { label: t.last, sort: ({ last }) => Date.parse(last), content: ({ last }) => time(last) },
      { label: t.step, content: ({ isCredential }) => (isCredential ? t.revoke : t.rotate) },
    ],
  });
