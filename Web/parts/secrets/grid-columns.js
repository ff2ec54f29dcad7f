// Lets a person choose the columns of the grid among the entries of a folder.

import { h } from '../../lib/dom.js';
import { go } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { tools } from '../../texts/secret-tools.js';
import { openDialog } from '../dialog.js';
import { button, check, form } from '../fields.js';
import { gridAddress, inOrderOfStages, MOST_COLUMNS } from './environments.js';
import { secretTree } from './secret-tree.js';

const t = tools.grid;
const MOST_CHOICES = 200;

/** Without the right to list, the tree has the names from the person's policies. @param {string} folder */
export async function namesIn(folder) {
  const tree = secretTree();
  await tree.load(folder);
  // The tree beside the page may have begun to load the folder again.
  while (tree.folders.get(folder)?.isLoading) await tree.folders.get(folder)?.loaded;
  const { names = [], error } = tree.folders.get(folder) ?? {};
  if (error) throw error;
  return names;
}

/** @param {string} folder @param {string[]} columns the present ones, which can be in other folders */
export async function chooseColumns(folder, columns) {
  const all = [...new Set([...columns, ...(await namesIn(folder)).map((name) => folder + name)])];
  const paths = all.slice(0, MOST_CHOICES);
  const choice = (/** @type {string} */ path, /** @type {number} */ index) =>
    check(path.startsWith(folder) ? path.slice(folder.length) : path, {
      name: `column${index}`,
      checked: columns.includes(path),
    });
  /** @type {string[] | undefined} */
  const chosen = await openDialog(t.choose, (close) => {
    const submit = (/** @type {Record<string, string>} */ values) => {
      const checked = paths.filter((_, index) => values[`column${index}`]);
      if (checked.length < 2 || checked.length > MOST_COLUMNS) throw new Error(t.columnCount(MOST_COLUMNS));
      if (new Set(checked.map((path) => path.endsWith('/'))).size > 1) throw new Error(t.mixed);
      close(checked);
    };
    return form(
      { label: t.showColumns, submit, more: button(texts.cancel, () => close()) },
      h('div', { class: 'column-choices' }, paths.map(choice)),
      all.length > paths.length && h('p', { class: 'hint' }, t.moreChoices),
    );
  });
  if (chosen) await go(gridAddress(inOrderOfStages(chosen)));
}
