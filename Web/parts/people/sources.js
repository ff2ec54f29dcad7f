// Every way in which a person has some access, and what ends it.

import { list, read, remove, write } from '../../lib/api.js';
import { namespace as present } from '../../lib/paths.js';
import { may } from '../../lib/rights.js';
import { isExpired } from '../../lib/session.js';
import { people } from '../../texts/people.js';
import { inBatches } from '../batches.js';
import { errorText } from '../fields.js';
import { foreignName, holderName } from '../policies/holders.js';
import { applyEdit, mayEdit, membersOf, policiesOf } from './edits.js';
import { lineagesOf, policiesIn } from './groups.js';

/** @typedef {{ path?: string, policies?: string[] }} Scope Without either, it is all access. */
/** @typedef {import('../policies/entity-access.js').Answer} Effective */
/** @typedef {(policy: string) => boolean} Relevance */
/**
 * @typedef {object} Source
 * @property {string} text
 * @property {string} [note] what else ends with it, or who can end it
 * @property {() => Promise<unknown>} [end] missing if it cannot be ended here for this person alone
 * @property {[path: string, capability: string]} [needs] for `end`, if that is no edit
 * @property {boolean} [isMembership]
 * @property {boolean} [isRefused] the administrator may not end it
 * @property {import('./edits.js').Edit} [edit] what `end` writes
 */

const t = people.sources;
export const REVOKE = 'auth/token/revoke-accessor';
/** @type {Record<string, string>} */
const POLICY_FIELDS = { userpass: 'token_policies', ldap: 'policies' };

/** @param {string} id @returns {Promise<Effective>} */
const effectiveOf = async (id) => (await read(`sys/policies/effective/${id}`)).data;

/** @param {string} path @returns {Promise<import('../policies/path-access.js').Answer>} */
const whoCan = async (path) => (await read('sys/policies/who-can', { query: { path } })).data;

/**
 * In the order in which to end them: a new login would replace a token that was revoked first.
 * @param {string} id of the entity
 * @param {Scope} scope
 * @returns {Promise<{ sources: Source[], gaps: string[], unexamined: string[] }>}
 */
export async function sourcesOf(id, { path, policies }) {
  const [effective, { data: entity }, answers] = await Promise.all([
    effectiveOf(id),
    read(`identity/entity/id/${id}`),
    path ? readersOf(path) : [],
  ]);
  const rows = answers.flatMap(({ holders }) => holders).filter(({ namespace }) => namespace === undefined);
  const own = rows.filter((row) => row.id === id);
  // Roles count, too: the person may be able to request one, or to log in with it.
  const relevant = rows.filter((row) => own.includes(row) || row.kind !== 'entity');
  const names = policies ?? (path ? relevant.flatMap((row) => row.policies) : undefined);
  const denying = [...effective.policies, ...effective.possible_policies]
    .filter(({ only_denies: isDenial }) => isDenial)
    .map(({ name }) => name);
  /** @type {Relevance} */
  const counts = (name) => !denying.includes(name) && (names ? names.includes(name) : name !== 'default');
  const [roles, shares] = await Promise.all([accessRoles(effective), policies ? [] : ofShares(id)]);
  /** @type {Source[]} */
  const sources = [
    ...ofLogins(id, effective, counts),
    ...(await ofGroups(entity, roles, counts, !names)),
    ...(names ? [] : (effective.policies_below ?? [])).map(({ name, namespace }) =>
      t.below(foreignName(name, namespace)),
    ),
    ...ofTokens(id, effective, (held) => !names || held.some(counts), shares ?? []),
  ];
  if (sources.length === 0 && (own.length || answers.some(({ open_to: openTo }) => openTo))) sources.push(t.unknown);
  const gaps = [
    ...[effective, ...answers].flatMap((answer) => answer.gaps),
    ...(shares ? [] : [t.unknownShares]),
    ...(effective.orphans_of_unknown_creators ? [t.unknownOrphans(effective.orphans_of_unknown_creators)] : []),
  ];
  return {
    sources: await Promise.all(sources.map(ifAllowed)),
    gaps: [...new Set(gaps)],
    unexamined: effective.unexamined,
  };
}

