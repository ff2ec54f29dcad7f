import assert from 'node:assert/strict';
import { test } from 'node:test';

const part = (name) => import(`../../../../../Web/parts/${name}.js`);
const { isLong, partsOf } = await part('pager');
const { differs, environmentsAmong, rowsOf } = await part('secrets/environments');
const { isMoreThanName, pastedFields } = await part('secrets/env-paste');
const { isPlainPath } = await part('secrets/kv');
const { equalEnds, merge, patchFor } = await part('secrets/merge');
const { CHARACTERS, randomPassword } = await part('secrets/password');
const { effectiveSettings } = await part('secrets/secret-details');
const { prefixes } = await part('secrets/transfer-dialog');

test('evenly spread bytes give evenly spread characters', () => {
  let next = 0;
  const password = randomPassword(2500, [CHARACTERS.digits], () => next++ % 256);
  for (const digit of CHARACTERS.digits) assert.equal(password.split(digit).length - 1, 250);
});

test('a password that lacks a kind of characters is drawn again as a whole', () => {
  const bytes = [0, 0, 3, 1];
  assert.equal(
    randomPassword(2, ['ab', '12'], () => bytes.shift()),
    '2b',
  );
});

test('parts give the whole text, and split no character', () => {
  for (const text of ['', 'a'.repeat(50_000), '\n'.repeat(5000), '😀'.repeat(9000), `ä${'😀'.repeat(9000)}`]) {
    assert.equal(partsOf(text).join(''), text);
    assert.ok(partsOf(text).every((one) => !isLong(one) && !/\p{Surrogate}/u.test(one)));
  }
});

test('the equal start and end of two texts do not overlap', () => {
  assert.deepEqual(equalEnds('abXc', 'abYYc'), [2, 1]);
  assert.deepEqual(equalEnds('aa', 'aaa'), [2, 0]);
});

test('pasted JSON becomes fields, and never a name or a part of an error', () => {
  assert.ok(isMoreThanName('{"a": "hunter2"}') && isMoreThanName('a'.repeat(600)));
  assert.deepEqual([...pastedFields('\uFEFF{"a": 1}').values], [['a', 1]]);
  assert.throws(
    () => pastedFields('{"a": hunter2}'),
    ({ message }) => !message.includes('hunter2'),
  );
  assert.throws(() => pastedFields('{"a": {"b": "x"}, "sops": {"mac": "x"}}'), /SOPS/);
});

test('a field can have any name', () => {
  const values = JSON.parse('{"__proto__": "a"}');
  assert.deepEqual([patchFor({ ['__proto__']: 'b' }, values), merge({}, values, {}).values], [values, values]);
});

test('paths that would become others are refused', () => {
  assert.deepEqual(['a//b', 'a/../b', 'a/..', './a', '/a', 'a/.env', 'a../'].filter(isPlainPath), ['a/.env', 'a../']);
});

test('secrets keep their names in a folder, and a single folder is renamed', () => {
  assert.deepEqual(prefixes(['s/a'], 's/', 't/b'), ['s/a', 't/b']);
  assert.deepEqual(prefixes(['s/a'], 's/', 't/b/'), ['s/', 't/b/']);
  assert.deepEqual(prefixes(['s/a/'], 's/', 't/b'), ['s/a/', 't/b/']);
  assert.deepEqual(prefixes(['s/a/', 's/c'], 's/', 't/b'), ['s/', 't/b/']);
});

test('a secret that cannot be read is not missing', () => {
  const [{ cells }] = rowsOf('a', [{ fields: ['b'] }, { obstacle: 'denied' }, {}, { fields: [] }]);
  assert.deepEqual(
    cells.map(({ state }) => state),
    ['set', 'denied', 'unread', 'missing'],
  );
});

test('two pairs of equal values differ', () => {
  const rowOf = (...all) =>
    rowsOf(
      '',
      all.map((b) => ({ fields: ['b'], content: { values: { b } } })),
    )[0];
  assert.deepEqual([rowOf(1, 1, 1), rowOf(1, 1, 2, 2), rowOf(1, '1')].map(differs), [false, true, true]);
});

test('environments are ordered from development to production', () => {
  const names = ['eu/', 'prod/', 'readme', 'staging/', 'dev/'];
  assert.deepEqual(environmentsAmong(names), ['dev/', 'staging/', 'prod/']);
});

test('only names that differ in their stage are environments', () => {
  for (const names of [
    ['config', 'credentials'],
    ['dev-portal/', 'test-runner/', 'products/', 'devices/', 'livekit/', 'prod/'],
    ['dev', 'prod/'],
  ])
    assert.deepEqual(environmentsAmong(names), []);
  assert.deepEqual(environmentsAmong(['Prod-EU', 'pre-prod', 'qa2']), ['qa2', 'pre-prod', 'Prod-EU']);
  assert.deepEqual(environmentsAmong(['shop-prod', 'shop-dev', 'blog-dev']), ['shop-dev', 'shop-prod']);
});

test('production is marked only where another stage has its value', () => {
  const sources = ['a', 'b', 'b', 'a'].map((value) => ({ fields: ['key'], content: { values: { key: value } } }));
  const [{ cells }] = rowsOf('', sources, [false, true, true, true]);
  assert.deepEqual(
    cells.map(({ sharedWith }) => sharedWith),
    [undefined, undefined, undefined, 0],
  );
});

test('production shares no empty value', () => {
  const sharedWith = (b) =>
    rowsOf('', Array(2).fill({ fields: ['b'], content: { values: { b } } }), [false, true])[0].cells[1].sharedWith;
  assert.deepEqual(['', null, ' ', 0].map(sharedWith), [undefined, undefined, 0, 0]);
});

test('the larger number of versions and the shorter time apply', () => {
  const own = { maxVersions: 3, deleteAfter: '1h30m0s', needsCas: false };
  const engine = { max_versions: 5, delete_version_after: '2h0m0s', cas_required: true };
  assert.deepEqual(effectiveSettings(own, engine), { versions: 5, seconds: 5400, needsCas: true });
  assert.equal(effectiveSettings(own, { ...engine, delete_version_after: '-1s' }).seconds, 0);
});
