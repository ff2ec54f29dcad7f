// The API console: any request, with the person's own token.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { computed, signal } from '../../lib/signals.js';
import { cleanAPIPath } from '../../parts/api-path.js';
import { confirm } from '../../parts/confirm.js';
import { openDialog } from '../../parts/dialog.js';
import { button, field, form, select } from '../../parts/fields.js';
import { snippet } from '../../parts/guides/snippet.js';
import { badges, page } from '../../parts/page.js';
import { failure } from '../../parts/states.js';
import { commandOf, hasBody, readRequest } from '../../parts/tools/console-request.js';
import { exchange, response } from '../../parts/tools/console-response.js';
import { fieldsOf, operationsOf, suggestions, templateOf } from '../../parts/tools/endpoints.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/tools.js';

/** @typedef {import('../../parts/tools/endpoints.js').PathItem} PathItem */
/** @typedef {import('../../lib/signals.js').Signal<string>} Text */

const t = tools.console;
const METHODS = ['GET', 'LIST', 'POST', 'PATCH', 'DELETE'];

export const path = 'tools/console';
export const title = () => t.title;

/** @param {{ place: import('../../lib/paths.js').Place }} shown */
export function render({ place }) {
  const [method, typed] = [signal('GET'), signal(cleanAPIPath(place.query.get('path') ?? ''))];
  const paths = signal(/** @type {Record<string, PathItem>} */ ({}));
  const problem = signal(/** @type {unknown} */ (null));
  // The document is large, and requests work without it.
  const loadPaths = async () => {
    problem.value = null;
    try {
      paths.value = (await read('sys/internal/specs/openapi', { quiet: true })).body.paths;
    } catch (error) {
      problem.value = error;
    }
  };
  void loadPaths();
  const template = computed(() => templateOf(paths.value, typed.value));
  return page(
    { title: t.title, about: t.about },
    h(
      'div',
      { class: 'console' },
      requestForm(method, typed),
      h('section', { class: 'card stack tight', 'aria-label': t.help }, () => {
        if (problem.value) return failure(problem.value, loadPaths);
        return template.value
          ? help(template.value, paths.value[template.value], method.value)
          : h('p', { class: 'muted' }, t.noHelp);
      }),
    ),
    h('datalist', { id: 'endpoints' }, () =>
      suggestions(paths.value, typed.value).map(([value, summary]) => h('option', { value }, summary)),
    ),
  );
}

/** @param {Text} method @param {Text} typed the path without its query */
function requestForm(method, typed) {
  const mistake = signal(/** @type {import('../../parts/tools/console-request.js').Mistake | null} */ (null));
  const last = signal(/** @type {import('../../parts/tools/console-response.js').Exchange | null} */ (null));
  const code = { class: 'mono', autocomplete: 'off', spellcheck: 'false', autocapitalize: 'none' };
  const controls = {
    method: select(METHODS.map((name) => [name, name])),
    path: h('input', { ...code, type: 'text', name: 'path', list: 'endpoints', autofocus: true }),
    body: h('textarea', { ...code, placeholder: '{}' }),
  };
  controls.path.value = typed.peek();
  controls.method.addEventListener('change', () => (method.value = controls.method.value));
  controls.path.addEventListener('input', () => (typed.value = cleanAPIPath(controls.path.value)));
  const errorOf = (/** @type {string} */ name) => () => (mistake.value?.field === name ? mistake.value.problem : '');
  const validRequest = () => {
    const result = readRequest(method.peek(), controls.path.value, controls.body.value);
    mistake.value = 'problem' in result ? result : null;
    if (!('problem' in result)) return result;
    controls[result.field].focus();
    return null;
  };
  const submit = async () => {
    const request = validRequest();
    if (!request || (request.method === 'DELETE' && !(await confirm(t.delete(request.path))))) return;
    last.value = null;
    last.value = await exchange(request);
  };
  const showCommand = () => {
    const request = validRequest();
    if (!request) return;
    void openDialog(
      t.asCommand,
      (close) => [
        snippet({ name: t.command }, commandOf(request)),
        h(
          'div',
          null,
          button(texts.close, () => close()),
        ),
      ],
      { kind: 'wide' },
    );
  };
  return h(
    'div',
    { class: 'stack' },
    form(
      { label: t.send, submit, more: button(t.asCommand, showCommand) },
      h(
        'div',
        { class: 'question' },
        field(t.method, { control: controls.method }),
        field(t.path, { control: controls.path, hint: t.pathHint, error: errorOf('path') }),
      ),
      h(
        'div',
        { hidden: () => !hasBody(method.value) },
        field(t.body, { control: controls.body, error: errorOf('body') }),
      ),
    ),
    () => last.value && response(last.value),
  );
}

/** @param {string} template @param {PathItem} item @param {string} method */
function help(template, item, method) {
  const operations = operationsOf(item);
  const operation = operations[method];
  return [
    h('h2', { class: 'mono' }, template.slice(1)),
    badges(METHODS.filter((name) => operations[name])),
    h('p', null, item.description),
    operation?.description && h('p', { class: 'muted' }, operation.description),
    h(
      'ul',
      { class: 'checklist' },
      fieldsOf(operation ?? {}).map(({ name, type, format, description }) =>
        h(
          'li',
          null,
          h('div', null, h('code', null, name), h('div', { class: 'small muted' }, description)),
          type && h('span', { class: 'badge' }, format ?? type),
        ),
      ),
    ),
  ];
}
