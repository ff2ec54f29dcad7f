// The tab Details of a secret: its metadata, and the settings that apply to it.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { icon } from '../../lib/icons.js';
import { rights } from '../../lib/rights.js';
import { refresh } from '../../lib/router.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { secrets } from '../../texts/secrets.js';
import { changesOf, stillThere } from '../changes.js';
import { openDialog } from '../dialog.js';
import { button, check, field, form } from '../fields.js';
import { facts, section } from '../page.js';
import { message } from '../states.js';
import { duration, time } from '../time.js';
import { apiPath } from './kv.js';

/** @typedef {import('./kv.js').Secret} Secret */
/** @typedef {import('./kv.js').Metadata} Metadata */
/** @typedef {{ max_versions: number, cas_required: boolean, delete_version_after: string }} EngineSettings */
/**
 * @typedef {Partial<Record<'rotation_interval' | 'rotated' | 'due' | 'stage' | 'last_attempt' | 'last_error' | 'leftover',
 *   string | null>> & { known_fields?: string[] }} Rotation
 */

const t = secrets.history;
/** If neither the engine nor the secret sets a number. */
const DEFAULT_VERSIONS = 10;
/** Those of a new engine. @type {EngineSettings} */
export const NO_SETTINGS = { max_versions: 0, cas_required: false, delete_version_after: '0s' };
/** @type {Record<string, number>} */
const UNITS = { '': 1, s: 1, m: 60, h: 3600, d: 86_400 };

/** NaN unless the server reads the text as a time: `90d`, `1h30m` or seconds. @param {string} text */
function secondsIn(text) {
  if (!/^(\d+|\d{1,5}(\.\d+)?d|(\d+(\.\d+)?[hms])+)$/.test(text)) return NaN;
  return [...text.matchAll(/([\d.]+)(\D?)/g)].reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit], 0);
}

/** @param {Secret} secret @returns {Promise<EngineSettings | null>} null if the person may not read them */
export async function engineSettings({ mount }) {
  const path = `${mount.path}config`;
  return (await rights({ read: [path, 'read'] })).read ? (await read(path)).data : null;
}

/**
 * What the server makes of the settings of a secret and its engine.
 * @param {Pick<Metadata, 'maxVersions' | 'deleteAfter' | 'needsCas'>} own
 * @param {EngineSettings} engine
 */
export function effectiveSettings(own, engine) {
  const times = [own.deleteAfter, engine.delete_version_after].map(secondsIn).filter((seconds) => seconds > 0);
  return {
    versions: Math.max(own.maxVersions, engine.max_versions) || DEFAULT_VERSIONS,
    seconds: times.length && !engine.delete_version_after.startsWith('-') ? Math.min(...times) : 0,
    needsCas: own.needsCas || engine.cas_required,
  };
}

/**
 * @param {Secret} secret
 * @param {Record<string, boolean>} can
 * @param {Metadata} known
 * @param {EngineSettings | null} engine
 * @param {Rotation} rotation
 */
export function details(secret, can, known, engine, rotation) {
  const { owner, rotation_interval: interval, ...custom } = known.custom;
  const { versions, seconds, needsCas } = effectiveSettings(known, engine ?? NO_SETTINGS);
  return h(
    'div',
    { class: 'stack' },
    !!rotation.last_error && message('error', t.rotationFailed(rotation.last_error)),
    !!rotation.leftover && message('warning', t.leftover(rotation.leftover)),
    !!rotation.stage && !rotation.last_error && message('info', t.rotating),
    can.editMetadata &&
      h(
        'div',
        null,
        button(t.edit, () => void editDetails(secret, known, engine), { icon: icon('edit') }),
      ),
    facts([
      [t.owner, owner ?? '–'],
      [t.interval, interval || rotation.rotation_interval || '–'],
      [t.rotated, rotation.rotated && (rotation.due || rotation.last_attempt) ? time(rotation.rotated) : null],
      [t.due, dueTime(rotation)],
      [t.lastAttempt, rotation.last_error && rotation.last_attempt ? time(rotation.last_attempt) : null],
      [t.created, time(known.created)],
      [t.updated, time(known.updated)],
      [t.maxVersions, versions],
      [t.deleteAfter, seconds ? duration(seconds) : t.never],
      [t.needsCas, needsCas ? t.yes : t.no],
    ]),
    !engine && h('p', { class: 'muted' }, t.engineUnknown),
    Object.keys(custom).length > 0 && section(t.custom, facts(Object.entries(custom))),
  );
}

