// Reads and writes `.env` files. Shells and libraries disagree about details, so the reader refuses or notes what is in
// doubt. The command line has the same reader in `EnvironmentFile.swift`. Both pass `Tests/Support/env-files.json`.

/** @typedef {'expanded' | 'asWritten' | 'comment' | 'repeated' | 'doubledDollar'} Doubt */
/**
 * @typedef {'noAssignment' | 'unclosedQuote' | 'afterQuote' | 'continuation' | 'wrapped' | 'substitution' | 'control'
 *   | 'tooLarge'} Reason
 */

/** It contains no text from the file. */
export class MalformedEnv extends Error {
  /** @param {number} line @param {Reason} reason */
  constructor(line, reason) {
    super(`line ${line}: ${reason}`);
    this.line = line;
    this.reason = reason;
  }
}

/** @type {Record<string, string>} */
const ESCAPES = { n: '\n', r: '\r', t: '\t' };
/** Characters without a meaning, and the spaces between them. Taking them one by one would block the page. */
const PLAIN_WORDS = /[^\0-\x1f\\`=$#]*[^\0- \\`=$#]/y;

/**
 * @param {string} text
 * @returns {{ values: Map<string, string>, notes: [name: string, doubt: Doubt][] }}
 * @throws {MalformedEnv}
 */
export function readEnv(text) {
  const reader = new Reader(text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n'));
  reader.read();
  return { values: reader.values, notes: reader.notes };
}

/** Whether a variable can have this name and this value. @param {string} name @param {string} value */
export const fitsEnv = (name, value) => /^\w[\w.-]*$/.test(name) && !value.includes('\0');

/**
 * A file from which a shell gets the same values, and runs nothing.
 * @param {[name: string, value: string][]} fields all of them must pass `fitsEnv`
 */
export const writeEnv = (fields) => fields.map(([name, value]) => `${name}=${quoted(value)}\n`).join('');

/** @param {string} value */
function quoted(value) {
  // Libraries do not know the shell's way to write an apostrophe in single quotes.
  if (value.includes("'") && !/["$`\\!\r]/.test(value)) return `"${value}"`;
  return `'${value.replaceAll("'", "'\\''").replaceAll('\r', "\r''")}'`;
}

/**
 * Whether a long line and the text before the `=` of the next are base64 together. Hexadecimal keys lack either small
 * or capital letters, and do not count.
 * @param {string} start @param {string} end
 */
function isWrappedBase64(start, end) {
  const whole = start + end;
  const isBase64 = whole.length % 4 === 3 && /^[A-Za-z\d+/]*$/.test(whole);
  return start.length >= 40 && isBase64 && /[a-z]/.test(start) && /[A-Z]/.test(start);
}

class Reader {
  values = /** @type {Map<string, string>} */ (new Map());
  notes = /** @type {[string, Doubt][]} */ ([]);
  #text;
  #position = 0;
  /** Each line can double a value, so insertions have a limit. */
  #insertable = 1 << 20;
  /** Those of the variable that is being read. */
  #doubts = /** @type {Set<Doubt>} */ (new Set());
  /** The last value without quotes, which its next line could continue. */
  #lastUnquoted = { nextLine: -1, value: '' };

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
  }

  /** The text that matches here; empty if none does. @param {RegExp} pattern a sticky one */
  #peek(pattern) {
    pattern.lastIndex = this.#position;
    return pattern.exec(this.#text)?.[0] ?? '';
  }

  /** @param {RegExp} pattern a sticky one */
  #take(pattern) {
    const found = this.#peek(pattern);
    this.#position += found.length;
    return found;
  }

  get #isAtEnd() {
    return this.#position >= this.#text.length;
  }

  get #isAtLineEnd() {
    return this.#isAtEnd || this.#text[this.#position] === '\n';
  }

  /** @param {Reason} reason @param {number} [position] */
  #failure(reason, position = this.#position) {
    return new MalformedEnv(this.#text.slice(0, position).split('\n').length, reason);
  }

  read() {
    for (this.#take(/[ \t\n]*/y); !this.#isAtEnd; this.#take(/[ \t\n]*/y)) {
      if (!this.#take(/#[^\r\n]*/y)) this.#assignment();
      else if (!this.#isAtLineEnd) throw this.#failure('control');
    }
  }

  #assignment() {
    const followsUnquoted = this.#position === this.#lastUnquoted.nextLine;
    this.#take(/export[ \t]+(?=[\w.-])/y);
    const name = this.#take(/[\w.-]*/y);
    if (!name || !this.#take(/[ \t]*=/y)) throw this.#failure('noAssignment');
    this.#doubts = new Set();
    const isSpaced = this.#take(/[ \t]*/y) !== '';
    const quote = this.#peek(/['"]/y);
    const value = !quote ? this.#unquoted(isSpaced) : quote === "'" ? this.#singleQuoted() : this.#doubleQuoted();
    // The last line of wrapped base64. A part of the secret would become a name.
    if (!quote && !isSpaced && value === '=') throw this.#failure('noAssignment');
    if (!quote && !isSpaced && !value && followsUnquoted && isWrappedBase64(this.#lastUnquoted.value, name)) {
      throw this.#failure('wrapped');
    }
    if (!quote) this.#lastUnquoted = { nextLine: this.#position + 1, value };
    if (quote && !this.#peek(/[ \t]+#/y)) {
      this.#take(/[ \t]*/y);
      if (!this.#isAtLineEnd) throw this.#failure('afterQuote');
    }
    // As in a shell, the last value counts.
    if ((this.values.get(name) ?? value) !== value) this.#doubts.add('repeated');
    this.values.set(name, value);
    for (const doubt of this.#doubts) this.notes.push([name, doubt]);
  }

  /** It ends with its line, or at a `#` after a blank. @param {boolean} isSpaced */
  #unquoted(isSpaced) {
    // These are quotes for some libraries, and a command for shells.
    if (this.#peek(/`/y)) throw this.#failure('substitution');
    let value = '';
    let hasBlank = false;
    let isAfterBlank = isSpaced;
    while (!this.#isAtLineEnd) {
      if (isAfterBlank && this.#peek(/#/y)) {
        if (this.#peek(/#[^\0- ]/y)) this.#doubts.add('comment');
        break;
      }
      const blanks = this.#take(/[ \t]+/y);
      isAfterBlank = blanks !== '';
      if (blanks) {
        if (!this.#isAtLineEnd && !this.#peek(/#/y)) value += blanks;
        hasBlank = true;
        continue;
      }
      if (this.#peek(/[\0-\x1f]/y)) throw this.#failure('control');
      if (this.#peek(/\\\n/y)) throw this.#failure('continuation');
      // After a blank, a shell would begin the next assignment.
      if (this.#peek(/[\\`]/y) || (hasBlank && this.#peek(/=/y))) this.#doubts.add('asWritten');
      const words = this.#take(PLAIN_WORDS);
      hasBlank ||= words.includes(' ');
      value += words || (this.#peek(/\$/y) ? this.#reference() : this.#take(/\\\$|[^]/y));
    }
    return value;
  }

  #singleQuoted() {
    const start = this.#position++;
    let value = '';
    while (!this.#isAtEnd) {
      // The two ways to write an apostrophe for a shell.
      if (this.#take(/'\\''|'"'"'/y)) value += "'";
      // The quotes keep it from being a part of the line break.
      else if (this.#take(/\r''/y)) value += '\r';
      else if (this.#take(/'/y)) return value;
      else value += this.#take(/[^'\r]+|\r/y);
    }
    throw this.#failure('unclosedQuote', start);
  }

  #doubleQuoted() {
    const start = this.#position++;
    let value = '';
    while (!this.#isAtEnd) {
      if (this.#take(/"/y)) return value;
      if (this.#peek(/\\\n/y)) throw this.#failure('continuation');
      if (this.#peek(/`/y)) this.#doubts.add('asWritten');
      const escaped = this.#take(/\\[nrt"\\$`]/y)[1];
      if (escaped) value += ESCAPES[escaped] ?? escaped;
      else value += this.#peek(/\$/y) ? this.#reference() : this.#take(/[^"\\$`]+|[^]/y);
    }
    throw this.#failure('unclosedQuote', start);
  }

  /** Reads what begins with `$`. Only variables of the file count. */
  #reference() {
    if (this.#take(/\$\$/y)) {
      this.#doubts.add('doubledDollar');
      return '$$';
    }
    if (this.#peek(/\$\(/y)) throw this.#failure('substitution');
    const hasBraces = this.#take(/\$\{?/y).length === 2;
    const name = this.#take(/\w*/y);
    const known = this.values.get(name);
    if (hasBraces && (known === undefined || !this.#take(/\}/y))) throw this.#failure('substitution');
    if (known === undefined) {
      // Passwords and their hashes often contain a `$`.
      if (name) this.#doubts.add('asWritten');
      return `$${name}`;
    }
    this.#insertable -= new TextEncoder().encode(known).length;
    if (this.#insertable < 0) throw this.#failure('tooLarge');
    this.#doubts.add('expanded');
    return known;
  }
}
