// Names the present namespace in the top bar, and leads to others. A server without namespaces shows nothing.

import { read } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { person } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { menu } from '../menu.js';

const t = texts.namespace;
const MOST_CHILDREN = 12;
const isShown = signal(namespace !== '');

/** @returns {Promise<string[]>} the children that the person can use, each like `b/` */
export async function usableChildren() {
  const { data } = await read('sys/internal/ui/namespaces', { quiet: true, accept: [403, 404, 503] });
  const names = (data?.keys ?? []).filter(Boolean);
  isShown.value = namespace !== '' || names.length > 0;
  return names;
}

async function items() {
  const home = person.peek()?.namespace ?? '';
  const names = namespace.split('/').slice(0, -1);
  const above = names.map((_, depth) =>
    names
      .slice(0, depth)
      .map((name) => `${name}/`)
      .join(''),
  );
  const below = (await usableChildren()).slice(0, MOST_CHILDREN).map((name) => namespace + name);
  return [
    ...[...above.filter((path) => path.startsWith(home)), ...below].map((path) => ({
      label: path || t.root,
      href: href('home', {}, path),
    })),
    { label: t.all, href: href('setup/namespaces') },
  ];
}

export function namespacePicker() {
  // The first view needs the connections more.
  if (!namespace) setTimeout(() => usableChildren().catch(() => {}), 200);
  const label = namespace || t.root;
  // The root token's account menu reads "root", too.
  const shown = () => [h('span', { class: 'only-wide muted' }, `${t.label}: `), label];
  return () =>
    isShown.value && menu({ name: t.current(label), label: shown(), icon: 'cube', kind: 'namespace', items });
}
