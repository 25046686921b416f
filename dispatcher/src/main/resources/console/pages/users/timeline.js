// Draws one lane for each definition on a common time axis. A lane is one SVG path, however many results it has.
import { clock, dateTime, plural } from '../../lib/format.js';
import { html } from '../../lib/preact.js';
import { href } from '../../lib/router.js';

/** @typedef {import('./results.js').Entry} Entry */

/** The width of a lane in SVG units. */
const WIDTH = 1000;
const MAX_TICKS = 8;
const MINUTE = 60_000;
const DAY = 1440 * MINUTE;
const STEPS = [
  ...[1, 2, 5, 10, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 30, 60, 180, 360, 720].map((minutes) => minutes * MINUTE),
  ...[1, 2, 7, 14, 30, 90].map((days) => days * DAY),
];

/**
 * @param {{sources: import('./index.js').Source[], entries: Entry[], from: number, to: number, selected?: Entry,
 *     onSelect: (entry: Entry) => void}} props
 */
export function Timeline({ sources, entries, from, to, selected, onSelect }) {
  /** @param {number} time */
  const x = (time) => Math.min(1, Math.max(0, (time - from) / (to - from))) * WIDTH;
  /** @param {Entry} entry */
  const shape = ({ start, end }) =>
    end === undefined ? `M${x(start)} 7V23` : `M${x(start)} 8H${Math.max(x(end), x(start) + 2)}V22H${x(start)}Z`;
  const ticks = ticksOf(from, to);
  const grid = ticks.map(({ time }) => `M${x(time)} 0V30`).join('');

  /** @param {import('./index.js').Source} source */
  function lane({ kind, name }) {
    const own = entries.filter((entry) => entry.name === name);
    const current = own.find((entry) => entry === selected);
    /** @param {MouseEvent & {currentTarget: SVGElement}} event */
    function selectNearest({ clientX, currentTarget }) {
      const box = currentTarget.getBoundingClientRect();
      const time = from + ((clientX - box.left) / box.width) * (to - from);
      /** @param {Entry} entry */
      const distance = ({ start, end = start }) => Math.max(start - time, time - end, 0);
      onSelect(own.reduce((best, entry) => (distance(entry) < distance(best) ? entry : best)));
    }
    /** @param {KeyboardEvent} event */
    function selectNext(event) {
      const step = { ArrowLeft: 1, ArrowRight: -1 }[event.key];
      if (!step || event.altKey) return;
      event.preventDefault();
      const next = current ? own[own.indexOf(current) + step] : own[0];
      if (next) onSelect(next);
    }
    if (own.length === 0) return null;
    return html`<div key=${name} class="lane lane-${kind.toLowerCase()}">
      <div class="lane-name"><a href=${href(['pipelines', kind, name])} title=${name}>${name}</a><span>${kind}</span></div>
      <svg viewBox="0 0 ${WIDTH} 30" preserveAspectRatio="none" tabindex="0" role="group" onClick=${selectNearest}
        onKeyDown=${selectNext} aria-label="${name}: ${plural(own.length, 'result')}. The arrow keys select a result.">
        <path class="lane-grid" d=${grid} />
        <path class="lane-marks" d=${own.map(shape).join('')} />
        ${current && html`<path class="lane-selected" d=${shape(current)} />`}
      </svg>
    </div>`;
  }

  return html`<div class="timeline">
    <div class="lanes">${sources.map(lane)}</div>
    <div class="lane axis" aria-hidden="true">
      <span>${dateTime(from).slice(0, 10)}</span>
      <div>${ticks.map(({ time, text }) => html`<span style=${{ left: `${(100 * x(time)) / WIDTH}%` }}>${text}</span>`)}</div>
    </div>
  </div>`;
}

/**
 * Returns round times in the browser's time zone.
 * @param {number} from
 * @param {number} to
 */
function ticksOf(from, to) {
  const shortest = (to - from) / MAX_TICKS;
  const step = STEPS.find((each) => each >= shortest) ?? Math.ceil(shortest / DAY) * DAY;
  const zone = new Date(from).getTimezoneOffset() * MINUTE;
  const ticks = [];
  for (let time = Math.ceil((from - zone) / step) * step + zone; time <= to; time += step) {
    const isDate = step >= DAY || clock(time) === '00:00:00';
    ticks.push({ time, text: isDate ? dateTime(time).slice(0, 10) : clock(time).slice(0, step < MINUTE ? 8 : 5) });
  }
  return ticks;
}
