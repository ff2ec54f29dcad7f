// Every way in which a person has some access, and what ends it.

import { list, read, write } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { isExpired } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { inBatches } from '../batches.js';
import { errorText } from '../fields.js';
import { foreignName, holderName } from '../policies/holders.js';
import { rulesOf } from '../policies/rules.js';
import { applyEdit, membersOf, policiesOf } from './edits.js';
import { lineagesOf, policiesIn } from './groups.js';

/** @typedef {{ path?: string, policies?: string[] }} Scope Without either, it is all access. */
/** @typedef {import('../policies/entity-access.js').Answer} Effective */
/** @typedef {(policy: string) => boolean} Relevance */
/**
 * @typedef {object} Source
 * @property {string} text
 * @property {string} [note] what else ends with it, or who can end it
 * @property {() => Promise<unknown>} [end] missing if it cannot be ended here for this person alone
 * @property {string[]} [policies] that end with it
 * @property {import('./edits.js').Edit} [edit] what `end` writes
 */

const t = people.sources;
/** @type {Record<string, string>} */
const POLICY_FIELDS = { userpass: 'token_policies', ldap: 'policies' };

/** @param {string} id @returns {Promise<Effective>} */
export const effectiveOf = async (id) => (await read(`sys/policies/effective/${id}`)).data;

/** @param {string} path @returns {Promise<import('../policies/path-access.js').Answer>} */
export const whoCan = async (path) => (await read('sys/policies/who-can', { query: { path } })).data;

/**
 * In the order in which to end them: a new login would replace a token that was revoked first.
 * @param {string} id of the entity
 * @param {Scope} scope
 * @returns {Promise<{ sources: Source[], gaps: string[] }>}
 */
export async function sourcesOf(id, { path, policies }) {
  const [effective, { data: entity }, answer] = await Promise.all([
    effectiveOf(id),
    read(`identity/entity/id/${id}`),
    path ? whoCan(path) : null,
  ]);
  const rows = answer?.holders.filter(({ namespace }) => namespace === undefined);
  const own = rows?.find((row) => row.id === id);
  // Roles count, too: the person may be able to request one, or to log in with it.
  const names = policies ?? rows?.filter((row) => row === own || row.kind !== 'entity').flatMap((row) => row.policies);
  const denials = await denialsOf(effective);
  const onlyDenying = denials.filter(({ isAll }) => isAll).map(({ name }) => name);
  /** @type {Relevance} */
  const counts = (name) => !onlyDenying.includes(name) && (names ? names.includes(name) : name !== 'default');
  const roles = await accessRoles(effective);
  /** @type {Source[]} */
  const sources = [
    ...ofLogins(id, effective, counts),
    ...(await ofGroups(entity, roles, counts, !names)),
    ...(names ? [] : (effective.policies_below ?? [])).map(({ name, namespace }) =>
      t.below(foreignName(name, namespace)),
    ),
    ...ofTokens(id, effective, (held) => !names || held.some(counts)),
  ];
  for (const source of sources) {
    const lifted = denials.filter(({ name }) => source.policies?.includes(name)).flatMap(({ paths }) => paths);
    if (lifted.length) source.note += t.lifts(lifted);
  }
  if (sources.length === 0 && (own || answer?.open_to)) sources.push(t.unknown);
  return { sources, gaps: [...new Set([...effective.gaps, ...(answer?.gaps ?? [])])] };
}

/** Removing a policy that denies can widen the access. @param {Effective} effective */
function denialsOf({ policies }) {
  return inBatches(
    policies.filter(({ exists }) => exists),
    async ({ name }) => {
      const rules = (await rulesOf(name)) ?? [];
      const paths = rules.filter(({ capabilities }) => capabilities.includes('deny')).map(({ path }) => path);
      return { name, paths, isAll: paths.length > 0 && paths.length === rules.length };
    },
  );
}

/** @param {Source} wording @param {import('./edits.js').Edit} edit @param {string[]} policies @returns {Source} */
const endedBy = (wording, edit, policies) => ({ ...wording, edit, policies, end: () => applyEdit(edit) });

