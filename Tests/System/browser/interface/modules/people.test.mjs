import assert from 'node:assert/strict';
import { test } from 'node:test';
import { entityCalled, uniqueName } from '../../../../../Sources/Server/WebInterface/Files/parts/identity/identity.js';

const entity = (id, name, login) => ({ id, name, aliases: [{ mount_path: 'auth/x/', mount_type: 'x', name: login }] });

test('a name never means another entity with the same login name', () => {
  const all = [
    entity('1', 'entity_11111111', 'anna'),
    entity('2', 'entity_22222222', 'anna'),
    entity('3', 'bob', 'b'),
    entity('4', 'entity_44444444', 'bob'),
    entity('5', 'entity_55555555', 'Eve Moss'),
    entity('6', 'Moss, Eve', 'eve'),
  ];
  const names = all.map((one) => uniqueName(one, all));
  assert.deepEqual(names, ['entity_11111111', 'entity_22222222', 'bob', 'entity_44444444', 'Eve Moss', '6']);
  assert.deepEqual(
    names.map((name) => entityCalled(name, all)?.id),
    ['1', '2', '3', '4', '5', '6'],
  );
  assert.equal(entityCalled('anna', all), undefined);
});
