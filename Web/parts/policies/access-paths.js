// Turns the server's answer about access into the stops of the map. Only the server knows what a rule does.

import { read } from '../../lib/api.js';
import { href, namespace as present } from '../../lib/paths.js';
import { map as t } from '../../texts/access-map.js';
import { foreignName, holderName, inOrder, oneRowForEachPerson } from './holders.js';

/** @typedef {import('./holders.js').Holder & { workload?: boolean }} Holder */
/**
 * @typedef {import('./holders.js').Sourced & { path: string, is_secret: boolean, policy: string,
 *   policy_namespace: string, effect: 'allowed' | 'approval' | 'denied' | 'no_access' | 'mistake', actions: string[],
 *   conditional: boolean, note: string }} Way
 * @typedef {Holder & { ways: Way[] }} Row
 * @typedef {import('./review.js').Review & { holders: Row[], subject?: Holder, subjects?: Holder[] }} Answer
 */
/**
 * @typedef {'person' | 'group' | 'workload' | 'login' | 'token' | 'policy' | 'secret' | 'direct'} StopKind
 * @typedef {{ name: string, about: string, kind: StopKind, address?: string, note?: string,
 *   look?: 'denied' | 'approval' | 'mistake' }} Stop
 * @typedef {[who: Stop, through: Stop, policy: Stop, secrets: Stop]} AccessPath
 * @typedef {import('./review.js').Review & { paths: AccessPath[], remark?: string, subjects?: Holder[] }} AccessMap
 */

export const MAP = 'sys/policies/map';
/** With more, the overview draws their groups instead. */
const MOST_PEOPLE = 12;
/** @type {Record<Way['effect'], Stop['look']>} */
const LOOKS = { allowed: undefined, approval: 'approval', denied: 'denied', no_access: 'denied', mistake: 'mistake' };

/** Where a holder is changed. @param {Holder} holder */
function addressOf({ kind, id, path = '', mount, hidden, namespace }) {
  if (hidden || namespace !== undefined) return undefined;
  if (kind === 'entity' || kind === 'group') return href(`access/people/${kind === 'group' ? 'group/' : ''}${id}`);
  if (kind === 'access_role') return href('approvals');
  return href(mount ? `access/logins/${path.slice('auth/'.length)}` : 'access/tokens');
}

/** @param {Holder} holder @returns {StopKind} */
function kindOf({ kind, workload }) {
  if (kind === 'token' || kind === 'group') return kind;
  return workload ? 'workload' : kind === 'entity' ? 'person' : 'login';
}

/** @param {Holder} holder @returns {Stop} */
const stopOf = (holder) => ({
  name: holder.person ?? holder.name ?? holderName(holder),
  about: holder.inherited
    ? t.inherited
    : [holder.workload ? t.workload : (t.kinds[holder.kind] ?? t.kinds.role), holder.mount]
        .filter(Boolean)
        .join(' in '),
  kind: kindOf(holder),
  address: addressOf(holder),
  look: holder.kind === 'access_role' ? 'approval' : undefined,
});

/** A login's token has the policies of its user or role. @param {Row} row @param {Stop} who @param {Way} way @returns {Stop[]} */
function stopsBetween({ namespace }, who, { direct, sources }) {
  /** @type {Stop} */
  const directly = { name: t.directly, about: '', kind: 'direct', address: who.address };
  const stops = [...(direct ? [directly] : []), ...sources.map((source) => stopOf({ namespace, ...source }))];
  return stops.length ? stops : [{ name: t.groupHere, about: '', kind: 'group' }];
}

/** @param {Way} way @returns {Stop} */
const policyOf = ({ policy, policy_namespace: namespace }) =>
  namespace === present
    ? { name: policy, about: t.policy, kind: 'policy', address: href(`access/policies/${policy}`) }
    : { name: foreignName(policy, namespace), about: t.policy, kind: 'policy' };

/** @param {Way} way @returns {Stop} */
function placeOf({ path, is_secret: isSecret, effect, actions, conditional, note }) {
  const name = path.replace(/\/\*$/, '/');
  return {
    name: path === '*' ? t.everything : name,
    about: t.effects[effect](actions) + (conditional ? t.conditional : ''),
    kind: 'secret',
    address: isSecret && !/[*+{]/.test(name) ? href(`secrets/${name}`) : undefined,
    look: LOOKS[effect],
    note,
  };
}

/** A group or a user that is the way of somebody else needs no path of its own. @param {Row[]} rows */
function withoutRepeated(rows) {
  const key = (/** @type {Holder} */ { namespace, path }) => JSON.stringify([namespace, path]);
  const between = new Set(
    rows
      .filter(({ kind }) => kind === 'entity')
      .flatMap(({ namespace, ways }) =>
        ways.flatMap(({ sources }) => sources.map((one) => key({ namespace, ...one }))),
      ),
  );
  return oneRowForEachPerson(rows).filter(
    (row) => row.hidden || !['group', 'user'].includes(row.kind) || !between.has(key(row)),
  );
}

/**
 * Without a holder or a path, it is the map of all secrets.
 * @param {{ holder?: string, path?: string, subjects?: string }} query
 * @returns {Promise<AccessMap>}
 */
export async function mapOf(query) {
  /** @type {Answer} */
  const { holders, subject, subjects, gaps, caveats } = (await read(MAP, { query })).data;
  const isCrowded =
    !query.holder && !query.path && holders.filter(({ kind }) => kind === 'entity').length > MOST_PEOPLE;
  const general = holders.filter(({ kind }) => !['entity', 'user', 'token'].includes(kind));
  const isGeneral = isCrowded && general.length > 0;
  const paths = inOrder(isGeneral ? general : withoutRepeated(holders)).flatMap((row) => {
    const who = stopOf(row);
    return row.ways.flatMap((way) =>
      stopsBetween(row, who, way).map(
        (through) => /** @type {AccessPath} */ ([who, through, policyOf(way), placeOf(way)]),
      ),
    );
  });
  const remark = subject?.details?.disabled ? t.disabled : isGeneral ? t.onlyGroups : undefined;
  return { paths, remark, subjects, gaps, caveats };
}
