// Leads through the steps of a guide.

import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { guardWith } from '../../lib/router.js';
import { signal, untracked } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { guides as t } from '../../texts/guides.js';
import { confirm } from '../confirm.js';
import { button, form, linkButton } from '../fields.js';
import { message } from '../states.js';
import { toast, warn } from '../toast.js';
import { inspect, isPending, lacking } from './plan.js';
import { tryConnection } from './probe.js';
import { Questions } from './questions.js';
import { review } from './review.js';
import { Run } from './run.js';
import { trial } from './trial.js';

/** @typedef {import('../../lib/dom.js').Child} Child */
/** @typedef {import('./questions.js').Answers} Answers */
/** @typedef {import('./plan.js').Item} Item */
/** @typedef {import('./plan.js').Need} Need */
/**
 * @typedef {object} Connection What all runs of a guide share. If it exists, nothing is asked about it.
 * @property {string} title
 * @property {(answers: Answers) => Item} mount
 * @property {(answers: Answers) => Need[]} needs
 * @property {(answers: Answers, written: import('./plan.js').Written) => Promise<string | null>} find describes it
 * @property {(ask: Questions) => Promise<() => Child>} questions loads what they need
 * @property {(answers: Answers) => Item[]} items
 * @property {import('./probe.js').Probe} [probe]
 */
/**
 * @typedef {object} Guide
 * @property {import('./guide-cards.js').GuideId} id
 * @property {() => Answers} defaults
 * @property {(ask: Questions) => Child} questions
 * @property {Connection} [connection]
 * @property {(answers: Answers) => Item[]} items
 * @property {(answers: Answers) => Promise<Child>} [preparation] what the other system needs before the test
 * @property {{ needs: (answers: Answers) => Need[], introduction: (ask: Questions) => Child,
 *   run: (answers: Answers) => import('./trial.js').Findings, startsAtOnce?: boolean, success?: string }} test Only one
 *   that needs nothing from the person starts at once. One that cannot try everything says in `success` what it has.
 * @property {(answers: Answers) => Promise<Child>} usage
 */
/** @typedef {{ title: string, open: () => Promise<() => Child>, isUnsaved?: boolean }} Step `open` loads its data. */

/** @param {Guide} guide */
export function wizard(guide) {
  const { connection, test } = guide;
  const ask = new Questions(guide.id, guide.defaults());
  const run = new Run();
  const { written } = run;
  /** @type {string | null} */
  let connected = null;

  /** @param {number} index */
  const open = async (index) => {
    shown.value = { index, draw: await steps[index].open() };
    heading.focus();
  };
  /** @returns {Promise<void>} */
  const next = () => open(shown.peek().index + 1);
  /** @returns {Node} */
  const back = () => button(texts.back, () => open(shown.peek().index - 1), { kind: 'quiet' });
  /** @param {Child} fields @param {Child} [more] @param {import('./probe.js').Probe} [probe] @returns {Child} */
  const asking = (fields, more, probe) => {
    const proceed = async () => {
      if (probe) await tryConnection(probe, ask.answers);
      await next();
    };
    return form(
      { label: t.next, more, submit: () => ask.accept() && proceed().catch((error) => ask.blame(error)) },
      fields,
    );
  };
  const drawFirst = () => asking(guide.questions(ask));

  /** @param {Connection} shared @returns {Step} */
  const connectionStep = ({ title, mount, needs, find, questions, probe }) => ({
    title,
    isUnsaved: true,
    async open() {
      const { answers } = ask;
      const [missing] = await lacking(needs(answers));
      if (missing) throw new Error(missing);
      const { state } = await mount(answers).inspect(written);
      connected = state === 'missing' ? null : await find(answers, written);
      if (connected) return () => asking(message('info', connected), back());
      const fields = await questions(ask);
      return () => asking(fields(), back(), probe);
    },
  });
  const openReview = async () => {
    const { answers } = ask;
    const shared = connection && !connected ? [connection.mount(answers), ...connection.items(answers)] : [];
    const items = [...shared, ...guide.items(answers)].sort(
      (one, other) => Number(!other.isLast) - Number(!one.isLast),
    );
    const entries = await inspect(items, written);
    return () => review(entries, { run, back: back(), next });
  };
  const openTest = async () => {
    const missing = await lacking(test.needs(ask.answers));
    const preparation = await guide.preparation?.(ask.answers);
    // A mistaken answer may have granted access.
    const startAgain = async () => {
      const { text, isComplete } = await run.undo();
      if (text) (isComplete ? toast : warn)(text);
      await open(0);
    };
    const change = () => button(t.change, startAgain, { kind: 'quiet' });
    if (missing.length)
      return () => asking([preparation, message('warning', [t.trial.forbidden, ...missing].join(' '))], change());
    return () =>
      trial([preparation, test.introduction(ask)], {
        test: () => test.run(ask.answers),
        run,
        back: change(),
        next,
        startsAtOnce: test.startsAtOnce,
        success: test.success,
      });
  };
  const openUsage = async () => {
    const usage = await guide.usage(ask.answers);
    ask.forget();
    run.keep();
    const last = run.reviewed.map(({ item }) => item).filter(({ isLast }) => isLast);
    const omitted = (await inspect(last, written)).filter(isPending).map(({ item }) => `${item.kind} ${item.name}`);
    const finish = () => run.create(true).then(() => open(shown.peek().index));
    return () => [
      omitted.length > 0 && message('warning', t.omitted(omitted), ' ', button(t.finish, finish, { kind: 'link' })),
      usage,
      h('div', { class: 'row' }, linkButton(t.done, href('setup/guides'), { kind: 'primary' }), back()),
    ];
  };

  /** @type {Step[]} */
  const steps = [
    { title: t[guide.id].first, open: async () => drawFirst },
    ...(connection ? [connectionStep(connection)] : []),
    { title: t.review.title, open: openReview, isUnsaved: true },
    { title: t.trial.title, open: openTest },
    { title: t.usage, open: openUsage },
  ];
  const shown = signal({ index: 0, draw: drawFirst });
  const heading = h('h2', { tabindex: -1 }, () => steps[shown.value.index].title);
  const content = () => {
    const { index, draw } = shown.value;
    if (steps[index].isUnsaved) guardWith(() => !ask.hasSecrets || confirm(t.leave));
    return untracked(draw);
  };
  return [progress(steps, () => shown.value.index), h('div', { class: 'card stack guide' }, heading, content)];
}

/** @param {Step[]} steps @param {() => number} current */
const progress = (steps, current) =>
  h(
    'ol',
    { class: 'steps', 'aria-label': t.steps },
    steps.map(({ title }, index) =>
      h('li', { class: () => index < current() && 'done', 'aria-current': () => index === current() && 'step' }, title),
    ),
  );
