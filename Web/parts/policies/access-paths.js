// The paths from identities through groups and policies to secrets.

import { read } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { readIfAllowed } from '../../lib/rights.js';
import { map as t } from '../../texts/access-map.js';
import { inBatches } from '../batches.js';
import { locate, mounts } from '../mounts/mounts.js';
import { namesAt } from '../name-picker.js';
import { lineageOf } from '../people/groups.js';
import { apiPath, secretAt } from '../secrets/kv.js';
import { holderName, inOrder, oneRowForEachPerson } from './holders.js';
import { holdersPath, readReview } from './review.js';
import { rulesIn } from './rules.js';

/** @typedef {import('./holders.js').Holder} Holder */
/** @typedef {import('./rules.js').Rule} Rule */
/**
 * @typedef {{ name: string, about: string, address?: string, look?: 'denied' | 'approval' }} Stop
 * @typedef {[who: Stop, through: Stop, policy: Stop, secrets: Stop]} AccessPath
 * @typedef {{ paths: AccessPath[], gaps: string[] }} AccessMap
 * @typedef {{ who: Stop, through: Stop, policy: string }} Grant
 */

const MOST_POLICIES = 200;

/** Where a holder is changed. @param {Holder} holder */
function addressOf({ kind, id, path = '', mount, hidden, namespace }) {
  if (hidden || namespace !== undefined) return undefined;
  if (kind === 'entity' || kind === 'group') return href(`access/people/${kind === 'group' ? 'group/' : ''}${id}`);
  if (kind === 'access_role') return href('approvals');
  return href(mount ? `access/logins/${path.slice('auth/'.length)}` : 'access/tokens');
}

/** @param {Holder} holder @returns {Stop} */
const stopOf = (holder) => ({
  name: holder.kind === 'token' ? t.tokens : (holder.person ?? holder.name ?? holderName(holder)),
  about:
    holder.kind === 'token' ? '' : [t.kinds[holder.kind] ?? t.kinds.role, holder.mount].filter(Boolean).join(' in '),
  address: addressOf(holder),
  look: holder.kind === 'access_role' ? 'approval' : undefined,
});

/** @param {Stop} who @returns {Stop} */
const directly = ({ address }) => ({ name: t.directly, about: '', address });

/** A login's token has the policies of its user or role. @param {Stop} who @param {Holder[]} sources @param {string} policy @returns {Grant[]} */
function grantsBy(who, sources, policy) {
  const lasting = sources.filter(({ kind }) => kind !== 'token');
  return (lasting.length ? lasting : sources.slice(0, 1)).map((source) => ({
    who,
    through: source.kind === 'entity' ? directly(who) : stopOf(source),
    policy,
  }));
}

/** @param {string[]} names @returns {Promise<Map<string, Rule[] | null>>} null for a policy that cannot be read */
async function rulesOf(names) {
  const readRules = async (/** @type {string} */ name) => {
    /** @type {{ policy: string } | null} */
    const stored = await readIfAllowed(`sys/policies/acl/${name}`);
    return /** @type {const} */ ([name, stored && (await rulesIn(stored.policy))]);
  };
  return new Map(await inBatches([...new Set(names)], readRules));
}

