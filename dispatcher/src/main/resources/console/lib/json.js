// Reads users' JSON as text. JSON.parse would round large numbers, reorder numeric keys and drop repeated ones.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const MAX_INDENT = 40;
const ERROR_FIELD = 'byssus_error';

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Parses JSON, and returns each number as the string that the text has for it.
 * @param {string} text
 * @returns {unknown}
 */
export function parseExact(text) {
  JSON.parse(text);
  return JSON.parse(text.replace(TOKEN, (token) => (/^[-\d]/.test(token) ? `"${token}"` : token)));
}

/**
 * Splits valid JSON into tokens, and indents them. Only white space differs from the input.
 * @param {string} text
 * @returns {{kind: '' | 'name' | 'string' | 'literal', text: string}[]} the kind of punctuation is empty
 */
export function indentJson(text) {
  const tokens = text.match(TOKEN) ?? [];
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  return tokens.map((token, i) => {
    const next = tokens[i + 1];
    const previous = tokens[i - 1];
    if (token === '{' || token === '[') {
      depth++;
      return { kind: '', text: next === '}' || next === ']' ? token : token + newLine() };
    }
    if (token === '}' || token === ']') {
      depth--;
      return { kind: '', text: previous === '{' || previous === '[' ? token : newLine() + token };
    }
    if (token === ',') return { kind: '', text: token + newLine() };
    if (token === ':') return { kind: '', text: ': ' };
    return { kind: next === ':' ? 'name' : token.startsWith('"') ? 'string' : 'literal', text: token };
  });
}

/**
 * Finds the values that could not be computed. `path` is empty if the whole text is such a value.
 * @param {string} text
 * @returns {{path: string, code: string, message: string}[]}
 */
export function errorsIn(text) {
  if (!text.includes(`"${ERROR_FIELD}"`) || !isJson(text)) return [];
  const errors = [];
  const values = [{ path: '', value: JSON.parse(text) }];
  // The loop appends to its array, because a user's value can be nested too deeply for recursion.
  for (const { path, value } of values) {
    if (typeof value !== 'object' || value === null) continue;
    const error = value[ERROR_FIELD];
    // The marker of a whole row or document has only a code in this field.
    const { code, message = '' } = typeof error === 'string' ? { code: error, message: value.reason } : (error ?? {});
    if (code) errors.push({ path, code: `${code}`, message: `${message}` });
    for (const [name, child] of Object.entries(value)) {
      values.push({ path: Array.isArray(value) ? `${path}[${name}]` : path ? `${path}.${name}` : name, value: child });
    }
  }
  return errors;
}

/**
 * Reads the values of an index query: the items of a JSON list, or else the text itself.
 * @param {string} text
 * @returns {string[] | undefined} undefined if the text begins like a list, but is not a list of texts, numbers or booleans
 */
export function parseValues(text) {
  if (!text.trimStart().startsWith('[')) return [text];
  if (!isJson(text)) return undefined;
  const items = /** @type {unknown[]} */ (parseExact(text)).flat();
  return items.length > 0 && items.every((item) => typeof item !== 'object') ? items.map(String) : undefined;
}
