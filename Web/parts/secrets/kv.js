// Secrets of both versions of the KV engine.

import { HeldError, list, read, request, write } from '../../lib/api.js';
import { rights } from '../../lib/rights.js';
import { locate, mounts } from '../mounts/mounts.js';
import { KV_SETTINGS } from './kv-settings.js';

/** @typedef {import('../mounts/mounts.js').Mount} Mount */
/**
 * @typedef {{ mount: Mount, path: string, full: string, name: string, folder: string, isVersioned: boolean }} Secret
 */
/**
 * @typedef {{ values: Record<string, any> | null, version: number, created: string, deleted: string, isDestroyed:
 *   boolean, isDenied?: boolean, isAbsent?: boolean, isNew?: boolean, requestId?: string,
 *   custom?: Record<string, string> }} Content
 */

/** @param {Mount} mount */
export const isKeyValue = ({ type }) => type === 'kv' || type === 'generic';

/** The cubbyhole works like version 1 of the engine. @param {Mount} mount */
export const holdsSecrets = (mount) => isKeyValue(mount) || mount.type === 'cubbyhole';

/** Browser and server would turn a path with an empty segment, `.` or `..` into another one. @param {string} path */
export const isPlainPath = (path) => !/(^|\/)\.{0,2}\/|(^|\/)\.{1,2}$/.test(path);

/**
 * Nobody sees white space at the ends of a name, so new ones have none.
 * @param {string} path as it was typed
 * @param {string} [old] a path whose names exist already
 */
export const withoutPadding = (path, old = '') =>
  path
    .split('/')
    .map((name) => (old.split('/').includes(name) ? name : name.trim()))
    .join('/');

/** A version's time of deletion can be empty, or in the future. @param {string} time */
export const hasPassed = (time) => Date.parse(time) <= Date.now();

/** @param {string} full the path with its mount @returns {Promise<Secret>} */
export async function secretAt(full) {
  const found = locate(await mounts(), full);
  // Without a list of mounts, the first part is the best guess.
  const mount = found?.mount ?? {
    path: `${full.split('/')[0]}/`,
    type: 'kv',
    version: 2,
    description: '',
    accessor: '',
  };
  const path = full.slice(mount.path.length);
  const end = full.replace(/\/$/, '').lastIndexOf('/') + 1;
  return { mount, path, full, name: full.slice(end), folder: full.slice(0, end), isVersioned: mount.version === 2 };
}

export const ENDPOINTS = /** @type {const} */ (['data', 'metadata', 'subkeys', 'delete', 'undelete', 'destroy']);

/**
 * The path of a secret in the API.
 * @param {Secret} secret
 * @param {(typeof ENDPOINTS)[number]} part
 */
export const apiPath = ({ mount, path, isVersioned }, part) => mount.path + (isVersioned ? `${part}/` : '') + path;

/**
 * The rights that pages of a secret ask for.
 * @param {Secret} secret
 * @returns {import('../../lib/rights.js').Needs}
 */
export function secretNeeds(secret) {
  const data = apiPath(secret, 'data');
  /** @type {import('../../lib/rights.js').Needs} */
  const needs = {
    read: [data, 'read'],
    create: [data, 'create'],
    update: [data, 'update'],
    remove: [data, 'delete'],
    wrap: ['sys/wrapping/wrap', 'update'],
  };
  if (!secret.isVersioned) return needs;
  const metadata = apiPath(secret, 'metadata');
  return {
    ...needs,
    patch: [data, 'patch'],
    remove: [apiPath(secret, 'delete'), 'update'],
    removeCurrent: [data, 'delete'],
    undelete: [apiPath(secret, 'undelete'), 'update'],
    destroy: [apiPath(secret, 'destroy'), 'update'],
    metadata: [metadata, 'read'],
    editMetadata: [metadata, 'update'],
    removeAll: [metadata, 'delete'],
  };
}

/** The limit of a value in custom metadata. */
const MAX_CUSTOM_BYTES = 512;

/**
 * The custom metadata that keeps a secret due until these fields of the version have other values. If their names do
 * not fit, it marks all fields.
 * @param {number} version
 * @param {string[]} fields
 */
export function dueMark(version, fields) {
  const text = JSON.stringify(fields);
  const fits =
    new TextEncoder().encode(text).length <= MAX_CUSTOM_BYTES && !/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.test(text);
  return { rotation_due_version: String(version), rotation_due_fields: fits ? text : '*' };
}

/**
 * Whether the person may write new secrets into a folder.
 * @param {string} folder with its mount, and a slash at its end
 */
