// Copies or moves one secret, like `coffer kv cp` and `coffer kv mv`. Nothing is overwritten, and an original is
// removed only after its copy has been read back.

import { ApiError, remove, write } from '../../lib/api.js';
import { isEqual } from '../../lib/json.js';
import { rights } from '../../lib/rights.js';
import { tools } from '../../texts/secret-tools.js';
import { errorText } from '../fields.js';
import { noteMove } from './favourites.js';
import {
  apiPath,
  dueMark,
  findMetadata,
  isLive,
  readMetadata,
  readSecret,
  secretAt,
  secretNeeds,
  writeSecret,
} from './kv.js';
import { effectiveSettings, engineSettings, NO_SETTINGS, rotationStatus } from './secret-details.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./merge.js').Values} Values */
/** @typedef {Record<string, boolean>} Rights */
/** @typedef {import('./kv.js').Metadata} Metadata */
/** @typedef {{ isMove: boolean, withHistory: boolean }} Options */

const t = tools.transfer;

/**
 * Finds out what a transfer would do. It changes nothing, and reads values only where the metadata is forbidden.
 * @param {string} from
 * @param {string} to
 * @param {Options} options
 * @throws {Error} that says why it is not possible
 */
export async function planTransfer(from, to, { isMove, withHistory }) {
  const [source, target] = await Promise.all([secretAt(from), secretAt(to)]);
  const [here, there] = await Promise.all([rights(secretNeeds(source)), rights(secretNeeds(target))]);
  const hasHistory = withHistory && source.isVersioned;
  if (!here.read) throw new Error(t.mayNotRead);
  if (isMove && !(source.isVersioned ? here.removeAll : here.remove)) throw new Error(t.mayNotRemove);
  if (!there.create) throw new Error(t.mayNotCreate(to));
  if (!there.read && (isMove || !target.isVersioned)) throw new Error(t.mayNotCheck(to));
  // Its advice helps only if nothing else is in the way.
  if (hasHistory && !here.metadata) throw new Error(t.mayNotReadHistory);

  const metadata = here.metadata ? await findMetadata(source) : null;
  const newest = metadata?.versions[0] ?? (source.isVersioned && !here.metadata ? await readSecret(source) : null);
  // A copy of the older versions would make one of them current again.
  if (source.isVersioned && !(newest && ('values' in newest ? newest.values : isLive(newest))))
    throw new Error(t.noValue);
  const history = hasHistory ? metadata : null;
  const others = (history?.versions ?? []).slice(1).toReversed();
  const older = others.filter(isLive).map(({ version }) => version);
  const deleted = others.filter((one) => !isLive(one) && !one.isDestroyed).map(({ version }) => version);
  const known = history?.custom.rotation_due_fields ? (await rotationStatus(source)).known_fields : undefined;
  const settings = history && settingsOf(history, older.length + 1, known);
  if (isMove && deleted.length) throw new Error(t.deletedVersions(deleted));
  if (!target.isVersioned && (older.length || settings)) throw new Error(t.noHistoryThere);
  if ((older.length && !there.update) || (settings && !there.editMetadata)) throw new Error(t.mayNotWriteHistory);
  if (await exists(target, there)) throw new Error(t.exists(to));

  const engine = target.isVersioned ? await engineSettings(target) : null;
  // The secret's own settings apply from its second version on. An unknown engine may keep only one version.
  const own = history && older.length ? history : { maxVersions: 0, deleteAfter: '0s', needsCas: false };
  const limits = effectiveSettings(own, engine ?? { ...NO_SETTINGS, max_versions: 1 });
  if (isMove && limits.seconds && !newest?.deleted) throw new Error(t.wouldExpire);
  // A limit that was lowered removes versions only at the next write, so the original can have more.
  const isCrowded = older.length >= limits.versions;
  const isLimitNew = !own.maxVersions && source.mount.path !== target.mount.path;
  if (isCrowded && engine && (isLimitNew || !there.editMetadata)) throw new Error(t.keepsFewer(limits.versions));
  return { source, target, there, history, older, deleted, settings, needsRoom: isCrowded && there.editMetadata };
}

/**
 * @param {string} from
 * @param {string} to
 * @param {Options} options
 * @returns {Promise<import('./bulk-run.js').Success>}
 * @throws {Error} that says what was done, and why the rest was not
 */
export async function transfer(from, to, options) {
  const { isMove } = options;
  const { source, target, there, history, older, deleted, settings, needsRoom } = await planTransfer(from, to, options);
  const current = await readSecret(source);
  if (!current.values) throw new Error(current.isDenied ? t.mayNotRead : t.noValue);
  if (history && history.current !== current.version) throw new Error(t.changed);
  const versions = [];
  for (const version of older) {
    const { values, isDenied } = await readSecret(source, { version });
    if (!values) throw new Error(isDenied ? t.mayNotReadHistory : t.changed);
    versions.push(values);
  }
  versions.push(current.values);

  // Readers of the new path must not meet an old version. Only limits that are the secret's own have to come first.
  const isAtOnce = versions.length > 1 && !needsRoom && !settings?.max_versions && !settings?.delete_version_after;
  let written = await (isAtOnce ? writeHistory(target, versions) : writeSecret(target, versions[0], 0));
  try {
    // The settings limit the number of versions, so they come before the others.
    const room = needsRoom && { max_versions: versions.length };
    if (settings || room) await write(apiPath(target, 'metadata'), { ...settings, ...room });
    for (let cas = written.data?.version; cas < versions.length; cas += 1)
      written = await writeSecret(target, versions[cas], cas);
    if (room) await write(apiPath(target, 'metadata'), { max_versions: history?.maxVersions });
    if (there.read) await verify(target, versions);
    const expires = Boolean(written.data?.deletion_time);
    if (isMove && expires && !current.deleted) throw new Error(t.expires);
    if (isMove) {
      await removeUnchanged(source, current, history);
      noteMove(from, to);
    }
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

/** Writes only the oldest if they are too large for one request. @param {Secret} target @param {Values[]} history */
const writeHistory = (target, history) =>
  write(apiPath(target, 'data'), { history, options: { cas: 0 } }, { isUntrusted: true }).catch((error) =>
    error instanceof ApiError && [400, 403, 413].includes(error.status)
      ? writeSecret(target, history[0], 0)
      : Promise.reject(error),
  );

/**
 * @param {Metadata} metadata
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
  if (can.metadata) return (await findMetadata(target)) !== null;
  return can.read && !(await readSecret(target)).isAbsent;
}

/** @param {Secret} target @param {Values[]} versions */
async function verify(target, versions) {
  if (!isEqual((await readSecret(target)).values, versions[versions.length - 1])) throw new Error(t.differs);
  if (versions.length > 1 && !(await readSecret(target, { version: 1 })).values) throw new Error(t.fewerVersions);
}

/** @param {Secret} source @param {import('./kv.js').Content} current @param {Metadata | null} metadata */
async function removeUnchanged(source, current, metadata) {
  if (metadata && !isEqual(await readMetadata(source), metadata)) throw new Error(t.changed);
  if (!isEqual(await readSecret(source), current)) throw new Error(t.changed);
  await remove(apiPath(source, 'metadata'));
}