/** Who reads a copy of a secret knows its value, too. @param {string} path */
async function readersOf(path) {
  const answer = await whoCan(path);
  return [answer, ...(await Promise.all((answer.copies ?? []).map((copy) => whoCan(copy.path))))];
}

/** An administrator learns beforehand what they may not end. @param {Source} source @returns {Promise<Source>} */
export async function ifAllowed(source) {
  const { text, edit, needs } = source;
  const isAllowed = edit ? await mayEdit(edit) : !needs || (await may(needs[0], false, needs[1]));
  return isAllowed ? source : { text, note: people.edits.needs(edit?.path ?? needs?.[0] ?? ''), isRefused: true };
}

/** @param {Source} wording @param {import('./edits.js').Edit} edit @returns {Source} */
export const endedBy = (wording, edit) => ({ ...wording, edit, end: () => applyEdit(edit) });

/** @param {string} id @returns {Promise<Source[] | null>} null if they are unknown */
async function ofShares(id) {
  const path = `sys/wrapping/shares/entity/${id}`;
  if (!(await may(path, true, 'read'))) return null;
  /** @type {{ description: string }[]} */
  const shares = (await read(path)).data.shares;
  const wording = t.shares(shares.map(({ description }) => description));
  return shares.length ? [{ ...wording, needs: [path, 'delete'], end: () => remove(path) }] : [];
}

/** The entity itself, and the users and roles of its auth methods. @param {string} id @param {Effective} effective @param {Relevance} counts */
function ofLogins(id, { policies, possible_policies: possible }, counts) {
  return [...policies, ...possible]
    .filter(({ name }) => counts(name))
    .flatMap((policy) =>
      policy.sources.flatMap((source) => {
        const [{ name }, { kind, path = '', mount_type: type = '' }] = [policy, source];
        if (kind === 'token' || kind === 'group' || kind === 'access_role') return [];
        if (kind === 'entity') return endedBy(t.direct(name), { ...policiesOf(id), remove: [name] });
        if (kind === 'user' && POLICY_FIELDS[type] && name !== 'default')
          return endedBy(t.user(name, source.mount ?? ''), { path, field: POLICY_FIELDS[type], remove: [name] });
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
    return endedBy({ ...wording, isMembership: true }, { ...membersOf(group.id), remove: [id] });
  });
}

/**
 * @param {string} id
 * @param {Effective} effective
 * @param {(policies: string[]) => boolean} counts
 * @param {Source[]} shares they end before the created tokens, because those of a revoked token cannot be found
 * @returns {Source[]}
 */
function ofTokens(id, effective, counts, shares) {
  const isTemporary = (/** @type {Effective['tokens'][0]} */ { details }) =>
    /(^|\/)sys\/access\/request\//.test(details?.created_by ?? '');
  /** @type {[(count: number) => Source, (answer: Effective) => Effective['tokens']][]} */
  const kinds = [
    [t.temporary, ({ tokens }) => tokens.filter(isTemporary)],
    [t.tokens, ({ tokens }) => tokens.filter((token) => !isTemporary(token))],
    // Last, so that no token is left that could create another one.
    [t.createdTokens, ({ created_tokens: tokens }) => tokens],
  ];
  const [temporary, own, created] = kinds.map(([wording, pick]) => {
    const concerned = (/** @type {Effective} */ answer) => pick(answer).filter(({ policies }) => counts(policies));
    const count = concerned(effective).length;
    const end = async () => {
      for (const token of concerned(await effectiveOf(id))) await revokeToken(token);
    };
    return count ? { ...wording(count), needs: /** @type {[string, string]} */ ([REVOKE, 'update']), end } : [];
  });
  return [temporary, own, shares, created].flat();
}

/**
 * A child is gone with its parent. The check afterwards finds a token that has stayed.
 * @param {import('../policies/holders.js').Holder} token
 */
export const revokeToken = ({ id: accessor, namespace = present }) =>
  write(namespace.slice(present.length) + REVOKE, { accessor }, { accept: [400], showsWarnings: true });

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
