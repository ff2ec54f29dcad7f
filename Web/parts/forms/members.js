// The members of a response, for reading.

import { h } from '../../lib/dom.js';
import { asText } from '../../lib/json.js';
import { forms as t } from '../../texts/forms.js';
import { command } from '../command.js';
import { badges, facts } from '../page.js';
import { table } from '../table.js';
import { time } from '../time.js';
import { valueRow } from '../value-row.js';
import { inWords } from './durations.js';
import { labelOf } from './labels.js';
import { isEmpty } from './values.js';

/** @typedef {import('./values.js').Values} Values */

const SECRETS = ['secret_id', 'private_key', 'key', 'url', 'password'];

/** @param {string} name @param {any} value @returns {import('../../lib/dom.js').Child} */
export function memberView(name, value) {
  if (typeof value === 'boolean') return t.flag(value);
  if (isEmpty(value) || String(value).startsWith('0001-01-01T')) return '–';
  if (name === 'barcode') return h('img', { src: `data:image/png;base64,${value}`, alt: labelOf(name) });
  if (name === 'expiration') return time(value * 1000);
  if (/_(time|rotation)$/.test(name) && typeof value === 'string') return time(value);
  if (typeof value === 'number') return /(ttl|period|interval)$/.test(name) ? inWords(value) : value;
  if (Array.isArray(value) && typeof value[0] === 'object') {
    const columns = Object.keys(value[0]).map((key) => ({
      label: labelOf(key),
      content: (/** @type {Values} */ row) => asText(row[key] ?? ''),
    }));
    return table({ rows: value, columns });
  }
  if (Array.isArray(value) && !value.join().includes('\n')) return badges(value);
  const text = Array.isArray(value) ? value.join('\n') : asText(value);
  return text.includes('\n') || text.length > 80 ? command(text.trim(), labelOf(name)) : text;
}

/** @param {Values} data @param {string[]} [names] */
export function membersView(data, names = Object.keys(data)) {
  const present = names.filter((name) => data[name] === false || !isEmpty(data[name]));
  const secrets = present.filter((name) => SECRETS.includes(name));
  const others = present.filter((name) => !secrets.includes(name));
  return (
    present.length > 0 &&
    h(
      'div',
      { class: 'stack members' },
      secrets.length > 0 && [
        h('p', { class: 'caution', 'data-shown-once': true }, t.shownOnce),
        h(
          'div',
          null,
          secrets.map((name) => valueRow(labelOf(name), data[name]).element),
        ),
      ],
      facts(others.map((name) => [labelOf(name), memberView(name, data[name])])),
    )
  );
}
