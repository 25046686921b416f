/** @typedef {{sign: ' ' | '+' | '-', text: string}} Line */

/** Limits the memory of the comparison. A larger difference is shown as one removed and one added block. */
const MAX_CELLS = 4_000_000;

/**
 * Returns all lines of two texts, each marked as common, removed or added.
 * @param {string} before
 * @param {string} after
 * @returns {Line[]}
 */
export function diffLines(before, after) {
  const [a = [], b = []] = [before, after].map((text) => text.replace(/\n$/, '').split('\n'));
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  while (start < shorter && a[start] === b[start]) start++;
  let end = 0;
  while (start + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++;
  const middle = compare(a.slice(start, a.length - end), b.slice(start, b.length - end));
  return [...marked(' ', a.slice(0, start)), ...middle, ...marked(' ', a.slice(a.length - end))];
}

/** @type {(sign: Line['sign'], texts: string[]) => Line[]} */
const marked = (sign, texts) => texts.map((text) => ({ sign, text }));

/**
 * Finds the longest common subsequence.
 * @param {string[]} a
 * @param {string[]} b
 */
function compare(a, b) {
  const lines = /** @type {Line[]} */ ([]);
  let i = 0;
  let j = 0;
  if (a.length * b.length <= MAX_CELLS) {
    const width = b.length + 1;
    const lengths = new Uint16Array((a.length + 1) * width);
    /** @type {(x: number, y: number) => number} */
    const common = (x, y) => lengths[x * width + y] ?? 0;
    for (let x = a.length - 1; x >= 0; x--) {
      for (let y = b.length - 1; y >= 0; y--) {
        lengths[x * width + y] =
          a[x] === b[y] ? common(x + 1, y + 1) + 1 : Math.max(common(x + 1, y), common(x, y + 1));
      }
    }
    while (i < a.length && j < b.length) {
      const sign = a[i] === b[j] ? ' ' : common(i + 1, j) >= common(i, j + 1) ? '-' : '+';
      lines.push({ sign, text: (sign === '+' ? b[j] : a[i]) ?? '' });
      if (sign !== '+') i++;
      if (sign !== '-') j++;
    }
  }
  return [...lines, ...marked('-', a.slice(i)), ...marked('+', b.slice(j))];
}
