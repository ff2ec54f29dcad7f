// A form as a command, and as a block for `coffer config apply`. Both take secrets from the environment.

import { namespaceVariable, quoted } from '../../lib/api.js';
import { asText, typeOf } from '../../lib/json.js';
import { namespace } from '../../lib/paths.js';
import { words } from './kinds.js';
import { endangeredSecrets } from './update.js';
import { bodyOf, isEmpty, isSet, valuesIn, withUnit } from './values.js';

/** @typedef {import('./subject.js').Subject} Subject */
/** @typedef {import('./values.js').Field} Field */
/** @typedef {import('./values.js').Json} Json */
/** @typedef {import('./values.js').Values} Values */
/** @typedef {{ text: string, variables: string[], leftOut: string[] }} Code `leftOut` are fields that it lacks. */

/** A private key, or a URL with a password, in a field that is usually harmless. */
const SECRET_INSIDE = /PRIVATE KEY|:\/\/[^/\s:@"]*:(?!\{\{)[^/\s@"]+@/;

const variableOf = (/** @type {Field} */ { name }) => name.toUpperCase();

/**
 * Sorts the fields of the object, as it is after the changes, by how they are printed.
 * @param {Subject} subject
 * @param {Values} changes
 * @param {(field: Field) => boolean} isTaken
 */
function contentOf(subject, changes, isTaken) {
  const { fields, data, state } = subject;
  const values = { ...valuesIn(fields, data), ...changes };
  const needed =
    state === 'new'
      ? fields.filter((field) => field.isSecret && field.isRequired)
      : endangeredSecrets(subject, changes, data);
  const isWanted = (/** @type {Field} */ field) =>
    field.name in changes ||
    needed.includes(field) ||
    isSet(field, values[field.name]) ||
    (field.isRequired && !isEmpty(values[field.name]));
  const isSecret = (/** @type {Field} */ field) =>
    needed.includes(field) ||
    (!isEmpty(values[field.name]) &&
      (field.isSecret ||
        field.isPrintable?.(values[field.name]) === false ||
        SECRET_INSIDE.test(asText(values[field.name]))));
  const wanted = fields.filter(isWanted);
  const taken = wanted.filter(
    (field) => isTaken(field) && (!isSecret(field) || (field.type === 'text' && !field.sentAt)),
  );
  return {
    values,
    plain: taken.filter((field) => !isSecret(field)),
    secrets: taken.filter(isSecret),
    leftOut: wanted.filter((field) => !taken.includes(field)),
  };
}

/** Whether `name=value` means this value. `@` and `-` would read a file. @param {Json} value @returns {boolean} */
const isArgument = (value) =>
  Array.isArray(value)
    ? value.length > 0 && value.every((item) => typeof item === 'string' && /^[^,[]+$/.test(item) && isArgument(item))
    : typeof value !== 'object' && !/^[@\\]|^-$|[\0-\x1f]/.test(String(value));

/** @param {Subject} subject with the object's name in its path @param {Values} changes @returns {Code} */
export function asCommand(subject, changes) {
  const isWritable = (/** @type {Field} */ field) =>
    subject.state === 'new' || subject.replaces || !field.isFixed || !!field.isResent;
  const { values, plain, secrets, leftOut } = contentOf(subject, changes, isWritable);
  const members = Object.entries(bodyOf(plain, values));
  const complex = members.filter(([, value]) => !isArgument(value));
  const lines = [
    ...members
      .filter(([, value]) => isArgument(value))
      .map(([name, value]) =>
        [value]
          .flat()
          .map((item) => `${name}=${quoted(String(item))}`)
          .join(' '),
      ),
    ...secrets.map((field) => `${field.name}="\${${variableOf(field)}:?}"`),
    ...(complex.length ? [`- <<'EOF'\n${asText(Object.fromEntries(complex))}\nEOF`] : []),
  ];
  return {
    text: [`${namespaceVariable}coffer write ${lines.length ? '' : '-f '}${quoted(subject.path)}`, ...lines].join(
      ' \\\n  ',
    ),
    variables: secrets.map(variableOf),
    leftOut: leftOut.filter(isWritable).map(({ name }) => name),
  };
}

/** @param {any} value @param {string} [indent] @returns {string} */
export function hcl(value, indent = '  ') {
  if (Array.isArray(value)) return `[${value.map((item) => hcl(item, indent)).join(', ')}]`;
  // `$${` is no variable. The parser reads text after `${` without escapes, so the brace is escaped, too.
  if (typeOf(value) !== 'object') return JSON.stringify(value).replaceAll('${', () => '$$\\u007b');
  const members = Object.entries(value).map(([name, one]) => `${indent}  ${hcl(name)} = ${hcl(one, `${indent}  `)}\n`);
  return members.length ? `{\n${members.join('')}${indent}}` : '{}';
}

/** @param {string} block */
const inNamespace = (block) =>
  namespace
    .split('/')
    .slice(0, -1)
    .reduceRight((inner, name) => `namespace ${hcl(name)} {\n${inner.replace(/^/gm, '  ')}\n}`, block);

/** @param {string[]} head the type and the labels @param {string[][]} lines names, and their values in HCL */
export function blockOf([type, ...labels], lines) {
  const width = Math.max(...lines.map(([key]) => key.length));
  const head = [type, ...labels.filter(Boolean).map((label) => hcl(label))].join(' ');
  return inNamespace(`${head} {\n${lines.map(([key, text]) => `  ${key.padEnd(width)} = ${text}\n`).join('')}}`);
}

/** @param {Subject} subject with the object's name @param {Values} changes @returns {Code} */
export function asBlock(subject, changes) {
  const { kind, mount, name } = subject;
  // Files cannot remove a secret.
  const isTaken = (/** @type {Field} */ field) =>
    !words(kind.notInBlock).includes(field.name) && !(field.isSecret && changes[field.name] === '');
  const { values, plain, secrets, leftOut } = contentOf(subject, changes, isTaken);
  const members = kind.hasNestedBlock
    ? Object.entries(bodyOf(plain, values))
    : plain.map((field) => /** @type {const} */ ([field.name, withUnit(field, values[field.name])]));
  const lines = [
    ...members.map(([key, value]) => [key, hcl(value)]),
    ...secrets.map((field) => [field.name, `"\${env.${variableOf(field)}}"`]),
  ];
  const owner = ['system', 'identity', 'token'].includes(mount.type) ? '' : mount.path.replace(/^auth\/|\/$/g, '');
  return {
    text: blockOf([kind.block ?? '', owner, name], lines),
    variables: secrets.map(variableOf),
    leftOut: leftOut.map((field) => field.name),
  };
}
