// Readable names for the fields of the API.

import { forms as t } from '../../texts/forms.js';

/** `token_max_ttl` becomes "Token max TTL", so a new field needs no text of its own. @param {string} name */
export function labelOf(name) {
  if (Object.hasOwn(t.labels, name)) return t.labels[name];
  const spelled = (/** @type {string} */ word) => t.spellings.find((one) => one.toLowerCase() === word) ?? word;
  return name
    .split('_')
    .map(spelled)
    .join(' ')
    .replace(/^./, (first) => first.toUpperCase());
}

/** What only a program that calls the API needs to know. A form sends its requests by itself. */
const FOR_PROGRAMS = /\b([Aa] patch|PATCH|null removes|[Qq]uery parameter)\b/;

/**
 * The help of a route's field for a form: without sentences about requests, and with the labels of the other fields.
 * @param {string} help
 * @param {{ name: string, label?: string }[]} fields of the form
 */
export function helpInForm(help, fields) {
  const labelled = (/** @type {string} */ found, /** @type {string} */ _quote, /** @type {string} */ name) => {
    const field = fields.find((one) => one.name === name);
    return field ? `“${field.label ?? labelOf(name)}”` : found;
  };
  return help
    .split(/(?<=\.) (?=[A-Z`])/)
    .filter((sentence) => !FOR_PROGRAMS.test(sentence))
    .join(' ')
    .replace(/(?<![\w/.{`-])(`?)([a-z0-9]+(?:_[a-z0-9]+)+)\1(?![\w/}=-])/g, labelled);
}