/** @param {Secret} secret @returns {Promise<Rotation>} */
export const rotationStatus = async ({ mount, path }) =>
  (await read(`${mount.path}rotation-status/${path}`, { accept: [403, 404] })).data ?? {};

/** @param {Rotation} rotation */
export function dueTime({ due: ofValue, rotated, known_fields: known }) {
  const due = known ? rotated : ofValue;
  if (!due) return null;
  return [
    time(due),
    ' ',
    (!!known || Date.parse(due) <= Date.now()) && h('span', { class: 'badge warning' }, t.overdue),
  ];
}

/** @param {[string, string]} entry */
const lineOf = ([name, value]) => `${name}=${value}`.replace(/[\r\n]+/g, ' ').trim();

/** @param {string} text */
const linesOf = (text) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

/**
 * A line cannot show every entry exactly, so an unchanged line stands for its old entry.
 * @param {string} text
 * @param {Record<string, string>} old
 */
const customIn = (text, old) =>
  Object.fromEntries(
    linesOf(text).map(
      (line) =>
        Object.entries(old).find((entry) => lineOf(entry) === line) ?? [
          line.slice(0, line.indexOf('=')).trim(),
          line.slice(line.indexOf('=') + 1).trim(),
        ],
    ),
  );

/** @param {Secret} secret @param {Metadata} known @param {EngineSettings | null} engine */
function editDetails(secret, known, engine) {
  const { owner = '', rotation_interval: interval = '', ...others } = known.custom;
  const custom = Object.entries(others).map(lineOf).join('\n');
  const errors = signal(/** @type {Record<string, string>} */ ({}));
  return openDialog(t.edit, (close) =>
    form(
      {
        label: t.save,
        more: button(texts.cancel, () => close()),
        submit: async (data) => {
          const wrong = linesOf(data.custom).find((line) => !line.includes('='));
          errors.value = {
            custom: wrong ? t.wrongLine(wrong) : '',
            interval: !data.interval || data.interval === interval || secondsIn(data.interval) > 0 ? '' : t.wrongTime,
            after: secondsIn(data.after || '0') >= 0 ? '' : t.wrongTime,
            max: /^\d*$/.test(data.max) ? '' : t.wrongNumber,
          };
          if (Object.values(errors.peek()).some(Boolean)) return;
          const path = apiPath(secret, 'metadata');
          const body = changesOf(
            {
              max_versions: known.maxVersions,
              delete_version_after: known.deleteAfter,
              cas_required: known.needsCas,
              custom_metadata: known.custom,
            },
            {
              max_versions: Number(data.max) || 0,
              delete_version_after: data.after || '0s',
              cas_required: data.cas === 'on',
              custom_metadata: {
                ...customIn(data.custom, others),
                ...(data.owner && { owner: data.owner }),
                ...(data.interval && { rotation_interval: data.interval }),
              },
            },
            (await stillThere(read(path))).data,
          );
          if (Object.keys(body).length) await write(path, body);
          close();
          refresh();
        },
      },
      field(t.owner, { name: 'owner', value: owner, hint: t.ownerHint }),
      field(t.interval, {
        name: 'interval',
        value: interval,
        hint: t.intervalHint,
        error: () => errors.value.interval,
      }),
      field(t.maxVersions, {
        name: 'max',
        inputmode: 'numeric',
        value: known.maxVersions || '',
        hint: t.maxHint(engine?.max_versions, DEFAULT_VERSIONS),
        error: () => errors.value.max,
      }),
      field(t.deleteAfter, {
        name: 'after',
        value: known.deleteAfter === '0s' ? '' : known.deleteAfter,
        hint: t.afterHint,
        error: () => errors.value.after,
      }),
      check(t.casLabel, { name: 'cas', checked: known.needsCas }),
      field(t.custom, {
        control: h('textarea', { name: 'custom', rows: 4, value: custom, spellcheck: 'false' }),
        hint: t.customHint,
        error: () => errors.value.custom,
      }),
    ),
  );
}
