// Each component in each of its states. It is no part of the program: `serve` has it at /ui/gallery, and scenes.py
// runs it in the login page.
(async () => {
  const base = document.querySelector('link[rel=stylesheet]').href;
  const modules = [
    'lib/api',
    'lib/dom',
    'lib/icons',
    'lib/signals',
    'parts/operations/chart',
    'parts/clipboard',
    'parts/code-editor',
    'parts/command',
    'parts/credentials/countdown',
    'parts/confirm',
    'parts/dialog',
    'parts/secrets/diff',
    'parts/fields',
    'parts/filter',
    'parts/menu',
    'parts/page',
    'parts/states',
    'parts/table',
    'parts/tabs',
    'parts/time',
    'parts/toast',
    'parts/tree',
    'parts/value-row',
  ];
  const ui = Object.assign({}, ...(await Promise.all(modules.map((name) => import(new URL(`${name}.js`, base))))));
  const { h, button, field, icon, section, signal } = ui;
  const nothing = () => {};
  const row = (...children) => h('div', { class: 'row' }, ...children);
  const now = Date.now();
  const unanswered = new ui.ApiError(0, [], { method: 'GET', path: 'secret/data/app', query: [], fields: [] });

  const value = (name, content, isShown) => {
    const one = ui.valueRow(name, content);
    one.value.show(isShown);
    return one.element;
  };
  const tree = h('coffer-tree', { 'aria-label': 'Secrets', style: 'height: calc(6 * var(--control))' });
  const node = (id, name, level, more) => ({ id, name, level, isFolder: id.endsWith('/'), isOpen: false, ...more });
  const people = [
    { name: 'ada', logins: 12 },
    { name: 'bob', logins: 3 },
  ];
  const columns = [
    { label: 'Name', sort: ({ name }) => name, content: ({ name }) => name },
    { label: 'Logins', sort: ({ logins }) => logins, content: ({ logins }) => logins },
    {
      label: 'Actions',
      isActions: true,
      content: ({ name }) => ui.menu({ name: `Actions for ${name}`, kind: 'quiet', items }),
    },
  ];
  const items = () => [{ label: 'Edit', icon: 'edit' }, 'line', { label: 'Delete', icon: 'trash', kind: 'danger' }];
  const policy = 'path "secret/data/app/*" {\n  capabilities = ["read"] # enough\n}';
  const loading = ui.loading(nothing);

  const sections = {
    Buttons: [
      row(
        ...['', 'primary', 'danger', 'primary danger', 'quiet', 'link'].map((kind) =>
          button(kind || 'plain', nothing, { kind }),
        ),
        button('disabled', nothing, { disabled: true }),
        button('busy', nothing, { 'aria-busy': 'true', 'data-sample': 'true' }),
        button('with icon', nothing, { icon: icon('plus') }),
        button(null, nothing, { icon: icon('trash'), name: 'Icon alone' }),
        ui.linkButton('link as button', location.pathname),
        ui.copyButton(() => 'text', 'the text'),
      ),
    ],
    Fields: [
      ui.form(
        { label: 'Send', submit: () => Promise.reject(unanswered) },
        field('Plain', { value: 'text' }),
        field('With a hint', { hint: 'For example 30m' }),
        field('Invalid', { value: 'soon', error: () => 'This is no duration.' }),
        field('Choice', {
          control: ui.select([
            ['1h', '1 hour'],
            ['8h', '8 hours'],
          ]),
        }),
        ui.check('Ticked', { checked: true }),
        ui.filterBox(signal(''), 'Filter'),
      ),
    ],
    Messages: [
      ...['info', 'good', 'warning', 'error'].map((kind) => ui.message(kind, `A message of the kind ${kind}`)),
      ui.failure(unanswered, nothing),
      ui.errorBox(unanswered, 'What you typed is still here.'),
      ui.command('coffer kv get -mount=secret app/config', 'the command'),
    ],
    'Empty and loading': [
      ui.empty({ title: 'Nothing here', text: 'The reason.', action: button('Next step', nothing) }),
      loading.place,
    ],
    Values: [
      h(
        'div',
        { class: 'values' },
        value('masked', 'pa55', false),
        value('shown', '<b>pa55</b>', true),
        value('empty', '', true),
        value('number', 5432, false),
        value('object', { a: [1] }, true),
        value('long', 'x'.repeat(300), true),
      ),
    ],
    Differences: [
      ui.diff({ same: '1', changed: 'a\nb', removed: '1' }, { same: '1', changed: 'a\nc', added: '1' }),
      ui.diff({}, {}),
    ],
    Tree: [tree],
    Editor: [
      ui.codeEditor('A wrong policy', signal(policy), { problems: signal([{ line: 2, text: 'an error' }]) }),
      ui.codeEditor('A policy to read', signal(policy), { isReadOnly: true }),
    ],
    'Tabs and tables': [
      ui.tabs('People', [
        { id: 'some', label: 'With rows', content: () => ui.table({ columns, rows: people }) },
        {
          id: 'none',
          label: 'Without',
          content: () => ui.table({ columns, rows: [], empty: ui.empty({ title: 'Nobody' }) }),
        },
      ]),
      ui.facts([
        ['Policies', ui.badges(['default', 'team'])],
        ['Created', ui.time(now - 7_200_000)],
      ]),
    ],
    Time: [
      ui.countdown({ from: now - 600_000, to: now + 3_000_000, label: 'Ends in', ended: 'Ended' }),
      ui.countdown({ from: now - 600_000, to: now, label: 'Ends in', ended: 'Ended' }),
      h(
        'div',
        { class: 'charts' },
        ui.chart('requests_per_second', [1, 4, 2, 8, 5, 7]),
        ui.chart('milliseconds_per_request', [3, 2, null, null, 5, 4]),
      ),
    ],
    'What floats': [
      row(
        ui.menu({ label: 'Menu', items }),
        button('Dialog', () =>
          ui.confirm({ title: 'Destroy', text: 'This cannot be undone.', action: 'Destroy', name: 'app' }),
        ),
        button('Toast', () => ui.toast('Deleted app', nothing)),
      ),
    ],
  };
  const content = Object.entries(sections).map(([title, children]) => section(title, ...children));
  document.body.replaceChildren(h('main', null, ui.page({ title: 'Gallery', isNarrow: true }, ...content)));
  tree.address = () => location.pathname;
  tree.rows = [
    node('secret/', 'secret', 0, { isOpen: true }),
    node('secret/app/', 'app', 1),
    node('secret/key', 'selected', 1),
    node('secret/long', 'a name that is too long '.repeat(8), 1),
    node('secret/web/', 'web', 1, { isOpen: true }),
    node('secret/web//', 'Empty', 2, { isNote: true }),
  ];
  tree.selected = 'secret/key';
})();