export async function mayCreate(folder) {
  // A name that nobody uses: the rule for it is the rule for new secrets.
  const { create } = await rights({ create: [apiPath(await secretAt(`${folder}new`), 'data'), 'create', 'update'] });
  return create;
}

/** @type {Set<string>} */
const held = new Set();

/** Whether a read has had to wait for approval. A mere check must not ask the approvers again. @param {Secret} secret */
export const needsApproval = ({ full }) => held.has(full);

/**
 * Reads a secret. A refusal and a missing secret are answers, too.
 * @param {Secret} secret
 * @param {{ version?: string | number, signal?: AbortSignal }} [options]
 * @returns {Promise<Content>}
 */
export async function readSecret(secret, { version, signal } = {}) {
  const answer = await read(apiPath(secret, 'data'), {
    signal,
    query: { version: version || undefined },
    accept: [403, 404],
    isUntrusted: true,
    isSecret: true,
  }).catch((error) => {
    if (error instanceof HeldError) held.add(secret.full);
    throw error;
  });
  const nothing = { values: null, version: 0, created: '', deleted: '', isDestroyed: false };
  if (answer.status === 403) return { ...nothing, isDenied: true, requestId: answer.requestId };
  if (!answer.data) return { ...nothing, isAbsent: true };
  if (!secret.isVersioned) return { ...nothing, values: answer.data };
  const { data, metadata } = answer.data;
  return {
    values: data,
    version: metadata.version,
    created: metadata.created_time,
    deleted: metadata.deletion_time,
    isDestroyed: metadata.destroyed,
    custom: metadata.custom_metadata ?? {},
  };
}

/**
 * Writes a new version, if the newest one is still `cas`. Version 1 of the engine knows only 0, for a new secret.
 * @param {Secret} secret
 * @param {Record<string, any>} values
 * @param {number} [cas]
 */
export const writeSecret = (secret, values, cas) =>
  write(
    apiPath(secret, 'data'),
    secret.isVersioned ? { data: values, options: cas === undefined ? {} : { cas } } : values,
    { isUntrusted: true, isCreateOnly: !secret.isVersioned && cas === 0 },
  );

/**
 * Changes only some fields; null removes one.
 * @param {Secret} secret
 * @param {Record<string, any>} changes
 * @param {number} cas
 */
export const patchSecret = (secret, changes, cas) =>
  request('PATCH', apiPath(secret, 'data'), { body: { data: changes, options: { cas } } });

/** Whether a version has values that can be read. @param {Version | undefined} version */
export const isLive = (version) => !!version && !version.isDestroyed && !hasPassed(version.deleted);

/** @param {Secret} secret @param {'delete' | 'undelete' | 'destroy'} action @param {number[]} versions */
export const changeVersions = (secret, action, versions) => write(apiPath(secret, action), { versions });

/**
 * @typedef {{ version: number, created: string, by: string, deleted: string, isDestroyed: boolean }} Version
 * @typedef {{ current: number, versions: Version[], custom: Record<string, string>, maxVersions: number, needsCas:
 *   boolean, deleteAfter: string, created: string, updated: string, settings: Record<string, unknown> }} Metadata
 */

/** @param {Secret} secret @returns {Promise<Metadata>} */
export async function readMetadata(secret) {
  const { data } = await read(apiPath(secret, 'metadata'));
  const versions = Object.entries(data.versions ?? {})
    .map(([version, details]) => ({
      version: Number(version),
      created: details.created_time,
      by: details.created_by?.actor ?? '',
      deleted: details.deletion_time,
      isDestroyed: details.destroyed,
    }))
    .sort((one, other) => other.version - one.version);
  return {
    current: data.current_version,
    versions,
    custom: data.custom_metadata ?? {},
    maxVersions: data.max_versions,
    needsCas: data.cas_required,
    deleteAfter: data.delete_version_after,
    created: data.created_time,
    updated: data.updated_time,
    settings: Object.fromEntries(KV_SETTINGS.map((name) => [name, data[name]])),
  };
}

/** Null if there is no such secret. @param {Secret} secret */
export const findMetadata = (secret) =>
  readMetadata(secret).catch((error) => (error.status === 404 ? null : Promise.reject(error)));

/** Where the API lists a folder. @param {Mount} mount @param {string} folder below the mount */
export const listPath = (mount, folder) => `${mount.path}${mount.version === 2 ? 'metadata/' : ''}${folder}`;

/**
 * The names in a folder, from a certain one on.
 * @param {Mount} mount
 * @param {string} folder below the mount, with a slash at its end
 * @param {{ after?: string, limit?: number }} [page]
 */
export const listFolder = (mount, folder, { after, limit } = {}) =>
  list(listPath(mount, folder), { query: { after, limit }, quiet: true });
