// The tab with the changes of a group, a policy or an application.

import { h } from '../../lib/dom.js';
import { choiceInAddress } from '../../lib/router.js';
import { activity as t } from '../../texts/activity.js';
import { tabs } from '../tabs.js';
import { auditEntries } from './audit-entries.js';

/** @type {[string, 'sudo']} */
export const HISTORY = ['sys/audit-entries', 'sudo'];

/** @param {string[]} about as `sys/audit-entries` takes it */
export const historyTab = (about) => ({ id: 'activity', label: t.history, content: () => auditEntries({ about }) });

/**
 * For a page without other tabs.
 * @param {string} name
 * @param {string[] | false} about false if the person may not search the audit log
 * @param {() => import('../../lib/dom.js').Child} overview
 */
export const withHistory = (name, about, overview) =>
  about
    ? tabs(
        name,
        [
          { id: 'overview', label: t.overview, content: () => h('div', { class: 'stack wide' }, overview()) },
          historyTab(about),
        ],
        { selected: choiceInAddress('tab', ['overview', 'activity']) },
      )
    : overview();