/** The entity itself, and the users and roles of its auth methods. @param {string} id @param {Effective} effective @param {Relevance} counts */
function ofLogins(id, { policies, possible_policies: possible }, counts) {
  return [...policies, ...possible]
    .filter(({ name }) => counts(name))
    .flatMap((policy) =>
      policy.sources.flatMap((source) => {
        const [{ name }, { kind, path = '', mount_type: type = '' }] = [policy, source];
        if (kind === 'token' || kind === 'group' || kind === 'access_role') return [];
        if (kind === 'entity') return endedBy(t.direct(name), { ...policiesOf(id), remove: [name] }, [name]);
        if (kind === 'user' && POLICY_FIELDS[type] && name !== 'default')
          return endedBy(t.user(name, source.mount ?? ''), { path, field: POLICY_FIELDS[type], remove: [name] }, [
            name,
          ]);
        return (possible.includes(policy) ? t.possible : t.shared)(name, holderName(source));
      }),
    );
}

/** @typedef {{ name: string, policies: string[], requester_groups: string[] }} AccessRole */

/**
 * `effective` leaves out the roles whose policies the person holds now, so it is only the fallback.
 * @param {Effective} effective
 * @returns {Promise<AccessRole[]>}
 */
async function accessRoles({ possible_policies: possible }) {
  if (await may('sys/access/roles/', true, 'list')) {
    const readRole = async (/** @type {string} */ name) => ({ ...(await read(`sys/access/roles/${name}`)).data, name });
    return inBatches(await list('sys/access/roles'), readRole);
  }
  return possible.flatMap((policy) =>
    policy.sources.map(({ name = '', details }) => ({
      name,
      policies: [policy.name],
      requester_groups: details?.requester_groups ?? [],
    })),
  );
}

/**
 * Leaving a group also voids requests for temporary access that are approved and not yet used.
 * @param {import('../identity/identity.js').WholeEntity} entity
 * @param {AccessRole[]} roles
 * @param {Relevance} counts
 * @param {boolean} isAll a group without policies can still approve requests
 */
async function ofGroups({ id, direct_group_ids: groupIds }, roles, counts, isAll) {
  return (await lineagesOf(groupIds)).flatMap((lineage) => {
    const [[group], policies] = [lineage, policiesIn(lineage)];
    const names = lineage.map(({ name }) => name.toLowerCase());
    const requestable = roles.filter((role) =>
      role.requester_groups.some((name) => names.includes(name.toLowerCase())),
    );
    if (!isAll && ![...policies, ...requestable.flatMap((role) => role.policies)].some(counts)) return [];
    if (group.type === 'external') return t.external(group.name);
    const wording = t.group(
      group.name,
      policies,
      requestable.map(({ name }) => name),
    );
    return endedBy(wording, { ...membersOf(group.id), remove: [id] }, policies);
  });
}

/** @param {string} id @param {Effective} effective @param {(policies: string[]) => boolean} counts @returns {Source[]} */
function ofTokens(id, effective, counts) {
  return [true, false].flatMap((isTemporary) => {
    const concerned = (/** @type {Effective} */ { tokens }) =>
      tokens.filter(
        ({ policies, details }) =>
          counts(policies) && /(^|\/)sys\/access\/request\//.test(details?.created_by ?? '') === isTemporary,
      );
    const found = concerned(effective);
    if (found.length === 0) return [];
    const end = async () => {
      // A child is gone with its parent. The check afterwards finds a token that has stayed.
      for (const token of concerned(await effectiveOf(id)))
        await write('auth/token/revoke-accessor', { accessor: token.id }, { accept: [400], showsWarnings: true });
    };
    return { ...(isTemporary ? t.temporary(found.length) : t.tokens(found.length)), end };
  });
}

/** Goes on after a failure, because each source that ends helps. @param {Source[]} sources @returns {Promise<string[]>} the failures */
export async function endAll(sources) {
  const failures = [];
  for (const { text, end } of sources) {
    try {
      await end?.();
    } catch (error) {
      // After the next login, the form is still there.
      if (isExpired.peek()) throw error;
      failures.push(`${text}: ${errorText(error)}`);
    }
  }
  return failures;
}
