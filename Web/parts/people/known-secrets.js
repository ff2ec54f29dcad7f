// The secrets that a person has read or written, according to the audit log.

import { read, request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { person } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { inBatches } from '../batches.js';
import { copyButton } from '../clipboard.js';
import { command } from '../command.js';
import { loaded } from '../forms/loaded.js';
import { isVersioned, locate, mounts } from '../mounts/mounts.js';
import { dueMark } from '../secrets/kv.js';
import { message } from '../states.js';
import { table } from '../table.js';
import { exactTime, time } from '../time.js';

/** @typedef {import('../inventories/audit-entries.js').Entry & { namespace: string }} Entry */
/** @typedef {{ name: string, page?: string, isCredential?: boolean, versioned?: [mount: string, key: string] }} Secret */
/** @typedef {Secret & { last: string, changes?: { current_version: number, known_fields: string[], new_fields: string[] } }} Row */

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
    const key = name.slice(found.mount.path.length);
    return { name, page: `secrets/${name}`, ...(isVersioned(found.mount) && { versioned: [found.mount.path, key] }) };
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
  /** @type {Map<string, Row>} */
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
  const all = await inBatches([...secrets.values()], withChanges);
  const rows = all.filter(({ changes }) => changes?.known_fields.length !== 0);
  return { ids, found, rows, rotated: all.length - rows.length };
}

/** The server says which values are still those that the person has seen. @param {Row} row @returns {Promise<Row>} */
async function withChanges(row) {
  if (!row.versioned) return row;
  const options = { query: { known_at: row.last }, quiet: true, accept: [403, 404] };
  return { ...row, changes: (await read(row.versioned.join('field-changes/'), options)).data ?? undefined };
}

/**
 * Makes the secrets that the person knows due for rotation, so that Home and `kv stale` list them until each
 * known field has changed.
 * @param {string} id of the entity
 * @returns {Promise<string[]>} those that could not be marked
 */
export async function markAsDue(id) {
  const open = (await search(id)).rows.filter(({ page }) => page);
  const failed = await inBatches(open, async ({ name, versioned, changes }) => {
    if (!versioned || !changes) return [name];
    // A secret has one mark, so it also keeps the fields that somebody else knows.
    const status = await read(versioned.join('rotation-status/'), { quiet: true, accept: [403, 404] });
    if (!status.data) return [name];
    const fields = [...new Set([...(status.data.known_fields ?? []), ...changes.known_fields])];
    const body = { custom_metadata: dueMark(changes.current_version, fields) };
    return (await request('PATCH', versioned.join('metadata/'), { body, accept: [403] })).status === 403 ? [name] : [];
  });
  return failed.flat();
}

/** @param {string} id of the entity */
export const knownSecrets = (id) =>
  loaded(
    () => search(id),
    ({ ids, found, rows, rotated }) => [
      found?.devices.length
        ? [
            (rows.length > 0 || !rotated) && secretTable(rows),
            rotated > 0 && message('good', t.rotated(rotated)),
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

/** @param {Row[]} rows */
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
      { label: t.step, content: stepOf },
    ],
  });

/** @param {Row} row */
function stepOf({ isCredential, changes }) {
  if (isCredential) return t.revoke;
  return changes?.new_fields.length ? t.partly(changes.new_fields, changes.known_fields) : t.rotate;
}
