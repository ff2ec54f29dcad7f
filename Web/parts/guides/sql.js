// The statements of the guide to PostgreSQL.

/** @typedef {import('./questions.js').Answers} Answers */

/** @param {string} name */
const identifier = (name) => `"${name.replaceAll('"', '""')}"`;
/** With `E`, backslashes mean the same under every setting of the database. @param {string} text */
const literal = (text) => `${text.includes('\\') ? 'E' : ''}'${text.replace(/['\\]/g, '$&$&')}'`;

/** The role of the database that has the privileges of an application's users. @param {Answers} answers */
export const groupOf = ({ application, access }) => `${application}_${access}`;

/** @param {string} user @param {string} password */
export const createManager = (user, password) =>
  `CREATE ROLE ${identifier(user)} LOGIN CREATEROLE PASSWORD ${literal(password)};`;

/**
 * One statement, so that nothing is granted in another database or to an existing role of the same name, whatever
 * `psql` does after an error.
 * @param {Answers} answers
 */
export function createGroup(answers) {
  const [group, schema] = [identifier(groupOf(answers)), identifier(answers.schema)];
  const grants =
    answers.access === 'writer'
      ? [
          ['SELECT, INSERT, UPDATE, DELETE', 'TABLES'],
          ['USAGE', 'SEQUENCES'],
        ]
      : [['SELECT', 'TABLES']];
  const database = literal(answers.database);
  const statements = [
    `IF current_database() <> ${database} THEN`,
    `  RAISE 'Run this in the database %, not in %', ${database}, current_database();`,
    'END IF;',
    `CREATE ROLE ${group};`,
    `GRANT CONNECT ON DATABASE ${identifier(answers.database)} TO ${group};`,
    `GRANT USAGE ON SCHEMA ${schema} TO ${group};`,
    ...grants.map(([privileges, objects]) => `GRANT ${privileges} ON ALL ${objects} IN SCHEMA ${schema} TO ${group};`),
    `GRANT ${group} TO ${identifier(answers.user)} WITH ADMIN OPTION;`,
  ];
  return ['DO $$ BEGIN', ...statements.map((line) => `  ${line}`), 'END $$;'].join('\n');
}

/** @param {Answers} answers */
export const createUser = (answers) =>
  `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}' ` +
  `IN ROLE ${identifier(groupOf(answers))};`;
