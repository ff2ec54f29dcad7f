// Tries a connection in a mount of its own, so that a wrong answer leaves nothing behind.

import { ApiError, remove, write } from '../../lib/api.js';
import { may } from '../../lib/rights.js';
import { guides as t } from '../../texts/guides.js';
import { capitalised, errorText } from '../fields.js';
import { FieldError } from '../forms/values.js';
import { warn } from '../toast.js';
import { noting, stored } from './items.js';
import { lacking } from './plan.js';

/** @typedef {import('./questions.js').Answers} Answers */
/**
 * @typedef {object} Probe
 * @property {'secret' | 'auth'} table
 * @property {string} type of the mount
 * @property {(answers: Answers) => import('./plan.js').Item} configuration
 * @property {Record<string, string>} questions by the field or the finding that the server objects to
 */

/** Names the trial of this tab, and outlasts a reload. */
const STORED = 'coffer.trial';
/** Longer than any trial, whose requests have a time limit. */
const ABANDONED = 900_000;

/** A tab that is reloaded or closed during a trial cannot remove its mount. */
export async function removeAbandonedTrials() {
  const own = sessionStorage.getItem(STORED);
  const tables = await stored('sys/internal/ui/mounts');
  for (const [table, folder] of [
    ['auth', 'sys/auth'],
    ['secret', 'sys/mounts'],
  ]) {
    for (const [path, { description }] of Object.entries(tables[table] ?? {})) {
      const [, mount, begun] = /^(.+-trial-(\d+))\/$/.exec(path) ?? [];
      if (!mount || description !== t.probe.description) continue;
      const api = `${folder}/${mount}`;
      if ((api === own || Date.now() - Number(begun) > ABANDONED) && (await may(api, table === 'auth', 'delete')))
        await removeTrial(api, mount);
    }
  }
}

/** @param {string} api @param {string} mount */
const removeTrial = (api, mount) => remove(api, { quiet: true }).catch(() => warn(t.probe.leftOver(mount)));

/** @param {Probe} probe @param {Answers} answers @throws {FieldError} */
export async function tryConnection({ table, type, configuration, questions }, answers) {
  const mount = `${answers.mount}-trial-${Date.now()}`;
  const [api, item] = [`sys/${table === 'auth' ? 'auth' : 'mounts'}/${mount}`, configuration({ ...answers, mount })];
  const check = table === 'auth' && `auth/${mount}/config/check`;
  /** @type {import('./plan.js').Need[]} */
  const needs = [[api, 'update'], [api, 'delete'], ...item.reads, ...item.writes];
  if (check) needs.push([api, 'sudo'], [check, 'update']);
  if ((await lacking(needs)).length) return warn(t.probe.forbidden);
  let isMounted = false;
  sessionStorage.setItem(STORED, api);
  try {
    await noting(write(api, { type, description: t.probe.description }), () => (isMounted = true));
    const change = check && (await item.change?.());
    // The check reports what the write would warn of, at the question that it concerns.
    await (change ? write(change.path, change.body, { showsWarnings: true }) : item.create(new Map()));
    /** @type {import('./trial.js').Finding[]} */
    const findings = check ? (await write(check)).data.findings : [];
    const failed = findings.find(({ result }) => result === 'failed');
    if (failed) throw new FieldError(questions[failed.name], capitalised(failed.found));
  } catch (error) {
    throw error instanceof ApiError && error.status === 400
      ? new FieldError(questions[error.field], errorText(error))
      : error;
  } finally {
    if (isMounted) await removeTrial(api, mount);
  }
}
