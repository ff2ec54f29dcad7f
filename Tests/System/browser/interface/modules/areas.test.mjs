import assert from 'node:assert/strict';
import { test } from 'node:test';

const FILES = '../../../../../Sources/Server/WebInterface/Files/parts/';
const { colourLines, problemsIn } = await import(`${FILES}policies/hcl-colours.js`);
const { nodesOf, problemsOf } = await import(`${FILES}operations/cluster.js`);
const { pathsOf, withUnit } = await import(`${FILES}operations/chart.js`);
const { readCertificate } = await import(`${FILES}credentials/ssh-certificate.js`);
const { cleanAPIPath } = await import(`${FILES}api-path.js`);
const { fits } = await import(`${FILES}filter.js`);
const { inBatches } = await import(`${FILES}batches.js`);
const { nameOf } = await import(`${FILES}identity/identity.js`);
const { CREDENTIAL_ENGINES } = await import(`${FILES}frame/areas.js`);
const { ENGINES } = await import(`${FILES}credentials/credentials.js`);

test('the navigation offers credentials of every engine', () => {
  assert.deepEqual(CREDENTIAL_ENGINES, Object.keys(ENGINES).sort());
});

test('the coloured copy of a policy has the same text', () => {
  const texts = ['', '\n', '# a "b"\npath "x#y" {\n  a = 1 // c\n}', '/* a\nb */ "open\nnext', '"\\"" <b>'];
  for (const text of texts) {
    const lines = colourLines(text);
    assert.equal(lines.map((parts) => parts.map((part) => part.text).join('')).join('\n'), text);
  }
  const [[comment], [word, , string]] = colourLines('# path "a"\npath "x#y" {');
  assert.deepEqual([comment.kind, word.kind, string.kind], ['comment', 'word', 'string']);
});

test('errors in policies know their lines', () => {
  const text = '\npath "a" {\n}\npath "b" {\n  capabilities = ["creat"]\n}';
  const find = (error) => problemsIn(`failed to parse policy: ${error}`, text);
  assert.deepEqual(find('At 3:1: expected comma'), [{ line: 3, text: 'expected comma' }]);
  assert.deepEqual(
    find('2 errors occurred:\n\t* path "a": invalid key "x" on line 2\n\t* invalid key "y" on line 5\n\n'),
    [
      { line: 2, text: 'path "a": invalid key "x"' },
      { line: 5, text: 'invalid key "y"' },
    ],
  );
  assert.equal(find('path "b": invalid capability "creat"')[0].line, 4);
  assert.equal(find('something else')[0].line, 0);
});

const HA = {
  nodes: [
    { hostname: 'one', api_address: 'https://10.0.0.1:8200', cluster_address: 'https://10.0.0.1:8201', version: '1' },
    {
      hostname: 'two',
      api_address: 'https://10.0.0.2:8200',
      cluster_address: 'https://10.0.0.2:8201',
      version: '1',
      last_echo: '2026-01-01T00:00:00Z',
    },
  ],
};
const RAFT = {
  config: {
    servers: [
      { node_id: 'a', address: '10.0.0.1:8201', leader: true, voter: true },
      { node_id: 'b', address: '10.0.0.2:8201', leader: false, voter: true },
      { node_id: 'c', address: '10.0.0.3:8201', leader: false, voter: true },
    ],
  },
};

test('members of the cluster are joined with their reports', () => {
  const nodes = nodesOf({ ha: HA, raft: RAFT });
  assert.deepEqual(
    nodes.map(({ name, role, isHealthy, address }) => [name, role, isHealthy, address]),
    [
      ['a', 'leader', true, 'https://10.0.0.1:8200'],
      ['b', 'follower', true, 'https://10.0.0.2:8200'],
      ['c', 'follower', false, '10.0.0.3:8201'],
    ],
  );
  assert.equal(nodesOf({ ha: { nodes: [HA.nodes[0]] } })[0].role, 'single');
  assert.deepEqual(nodesOf({}), []);
});

test('warnings are known by their commands, whatever their sentences say', () => {
  const issuers = [{ mount: 'pki/', issuer_id: '1', issuer_name: 'root', expiration: '2020-01-01T00:00:00Z' }];
  const seal = { warnings: ['any words: coffer read MOUNT/issuers/expiring', 'others: coffer kv stale'] };
  const steps = (facts) => problemsOf({ seal, ...facts }).map(({ page, command }) => page?.path ?? command);
  const [named, general] = ['coffer pki health-check pki/', 'coffer read MOUNT/issuers/expiring'];
  assert.deepEqual(steps({ issuers, seesAllIssuers: true }), [named, 'operations/overdue']);
  assert.deepEqual(steps({ issuers, seesAllIssuers: false }), [named, general, 'operations/overdue']);
  assert.deepEqual(steps({ issuers: [], seesAllIssuers: true }), [general, 'operations/overdue']);
});

