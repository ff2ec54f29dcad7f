// Who has done what lately, and what was refused.

import { auditEntries } from '../../parts/inventories/audit-entries.js';
import { recentRefusals } from '../../parts/inventories/refusals.js';
import { page } from '../../parts/page.js';
import { inventories } from '../../texts/inventories.js';

export const path = 'inventory/audit';

const t = inventories.audit;
export const title = () => t.title;

/** @returns {import('../../lib/rights.js').Needs} */
export const needs = () => ({ refusals: ['sys/policies/explain/', 'sudo'] });

/** @param {{ can: Record<string, boolean> }} shown */
export const render = ({ can }) =>
  page({ title: t.title, about: t.about }, auditEntries({}, can.refusals ? recentRefusals : undefined));