/** Null for a rule about the details of KV secrets, which would repeat the one about their values. @param {Rule} rule @param {import('../mounts/mounts.js').Mount[]} engines @returns {Stop | null} */
function secretsOf({ path, capabilities, needs_approval: needsApproval }, engines) {
  const isDenial = capabilities.includes('deny');
  const found = locate(engines, path);
  const isVersioned = found?.mount.version === 2;
  if (isVersioned && /^(metadata|subkeys|delete|undelete|destroy)\//.test(found.path) && !isDenial) return null;
  const name = (isVersioned ? found.mount.path + found.path.replace(/^data\//, '') : path).replace(/\/\*$/, '/');
  return {
    name: path === '*' ? t.everything : name,
    about: isDenial ? t.denied : t.allows(capabilities, Boolean(needsApproval)),
    address: found?.mount.type === 'kv' && !/[*+{]/.test(name) ? href(`secrets/${name}`) : undefined,
    look: isDenial ? 'denied' : needsApproval ? 'approval' : undefined,
  };
}

/** @param {Grant[]} grants @param {Map<string, Rule[] | null>} rules @param {string[]} gaps @returns {Promise<AccessMap>} */
async function mapOf(grants, rules, gaps) {
  const engines = await mounts();
  const paths = grants.flatMap(({ who, through, policy }) => {
    const stop = { name: policy, about: '', address: href(`access/policies/${policy}`) };
    const ends = rules.get(policy)?.flatMap((rule) => secretsOf(rule, engines) ?? []);
    return (ends ?? [{ name: t.unreadable, about: '' }]).map(
      (end) => /** @type {AccessPath} */ ([who, through, stop, end]),
    );
  });
  return { paths, gaps: [...new Set(gaps)] };
}

/** `default` gives everybody the same, and no secrets. @param {Grant[]} all @param {string[]} [gaps] */
async function mapOfGrants(all, gaps = []) {
  const grants = all.filter(({ policy }) => policy !== 'default');
  return mapOf(grants, await rulesOf(grants.map(({ policy }) => policy)), gaps);
}

/** @param {string} id of the entity */
export async function mapOfPerson(id) {
  /** @type {import('./entity-access.js').Answer & { person: string }} */
  const {
    person,
    policies,
    possible_policies: possible,
    gaps,
    disabled,
  } = (await read(`sys/policies/effective/${id}`)).data;
  const who = stopOf({ kind: 'entity', id, person });
  if (disabled) Object.assign(who, { about: t.disabled, look: 'denied' });
  const requestable = possible.map((one) => ({
    ...one,
    sources: one.sources.filter(({ kind }) => kind === 'access_role'),
  }));
  return mapOfGrants(
    [...policies, ...requestable].flatMap(({ name, sources }) => grantsBy(who, sources, name)),
    gaps,
  );
}

/** @param {string} id */
export async function mapOfGroup(id) {
  const lineage = await lineageOf(id);
  const [who, ...parents] = lineage.map((group) => stopOf({ kind: 'group', id: group.id, name: group.name }));
  const ways = [directly(who ?? {}), ...parents];
  return mapOfGrants(
    lineage.flatMap((group, index) => (group.policies ?? []).map((policy) => ({ who, through: ways[index], policy }))),
  );
}

/** @param {string} mount of an auth method, without `auth/` @param {string} name of its role */
export async function mapOfWorkload(mount, name) {
  const path = `auth/${mount}role/${name}`;
  const { data } = await read(path);
  const role = stopOf({ kind: 'role', name, mount, path });
  const [accounts, namespaces] = [data.bound_service_account_names, data.bound_service_account_namespaces];
  const who = {
    ...role,
    name: accounts?.join(', ') ?? name,
    about: accounts ? t.accountsIn(namespaces ?? []) : t.workload,
  };
  return mapOfGrants(data.token_policies.map((/** @type {string} */ policy) => ({ who, through: role, policy })));
}

/** Whether a rule can match a secret, or something in a folder. @param {string} pattern @param {string} path of the API */
export function concerns(pattern, path) {
  const [wanted, given] = [pattern.replace(/\{\{.*?\}\}/g, '+').split('/'), path.split('/')];
  for (const [index, segment] of given.entries()) {
    const part = wanted[index];
    if (part === undefined) return false;
    if (segment === '' && index === given.length - 1) return true;
    if (index === wanted.length - 1 && part.endsWith('*'))
      return part.includes('+') || segment.startsWith(part.slice(0, -1));
    if (part !== segment && !part.includes('+')) return false;
  }
  return wanted.length === given.length;
}

/** @param {string} full the path of a secret or a folder, with its mount */
export async function mapOfSecrets(full) {
  const path = apiPath(await secretAt(full), 'data');
  const listed = await namesAt('sys/policies/acl/');
  const names = (listed ?? []).map(([name]) => name).filter((name) => name !== 'root');
  const all = await rulesOf(names.slice(0, MOST_POLICIES));
  const rules = new Map(
    [...all].map(([name, found]) => [name, found?.filter((rule) => concerns(rule.path, path)) ?? null]),
  );
  const gaps = !listed || names.length > MOST_POLICIES || [...all.values()].includes(null) ? [t.somePolicies] : [];
  const grantsOf = async (/** @type {string} */ policy) => {
    /** @type {import('./policy-holders.js').Holders | null} */
    const answer = await readReview(holdersPath(policy));
    gaps.push(...(answer?.gaps ?? [t.somePolicies]));
    const rows = inOrder(oneRowForEachPerson(answer?.holders ?? []));
    const named = new Set(rows.flatMap(({ sources }) => sources.map((source) => source.path)));
    // A group or a user that is the way of somebody else needs no path of its own.
    return rows
      .filter((row) => row.kind === 'entity' || !named.has(row.path))
      .flatMap((row) => {
        const who = stopOf(row);
        return [
          ...(row.direct ? [{ who, through: directly(who), policy }] : []),
          ...grantsBy(
            who,
            row.sources.filter(({ kind }) => kind !== 'token' || !row.direct),
            policy,
          ),
        ];
      });
  };
  const concerned = [...rules].filter(([, found]) => found?.length).map(([name]) => name);
  return mapOf((await inBatches(concerned, grantsOf)).flat(), rules, gaps);
}