test('problems come first, each with its next step', () => {
  const healthy = { seal: { storage_type: 'raft' }, audit: { 'file/': {} }, irrevocable: { lease_count: 0 } };
  assert.deepEqual(problemsOf(healthy), []);
  const warnings = ['2 secrets are overdue for rotation: coffer kv stale', 'the key could not be stored'];
  assert.deepEqual(
    problemsOf({ seal: { warnings } }).map(({ title, text, page }) => page?.path ?? `${title}: ${text}`),
    ['operations/overdue', 'The server warns: the key could not be stored'],
  );
  assert.deepEqual(problemsOf({}), [], 'what a person may not see is no problem');
  const found = problemsOf({
    seal: { warnings: ['1 PKI issuer needs a successor: coffer read MOUNT/issuers/expiring'] },
    ha: HA,
    raft: RAFT,
    audit: {},
    irrevocable: { lease_count: 2 },
    host: {
      disk: [
        { path: '/', usedPercent: 98.2 },
        { path: '/data', usedPercent: 20 },
      ],
    },
    backends: { backends: [{ name: 'cloud', healthy: false, disabled: false }] },
    locked: {
      total: 1,
      by_namespace: [{ mount_accessors: [{ mount_accessor: 'auth_1', alias_identifiers: ['ann'] }] }],
    },
    seesAllIssuers: true,
    issuers: [{ mount: 'pki/', issuer_id: '1', issuer_name: 'root', expiration: '2020-01-01T00:00:00Z' }],
    keys: { key_info: { default: { counts_from: null }, safe: { counts_from: '2027-01-01T00:00:00Z' } } },
  });
  assert.equal(found.length, 8);
  assert.equal(found[0].kind, 'error');
  assert.ok(found.every(({ title, text }) => title && text));
  assert.deepEqual(found.at(-1).locked, [{ accessor: 'auth_1', names: ['ann'] }]);
});

test('charts have gaps where the server was not running', () => {
  const { line, area } = pathsOf([null, 1, 2, null, 4]);
  assert.equal(line.match(/M/g).length, 2);
  assert.equal(area.match(/Z/g).length, 2);
  assert.deepEqual(pathsOf([null, null]), { line: '', area: '' });
  assert.doesNotMatch(pathsOf([0, 0, 0]).line, /NaN/);
  assert.match(withUnit('memory_bytes', 3 * 2 ** 20), /^3 MB$/);
});

test('a certificate of OpenSSH says how long it is valid', () => {
  const field = (bytes) => [...number(bytes.length, 4), ...bytes];
  const number = (value, size) => [...Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex')];
  const text = (value) => [...Buffer.from(value)];
  const bytes = [
    ...field(text('ssh-ed25519-cert-v01@openssh.com')),
    ...field([1, 2, 3]),
    ...field([4, 5]),
    ...number(7, 8),
    ...number(1, 4),
    ...field(text('id')),
    ...field([...field(text('ann')), ...field(text('deploy'))]),
    ...number(1000, 8),
    ...number(2000, 8),
  ];
  const line = `ssh-ed25519-cert-v01@openssh.com ${Buffer.from(bytes).toString('base64')} ann`;
  assert.deepEqual(readCertificate(line), { principals: ['ann', 'deploy'], from: 1_000_000, to: 2_000_000 });
  for (let length = 0; length < bytes.length; length += 1)
    assert.equal(readCertificate(`x ${Buffer.from(bytes.slice(0, length)).toString('base64')}`), null);
});

test('pasted paths of the API lose what comes before them', () => {
  for (const text of ['secret/data/a', '/v1/secret/data/a', ' https://x.example:8200/v1/secret/data/a?version=2'])
    assert.equal(cleanAPIPath(text), 'secret/data/a');
});

test('a filter needs all words', () => {
  assert.ok(fits('ann READ', ['read', 'userpass-ann']));
  assert.ok(!fits('ann write', ['read', 'userpass-ann']));
  assert.ok(fits('', []));
});

test('batches keep the order, and run only a few requests at a time', async () => {
  let [running, most] = [0, 0];
  const results = await inBatches([...Array(20).keys()], async (item) => {
    running += 1;
    most = Math.max(most, running);
    await null;
    running -= 1;
    return item * 2;
  });
  assert.deepEqual(
    results,
    [...Array(20).keys()].map((item) => item * 2),
  );
  assert.ok(most <= 6);
});

test('a made-up name of an entity is replaced by the one at its login', () => {
  const aliases = [{ name: 'ann' }];
  assert.equal(nameOf({ name: 'entity_c3f739aa', aliases }), 'ann');
  assert.equal(nameOf({ name: 'entity_c3f739aa', aliases: [] }), 'entity_c3f739aa');
  assert.equal(nameOf({ name: 'ann-smith', aliases }), 'ann-smith');
});
