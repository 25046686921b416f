// Reads users' JSON as text. JSON.parse would round large numbers, reorder numeric keys and drop repeated ones.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const MAX_INDENT = 40;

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
