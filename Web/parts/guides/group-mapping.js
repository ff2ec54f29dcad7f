// The items that let a group of an OpenID provider log in, and give it policies.

import { create, remove, write } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { guides } from '../../texts/guides.js';
import { readExisting } from '../identity/existing.js';
import { differences, mountAt, noting, stored } from './items.js';
import { existing } from './plan.js';

/** @typedef {import('./plan.js').Item} Item */
/** @typedef {{ id: string, type: string, policies: string[], alias?: { id?: string } }} Group */

const t = guides.sso;
const LOOKUP = 'identity/lookup/group';

/** @param {Record<string, string>} by @returns {Promise<Group | null>} */
const lookUp = async (by) => (await write(LOOKUP, by, { quiet: true })).data;

/**
 * An external group with its alias.
 * @param {string} mount
 * @param {string} alias the group's name at the provider
 * @param {string[]} policies
 * @returns {Item}
 */
export function externalGroup(mount, alias, policies) {
  const name = `${alias} (${mount})`;
  const accessor = async () => (await mountAt('auth', mount))?.accessor;
  /** The group of a run that ended before the alias was written. */
  const unfinished = async () => {
    const group = await lookUp({ name });
    if (group && (group.type !== 'external' || group.alias?.id || differences({ policies }, group).length))
      throw new Error(t.nameTaken(name));
    return group;
  };
  let [hasOwnGroup, hasOwnAlias] = [false, false];
  return {
    kind: t.group,
    name,
    detail: t.groupDetail(alias, policies),
    page: 'access/people',
    reads: [[LOOKUP, 'update']],
    writes: [
      ['identity/group', 'update'],
      ['identity/group-alias', 'update'],
    ],
    async inspect() {
      const method = await accessor();
      const mapped = method && (await lookUp({ alias_name: alias, alias_mount_accessor: method }));
      if (mapped) return existing(differences({ policies }, mapped));
      return { state: (await unfinished()) ? 'extend' : 'missing' };
    },
    change: async () => ({
      path: `identity/group/name/${name}`,
      body: { name, type: 'external', policies, alias: { name: alias, mount_path: mount } },
    }),
    async create() {
      const add = () =>
        noting(create('identity/group', { name, type: 'external', policies }), () => (hasOwnGroup = true));
      /** @type {Group} */
      const group = (await unfinished()) ?? (await add()).data;
      const body = { name: alias, mount_accessor: await accessor(), canonical_id: group.id };
      await noting(create('identity/group-alias', body), () => (hasOwnAlias = true));
    },
    async undo() {
      const group = await lookUp({ name });
      if (group && differences({ policies }, group).length) throw new Error(guides.review.inUse(name));
      if (group && hasOwnGroup) await remove(`identity/group/id/${group.id}`);
      else if (group?.alias?.id && hasOwnAlias) await remove(`identity/group-alias/id/${group.alias.id}`);
    },
  };
}

/**
 * Adds values to a bound claim of a role. It never binds a new claim, which would lock others out.
 * @param {string} path of the role
 * @param {string} claim
 * @param {string[]} values
 * @returns {Item}
 */
export function admission(path, claim, values) {
  /** @type {string[]} */
  let added = [];
  let isOwn = false;
  /** A write without the two types would reset them. @param {(bound: string[]) => string[]} edit */
  const edited = async (edit) => {
    const { role_type, bound_claims_type, bound_claims } = await readExisting(path);
    return {
      role_type,
      bound_claims_type,
      bound_claims: { ...bound_claims, [claim]: edit([bound_claims?.[claim] ?? []].flat()) },
    };
  };
  const extend = (/** @type {string[]} */ bound) => [
    ...bound,
    ...(added = values.filter((one) => !bound.includes(one))),
  ];
  return {
    kind: t.admission,
    name: values.join(', '),
    detail: t.admissionDetail(claim),
    reads: [[path, 'read']],
    writes: [[path, 'update', 'create']],
    async inspect(written) {
      const role = await stored(path);
      if (!role) return { state: 'missing' };
      const bound = [role.bound_claims?.[claim] ?? []].flat();
      if (values.every((value) => bound.includes(value))) return { state: 'present' };
      if (isEqual(written.get(path)?.stored ?? null, role)) return { state: 'correct' };
      return bound.length ? { state: 'extend' } : existing([t.unbound(claim)]);
    },
    change: async () => ({ path, body: (await stored(path)) && (await edited(extend)) }),
    create: async () => noting(write(path, await edited(extend)), () => (isOwn = true)),
    async undo() {
      if (isOwn && (await stored(path)))
        await write(path, await edited((bound) => bound.filter((one) => !added.includes(one))));
      isOwn = false;
    },
  };
}
