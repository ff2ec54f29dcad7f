// Copies or moves one secret, like `coffer kv cp` and `coffer kv mv`. Nothing is overwritten, and an original is
// removed only after its copy has been read back.

import { read, remove, write } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { rights } from '../../lib/rights.js';
import { tools } from '../../texts/secret-tools.js';
import { errorText } from '../fields.js';
import { apiPath, dueMark, hasPassed, readMetadata, readSecret, secretAt, secretNeeds, writeSecret } from './kv.js';
import { rotationStatus } from './secret-details.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./merge.js').Values} Values */
/** @typedef {Record<string, boolean>} Rights */
/**
 * @typedef {object} Original
 * @property {import('./kv.js').Content} current
 * @property {import('./kv.js').Metadata | null} metadata null without the history
 * @property {Values[]} versions the oldest first
 * @property {number[]} deleted versions that could still be undeleted
 * @property {Values | null} settings null if all have their defaults
 */

const t = tools.transfer;

/**
 * @param {string} from
 * @param {string} to
 * @param {{ isMove: boolean, withHistory: boolean }} options
 * @returns {Promise<import('./bulk-run.js').Success>}
 * @throws {Error} that says what was done, and why the rest was not
 */
export async function transfer(from, to, { isMove, withHistory }) {
  const [source, target] = await Promise.all([secretAt(from), secretAt(to)]);
  const [here, there] = await Promise.all([rights(secretNeeds(source)), rights(secretNeeds(target))]);
  const hasHistory = withHistory && source.isVersioned;
  if (!here.read) throw new Error(t.mayNotRead);
  if (hasHistory && !here.metadata) throw new Error(t.mayNotReadHistory);
  if (isMove && !(source.isVersioned ? here.removeAll : here.remove)) throw new Error(t.mayNotRemove);
  if (!there.create) throw new Error(t.mayNotCreate(to));
  if (!there.read && (isMove || !target.isVersioned)) throw new Error(t.mayNotCheck(to));

  const original = await readOriginal(source, hasHistory);
  const { versions, settings, deleted, current } = original;
  if (isMove && deleted.length) throw new Error(t.deletedVersions(deleted));
  if (!target.isVersioned && (versions.length > 1 || settings)) throw new Error(t.noHistoryThere);
  if ((versions.length > 1 && !there.update) || (settings && !there.editMetadata))
    throw new Error(t.mayNotWriteHistory);
  if (await exists(target, there)) throw new Error(t.exists(to));

  let written = await writeSecret(target, versions[0], 0);
  try {
    // The settings limit the number of versions, so they come before the others.
    if (settings) await write(apiPath(target, 'metadata'), settings);
    for (let cas = 1; cas < versions.length; cas += 1) written = await writeSecret(target, versions[cas], cas);
    if (there.read) await verify(target, versions);
    const expires = Boolean(written.data?.deletion_time);
    if (isMove && expires && !current.deleted) throw new Error(t.expires);
    if (isMove) await removeUnchanged(source, original);
    const warnings = [
      deleted.length > 0 && t.leftOut(deleted),
      expires ? t.expires : current.deleted && t.expiresNoMore,
      !there.read && t.unchecked,
    ];
    return { text: (isMove ? t.moved : t.copied)(to), warning: warnings.filter(Boolean).join(' ') };
  } catch (error) {
    throw new Error(t.unfinished(to, errorText(error)));
  }
}

/** @param {Secret} source @param {boolean} hasHistory @returns {Promise<Original>} */
async function readOriginal(source, hasHistory) {
  const current = await readSecret(source);
  // A copy of the older versions would make one of them current again.
  if (!current.values) throw new Error(current.isDenied ? t.mayNotRead : t.noValue);
  const metadata = hasHistory ? await readMetadata(source) : null;
  /** @type {Original} */
  const original = { current, metadata, versions: [current.values], deleted: [], settings: null };
  for (const { version, deleted, isDestroyed } of metadata?.versions ?? []) {
    if (version >= current.version || isDestroyed) continue;
    if (hasPassed(deleted)) {
      original.deleted.unshift(version);
      continue;
    }
    const { values, isDenied } = await readSecret(source, { version });
    if (!values) throw new Error(isDenied ? t.mayNotReadHistory : t.changed);
    original.versions.unshift(values);
  }
  const known = metadata?.custom.rotation_due_fields ? (await rotationStatus(source)).known_fields : undefined;
  return { ...original, settings: metadata && settingsOf(metadata, original.versions.length, known) };
}

/**
 * @param {import('./kv.js').Metadata} metadata
 * @param {number} count of the versions of the copy
 * @param {string[]} [known] the fields that still keep the secret due
 */
function settingsOf({ settings, current, custom: all }, count, known) {
  // This names a version that is due for rotation, and the copy has other numbers.
  const { rotation_due_version: due, ...custom } = all;
  delete custom.rotation_due_fields;
  if (known) Object.assign(custom, dueMark(count, known));
  else if (Number(due) >= current) custom.rotation_due_version = String(count);
  /** @type {Record<string, unknown>} */
  const wanted = { ...settings, custom_metadata: custom };
  const kept = Object.entries(wanted).filter(([, value]) => value && value !== '0s' && !isEqual(value, {}));
  return kept.length ? Object.fromEntries(kept) : null;
}

/** Where the person may read nothing, check-and-set refuses the write. @param {Secret} target @param {Rights} can */
async function exists(target, can) {
  if (can.metadata) return (await read(apiPath(target, 'metadata'), { accept: [404] })).status !== 404;
  return can.read && !(await readSecret(target)).isAbsent;
}

/** @param {Secret} target @param {Values[]} versions */
async function verify(target, versions) {
  if (!isEqual((await readSecret(target)).values, versions[versions.length - 1])) throw new Error(t.differs);
  if (versions.length > 1 && !(await readSecret(target, { version: 1 })).values) throw new Error(t.fewerVersions);
}

/** @param {Secret} source @param {Original} original */
async function removeUnchanged(source, { current, metadata }) {
  if (metadata && !isEqual(await readMetadata(source), metadata)) throw new Error(t.changed);
  if (!isEqual(await readSecret(source), current)) throw new Error(t.changed);
  await remove(apiPath(source, 'metadata'));
}
